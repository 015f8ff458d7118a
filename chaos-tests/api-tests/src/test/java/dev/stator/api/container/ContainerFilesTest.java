package dev.stator.api.container;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.testing.Checkout;
import dev.stator.testing.Prerequisites;
import dev.stator.testing.Slow;
import dev.stator.testing.TestProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks the Compose files and their configuration without starting anything. */
@Slow
class ContainerFilesTest {
  @ParameterizedTest
  @ValueSource(strings = {"local.yaml", "cluster.yaml", "three-zones.yaml"})
  void servicesUseThisReleaseExistingFilesAndLoopbackPorts(String file) throws IOException {
    var services = ComposeService.render(file, Map.of());
    assertEquals(1, services.stream().filter(each -> each.definition().has("build")).count());
    for (var service : services) {
      var definition = service.definition();
      String image = definition.get("image").asText();
      if (service.isStator()) {
        assertEquals("stator:" + version(), image);
        assertTrue(definition.path("read_only").asBoolean(), service.name());
      }
      assertTrue(image.matches(".*:v?\\d+\\.\\d+\\.\\d+.*"), image);
      for (var port : definition.path("ports")) {
        assertEquals("127.0.0.1", port.path("host_ip").asText(), service.name());
      }
      for (var mount : definition.path("volumes")) {
        if (mount.get("type").asText().equals("bind")) {
          assertTrue(Files.exists(Path.of(mount.get("source").asText())), mount.toString());
        }
      }
    }
  }

  @Test
  void theImageIsLabelledWithThisRelease() throws IOException {
    assertEquals(version(), Image.argument("VERSION"));
  }

  @Test
  void theBuildContextNamesEveryModuleWithoutWildcards() throws IOException {
    var admitted =
        Files.readAllLines(Checkout.ROOT.resolve(".dockerignore")).stream()
            .filter(line -> line.startsWith("!"))
            .map(line -> line.substring(1))
            .toList();
    for (String path : admitted) {
      assertTrue(Files.exists(Checkout.ROOT.resolve(path)), path + " is not a literal path");
    }
    var pom = Files.readString(Checkout.ROOT.resolve("pom.xml"));
    for (var module : Pattern.compile("<module>(.*?)<").matcher(pom).results().toList()) {
      assertTrue(admitted.contains(module.group(1) + "/pom.xml"), module.group(1));
    }
    var build = Files.readString(Checkout.ROOT.resolve("build"));
    var server = Pattern.compile("server_modules=\\((.*)\\)").matcher(build);
    assertTrue(server.find());
    for (String module : server.group(1).split(" ")) {
      assertTrue(admitted.contains(module + "/src/main"), module);
    }
  }

  @Test
  void haproxyAcceptsItsConfiguration() {
    expectSuccess("haproxy", "-c", "-f", ComposeService.DIRECTORY.resolve("haproxy.cfg"));
  }

  @Test
  void prometheusAcceptsItsConfigurationAndRules(@TempDir Path directory) throws IOException {
    var config =
        Files.readString(ComposeService.DIRECTORY.resolve("prometheus.yml"))
            .replace("/etc/prometheus", Checkout.ROOT.resolve("deploy/monitoring").toString());
    var file = Files.writeString(directory.resolve("prometheus.yml"), config);
    var output = expectSuccess("promtool", "check", "config", file);
    assertTrue(output.contains("rules found"), output);
  }

  private static String expectSuccess(String program, String first, String second, Path file) {
    var command =
        List.of(Prerequisites.program(program).toString(), first, second, file.toString());
    var result = TestProcess.run(TestProcess.command(command));
    assertEquals(0, result.exitCode(), result.output());
    return result.output();
  }

  private static String version() throws IOException {
    var pom = Files.readString(Checkout.ROOT.resolve("pom.xml"));
    return Pattern.compile("<version>(.*?)<")
        .matcher(pom)
        .results()
        .findFirst()
        .orElseThrow()
        .group(1);
  }
}
