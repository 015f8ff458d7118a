package dev.stator.replication.transport;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.replication.Futures;
import dev.stator.replication.memory.TestMemory;
import dev.stator.runtime.lifecycle.Closing;
import dev.stator.runtime.net.HostResolver;
import dev.stator.runtime.security.Security;
import dev.stator.testing.Await;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The connections that calls to a slow, paused or dead peer need. The test sets the time. */
class ConnectionBoundTest {
  private static final int ECHO = 1;
  private static final int LATE = 2;
  private static final int BLOCKING = 3;
  private static final byte[] SMALL = {1, 2, 3};
  private static final byte[] LARGE = new byte[Lane.REQUEST_BYTES_MAX + 1];
  private static final String OK = "ok";
  private static final String TIMEOUT = "no reply in time";

  /** Makes the setup of a connection wait for a reply, as a TLS handshake does. */
  private static final ClusterCheck CLUSTER = new ClusterCheck(() -> "ours");

  private final Closing closing = new Closing();
  private final AtomicLong nowNanos = new AtomicLong();
  private final CompletableFuture<byte[]> unblocked = new CompletableFuture<>();
  private final AtomicInteger received = new AtomicInteger();
  private final CountingProxy proxy;
  private final PeerClient client;

  private interface Call {
    byte[] make(Runnable meanwhile) throws IOException;
  }

  ConnectionBoundTest() throws IOException {
    var memory = TestMemory.ample().receiving();
    var server = closing.add(PeerServer.start("127.0.0.1:0", CLUSTER.addTo(this::answer), memory));
    proxy = closing.add(new CountingProxy(server.address()));
    var sockets = new PeerSockets(Security.NONE, CLUSTER, HostResolver.SYSTEM);
    client = closing.add(new PeerClient(Duration.ofSeconds(5), sockets, nowNanos::get));
  }

  private CompletableFuture<byte[]> answer(int kind, byte[] request) {
    received.incrementAndGet();
    return switch (kind) {
      case LATE -> unblocked;
      case BLOCKING -> CompletableFuture.completedFuture(unblocked.join());
      default -> CompletableFuture.completedFuture(request);
    };
  }

  @AfterEach
  void close() {
    unblocked.complete(SMALL);
    closing.close();
  }

  /** Returns once all calls wait. An outcome is {@link #OK} or the failure's message. */
  private List<CompletableFuture<String>> start(int count, Call call) {
    Set<Integer> begun = ConcurrentHashMap.newKeySet();
    var outcomes =
        IntStream.range(0, count).mapToObj(i -> start(_ -> call.make(() -> begun.add(i)))).toList();
    Await.until(
        "the calls have begun",
        () -> {
          client.sweep();
          return begun.size() == count;
        });
    return outcomes;
  }

  private static CompletableFuture<String> start(Call call) {
    var outcome = new CompletableFuture<String>();
    Thread.startVirtualThread(() -> {
      try {
        var _ = call.make(() -> {});
        outcome.complete(OK);
      } catch (IOException e) {
        outcome.complete(e.getMessage());
      }
    });
    return outcome;
  }

  private Call call(int kind, byte[] request) {
    return meanwhile -> client.call(proxy.address(), kind, request, meanwhile);
  }

  private Call bulk(int kind, byte[] request) {
    return meanwhile -> client.callBulk(proxy.address(), kind, request, meanwhile);
  }

  private void assertEchoes(byte[] request) {
    assertEquals(OK, Futures.get(start(call(ECHO, request))));
  }

  private static void assertAll(String expected, List<CompletableFuture<String>> outcomes) {
    outcomes.forEach(each -> assertEquals(expected, Futures.get(each)));
  }

  private void awaitReceived(int count) {
    Await.until(count + " requests have arrived", () -> received.get() == count);
  }

  private void awaitAccepted(int count) {
    Await.until(count + " connections are accepted", () -> proxy.accepted() == count);
  }

  private void advance(long millis) {
    nowNanos.addAndGet(Duration.ofMillis(millis).toNanos());
    client.sweep();
  }

  private Lane appendLane() {
    return LaneCall.open(client, proxy.address());
  }

  @Test
  void blockedCallsOfManyGroupsShareOneConnectionAndDelayNoOther() {
    var blocked = start(300, call(BLOCKING, SMALL));
    awaitReceived(300);
    assertEchoes(SMALL);
    unblocked.complete(SMALL);
    assertAll(OK, blocked);
    assertEquals(1, proxy.accepted());
  }

  @Test
  void slowAppendsUseFewConnectionsAndDelayNoHeartbeat() {
    var large = start(50, bulk(LATE, LARGE));
    awaitReceived(ConnectionPool.CONNECTIONS_MAX);
    var small = start(Lane.CALLS_MAX + 100, bulk(LATE, SMALL));
    assertEchoes(SMALL);
    unblocked.complete(SMALL);
    assertAll(OK, large);
    assertAll(OK, small);
    assertEquals(1 + ConnectionPool.CONNECTIONS_MAX, proxy.accepted());
  }

  @Test
  void callsToAPausedPeerShareOneSetupForTheLaneAndOneForThePool() {
    proxy.pause();
    var small = start(100, call(ECHO, SMALL));
    var large = start(100, call(ECHO, LARGE));
    awaitAccepted(2);
    client.lanes().open(proxy.address());
    awaitAccepted(3);
    proxy.resume();
    assertAll(OK, small);
    assertAll(OK, large);
    assertTrue(proxy.accepted() <= 2 + ConnectionPool.CONNECTIONS_MAX);
  }

