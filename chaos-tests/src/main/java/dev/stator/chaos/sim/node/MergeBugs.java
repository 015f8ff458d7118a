package dev.stator.chaos.sim.node;

import dev.stator.chaos.planted.ForwardingFeature;
import dev.stator.model.Bytes;
import dev.stator.proto.log.LogCommand;
import dev.stator.proto.log.LogCommand.CopiedFacts;
import dev.stator.storage.Features;
import dev.stator.storage.partition.ApplyContext;
import dev.stator.storage.partition.MergeFactsBuilder;
import dev.stator.storage.partition.MergeHooks;
import dev.stator.storage.row.StoredRange;
import dev.stator.storage.store.PartitionStore;

/** Planted bugs in merges that only the simulator uses. */
final class MergeBugs {
  private MergeBugs() {}

  static Features writeWhileFrozen(Features features) {
    return ForwardingFeature.decorate(
        features,
        "merge",
        ForwardingFeature.intercepting((core, commands) ->
            commands.interceptAll((command, body, entry, next) ->
                body instanceof LogCommand.WriteItem(var write)
                        && core.ownership().frozen()
                        && entry.range().contains(write.rowKey())
                    ? core.itemWrites().apply(write, entry)
                    : next.apply(command, entry))));
  }

  static Features loseOutcomes(Features features) {
    return ForwardingFeature.decorate(
        features,
        "dedup",
        feature ->
            new ForwardingFeature(feature) {
              @Override
              public MergeHooks mergeHooks() {
                return new WithoutImport((MergeHooks.WithPages) feature.mergeHooks());
              }
            });
  }

  private record WithoutImport(MergeHooks.WithPages real) implements MergeHooks.WithPages {
    @Override
    public void export(PartitionStore store, MergeFactsBuilder facts) {
      real.export(store, facts);
    }

    @Override
    public void beforeTables(CopiedFacts facts, ApplyContext entry) {}

    @Override
    public void afterTables(CopiedFacts facts, StoredRange neighbour, ApplyContext entry) {}

    @Override
    public Bytes exportPage(PartitionStore store, long skipped) {
      return real.exportPage(store, skipped);
    }

    @Override
    public long countRecords(PartitionStore store) {
      return real.countRecords(store);
    }

    @Override
    public boolean owns(Bytes page) {
      return real.owns(page);
    }

    @Override
    public int recordsIn(Bytes page) {
      return real.recordsIn(page);
    }

    @Override
    public void importPage(Bytes page, ApplyContext entry) {}
  }
}
