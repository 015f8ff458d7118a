package dev.stator.replication.replica;

import static dev.stator.replication.ReplicatedLog.ANY_TERM;

import java.util.List;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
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
   * Whether this replica leads in {@code term} now, and forms a majority of its latest
   * configuration with the other voters that agree. Does not block.
   */
  default boolean hasMajority(long term, Predicate<String> agrees) {
    return false;
  }

  /** Returns the other voters, starting with those that are expected to answer first. */
  default List<String> otherVoters() {
    return List.of();
  }

  /**
   * Asks for a voter's {@link dev.stator.replication.ReplicatedLog#voterTerm}, read after this
   * call. Does not block. {@code answer} is called at most once, on any thread, and with 0 after a
   * failure.
   */
  default void askTerm(String voter, LongConsumer answer) {
    answer.accept(0);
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
