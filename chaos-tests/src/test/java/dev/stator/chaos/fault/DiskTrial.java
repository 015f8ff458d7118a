package dev.stator.chaos.fault;

import static dev.stator.chaos.fault.NetnsTrial.expect;
import static dev.stator.chaos.fault.NetnsTrial.soon;

import dev.stator.chaos.ChaosRun;
import dev.stator.chaos.fault.disk.IoMode;
import dev.stator.chaos.shell.Shell;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;

/** Checks the disk faults and the supervisor on an {@link EchoProcess}, inside a sandbox. */
final class DiskTrial {
  private static final String ADDRESS = "10.77.0.21";
  private static final String EIO = "failed Input/output error";

  private DiskTrial() {}

  /** Returns an exit code of {@link ChaosRun}. */
  static int run(Program program, Path folder) throws IOException {
    try (var driver = new NetnsDriver(program, folder, Set.of(FaultKind.POWER_CUT), _ -> {})) {
      if (!driver.unable(FaultKind.POWER_CUT).isEmpty()) {
        System.out.println(driver.unable(FaultKind.POWER_CUT));
        return ChaosRun.UNABLE;
      }
      driver.start(new MemberSpec("n1", ADDRESS, List.of(ADDRESS, driver.data("n1"))));
      powerCut(driver);
      ioFaults(driver);
      supervisor(driver);
      driver.saveData(folder);
    }
    expect("the data is kept", Files.readString(folder.resolve("n1/synced")).equals("content"));
    var device = Files.getAttribute(NamespaceSandbox.SCRATCH, "unix:dev");
    soon("the loop devices are detached", () -> !backsLoopDevice((long) device));
    return ChaosRun.FINE;
  }

  private static void powerCut(NetnsDriver driver) throws IOException {
    answers("put synced", "done");
    answers("fsync synced", "done");
    answers("put unsynced", "done");
    driver.restart("n1");
    answers("get unsynced", "[content]");
    driver.cutPower(List.of("n1"));
    driver.restart("n1");
    answers("get synced", "[content]");
    answers("get unsynced", "[]");
  }

  private static void ioFaults(NetnsDriver driver) throws IOException {
    driver.setIo("n1", IoMode.FAIL_WRITE, 1);
    answers("put other", EIO);
    driver.setIo("n1", IoMode.FAIL_FSYNC, 1);
    answers("put other", "done");
    answers("fsync other", EIO);
    driver.setIo("n1", IoMode.FAIL_READ, 1);
    answers("get other", EIO);
    driver.setIo("n1", IoMode.SLOW, 600_000);
    answers("fsync other", "failed: Read timed out");
    driver.setIo("n1", IoMode.NORMAL, 0);
    answers("get synced", "[content]");
  }

  /** The first exit follows I/O errors, and the second follows no fault. */
  private static void supervisor(NetnsDriver driver) {
    var first = ProcessHandle.current().children().findAny().orElseThrow();
    var _ = EchoProcess.ask(ADDRESS, "exit 4");
    first.onExit().join();
    answers("get synced", "[content]");
    expect("an explained exit is not reported", driver.unexplainedExits().isEmpty());
    var _ = EchoProcess.ask(ADDRESS, "exit 4");
    soon("an unexplained exit is final", () -> !driver.alive("n1"));
    expect("it is reported", driver.unexplainedExits().equals(List.of("n1 exited with code 4")));
  }

  /** A tmpfs has the major number 0. */
  private static boolean backsLoopDevice(long tmpfs) {
    long minor = (tmpfs & 0xff) | (tmpfs >> 20 << 8);
    try {
      return Shell.run("losetup", "--noheadings", "--output", "BACK-MAJ:MIN")
          .lines()
          .anyMatch(line -> line.strip().equals("0:" + minor));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static void answers(String request, String answer) {
    soon(request + ": " + answer, () -> EchoProcess.ask(ADDRESS, request).equals(answer));
  }
}
