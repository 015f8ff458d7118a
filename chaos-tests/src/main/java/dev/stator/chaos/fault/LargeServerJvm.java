package dev.stator.chaos.fault;

import dev.stator.chaos.shell.Shell;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;

/** Gives storage nodes and routers the JVM options that the launcher chooses on a large machine. */
public final class LargeServerJvm {
  private LargeServerJvm() {}

  public static Program program() throws IOException {
    var small = Program.stator();
    var prefixes = new HashMap<String, List<String>>();
    for (var role : List.of("storage-node", "router", "server")) {
      var options = new ArrayList<>(launcherOptions(small.prefix().getFirst(), role));
      // The servers share one machine. A small heap is also collected more often.
      options.addAll(List.of("-Xmx512m", "-Xss512k"));
      // Compiling the trained methods in advance would take most of a short run.
      options.add("-XX:-AOTReplayTraining");
      prefixes.put(role, Program.prefixWith(options));
    }
    return new Program(small.prefix(), prefixes, small.diskBytes());
  }

  /**
   * Checks the settings that each server has read from its JVM and logged, and describes them.
   *
   * @throws IllegalStateException if a server has other settings
   */
  public static String verify(Topology topology, Path logs) throws IOException {
    boolean g1IsSafe = Runtime.version().compareTo(Runtime.Version.parse("25.0.3")) >= 0;
    String collector = g1IsSafe ? "collector G1" : "collector Parallel";
    String modes = "compact object headers off, optimizing compiler on, inlining depth 15";
    var members = new ArrayList<>(topology.storageNames());
    members.addAll(topology.routerNames());
    for (var member : members) {
      String log = Files.readString(logs.resolve(member + ".log"), StandardCharsets.ISO_8859_1);
      if (!log.contains(collector) || !log.contains(modes)) {
        throw new IllegalStateException(member + " does not run with " + collector + ", " + modes);
      }
    }
    return members + " run with " + collector + ", " + modes;
  }

  private static List<String> launcherOptions(String java, String role) throws IOException {
    String output =
        Shell.run(
            java,
            "-XX:ActiveProcessorCount=16",
            "-XX:+UseSerialGC",
            "-XX:TieredStopAtLevel=1",
            "-XX:-UsePerfData",
            "-cp",
            Program.distribution().resolve("lib") + "/*",
            "dev.stator.deploy.sizing.LauncherOptions",
            role,
            "--memory=32g");
    var words = List.of(output.lines().toList().getLast().split(" "));
    return words.subList(1, words.size()); // The first word is the number of malloc arenas.
  }
}
