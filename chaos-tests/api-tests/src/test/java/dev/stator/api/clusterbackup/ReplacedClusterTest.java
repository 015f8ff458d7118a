package dev.stator.api.clusterbackup;

import static dev.stator.api.clusterbackup.RestoreSourcesTest.createTable;
import static dev.stator.api.clusterbackup.RestoreSourcesTest.items;
import static dev.stator.api.clusterbackup.RestoreSourcesTest.put;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.api.dax.JavaDaxClient;
import dev.stator.model.clusterbackup.ReplacedProperty;
import dev.stator.proto.trigger.ShownTrigger;
import dev.stator.runtime.file.DurableFile;
import dev.stator.testing.Await;
import dev.stator.testing.SeaweedFs;
import dev.stator.testing.Slow;
import dev.stator.testing.Soak;
import dev.stator.testing.TestPorts;
import dev.stator.testing.TestProcess;
import dev.stator.testing.cluster.TestClient;
import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A cluster is replaced by a restore, and then starts again. */
@Slow
class ReplacedClusterTest {
  @TempDir Path directory;

  @Test
  void theOldClusterIsReadOnlyUntilItIsReinstated() throws Exception {
    var store = directory.resolve("store");
    var data = directory.resolve("old");
    String clusterId;
    try (var old = Site.open(data, store)) {
      createTable(old.client(), "orders", false);
      put(old.client(), "orders", "early");
      old.client().command(0, "cluster", "backup", "create");
      clusterId = old.image().clusterId();
    }
    // Without heartbeats, the restore does not wait to see whether the old cluster has stopped.
    DurableFile.delete(store.resolve("archive/cluster-backups/clusters/" + clusterId));
    try (var replacement = Site.open(directory.resolve("new"), store)) {
      replacement.client().command(0, "cluster", "restore", "--backup=latest", "--replace");
      put(replacement.client(), "orders", "new");
    }

    int daxPort = TestPorts.reserve();
    var command =
        TestProcess.stator(
            "local",
            "--port=0",
            "--data=" + data,
            "--object-store=" + store,
            "--dax-port=" + daxPort);
    try (var old = Site.local(command, data, null);
        var dax = JavaDaxClient.connect("dax://127.0.0.1:" + daxPort)) {
      String item = "{\"TableName\":\"orders\",\"Item\":{\"k\":{\"S\":\"lost\"}}}";
      Await.until(
          "the router knows of the replacement",
          () -> ReplacedProperty.isSet(old.image()) && status(old, "/ready") == 503);
      assertEquals("AccessDeniedException", old.client().attempt("PutItem", item).errorCode());
      var answer = dax.call("PutItem", item);
      assertEquals("AccessDeniedException", answer.error(), answer.message());
      assertTrue(answer.message().contains("stator cluster reinstate"), answer.message());
      assertEquals(Map.of("orders", Set.of("early")), items(old));

      old.client().command(0, "cluster", "reinstate", "--force");
      Await.until("readiness passes", () -> status(old, "/ready") == 200);
      put(old.client(), "orders", "late");
      assertEquals(Map.of("orders", Set.of("early", "late")), items(old));
    }
  }

  @Soak
  @Test
  void onABucketWithObjectLockTheOldClusterStopsUntilItsMarkerIsDeleted() throws Exception {
    try (var s3 = SeaweedFs.start(directory.resolve("s3"))) {
      s3.createLockedBucket("backups");
      try (var old = start("old", s3)) {
        var client = old.client();
        createTable(client, "orders", true);
        client.call(
            "UpdateTable",
            "{`TableName`:`orders`,`StreamSpecification`:{`StreamEnabled`:true,`StreamViewType`:`KEYS_ONLY`}}");
        client.awaitActive("orders");
        client.command(
            0,
            "trigger",
            "add",
            "orders",
            "--file",
            Files.createDirectory(directory.resolve("delivered")).toString());
        client.command(0, "cluster", "backup", "create");
        put(client, "orders", "early");
        old.awaitArchived();
      }
      try (var replacement = start("new", s3)) {
        replacement.client().command(0, "cluster", "restore", "--time=latest", "--replace");
        assertEquals(Map.of("orders", Set.of("early")), items(replacement));
      }

      String versions = s3.s3api("list-object-versions", "--bucket=backups", "--prefix=pitr/");
      try (var old = start("old", s3)) {
        // The cluster accepts this write unless it has already read its marker.
        old.client()
            .attempt("PutItem", "{`TableName`:`orders`,`Item`:{`k`:{`S`:`after-replacement`}}}");
        Await.until("readiness fails", () -> status(old, "/ready") == 503);
      }
      try (var old = start("old", s3)) {
        assertEquals(503, status(old, "/ready"));
        assertEquals(200, status(old, "/health"));
        TestClient.expect(old.client().stator("cluster", "status"), 1, "has replaced");
        TestClient.expect(old.client().stator("doctor"), 1, "has replaced");
        Await.until(
            "the trigger's lease has expired",
            () ->
                old.client().admin().ask(control -> control.triggers().list()).stream()
                    .noneMatch(ShownTrigger::runs));
        assertEquals(
            versions, s3.s3api("list-object-versions", "--bucket=backups", "--prefix=pitr/"));
        assertFalse(isDelivered("after-replacement"));

        old.client().command(0, "cluster", "reinstate");
        Await.until("readiness passes", () -> status(old, "/ready") == 200);
        put(old.client(), "orders", "after-replacement");
        Await.until("the trigger runs", () -> isDelivered("after-replacement"));
        old.awaitArchived();
      }
    }
  }

  private Site start(String name, SeaweedFs s3) throws IOException {
    var data = directory.resolve(name);
    var command = TestProcess.stator("local", "--port=0", "--data=" + data);
    command.command().addAll(s3.flags("s3://backups"));
    return Site.local(command, data, null);
  }

  private static int status(Site site, String path) throws IOException, InterruptedException {
    try (var http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
      return http.send(
              HttpRequest.newBuilder(site.endpoint().resolve(path)).build(),
              HttpResponse.BodyHandlers.discarding())
          .statusCode();
    }
  }

  private boolean isDelivered(String key) throws IOException {
    try (var files = Files.walk(directory.resolve("delivered"))) {
      for (var file : files.filter(Files::isRegularFile).toList()) {
        if (Files.readString(file).contains(key)) {
          return true;
        }
      }
      return false;
    }
  }
}
