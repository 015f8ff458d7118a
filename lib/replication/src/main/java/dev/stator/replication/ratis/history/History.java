package dev.stator.replication.ratis.history;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.BiPredicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The terms of a replica's log, including the part that was purged. It can have gaps, which make a
 * comparison miss a conflict, but never report a false one.
 *
 * @param recoveryTerm the term of the group's latest recovery, or 0
 * @param oldCopyTerm the latest term in which an old copy that had voted has resumed, or 0
 * @param committed entries that are known to be committed, ordered by term
 * @param tail the later entries of the log, which may or may not be committed
 */
public record History(
    long recoveryTerm, long oldCopyTerm, List<TermSpan> committed, List<TermSpan> tail) {
  static final History EMPTY = new History(0, 0, List.of(), List.of());

  /** The number of terms that are remembered. */
  static final int TERMS_MAX = 64;

  private static final int FORMAT = 1;

  public History {
    committed = List.copyOf(committed);
    tail = List.copyOf(tail);
  }

  /** Adds committed entries. They replace conflicting ones, which a recovery has given up. */
  History withCommitted(TermSpan added) {
    var spans = new ArrayList<TermSpan>();
    var joined = added;
    for (var span : committed) {
      if (span.conflictsWith(added)) {
        continue;
      }
      if (span.term() == added.term()) {
        joined = span.join(added);
      } else {
        spans.add(span);
      }
    }
    spans.add(joined);
    spans.sort(Comparator.comparingLong(TermSpan::term));
    return new History(
        recoveryTerm,
        oldCopyTerm,
        spans.subList(Math.max(0, spans.size() - TERMS_MAX), spans.size()),
        tail);
  }

  /** Adds the committed entries of another replica. */
  History withCommitted(History other) {
    var merged = withRecovery(other.recoveryTerm).withOldCopy(other.oldCopyTerm);
    for (var span : other.committed) {
      if (!committed.contains(span)) {
        merged = merged.withCommitted(span);
      }
    }
    return merged;
  }

  History withRecovery(long term) {
    return new History(Math.max(recoveryTerm, term), oldCopyTerm, committed, tail);
  }

  History withOldCopy(long term) {
    return new History(recoveryTerm, Math.max(oldCopyTerm, term), committed, tail);
  }

  /** Makes comparisons also report the entries that a recovery has given up. */
  History withoutRecovery() {
    return new History(0, oldCopyTerm, committed, tail);
  }

  History withTail(List<TermSpan> spans) {
    return new History(recoveryTerm, oldCopyTerm, committed, spans);
  }

  /** Forgets the committed entries after {@code index}. */
  History through(long index) {
    var spans =
        committed.stream()
            .filter(span -> span.firstIndex() <= index)
            .map(span ->
                new TermSpan(
                    span.term(),
                    span.leader(),
                    span.firstIndex(),
                    Math.min(span.lastIndex(), index)))
            .toList();
    return new History(recoveryTerm, oldCopyTerm, spans, tail);
  }

  long committedIndex() {
    return committed.isEmpty() ? -1 : committed.getLast().lastIndex();
  }

  long committedTerm() {
    return committed.isEmpty() ? 0 : committed.getLast().term();
  }

  /** Returns the leader of a term with committed entries, if it is known. */
  long leaderOf(long term) {
    return committed.stream()
        .filter(span -> span.term() == term)
        .mapToLong(TermSpan::leader)
        .findFirst()
        .orElse(TermSpan.UNKNOWN_LEADER);
  }

  /**
   * Describes a difference that Raft rules out between any two replicas: conflicting commits, or
   * two leaders of one term. Returns null if there is none.
   */
  @Nullable String provenConflict(History other) {
    String leaders = find(other, all(), other.all(), TermSpan::hasOtherLeaderThan);
    return leaders != null
        ? leaders
        : find(other, committed, other.committed, TermSpan::conflictsWith);
  }

  /** Also describes commits that a current leader lacks, which Raft rules out too. */
  @Nullable String conflictWithLeader(History leader) {
    String proven = provenConflict(leader);
    return proven != null ? proven : find(leader, committed, leader.tail, TermSpan::conflictsWith);
  }

  /** Describes any difference, including the ordinary one of a deposed leader's last entries. */
  @Nullable String difference(History other) {
    return find(other, all(), other.all(), TermSpan::conflictsWith);
  }

  private @Nullable String find(
      History other,
      List<TermSpan> own,
      List<TermSpan> others,
      BiPredicate<TermSpan, TermSpan> test) {
    if (predatesRecoveryOf(other) || other.predatesRecoveryOf(this)) {
      return null;
    }
    for (var one : own) {
      for (var another : others) {
        if (test.test(one, another)) {
          return one.term() == another.term()
              ? "term %d had two leaders".formatted(one.term())
              : "%s against %s".formatted(one, another);
        }
      }
    }
    return null;
  }

  /** The operator has already chosen the other history. */
  private boolean predatesRecoveryOf(History other) {
    return all().stream().allMatch(span -> span.term() < other.recoveryTerm);
  }

  private List<TermSpan> all() {
    return Stream.concat(committed.stream(), tail.stream()).toList();
  }

  byte[] encode() {
    var bytes = new ByteArrayOutputStream();
    try (var out = new DataOutputStream(bytes)) {
      out.writeByte(FORMAT);
      out.writeLong(recoveryTerm);
      out.writeLong(oldCopyTerm);
      for (var spans : List.of(committed, tail)) {
        out.writeInt(spans.size());
        for (var span : spans) {
          out.writeLong(span.term());
          out.writeLong(span.leader());
          out.writeLong(span.firstIndex());
          out.writeLong(span.lastIndex());
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return bytes.toByteArray();
  }

  static History decode(byte[] bytes) throws IOException {
    var in = new DataInputStream(new ByteArrayInputStream(bytes));
    if (in.readByte() != FORMAT) {
      throw new IOException("The history of a Raft group needs a newer release of Stator.");
    }
    return new History(in.readLong(), in.readLong(), readSpans(in), readSpans(in));
  }

  private static List<TermSpan> readSpans(DataInputStream in) throws IOException {
    var spans = new ArrayList<TermSpan>();
    for (int left = in.readInt(); left > 0; left--) {
      spans.add(new TermSpan(in.readLong(), in.readLong(), in.readLong(), in.readLong()));
    }
    return spans;
  }
}
