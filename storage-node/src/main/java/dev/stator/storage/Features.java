package dev.stator.storage;

import dev.stator.model.write.Outcome;
import dev.stator.replication.ReplicatedLog;
import dev.stator.storage.bulkput.receipt.ReceiptFeature;
import dev.stator.storage.bulkput.receipt.ReceiptSweeper;
import dev.stator.storage.cachetail.TailFeature;
import dev.stator.storage.dedup.DedupFeature;
import dev.stator.storage.feature.FeatureModule;
import dev.stator.storage.feature.FeatureService;
import dev.stator.storage.feature.NodeContext;
import dev.stator.storage.globaltable.ReplicaCalls;
import dev.stator.storage.globaltable.StampFeature;
import dev.stator.storage.gsi.GsiFeature;
import dev.stator.storage.gsi.propagation.GsiCalls;
import dev.stator.storage.gsi.propagation.GsiScheduler;
import dev.stator.storage.ingest.IngestFeature;
import dev.stator.storage.lsi.LsiFeature;
import dev.stator.storage.merge.MergeFeature;
import dev.stator.storage.merge.leader.MergeCoordinator;
import dev.stator.storage.partition.FeatureSet;
import dev.stator.storage.partition.PartitionFeature;
import dev.stator.storage.partition.PartitionStateMachine;
import dev.stator.storage.partition.environment.ReplicaEnvironment;
import dev.stator.storage.serving.CallResources;
import dev.stator.storage.serving.Partition;
import dev.stator.storage.serving.WriteRefusal;
import dev.stator.storage.split.SplitCoordinator;
import dev.stator.storage.split.SplitFeature;
import dev.stator.storage.stream.StreamCalls;
import dev.stator.storage.stream.StreamFeature;
import dev.stator.storage.stream.feed.FeedLimiter;
import dev.stator.storage.stream.retention.StreamSweeper;
import dev.stator.storage.stream.space.StreamSpace;
import dev.stator.storage.transaction.TransactionCalls;
import dev.stator.storage.transaction.TransactionFeature;
import dev.stator.storage.transaction.TransactionSweeper;
import dev.stator.storage.ttl.TtlFeature;
import dev.stator.storage.ttl.TtlSweeper;
import dev.stator.storage.vector.VectorCalls;
import dev.stator.storage.vector.VectorFeature;
import dev.stator.storage.vector.VectorService;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** The features of a partition, by name and in their fixed order. Immutable. */
public final class Features {
  /**
   * The digest depends on the order in which features write, so this order never changes. Add a new
   * feature at the end.
   */
  public static final Features STANDARD =
      new Features(Map.of())
          .with("dedup", FeatureModule.of(DedupFeature::new))
          .with("ttl", FeatureModule.of(_ -> new TtlFeature(), (_, next) -> next, TtlSweeper::new))
          .with("lsi", FeatureModule.of(LsiFeature::new))
          .with("gsi", FeatureModule.of(GsiFeature::new, GsiCalls::new, GsiScheduler::new))
          .with(
              "split",
              FeatureModule.of(SplitFeature::new, (_, next) -> next, SplitCoordinator::new))
          .with(
              "merge",
              FeatureModule.of(MergeFeature::new, (_, next) -> next, MergeCoordinator::new))
          .with(
              "stream",
              FeatureModule.of(
                  StreamFeature::new,
                  StreamCalls::new,
                  node ->
                      FeatureService.both(
                          new StreamSweeper(node),
                          FeatureService.both(new FeedLimiter(node), new StreamSpace(node)))))
          .with(
              "transaction",
              FeatureModule.of(
                  _ -> new TransactionFeature(), TransactionCalls::new, TransactionSweeper::new))
          .with("ingest", FeatureModule.of(IngestFeature::new))
          .with("tail", FeatureModule.of(_ -> new TailFeature()))
          .with(
              "stamp",
              FeatureModule.of(
                  _ -> new StampFeature(), ReplicaCalls::new, _ -> FeatureService.NONE))
          .with(
              "vector", FeatureModule.of(VectorFeature::new, VectorCalls::new, VectorService::new))
          .with(
              "receipt",
              FeatureModule.of(_ -> new ReceiptFeature(), (_, next) -> next, ReceiptSweeper::new));

  /**
   * The one exception to the order: released logs have this feature's rows last in a schema change.
   */
  private static final String LAST_IN_SCHEMA_CHANGES = "ttl";

  private final Map<String, FeatureModule> modules;

  private Features(Map<String, FeatureModule> modules) {
    this.modules = modules;
  }

  /** Adds a module at the end, or replaces the one with this name in its position. */
  public Features with(String name, FeatureModule module) {
    var changed = new LinkedHashMap<>(modules);
    changed.put(name, module);
    return new Features(changed);
  }

  public FeatureModule get(String name) {
    return Objects.requireNonNull(modules.get(name), name);
  }

  /** Creates the state machine of a replica. */
  public PartitionStateMachine stateMachine(ReplicaEnvironment environment) {
    var features = new LinkedHashMap<String, PartitionFeature>();
    modules.forEach((name, module) -> features.put(name, module.create(environment)));
    var all = List.copyOf(features.values());
    features.putLast(
        LAST_IN_SCHEMA_CHANGES, Objects.requireNonNull(features.get(LAST_IN_SCHEMA_CHANGES)));
    return new PartitionStateMachine(
        environment, new FeatureSet(all, List.copyOf(features.values())));
  }

  /** Creates the entry point for a replica's calls. */
  public Partition partition(
      long partitionId,
      ReplicatedLog<Outcome> log,
      PartitionStateMachine state,
      CallResources resources,
      WriteRefusal refusal) {
    var partition = new Partition(partitionId, log, state, resources, refusal);
    modules.values().forEach(module -> partition.intercept(next -> module.serve(partition, next)));
    return partition;
  }

  /** Creates the background work of a node. The caller starts and closes it. */
  public List<FeatureService> services(NodeContext node) {
    return modules.values().stream().map(module -> module.service(node)).toList();
  }
}
