package dev.stator.replication;

import static dev.stator.replication.ReplicatedLog.ANY_TERM;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.replication.ratis.disk.GroupFolders;
import dev.stator.replication.ratis.disk.StoredLog;
import dev.stator.runtime.file.DurableFile;
import dev.stator.testing.Await;
import dev.stator.testing.Slow;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * INV-9 after an old copy has voted. n3 is down while n1 and n2 write. Then n2 returns from a copy,
 * and elects a leader with n3 before n1 returns.
 */
@Execution(ExecutionMode.CONCURRENT)
@Slow
class ConflictingHistoryTest {
  private static final List<String> ALL = List.of("n1", "n2", "n3");
  private static final List<String> ACKNOWLEDGED = List.of("shared", "acknowledged");
  private static final Duration ELECTION_TIMEOUT = Duration.ofMillis(500);

  /** What plain Raft does to n1. */
  enum Outcome {
    TRUNCATES,
    /** Both histories have a term 2, and Raft takes their entries for equal. */
    MIXES,
    SENDS_A_SNAPSHOT,
    /** The group has removed n1, so the control plane would delete it. */
    IGNORES
  }

  @TempDir Path dir;
  private LoopbackCluster cluster;

  @BeforeEach
  void copyN2AndStopN3() throws IOException {
    // With leases, the second leader would wait 26 seconds for that of the first.
    cluster = new LoopbackCluster(dir, 3, /* quorumReads= */ true).startWithStableLeader();
    cluster.put("shared");
    awaitEntries(List.of("shared"));
    crash("n3", "n2");
    copy(dir.resolve("n2"), dir.resolve("copy"));
    start("n2");
    cluster.electionTimeout(ELECTION_TIMEOUT);
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  @ParameterizedTest
  @EnumSource
  void conflictingCommitsStopTheGroupAlthoughTheCopyIsNeverDetected(Outcome outcome)
      throws IOException {
    if (outcome == Outcome.MIXES) {
      crash("n2", "n1");
      start("n1", "n2");
    }
    cluster.put("acknowledged");
    cluster.await(
        "n1 knows that it is committed", () -> cluster.state("n1").entries().equals(ACKNOWLEDGED));
    restoreN2AndElect();
    cluster.put("later");
    if (outcome == Outcome.SENDS_A_SNAPSHOT) {
      cluster.put("much later");
      purge(cluster.awaitServing());
    } else if (outcome == Outcome.IGNORES) {
      changeVoters(cluster.peers().subList(1, 3));
    }

    start("n1");
    awaitConflict();

    assertEquals(ACKNOWLEDGED, stored("n1"));
    assertTrue(stored("n3").contains("later"));
  }

  @Test
  void aReplicaLearnsTheTermsThatItHasNotAppliedItself() throws IOException {
    cluster.put("acknowledged");
    restoreN2();
    // n2 keeps its leadership, and sends no heartbeat that could fail while n3 restarts.
    cluster.electionTimeout(LoopbackCluster.LONG_ELECTION_TIMEOUT);
    startUnchecked("n2", "n3");
    cluster.log("n2").campaign();
    cluster.await("n2 serves", () -> cluster.log("n2").status().serving());
    List.of("later", "much later").forEach(cluster::put);
    cluster.await("n3 has applied them", () -> cluster.state("n3").size() == 3);
    purge("n3");
    cluster.stop("n3");
    forgetCommits("n3"); // as if its state were a snapshot
    start("n3");
    cluster.put("last");
    cluster.await("n3 has applied it", () -> cluster.state("n3").size() == 4);
    cluster.stop("n2");

    cluster.electionTimeout(ELECTION_TIMEOUT);
    start("n1");
    var n1 = cluster.log("n1");
    cluster.await(
        "n1 stops or follows", () -> n1.status().hasConflict() || n1.status().leader() != null);
    assertTrue(n1.status().hasConflict());
  }

  @Test
  void aRemovedReplicaComparesItsLogWithASoleVoter() throws IOException {
    cluster.put("acknowledged");
    restoreN2AndElect();
    cluster.put("later");
    changeVoters(cluster.peers().subList(1, 3));
    var sole = cluster.peers().subList(1, 2);
    changeVoters(sole);
    cluster.electionTimeout(LoopbackCluster.LONG_ELECTION_TIMEOUT);
    start("n1");

    awaitComparison("n1", sole, LogComparison.CONFLICTING);
    awaitComparison("n3", sole, LogComparison.CONTAINED);
    cluster.server("n1").closeGroup(cluster.groupId());
    awaitComparison("n1", sole, LogComparison.CONFLICTING);
    cluster.stop("n2");
    awaitComparison("n3", sole, LogComparison.UNKNOWN);
  }

  @Test
  void theConflictOutlastsARestartAndARecoveryEndsIt() throws IOException {
    cluster.put("acknowledged");
    restoreN2AndElect();
    cluster.put("later");
    start("n1");
    awaitConflict();
    cluster.await(
        "the conflict is stored",
        () -> ALL.stream().allMatch(id -> Files.exists(file(id, "conflict"))));
    crash("n1", "n2", "n3");
    start("n2", "n3");
    assertTrue(cluster.log("n2").status().hasConflict());
    Await.throughout(
        "no leader is elected",
        Duration.ofSeconds(2),
        () -> cluster.log("n2").status().leader() == null);

    // Otherwise a notice of the conflict could be accepted before the recovery and handled after.
    cluster.beforeOpen(
        server -> server.recovery().rejectPeers(Map.of(cluster.groupId(), List.of("n2", "n3"))));
    start("n1");
    var recovery = cluster.server("n1").recovery();
    recovery.forceSoleVoter(
        cluster.groupId(), cluster.peers().getFirst(), 1_000, cluster.state("n1"), List.of());

    cluster.put("after");
    assertEquals(List.of("shared", "acknowledged", "after"), cluster.state("n1").entries());
    assertFalse(cluster.log("n1").status().hasConflict());
  }

  @Test
  void entriesThatAreNotKnownToBeCommittedAreKeptUntilTheVotersAreChecked() throws IOException {
    cluster.put("acknowledged");
    restoreN2AndElect();
    forgetCommits("n1");
    long last = lastIndex("n1");

    start("n1");
    Await.throughout(
        "n1 keeps its log",
        Duration.ofMillis(500),
        () -> cluster.log("n1").lastIndex() == last && cluster.state("n1").size() == 0);
    cluster.server("n2").setLogsOutdated(true);

    awaitConflict();
    assertEquals(ACKNOWLEDGED, stored("n1"));
  }

  @Test
  void aLateDetectionWithoutAConflictWaitsForAllVotersAndResumes() throws IOException {
    restoreN2AndElect();
    cluster.put("later");
    crash("n2");
    startUnchecked("n2"); // its vote is remembered until the directory is found to be current
    cluster.awaitServing();

    cluster.server("n2").setLogsOutdated(true);
    cluster.await(
        "the group waits for n1",
        () -> cluster.logs().values().stream().noneMatch(log -> log.status().serving()));

    start("n1");
    cluster.put("after");
    awaitEntries(List.of("shared", "later", "after"));
    cluster.await("n2 votes again", () -> !cluster.log("n2").isVoteRestricted());
  }

  @Test
  void aDeposedLeadersLastEntryIsReplacedAsUsual() throws IOException {
    cluster.stop("n2");
    long committed = cluster.log("n1").lastIndex();
    var _ = cluster.log("n1").propose(ANY_TERM, "lost".getBytes(StandardCharsets.UTF_8));
    cluster.await("it is logged", () -> cluster.log("n1").lastIndex() > committed);
    crash("n1");
    startUnchecked("n2", "n3");
    cluster.put("later");
    List.of("n2", "n3").forEach(id -> cluster.server(id).setLogsUnchecked(false));

    start("n1");
    awaitEntries(List.of("shared", "later"));
    cluster.await(
        "the record of the vote is deleted", () -> !Files.exists(file("n2", "unchecked-vote")));
  }

  @Test
  void mountingTheRightDirectoriesAgainEndsTheConflict() throws IOException {
    cluster.put("acknowledged");
    crash("n2", "n1");
    copy(dir.resolve("n2"), dir.resolve("right-n2"));
    copy(dir.resolve("n3"), dir.resolve("right-n3"));
    restoreN2AndElect();
    cluster.put("later");
    start("n1");
    awaitConflict();

    crash("n2", "n3");
    restore("right-n2", "n2");
    restore("right-n3", "n3");
    start("n2", "n3");
    awaitEntries(ACKNOWLEDGED);
  }

  private void restoreN2() throws IOException {
    crash("n3", "n2", "n1");
    restore("copy", "n2");
  }

  private void restoreN2AndElect() throws IOException {
    restoreN2();
    startUnchecked("n2", "n3");
    cluster.awaitServing();
  }

  private void changeVoters(List<Peer> voters) {
    cluster.await(
        "the voters are " + voters,
        () -> Futures.get(cluster.log(cluster.awaitServing()).changeVoters(ANY_TERM, voters)));
  }

  private void awaitComparison(String id, List<Peer> voters, LogComparison expected) {
    cluster.await(
        "the log of " + id + " is " + expected,
        () -> cluster.server(id).compareWithVoters(cluster.groupId(), voters) == expected);
  }

  private void purge(String id) {
    var log = cluster.log(id);
    long last = log.lastIndex();
    cluster.await("the log is purged", () -> Futures.get(log.purgeThrough(last)));
  }

  private void awaitConflict() {
    cluster.await(
        "all replicas stop",
        () ->
            ALL.stream()
                .map(id -> cluster.log(id).status())
                .allMatch(status -> status.hasConflict() && !status.serving()));
  }

  private void awaitEntries(List<String> entries) {
    cluster.await(
        "all replicas have " + entries,
        () -> ALL.stream().allMatch(id -> cluster.state(id).entries().equals(entries)));
  }

  /** Stops a server, and returns the commands in its state and log. */
  private List<String> stored(String id) throws IOException {
    cluster.stop(id);
    var state = new ListState(cluster.disk(id), Map.of());
    StoredLog.replay(dir.resolve(id), cluster.groupId(), state);
    return state.entries();
  }

  private long lastIndex(String id) throws IOException {
    return StoredLog.end(dir.resolve(id), cluster.groupId(), LogPosition.NONE).index();
  }

  /** As if a power cut had followed the last write at once. */
  private void forgetCommits(String id) throws IOException {
    Files.delete(file(id, "history"));
  }

  private Path file(String id, String name) {
    return GroupFolders.find(dir.resolve(id), cluster.groupId()).resolve(name);
  }

  /**
   * Stops servers, and leaves their entries only in their logs. It skips the leadership transfer,
   * which would log another entry.
   */
  private void crash(String... ids) {
    for (String id : ids) {
      if (cluster.logs().containsKey(id)) {
        cluster.server(id).drain(Duration.ZERO);
      }
      cluster.stop(id);
      cluster.setDisk(id, new ListState.Disk());
    }
  }

  private void start(String... ids) throws IOException {
    for (String id : ids) {
      cluster.start(cluster.peers().get(ALL.indexOf(id)), cluster.peers());
    }
  }

  private void startUnchecked(String... ids) throws IOException {
    cluster.beforeOpen(server -> server.setLogsUnchecked(true));
    start(ids);
    cluster.beforeOpen(_ -> {});
  }

  private void restore(String copy, String id) throws IOException {
    DurableFile.delete(dir.resolve(id));
    Files.move(dir.resolve(copy), dir.resolve(id));
  }

  private static void copy(Path from, Path to) throws IOException {
    try (var paths = Files.walk(from)) {
      for (var path : paths.toList()) {
        Files.copy(path, to.resolve(from.relativize(path)));
      }
    }
  }
}
