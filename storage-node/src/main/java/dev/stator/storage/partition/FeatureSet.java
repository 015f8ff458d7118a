package dev.stator.storage.partition;

import dev.stator.model.Bytes;
import dev.stator.model.key.KeyRange;
import dev.stator.proto.log.LogCommand.CopiedFacts;
import dev.stator.storage.row.CoreFamilies;
import dev.stator.storage.row.RowFamilies;
import dev.stator.storage.row.RowFamily;
import dev.stator.storage.row.RowFamily.OnMerge;
import dev.stator.storage.row.RowFamily.OnSplit;
import dev.stator.storage.store.PartitionStore;
import java.util.ArrayList;
import java.util.List;

/** The features of one replica, in their fixed order. Immutable. */
public final class FeatureSet {
  private final List<PartitionFeature> all;
  private final List<PartitionFeature> schemaChangeOrder;
  private final RowFamilies families;
  private final RecordedImages.Source images;

  /**
   * @param schemaChangeOrder the same features, in the order in which they see schema changes
   */
  public FeatureSet(List<PartitionFeature> all, List<PartitionFeature> schemaChangeOrder) {
    this.all = List.copyOf(all);
    this.schemaChangeOrder = List.copyOf(schemaChangeOrder);
    this.images =
        all.stream()
            .map(FeatureSet::undecorated)
            .filter(RecordedImages.Source.class::isInstance)
            .map(RecordedImages.Source.class::cast)
            .findFirst()
            .orElse(_ -> RecordedImages.NONE);
    var declared = new ArrayList<>(CoreFamilies.ALL);
    for (var feature : all) {
      feature.rowFamilies().forEach(family -> requireHooks(feature, family));
      declared.addAll(feature.rowFamilies());
    }
    this.families = new RowFamilies(declared);
  }

  private static void requireHooks(PartitionFeature feature, RowFamily family) {
    var merge = feature.mergeHooks();
    if (family.onSplit() == OnSplit.REWRITTEN && feature.splitHooks().equals(SplitHooks.NONE)) {
      throw new IllegalArgumentException("The row family " + family + " needs split hooks");
    }
    if ((family.onMerge() == OnMerge.REWRITTEN && merge.equals(MergeHooks.NONE))
        || (family.onMerge() == OnMerge.COPIED
            && family.isQueue()
            && !(merge instanceof MergeHooks.WithQueue))) {
      throw new IllegalArgumentException("The row family " + family + " needs merge hooks");
    }
  }

  public List<PartitionFeature> all() {
    return all;
  }

  List<PartitionFeature> schemaChangeOrder() {
    return schemaChangeOrder;
  }

  /** Returns the families of the core and of all features, in every semantics version. */
  public RowFamilies families() {
    return families;
  }

  /** Returns the merge hooks of the given kind, in the order of the features. */
  public <H extends MergeHooks> List<H> mergeHooks(Class<H> kind) {
    return all.stream()
        .map(PartitionFeature::mergeHooks)
        .filter(kind::isInstance)
        .map(kind::cast)
        .toList();
  }

  /** Returns the hooks of the feature that has exported a page. */
  public MergeHooks.WithPages ownerOf(Bytes page) {
    return mergeHooks(MergeHooks.WithPages.class).stream()
        .filter(hooks -> hooks.owns(page))
        .findFirst()
        .orElseThrow();
  }

  /** Whether a family that must be empty for a merge has rows. */
  public boolean hasMergeBacklog(PartitionStore store) {
    return families.all().stream()
        .anyMatch(family -> family.onMerge() == OnMerge.MUST_BE_EMPTY && !store.isEmpty(family));
  }

  /** Returns what the change feed records for a table. Callable from any thread. */
  public RecordedImages recordedImages(int tableId) {
    return images.recordedImages(tableId);
  }

  /** See {@link MergeHooks#delaysMerge}. */
  public boolean delaysMerge(PartitionStore survivor, KeyRange neighbour) {
    return mergeHooks(MergeHooks.class).stream()
        .anyMatch(hooks -> hooks.delaysMerge(survivor, neighbour));
  }

  /** See {@link MergeHooks#forRecoveredSurvivor}. */
  public CopiedFacts forRecoveredSurvivor(
      PartitionStore survivor, CopiedFacts facts, long sequenceGap) {
    var adapted = facts;
    for (var hooks : mergeHooks(MergeHooks.class)) {
      adapted = hooks.forRecoveredSurvivor(survivor, adapted, sequenceGap);
    }
    return adapted;
  }

  /** See {@link MergeHooks#forRefilledSurvivor}. */
  public CopiedFacts forRefilledSurvivor(PartitionStore survivor, CopiedFacts facts) {
    var adapted = facts;
    for (var hooks : mergeHooks(MergeHooks.class)) {
      adapted = hooks.forRefilledSurvivor(survivor, adapted);
    }
    return adapted;
  }

  /** Returns the feature of a class. Its own package uses this for calls and background work. */
  public <F extends PartitionFeature> F get(Class<F> type) {
    for (var feature : all) {
      var inner = undecorated(feature);
      if (type.isInstance(inner)) {
        return type.cast(inner);
      }
    }
    throw new IllegalArgumentException(type.getSimpleName() + " is not registered");
  }

  private static PartitionFeature undecorated(PartitionFeature feature) {
    return feature instanceof PartitionFeature.Decorator decorator
        ? undecorated(decorator.delegate())
        : feature;
  }
}
