package dev.stator.replication;

import static dev.stator.replication.ReplicatedLog.ANY_TERM;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.runtime.memory.MemoryAccount;
import dev.stator.testing.Await;
import dev.stator.testing.Slow;
import dev.stator.testing.Soak;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Real Raft servers whose logs have far less heap and disk than is written to them. */
@Slow
class LogLimitsTest {
  private static final long MIB = 1 << 20;
  private static final long HEAP_BYTES = 4 * MIB;
  private static final long SEGMENT_BYTES = 4 * MIB;
  private static final int COMMAND_BYTES = 400 << 10;

  /** Three segments. */
  private static final int COMMANDS = 30;

  @TempDir Path dir;
  private final Map<String, MemoryAccount> accounts = new ConcurrentHashMap<>();
  private final List<String> written = new ArrayList<>();

  private LoopbackCluster cluster(long retainedBytes) throws IOException {
    return new LoopbackCluster(dir, 3, false)
        .logLimits(id ->
            LogLimits.of(accounts.computeIfAbsent(id, _ -> new MemoryAccount(HEAP_BYTES)), 1)
                .withReplicaRetention(retainedBytes, Integer.MAX_VALUE))
        .startWithStableLeader();
  }

  @Test
  void aFollowerThatCannotApplyKeepsItsBacklogOnDisk() throws IOException {
    var resume = new CompletableFuture<Boolean>();
    try (var cluster = cluster(Long.MAX_VALUE)) {
      try {
        cluster.state("n3").beforeApply(() -> Futures.get(resume));
        write(cluster);
        long committed = cluster.log("n1").status().committedIndex();
        Await.until(
            "n3 has the log", () -> cluster.log("n3").status().committedIndex() >= committed);
        assertTrue(accounts.get("n3").usedBytes() <= HEAP_BYTES);
      } finally {
        resume.complete(true);
      }
      awaitEqual(cluster, "n3");
    }
    accounts.forEach(
        (id, account) -> Await.until(id + " is empty", () -> account.usedBytes() == 0));
  }

  @Test
  void aReturningFollowerCatchesUpFromTheLeadersDisk() throws IOException {
    try (var cluster = cluster(Long.MAX_VALUE)) {
      cluster.stop("n3");
      write(cluster);
      Await.until(
          "the leader has evicted all", () -> accounts.get("n1").usedBytes() < COMMAND_BYTES);
      restart(cluster, "n3");
      awaitEqual(cluster, "n3");
      assertEquals(0, cluster.state("n3").installs());
    }
  }

  @Test
  void entriesThatAreOnlyOnDiskAreReplayedAndTruncated() throws IOException {
    try (var cluster = cluster(Long.MAX_VALUE)) {
      write(cluster);
      awaitEqual(cluster, "n2");
      awaitEqual(cluster, "n3");
      cluster.stop("n2");
      cluster.stop("n3");
      long before = cluster.server("n1").logUsage().bytes();
      var uncommitted = cluster.log("n1").propose(ANY_TERM, new byte[2 * COMMAND_BYTES]);
      Await.until(
          "n1 has logged it",
          () -> cluster.server("n1").logUsage().bytes() > before + 2 * COMMAND_BYTES);
      cluster.stop("n1");
      assertFalse(Futures.get(uncommitted) instanceof Proposal.Committed<String>);
      cluster.setDisk("n1", new ListState.Disk()); // as after a crash before the first flush

      restart(cluster, "n2");
      restart(cluster, "n3");
      long term = cluster.log("n2").status().term();
      cluster.log("n2").campaign();
      Await.until(
          "n2 leads",
          () ->
              cluster.log("n2").status().term() > term
                  && "n2".equals(cluster.log("n3").status().leader()));
      restart(cluster, "n1");
      Await.until(
          "n1 has the new leader's entries", () -> cluster.state("n1").configured().size() >= 2);
      awaitEqual(cluster, "n1");
      assertEquals(0, cluster.state("n1").installs());
    }
  }

  @Soak
  @Test
  void theLogIsPurgedByBytesButHeldWhileASnapshotIsFetched() throws IOException {
    var copied = new CompletableFuture<Boolean>();
    var resume = new CompletableFuture<Boolean>();
    try (var cluster = cluster(1)) {
      try {
        cluster.stop("n3");
        write(cluster);
        awaitPurged("n1");
        cluster
            .state("n1")
            .afterCopies(() -> {
              copied.complete(true);
              Futures.get(resume);
            });
        restart(cluster, "n3");
        Futures.get(copied);
        write(cluster);
        for (var id : List.of("n1", "n2")) {
          Await.until(
              id + " holds the log",
              () -> cluster.server(id).logUsage().heldBytes() > SEGMENT_BYTES);
        }
      } finally {
        resume.complete(true);
      }
      awaitEqual(cluster, "n3");
      assertEquals(1, cluster.state("n3").installs());
      for (var id : cluster.logs().keySet()) {
        awaitPurged(id);
      }
    }
  }

