package dev.stator.replication.ratis;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.replication.DamagedLogException;
import dev.stator.replication.ListState;
import dev.stator.replication.LoopbackCluster;
import dev.stator.replication.ratis.disk.GroupFolders;
import dev.stator.replication.ratis.disk.SegmentFile;
import dev.stator.testing.Await;
import dev.stator.testing.Slow;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** INV-9 with running Raft servers. */
@Execution(ExecutionMode.CONCURRENT)
@Slow
class DamagedLogTest {
  private static final List<String> WRITES = List.of("shared", "acknowledged", "last");

  enum Damage {
    FLIP,
    ZERO,
    TRUNCATE,
    DELETE
  }

  @TempDir Path dir;
  private LoopbackCluster cluster;

  @AfterEach
  void close() {
    cluster.close();
  }

  @ParameterizedTest
  @EnumSource
  void aDamagedReplicaAndALaggingOneWaitForTheIntactOne(Damage damage) throws Exception {
    writeWithoutN3();
    crash("n2", "n1");
    damage("n2", damage);
    start("n2");
    crash("n2"); // the restriction outlives the repair of the files
    start("n2", "n3");

    // Both campaign for at least two election timeouts, in which two intact replicas would succeed.
    for (String id : List.of("n2", "n3")) {
      cluster.log(id).campaign();
    }
    Await.until("n2 restricts its vote", () -> cluster.log("n2").isVoteRestricted());
    Await.until("n2 awaits n1", () -> cluster.log("n2").awaitedVoters().equals(List.of("n1")));
    Await.throughout(
        "no leader is elected",
        Duration.ofSeconds(2),
        () -> cluster.log("n2").status().leader() == null && cluster.log("n2").isVoteRestricted());

    start("n1");
    awaitRepaired();
    cluster.stop("n1");
    assertEquals("later!", cluster.put("later").result());
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3})
  void aWriteThatWasTornOnAllReplicasIsDiscarded(int replicas) throws Exception {
    cluster = new LoopbackCluster(dir, replicas, false).startAll();
    WRITES.forEach(cluster::put);
    awaitRepaired();
    String[] all = cluster.logs().keySet().toArray(String[]::new);
    crash(all);
    for (String id : all) {
      byte[] torn = Arrays.copyOf(new byte[] {100, 8, 1, 16, 9}, 4096);
      Files.write(segments(id).getLast().path(), torn, StandardOpenOption.APPEND);
    }
    start(all);
    awaitRepaired();
  }

  @ParameterizedTest
  @ValueSource(ints = {2, 3})
  void aFollowerThatLostItsWholeLogIsRefilled(int replicas) throws Exception {
    cluster = new LoopbackCluster(dir, replicas, false).startAll();
    WRITES.forEach(cluster::put);
    awaitRepaired();
    String follower = cluster.awaitServing().equals("n1") ? "n2" : "n1";
    crash(follower);
    for (var segment : segments(follower)) {
      Files.delete(segment.path());
    }
    if (replicas == 2) {
      cluster.await(
          "the leader steps down",
          () ->
              cluster.logs().values().stream()
                  .noneMatch(log -> log.status().role().equals("LEADER")));
    }
    start(follower);
    awaitRepaired();
  }

  @ParameterizedTest
  @EnumSource
  void theScrubSavesTheStateAndStopsTheReplica(Damage damage) throws Exception {
    cluster = new LoopbackCluster(dir, 1, false).startAll();
    WRITES.forEach(cluster::put);
    var bytes = new AtomicLong();
    Files.delete(group("n1").resolve("fsynced"));
    Files.delete(group("n1").resolve("replica-state"));
    cluster.log("n1").scrub(bytes::addAndGet);
    assertTrue(bytes.get() > 0 && cluster.log("n1").status().alive());
    assertTrue(
        Files.exists(group("n1").resolve("fsynced"))
            && Files.exists(group("n1").resolve("replica-state")));

    damage("n1", damage);
    cluster.log("n1").scrub(_ -> {});
    assertFalse(cluster.log("n1").status().alive());
    var failure = cluster.log("n1").failure();
    // Closing a deleted segment can stop the replica first.
    assertTrue(
        damage == Damage.DELETE || failure instanceof DamagedLogException, String.valueOf(failure));
    cluster.stop("n1");
    start("n1");
    awaitRepaired();
  }

  @Test
  void aLeaderThatCannotReadItsLogForAFollowerStops() throws Exception {
    writeWithoutN3();
    crash("n2", "n1");
    start("n1", "n2"); // with nothing cached
    awaitRepaired();
    String leader = cluster.awaitServing();
    damage(leader, Damage.FLIP);
    start("n3");
    cluster.await("n3 catches up", () -> cluster.state("n3").entries().equals(WRITES));
  }

  private void writeWithoutN3() throws IOException {
    cluster = new LoopbackCluster(dir, 3, false).startAll();
    cluster.put(WRITES.getFirst());
    cluster.await("n3 has an entry", () -> cluster.state("n3").size() == 1);
    crash("n3");
    WRITES.subList(1, WRITES.size()).forEach(cluster::put);
  }

  private void awaitRepaired() {
    for (String id : cluster.logs().keySet()) {
      cluster.await(
          id + " is repaired",
          () ->
              cluster.state(id).entries().equals(WRITES)
                  && cluster.log(id).lag() != null
                  && !Files.exists(group(id).resolve("discarded")));
    }
  }

  /** Stops servers, and leaves their entries only in their logs. */
  private void crash(String... ids) {
    for (String id : ids) {
      cluster.stop(id);
      cluster.setDisk(id, new ListState.Disk());
    }
  }

  private void start(String... ids) throws IOException {
    for (var peer : cluster.peers()) {
      if (List.of(ids).contains(peer.id())) {
        cluster.start(peer, cluster.peers());
      }
    }
  }

  private Path group(String id) {
    return GroupFolders.find(dir.resolve(id), cluster.groupId());
  }

  private List<SegmentFile> segments(String id) throws IOException {
    return SegmentFile.list(group(id));
  }

  private void damage(String id, Damage damage) throws IOException {
    for (var segment : segments(id)) {
      int at = Files.readString(segment.path(), StandardCharsets.ISO_8859_1).indexOf(WRITES.get(1));
      if (at >= 0) {
        try (var file = new RandomAccessFile(segment.path().toFile(), "rw")) {
          file.seek(at);
          switch (damage) {
            case FLIP -> file.write('A');
            case ZERO -> file.write(new byte[(int) file.length() - at]);
            case TRUNCATE -> file.setLength(at);
            case DELETE -> Files.delete(segment.path());
          }
        }
        return;
      }
    }
    throw new AssertionError("the entry is not in the log of " + id);
  }
}
