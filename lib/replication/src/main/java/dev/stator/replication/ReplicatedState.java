package dev.stator.replication;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * The state machine of one replica.
 *
 * <p>{@link #apply}, {@link #skip}, {@link #configured}, {@link #flush} and {@link #swap} are
 * called by one thread at a time, in log order. An exception from {@code apply} stops the replica
 * permanently; an entry is never skipped.
 *
 * @param <R> the result of one command, returned to its proposer on this replica
 */
public interface ReplicatedState<R> extends AutoCloseable {
  /** Names the group for operators, such as "partition 7". It must contain no user data. */
  String groupName();

  /** Opens the stored state, and returns the position of its last durable entry, or NONE. */
  LogPosition open() throws IOException;

  /**
   * Returns whether {@link #open} found a base from outside this log, with nothing applied after
   * it, whose creator released its lease first. No earlier leader can then hold a lease; see {@link
   * dev.stator.replication.lease.LeaseRule}.
   */
  default boolean releasedBase() {
    return false;
  }

  /**
   * Whether this replica could serve as the leader now. Leadership transfers prefer replicas that
   * can. Callable from any thread; must not block.
   */
  default boolean isFitToLead() {
    return true;
  }

  /**
   * Whether this leader may confirm reads without an entry. It must be false while {@link #stamp}
   * refuses. Any thread; must not block.
   */
  default boolean mayConfirmReads() {
    return true;
  }

  /** Returns the state of this replica's disk, for its leader. Any thread; must not block. */
  default DiskNotice diskNotice() {
    return DiskNotice.NONE;
  }

  /**
   * Returns the entry header: values that only the proposer may read, such as physical time. Called
   * once per entry, just before it is appended.
   */
  byte[] stamp();

  /** Converts an entry with commands to the bytes that the log stores. Called from any thread. */
  default byte[] encodeEntry(byte[] entry) {
    return entry;
  }

  /** Reverses {@link #encodeEntry}, just before an entry is applied. */
  default ByteBuffer decodeEntry(LogPosition position, ByteBuffer stored) {
    return stored;
  }

  /** Applies one committed entry; returns one result per command, in their order. */
  List<R> apply(LogPosition position, ByteBuffer stamp, List<ByteBuffer> commands);

  /** Advances past a committed entry without commands. */
  void skip(LogPosition position);

  /**
   * Applies a committed configuration entry. Every replica sees the same voters in log order.
   *
   * @param voters node IDs; during a change, those of the new configuration
   * @param changing whether another configuration entry will follow to end the change
   */
  default void configured(LogPosition position, List<String> voters, boolean changing) {
    skip(position);
  }

  /** Makes everything applied durable; the log up to the returned position may then be purged. */
  LogPosition flush() throws IOException;

  /**
   * Fetches a durable snapshot of {@code source}'s state, while the current state keeps serving.
   * Runs outside the apply thread, and resumes an earlier attempt.
   */
  LogPosition fetch(Peer source) throws IOException;

  /**
   * Returns a number that changes whenever {@link #fetch} advances, or -1 if that is unknown. The
   * leader stops holding its log for a fetch that does not advance. Any thread; must not block.
   */
  default long fetchProgress() {
    return -1;
  }

  /** Replaces the state with the fetched snapshot and returns its actual position. */
  LogPosition swap() throws IOException;

  /** Deletes the fetched snapshot, unless it was installed. No fetch runs meanwhile. */
  default void discardFetched() throws IOException {}

  @Override
  void close();
}
