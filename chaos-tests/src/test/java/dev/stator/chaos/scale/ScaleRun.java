package dev.stator.chaos.scale;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.stator.control.core.metadata.ReplicasByNode;
import dev.stator.model.cluster.JobSpec;
import dev.stator.model.cluster.PartitionRecord;
import dev.stator.testing.Await;
import dev.stator.testing.TestProcess;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * Takes one cluster through the steps of the benchmark, checks their results, and records the
 * figures.
 */
final class ScaleRun {
  static final String LEADER_CPU = "Idle CPU of the leader, cores";
  static final String ROUTER_CPU = "Idle CPU of the router, cores";
  static final String LEADER_HEAP = "Live heap of the leader, MB";
  static final String ROUTER_HEAP = "Live heap of the router, MB";
  static final String CREATE_TABLE = "CreateTable until ACTIVE, median ms";
  static final String MAP_CHANGE = "Router CPU per map change, ms";

  private final ScaleCluster cluster;
  private final int samples;
  private final Map<String, Double> figures = new LinkedHashMap<>();
  private int tables;

  private interface Action {
    void run() throws Exception;
  }

  private ScaleRun(ScaleCluster cluster, int samples) {
    this.cluster = cluster;
    this.samples = samples;
  }

  static Map<String, Double> measure(
      Path data, int nodes, int partitions, int samples, Duration idle) throws Exception {
    try (var cluster = new ScaleCluster()) {
      var run = new ScaleRun(cluster, samples);
      run.time("Start", () -> cluster.start(data, nodes, partitions));
      run.countPeers("at the start");
      run.idle(idle);
      run.createTables();
      run.split();
      run.time("Drain of one node", run::drain);
      run.countPeers("after the drain");
      run.record(ROUTER_HEAP, ProcessUsage.liveHeapMegabytes(cluster.router));
      run.loadStatus();

      run.time("Zone lost, until the console shows all new leaders", run::loseZone);
      run.failOver();
      return run.figures;
    }
  }

  private void idle(Duration period) throws Exception {
    Thread.sleep(period.dividedBy(6)); // The warm-up is not measured.
    var leader = cluster.members.get(cluster.awaitLeader());
    var leaderUsage = new ProcessUsage(leader);
    var routerUsage = new ProcessUsage(cluster.router);
    long before = heartbeats();
    Thread.sleep(period);
    record("Heartbeats per second", (heartbeats() - before) / leaderUsage.elapsedSeconds());
    record(LEADER_CPU, leaderUsage.cores());
    record(ROUTER_CPU, routerUsage.cores());
  }

  private long heartbeats() {
    return cluster.nodes.stream().mapToLong(SimulatedNode::heartbeats).sum();
  }

  private void createTables() throws Exception {
    for (int i = 0; i < samples / 2; i++) {
      createTable();
      getItem();
    }
    double[] millis = new double[samples];
    for (int i = 0; i < samples; i++) {
      awaitMapOnNodes();
      millis[i] = millis(this::createTable);
    }
    record(CREATE_TABLE, percentile(millis, 50));
    record("CreateTable until ACTIVE, p90 ms", percentile(millis, 90));
  }

  private void awaitMapOnNodes() {
    long version = cluster.map.image().version();
    Await.until(
        "the map on all nodes",
        () -> cluster.nodes.stream().allMatch(node -> node.mapVersion() >= version));
  }

  private void createTable() throws Exception {
    cluster.dynamoDb(
        "CreateTable",
        """
        {"TableName":"table%d","BillingMode":"PAY_PER_REQUEST",
         "KeySchema":[{"AttributeName":"id","KeyType":"HASH"}],
         "AttributeDefinitions":[{"AttributeName":"id","AttributeType":"S"}]}
        """
            .formatted(++tables));
    cluster.map.await(
        image -> image.tables().size() == tables && image.tables().changing().isEmpty(),
        Await.TIMEOUT);
  }

  private void getItem() throws Exception {
    cluster.dynamoDb("GetItem", "{\"TableName\":\"table1\",\"Key\":{\"id\":{\"S\":\"a\"}}}");
  }

