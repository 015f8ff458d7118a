package dev.stator.model.version;

/**
 * A cluster, partition, file or command is from a newer release. Its data is not damaged, so it
 * must be neither changed nor rebuilt.
 */
public final class UnsupportedVersionException extends RuntimeException {
  /** Part of every message about newer data. Other releases look for it, so it must not change. */
  public static final String NEEDS_NEWER_RELEASE = "needs a newer release of Stator";

  private static final long serialVersionUID = 1L;

  private final String reason;

  /**
   * @param subject what is too new, as the start of a sentence
   * @param reason how that is known, as a clause
   */
  public UnsupportedVersionException(String subject, String reason) {
    super(
        "%s %s: %s. Upgrade Stator on this machine and start it again."
            .formatted(subject, NEEDS_NEWER_RELEASE, reason));
    this.reason = reason;
  }

  /** For something whose version is newer than the supported range. */
  public UnsupportedVersionException(String subject, int version, VersionRange supported) {
    this(
        subject,
        "it is at version %d, and this release supports up to version %d"
            .formatted(version, supported.newest()));
  }

  /** Returns the same failure with a more exact subject, such as the path of a file. */
  public UnsupportedVersionException about(String subject) {
    return new UnsupportedVersionException(subject, reason);
  }
}
