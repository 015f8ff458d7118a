package dev.stator.rpc.directory;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.rpc.directory.CounterCalls.Answer;
import dev.stator.runtime.grpc.GrpcChannels;
import dev.stator.runtime.grpc.GrpcServer;
import dev.stator.runtime.health.Finding;
import dev.stator.runtime.lifecycle.Closing;
import dev.stator.testing.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Nodes and members that exchange counters over gRPC, one round at a time. */
class DirectoryCountersTest {
  @TempDir Path root;
  private final Closing closing = new Closing();
  private final GrpcChannels channels = closing.add(new GrpcChannels());
  private final AtomicLong nanos = new AtomicLong();
  private final List<String> reachable = new CopyOnWriteArrayList<>();

  private final class Owner implements DirectoryCounters.Voters {
    final DirectoryCounters counters;
    final MemberCounterClient client;
    volatile boolean restricted;
    boolean repaired;
    boolean unchecked;

    Owner(String directory, String id) throws IOException {
      counters = new DirectoryCounters(Files.createDirectories(root.resolve(directory)), id, false);
      counters.attach(this);
      client = new MemberCounterClient(counters, "127.0.0.1:1", () -> reachable, channels::to);
    }

    /** Makes one call to each member, before and after each write. */
    Owner run(int writes) {
      client.callAll().forEach(CompletableFuture::join);
      for (int i = 0; i < writes; i++) {
        counters.runRound();
        client.callAll().forEach(CompletableFuture::join);
      }
      return this;
    }

    List<Finding.Level> findings() {
      return counters.findings(Finding.Check.REPLICAS).stream().map(Finding::level).toList();
    }

    boolean refused() {
      return client.refusal().toCompletableFuture().isDone();
    }

    @Override
    public void setLogsOutdated(boolean outdated) {
      restricted = outdated;
    }

    @Override
    public void setLogsUnchecked(boolean value) {
      unchecked = value;
    }

    @Override
    public int peerCount() {
      return 2;
    }

    @Override
    public boolean areRepaired() {
      return repaired;
    }

    @Override
    public boolean areReplicated() {
      return true;
    }
  }

  @AfterEach
  void close() {
    closing.close();
  }

  @Test
  void anImmediateRestartIsNeitherRestrictedNorHeld() throws IOException {
    member("c1");
    var killed = node("node").run(3);
    killed.counters.runRound(); // durable, but never sent

    var restarted = node("node");
    assertTrue(restarted.client.awaitComparison()); // the member's clock stands still
    killed.run(0); // a call that was in flight
    restarted.run(3);

    assertFalse(restarted.refused());
    assertEquals(List.of(), restarted.findings());
  }

  @Test
  void anOldCopyStaysRestrictedAcrossRestartsAndIsDetectedOnce() throws IOException {
    member("c1");
    var original = node("node").run(2);
    copy("node", "copy");
    original.run(1);
    member("c2");
    original.run(5);
    String second = reachable.removeLast();

    assertTrue(nodeAfterSilence("copy").run(20).restricted);
    var restarted = nodeAfterSilence("copy");
    assertTrue(restarted.restricted);
    assertEquals(List.of(Finding.Level.FAILURE), restarted.findings());

    restarted.repaired = true;
    restarted.run(DirectoryCounters.REPAIRED_ROUNDS);
    reachable.add(second);
    assertFalse(restarted.run(1).restricted);
    assertEquals(List.of(Finding.Level.WARNING), restarted.findings());
    assertFalse(nodeAfterSilence("copy").run(1).restricted);
  }

  @Test
  void anOldCopyCannotOvertakeTheRecordOfAMemberThatIsDown() throws IOException {
    var member = member("c1");
    var original = node("node").run(2);
    copy("node", "copy");
    original.run(1);
    member.counters.runRound();
    reachable.clear();

    member("c2");
    var copy = node("copy").run(20);
    assertFalse(copy.restricted);
    member("c1");
    assertTrue(copy.run(0).restricted);
  }

  @Test
  void aMemberFromTheSameSnapshotDoesNotEndTheWaitForTheOthers() throws IOException {
    var own = member("c1");
    var restarted = member("c2");
    node("node").run(2);
    own.counters.runRound();
    restarted.counters.runRound();
    long since = System.nanoTime();
    Await.until(
        "the members have known the node for longer than a call takes",
        () -> System.nanoTime() - since > Duration.ofSeconds(1).toNanos());
    assertEquals(List.of(Answer.RUNNING_PEER, Answer.RUNNING_PEER), answers(node("node")));

    reachable.clear();
    member("c1");
    member("c2");
    var calls = new ArrayList<>(node("node").client.callAll());
    assertEquals(
        List.of(Answer.RESTARTED_PEER, Answer.RESTARTED_PEER),
        calls.stream().map(CompletableFuture::join).toList());
    var silent = new CompletableFuture<Answer>();
    calls.add(silent);
    var waiting = Thread.ofPlatform().start(() -> CounterCalls.awaitMajority(calls));
    Await.until("it waits", () -> waiting.getState() == Thread.State.WAITING);
    silent.complete(Answer.NONE);

    calls.set(0, CompletableFuture.completedFuture(Answer.RUNNING_PEER));
    calls.set(2, new CompletableFuture<>());
    CounterCalls.awaitMajority(calls);
  }

