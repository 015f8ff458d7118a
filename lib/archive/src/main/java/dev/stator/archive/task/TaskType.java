package dev.stator.archive.task;

/**
 * One kind of work that the control plane gives to storage nodes. Requests and results travel as
 * JSON, so their field names are part of the protocol between releases.
 *
 * @param usesStore false for a task that also runs without an object store
 */
public record TaskType<Q, R>(
    String name, Pool pool, Class<Q> request, Class<R> result, boolean usesStore) {
  public TaskType(String name, Pool pool, Class<Q> request, Class<R> result) {
    this(name, pool, request, result, true);
  }

  /** Each pool has its own threads, so that long tasks cannot delay short ones. */
  public enum Pool {
    /** Reads or writes much data, and may hold up to 24 MiB of heap. */
    BULK,
    /** Ends within seconds, and may hold up to 8 MiB of heap. */
    SHORT
  }
}
