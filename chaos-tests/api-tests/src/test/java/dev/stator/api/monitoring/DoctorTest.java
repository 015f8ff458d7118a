package dev.stator.api.monitoring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.runtime.lifecycle.Closing;
import dev.stator.runtime.pki.IssueOptions;
import dev.stator.runtime.pki.SecurityDirectory;
import dev.stator.runtime.security.ProcessRole;
import dev.stator.testing.Await;
import dev.stator.testing.Slow;
import dev.stator.testing.Soak;
import dev.stator.testing.TestPorts;
import dev.stator.testing.TestProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code stator doctor} against real faults. */
@Slow
class DoctorTest {

  @TempDir Path temp;

  @Test
  void aMachineIsCheckedBeforeAnyServerRuns() throws IOException {
    var options = new IssueOptions(List.of("db.example.com"), Duration.ofDays(10), null);
    var keys = SecurityDirectory.create(temp.resolve("keys"), options, null);
    var other = SecurityDirectory.create(temp.resolve("other"));
    Files.setPosixFilePermissions(
        keys.of(ProcessRole.ROUTER).resolve("tls.key"),
        PosixFilePermissions.fromString("rw-r--r--"));
    Files.write(
        keys.of(ProcessRole.STORAGE_NODE).resolve("ca.crt"),
        Files.readAllBytes(other.caCertificate()));
    var file = Files.createFile(temp.resolve("file"));

    Doctor.run(
            "--data=" + temp.resolve("new"),
            "--data=" + file,
            "--security-dir=" + keys.path(),
            "--host=db.example.com,DB2")
        .assertHas(
            "\\w+ CLOCKS",
            "\\w+ FILES",
            "FAILURE DISKS .*file is not a directory",
            "FAILURE CERTIFICATES .*storage-node].* does not lead to a CA",
            "FAILURE CERTIFICATES .*router] The API certificate is not valid for db2,",
            "WARNING CERTIFICATES .*control-plane.* The tls certificate expires",
            "WARNING CERTIFICATES .* has access to .*router/tls.key");
    assertFalse(Files.exists(temp.resolve("new")));
  }

  @Test
  @Soak
  void mistakesGetAdvice() throws IOException {
    String nobody = "--control-plane=127.0.0.1:" + TestPorts.reserve();
    Doctor.run(nobody).assertHas("FAILURE REACHABILITY \\[] No control plane answers");
    Doctor.run("--local", "--security-dir=" + temp).assertHas("FAILURE CERTIFICATES .*tls.crt");
    var both = TestProcess.run(TestProcess.stator("doctor", "--local", nobody));
    assertEquals(2, both.exitCode(), both.output());
  }

  @Test
  @Soak
  void skewALowFileLimitOneZoneAndADeadNodeAreFound() throws IOException {
    String address = "127.0.0.1:" + TestPorts.reserve();
    String controlPlane = "--control-plane=" + address;
    try (var servers = new Closing()) {
      servers.add(
          TestProcess.start(
              server(
                  "c1",
                  "control-plane",
                  "--service-port=" + address.split(":", -1)[1],
                  "--raft-port=" + TestPorts.reserve(),
                  "--initial-zones=1")));
      servers.add(
          TestProcess.start(
              TestProcess.withClock(
                  "+3s", server("ahead", "storage-node", "--az=A", controlPlane))));
      var limited = server("limited", "storage-node", "--az=A", controlPlane);
      limited.command().addAll(0, List.of("bash", "-c", "ulimit -n 1000 && exec \"$@\"", "bash"));
      servers.add(TestProcess.start(limited));
      var victim =
          servers.add(TestProcess.start(server("victim", "storage-node", "--az=A", controlPlane)));
      servers.add(
          TestProcess.start(
              TestProcess.withClock(
                  "-20s", server("r1", "router", "--port=" + TestPorts.reserve(), controlPlane))));
      String victimAddress = victim.awaitOutput("services (\\S+), raft").group(1);

      Await.until(
          "the cluster has formed",
          () -> {
            var doctor = Doctor.run(controlPlane);
            return doctor.has("OK REACHABILITY .* All 5")
                && doctor.has("WARNING ZONES .* Storage nodes are in fewer than three zones");
          });
      var doctor = Doctor.run(controlPlane);
      assertEquals(1, doctor.exitCode());
      doctor.assertHas(
          "FAILURE CLOCKS \\[n\\d] The clock is [23]\\.\\d+ s ahead",
          "FAILURE CLOCKS \\[router .*] The clock is (19|20)\\.\\d+ s behind",
          "FAILURE FILES \\[n\\d] The open file limit is 1000");

      victim.kill();
      var text = TestProcess.run(TestProcess.stator("doctor", controlPlane));
      System.out.println(text.output());
      assertEquals(1, text.exitCode());
      assertEquals(
          1, AlertRule.find("FAIL +reachability +(.*)", text.output()).size(), text.output());
      assertTrue(text.output().contains("No response at " + victimAddress), text.output());
    }
  }

  private ProcessBuilder server(String name, String... arguments) {
    var command = TestProcess.stator(arguments);
    command.command().add("--data=" + temp.resolve(name));
    return command;
  }
}