  @Soak
  @Test
  void theLogIsHeldBeforeAReturningFollowerAnswersItsNotification() throws IOException {
    var notified = new CompletableFuture<Boolean>();
    var resume = new CompletableFuture<Boolean>();
    try (var cluster = cluster(1);
        var hooks = new RpcHooks()) {
      try {
        cluster.stop("n3");
        write(cluster);
        awaitPurged("n1");
        hooks.onInstall(
            cluster,
            () -> {
              notified.complete(true);
              Futures.get(resume);
            });
        restart(cluster, "n3");
        Futures.get(notified);
        write(cluster);
        Await.until(
            "n2 holds the log", () -> cluster.server("n2").logUsage().heldBytes() > SEGMENT_BYTES);
      } finally {
        resume.complete(true);
      }
      awaitEqual(cluster, "n3");
    }
  }

  @Test
  void aRestartDeletesOldSegmentsBeforeItReadsThem() throws IOException {
    try (var cluster = cluster(Long.MAX_VALUE)) {
      write(cluster);
      awaitEqual(cluster, "n3");
      cluster.stop("n3");
      var oldest = segments("n3").getFirst();
      cluster.logLimits(_ -> LogLimits.withOwnAccount().withReplicaRetention(Long.MAX_VALUE, 1));
      restart(cluster, "n3");
      assertFalse(Files.exists(oldest));
      write(cluster);
      awaitEqual(cluster, "n3");
    }
  }

  @Test
  void theStateIsFlushedAfterTheReplayLimit() throws IOException {
    try (var cluster =
        new LoopbackCluster(dir, 3, false)
            .logLimits(_ -> LogLimits.withOwnAccount().withReplayEntries(10))
            .startWithStableLeader()) {
      for (int i = 0; i < 35; i++) {
        cluster.put("command " + i);
      }
      long applied = cluster.state("n1").position().index();
      for (var id : cluster.logs().keySet()) {
        Await.until(id + " has flushed", () -> cluster.disk(id).position().index() > applied - 10);
      }
    }
  }

  @Test
  void theStateIsFlushedAfterAReplay() throws IOException {
    try (var cluster = new LoopbackCluster(dir, 3, false).startWithStableLeader()) {
      for (int i = 0; i < 100; i++) {
        cluster.put("command " + i);
      }
      Await.until("n2 has applied all", () -> cluster.state("n2").size() >= 100);
      long replayed = cluster.state("n2").position().index();
      cluster.stop("n2");
      cluster.setDisk("n2", new ListState.Disk()); // as after a crash before the first flush

      restart(cluster, "n2");
      cluster.put("after the restart");
      Await.until("n2 has flushed", () -> cluster.disk("n2").position().index() >= replayed);
    }
  }

  private void write(LoopbackCluster cluster) {
    var proposals = new ArrayList<CompletableFuture<Proposal<String>>>();
    for (int i = 0; i < COMMANDS; i++) {
      var command = written.size() + "x".repeat(COMMAND_BYTES);
      written.add(command);
      proposals.add(cluster.log("n1").propose(ANY_TERM, command.getBytes(StandardCharsets.UTF_8)));
    }
    proposals.forEach(
        proposal -> assertInstanceOf(Proposal.Committed.class, Futures.get(proposal)));
  }

  private static void restart(LoopbackCluster cluster, String id) throws IOException {
    var peer = cluster.peers().stream().filter(one -> one.id().equals(id)).findFirst();
    cluster.start(peer.orElseThrow(), cluster.peers());
  }

  private void awaitEqual(LoopbackCluster cluster, String id) {
    Await.until(id + " has applied all", () -> cluster.state(id).size() >= written.size());
    assertTrue(written.equals(cluster.state(id).entries()), id + " has other entries");
  }

  private void awaitPurged(String id) {
    Await.until(id + " has only its open segment", () -> segments(id).size() == 1);
  }

  /** Returns a node's log files; the oldest is the first. */
  private List<Path> segments(String id) throws IOException {
    try (var files = Files.walk(dir.resolve(id), 4)) {
      return files
          .filter(file -> file.getFileName().toString().startsWith("log_"))
          .sorted()
          .toList();
    } catch (UncheckedIOException purgedMeanwhile) {
      return segments(id);
    }
  }
}
