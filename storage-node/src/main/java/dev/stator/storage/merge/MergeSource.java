package dev.stator.storage.merge;

import dev.stator.model.Bytes;
import dev.stator.model.encryption.KeyUnavailableException;
import dev.stator.model.key.KeyRange;
import dev.stator.proto.log.LogCommand.CopiedFacts;
import dev.stator.proto.log.LogCommand.CopiedPart;
import dev.stator.proto.log.LogCommand.CopiedRow;
import dev.stator.storage.partition.FeatureSet;
import dev.stator.storage.partition.MergeFactsBuilder;
import dev.stator.storage.partition.MergeHooks;
import dev.stator.storage.partition.PartitionStateMachine;
import dev.stator.storage.row.StoredRange;
import dev.stator.storage.store.StoreView;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Reads a replica's contents for the left partition of a merge ({@link MergeApplier}). Callable
 * from any thread. Once {@link #frozenFor} has returned a job, reads return the partition's frozen
 * contents until that job is cancelled.
 */
public final class MergeSource {
  /** A part is sent in one command, so this size plus one item must fit into a log entry. */
  private static final int PART_BYTES_MAX = 256 << 10;

  /** Why a partition with an inaccessible table cannot be merged into its neighbour. */
  public static final String INACCESSIBLE_TABLE =
      "The copy " + KeyUnavailableException.NEEDS_KEY + " that has been revoked.";

  private final PartitionStateMachine state;

  public MergeSource(PartitionStateMachine state) {
    this.state = state;
  }

  /**
   * Returns the ID of the merge job for which the partition is frozen, or 0. A retired partition
   * counts, because a recovery of the left partition can lose the commit and repeat the merge.
   */
  public long frozenFor() {
    var freeze = state.reader().freeze();
    return freeze != null && freeze.frozen() ? freeze.jobId() : 0;
  }

  /** Returns the partition's range, or null while the replica has none. */
  public @Nullable StoredRange range() {
    return state.range();
  }

  /** Returns the rows from {@code start}, up to {@code end} or the size limit. */
  public CopiedPart part(Bytes start, @Nullable Bytes end) {
    return part(start, end, PART_BYTES_MAX);
  }

  /**
   * Like {@link #part(Bytes, Bytes)}, with another size limit.
   *
   * @param bytesMax only a part with a single row can be larger
   */
  public CopiedPart part(Bytes start, @Nullable Bytes end, int bytesMax) {
    var rows = new ArrayList<CopiedRow>();
    var digest = new PartDigest();
    var next = new Bytes[1];
    try (var view = state.store().view()) {
      CopyKeys.take(
          view,
          state.features().families(),
          new KeyRange(start, end),
          new PartBuilder(rows, digest, next, bytesMax));
    }
    return new CopiedPart(start, next[0] == null ? end : next[0], digest.take(), rows);
  }

  private static final class PartBuilder implements StoreView.RowTaker {
    private final List<CopiedRow> rows;
    private final PartDigest digest;
    private final @Nullable Bytes[] next;
    private final int bytesMax;
    private int bytes;

    PartBuilder(List<CopiedRow> rows, PartDigest digest, @Nullable Bytes[] next, int bytesMax) {
      this.bytesMax = bytesMax;
      this.rows = rows;
      this.digest = digest;
      this.next = next;
    }

    @Override
    public boolean take(byte[] key, byte[] value) {
      int more = key.length + value.length;
      if (bytes > 0 && bytes + more > bytesMax) {
        next[0] = Bytes.wrap(key);
        return false;
      }
      bytes += more;
      digest.row(key, value);
      rows.add(new CopiedRow(Bytes.wrap(key), Bytes.wrap(value)));
      return true;
    }
  }

  /**
   * Returns the digests of adjacent parts.
   *
   * @param starts the first key of each part, in order
   * @param end the end of the last part
   */
  public List<Bytes> digests(List<Bytes> starts, @Nullable Bytes end) {
    var digests = new ArrayList<Bytes>(starts.size());
    var digest = new PartDigest();
    try (var view = state.store().view()) {
      CopyKeys.take(
          view,
          state.features().families(),
          new KeyRange(starts.getFirst(), end),
          (key, value) -> {
            var row = Bytes.wrap(key);
            while (digests.size() + 1 < starts.size()
                && row.compareTo(starts.get(digests.size() + 1)) >= 0) {
              digests.add(digest.take());
            }
            digest.row(key, value);
            return true;
          });
    }
    while (digests.size() < starts.size()) {
      digests.add(digest.take());
    }
    return digests;
  }

  /**
   * Returns the paged records after the first {@code skipped}. See {@link MergeHooks.WithPages}.
   */
  public Bytes page(long skipped) {
    var store = state.store();
    var features = state.features().mergeHooks(MergeHooks.WithPages.class);
    var first = features.getFirst().exportPage(store, skipped);
    var page = first;
    long remaining = skipped;
    for (int i = 1; i < features.size() && isEmpty(page); i++) {
      remaining -= features.get(i - 1).countRecords(store);
      page = features.get(i).exportPage(store, remaining);
    }
    // Earlier releases can read only the first feature's empty page.
    return isEmpty(page) ? first : page;
  }

  /** Whether a page of this partition has no records. */
  public boolean isEmpty(Bytes page) {
    return isEmpty(page, state.features());
  }

  /** Whether a result of {@link #page} has no records. */
  public static boolean isEmpty(Bytes page, FeatureSet features) {
    return features.ownerOf(page).recordsIn(page) == 0;
  }

  public CopiedFacts facts() {
    var store = state.store();
    var facts = new MergeFactsBuilder(state.applied());
    state.features().mergeHooks(MergeHooks.class).forEach(hooks -> hooks.export(store, facts));
    return facts.build(store, state.features().hasMergeBacklog(store));
  }
}