  private static List<Answer> answers(Owner node) {
    return node.client.callAll().stream().map(CompletableFuture::join).toList();
  }

  @Test
  void aDirectoryIsUncheckedUntilAllPeersHaveAnswered() throws IOException {
    member("c1");
    var node = node("node").run(2);
    assertTrue(node.unchecked);
    member("c2");
    assertFalse(node.run(1).unchecked);
  }

  @Test
  void aCounterThatCouldNotBeWrittenIsNotSent() throws IOException {
    member("c1");
    var node = node("node").run(2);
    Files.createDirectories(root.resolve("node/counters.new/obstacle"));
    node.run(3);

    assertFalse(nodeAfterSilence("node").run(0).restricted);
  }

  @Test
  void onlyAMemberThatIsRestoredAloneIsAnOldCopy() throws IOException {
    var member = member("c1");
    var node = node("node");
    for (int round = 0; round < 6; round++) {
      node.run(1);
      member.counters.runRound();
      if (round == 2) {
        copy("node", "old-node");
        copy("c1", "old-c1");
      }
    }
    reachable.clear();

    var restored = member("old-c1", "c1");
    assertFalse(node("old-node").run(0).restricted);
    assertFalse(restored.restricted);

    var emptied = member("c1", "new-id");
    assertFalse(nodeAfterSilence("node").run(1).restricted);
    assertFalse(emptied.restricted);
    assertTrue(restored.restricted);
  }

  @Test
  void aRunningCloneIsRefusedAndDoesNotAffectTheOriginal() throws IOException {
    member("c1");
    var original = node("node").run(2);
    copy("node", "clone");
    original.run(1);

    var clone = node("clone").run(3);
    original.run(1);

    assertFalse(clone.client.awaitComparison());
    String message = String.valueOf(clone.client.refusal().toCompletableFuture().join());
    assertTrue(message.contains("Node n1 is already running at 127.0.0.1"), message);
    assertFalse(original.run(3).refused());
    assertFalse(original.restricted);
  }

  @Test
  void aPausedOriginalYieldsToTheCloneThatTookOver() throws IOException {
    member("c1");
    var original = node("node").run(2);
    copy("node", "clone");
    var clone = nodeAfterSilence("clone").run(2);

    original.run(2);
    assertFalse(clone.run(2).refused());
    assertTrue(original.run(0).refused());
  }

  @Test
  void aStartWithoutAnAnswerFromAnyKnownPeerIsLoggedOnce() throws IOException {
    var messages = new CopyOnWriteArrayList<String>();
    var logger = Logger.getLogger(DirectoryCounters.class.getName());
    var thread = Thread.currentThread();
    logger.setLevel(Level.INFO);
    logger.setFilter(
        event -> !thread.equals(Thread.currentThread()) || messages.add(event.getMessage()));
    try {
      assertTrue(node("node").client.awaitComparison()); // knows no peer yet
      var member = member("c1");
      node("node").run(2);
      member.counters.runRound();
      assertTrue(nodeAfterSilence("node").client.awaitComparison());
      assertEquals(List.of(), messages);

      String memberAddress = reachable.removeLast();
      var alone = node("node");
      assertTrue(alone.client.awaitComparison());
      assertTrue(alone.client.awaitComparison());
      assertEquals(1, messages.size(), messages::toString);

      // A member's server rejects the calls that are meant for a node.
      NodeCounterClient.compare(new Owner("c1", "c1").counters, _ -> channels.to(memberAddress));
      assertEquals(2, messages.size(), messages::toString);
    } finally {
      logger.setFilter(null);
      logger.setLevel(null);
    }
  }

  private Owner member(String id) throws IOException {
    return member(id, id);
  }

  private Owner member(String directory, String id) throws IOException {
    var member = new Owner(directory, id);
    var endpoint =
        new MemberCounterEndpoint(member.counters, () -> "127.0.0.1", nanos::incrementAndGet);
    reachable.add("127.0.0.1:" + closing.add(GrpcServer.start("127.0.0.1", 0, endpoint)).port());
    return member;
  }

  private Owner node(String directory) throws IOException {
    nanos.addAndGet(Duration.ofSeconds(2).toNanos());
    return new Owner(directory, "cluster/n1");
  }

  private Owner nodeAfterSilence(String directory) throws IOException {
    nanos.addAndGet(NodeProcesses.SILENCE_MAX.toNanos());
    return node(directory);
  }

  private void copy(String from, String to) throws IOException {
    Files.copy(
        root.resolve(from, "counters"),
        Files.createDirectory(root.resolve(to)).resolve("counters"));
  }
}
