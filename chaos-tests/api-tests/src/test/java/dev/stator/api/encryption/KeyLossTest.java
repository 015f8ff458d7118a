package dev.stator.api.encryption;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.admin.AdminException;
import dev.stator.admin.doctor.Doctor;
import dev.stator.client.support.cluster.ClusterSpec;
import dev.stator.client.support.cluster.ServerProcess;
import dev.stator.client.support.cluster.ServerRole;
import dev.stator.client.support.cluster.ThrowawayCluster;
import dev.stator.model.cluster.JobSpec;
import dev.stator.model.encryption.EncryptionState;
import dev.stator.model.encryption.KeySource;
import dev.stator.model.settings.EncryptionSettings;
import dev.stator.proto.node.ReplicaReport;
import dev.stator.rpc.control.KeysClient;
import dev.stator.runtime.health.Finding;
import dev.stator.runtime.pki.SecurityChoice;
import dev.stator.testing.Await;
import dev.stator.testing.LocalStator;
import dev.stator.testing.Soak;
import dev.stator.testing.TestProcess;
import dev.stator.testing.VaultServer;
import dev.stator.testing.cluster.TestClient;
import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Rotation, revocation and a restart without a customer key, on real server processes. */
@Soak
class KeyLossTest {
  private static final int ITEMS = 40;

  /** The time within which a health finding must appear, and clear. */
  private static final Duration FINDING_TIMEOUT = Duration.ofSeconds(60);

  @TempDir Path directory;

  @Test
  void dataSurvivesRotationAndTheLossOfItsKey() throws IOException {
    Path keyFile = directory.resolve("customer.key");
    String key = "ab".repeat(32) + "\n";
    Files.writeString(keyFile, key);
    var spec =
        new ClusterSpec(1, 3, 1, directory.resolve("cluster"))
            .withSecurity(SecurityChoice.GENERATED)
            .withSettings(Map.of(EncryptionSettings.KEY_CHECK_INTERVAL.name(), "200ms"));
    try (var servers = new Servers.Processes(ThrowawayCluster.start(spec))) {
      var client = servers.client();
      client
          .keys()
          .change(leader -> leader.putCustomerKey("mine", new KeySource.Local(keyFile.toString())));
      Await.until("the key is usable", () -> keyState(client).customerKeys().get("mine").usable());
      create(
          client,
          "Mine",
          ",`SSESpecification`:{`Enabled`:true,`SSEType`:`KMS`,`KMSMasterKeyId`:`alias/mine`}");
      create(client, "Other", "");
      increment(client, "Mine");
      increment(client, "Other");
      rotate(client);

      // These increments are only in the logs, and their replay needs the key.
      increment(client, "Mine");
      servers.kill();
      Files.delete(keyFile);
      servers.restart();
      Await.until("a replica waits for the key", () -> anyReplica(client, ReplicaReport::needsKey));
      Files.writeString(keyFile, key);
      client.awaitAllReplicas();
      awaitCounters(client, "Mine", 2);

      Files.delete(keyFile);
      useRevokedCluster(servers);
      Files.writeString(keyFile, key);
      awaitCounters(client, "Mine", 2);
      increment(client, "Mine");
      awaitCounters(client, "Mine", 3);
      client.assertReplicasEqual();
      assertFalse(Files.readString(servers.cluster().process("c1").logFile()).contains("Rebuilt"));
    }
  }

  @Test
  void aStoppedReplicaRecoversAfterItsTableIsRewrappedOrDeleted() throws IOException {
    Path keyFile = Files.writeString(directory.resolve("customer.key"), "ab".repeat(32) + "\n");
    // Running servers do not notice that the file is gone, so the key is not revoked.
    var spec =
        new ClusterSpec(1, 3, 1, directory.resolve("cluster"))
            .withSecurity(SecurityChoice.GENERATED)
            .withSettings(Map.of(EncryptionSettings.KEY_CHECK_INTERVAL.name(), "10m"));
    try (var servers = new Servers.Processes(ThrowawayCluster.start(spec))) {
      var client = servers.client();
      client
          .keys()
          .change(leader -> leader.putCustomerKey("mine", new KeySource.Local(keyFile.toString())));
      Await.until("the key is usable", () -> keyState(client).customerKeys().get("mine").usable());
      for (String table : List.of("Kept", "Deleted")) {
        create(
            client,
            table,
            ",`SSESpecification`:{`Enabled`:true,`SSEType`:`KMS`,`KMSMasterKeyId`:`alias/mine`}");
        increment(client, table);
      }
      client.assertReplicasEqual();
      Files.delete(keyFile);
      Path log = servers.cluster().process("c1").logFile();

      missWrites(servers, "Kept");
      client.call("UpdateTable", "{`TableName`:`Kept`,`SSESpecification`:{`Enabled`:false}}");
      client.awaitAllReplicas();
      assertFalse(Files.readString(log).contains("Rebuilt"));

      missWrites(servers, "Deleted");
      client.call("DeleteTable", "{`TableName`:`Deleted`}");
      client.assertReplicasEqual();
      assertTrue(Files.readString(log).contains("has stopped: "));
      awaitCounters(client, "Kept", 2);
    }
  }

