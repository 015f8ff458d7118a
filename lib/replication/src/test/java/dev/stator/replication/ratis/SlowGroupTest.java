package dev.stator.replication.ratis;

import static dev.stator.replication.ReplicatedLog.ANY_TERM;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import dev.stator.replication.Futures;
import dev.stator.replication.ListState;
import dev.stator.replication.LoopbackCluster;
import dev.stator.replication.Proposal;
import dev.stator.replication.ReplicatedLog;
import dev.stator.replication.RpcHooks;
import dev.stator.replication.transport.Lane;
import dev.stator.testing.Await;
import dev.stator.testing.Slow;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.server.RaftServer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/**
 * Two groups share the lane from n1 to n2, and n2 is needed for every commit. While one group is
 * blocked, the other's entries must each arrive once, on the lane: a timeout would resend them on
 * another connection.
 */
@Execution(ExecutionMode.CONCURRENT)
@Slow
class SlowGroupTest {
  private static final String LANE = "lane";
  private static final String OTHER_CONNECTION = "another connection";

  @TempDir Path dir;
  private final RpcHooks slowHooks = new RpcHooks();
  private final RpcHooks fastHooks = new RpcHooks();
  private final List<String> slowPaths = new CopyOnWriteArrayList<>();
  private final List<String> fastPaths = new CopyOnWriteArrayList<>();
  private final CompletableFuture<Void> unblocked = new CompletableFuture<>();
  private volatile CompletableFuture<?> slowEntriesPass = CompletableFuture.completedFuture(null);
  private LoopbackCluster cluster;
  private ReplicatedLog<String> fast;

  @AfterEach
  void close() {
    unblocked.complete(null);
    slowHooks.close();
    fastHooks.close();
    cluster.close();
  }

  @Test
  void stalledFsyncOnTheFollower() throws Exception {
    startBothGroups();
    block(durability("n2"));
    var write = proposeSlow(1, LANE);
    assertOnlyTheOtherGroupCommits(write);
  }

  @Test
  void stalledFsyncOnTheLeader() throws Exception {
    startBothGroups();
    block(durability("n1"));
    var write = proposeSlow(1, LANE);
    awaitReply();
    assertOnlyTheOtherGroupCommits(write);
  }

  @Test
  void heldMonitorOnTheFollower() throws IOException {
    startBothGroups();
    block(division("n2"));
    assertOnlyTheOtherGroupCommits(proposeSlow(1, LANE));
  }

  @Test
  void heldMonitorOnTheLeader() throws IOException {
    startBothGroups();
    var held = new CompletableFuture<Void>();
    slowEntriesPass = held;
    var write = proposeSlow(1, LANE);
    block(division("n1"));
    held.complete(null);
    awaitReply();
    assertOnlyTheOtherGroupCommits(write);
  }

  @Test
  void largeEntry() throws IOException {
    startBothGroups();
    slowEntriesPass = unblocked;
    assertOnlyTheOtherGroupCommits(proposeSlow(Lane.REQUEST_BYTES_MAX, OTHER_CONNECTION));
  }

  @Test
  void snapshotInstallation() throws IOException {
    cluster = new LoopbackCluster(dir, 3, false).manualElections();
    var peers = cluster.peers();
    cluster.start(peers.get(0), peers);
    cluster.start(peers.get(2), peers);
    var leader = cluster.log("n1");
    leader.campaign();
    long index = cluster.put("purged").position().index();
    cluster.await("n1 is purged", () -> Futures.get(leader.purgeThrough(index)));
    cluster.stop("n3");
    var started = new CompletableFuture<Void>();
    cluster.state("n1").beforeCopies(started::join);
    cluster.start(peers.get(1), peers);
    cluster.state("n2").beforeSwap(unblocked::join);
    started.complete(null);
    cluster.await("n2 has fetched a snapshot", () -> cluster.state("n2").hasFetched());
    startFastGroup();
    assertOnlyTheOtherGroupCommits(leader.propose(ANY_TERM, new byte[1]));
  }

