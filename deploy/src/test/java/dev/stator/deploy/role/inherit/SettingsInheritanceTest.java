package dev.stator.deploy.role.inherit;

import static dev.stator.runtime.security.ProcessRole.CONTROL_PLANE;
import static dev.stator.runtime.security.ProcessRole.ROUTER;
import static dev.stator.runtime.security.ProcessRole.STORAGE_NODE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import dev.stator.control.core.reconcile.StartupSettingsReconciler;
import dev.stator.deploy.role.RoleCommand;
import dev.stator.deploy.settings.Environment;
import dev.stator.deploy.settings.Settings;
import dev.stator.model.Bytes;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.ClusterProperties;
import dev.stator.model.cluster.NodeRecord;
import dev.stator.model.cluster.PartitionRecord;
import dev.stator.model.cluster.TableRecord;
import dev.stator.model.table.KeyAttribute;
import dev.stator.model.table.KeyType;
import dev.stator.model.table.TableSchema;
import dev.stator.rpc.control.ControlPlaneClient;
import dev.stator.rpc.map.MapFile;
import dev.stator.runtime.security.ProcessRole;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Starts the settings of roles against cluster maps, without servers. */
class SettingsInheritanceTest {
  private static final String DEFAULT = "000000000000";
  private static final String OTHER = "111122223333";

  @TempDir Path directory;

  private final Map<String, NodeRecord> nodes = new HashMap<>();
  private final Map<String, TableRecord> tables = new HashMap<>();
  private ClusterProperties properties = ClusterProperties.EMPTY;
  private String clusterId = "cluster";
  private int clusterVersion = 5;
  private List<String> replicas = List.of("n1");
  private boolean formed = true;
  private boolean reachable = true;
  private long mapVersion;

  /** One start of a role on the directory with its name. */
  private final class Start {
    final SettingsInheritance inheritance;
    final SettingsWatch watch;
    boolean restarts;

    Start(ProcessRole role, String name, String flags) throws IOException {
      var environment = new Environment(Map.of(), directory);
      var schema =
          RoleCommand.all(environment).stream()
              .map(RoleCommand::schema)
              .filter(each -> each.command().equals(role.id()))
              .findAny()
              .orElseThrow();
      var arguments = Stream.of(flags.split(" ")).filter(each -> !each.isEmpty()).toList();
      var given = Settings.read(schema, arguments, environment, _ -> {});
      var data = Files.createDirectories(directory.resolve(name));
      inheritance = new SettingsInheritance(role, schema, given, data);
      inheritance.resolve(SettingsInheritanceTest.this::map);
      watch =
          new SettingsWatch(inheritance, SettingsInheritanceTest.this::map, () -> restarts = true);
      watch.runRound();
    }

    String value(String name) {
      return inheritance.running().text(name).orElse("");
    }

    String scope() {
      return value("account") + "/" + value("region");
    }

    List<String> differences() {
      var ofRouter = new RouterRecorder(inheritance, List.of()).values();
      return SettingDifferences.of(inheritance.role(), inheritance.running(), ofRouter, map())
          .stream()
          .map(each -> each.level() + " " + each.message())
          .toList();
    }
  }

  private Start router(String name, String flags) throws IOException {
    return new Start(ROUTER, name, flags);
  }

  private ClusterImage map() {
    var partitions = new TreeMap<Bytes, PartitionRecord>();
    if (formed) {
      partitions.put(
          Bytes.EMPTY, new PartitionRecord(1, Bytes.EMPTY, null, 1, replicas, "n1", true));
    }
    return reachable
        ? new ClusterImage(clusterId, ++mapVersion, nodes, partitions, tables)
            .withClusterVersion(clusterVersion)
            .withProperties(properties)
        : ClusterImage.EMPTY;
  }

  private void record(String account, String region) {
    var change = RouterRecord.change(map(), Map.of("account", account, "region", region));
    if (change != null) {
      properties = properties.with(change.key(), change.value());
    }
  }

  private void leaderHas(String... namesAndValues) {
    properties = properties.with("startup/election-timeout-ms", "1000");
    for (int i = 0; i < namesAndValues.length; i += 2) {
      properties = properties.with("startup/" + namesAndValues[i], namesAndValues[i + 1]);
    }
  }

  private void table(String account, String region) {
    String name = "Table" + tables.size();
    var schema =
        new TableSchema(
            0x02000000 + tables.size(), 1, name, new KeyAttribute("k", KeyType.S), null);
    tables.put(
        ClusterImage.tableKey(account, region, name),
        new TableRecord(account, region, schema, TableRecord.Status.ACTIVE, 1, name, "{}"));
  }

  private void node(String id, String region, String az) {
    nodes.put(id, new NodeRecord(id, region, az, id, id + ":1", id + ":2", "", null, false));
  }

