package dev.stator.chaos.planted;

import dev.stator.model.Bytes;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.PartitionRecord;
import dev.stator.model.index.IndexDelta;
import dev.stator.model.index.SecondaryIndex;
import dev.stator.proto.log.LogCommand;
import dev.stator.proto.node.OrderResult;
import dev.stator.storage.Features;
import dev.stator.storage.feature.FeatureModule;
import dev.stator.storage.gsi.propagation.GsiLimits;
import dev.stator.storage.gsi.propagation.GsiScheduler;
import dev.stator.storage.gsi.propagation.GsiTransport;
import dev.stator.storage.partition.ApplyContext;
import dev.stator.storage.partition.Mutation;
import dev.stator.storage.partition.MutationPlan;
import dev.stator.storage.row.CoreFamilies;
import dev.stator.storage.row.RowFormat;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Planted bugs in secondary indexes. */
final class IndexBugs {
  private static final long RESEND_SECONDS = 2;

  private IndexBugs() {}

  static Features leaveLocalRows(Features features) {
    return ForwardingFeature.decorate(
        features,
        "lsi",
        feature ->
            new ForwardingFeature(feature) {
              @Override
              public void onMutation(Mutation mutation, MutationPlan plan, ApplyContext entry) {
                super.onMutation(mutation, plan, entry);
                for (var index : SecondaryIndex.local(mutation.table())) {
                  var removed =
                      IndexDelta.of(
                              index, mutation.key(), mutation.itemBefore(), mutation.itemAfter())
                          .removed();
                  if (removed != null) {
                    plan.write(() ->
                        entry
                            .batch()
                            .put(
                                CoreFamilies.ITEM,
                                removed.key().toArray(),
                                RowFormat.encode(
                                    mutation.version(), removed.size(), removed.item())));
                  }
                }
              }
            });
  }

  static Features backfillLate(Features features) {
    return ForwardingFeature.decorate(
        features,
        "gsi",
        ForwardingFeature.intercepting((core, commands) ->
            commands.intercept(LogCommand.Reindex.class, new LateBackfill(core))));
  }

  /** Sends every command again later, and makes each sender look like the latest one. */
  static Features acceptLateRows(Features features) {
    var gsi = features.get("gsi");
    var resending =
        features.with(
            "gsi",
            FeatureModule.of(
                gsi::create,
                gsi::serve,
                node -> new GsiScheduler(node, ResendingTransport::new, GsiLimits.STANDARD)));
    return ForwardingFeature.decorate(
        resending,
        "gsi",
        ForwardingFeature.intercepting((_, commands) ->
            commands.intercept(
                LogCommand.IndexRows.class,
                (command, rows, entry, next) -> {
                  var latest =
                      new LogCommand.IndexSource(
                          rows.source().range(), Long.MAX_VALUE, Long.MAX_VALUE, entry.clock(), 0);
                  return next.apply(
                      new LogCommand(
                          Bytes.EMPTY,
                          0,
                          command.rangeEpoch(),
                          new LogCommand.IndexRows(latest, rows.rows())),
                      entry);
                })));
  }

  private record ResendingTransport(GsiTransport real) implements GsiTransport {
    @Override
    public ClusterImage image() {
      return real.image();
    }

    @Override
    public OrderResult propose(PartitionRecord target, Bytes command) {
      CompletableFuture.delayedExecutor(
              RESEND_SECONDS, TimeUnit.SECONDS, Thread::startVirtualThread)
          .execute(() -> real.propose(target, command));
      return real.propose(target, command);
    }
  }
}
