package dev.stator.replication;

import static dev.stator.replication.ReplicatedLog.ANY_TERM;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.replication.ratis.disk.SegmentFile;
import dev.stator.testing.Await;
import dev.stator.testing.Slow;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A forced purge empties the log files of an idle group, which then continues and restarts. */
@Slow
class ForcedPurgeTest {
  private static final String MARKER = "marker-in-the-log";

  @TempDir Path dir;

  @Test
  void anIdleGroupPurgesItsOpenSegments() throws Exception {
    try (var cluster = new LoopbackCluster(dir, 3, false).startWithStableLeader()) {
      long index = cluster.put(MARKER).position().index();
      cluster.await("all logs have the entry", () -> filesWithMarker() == 3);
      // The followers go first, and are left with empty logs.
      for (String id : List.of("n2", "n3", "n1")) {
        cluster.await(id + " is purged", () -> Futures.get(cluster.log(id).purgeThrough(index)));
      }
      assertEquals(0, filesWithMarker());

      long last = cluster.put("second").position().index();
      cluster.await("n2 is empty", () -> Futures.get(cluster.log("n2").purgeThrough(last)));
      assertEquals(-1, cluster.log("n2").lastIndex());
      cluster.stop("n2");
      cluster.start(cluster.peers().get(1), cluster.peers());
      cluster.put("third");
      for (var state : cluster.states().values()) {
        cluster.await(
            "all apply", () -> state.entries().equals(List.of(MARKER, "second", "third")));
        assertEquals(0, state.installs());
      }
    }
  }

  @Test
  void entriesAfterASnapshotAreAcknowledgedOnlyOnceItIsInstalled() throws Exception {
    var install = new CompletableFuture<Void>();
    try (var cluster = new LoopbackCluster(dir, 3, false).manualElections()) {
      var peers = cluster.peers();
      cluster.start(peers.get(0), peers);
      cluster.start(peers.get(1), peers);
      var leader = cluster.log("n1");
      leader.campaign();
      long index = cluster.put(MARKER).position().index();
      cluster.await("n1 is purged", () -> Futures.get(leader.purgeThrough(index)));
      cluster.stop("n2");
      cluster
          .state("n1")
          .beforeCopies(() -> cluster.state("n3").beforeSwap(() -> Futures.get(install)));
      cluster.start(peers.get(2), peers);
      cluster.await("n3 has fetched a snapshot", () -> cluster.state("n3").hasFetched());

      long before = leader.lastIndex();
      var write = leader.propose(ANY_TERM, "needs n3".getBytes(StandardCharsets.UTF_8));
      try {
        cluster.await("n3 has the entry", () -> cluster.log("n3").lastIndex() > before);
        Await.throughout(
            "the write waits for the installation",
            Duration.ofMillis(300),
            () -> !write.isDone() && cluster.state("n3").installs() == 0);
      } finally {
        install.complete(null);
      }
      assertInstanceOf(Proposal.Committed.class, Futures.get(write));
      assertEquals(1, cluster.state("n3").installs());
    }
  }

  /** The log's thread creates a segment's file before it writes to it. */
  @Test
  void aPurgeKeepsASegmentThatIsBeingCreated() throws Exception {
    try (var cluster = new LoopbackCluster(dir, 1, false).startWithStableLeader()) {
      var leader = cluster.log("n1");
      long index = cluster.put(MARKER).position().index();
      var segments = SegmentFile.directory(dir.resolve("n1/log/" + leader.groupId()));
      var created = Files.createFile(segments.resolve("log_inprogress_1000"));
      cluster.await("n1 is purged", () -> Futures.get(leader.purgeThrough(index)));
      assertTrue(Files.exists(created));
    }
  }

  private long filesWithMarker() throws IOException {
    long count = 0;
    try (var files = Files.walk(dir)) {
      for (Path file :
          files.filter(path -> String.valueOf(path.getFileName()).startsWith("log_")).toList()) {
        count += Files.readString(file, StandardCharsets.ISO_8859_1).contains(MARKER) ? 1 : 0;
      }
    }
    return count;
  }
}
