package dev.stator.replication.ratis.history;

import dev.stator.replication.LogPosition;
import dev.stator.replication.ratis.disk.HistoryFiles;
import dev.stator.replication.ratis.history.HistoryMessages.Report;
import dev.stator.runtime.health.UnexpectedExceptions;
import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.apache.ratis.protocol.RaftPeer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a leader that an old copy has elected from overwriting acknowledged entries (INV-9).
 * Thread-safe.
 *
 * <p>An old copy of a directory has forgotten entries and votes. If it votes before it is detected,
 * it and a lagging replica continue the log from an earlier point, possibly in a term that was used
 * before. Raft would then truncate the intact replica, replace it with a snapshot, or take
 * different entries for equal. Three checks prevent that:
 *
 * <ul>
 *   <li>A leader sends its {@link History} with its first request to a follower, and a voter sends
 *       its own with a refused vote. Committed entries that differ prove a conflict, even if no old
 *       copy is ever detected. A follower that has restarted refuses the leader's requests until it
 *       has got that history again.
 *   <li>A replica cannot know whether its last entries were committed. Before it lets a leader
 *       replace them, it asks the voters whether an old copy has voted, which makes this a conflict
 *       too. It waits a few seconds for a first answer, and for a voter whose directory is still
 *       being checked.
 *   <li>A replica that is detected as an old copy after it has voted is suspended until it has
 *       compared the logs of all voters. If each is a prefix of the longest, it resumes.
 * </ul>
 *
 * <p>A replica that knows of a conflict is suspended too, and tells the voters. A suspended replica
 * neither leads, votes nor accepts entries, so no log changes. A recovery ends the conflict. So
 * does a comparison in which all voters agree, for example after the right disk is mounted again.
 */
public final class HistoryGuard {
  private static final Logger LOG = LoggerFactory.getLogger(HistoryGuard.class);
  private static final String MANUAL = "docs/operate/recovery/old-copy.md";

  /** A running process exchanges its directory counters about once a second. */
  private static final Duration UNCHECKED_WAIT = Duration.ofSeconds(5);

  private static final Duration UNCHECKED_POLL = Duration.ofMillis(100);

  /** A voter whose machine is down must not delay an ordinary truncation for long. */
  private static final Duration TAIL_ANSWER_TIMEOUT = Duration.ofSeconds(1);

  private static final Duration ANSWER_TIMEOUT = Duration.ofSeconds(5);

  /** Exceeds the interval between two notices. Their sender may not be among the voters here. */
  private static final Duration NOTICE_VALIDITY = Duration.ofSeconds(8);

  private record Leader(String nodeId, long term) {}

  private final GuardedReplica replica;
  private final HistoryRecorder recorder;
  private final HistoryFiles files;
  private final Supplier<DirectoryState> directory;
  private final Executor executor;
  private final ReportCollector collector;
  private final AtomicBoolean comparing = new AtomicBoolean();
  private final AtomicBoolean checkingTail = new AtomicBoolean();
  private volatile boolean conflict;
  private volatile boolean uncheckedVote;

  /** Whether this replica has evidence of its own, and so tells the voters. */
  private volatile boolean notifies;

  /** The end of the log whose tail a leader may replace. */
  private volatile LogPosition replaceable = LogPosition.NONE;

  /** The latest leader whose history this replica has accepted since it was opened. */
  private volatile @Nullable Leader admitted;

  private long noticeExpiresNanos = System.nanoTime();

  public HistoryGuard(
      GuardedReplica replica,
      HistoryRecorder recorder,
      HistoryFiles files,
      Supplier<DirectoryState> directory,
      Executor executor) {
    this.replica = replica;
    this.recorder = recorder;
    this.files = files;
    this.directory = directory;
    this.executor = executor;
    this.collector = new ReportCollector(peer -> replica.ask(peer, notifies), executor);
    this.conflict = files.hasConflict();
    this.uncheckedVote = files.hasUncheckedVote();
    if (conflict) {
      logConflict("it was found before this start");
    }
  }

  public HistoryRecorder recorder() {
    return recorder;
  }

  public boolean hasConflict() {
    return conflict;
  }

