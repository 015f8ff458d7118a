package dev.stator.replication.ratis;

import dev.stator.replication.LogPosition;
import dev.stator.replication.ratis.disk.HardState;
import dev.stator.replication.ratis.disk.VoteRestriction;
import dev.stator.replication.ratis.history.HistoryGuard;
import dev.stator.replication.ratis.message.LogReport;
import dev.stator.replication.replica.FaultHandler;
import java.io.IOException;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.LogProtoUtils;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Enforces a replica's {@link VoteRestriction}, and ends it (INV-9). Thread-safe.
 *
 * <p>A restricted replica votes as if its log still ended at the latest position that it may have
 * acknowledged. Raft's election rule then holds as usual. The restriction ends when the replica's
 * own fsynced log reaches that position.
 *
 * <p>The position can be one that no log reaches, for example if a power cut tore the same write on
 * every replica. So the replica asks the voters where their logs end, and lowers the position:
 *
 * <ul>
 *   <li>to the end of a leader's log, if its term is not before the restriction's. That leader has
 *       every entry that can be committed with this replica's earlier acknowledgements.
 *   <li>to the end of the most recent log, once <i>all</i> voters have answered. A committed entry
 *       was fsynced by at least two replicas, one of them its leader, so one damaged file leaves a
 *       copy. A majority of answers is not enough: the missing voter may have that copy.
 * </ul>
 *
 * <p>A replica in an old copy of a directory knows neither its last entry nor its last term. Its
 * position is unbounded, so it needs the answers of all voters.
 *
 * <p>If two replicas know that they have lost entries that no log has, a commit may be lost. The
 * group then waits for an operator.
 */
final class VoteGuard {
  private static final Logger LOG = LoggerFactory.getLogger(VoteGuard.class);
  private static final int CHECKS_PER_WARNING = 30;
  private static final int FIRST_WARNING = 5;

  private final HardState state;
  private final RatisLog log;
  private final HistoryGuard history;
  private final FaultHandler faults;
  private final Executor executor;
  private final AtomicBoolean checking = new AtomicBoolean();
  private int checks;
  private volatile List<String> awaited = List.of();

  VoteGuard(
      HardState state, RatisLog log, HistoryGuard history, FaultHandler faults, Executor executor) {
    this.history = history;
    this.state = state;
    this.log = log;
    this.faults = faults;
    this.executor = executor;
  }

  static VoteGuard of(RaftServer.Division division) {
    return RatisStateMachine.of(division).storage().votes();
  }

  boolean isRestricted() {
    return !state.restriction().equals(VoteRestriction.NONE);
  }

  List<String> awaitedVoters() {
    return isRestricted() ? awaited : List.of();
  }

  /** See {@link HardState#restrictOutdated}. */
  void restrictOutdated(String nodeId) {
    try {
      state.restrictOutdated(nodeId);
    } catch (IOException failed) {
      faults.stop(failed);
    }
  }

  /** Lowers the restriction for a recovery, whose term exceeds those of all other replicas. */
  void limitToTerm(long term) throws IOException {
    synchronized (state) {
      state.saveRestriction(state.restriction().atMost(new LogPosition(term, 0)));
    }
  }

  /** Fails if this replica must not vote for the candidate, which may be itself. */
  void requireAllowed(RequestVoteRequestProto request) throws IOException {
    history.beforeVote(request.getPreVote());
    var last = request.getCandidateLastEntry();
    require(new LogPosition(last.getTerm(), last.getIndex()));
  }

  /** Fails if this replica must not vote for itself. */
  void requireElectable() throws IOException {
    if (isRestricted()) {
      require(log.lastPosition());
    }
  }

  private void require(LogPosition candidate) throws IOException {
    if (!state.restriction().allows(candidate)) {
      throw new IOException(
          "a log that ends at %s may lack acknowledged entries".formatted(candidate));
    }
  }

  LogReport report() throws IOException {
    var division = log.division();
    synchronized (division) {
      var info = division.getInfo();
      return new LogReport(
          log.lastPosition(),
          state.restriction().fsynced(),
          info.isLeader() ? info.getCurrentTerm() : -1,
          voters(division).stream().map(peer -> peer.getId().toString()).toList());
    }
  }

  /** While a shortened log is refilled, Ratis returns to earlier configurations. */
  Collection<RaftPeer> voters(RaftServer.Division division) {
    var current = division.getRaftConf();
    var applied = state.voters();
    boolean outdated =
        applied.hasConfigurationEntry() && applied.getIndex() > current.getLogEntryIndex();
    return (outdated ? LogProtoUtils.toRaftConfiguration(applied) : current).getAllPeers();
  }

  /** Tries to end the restriction in the background. Call about once a second. */
  void check() {
    if (isRestricted() && checking.compareAndSet(false, true)) {
      executor.execute(() -> {
        try {
          relax(log.division());
        } catch (IOException | RuntimeException failed) {
          if (log.isAlive()) {
            faults.stop(failed);
          }
        } finally {
          checking.set(false);
        }
      });
    }
  }

  private void relax(RaftServer.Division division) throws IOException {
    var restriction = state.restriction();
    if (!restriction.allows(fsyncedPosition(division))) {
      var reports = collectReports(division);
      var bound =
          LogReport.commitBound(
              reports, division.getId().toString(), restriction.required().term());
      awaited =
          report().voters().stream().filter(voter -> !reports.containsKey(voter)).sorted().toList();
      if (bound != null) {
        var _ = state.replaceRestriction(restriction, restriction.atMost(bound));
      } else if (++checks % CHECKS_PER_WARNING == FIRST_WARNING) {
        LOG.warn(
            "{} may have lost acknowledged entries, and waits for a replica that has them. Of the voters {}, {} answer. Start the others; if they are lost or all answer, see docs/operate/recovery/damage.md",
            state.group(),
            report().voters(),
            reports.keySet());
      }
    }
    var lowered = state.restriction();
    if (lowered.allows(fsyncedPosition(division))
        && state.replaceRestriction(lowered, VoteRestriction.NONE)) {
      LOG.info("The Raft log in {} is repaired, and the replica votes as usual", state.group());
    }
  }

  private static LogPosition fsyncedPosition(RaftServer.Division division) {
    var raftLog = division.getRaftLog();
    long fsynced = raftLog.getFlushIndex();
    var entry = raftLog.getTermIndex(fsynced);
    if (entry == null || raftLog.getFlushIndex() < fsynced) { // purged, or replaced meanwhile
      var snapshot = division.getStateMachine().getLatestSnapshot();
      entry = snapshot == null ? null : snapshot.getTermIndex();
    }
    return entry == null ? LogPosition.NONE : new LogPosition(entry.getTerm(), entry.getIndex());
  }

  private Map<String, LogReport> collectReports(RaftServer.Division division) throws IOException {
    var calls = (PeerCalls) division.getRaftServer().getServerRpc();
    var reports = new TreeMap<String, LogReport>();
    reports.put(division.getId().toString(), report());
    for (var peer : voters(division)) {
      try {
        if (!peer.getId().equals(division.getId())) {
          reports.put(
              peer.getId().toString(), calls.logReport(division.getMemberId().getGroupId(), peer));
        }
      } catch (IOException unavailable) {
        LOG.debug("No log report from {}: {}", peer, unavailable.toString());
      }
    }
    return reports;
  }
}
