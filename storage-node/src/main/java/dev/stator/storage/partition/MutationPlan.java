package dev.stator.storage.partition;

import dev.stator.model.Bytes;
import dev.stator.model.global.Stamp;
import dev.stator.model.index.IndexDelta;
import dev.stator.model.table.IndexCount;
import dev.stator.model.write.IndexEffects;
import dev.stator.model.write.Outcome;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** What the features add to a {@link Mutation}: further writes, what they cost, or a refusal. */
public final class MutationPlan {
  private final List<Runnable> writes = new ArrayList<>(0);
  private @Nullable Outcome refusal;
  private List<IndexDelta> localIndexes = List.of();
  private List<IndexDelta> globalIndexes = List.of();
  private List<IndexEffects.VectorBytes> vectorBytes = List.of();
  private int tableUnits;
  private long collectionBytes;
  private @Nullable Stamp stamp;

  private final @Nullable Map<Bytes, Long> collectionGrowth;

  MutationPlan(@Nullable Map<Bytes, Long> collectionGrowth) {
    this.collectionGrowth = collectionGrowth;
  }

  /**
   * Adds the change's growth of an item collection, and returns the total of the changes that are
   * planned together with it.
   */
  public long addCollectionGrowth(Bytes collection, long bytes) {
    return collectionGrowth == null ? bytes : collectionGrowth.merge(collection, bytes, Long::sum);
  }

  /** Adds a step that runs after the item is written, unless a feature refuses the change. */
  public void write(Runnable step) {
    writes.add(step);
  }

  /** Prevents the change. The first refusal is the outcome. */
  public void refuse(Outcome outcome) {
    if (refusal == null) {
      refusal = outcome;
    }
  }

  /** Reports the changes of local indexes, and the size of the item collection after them. */
  public void localIndexes(List<IndexDelta> deltas, long collectionBytesAfter) {
    localIndexes = deltas;
    collectionBytes = collectionBytesAfter;
  }

  public void globalIndexes(List<IndexDelta> deltas) {
    globalIndexes = deltas;
  }

  void vectorIndexes(List<IndexEffects.VectorBytes> bytes, int unitsOfTable) {
    vectorBytes = bytes;
    tableUnits = unitsOfTable;
  }

  /** Reports the stamp of a change in a global table. */
  public void stamp(Stamp ofChange) {
    stamp = ofChange;
  }

  /** Returns the change's stamp, or null in a regional table. It is known once the writes run. */
  public @Nullable Stamp stamp() {
    return stamp;
  }

  /** Returns why the change has no effect, or null. */
  public @Nullable Outcome refusal() {
    return refusal;
  }

  /** Returns the capacity that the indexes consume, or null if the table has none. */
  public @Nullable IndexEffects indexEffects() {
    if (localIndexes.isEmpty()
        && globalIndexes.isEmpty()
        && vectorBytes.isEmpty()
        && tableUnits == 0) {
      return null;
    }
    return new IndexEffects(
        localIndexes.stream().map(IndexDelta::units).toList(),
        globalIndexes.stream()
            .filter(delta -> delta.units() > 0)
            .map(delta -> new IndexEffects.GlobalUnits(delta.indexId(), delta.units()))
            .toList(),
        collectionBytes,
        vectorBytes,
        tableUnits);
  }

  List<IndexCount> localIndexGrowth() {
    return localIndexes.isEmpty()
        ? List.of()
        : localIndexes.stream().map(IndexDelta::growth).toList();
  }

  void runWrites() {
    writes.forEach(Runnable::run);
  }
}
