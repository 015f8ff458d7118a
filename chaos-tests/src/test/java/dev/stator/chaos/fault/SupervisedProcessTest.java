package dev.stator.chaos.fault;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.stator.testing.Await;
import dev.stator.testing.Prerequisites;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SupervisedProcessTest {
  @TempDir Path folder;

  @Test
  void aKillIsNotReported() throws IOException {
    var process = supervised(false, "sleep", "600");
    process.start();
    process.kill();
    assertEquals(List.of(), process.unexplainedExits());
  }

  @Test
  void anExitJustBeforeAKillIsReported() throws IOException {
    assertEquals(List.of("n1 exited with code 4"), exitAndKill(false));
  }

  @Test
  void anExitJustBeforeAKillIsNotReportedIfAFaultExplainsIt() throws IOException {
    assertEquals(List.of(), exitAndKill(true));
  }

  private List<String> exitAndKill(boolean affected) throws IOException {
    Prerequisites.processList();
    var pid = Files.createFile(folder.resolve("pid"));
    var process = supervised(affected, "sh", "-c", "echo $$ >\"$0\"; exit 4", pid.toString());
    synchronized (process) { // so that the supervising thread cannot see the exit first
      process.start();
      Await.until("the process exits", () -> hasExited(Files.readString(pid).strip()));
      process.kill();
    }
    return process.unexplainedExits();
  }

  private static boolean hasExited(String pid) {
    return !pid.isEmpty() && ProcessHandle.of(Long.parseLong(pid)).isEmpty();
  }

  private static SupervisedProcess supervised(boolean affected, String... command) {
    return new SupervisedProcess("n1", new ProcessBuilder(command), () -> () -> affected, _ -> {});
  }
}