  @Test
  void aRouterInheritsAlsoWhileTheControlPlaneIsDown() throws IOException {
    record(OTHER, "eu-west-1");
    leaderHas("election-timeout-ms", "3000");
    assertEquals(List.of(), router("joined", "").differences());
    router("set", "--account " + OTHER + " --region eu-west-1");

    reachable = false;
    for (String name : List.of("joined", "set")) {
      var router = router(name, "");
      assertEquals(OTHER + "/eu-west-1", router.scope());
      assertEquals("3000", router.value("election-timeout-ms"));
    }
  }

  @Test
  void aRouterThatStartedFirstIsNotReadyAndRestartsOnceTheClusterHasFormed() throws IOException {
    reachable = false;
    formed = false;
    var early = router("r", "");
    reachable = true;
    record(DEFAULT, "eu-west-1");
    early.watch.runRound();
    assertFalse(early.restarts);
    formed = true;
    early.watch.runRound();
    assertTrue(early.restarts);
    assertNotNull(early.watch.notReadyBecause());

    var again = router("r", "");
    assertEquals(DEFAULT + "/eu-west-1", again.scope());
    assertFalse(again.restarts);
    assertNull(again.watch.notReadyBecause());
  }

  @Test
  void removingAWrongAccountRestoresTheEarlierOneWhateverWasRecorded() throws IOException {
    router("r", "");
    record(OTHER, "us-east-1");
    assertEquals(OTHER + "/us-east-1", router("r", "--account " + OTHER).scope());
    assertEquals(DEFAULT + "/us-east-1", router("r", "").scope());
  }

  @Test
  void aRouterForgetsItsFirstRegionOnceTheTablesAreInTheOneThatItSets() throws IOException {
    router("r", "");
    table(DEFAULT, "eu-west-1");
    router("r", "--region eu-west-1");
    assertEquals(DEFAULT + "/eu-west-1", router("r", "").scope());
  }

  @Test
  void aRouterThatStartedBeforeTheFirstTableTakesTheRegionOfThatTable() throws IOException {
    var running = router("running", "");
    router("stopped", "");
    table(DEFAULT, "eu-west-1");
    running.watch.runRound();
    assertTrue(running.restarts);
    assertTrue(router("stopped", "").restarts);
    for (String name : List.of("running", "stopped")) {
      assertEquals(DEFAULT + "/eu-west-1", router(name, "").scope());
    }
  }

  @Test
  void aRouterKeepsARegionThatHasHadTables() throws IOException {
    var router = router("r", "");
    table(DEFAULT, "us-east-1");
    router.watch.runRound();
    tables.clear();
    table(DEFAULT, "eu-west-1");
    assertFalse(router("r", "").restarts);
    assertEquals(DEFAULT + "/us-east-1", router("r", "").scope());
  }

  @Test
  void aRouterThatMovesToAnotherClusterInheritsAgain() throws IOException {
    router("r", "");
    clusterId = "another";
    record(OTHER, "eu-west-1");
    assertTrue(router("r", "").restarts);
    assertEquals(OTHER + "/eu-west-1", router("r", "").scope());
  }

  @Test
  void noSettingChangesTheRecordOfAClusterWithTables() throws IOException {
    record(DEFAULT, "eu-west-1");
    table(DEFAULT, "eu-west-1");
    record(OTHER, "eu-west-1");
    var wrong = router("r", "--account " + OTHER);
    assertEquals(
        List.of(
            "FAILURE The router finds no tables: it runs with --account 111122223333 --region eu-west-1, but the cluster's tables are stored under --account 000000000000 --region eu-west-1."),
        wrong.differences());

    table(OTHER, "eu-west-1");
    table(OTHER, "eu-west-1");
    record(OTHER, "eu-west-1");
    assertEquals(
        List.of(
            "WARNING It runs with account = 111122223333, but the cluster has account = 000000000000."),
        wrong.differences());
    assertEquals(DEFAULT + "/eu-west-1", router("r", "").scope());
  }

  @Test
  void anUpgradeDoesNotChangeWhatARouterServes() throws IOException {
    clusterVersion = 4;
    router("before-tables", "");
    table(OTHER, "eu-west-1");
    new MapFile(Files.createDirectory(directory.resolve("stopped")).resolve("map")).store(map());
    assertEquals(DEFAULT + "/us-east-1", router("running", "").scope());

    clusterVersion = 5;
    assertEquals(OTHER + "/eu-west-1", router("new", "").scope());
    for (String name : List.of("running", "stopped", "stopped", "before-tables")) {
      var router = router(name, "");
      assertEquals(DEFAULT + "/us-east-1", router.scope());
      assertFalse(router.restarts);
    }
  }

