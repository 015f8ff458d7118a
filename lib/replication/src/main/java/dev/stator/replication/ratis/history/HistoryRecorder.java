package dev.stator.replication.ratis.history;

import dev.stator.replication.ratis.disk.HistoryFiles;
import java.io.IOException;
import java.util.ArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.server.raftlog.RaftLog;

/**
 * Keeps a replica's {@link History}. Thread-safe.
 *
 * <p>An entry counts as committed once it is applied. The file is written about once a second and
 * fsynced less often, so after a crash the last committed entries are part of the tail.
 */
public final class HistoryRecorder {
  private static final long FSYNC_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(10);

  private final GuardedReplica replica;
  private final HistoryFiles files;
  private final long ownId;
  private final AtomicReference<History> known = new AtomicReference<>(History.EMPTY);

  /** The term whose leader is recorded. Used only by the apply thread. */
  private long identifiedTerm = -1;

  private History written = History.EMPTY;
  private History fsynced = History.EMPTY;
  private long fsyncedNanos = System.nanoTime();

  /**
   * @param clientId the ID in the entries that this process proposes
   */
  public HistoryRecorder(GuardedReplica replica, HistoryFiles files, ClientId clientId) {
    this.replica = replica;
    this.files = files;
    this.ownId = TermSpan.leaderOf(clientId.toByteString());
  }

  /**
   * Reads the file. Call it before any entry is applied.
   *
   * @param lastIndex the end of the log. A repaired log or a file copy can lack recorded entries
   */
  public synchronized void open(long lastIndex) throws IOException {
    byte[] stored = files.readHistory();
    if (stored != null) {
      written = History.decode(stored);
      fsynced = written;
      known.set(written.through(lastIndex));
    }
  }

  /** Call on the apply thread before each entry. It does nothing after a term's first command. */
  public void applying(LogEntryProto entry) {
    if (entry.getTerm() != identifiedTerm) {
      var _ = committed(); // the end of the previous term
      var span = TermSpan.of(entry.getTerm(), TermSpan.leaderOf(entry), entry.getIndex());
      known.updateAndGet(history -> history.withCommitted(span));
      if (span.leader() != TermSpan.UNKNOWN_LEADER) {
        identifiedTerm = span.term();
      }
    }
  }

  /** Adds what the leader knows, which covers the entries that a snapshot replaces. */
  public void learn(History leader) {
    known.updateAndGet(history -> history.withCommitted(leader));
  }

  /** Durably records that the operator has chosen this replica. */
  void recovered(long term) throws IOException {
    long lastIndex = replica.last().index();
    known.updateAndGet(history -> history.through(lastIndex).withRecovery(term));
    save(/* durable= */ true);
  }

  /** Returns the history without its tail. Does not block. */
  public History committed() {
    var applied = replica.applied();
    return known.updateAndGet(history ->
        applied.term() <= 0
                || (history.committedIndex() >= applied.index()
                    && history.committedTerm() >= applied.term())
            ? history
            : history.withCommitted(
                TermSpan.of(applied.term(), TermSpan.UNKNOWN_LEADER, applied.index())));
  }

  /** Returns the whole history. It rarely reads an entry from disk. */
  public History current() throws IOException {
    var committed = committed();
    var log = replica.division().getRaftLog();
    var tail = new ArrayList<TermSpan>();
    long end = log.getNextIndex() - 1;
    long first = Math.max(committed.committedIndex() + 1, log.getStartIndex());
    while (first <= end && tail.size() < History.TERMS_MAX) {
      var entry = log.getTermIndex(first);
      if (entry == null) { // purged or truncated meanwhile
        break;
      }
      long term = entry.getTerm();
      long last = lastOfTerm(log, term, first, end);
      tail.add(new TermSpan(term, leaderOf(committed, term, first, last), first, last));
      first = last + 1;
    }
    return committed.withTail(tail);
  }

  /** Returns the history of this replica as the leader of {@code term}. */
  public History asLeader(long term) throws IOException {
    var history = current();
    return history.withTail(
        history.tail().stream()
            .map(span ->
                span.term() == term ? TermSpan.of(term, ownId, span.firstIndex()).join(span) : span)
            .toList());
  }

  private static long lastOfTerm(RaftLog log, long term, long first, long end) {
    long low = first;
    long high = end;
    while (low < high) {
      long middle = (low + high + 1) / 2;
      var entry = log.getTermIndex(middle);
      if (entry != null && entry.getTerm() == term) {
        low = middle;
      } else {
        high = middle - 1;
      }
    }
    return low;
  }

  /** A term starts with a configuration, so its second entry is the first to name the leader. */
  private long leaderOf(History committed, long term, long first, long last) throws IOException {
    long leader = committed.leaderOf(term);
    if (leader != TermSpan.UNKNOWN_LEADER) {
      return leader;
    }
    var entry = replica.read(Math.min(first + 1, last));
    return entry == null || entry.getTerm() != term
        ? TermSpan.UNKNOWN_LEADER
        : TermSpan.leaderOf(entry);
  }

  /**
   * Writes the file if the history has changed.
   *
   * @param durable whether to fsync it even if that was done recently
   */
  public synchronized void save(boolean durable) throws IOException {
    var history = committed();
    long now = System.nanoTime();
    boolean fsync =
        !history.equals(fsynced) && (durable || now - fsyncedNanos >= FSYNC_INTERVAL_NANOS);
    if (fsync || !history.equals(written)) {
      files.writeHistory(history.encode(), fsync);
      written = history;
    }
    if (fsync) {
      fsynced = history;
      fsyncedNanos = now;
    }
  }

  /** Writes the file again if it is missing or damaged. */
  public synchronized void scrub() throws IOException {
    if (!written.equals(History.EMPTY) && !files.hasHistory(written.encode())) {
      files.writeHistory(written.encode(), /* durable= */ true);
    }
  }
}
