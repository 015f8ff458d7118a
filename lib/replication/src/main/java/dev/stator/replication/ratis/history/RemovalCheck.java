package dev.stator.replication.ratis.history;

import dev.stator.replication.LogComparison;
import dev.stator.replication.ratis.disk.HistoryFiles;
import dev.stator.replication.ratis.history.HistoryMessages.Report;
import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import org.apache.ratis.protocol.RaftPeer;

/**
 * Compares a replica that is about to be deleted with its group's voters (INV-13).
 *
 * <p>No leader contacts a replica that was rebuilt on another node, so {@link HistoryGuard} may
 * never have compared it. If an old copy has voted meanwhile, it can have the only copy of
 * acknowledged entries.
 */
public final class RemovalCheck {
  private static final Duration ANSWER_TIMEOUT = Duration.ofSeconds(3);

  private final ReportCollector collector;
  private final String nodeId;

  public RemovalCheck(ReportCollector collector, String nodeId) {
    this.collector = collector;
    this.nodeId = nodeId;
  }

  /** Compares a replica that runs. Blocks. */
  public LogComparison compare(HistoryGuard guard, Collection<RaftPeer> voters) throws IOException {
    return compare(guard.recorder().current(), guard.hasConflict(), voters);
  }

  /** Compares the recorded commits of a replica that does not run. Blocks. */
  public LogComparison compare(HistoryFiles files, Collection<RaftPeer> voters) throws IOException {
    byte[] stored = files.readHistory();
    return compare(
        stored == null ? History.EMPTY : History.decode(stored), files.hasConflict(), voters);
  }

  private LogComparison compare(History own, boolean conflict, Collection<RaftPeer> voters) {
    if (conflict) {
      return LogComparison.CONFLICTING;
    }
    return own.equals(History.EMPTY)
        ? LogComparison.CONTAINED
        : decide(own, collector.collect(voters, nodeId, ANSWER_TIMEOUT).values());
  }

  /**
   * A deposed leader's last entries usually differ from the voters'. They can have been
   * acknowledged only if an old copy has voted.
   */
  static LogComparison decide(History replica, Collection<Report> voters) {
    var own = replica.withoutRecovery();
    boolean oldCopyMayHaveVoted =
        voters.stream()
            .anyMatch(voter ->
                voter.votedFrom() != DirectoryState.CURRENT
                    || voter.history().oldCopyTerm() > own.oldCopyTerm());
    var result = LogComparison.UNKNOWN;
    for (var voter : voters) {
      var other = voter.history().withoutRecovery();
      if ((oldCopyMayHaveVoted ? own.difference(other) : own.provenConflict(other)) != null) {
        return LogComparison.CONFLICTING;
      }
      if (other.committedIndex() >= own.committedIndex()) {
        result = LogComparison.CONTAINED;
      }
    }
    return result;
  }
}