  @Test
  void aTimeoutClosesNoOtherConnectionOfThePool() {
    var late = start(1, call(LATE, LARGE));
    awaitReceived(1);
    assertEchoes(LARGE);
    advance(6_000);
    assertAll(TIMEOUT, late);
    assertEchoes(LARGE);
    assertEquals(2, proxy.accepted());
  }

  @Test
  void aTimeoutLeavesTheLaneOpenAndItsLateReplyIsDropped() {
    var lane = appendLane();
    var late = LaneCall.start(lane, LATE, SMALL);
    advance(6_000);
    assertTrue(late.failure().contains(TIMEOUT));
    unblocked.complete(new byte[] {9});
    assertArrayEquals(SMALL, LaneCall.start(lane, ECHO, SMALL).reply());
    assertSame(lane, appendLane());
    assertEquals(1, proxy.accepted());
  }

  @Test
  void aPauseCostsOneConnectionForEachTimeoutAndTheLaneSurvivesIt() {
    var lane = appendLane();
    proxy.pause();
    for (int second = 0; second < 30; second++) {
      for (int group = 0; group < 24; group++) {
        var _ = lane.call(ECHO, SMALL, new LaneCall());
      }
      advance(1_000);
    }
    Await.until("the lane has been checked", () -> proxy.accepted() > 1);
    assertFalse(lane.hasEnded());
    assertTrue(proxy.accepted() <= 1 + 30 / 5, "connections: " + proxy.accepted());
  }

  @Test
  void aLaneThatAnswersBeforeTheNewConnectionIsKeptAndTheNextCheckBeginsLater() {
    var lanes = new ArrayDeque<Lane>(List.of(appendLane()));
    for (int i = 0; i < 2; i++) {
      lanes.add(LaneCall.open(closing.add(new PeerClient(Duration.ofHours(1))), proxy.address()));
    }
    var setups = new ArrayDeque<Runnable>();
    // With this timeout, the connector acts before the one in the client.
    long timeoutNanos = Duration.ofSeconds(1).toNanos();
    var connector =
        new LaneConnector(lanes::remove, setups::add, nowNanos::get, timeoutNanos, () -> {});
    var opening = connector.connect();
    setups.remove().run();
    var lane = opening.join();

    for (long silenceMillis : new long[] {100, 200}) {
      proxy.pause();
      long replies = lane.replies();
      var _ = LaneCall.start(lane, ECHO, SMALL);
      advance(250);
      advance(silenceMillis);
      connector.sweep();
      assertEquals(0, setups.size());
      advance(1);
      connector.sweep();
      connector.sweep();
      assertEquals(1, setups.size());

      proxy.resume();
      Await.until("the call and the probe are answered", () -> lane.replies() == replies + 2);
      var unneeded = lanes.element();
      setups.remove().run();
      assertTrue(unneeded.hasEnded());
      assertSame(lane, connector.current());
    }
  }

  @Test
  void aDeadLaneAndThePoolAreReplacedWithinASecond() {
    assertEchoes(SMALL);
    assertEchoes(LARGE);
    var lane = appendLane();
    proxy.dropOpenConnections();
    var append = LaneCall.start(lane, ECHO, SMALL);
    advance(250);
    advance(550);
    assertTrue(append.failure().contains("the lane has ended"));
    assertArrayEquals(SMALL, LaneCall.start(appendLane(), ECHO, SMALL).reply());
    assertEchoes(LARGE);
  }

  @Test
  void aBlockingCallOnADeadLaneIsRepeatedOnTheNewOne() {
    assertEchoes(SMALL);
    proxy.dropOpenConnections();
    long extraNanos = Duration.ofDays(1).toNanos();
    var vote = start(meanwhile -> client.call(proxy.address(), ECHO, SMALL, extraNanos, meanwhile));
    Await.until(
        "a new connection is opened",
        () -> {
          advance(proxy.accepted() == 1 ? 10 : 0);
          return proxy.accepted() > 1;
        });
    assertEquals(OK, Futures.get(vote));
  }

  @Test
  void aSilentLaneToAnUnreachablePeerIsClosed() throws IOException {
    var lane = appendLane();
    proxy.dropOpenConnections();
    proxy.refuseNewConnections();
    var append = LaneCall.start(lane, ECHO, SMALL);
    advance(250);
    advance(550);
    assertTrue(append.failure().contains("the lane has ended"));
  }

  @Test
  void aLaneIsClosedIfThePeerNeverAnswersARequestThatItHasRead() {
    var lane = appendLane();
    var _ = LaneCall.start(lane, LATE, SMALL);
    advance(6_000);
    Await.until("the probe is answered", () -> lane.replies() == 1);
    advance(40_000);
    assertArrayEquals(SMALL, LaneCall.start(lane, ECHO, SMALL).reply());
    advance(21_000);
    assertTrue(lane.hasEnded());
  }

  @Test
  void callsThatHaveTimedOutCannotFillALane() {
    var late = start(Lane.IGNORED_CALLS_MAX, call(LATE, SMALL));
    awaitReceived(Lane.IGNORED_CALLS_MAX);
    assertEchoes(SMALL);
    advance(6_000);
    assertAll(TIMEOUT, late);
    Await.until("the lane is closed", () -> proxy.ended() == 1);
    assertEchoes(SMALL);
  }
}
