package dev.stator.chaos.planted;

import dev.stator.model.write.Outcome;
import dev.stator.proto.item.StorageCall;
import dev.stator.proto.item.StorageReply;
import dev.stator.storage.Features;
import dev.stator.storage.feature.FeatureModule;
import dev.stator.storage.serving.CallHandler;
import dev.stator.storage.serving.Partition;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiFunction;

/** Planted bugs in the answers to calls. */
final class ServingBugs {
  private static final int WRITES_PER_DROP = 200;

  private ServingBugs() {}

  static Features readWithoutLease(Features features) {
    return intercept(
        features,
        (partition, next) ->
            (call, context) ->
                call instanceof StorageCall.Get get
                        && get.consistent()
                        && partition.log().status().role().equals("LEADER")
                    ? CompletableFuture.completedFuture(partition.reads().localRead(get, false))
                    : next.call(call, context));
  }

  static Features dropAcknowledgedWrites(Features features) {
    var writes = new AtomicLong();
    StorageReply written = new StorageReply.Written(new Outcome.Applied(null, null, 0, 0, 0));
    return intercept(
        features,
        (_, next) ->
            (call, context) ->
                call instanceof StorageCall.Write && writes.incrementAndGet() % WRITES_PER_DROP == 0
                    ? CompletableFuture.completedFuture(written)
                    : next.call(call, context));
  }

  /** The first module's handler is the one next to the core. */
  private static Features intercept(
      Features features, BiFunction<Partition, CallHandler, CallHandler> bug) {
    var first = features.get("dedup");
    return features.with(
        "dedup",
        FeatureModule.of(
            first::create,
            (partition, next) -> first.serve(partition, bug.apply(partition, next)),
            first::service));
  }
}
