package dev.stator.control.placement.balance;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.control.core.metadata.Metadata;
import dev.stator.control.core.metadata.MetadataCommand.SubmitJob;
import dev.stator.control.core.metadata.MetadataResult;
import dev.stator.control.core.reconcile.ControlPlaneFixture;
import dev.stator.control.placement.job.JobSubmitter;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.JobRecord;
import dev.stator.model.heat.ClusterHeat;
import dev.stator.model.heat.HeatRates;
import dev.stator.model.heat.NodeHeat;
import dev.stator.model.heat.PartitionHeat;
import dev.stator.model.heat.SplitAdvice;
import dev.stator.model.heat.TableHeat;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;

/** The real balancer, policy and jobs over fake nodes, with a clock and heat that the test sets. */
abstract class BalancerFixture extends ControlPlaneFixture implements Balancer.ControlLog {
  /** The measurements of partitions by ID. Other partitions are idle. */
  final Map<Long, TableHeat> load = new HashMap<>();

  /** The nodes' measurements by ID. */
  final Map<String, NodeHeat> machines = new HashMap<>();

  long term = 1;
  Duration proposalTime = Duration.ZERO;

  /** The planning time of each round. Heartbeats arrive meanwhile. */
  int planningSeconds;

  Balancer balancer;

  @SuppressWarnings("NullAway.Init")
  BalancerFixture() {}

  /** Starts nodes n1 to n3 in zones az1 to az3, and further nodes in the given zones. */
  void start(String... moreZones) throws InterruptedException {
    cluster(3);
    for (int i = 0; i < moreZones.length; i++) {
      register("n" + (4 + i), "h" + (4 + i), moreZones[i]);
    }
    startBalancer();
  }

  void startBalancer() {
    set("balancer.node-timeout", "20s");
    set("balancer.merge-after", "20s");
    set("balancer.load-window", "1s");
    var submitter = new JobSubmitter(control::metadata, control.reports());
    balancer =
        new Balancer("c1", this, control.reports(), this::heat, submitter, control::nanoTime);
  }

  @Override
  public long servingTerm() {
    return term;
  }

  @Override
  public Metadata metadata() {
    return control.metadata();
  }

  @Override
  public MetadataResult propose(long term, SubmitJob command) {
    control.pass(proposalTime);
    return control.commit(command);
  }

  private ClusterHeat heat(ClusterImage image) {
    for (int i = 0; i < planningSeconds; i++) {
      control.pass(Duration.ofSeconds(1));
      nodes.reports().forEach(control.reports()::reported);
    }
    var partitions = new HashMap<Long, PartitionHeat>();
    for (var partition : image.partitions().values()) {
      long id = partition.partitionId();
      var table = load.get(id);
      partitions.put(
          id,
          new PartitionHeat(
              id,
              partition.rangeEpoch(),
              partition.firstLeader(),
              table == null ? HeatRates.ZERO : table.rates(),
              1_000,
              1,
              1_000,
              0,
              table == null ? SplitAdvice.NONE : table.split(),
              table == null ? List.of() : List.of(table)));
    }
    return new ClusterHeat(machines, partitions);
  }

  /** Runs the reconcilers and the balancer once for each second. */
  void run(int seconds) throws InterruptedException {
    for (int i = 0; i < seconds; i++) {
      control.pass(Duration.ofSeconds(1));
      control.rounds(5);
      balancer.runRound();
    }
  }

  void runUntil(String what, BooleanSupplier condition) throws InterruptedException {
    for (int seconds = 0; !condition.getAsBoolean(); seconds++) {
      assertTrue(seconds < 600, () -> "Never: " + what + ". " + balancer.status());
      run(1);
    }
  }

  List<JobRecord> jobs(String rule) {
    return metadata().jobs().values().stream().filter(job -> job.rule().equals(rule)).toList();
  }

  long replicasOn(String nodeId) {
    return image().partitions().values().stream()
        .filter(each -> each.replicas().contains(nodeId))
        .count();
  }

  double metric(String name, String... labels) {
    return balancer.metrics().collect().stream()
        .flatMap(family -> family.samples.stream())
        .filter(
            sample -> sample.name.equals(name) && sample.labelValues.containsAll(List.of(labels)))
        .mapToDouble(sample -> sample.value)
        .sum();
  }
}
