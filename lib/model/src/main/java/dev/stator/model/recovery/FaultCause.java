package dev.stator.model.recovery;

/**
 * Why a replica has stopped, as far as any decision depends on it. The fault's text is only for
 * operators.
 *
 * @param keyId the missing data key. 0 for the current cluster key, and for other kinds
 */
public record FaultCause(Kind kind, int keyId) {
  /** Any other fault, or none. */
  public static final FaultCause OTHER = new FaultCause(Kind.OTHER, 0);

  public static final FaultCause NEWER_RELEASE = new FaultCause(Kind.NEWER_RELEASE, 0);

  /** The names are sent between processes. */
  public enum Kind {
    OTHER,
    /** The data is intact, and the replica resumes when its node has the key. */
    MISSING_KEY,
    /** The data is intact, and only a newer release can read it. */
    NEWER_RELEASE
  }

  public static FaultCause missingKey(int keyId) {
    return new FaultCause(Kind.MISSING_KEY, keyId);
  }

  public boolean needsKey() {
    return kind == Kind.MISSING_KEY;
  }

  public boolean needsNewerRelease() {
    return kind == Kind.NEWER_RELEASE;
  }
}