  @Test
  void anUpgradedClusterRecordsTheDefaultsIfTheyHaveAnyTable() throws IOException {
    table(OTHER, "eu-west-1");
    table(OTHER, "eu-west-1");
    table(DEFAULT, "us-east-1");
    record(OTHER, "eu-west-1");
    assertTrue(properties.values().containsKey(RouterRecord.KEY));
    assertEquals(DEFAULT + "/us-east-1", router("without-a-volume", "").scope());
  }

  @Test
  void aNewNodeTakesTheRegionOfTheOtherNodes() throws IOException {
    record(DEFAULT, "ap-south-1");
    node("n1", "eu-west-1", "A");
    node("n2", "eu-west-1", "B");
    node("n3", "eu-west-2", "C");
    assertEquals("eu-west-1", new Start(STORAGE_NODE, "a", "--az A").value("region"));
    assertEquals("eu-west-2", new Start(STORAGE_NODE, "c", "--az C").value("region"));
    assertEquals("eu-west-1", new Start(STORAGE_NODE, "d", "--az D").value("region"));
    assertEquals(
        List.of(
            "WARNING The node's region is us-east-1, but other nodes have eu-west-1, so its zone counts as a further one."),
        new Start(STORAGE_NODE, "set", "--az A --region us-east-1").differences());
  }

  @Test
  void theNodesOfAStretchedClusterKeepTheirRegions() {
    node("n1", "us-east-1", "A");
    node("n2", "eu-west-1", "A");
    node("n3", "ap-south-1", "A");
    assertEquals("eu-west-1", NodeRegion.inherited(map(), "n2", "A"));
    clusterVersion = 4;
    assertEquals("us-east-1", NodeRegion.inherited(map(), "n1", "A"));
  }

  @Test
  void aNewNodeInheritsNoRegionIfTwoRegionsShareAZoneName() throws IOException {
    record(DEFAULT, "eu-west-1");
    node("n1", "eu-west-1", "A");
    node("n2", "eu-west-1", "B");
    node("n3", "us-east-1", "A");
    // A node that has the default region and no replicas may be about to inherit.
    assertEquals("eu-west-1", new Start(STORAGE_NODE, "early", "--az A").value("region"));
    replicas = List.of("n1", "n2", "n3");
    for (String az : List.of("A", "B", "C")) {
      assertEquals("us-east-1", new Start(STORAGE_NODE, az, "--az " + az).value("region"));
    }
    formed = false;
    node("n3", "ap-south-1", "A");
    assertEquals("us-east-1", new Start(STORAGE_NODE, "third", "--az A").value("region"));
  }

  @Test
  void theObjectStoreIsInheritedAsAWhole() throws IOException {
    leaderHas(
        "object-store", "s3://backups/a",
        "object-store-endpoint", "http://127.0.0.1:9",
        "object-store-region", "us-east-1",
        "object-store-buckets", "none");
    var joined = new Start(STORAGE_NODE, "joined", "--az A");
    assertEquals("s3://backups/a", joined.value("object-store"));
    assertEquals("none", joined.value("object-store-buckets"));
    assertEquals(List.of(), joined.differences());

    var own = new Start(STORAGE_NODE, "own", "--az A --object-store s3://other/a");
    assertEquals("", own.value("object-store-endpoint"));
    assertEquals(
        List.of(
            "WARNING It runs with no object-store, but the cluster has object-store = s3://backups/a."),
        new Start(STORAGE_NODE, "off", "--az A --object-store none").differences());
  }

  @Test
  void removingTheObjectStoreFromAServerThatSetItTurnsItOff() throws IOException {
    leaderHas("object-store", "/backups");
    var _ = new Start(CONTROL_PLANE, "c", "--object-store /backups");

    for (int start = 0; start < 2; start++) {
      assertEquals("none", new Start(CONTROL_PLANE, "c", "").value("object-store"));
    }
  }

  @Test
  void removingAWrongObjectStoreRestoresThatOfTheCluster() throws IOException {
    leaderHas("object-store", "/backups");
    var _ = new Start(CONTROL_PLANE, "c", "--object-store /wrong");
    assertEquals("/backups", new Start(CONTROL_PLANE, "c", "").value("object-store"));
  }

