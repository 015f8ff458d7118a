package dev.stator.storage.encryption;

import dev.stator.model.Bytes;
import dev.stator.model.key.Keyspace;
import dev.stator.storage.partition.PartitionStateMachine;
import dev.stator.storage.row.CoreFamilies;
import dev.stator.storage.row.RowFamily;
import dev.stator.storage.store.KeyUse;
import dev.stator.storage.store.PartitionStore;
import dev.stator.storage.store.ValueRewriter;
import dev.stator.storage.store.ValueRewriter.Rows;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Encrypts the values of one store that are plain or under an old key, and compacts the files that
 * held them. One thread runs it; any thread may read its progress.
 */
final class RewritePass {
  /** More ranges than this are compacted as one, because neighbours share files. */
  private static final int COMPACTIONS_MAX = 8;

  /** Waits between steps. It throws to abandon the pass. */
  interface Throttle {
    void pause() throws InterruptedException;
  }

  private final PartitionStateMachine state;
  private final PartitionStore store;
  private final RewritePolicy policy;
  private final boolean plainValues;
  private final Set<KeyUse> due;
  private final AtomicLong scannedRows = new AtomicLong();
  private final AtomicLong rewrittenRows = new AtomicLong();
  private @Nullable ValueRewriter rewriter;

  RewritePass(EncryptingCodec codec, PartitionStateMachine state) {
    this.state = state;
    this.store = state.store();
    this.policy = new RewritePolicy(codec, state);
    this.plainValues = store.keys().hasPlainValues();
    this.due = store.keys().uses().stream().filter(policy::isDue).collect(Collectors.toSet());
  }

  boolean hasWork() {
    return plainValues || !due.isEmpty();
  }

  /** Returns a value that is equal for two passes with the same work. */
  Object work() {
    return List.of(plainValues, due, due.stream().filter(policy::needsRewrite).count());
  }

  boolean isOf(PartitionStore other) {
    return store.equals(other);
  }

  long scannedRows() {
    return scannedRows.get();
  }

  long rewrittenRows() {
    return rewrittenRows.get();
  }

  /**
   * Runs the pass, or continues it. Returns false if a reader's snapshot still pins the old values,
   * which a scrub can do for hours. The caller must then repeat the call or {@link #abandon} the
   * pass.
   */
  boolean run(Throttle throttle) throws InterruptedException {
    boolean pinned = false;
    try {
      var current = rewriter != null ? rewriter : scanAll(throttle);
      if (plainValues || current.canRemoveAny(due)) {
        pinned = current.isPinned();
        if (!pinned) {
          compact(current);
        }
      }
      return !pinned;
    } finally {
      if (!pinned) {
        abandon();
      }
    }
  }

  void abandon() {
    if (rewriter != null) {
      rewriter.close();
      rewriter = null;
    }
  }

  private ValueRewriter scanAll(Throttle throttle) throws InterruptedException {
    var started = store.rewriter(policy);
    rewriter = started;
    for (var rows : Stream.concat(keyspaceRanges().stream(), otherRanges().stream()).toList()) {
      scan(started, rows, throttle);
    }
    return started;
  }

  private void compact(ValueRewriter scanned) {
    var keyspace = keyspaceRanges();
    if (keyspace.size() > COMPACTIONS_MAX) {
      keyspace =
          List.of(new Rows(CoreFamilies.ITEM, keyspace.getFirst().from(), keyspace.getLast().to()));
    }
    keyspace.forEach(scanned::compact);
    otherRanges().forEach(scanned::compact);
    scanned.finish(due, plainValues);
  }

  private void scan(ValueRewriter rewriter, Rows rows, Throttle throttle)
      throws InterruptedException {
    for (var rest = rows; rest != null; ) {
      var step = rewriter.step(rest);
      scannedRows.addAndGet(step.scannedRows());
      rewrittenRows.addAndGet(step.rewrittenRows());
      rest = step.rest();
      throttle.pause();
    }
  }

  /** Includes keys outside the partition's range, which a split leaves and a merge copies. */
  private List<Rows> keyspaceRanges() {
    if (plainValues) {
      return List.of(
          new Rows(CoreFamilies.ITEM, RowFamily.START_OF_KEYSPACE, RowFamily.END_OF_KEYSPACE));
    }
    return due.stream()
        .filter(use -> use.kind() == KeyUse.KEYSPACE)
        .map(KeyUse::scope)
        .distinct()
        .sorted(Integer::compareUnsigned)
        .map(slice ->
            new Rows(
                CoreFamilies.ITEM,
                Keyspace.tableStart(slice),
                Objects.requireNonNullElse(Keyspace.tableEnd(slice), RowFamily.END_OF_KEYSPACE)))
        .toList();
  }

  private List<Rows> otherRanges() {
    var kinds = due.stream().map(KeyUse::kind).collect(Collectors.toSet());
    return state.features().families().all().stream()
        .filter(family -> family.holdsItems() && family.layout() != RowFamily.Layout.KEYSPACE)
        .filter(family -> plainValues || kinds.contains(KeyUse.kindOf(family)))
        .map(family -> new Rows(family, Bytes.wrap(family.key()), Bytes.wrap(family.end())))
        .toList();
  }
}
