package dev.stator.runtime.net;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** A server cannot listen on its address. */
public final class ListenException extends IOException {
  private static final long serialVersionUID = 1L;

  public ListenException(String address, @Nullable String reason, @Nullable Throwable cause) {
    super("cannot listen on " + address + ": " + reason, cause);
  }
}
