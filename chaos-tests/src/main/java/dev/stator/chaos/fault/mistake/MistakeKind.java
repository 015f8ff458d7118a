package dev.stator.chaos.fault.mistake;

/**
 * What is wrong with a machine when it starts. The peer is another machine of the same role, in the
 * same zone if there is one.
 */
public enum MistakeKind {
  /** The data disk is not mounted. */
  EMPTY_DIRECTORY,
  /** The machine and its peer have each other's disks. */
  SWAPPED_DIRECTORY,
  READ_ONLY_DIRECTORY,
  /** The disk is a snapshot of the peer's disk. */
  COPIED_DIRECTORY,
  /** The disk is an earlier snapshot of the machine's own disk. */
  OLD_COPY,
  /** The machine has the peer's settings, including its address and zone. */
  COPIED_CONFIG,
  /** The same with an empty disk, as on a new machine. */
  COPIED_CONFIG_EMPTY,
  CHANGED_ADDRESS,
  CHANGED_ZONE,
  CHANGED_REGION,
  /** The security directory is that of another cluster. */
  WRONG_KEYS,
  /** The certificates are right, but the master key is that of another cluster. */
  WRONG_MASTER_KEY,
  NO_KEYS,
  /** The last release starts on a cluster that has the current version. */
  PREVIOUS_BINARY;

  /** Whether the mistake needs a secure cluster. */
  public boolean needsKeys() {
    return this == WRONG_KEYS || this == WRONG_MASTER_KEY || this == NO_KEYS;
  }

  /** Whether the mistake uses a copy of the disk of a running machine. */
  boolean needsSnapshot() {
    return this == COPIED_DIRECTORY || this == OLD_COPY;
  }

  boolean needsPeer() {
    return this == SWAPPED_DIRECTORY
        || this == COPIED_DIRECTORY
        || this == COPIED_CONFIG
        || this == COPIED_CONFIG_EMPTY;
  }
}
