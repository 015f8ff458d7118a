package dev.stator.proto.log;

import dev.stator.model.version.UnsupportedVersionException;

/**
 * A message is corrupt, or of a kind that only a newer version knows. A process that must apply the
 * message has to stop, and must never skip it.
 */
public final class UnreadableMessageException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final boolean unknownKind;

  public UnreadableMessageException(String message) {
    this(message, /* unknownKind= */ false);
  }

  private UnreadableMessageException(String message, boolean unknownKind) {
    super(message);
    this.unknownKind = unknownKind;
  }

  public UnreadableMessageException(String message, Throwable cause) {
    super(message, cause);
    this.unknownKind = false;
  }

  static UnreadableMessageException unknownKind(String what) {
    return new UnreadableMessageException(
        "The kind of %s is unknown to this version: it %s"
            .formatted(what, UnsupportedVersionException.NEEDS_NEWER_RELEASE),
        /* unknownKind= */ true);
  }

  /** Whether the message is intact, and from a newer release. */
  public boolean needsNewerRelease() {
    return unknownKind;
  }
}