  @Test
  void onlyALeaderThatSetsAValueChangesIt() throws IOException {
    leaderHas();
    var unset = new Start(CONTROL_PLANE, "unset", "");
    String flags = "--stream-retention-ms 604800000 --object-store s3://backups/a";
    lead(new Start(CONTROL_PLANE, "set", flags + " --object-store-region eu-west-1"));
    var inheriting = new Start(CONTROL_PLANE, "inheriting", "");
    lead(new Start(CONTROL_PLANE, "set", flags));
    lead(unset);
    lead(inheriting);
    var joined = new Start(CONTROL_PLANE, "joined", "");
    assertEquals("s3://backups/a", joined.value("object-store"));
    assertEquals(unset.value("object-store-region"), joined.value("object-store-region"));
    assertEquals("604800000", joined.value("stream-retention-ms"));
    assertEquals(2, unset.differences().size(), unset.differences()::toString);

    var off = new Start(CONTROL_PLANE, "set", "");
    lead(off);
    assertEquals(List.of(), off.differences());
    joined.watch.runRound();
    assertEquals("", new Start(CONTROL_PLANE, "joined", "").value("object-store"));
  }

  @Test
  void aLeaderRecordsTheDefaultsOfANewCluster() throws IOException {
    lead(new Start(CONTROL_PLANE, "c", ""));
    assertEquals(1, router("r", "--election-timeout-ms 3000").differences().size());
  }

  /** Records the member's settings, as it does when it becomes the leader. */
  private void lead(Start member) {
    var running = member.inheritance.running();
    new StartupSettingsReconciler(LeaderRecord.toRecord(running), LeaderRecord.unset(running))
        .changes(map())
        .forEach(change -> properties = properties.with(change.key(), change.value()));
  }

  @Test
  void theLogExplainsHowToGetTheDefaultOfARemovedSetting() throws IOException {
    leaderHas("stream-retention-ms", "604800000", "object-store", "/backups");
    var _ =
        new Start(CONTROL_PLANE, "c", "--stream-retention-ms 604800000 --object-store /backups");
    var lines = new ArrayList<String>();
    var logger = Logger.getLogger(SettingsInheritance.class.getName());
    var thread = Thread.currentThread();
    logger.setLevel(Level.INFO);
    logger.setFilter(
        event -> !thread.equals(Thread.currentThread()) || lines.add(event.getMessage()));
    try {
      var _ = new Start(CONTROL_PLANE, "c", "");
    } finally {
      logger.setFilter(null);
      logger.setLevel(null);
    }
    assertEquals(
        List.of(
            "The control-plane inherits stream-retention-ms = 604800000 from the cluster. To use the default instead, set stream-retention-ms = 86400000.",
            "The control-plane runs without an object store, because object-store = /backups was removed from its settings. To use the store, set it again."),
        lines);
  }

  @Test
  void aLeaderOfAnEarlierReleaseErasesNoInheritedValue() throws IOException {
    leaderHas("object-store", "/backups");
    var _ = new Start(STORAGE_NODE, "n", "--az A");
    properties = ClusterProperties.EMPTY;
    var _ = new Start(STORAGE_NODE, "n", "--az A");
    leaderHas();
    var _ = new Start(STORAGE_NODE, "n", "--az A");

    assertEquals("/backups", new Start(STORAGE_NODE, "n", "--az A").value("object-store"));
  }

  @Test
  void aRouterThatSetsOnlyItsAccountKeepsTheRegionOfItsTables() throws IOException {
    table("222222222222", "eu-west-1");
    table("222222222222", "eu-west-1");
    table(OTHER, "us-east-1");

    assertEquals(OTHER + "/us-east-1", router("r", "--account " + OTHER).scope());
  }

  @Test
  void aMemberInheritsTheStreamRetentionButNoTestMode() throws IOException {
    leaderHas("stream-retention-ms", "604800000", "lab", "true");
    var member = new Start(CONTROL_PLANE, "c", "");
    assertEquals("604800000", member.value("stream-retention-ms"));
    assertEquals(
        List.of("WARNING It runs with no lab, but the control plane's leader has lab = true."),
        member.differences());
  }

  @Test
  void aRouterThatCannotSaveItsSettingsStaysUnreadyInsteadOfRestarting() throws IOException {
    reachable = false;
    var router = router("r", "");
    Files.delete(directory.resolve("r"));
    Files.createFile(directory.resolve("r"));
    reachable = true;
    record(DEFAULT, "eu-west-1");
    router.watch.runRound();
    assertFalse(router.restarts);
    assertNotNull(router.watch.notReadyBecause());
  }

  @Test
  void aRouterRecordsNoDefaultBeforeTheClusterHasPartitions() throws IOException {
    formed = false;
    var recorder = new RouterRecorder(router("r", "").inheritance, List.of());
    try (var unused = new ControlPlaneClient(List.of("127.0.0.1:1"), _ -> fail("a call"))) {
      assertTrue(recorder.record(map(), unused));
    }
  }

  @Test
  void aDamagedFileIsReplaced() throws IOException {
    record(OTHER, "eu-west-1");
    Files.writeString(
        Files.createDirectory(directory.resolve("r")).resolve("inherited-settings"), "{\"clus");
    assertEquals(OTHER + "/eu-west-1", router("r", "").scope());
  }
}