  @Test
  void otherTablesKeepTheirWritesAfterACrashAndALostKey() throws IOException {
    Path keyFile = Files.writeString(directory.resolve("customer.key"), "ab".repeat(32) + "\n");
    try (var servers = startWithTable(new KeySource.Local(keyFile.toString()))) {
      var client = servers.client();
      String other = createInPartitionOf(client, "Mine");
      increment(client, other);
      var nodes = servers.cluster().processes(ServerRole.STORAGE_NODE);
      // A replay needs the key only for rows that have been flushed, as by an orderly stop.
      client.assertReplicasEqual();
      nodes.forEach(node -> node.stop(Await.TIMEOUT));
      servers.restart();
      client.awaitAllReplicas();
      increment(client, "Mine");
      // The first node misses the last writes, so it must not become the survivor.
      nodes.getFirst().kill();
      increment(client, other);
      servers.kill();
      Files.delete(keyFile);
      servers.restart();
      awaitKeyFinding(client, "lacks the key mine|The key is revoked");
      Await.until(
          "a partition has lost its majority",
          () ->
              client.admin().snapshot().reports().values().stream()
                  .flatMap(report -> report.replicas().stream())
                  .filter(ReplicaReport::needsKey)
                  .collect(Collectors.groupingBy(ReplicaReport::partitionId, Collectors.counting()))
                  .values()
                  .stream()
                  .anyMatch(stopped -> stopped > 1));

      client.call("DeleteTable", "{`TableName`:`Mine`}");
      Await.until(
          "the recovery has finished",
          () -> {
            var result =
                TestProcess.run(client.stator("cluster", "recover", "--all", "--accept-data-loss"));
            System.out.println(result.output());
            return result.exitCode() == 0
                && client
                    .attempt("Scan", "{`TableName`:`" + other + "`,`ConsistentRead`:true}")
                    .ok();
          });
      awaitCounters(client, other, 2);
      Await.until(
          "the table is deleted",
          () -> !client.attempt("DescribeTable", "{`TableName`:`Mine`}").ok());
      awaitNoKeyFinding(client);
      Await.until(
          "the partitions have three replicas",
          () ->
              client.admin().image().partitions().values().stream()
                  .allMatch(partition -> partition.replicas().size() == 3));
      increment(client, other);
      servers.kill();
      servers.restart();
      awaitCounters(client, other, 3);
      client.assertReplicasEqual();
      nodes.forEach(node -> awaitReadiness(node, 0, ""));
    }
  }

  @Test
  void aVaultTokenIsRenewedAndANodeIsNotReadyWithoutIt() throws Exception {
    try (var vault = VaultServer.start(directory.resolve("vault"))) {
      vault.createKey("k");
      Path tokenFile = Files.writeString(directory.resolve("token"), vault.createToken("k"));
      try (var servers = startWithTable(vaultKey(vault, tokenFile))) {
        var client = servers.client();
        String token = vault.createToken("k", "'ttl':'1h'");
        String named = "{'token':'" + token + "'";
        vault.post("auth/token/renew", named + ",'increment':'10m'}");
        Files.writeString(tokenFile, token);
        Await.until(
            "the token is renewed",
            () -> vault.post("auth/token/lookup", named + "}").matches("(?s).*\"ttl\":3\\d{3},.*"));
        Files.writeString(tokenFile, vault.createToken("k", "'no_default_policy':true"));
        awaitKeyFinding(client, "WARNING .*cannot be renewed");
        assertTrue(
            TestProcess.run(client.stator("keys", "status"))
                .output()
                .contains("cannot be renewed"));
        Files.writeString(tokenFile, token);
        awaitNoKeyFinding(client);
        // The warning starts a second before this token expires, and must then stay.
        Files.writeString(tokenFile, vault.createToken("k", "'ttl':'8s','renewable':false"));
        awaitKeyFinding(client, "WARNING .*(expires at about|has expired)");
        Files.writeString(tokenFile, token);
        awaitNoKeyFinding(client);
        assertThrows(
            AdminException.class,
            () -> client.keys().change(leader -> leader.revokeCustomerKey("mine")));

        vault.post("auth/token/revoke", named + "}");
        awaitKeyFinding(client, "WARNING .*has expired");
        var node = servers.cluster().processes(ServerRole.STORAGE_NODE).getLast();
        node.stop(Await.TIMEOUT);
        node.start();
        awaitReadiness(node, 1, "lacks the customer key mine");
        awaitKeyFinding(client, "FAILURE .*lacks the key mine");
        assertTrue(keyState(client).customerKeys().get("mine").accessible());

        Files.writeString(tokenFile, vault.createToken("k"));
        awaitNoKeyFinding(client);
        awaitReadiness(node, 0, "");

        Files.writeString(tokenFile, token);
        node.stop(Await.TIMEOUT);
        node.start();
        awaitReadiness(node, 1, "lacks the customer key mine");
        Await.until(
            "the key is revoked",
            () -> TestProcess.run(client.stator("keys", "revoke", "mine")).exitCode() == 0);
        awaitReadiness(node, 0, "");
        Files.writeString(tokenFile, vault.createToken("k"));
        awaitCounters(client, "Mine", 1);
      }
    }
  }

