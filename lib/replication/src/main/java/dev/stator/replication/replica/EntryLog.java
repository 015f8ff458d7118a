package dev.stator.replication.replica;

import static dev.stator.replication.ReplicatedLog.ANY_TERM;

import dev.stator.replication.lease.LeaseExtension;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The log under a replica, as seen by the proposer. Implemented over Ratis and by the simulation.
 */
public interface EntryLog {
  /** The replica's Raft role, as far as it knows. */
  enum Role {
    FOLLOWING,
    /**
     * Elected, but the first entry of its term is not applied yet, so appends would be rejected.
     */
    PREPARING,
    LEADING
  }

  Role role();

  /** Returns Raft's current term on this replica. */
  long term();

  default boolean isInTerm(long term) {
    return term == ANY_TERM || term == term();
  }

  /** Node id of the leader, when known. */
  @Nullable String leader();

  /**
   * Appends an entry, in call order. If the entry will not be applied here, {@code receipt} is
   * notified, now or later, on any thread. Otherwise only the replica's apply is called.
   *
   * @param term the entry is refused unless {@link #isInTerm} holds, atomically with the append
   */
  void append(long term, byte[] entry, Receipt receipt);

  /**
   * Asks every other voter to call {@link Replica#grantLease}, if it is still in the extension's
   * term. Does not block. {@code granted} is called at most once, on any thread. It gets true only
   * if all have granted it, and this replica led that term with a committed configuration that was
   * not joint.
   */
  default void extendLease(LeaseExtension extension, Consumer<Boolean> granted) {
    granted.accept(false);
  }

  /** Whether the process has memory for another large entry. */
  default boolean hasMemory() {
    return true;
  }

  /**
   * Tells followers immediately about a committed entry that is slow to apply, so that they apply
   * it in parallel.
   */
  default void committed() {}

  /** Receives the reason why an entry will not be applied here. */
  interface Receipt {
    /** The entry is definitely not in the log. */
    void refused();

    /** The entry may be in the log and may be applied some day. */
    void lost();
  }

  /** Whether the machine is so busy that fewer, larger entries are worth a delay. */
  default boolean isShortOfCpu() {
    return false;
  }

  /** Records how long an entry took from its append to the end of its apply. */
  default void recordCommit(long nanos) {}
}