  public boolean isSuspended() {
    return conflict || votedFrom() == DirectoryState.OLD_COPY;
  }

  private DirectoryState votedFrom() {
    return uncheckedVote ? directory.get() : DirectoryState.CURRENT;
  }

  public void requireNotSuspended() throws IOException {
    if (isSuspended()) {
      throw new IOException(replica.groupName() + " is suspended here. See " + MANUAL);
    }
  }

  /** Call before a vote is requested or granted, and before its restriction is checked. */
  public void beforeVote(boolean preVote) throws IOException {
    if (!preVote && !uncheckedVote && directory.get() == DirectoryState.UNCHECKED) {
      synchronized (this) {
        files.setUncheckedVote(true);
        uncheckedVote = true;
      }
    }
    requireNotSuspended();
  }

  /** Fails unless a leader with this history may change the log. The leader then retries. */
  public void admitLeader(String leaderId, long term, History leader) throws IOException {
    var last = replica.last();
    var own = recorder.current();
    // A snapshot can come from a later term than this replica has seen.
    if (term < Math.max(own.committedTerm(), replica.term())) {
      return; // A deposed leader may lack committed entries, and can commit nothing.
    }
    String found = own.conflictWithLeader(leader);
    if (found != null) {
      foundConflict(leaderId, found);
    }
    String difference = own.difference(leader);
    if (found == null && difference != null && !last.equals(replaceable)) {
      inBackground(checkingTail, () -> checkTail(last, leaderId, difference));
      throw new IOException("checking whether the last entries may be replaced");
    }
    requireNotSuspended();
  }

  /**
   * Records an admitted leader and its history. Call after Ratis has taken the leader's term, so
   * that it rejects leaders that know less.
   */
  public void follow(String leaderId, long term, History leader) throws IOException {
    if (replica.term() == term) {
      recorder.learn(leader);
      admitted = new Leader(leaderId, term);
    }
  }

  /**
   * Fails if a leader has omitted its history, but an earlier process of this replica has got it.
   * That one may have had another directory. The leader then sends it again.
   */
  public void requireAdmitted(String leaderId, long term) throws IOException {
    if (!new Leader(leaderId, term).equals(admitted) && term >= replica.term()) {
      throw new IOException("this replica needs the history of " + leaderId);
    }
  }

  /** Compares the history of a voter that has refused this replica its vote. */
  public void compareWithVoter(String voterId, History voter) throws IOException {
    String found = recorder.committed().provenConflict(voter);
    if (found != null) {
      foundConflict(voterId, found);
      requireNotSuspended();
    }
  }

  private void checkTail(LogPosition last, String leaderId, String difference) throws IOException {
    long deadline = System.nanoTime() + UNCHECKED_WAIT.toNanos();
    var latest = new TreeMap<String, Report>(); // an unchecked voter may miss a later timeout
    while (true) {
      var voters = replica.voters();
      latest.putAll(ask(voters, TAIL_ANSWER_TIMEOUT));
      var reports = latest.values();
      if (anyVotedFrom(reports, DirectoryState.OLD_COPY)) {
        foundConflict(leaderId, difference);
        return;
      }
      // A short pause of this process times out all calls, and leaves only its own report.
      boolean unanswered = reports.size() == 1 && voters.size() > 1;
      boolean undecided = unanswered || anyVotedFrom(reports, DirectoryState.UNCHECKED);
      if (!undecided || System.nanoTime() - deadline >= 0) {
        replaceable = last;
        return;
      }
      LockSupport.parkNanos(UNCHECKED_POLL.toNanos());
    }
  }

  private static boolean anyVotedFrom(Collection<Report> reports, DirectoryState state) {
    return reports.stream().anyMatch(report -> report.votedFrom() == state);
  }

  /** Answers a {@link HistoryMessages.Request}. */
  public Report answer(String peerId, boolean peerFoundConflict) throws IOException {
    if (peerFoundConflict) {
      synchronized (this) {
        noticeExpiresNanos = System.nanoTime() + NOTICE_VALIDITY.toNanos();
        suspend(peerId + " has found it");
      }
    }
    return report();
  }

  private Report report() throws IOException {
    return new Report(votedFrom(), recorder.current());
  }