  /** A request follows each split, because a router updates its routes on the first request. */
  private void split() throws Exception {
    var partitions = List.copyOf(cluster.map.image().partitions().values());
    double[] splitMillis = new double[2 * samples];
    double[] readMillis = new double[splitMillis.length];
    var usage = new ProcessUsage(cluster.router);
    for (int i = 0; i < splitMillis.length; i++) {
      var partition = partitions.get(1 + i * (partitions.size() / splitMillis.length));
      splitMillis[i] = millis(() -> split(partition));
      readMillis[i] = millis(this::getItem);
    }
    record(
        MAP_CHANGE,
        (usage.cores() - figures.get(ROUTER_CPU))
            * usage.elapsedSeconds()
            * 1_000
            / splitMillis.length);
    record("GetItem after a map change, median ms", percentile(readMillis, 50));
    record("Split, median ms", percentile(splitMillis, 50));
  }

  private void split(PartitionRecord partition) throws Exception {
    var key = SeedMap.splitKey(partition);
    cluster.client.submit(new JobSpec.Split(partition.partitionId(), key, 0));
    cluster.map.await(image -> image.partitions().containsKey(key), Await.TIMEOUT);
  }

  private void drain() {
    long jobId = cluster.client.submit(new JobSpec.Drain("n1")).jobId();
    ScaleCluster.await(
        "the end of the drain",
        () -> {
          var job = cluster.client.job(jobId);
          return job == null || !job.runs();
        });
    ScaleCluster.await(
        "an empty node",
        () ->
            cluster.map.image().partitions().values().stream()
                .noneMatch(each -> each.replicas().contains("n1")));
  }

  private void countPeers(String when) {
    var peers =
        ReplicasByNode.count(cluster.map.image()).nodes().values().stream()
            .mapToInt(node -> node.peers().size())
            .summaryStatistics();
    record("Peers of a node " + when + ", mean", peers.getAverage());
    record("Peers of a node " + when + ", maximum", peers.getMax());
  }

  private void loadStatus() throws Exception {
    int partitions = cluster.map.image().partitions().size();
    time(
        "Console overview, nodes and partitions",
        () -> {
          awaitNodesUp();
          cluster.console("nodes");
          cluster.console("partitions");
        });
    time("All pages of status.json", () -> assertEquals(partitions, countStatusPartitions()));
    time(
        "Upgrade status",
        () -> assertEquals(partitions, cluster.client.upgradeStatus().partitionVersions().size()));
    time(
        "stator cluster status",
        () -> {
          var result =
              TestProcess.run(
                  TestProcess.stator("cluster", "status", "--json", cluster.controlPlaneOption()));
          assertEquals(
              partitions,
              matches("\"(range)\" :", result.output()).size(),
              () -> result.output().lines().limit(50).toList().toString());
        });
  }

  private int countStatusPartitions() throws Exception {
    int count = 0;
    var next = List.of("");
    while (!next.isEmpty()) {
      String page = cluster.statusPage(next.getFirst());
      count += matches("\"start\":\"(\\w*)", page).size();
      next = matches("\"nextStart\":\"(\\w+)", page);
    }
    return count;
  }

  private void awaitNodesUp() {
    ScaleCluster.await(
        "the running nodes in the console",
        () -> cluster.console("summary").contains("\"nodesUp\":" + cluster.nodes.size() + ","));
  }

  private void failOver() throws Exception {
    var leader = cluster.members.remove(cluster.awaitLeader());
    // Measured last, because the pause can cause an election.
    record(LEADER_HEAP, ProcessUsage.liveHeapMegabytes(leader));
    leader.kill();
    time(
        "Failover, until all nodes report and a table is created",
        () -> {
          cluster.awaitLeader();
          createTable();
        });
  }

  private void loseZone() throws Exception {
    cluster.stopZone("az2");
    awaitNodesUp();
    ScaleCluster.await(
        "a leader for each partition",
        () ->
            matches("\"leaders\":(\\d+)", cluster.console("nodes")).stream()
                    .mapToInt(Integer::parseInt)
                    .sum()
                == cluster.map.image().partitions().size());
  }

  private static List<String> matches(String regex, String text) {
    return Pattern.compile(regex).matcher(text).results().map(match -> match.group(1)).toList();
  }

  private void time(String name, Action action) throws Exception {
    record(name + ", s", millis(action) / 1_000);
  }

  private static double millis(Action action) throws Exception {
    long start = System.nanoTime();
    action.run();
    return (System.nanoTime() - start) / 1e6;
  }

  private static double percentile(double[] values, int percent) {
    return Arrays.stream(values).sorted().toArray()[values.length * percent / 100];
  }

  private void record(String name, double value) {
    figures.put(name, value);
    System.out.printf("%tT %s: %.3f%n", System.currentTimeMillis(), name, value);
  }
}
