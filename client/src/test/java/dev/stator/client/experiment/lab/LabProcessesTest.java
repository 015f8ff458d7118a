package dev.stator.client.experiment.lab;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.client.experiment.lab.LabProcesses.State;
import dev.stator.client.support.cluster.IdleProcesses;
import dev.stator.client.support.cluster.ServerProcess;
import dev.stator.client.support.cluster.ServerRole;
import dev.stator.testing.Await;
import dev.stator.testing.Prerequisites;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LabProcessesTest {
  @TempDir Path folder;

  private final EventLog events = new EventLog();
  private IdleProcesses cluster;
  private ServerProcess n1;
  private LabProcesses lab;

  @BeforeEach
  void start() {
    cluster = new IdleProcesses(folder);
    cluster.start(ServerRole.CONTROL_PLANE, 1, null);
    n1 = cluster.start(ServerRole.STORAGE_NODE, 1, "A");
    cluster.start(ServerRole.STORAGE_NODE, 2, "B");
    cluster.start(ServerRole.ROUTER, 1, "A");
    cluster.start(ServerRole.ROUTER, 2, "B");
    lab = new LabProcesses(cluster::all, events);
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  @Test
  void acceptsOnlyTheIdsOfItsOwnProcesses() {
    for (String target :
        List.of(
            "'process':'" + n1.pid() + "'",
            "'process':" + n1.pid(),
            "'process':'" + n1.serviceAddress() + "'",
            "'process':'n9'",
            "'process':'n1','pid':" + n1.pid(),
            "'process':'n1','zone':'A'",
            "'zone':'D'",
            "'zone':null")) {
      var refusal = assertThrows(LabException.class, () -> apply("r1", "kill", target), target);
      assertEquals(400, refusal.status());
    }
    assertTrue(cluster.all().stream().allMatch(ServerProcess::isAlive));
    assertEquals(List.of(), events.all());
  }

  @Test
  void aZoneIncludesItsRoutersExceptTheOneThatServesTheConsole() {
    apply("r1", "kill", "'zone':'A'");
    apply("r1", "pause", "'zone':'B'");

    assertEquals("[RUNNING, KILLED, PAUSED, RUNNING, PAUSED]", states());
    assertFalse(n1.isAlive());
    assertEquals(
        List.of("Killed zone A: n1.", "Paused zone B: n2, r2."),
        events.all().stream().map(EventLog.Event::text).toList());
  }

  @Test
  void oneRouterAlwaysKeepsRunning() {
    for (String action : List.of("kill", "pause", "restart")) {
      assertThrows(LabException.class, () -> apply("r1", action, "'process':'r1'"));
    }
    apply("r1", "kill", "'process':'r2'");
    // r2 may have sent this request just before it was killed.
    assertThrows(LabException.class, () -> apply("r2", "kill", "'process':'r1'"));

    assertEquals("[RUNNING, RUNNING, RUNNING, RUNNING, KILLED]", states());
  }

  @Test
  void restartsAPausedProcess() {
    long pid = n1.pid();
    apply("r1", "pause", "'process':'n1'");

    apply("r1", "restart", "'process':'n1'");

    Await.until("n1 starts", () -> lab.state(n1) == State.STARTING);
    assertNotEquals(pid, n1.pid());
    lab.checkReadiness(_ -> true);
    assertEquals(State.RUNNING, lab.state(n1));
  }

  @Test
  void reportsAndStartsAProcessThatExited() {
    Prerequisites.processList();
    ProcessHandle.of(n1.pid()).orElseThrow().destroyForcibly();
    Await.until("the exit is noticed", () -> lab.state(n1) == State.EXITED);
    assertThrows(LabException.class, () -> apply("r1", "pause", "'process':'n1'"));

    apply("r1", "start", "'zone':'A'");

    assertEquals("[RUNNING, STARTING, RUNNING, RUNNING, RUNNING]", states());
  }

  private void apply(String router, String action, String target) {
    lab.apply(Requests.from(router, "{'action':'" + action + "'," + target + "}"));
  }

  private String states() {
    return cluster.all().stream().map(lab::state).toList().toString();
  }
}
