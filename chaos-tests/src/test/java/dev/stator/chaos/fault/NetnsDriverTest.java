package dev.stator.chaos.fault;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.stator.chaos.ChaosRun;
import dev.stator.chaos.shell.Shell;
import dev.stator.testing.Prerequisites;
import dev.stator.testing.Soak;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/** Each fault is felt by real processes, and healed; nothing is left behind, even after a kill. */
@Soak
@Isolated("measures the effect of network and disk faults")
class NetnsDriverTest {
  @Test
  void everyFaultIsFeltAndHealed(@TempDir Path folder) throws IOException {
    needNamespaces();
    var finished = Shell.attempt(trial(folder), "");
    assertEquals(0, finished.exitCode(), finished.output());
  }

  @Test
  void diskFaultsTakeEffectAndOnlyExplainedExitsAreRestarted(@TempDir Path folder)
      throws IOException {
    needNamespaces();
    var finished =
        Shell.attempt(Stream.concat(trial(folder).stream(), Stream.of("disk")).toList(), "");
    Prerequisites.require(finished.exitCode() != ChaosRun.UNABLE, finished.output());
    assertEquals(0, finished.exitCode(), finished.output());
  }

  @Test
  void nothingIsLeftBehind() throws IOException {
    needNamespaces();
    var script = "ip netns add left-over && (sleep 612.5 &) && kill -KILL $$";
    Shell.attempt(NamespaceSandbox.enter(List.of("bash", "-c", script)), "");
    assertEquals(
        "",
        Shell.run("bash", "-c", "ip netns list | grep left-over; pgrep -f '^sleep 612.5' || true"));
  }

  private static List<String> trial(Path folder) {
    var java = ProcessHandle.current().info().command().orElseThrow();
    return NamespaceSandbox.enter(
        List.of(
            java,
            "-XX:+UseSerialGC",
            "-XX:TieredStopAtLevel=1",
            "-cp",
            System.getProperty("java.class.path"),
            NetnsTrial.class.getName(),
            folder.toString()));
  }

  static void needNamespaces() {
    var unable = NamespaceSandbox.unable();
    Prerequisites.require(unable.isEmpty(), unable);
  }
}
