package dev.stator.router.request.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.router.request.http.ClientConnection.Phase;
import dev.stator.router.support.admission.RouterAdmission;
import dev.stator.runtime.diagnostics.MachineFacts;
import dev.stator.runtime.memory.MemoryAccount;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class ClientConnectionsTest {
  private final MemoryAccount account = new MemoryAccount(100 << 20);
  private final List<String> closed = new ArrayList<>();
  private long nowNanos;
  private final ClientConnections connections =
      new ClientConnections(
          new HttpLimits(2, Duration.ofSeconds(300), Duration.ofSeconds(20), 1_000, Duration.ZERO),
          account,
          RouterAdmission.ofProcess(),
          () -> nowNanos);

  private ClientConnection open(String name) {
    return connections.opened(() -> closed.add(name));
  }

  private void pass(int seconds) {
    nowNanos += TimeUnit.SECONDS.toNanos(seconds);
    connections.enforceDeadlines();
  }

  @Test
  void headersHaveOneDeadlineAndIdleConnectionsALongerOne() {
    var trickling = open("trickling");
    open("idle");
    for (int i = 0; i < 3; i++) {
      assertEquals(List.of(), closed);
      trickling.received(1);
      pass(8);
    }
    assertEquals(List.of("trickling"), closed);
    pass(300);
    assertEquals(List.of("trickling", "idle"), closed);
  }

  @Test
  void aTransferMustKeepTheMinimumRateAndNotPause() {
    var steady = open("steady");
    var slow = open("slow");
    steady.enter(Phase.RESPONSE);
    slow.enter(Phase.BODY);
    for (int i = 0; i < 100; i++) {
      steady.progress(100_000);
      slow.received(500);
      pass(1);
    }
    assertEquals(List.of("slow"), closed);
    pass(20);
    assertEquals(List.of("slow", "steady"), closed);
  }

  @Test
  void aSlowUploadKeepsOnlyTheMemoryForWhatHasArrived() {
    var connection = open("slow");
    var memory = connection.beginRequest();
    connection.enter(Phase.BODY);
    memory.reserveAhead(48 << 20);
    memory.use(10_000);
    pass(2);
    assertEquals(48 << 20, account.usedBytes(), "the router is the slow side");
    connection.awaitingClient();
    pass(2);
    assertEquals(10_000, account.usedBytes());
  }

  @Test
  void closingAfterAResponseLeavesLaterConnectionsAlone() {
    var earlier = connections.opened(() -> {});
    connections.closeAfterResponse();
    assertFalse(earlier.keepsAlive());
    assertTrue(connections.opened(() -> {}).keepsAlive());
  }

  @Test
  void aDrainWaitsLongerForTheFirstRequestOfAConnection() {
    var used = open("used");
    used.beginRequest();
    used.endRequest();
    open("new");
    pass(1);
    connections.closeIdle(Duration.ofMillis(250));
    assertEquals(List.of("used"), closed);
    pass(3);
    connections.closeIdle(Duration.ofMillis(250));
    assertEquals(List.of("used", "new"), closed);
  }

  @Test
  void atTheLimitAnIdleConnectionMakesRoomAndBusyOnesDoNot() {
    open("busy").beginRequest();
    open("idle");
    pass(5);
    var replacement = open("replacement");
    replacement.beginRequest();
    assertFalse(replacement.isExcess());
    assertTrue(open("excess").isExcess());
    pass(1_000);
    assertEquals(List.of("idle", "excess"), closed);
  }

  @Test
  void aConnectionThatIsUsedAfterTheSearchForIdleOnesIsNotEvicted() {
    open("idlest");
    pass(1);
    var reused = open("reused");
    pass(5);
    open("replacement");
    reused.beginRequest();

    assertTrue(open("excess").isExcess());
    assertEquals(List.of("idlest"), closed);
  }

  @Test
  void theLimitAllowsForTheFilesOfTheRestOfTheProcess() {
    var pool =
        new ClientConnections(
            HttpLimits.forHeap(384 << 20),
            new MemoryAccount(1 << 20),
            RouterAdmission.ofProcess(),
            () -> 0);
    pool.fitTo(new MachineFacts("", 900, 1_024));
    for (int i = 1; i <= 62; i++) {
      assertFalse(pool.opened(() -> {}).isExcess());
      pool.fitTo(new MachineFacts("", 900 + i, 1_024));
    }
    assertTrue(pool.opened(() -> {}).isExcess());
    assertEquals(62 + 15, pool.socketsMax());
    pool.fitTo(new MachineFacts("", 500, 1_024));
    assertFalse(pool.opened(() -> {}).isExcess());
  }

  @Test
  void noHandshakeIsComputedForAClientThatHasLeft() throws IOException {
    open("waiting").awaitHandshake();

    var left = open("left");
    left.setCloseChecks(() -> false, () -> true);
    assertThrows(IOException.class, left::awaitHandshake);
  }
}
