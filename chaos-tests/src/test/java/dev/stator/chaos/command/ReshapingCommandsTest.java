package dev.stator.chaos.command;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.admin.verify.PartitionVerdict;
import dev.stator.admin.verify.Verification;
import dev.stator.chaos.command.Typed.Said;
import dev.stator.chaos.crash.Moves;
import dev.stator.client.support.cluster.ClusterSpec;
import dev.stator.client.support.cluster.ServerProcess;
import dev.stator.client.support.cluster.ServerRole;
import dev.stator.client.support.cluster.ThrowawayCluster;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.JobRecord;
import dev.stator.model.cluster.PartitionRecord;
import dev.stator.model.key.Keyspace;
import dev.stator.testing.Await;
import dev.stator.testing.Soak;
import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestInstance.Lifecycle;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.Isolated;
import software.amazon.awssdk.protocols.jsoncore.JsonNode;

/**
 * The commands that reshape a cluster, as an operator types them: four storage nodes in three
 * zones, an application that uses them meanwhile. What is printed, the exit code, and what the
 * cluster then says itself.
 */
@NullMarked
@TestInstance(Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Timeout(300)
@Soak
@Isolated("its servers must answer clients with short timeouts")
class ReshapingCommandsTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final String UNCHANGED =
      "Nothing was changed. Run 'stator cluster status' to see the current state.";
  private static final List<String> COMMANDS =
      List.of("split", "merge", "move", "transfer", "drain", "jobs");

  private final ThrowawayCluster cluster = ThrowawayCluster.start(new ClusterSpec(1, 4, 1, null));
  private final SdkTraffic traffic = new SdkTraffic(cluster.endpoints().getFirst());

  @AfterAll
  void close() {
    traffic.close();
    cluster.close();
  }

  @Test
  @Order(1)
  void helpSaysHowEachIsTyped() throws Exception {
    var lines = COMMANDS.stream().map(command -> command + " --help").toList();
    typeAll(lines)
        .forEach((line, help) -> {
          var command = "stator cluster " + line.replace("--help", "");
          assertEquals(0, help.exitCode(), help::toString);
          assertTrue(help.out().startsWith("Usage: " + command), help::toString);
          assertTrue(help.out().contains("\n  " + command), "an example");
        });
  }

  @Test
  @Order(2)
  void whatCannotBeIsRefusedWithWhatToDoNext() throws Exception {
    var partition = music();
    long id = partition.partitionId();
    var possible = Moves.toFreeNode(image(), partition);
    var free = possible.to();
    var beside = possible.from();
    var other =
        partition.replicas().stream()
            .filter(node -> !node.equals(beside))
            .findFirst()
            .orElseThrow();
    var zone = Objects.requireNonNull(image().nodes().get(free)).az();
    var lacks = "1 stator: %s has no replica of partition %d, which is on %s. %s";
    var there = String.join(", ", partition.replicas());
    var expected = new TreeMap<String, String>();
    expected.put("split", "2 Missing required parameter: 'PARTITION'");
    expected.put("split 99", "1 stator: There is no partition 99. " + UNCHANGED);
    expected.put(
        "split %d --at Nowhere:a".formatted(id),
        "2 stator: Table Nowhere does not exist. Check the table name, or use a row key in hex.");
    expected.put(
        "merge %d %d".formatted(id, id),
        "1 stator: Partition %d does not begin where partition %d ends. ".formatted(id, id)
            + UNCHANGED);
    expected.put(
        "move %d --from %s".formatted(id, beside), "2 Missing required option: '--to=NODE'");
    expected.put(
        "move %d --from %s --to n9".formatted(id, beside),
        "1 stator: There is no node n9. " + UNCHANGED);
    expected.put(
        "move %d --from %s --to %s".formatted(id, free, other),
        lacks.formatted(free, id, there, UNCHANGED));
    expected.put(
        "move %d --from %s --to %s".formatted(id, beside, other),
        "1 stator: %s has a replica of partition %d already. ".formatted(other, id) + UNCHANGED);
    expected.put(
        "move %d --from %s --to %s".formatted(id, other, free),
        "1 stator: Partition %d has a replica in %s already, on %s: ".formatted(id, zone, beside)
            + "two in one zone would be lost together. Only that one can go to %s. ".formatted(free)
            + UNCHANGED);
    expected.put(
        "transfer %d --to %s".formatted(id, free), lacks.formatted(free, id, there, UNCHANGED));
    expected.put("drain n9", "1 stator: There is no node n9. " + UNCHANGED);
    var actual = new TreeMap<String, String>();
    typeAll(expected.keySet())
        .forEach((line, said) -> actual.put(line, said.exitCode() + " " + firstLine(said.err())));
    assertEquals(rows(expected), rows(actual));
  }

  @Test
  @Order(3)
  void splitAndMerge() throws Exception {
    long id = music().partitionId();
    assertSaid(
        "Job 1: split partition %d into it and 4\n".formatted(id),
        type("split " + id + " --at Music:worker-1-7"));
    var split = done(type("split " + id + " --json"));
    long child = number(split, "child");
    assertEquals(id, number(split, "partition"));
    await("the new one", image -> image.partition(child) != null);
    assertEquals(partition(id).end(), partition(child).start());

    assertSaid(
        "Job 3: merge partition %d into %d\n".formatted(child, id),
        type("merge %d %d".formatted(id, child)));
    var merge = done(type("merge %d 4 --json".formatted(id)));
    assertEquals(List.of(id, 4L), List.of(number(merge, "left"), number(merge, "right")));
    await("as many as there were", image -> image.partitions().size() == 3);
    assertEquals(List.of(), traffic.errors());
  }

  @Test
  @Order(4)
  void moveAndTransfer() throws Exception {
    var partition = music();
    long id = partition.partitionId();
    var there = Moves.toFreeNode(image(), partition);
    assertSaid("Job", type("move %d --from %s --to %s".formatted(id, there.from(), there.to())));
    await("it is there", image -> holds(image, id, there.to()) && !holds(image, id, there.from()));
    var back =
        done(type("move %d --from %s --to %s --json".formatted(id, there.to(), there.from())));
    assertEquals(id, number(back, "partition"));
    assertEquals(there.to(), text(back, "from"));
    assertEquals(there.from(), text(back, "to"));
    await("it is back", image -> holds(image, id, there.from()) && !holds(image, id, there.to()));

    for (var to : partition.replicas()) {
      var transfer = done(type("transfer %d --to %s --json".formatted(id, to)));
      assertEquals(to, text(transfer, "to"));
      await(to + " leads", _ -> to.equals(cluster.admin().snapshot().servingLeader(id)));
    }
    assertEquals(List.of(), traffic.errors());
  }

  /** The control plane's only member is away for a while: the command waits, the job goes on. */
  @Test
  @Order(5)
  void aDrainedNodeIsStoppedWithoutAFailedRequest() throws Exception {
    var nodeId = music().replicas().getFirst();
    var drain = Typed.begin(cluster, "drain --accept-zone-risk " + nodeId);
    drain.awaitSaid("left");
    var controlPlane = cluster.processes(ServerRole.CONTROL_PLANE).getFirst();
    controlPlane.kill();
    controlPlane.start();
    assertSaid("Job", drain.end());
    var node = process(nodeId);
    traffic.goOn();
    node.stop(TIMEOUT);
    traffic.goOn();
    node.start();
    assertEquals("DONE", text(type("drain " + nodeId + " --undo --json").json(), "state"));
    traffic.goOn();
    assertEquals(List.of(), traffic.errors());
  }

  @Test
  @Order(6)
  void aDeadNodesReplicasAreRebuiltByADrain() throws Exception {
    var nodeId = music().replicas().getLast();
    process(nodeId).kill();
    var drain = type("drain --accept-zone-risk " + nodeId + " --json");
    while (drain.err().contains("Start another storage node first.")) {
      drain =
          type(
              "drain --accept-zone-risk "
                  + nodeId
                  + " --json"); // the one that was started is not heard of yet
    }
    assertEquals(nodeId, text(done(drain), "node"));
    await(
        "nothing is left on " + nodeId,
        image ->
            image.partitions().values().stream()
                .noneMatch(partition -> partition.replicas().contains(nodeId)));
    var verdicts = new Verification(cluster.admin(), TIMEOUT).run();
    assertTrue(verdicts.stream().allMatch(PartitionVerdict::equal), verdicts.toString());
  }

  @Test
  @Order(7)
  void jobsAreRemembered() throws Exception {
    var known = cluster.admin().jobs();
    var listed = type("jobs --all --json").json().field("jobs").orElseThrow().asArray();
    assertEquals(known.size(), listed.size());
    for (int i = 0; i < known.size(); i++) {
      var job = known.get(i);
      assertEquals(job.jobId(), number(listed.get(i), "job"));
      assertEquals(job.spec().text(), text(listed.get(i), "what"));
      assertEquals(job.state().name(), text(listed.get(i), "state"));
      assertEquals(job.finishedMillis(), number(listed.get(i), "finishedMillis"));
    }
    var columns = type("jobs");
    assertEquals(0, columns.exitCode());
    var rows = columns.out().lines().filter(line -> !line.contains(JobRecord.ZONE_RISK_ACCEPTED));
    assertEquals(11, rows.count(), "a headline, and the last ten");
    assertTrue(columns.out().contains(known.getLast().spec().text()), columns.out());
  }

  // --- The cluster ---

  private ClusterImage image() {
    return cluster.admin().image();
  }

  /** The one that the application's table begins in. */
  private PartitionRecord music() {
    var table = image().tables().values().iterator().next();
    return Objects.requireNonNull(
        image().partitionOf(Keyspace.tableStart(table.schema().tableId())));
  }

  private PartitionRecord partition(long id) {
    return Objects.requireNonNull(image().partition(id));
  }

  private static boolean holds(ClusterImage image, long id, String nodeId) {
    return Objects.requireNonNull(image.partition(id)).replicas().contains(nodeId);
  }

  private ServerProcess process(String nodeId) {
    return cluster.processOf(Objects.requireNonNull(image().nodes().get(nodeId)));
  }

  /** The map comes to who watches it a moment after the job is done. */
  private void await(String what, Predicate<ClusterImage> condition) {
    Await.until(what, () -> condition.test(image()));
  }

  // --- The commands ---

  private Said type(String line) throws IOException, InterruptedException {
    return Typed.begin(cluster, line).end();
  }

  private Map<String, Said> typeAll(Collection<String> lines)
      throws IOException, InterruptedException {
    var said = new TreeMap<String, Said>();
    for (var line : lines) {
      said.put(line, type(line));
    }
    return said;
  }

  /** What a job's command prints for people, from the first line to the last. */
  private static void assertSaid(String first, Said said) {
    assertEquals(0, said.exitCode(), said::toString);
    assertTrue(said.out().startsWith(first), said::toString);
    assertTrue(
        said.out().lines().toList().getLast().matches("Done in [0-9.]+ s\\."), said::toString);
  }

  private static JsonNode done(Said said) {
    assertEquals(0, said.exitCode(), said::toString);
    assertEquals("DONE", text(said.json(), "state"));
    return said.json();
  }

  private static String firstLine(String text) {
    return text.lines().findFirst().orElse("");
  }

  private static String rows(Map<String, String> byLine) {
    var text = new StringBuilder();
    byLine.forEach((line, said) -> text.append(line).append("  =>  ").append(said).append('\n'));
    return text.toString();
  }

  private static long number(JsonNode json, String field) {
    return Long.parseLong(json.field(field).orElseThrow().asNumber());
  }

  private static String text(JsonNode json, String field) {
    return json.field(field).orElseThrow().asString();
  }
}
