package dev.stator.replication.ratis.history;

/** Whether a process's data directory is an old copy. The order is part of the wire format. */
public enum DirectoryState {
  CURRENT,
  /** Some processes that could show it to be an old copy have not answered since the start. */
  UNCHECKED,
  OLD_COPY
}
