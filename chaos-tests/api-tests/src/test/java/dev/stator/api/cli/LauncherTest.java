package dev.stator.api.cli;

import dev.stator.testing.Checkout;
import dev.stator.testing.Slow;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The launcher's handling of locales, of memory and of the container image's commands. */
@Slow
class LauncherTest {
  @TempDir Path home;

  @ParameterizedTest
  @ValueSource(strings = {"", "LC_ALL=C", "LANG=xx_XX.UTF-8", "LANG=C.UTF-8 LC_TIME=xx_XX"})
  void argumentsVariablesAndOutputAreUtf8(String locale) throws IOException {
    new UserShell(home)
        .expect(
            locale + " STATOR_REGION=東京 stator local --data Zürich --check-config",
            "/Zürich ",
            "region = 東京");
  }

  @Test
  void rejectsTextThatWouldBeCorrupted() throws IOException {
    var shell = new UserShell(home);
    shell.expect("! stator local --check-config --data $(printf 'Z\\374rich')", "not valid UTF-8");
    shell.expect("! stator local --check-config --data 🎵", "above U+FFFF");
  }

  @Test
  void theImageListensOnAllInterfacesWithAnyLocalCommand() throws IOException {
    String variable = instruction("ENV (\\w+)=/data");
    String defaultCommand = instruction("CMD \\[(.*)]").replace(",", "");
    for (String command : List.of(defaultCommand, "-jar DynamoDBLocal.jar -sharedDb")) {
      new UserShell(home)
          .expect(
              "STATOR_HOST_NETWORK=false "
                  + variable
                  + "=$HOME/volume stator "
                  + command
                  + " --check-config",
              "host = 0.0.0.0",
              "port = 8000",
              "/volume ");
    }
  }

  @Test
  void theHeapFollowsTheMemorySettingAndJavaOptionsOverrideIt() throws IOException {
    var shell = new UserShell(home);
    String node = " stator storage-node --az A --control-plane 127.0.0.1:7100 --check-config";
    shell.expect(
        "echo 'memory = 8g' >conf; STATOR_MEMORY=" + node + " --config conf",
        "memory 8192 MiB, heap 2048 MiB",
        "block cache 4198 MiB");
    shell.expect(
        "STATOR_JAVA_OPTS='-Xmx4g -XX:-UseSerialGC -XX:+UseG1GC'" + node,
        "heap 4096 MiB, collector G1");
  }

  @Test
  void aConfigFileCanBeAPipe() throws IOException {
    new UserShell(home)
        .expect("echo 'port = 81' | stator local --config /dev/stdin --check-config", "port = 81");
  }

  private static String instruction(String regex) throws IOException {
    String dockerfile = Files.readString(Checkout.ROOT.resolve("deploy/docker/Dockerfile"));
    return Pattern.compile("(?m)^" + regex)
        .matcher(dockerfile)
        .results()
        .findFirst()
        .orElseThrow()
        .group(1);
  }
}
