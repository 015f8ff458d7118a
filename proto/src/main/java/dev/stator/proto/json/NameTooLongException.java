package dev.stator.proto.json;

import com.fasterxml.jackson.core.exc.StreamConstraintsException;

/** A member name in a request is too long to be read. The parser cannot continue. */
public final class NameTooLongException extends StreamConstraintsException {
  private static final long serialVersionUID = 1L;

  NameTooLongException() {
    super("A member name is too long");
  }
}