  @Test
  void statorLocalIsNotReadyWithoutAKey() throws Exception {
    try (var vault = VaultServer.start(directory.resolve("vault"))) {
      vault.createKey("k");
      Path tokenFile = Files.writeString(directory.resolve("token"), vault.createToken("k"));
      Path data = directory.resolve("local");
      try (var servers = Servers.local(data, true)) {
        createTableUnder(servers.client(), vaultKey(vault, tokenFile));
      }
      Files.delete(tokenFile);
      try (var servers = (Servers.Local) Servers.local(data, true)) {
        awaitReadiness(servers.server(), 503, "lacks the customer key mine");
        Files.writeString(tokenFile, vault.createToken("k"));
        awaitReadiness(servers.server(), 200, "");
        awaitCounters(servers.client(), "Mine", 1);
      }
    }
  }

  private static KeySource vaultKey(VaultServer vault, Path tokenFile) {
    return new KeySource.Vault(
        vault.address(), "transit", "k", tokenFile.toString(), vault.caFile().toString(), "");
  }

  private static void createTableUnder(TestClient client, KeySource source) {
    client.keys().change(leader -> leader.putCustomerKey("mine", source));
    Await.until("the key is usable", () -> keyState(client).customerKeys().get("mine").usable());
    create(
        client,
        "Mine",
        ",`SSESpecification`:{`Enabled`:true,`SSEType`:`KMS`,`KMSMasterKeyId`:`alias/mine`}");
    increment(client, "Mine");
  }

  /** The pattern must occur in "LEVEL message" of a finding about keys. */
  private static void awaitKeyFinding(TestClient client, String pattern) {
    var expected = Pattern.compile(pattern).asPredicate();
    awaitKeyFindings(
        client, "include " + pattern, findings -> findings.stream().anyMatch(expected));
  }

  private static void awaitNoKeyFinding(TestClient client) {
    awaitKeyFindings(
        client,
        "clear",
        findings ->
            !findings.isEmpty() && findings.stream().allMatch(each -> each.startsWith("OK ")));
  }

  private static void awaitKeyFindings(
      TestClient client, String what, Predicate<List<String>> condition) {
    Await.until(
        "the findings about keys " + what,
        FINDING_TIMEOUT,
        Duration.ofMillis(500),
        () -> {
          var findings =
              Doctor.examine(client.admin(), List.of()).findings().stream()
                  .filter(finding -> finding.check() == Finding.Check.KEYS)
                  .map(finding -> finding.level() + " " + finding.message())
                  .toList();
          System.out.println(LocalTime.now(ZoneOffset.UTC) + " " + findings);
          return condition.test(findings);
        });
  }

  private static void awaitReadiness(LocalStator local, int status, String reason)
      throws GeneralSecurityException {
    var tls = SSLContext.getInstance("TLS");
    tls.init(null, local.trustManagers(), null);
    var request = HttpRequest.newBuilder(local.endpoint().resolve("/ready")).build();
    try (var http = HttpClient.newBuilder().sslContext(tls).build()) {
      Await.until(
          "/ready answers " + status,
          () -> {
            var response = http.send(request, HttpResponse.BodyHandlers.ofString());
            return response.statusCode() == status && response.body().contains(reason);
          });
    }
  }

  private Servers.Processes startWithTable(KeySource source) {
    var spec =
        new ClusterSpec(1, 3, 1, directory.resolve("cluster"))
            .withSecurity(SecurityChoice.GENERATED)
            .withSplitNewTables(1)
            .withSettings(Map.of(EncryptionSettings.KEY_CHECK_INTERVAL.name(), "1s"));
    var servers = new Servers.Processes(ThrowawayCluster.start(spec));
    try {
      createTableUnder(servers.client(), source);
      return servers;
    } catch (RuntimeException | AssertionError e) {
      servers.close();
      throw e;
    }
  }

