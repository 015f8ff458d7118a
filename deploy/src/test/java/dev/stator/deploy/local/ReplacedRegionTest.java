package dev.stator.deploy.local;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.stator.archive.store.ObjectStores;
import dev.stator.control.data.replacement.ReplacementMarker;
import dev.stator.model.cluster.PropertyChange;
import dev.stator.model.clusterbackup.ReplacedProperty;
import dev.stator.rpc.control.PropertiesClient;
import dev.stator.rpc.control.ReplacementClient;
import dev.stator.runtime.observe.Health;
import dev.stator.testing.Await;
import dev.stator.testing.Slow;
import io.prometheus.client.CollectorRegistry;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A restore has replaced the cluster of one region of a global table. */
@Slow
class ReplacedRegionTest {
  private static final List<String> NAMES = List.of("us-east-1", "eu-west-1");
  private static final LocalConfig CONFIG = LocalConfig.onFreePort(1, /* durable= */ false);

  private final CollectorRegistry registry = new CollectorRegistry();

  @Test
  void changesFromOtherRegionsWaitUntilItIsReinstated(@TempDir Path data) throws IOException {
    try (var regions = new LocalRegions(data, NAMES, CONFIG, registry, new Health())) {
      regions.pair(Duration.ZERO);
      var us = regions.clusters().get(NAMES.getFirst());
      var eu = regions.clusters().get(NAMES.getLast());
      change(
          us,
          "CreateTable",
          ",'BillingMode':'PAY_PER_REQUEST','KeySchema':[{'AttributeName':'k','KeyType':'HASH'}],'AttributeDefinitions':[{'AttributeName':'k','AttributeType':'S'}]");
      Await.until("the table is active", () -> isActive(us));
      change(us, "UpdateTable", ",'ReplicaUpdates':[{'Create':{'RegionName':'eu-west-1'}}]");
      Await.until("the replicas are active", () -> isActive(eu) && isActive(us));

      var store = CONFIG.objectStore().orDefaultIn(data.resolve(NAMES.getLast()));
      try (var stores = new ObjectStores(store)) {
        var _ = stores.storeId();
        new ReplacementMarker("new", 1).write(stores.archive(), eu.router().map().clusterId());
      }
      // A cluster without backups does not look for its marker.
      var mark = PropertyChange.put(ReplacedProperty.KEY, ReplacedProperty.VALUE);
      var _ = new PropertiesClient(eu.router().controlPlane()).change(List.of(mark), Await.TIMEOUT);
      Await.until("the router knows", () -> ReplacedProperty.isSet(eu.router().map()));
      change(
          us,
          "UpdateTimeToLive",
          ",'TimeToLiveSpecification':{'Enabled':true,'AttributeName':'due'}");
      change(us, "PutItem", ",'Item':{'k':{'S':'late'}}");
      Await.until("the item waits or has arrived", () -> hasBacklog() || hasItem(eu));

      assertFalse(hasItem(eu));
      assertFalse(hasTimeToLive(eu));
      new ReplacementClient(eu.router().controlPlane()).reinstate(/* force= */ true);
      Await.until("the changes arrive", () -> hasItem(eu) && hasTimeToLive(eu));
    }
  }

  private boolean hasBacklog() {
    return Collections.list(registry.metricFamilySamples()).stream()
        .flatMap(family -> family.samples.stream())
        .anyMatch(each -> each.name.equals("stator_global_backlog_age_seconds") && each.value > 1);
  }

  private static boolean isActive(LocalCluster cluster) {
    String table = call(cluster, "DescribeTable", "");
    return table.contains("'TableStatus':'ACTIVE'") && !table.matches(".*'(CREATING|UPDATING)'.*");
  }

  private static boolean hasItem(LocalCluster cluster) {
    return call(cluster, "Scan", ",'ConsistentRead':true").contains("'late'");
  }

  private static boolean hasTimeToLive(LocalCluster cluster) {
    return call(cluster, "DescribeTimeToLive", "").contains("'due'");
  }

  private static void change(LocalCluster cluster, String operation, String members) {
    String reply = call(cluster, operation, members);
    assertFalse(reply.contains("__type"), reply);
  }

  private static String call(LocalCluster cluster, String operation, String members) {
    String request = ("{'TableName':'Orders'" + members + "}").replace('\'', '"');
    var reply = cluster.router().api().call(operation, request.getBytes(UTF_8));
    return reply.body().toString().replace('"', '\'');
  }
}
