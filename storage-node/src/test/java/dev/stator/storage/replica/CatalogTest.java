package dev.stator.storage.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.model.Bytes;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.PartitionRecord;
import dev.stator.proto.node.NodeIdentity;
import dev.stator.proto.node.PeerAddress;
import dev.stator.runtime.security.Security;
import dev.stator.storage.node.DataFolder;
import dev.stator.storage.node.StorageNodeConfig;
import dev.stator.testing.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@NullMarked
class CatalogTest {
  @TempDir Path root;

  @Test
  void entriesAndTombstonesSurviveAReopen() throws Exception {
    var peers = List.of(new PeerAddress("n1", "a:1", "a:2"), new PeerAddress("n2", "b:1", "b:2"));
    var first =
        new PartitionRecord(1, Bytes.EMPTY, Bytes.ofHex("80"), 1, List.of("n1", "n2"), "n1", true);
    var last = new PartitionRecord(2, Bytes.ofHex("80"), null, 4, List.of("n1"), "n1", false);
    var entries =
        List.of(
            new CatalogEntry(1, 3, 4, first, peers, true),
            new CatalogEntry(2, 3, 5, last, List.of(), false),
            new CatalogEntry(3, 3, 6, null, List.of(), false));
    var catalog = Catalog.open(root.resolve("catalog"));
    for (var entry : entries) {
      catalog.put(entry);
    }
    assertEquals(entries, List.copyOf(Catalog.open(root.resolve("catalog")).entries()));
  }

  /** A write holds the monitor while it waits for the disk. */
  @Test
  void readsDoNotWaitForAWrite() throws Exception {
    var catalog = Catalog.open(root.resolve("catalog"));
    var entry = new CatalogEntry(3, 3, 6, null, List.of(), false);
    catalog.put(entry);
    synchronized (catalog) {
      var read = CompletableFuture.supplyAsync(() -> catalog.entries().contains(catalog.get(3)));
      Await.until("the read", () -> read.getNow(false));
    }
  }

  private static PartitionRecord partition(long id, String start, long epoch) {
    return new PartitionRecord(id, Bytes.ofHex(start), null, epoch, List.of("n1"), "n1", true);
  }

  /** Partition 1 has all keys at epoch 5, after it has adopted the given partitions. */
  private static ClusterImage map(long version, int clusterVersion, Long... adopted) {
    var only = partition(1, "", 5).withAdopted(List.of(adopted));
    return new ClusterImage(
            "c", version, Map.of(), new TreeMap<>(Map.of(only.start(), only)), Map.of())
        .withClusterVersion(clusterVersion);
  }

  private static CatalogEntry tombstone(long id) {
    return new CatalogEntry(id, 3, id, null, List.of(), false);
  }

  @Test
  void onlyTheTombstonesOfMergedPartitionsArePruned() throws Exception {
    var catalog = Catalog.open(root.resolve("catalog"));
    var running = new CatalogEntry(3, 3, 4, partition(3, "80", 2), List.of(), true);
    for (var entry : List.of(tombstone(1), tombstone(2), running, tombstone(9))) {
      catalog.put(entry);
    }
    catalog.pruneTombstones(map(10, 2, 2L, 3L));
    assertEquals(4, catalog.entries().size(), "the previous release needs them");
    catalog.pruneTombstones(map(11, 3, 2L, 3L));
    assertEquals(
        List.of(tombstone(1), running, tombstone(9)),
        Catalog.open(root.resolve("catalog")).entries());
  }

  @Test
  void aPrunedPartitionIsRefusedWithAnyMap() throws Exception {
    var first = Catalog.open(root.resolve("catalog"));
    first.put(tombstone(7));
    first.pruneTombstones(map(11, 3, 7L));
    first.put(tombstone(1));

    var catalog = Catalog.open(root.resolve("catalog"));
    var pruned = partition(7, "80", 4);
    assertNotNull(catalog.refusal(pruned, map(11, 3, 7L)));
    assertNotNull(catalog.refusal(pruned, map(12, 3)), "the map has forgotten the merge");
    assertNotNull(catalog.refusal(pruned, ClusterImage.EMPTY), "the cached map is lost");
    assertNull(catalog.refusal(partition(6, "80", 6), map(12, 3)), "the child of a running split");
    assertNull(catalog.refusal(partition(1, "", 4), map(12, 3)));
  }

  @Test
  void aTombstoneIsReportedOnlyWhileTheMapAssignsTheReplica() {
    assertTrue(tombstone(1).isReported("n1", map(10, 3)));
    assertFalse(tombstone(1).isReported("n2", map(10, 3)));
    assertFalse(tombstone(2).isReported("n1", map(10, 3, 2L)));
  }

  @Test
  void aDamagedFileIsNotBelieved() throws Exception {
    var file = root.resolve("catalog");
    Catalog.open(file).put(new CatalogEntry(3, 3, 6, null, List.of(), false));
    byte[] bytes = Files.readAllBytes(file);
    bytes[7] ^= 1;
    Files.write(file, bytes);
    assertThrows(IOException.class, () -> Catalog.open(file));
  }

  @Test
  void aFolderBelongsToOneNodeAndOneProcessAndKeepsItsZoneWhileItHasReplicas() throws Exception {
    var zoneA = StorageNodeConfig.of(root, "A", List.of("127.0.0.1:1"), Security.NONE);
    int port;
    try (var folder = DataFolder.open(zoneA)) {
      folder.own(new NodeIdentity("c1", "n1"));
      port = folder.servicePort();
      var locked = assertThrows(IOException.class, () -> DataFolder.open(zoneA));
      assertTrue(
          String.valueOf(locked.getMessage()).contains("is in use by another process"),
          locked.getMessage());
    }
    try (var folder = DataFolder.open(zoneA)) {
      assertEquals(new NodeIdentity("c1", "n1"), folder.node());
      assertEquals(port, folder.servicePort());
    }
    var zoneB = StorageNodeConfig.of(root, "B", List.of("127.0.0.1:1"), Security.NONE);
    try (var folder = DataFolder.open(zoneB)) {
      assertEquals(new NodeIdentity("c1", "n1"), folder.node());
    }

    var partition = new PartitionRecord(3, Bytes.EMPTY, null, 1, List.of("n1"), "n1", true);
    Catalog.open(root.resolve("catalog"))
        .put(new CatalogEntry(3, 3, 6, partition, List.of(), true));
    var zoneC = StorageNodeConfig.of(root, "C", List.of("127.0.0.1:1"), Security.NONE);
    assertEquals(
        "The node in "
            + root
            + " holds replicas in zone B. Start it with --az B. To move it to another zone, drain it first.",
        assertThrows(IOException.class, () -> DataFolder.open(zoneC)).getMessage());
    DataFolder.open(zoneA).close(); // The control plane may have refused the change to B.
    DataFolder.open(zoneB).close();
  }

  @Test
  void theFolderOfAnotherRoleIsRefused() throws Exception {
    Files.writeString(root.resolve("identity"), "role = router\n");
    var config = StorageNodeConfig.of(root, "A", List.of("127.0.0.1:1"), Security.NONE);
    var refused = assertThrows(IOException.class, () -> DataFolder.open(config));
    assertTrue(
        String.valueOf(refused.getMessage()).contains("belongs to a router"), refused.getMessage());
  }
}