  private void foundConflict(String peerId, String evidence) {
    notifies = true;
    suspend("between this replica and %s, %s".formatted(peerId, evidence));
    check();
  }

  private synchronized void suspend(String evidence) {
    if (!conflict) {
      conflict = true;
      replica.resign();
      logConflict(evidence);
      try {
        files.setConflict(true);
        recorder.save(/* durable= */ true);
      } catch (IOException e) {
        LOG.warn(
            "Cannot store the conflict of {}. Check the disk: {}",
            replica.groupName(),
            e.toString());
      }
    }
  }

  private void logConflict(String evidence) {
    LOG.error(
        "Stopped {}, because its replicas have conflicting histories: {}. An old copy of a data directory has probably voted. Both histories are kept until you choose one. Delete no data, and see {}",
        replica.groupName(),
        evidence,
        MANUAL);
  }

  /** Starts the work that is due in the background. Call about once a second. */
  public void check() {
    if (isSuspended()) {
      replica.resign();
      inBackground(comparing, this::compareVoters);
    } else if (uncheckedVote && directory.get() == DirectoryState.CURRENT) {
      inBackground(comparing, this::clearUncheckedVote);
    }
  }

  private void compareVoters() throws IOException {
    long recoveryTerm = recorder.committed().recoveryTerm();
    var voters = replica.voters();
    var reports = ask(voters, ANSWER_TIMEOUT);
    boolean complete =
        voters.stream().allMatch(voter -> reports.containsKey(voter.getId().toString()));
    String found = findConflict(reports);
    synchronized (this) {
      if (recorder.committed().recoveryTerm() != recoveryTerm) {
        return;
      }
      notifies = found != null;
      if (found != null) {
        suspend(found);
      } else if (complete && System.nanoTime() - noticeExpiresNanos >= 0) {
        LOG.info("The logs of all voters of {} agree, so it resumes", replica.groupName());
        resume();
      }
    }
  }

  /** If an old copy has voted, any entry may have been acknowledged. */
  private static @Nullable String findConflict(Map<String, Report> reports) {
    boolean oldCopyVoted = anyVotedFrom(reports.values(), DirectoryState.OLD_COPY);
    for (var one : reports.entrySet()) {
      for (var other : reports.entrySet()) {
        if (one.getKey().compareTo(other.getKey()) < 0) {
          var first = one.getValue().history();
          var second = other.getValue().history();
          String found = oldCopyVoted ? first.difference(second) : first.provenConflict(second);
          if (found != null) {
            return "between %s and %s, %s".formatted(one.getKey(), other.getKey(), found);
          }
        }
      }
    }
    return null;
  }

  /** Ends a conflict, because the operator has chosen this replica. */
  public synchronized void recovered(long term) throws IOException {
    recorder.recovered(term);
    notifies = false;
    clearUncheckedVote();
    resume();
  }

  private synchronized void resume() throws IOException {
    if (votedFrom() == DirectoryState.OLD_COPY) {
      recorder.oldCopyVoted(); // a replica that is no longer a voter has not been compared
      clearUncheckedVote();
    }
    files.setConflict(false);
    conflict = false;
  }

  private synchronized void clearUncheckedVote() throws IOException {
    files.setUncheckedVote(false);
    uncheckedVote = false;
  }

  /** Returns this replica's report and those that arrive in time, by node ID. */
  private Map<String, Report> ask(Collection<RaftPeer> voters, Duration timeout)
      throws IOException {
    var reports = collector.collect(voters, replica.nodeId(), timeout);
    reports.put(replica.nodeId(), report());
    return reports;
  }

  private interface Task {
    void run() throws IOException;
  }

  /** A failed task is started again by the next check or request. */
  private void inBackground(AtomicBoolean running, Task task) {
    if (running.compareAndSet(false, true)) {
      executor.execute(() -> {
        try {
          task.run();
        } catch (IOException | RuntimeException failed) {
          if (replica.isAlive()) {
            UnexpectedExceptions.check("history-guard", failed);
            LOG.warn("Cannot compare the logs of {}: {}", replica.groupName(), failed.toString());
          }
        } finally {
          running.set(false);
        }
      });
    }
  }
}
