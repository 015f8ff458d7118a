package dev.stator.replication.ratis.history;

import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;

/**
 * Consecutive log entries of one term. The term may have further entries on either side.
 *
 * @param leader identifies the process that led the term, or {@link #UNKNOWN_LEADER}
 */
record TermSpan(long term, long leader, long firstIndex, long lastIndex) {
  static final long UNKNOWN_LEADER = 0;

  static TermSpan of(long term, long leader, long index) {
    return new TermSpan(term, leader, index, index);
  }

  /**
   * Each process has a random Ratis client ID, which is stored in the entries that it proposes.
   * Configurations and the entries of a recovery have no call ID.
   */
  static long leaderOf(LogEntryProto entry) {
    var proposal = entry.getStateMachineLogEntry();
    return proposal.getCallId() == 0 ? UNKNOWN_LEADER : leaderOf(proposal.getClientId());
  }

  static long leaderOf(ByteString clientId) {
    return clientId.size() < Long.BYTES
        ? UNKNOWN_LEADER
        : clientId.asReadOnlyByteBuffer().getLong();
  }

  /** Whether no log can contain both spans. */
  boolean conflictsWith(TermSpan other) {
    if (term == other.term) {
      return hasOtherLeaderThan(other);
    }
    return term < other.term ? lastIndex >= other.firstIndex : other.lastIndex >= firstIndex;
  }

  /** Whether two processes have led one term. */
  boolean hasOtherLeaderThan(TermSpan other) {
    return term == other.term
        && leader != other.leader
        && leader != UNKNOWN_LEADER
        && other.leader != UNKNOWN_LEADER;
  }

  /** Joins this span with one of the same term and log. */
  TermSpan join(TermSpan other) {
    return new TermSpan(
        term,
        leader == UNKNOWN_LEADER ? other.leader : leader,
        Math.min(firstIndex, other.firstIndex),
        Math.max(lastIndex, other.lastIndex));
  }

  @Override
  public String toString() {
    return "entries %d to %d of term %d".formatted(firstIndex, lastIndex, term);
  }
}
