package dev.stator.client.experiment.lab;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.stator.client.CommandFailure;
import dev.stator.client.experiment.fault.IoFaultKind;
import dev.stator.client.support.cluster.IdleProcesses;
import dev.stator.client.support.cluster.ServerProcess;
import dev.stator.client.support.cluster.ServerRole;
import dev.stator.runtime.lab.FaultFile;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class IoFaultsTest {
  private static final long BLOCKED = Long.MAX_VALUE;

  @TempDir Path folder;
  private final EventLog events = new EventLog();
  private IdleProcesses cluster;
  private ServerProcess n1;
  private ServerProcess n2;
  private ServerProcess r1;
  private IoFaults faults;
  private IoFaultRequests requests;

  @BeforeEach
  void startProcesses() {
    cluster = new IdleProcesses(folder);
    n1 = cluster.start(ServerRole.STORAGE_NODE, 1, "A");
    n2 = cluster.start(ServerRole.STORAGE_NODE, 2, "B");
    r1 = cluster.start(ServerRole.ROUTER, 1, "A");
    faults = new IoFaults(cluster::all);
    requests = new IoFaultRequests(faults, new LabProcesses(cluster::all, events), events);
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  private void start(String members) {
    requests.start(Requests.from("r1", "{" + members + "}"));
  }

  private static Map<Integer, Long> links(ServerProcess process) throws IOException {
    return process.faultFile().read().linkMillis();
  }

  @Test
  void aLinkFaultAppliesAtBothEndsAndOutlastsAnOverlappingOne() throws IOException {
    start("'kind':'cut-link','zone':'A'");
    start("'kind':'slow-link','process':'n1','peer':'r1','delayMillis':30");
    var added = cluster.start(ServerRole.STORAGE_NODE, 3, "C");
    faults.publish();
    for (var other : List.of(n2, r1, added)) {
      assertEquals(Map.of(n1.servicePort(), BLOCKED, n1.raftPort(), BLOCKED), links(other));
      assertEquals(BLOCKED, links(n1).get(other.servicePort()));
    }

    requests.end(Requests.from("r1", "{'id':1}"));
    assertEquals(Map.of(), links(n2));
    assertEquals(Map.of(r1.servicePort(), 30L), links(n1));
    assertEquals(
        "Ended: cut link between n1 and the other servers.", events.all().getLast().text());
  }

  @Test
  void aServerMustConfirmItsDiskFault() throws Exception {
    faults.add(IoFaultKind.STALL_DISK, List.of(n1, r1), List.of(), Duration.ZERO);
    assertEquals(new FaultFile.Delays(BLOCKED, Map.of()), n1.faultFile().read());
    assertEquals(FaultFile.Delays.NONE, r1.faultFile().read());
    assertThrows(CommandFailure.class, () -> faults.awaitApplied(_ -> true, Duration.ZERO));
    n1.faultFile().confirmation().write(n1.faultFile().read());
    faults.awaitApplied(_ -> true, Duration.ZERO);
  }

  @Test
  void refusesInvalidFaults() {
    for (String members :
        List.of(
            "'kind':'cut-link','process':'r1'",
            "'kind':'cut-link','process':'n1','peer':'n1'",
            "'kind':'cut-link','process':'n1','peer':'n9'",
            "'kind':'stall-disk','process':'n1','delayMillis':5",
            "'kind':'slow-disk','process':'n1','delayMillis':0",
            "'kind':'slow-disk','zone':'C'")) {
      assertThrows(LabException.class, () -> start(members), members);
    }
    assertThrows(LabException.class, () -> requests.end(Requests.from("r1", "{'id':1}")));
    assertEquals(List.of(), faults.active());
  }
}