  private void startBothGroups() throws IOException {
    cluster = new LoopbackCluster(dir, 2, false).startWithStableLeader();
    slowHooks.onAppend(
        cluster,
        (_, request) -> {
          if (recordPath(request, slowPaths)) {
            slowEntriesPass.join();
          }
        });
    startFastGroup();
    awaitLane(cluster.log("n1"), slowPaths);
    // No request of the slow group follows once the follower knows the commit index.
    cluster.await(
        "n2 has applied all", () -> cluster.state("n2").size() == cluster.state("n1").size());
    slowPaths.clear();
  }

  private void startFastGroup() throws IOException {
    var id = UUID.randomUUID();
    fastHooks.onAppend(id, (_, request) -> recordPath(request, fastPaths));
    for (String node : List.of("n2", "n1")) {
      var disk = new ListState.Disk();
      disk.releaseBase();
      fast =
          cluster
              .server(node)
              .open(id, cluster.peers().subList(0, 2), new ListState(disk, Map.of()));
    }
    fast.campaign();
    Await.until("the other group serves", () -> fast.status().serving());
    awaitLane(fast, fastPaths);
  }

  private static void awaitLane(ReplicatedLog<String> log, List<String> paths) {
    Await.until(
        "the group uses the lane",
        () -> {
          assertCommitted(log.propose(ANY_TERM, "first".getBytes(UTF_8)));
          return paths.getLast().equals(LANE);
        });
  }

  /** Returns whether the request has entries. */
  private static boolean recordPath(AppendEntriesRequestProto request, List<String> paths) {
    if (request.getEntriesCount() == 0) {
      return false;
    }
    boolean onLane =
        StackWalker.getInstance()
            .walk(frames ->
                frames.anyMatch(frame -> frame.getClassName().contains(".BlockedThreadReplacer")));
    return paths.add(onLane ? LANE : OTHER_CONNECTION);
  }

  private CompletableFuture<Proposal<String>> proposeSlow(int bytes, String expectedPath) {
    var write = cluster.log("n1").propose(ANY_TERM, new byte[bytes]);
    Await.until("the entry has arrived", () -> !slowPaths.isEmpty());
    assertEquals(List.of(expectedPath), slowPaths);
    return write;
  }

  private void awaitReply() throws IOException {
    var leader = division("n1");
    long end = leader.getRaftLog().getNextIndex();
    Await.until("n1 has the reply", () -> leader.getInfo().getFollowerNextIndices()[0] == end);
  }

  private void assertOnlyTheOtherGroupCommits(CompletableFuture<Proposal<String>> blocked) {
    fastPaths.clear();
    for (int i = 0; i < 3; i++) {
      assertCommitted(fast.propose(ANY_TERM, "other".getBytes(UTF_8)));
    }
    assertEquals(List.of(LANE, LANE, LANE), fastPaths);
    assertFalse(blocked.isDone());
    unblocked.complete(null);
    assertCommitted(blocked);
  }

  private static void assertCommitted(CompletableFuture<Proposal<String>> write) {
    assertInstanceOf(Proposal.Committed.class, Futures.get(write));
  }

  /** Holds a monitor on another thread, until the test unblocks it. */
  private void block(Object monitor) {
    var held = new CompletableFuture<Void>();
    Futures.runAsync(() -> {
      synchronized (monitor) {
        held.complete(null);
        unblocked.join();
      }
    });
    Futures.get(held);
  }

  private RaftServer.Division division(String node) throws IOException {
    return ((RatisGroup<?>) cluster.log(node)).log().division();
  }

  /** The log's thread takes this monitor before an fsync counts. */
  private Object durability(String node) throws IOException, ReflectiveOperationException {
    var field = GroupStorage.class.getDeclaredField("durability");
    field.setAccessible(true);
    return Objects.requireNonNull(field.get(RatisStateMachine.of(division(node)).storage()));
  }
}
