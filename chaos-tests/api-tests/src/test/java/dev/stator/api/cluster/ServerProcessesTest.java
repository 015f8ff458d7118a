package dev.stator.api.cluster;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.client.support.cluster.ClusterSpec;
import dev.stator.client.support.cluster.ServerProcess;
import dev.stator.client.support.cluster.ThrowawayCluster;
import dev.stator.runtime.pki.SecurityChoice;
import dev.stator.testing.Soak;
import dev.stator.testing.cluster.TestClient;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Three processes of {@code stator server}, as {@code cluster start --servers} runs them. */
@Soak
class ServerProcessesTest {
  @Test
  void aWriteWithOneServerDownSurvivesACrashOfAll(@TempDir Path folder) {
    var spec = new ClusterSpec(3, 3, 3, folder).withCombinedRoles();
    try (var cluster = ThrowawayCluster.start(spec.withSecurity(new SecurityChoice(true, null)))) {
      var client = TestClient.of(cluster);
      client.call(
          "CreateTable",
          "{`TableName`:`Items`,`BillingMode`:`PAY_PER_REQUEST`,`KeySchema`:[{`AttributeName`:`k`,`KeyType`:`HASH`}],`AttributeDefinitions`:[{`AttributeName`:`k`,`AttributeType`:`S`}]}");
      client.awaitActive("Items");
      cluster.process("s3").kill();
      client.call("PutItem", "{`TableName`:`Items`,`Item`:{`k`:{`S`:`kept`}}}");
      cluster.processes().forEach(ServerProcess::kill);
    }
    try (var cluster = ThrowawayCluster.start(spec)) {
      var client = TestClient.of(cluster);
      assertTrue(
          client.call("Scan", "{`TableName`:`Items`,`ConsistentRead`:true}").contains("kept"));
      client.assertReplicasEqual();
    }
  }
}
