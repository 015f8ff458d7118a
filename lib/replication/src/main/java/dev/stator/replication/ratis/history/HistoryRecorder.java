package dev.stator.replication.ratis.history;

import dev.stator.replication.ratis.disk.HistoryFiles;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.protocol.ClientId;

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
   * Reads the file, and adds the applied entries that only the log has. Call it before any entry is
   * applied.
   */
  public synchronized void open() throws IOException {
    byte[] stored = files.readHistory();
    if (stored != null) {
      written = History.decode(stored);
      fsynced = written;
    }
    // A repaired log or a file copy can lack recorded entries.
    var history = written.through(replica.last().index());
    var applied = replica.applied();
    if (applied.index() >= 0 && replica.termOf(applied.index()) == applied.term()) {
      long first = Math.max(history.committedIndex() + 1, replica.firstIndex());
      for (var span : spansInLog(first, applied.index())) {
        history = history.withCommitted(span);
      }
    }
    known.set(history);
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
  void learn(History leader) {
    known.updateAndGet(history -> history.withCommitted(leader));
  }

  /** Durably records that the operator has chosen this replica. */
  void recovered(long term) throws IOException {
    long lastIndex = replica.last().index();
    known.updateAndGet(history -> history.through(lastIndex).withRecovery(term));
    save(/* durable= */ true);
  }

  /** Durably records that this replica has voted although it was an old copy. */
  void oldCopyVoted() throws IOException {
    long term = replica.term();
    known.updateAndGet(history -> history.withOldCopy(term));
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
    var tail = new ArrayList<TermSpan>();
    long first = Math.max(committed.committedIndex() + 1, replica.firstIndex());
    for (var span : spansInLog(first, replica.last().index())) {
      tail.add(
          new TermSpan(
              span.term(), leaderOf(committed, span), span.firstIndex(), span.lastIndex()));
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

  /** Returns the terms of a range of the log, without their leaders. */
  private List<TermSpan> spansInLog(long start, long end) throws IOException {
    var spans = new ArrayList<TermSpan>();
    long first = start;
    while (first <= end && spans.size() < History.TERMS_MAX) {
      long term = replica.termOf(first);
      if (term < 0) { // purged or truncated meanwhile
        break;
      }
      long last = lastOfTerm(term, first, end);
      spans.add(new TermSpan(term, TermSpan.UNKNOWN_LEADER, first, last));
      first = last + 1;
    }
    return spans;
  }

  private long lastOfTerm(long term, long first, long end) throws IOException {
    long low = first;
    long high = end;
    while (low < high) {
      long middle = (low + high + 1) / 2;
      if (replica.termOf(middle) == term) {
        low = middle;
      } else {
        high = middle - 1;
      }
    }
    return low;
  }

  /** A term starts with a configuration, so its second entry is the first to name the leader. */
  private long leaderOf(History committed, TermSpan span) throws IOException {
    long leader = committed.leaderOf(span.term());
    if (leader != TermSpan.UNKNOWN_LEADER) {
      return leader;
    }
    var entry = replica.read(Math.min(span.firstIndex() + 1, span.lastIndex()));
    return entry == null || entry.getTerm() != span.term()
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
