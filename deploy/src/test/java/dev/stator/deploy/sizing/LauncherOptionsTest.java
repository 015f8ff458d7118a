package dev.stator.deploy.sizing;

import static java.nio.charset.StandardCharsets.UTF_16;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.client.support.sizing.Machine;
import dev.stator.deploy.settings.Environment;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LauncherOptionsTest {
  private static final Machine MACHINE = new Machine(32_768, false, 8, 65_536);

  @TempDir Path directory;
  private final Map<String, String> variables =
      new HashMap<>(Map.of("STATOR_JDK_VERSION", "25.0.3"));

  @Test
  void theFlagOverridesTheVariableWhichOverridesTheFile() throws IOException {
    assertEquals("-Xmx2216m", options("router").getFirst());
    Files.writeString(
        directory.resolve("conf"), "memory = 9g\r\nport = 1\r\nMemory: \"320m\" # ok\r\n", UTF_16);
    assertEquals("-Xmx128m", options("router --config conf").getFirst());
    variables.put("STATOR_CONFIG", "conf");
    assertEquals("-Xmx128m", options("router").getFirst());
    variables.put("STATOR_MEMORY", "672Mi");
    assertEquals("-Xmx256m", options("router").getFirst());
    assertEquals("-Xmx384m", options("router --memory 9g --memory=1GiB").getFirst());
  }

  @ParameterizedTest
  @CsvSource({"--memory", "--memory much", "--memory 1m", "--config ~nobody/conf"})
  void leavesErrorsToTheServer(String flags) {
    assertEquals("-Xmx384m", options("router " + flags).getFirst());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          2g  | ''                                   | -Xmx512m -XX:+UseSerialGC -XX:NewSize=24m -XX:MaxNewSize=64m -Xms88m
          32g | ''                                   | -Xmx8192m -XX:+UseG1GC -XX:MaxGCPauseMillis=50 -Xms128m
          32g | -Xmx256m                             | -Xmx256m -XX:+UseSerialGC -XX:NewSize=24m -XX:MaxNewSize=64m -Xms88m
          2g  | -Xmx1g -XX:MaxHeapSize=96M           | -Xmx96m -XX:+UseSerialGC -XX:NewSize=24m -XX:MaxNewSize=24m -Xms48m
          2g  | -Xms1g                               | -Xmx1024m -XX:+UseSerialGC -XX:NewSize=24m -XX:MaxNewSize=128m -Xms152m
          2g  | -Xmx4g -XX:-UseSerialGC -XX:+UseG1GC | -Xmx4096m -Xms128m
          32g | -XX:+UseZGC                          | -Xmx8192m -Xms128m
          """)
  void avoidsConflictsWithTheUsersOptions(String memory, String overrides, String expected) {
    variables.put("STATOR_JAVA_OPTS", overrides);
    var options = options("storage-node --memory " + memory);
    assertEquals(
        List.of(expected.split(" ")),
        options.stream().filter(option -> option.matches("-Xm.*|.*(GC|NewSize).*")).toList());
  }

  @ParameterizedTest
  @CsvSource({
    "25, 32g, '', Parallel",
    "25-ea, 32g, '', Parallel",
    "25.0.1, 32g, '', Parallel",
    "25.0.2.1, 32g, '', Parallel",
    "25.0.2, 2g, '', Serial",
    "25.0.2, 2g, -Xmx4g, Parallel",
    "25.0.2, 2g, -XX:-UseSerialGC, Parallel",
    "25.0.3, 2g, -XX:-UseSerialGC, G1",
    "25.0.3, 32g, '', G1",
    "25.0.10, 32g, '', G1",
    "26, 32g, '', G1"
  })
  void g1NeedsAJdkWithTheFix(String jdk, String memory, String overrides, String collector) {
    variables.put("STATOR_JDK_VERSION", jdk);
    variables.put("STATOR_JAVA_OPTS", overrides);
    var options = options("storage-node --memory " + memory);
    assertEquals(
        List.of("-XX:+Use" + collector + "GC"),
        options.stream().filter(option -> option.matches("-XX:\\+Use.*GC")).toList());
  }

  @Test
  void onlySmallProcessesTrimTheNativeHeap() {
    String trim = "-XX:TrimNativeHeapInterval=10000";
    assertTrue(options("storage-node --memory 4g").contains(trim));
    assertFalse(options("storage-node --memory 5g").contains(trim));
  }

  @Test
  void onlyOpenServersOfOneMachineMapTheAotCacheAtAFixedAddress() {
    String fixed = "-XX:ArchiveRelocationMode=0";
    assertFalse(options("router").contains(fixed));
    variables.put("STATOR_PARENT_COMMAND", "cluster");
    assertTrue(options("router").contains(fixed));
    assertFalse(options("router --security-dir keys").contains(fixed));
  }

  @ParameterizedTest
  @CsvSource({
    "local --in-memory, false, false",
    "local --single-node=false --in-memory, false, false",
    "local --single-node, true, false",
    "local --single-node --in-memory --port 0, true, true",
    "local --single-node --in-memory --secure, true, false",
    "local --single-node --in-memory --security-dir keys, true, false",
    "router --single-node --in-memory, false, false"
  })
  void aSingleNodeStartsSmall(String commandLine, boolean small, boolean fixedAddress) {
    var options = options(commandLine);
    assertEquals(small, options.contains("-Xms72m"));
    // Encryption is several times slower without the optimizing compiler.
    assertEquals(
        small && !commandLine.contains("--secur"), options.contains("-XX:TieredStopAtLevel=1"));
    assertEquals(fixedAddress, options.contains("-XX:ArchiveRelocationMode=0"));
  }

  @ParameterizedTest
  @CsvSource({"small,4,3", "32g,8,4"})
  void arenasFollowTheCoresAndTheMemory(String memory, String malloc, int netty) {
    var words = words("storage-node --memory " + memory);
    assertEquals(malloc, words.getFirst());
    assertTrue(words.contains("-Dio.netty.allocator.numDirectArenas=" + netty), words::toString);
  }

  private List<String> options(String commandLine) {
    return words(commandLine).stream().skip(1).toList();
  }

  private List<String> words(String commandLine) {
    return LauncherOptions.of(
        List.of(commandLine.split(" ")), new Environment(variables, directory), MACHINE);
  }
}