  /** Table IDs are random, so this creates tables until one shares the partition. */
  private static String createInPartitionOf(TestClient client, String table) {
    long wanted = client.partitionOf(client.segmentStart(table, 0, 1)).partitionId();
    for (int i = 0; ; i++) {
      String name = "Other" + i;
      create(client, name, "");
      if (client.partitionOf(client.segmentStart(name, 0, 1)).partitionId() == wanted) {
        return name;
      }
    }
  }

  private static void awaitReadiness(ServerProcess node, int exitCode, String reason) {
    var command = TestProcess.stator("health", "--ready", node.host() + ":" + node.metricsPort());
    Await.until(
        "the readiness check exits with " + exitCode,
        () -> {
          var result = TestProcess.run(command);
          return result.exitCode() == exitCode && result.output().contains(reason);
        });
  }

  /** Restarts a node that lacks the key and must apply writes that it has missed. */
  private static void missWrites(Servers.Processes servers, String table) {
    var client = servers.client();
    var node = servers.cluster().processes(ServerRole.STORAGE_NODE).getLast();
    node.stop(Await.TIMEOUT);
    increment(client, table);
    node.start();
    Await.until("a replica waits for the key", () -> anyReplica(client, ReplicaReport::needsKey));
  }

  private static void rotate(TestClient client) {
    String uuid = client.table("Mine").tableUuid();
    client.keys().change(leader -> leader.rotateTableKey(uuid));
    client.keys().change(KeysClient::rotateClusterKey);
    Await.until(
        "the old versions are destroyed",
        () ->
            keyState(client).clusterKey().versions().size() == 1
                && keyState(client).tables().get(uuid).ring().versions().size() == 1);
  }

  private static void useRevokedCluster(Servers.Processes servers) {
    var client = servers.client();
    Await.until(
        "all nodes have dropped the keys",
        () ->
            servers.cluster().processes(ServerRole.STORAGE_NODE).stream()
                .allMatch(node -> node.logTail(1_000).contains("Dropped the data keys")));
    servers.kill();
    servers.restart();
    client.awaitAllReplicas();
    assertFalse(client.attempt("Scan", "{`TableName`:`Mine`}").ok());
    increment(client, "Other");
    awaitCounters(client, "Other", 2);

    var middle = client.segmentStart("Mine", 1, 2);
    long left = client.partitionOf(middle).partitionId();
    long right = client.split(middle).childId();
    var merge = client.awaitEnd(client.admin().submit(new JobSpec.Merge(left, right)).jobId());
    assertTrue(merge.why().contains("encryption key is not accessible"), merge.toString());
    client.assertReplicasEqual();
  }

  private static EncryptionState keyState(TestClient client) {
    return EncryptionState.of(client.admin().image());
  }

  private static boolean anyReplica(TestClient client, Predicate<ReplicaReport> condition) {
    return client.admin().snapshot().reports().values().stream()
        .flatMap(report -> report.replicas().stream())
        .anyMatch(condition);
  }

  private static void create(TestClient client, String table, String options) {
    client.call(
        "CreateTable",
        """
        {`TableName`:`%s`,`BillingMode`:`PAY_PER_REQUEST`,
         `AttributeDefinitions`:[{`AttributeName`:`p`,`AttributeType`:`S`}],
         `KeySchema`:[{`AttributeName`:`p`,`KeyType`:`HASH`}]%s}
        """
            .formatted(table, options));
    client.awaitActive(table);
  }

  private static void increment(TestClient client, String table) {
    for (int i = 0; i < ITEMS; i++) {
      client.call(
          "UpdateItem",
          """
          {`TableName`:`%s`,`Key`:{`p`:{`S`:`%d`}},`UpdateExpression`:`ADD n :one`,
           `ExpressionAttributeValues`:{`:one`:{`N`:`1`}}}
          """
              .formatted(table, i));
    }
  }

  private static void awaitCounters(TestClient client, String table, int value) {
    String scan =
        """
        {`TableName`:`%s`,`ConsistentRead`:true,`Select`:`COUNT`,`FilterExpression`:`n = :n`,
         `ExpressionAttributeValues`:{`:n`:{`N`:`%d`}}}
        """
            .formatted(table, value);
    Await.until(table + " is readable", () -> client.attempt("Scan", scan).ok());
    String reply = client.call("Scan", scan);
    assertTrue(reply.contains("\"Count\":" + ITEMS), reply);
  }
}
