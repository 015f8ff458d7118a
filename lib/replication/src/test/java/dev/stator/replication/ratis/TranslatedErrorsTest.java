package dev.stator.replication.ratis;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.runtime.diagnostics.SystemError;
import dev.stator.testing.Checkout;
import dev.stator.testing.Prerequisites;
import dev.stator.testing.Slow;
import dev.stator.testing.TestProcess;
import java.io.FileInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs under a German locale, in which the C library translates its error messages. */
@Slow
class TranslatedErrorsTest {
  private static final String GERMAN = "de_DE.UTF-8";

  @TempDir static Path locales;

  @BeforeAll
  static void compileLocale() {
    Prerequisites.require(
        Files.exists(Path.of("/usr/share/i18n/locales/de_DE"))
            && Files.exists(Path.of("/usr/share/locale/de/LC_MESSAGES/libc.mo")),
        "the packages locales and libc-l10n are not installed");
    run(command("localedef", "-i", "de_DE", "-f", "UTF-8", locales.resolve(GERMAN).toString()));
  }

  @Test
  void failoverDoesNotWaitForTheElectionTimeoutEvenWithoutTheLauncher(@TempDir Path directory) {
    var java =
        command(
            Path.of(System.getProperty("java.home"), "bin/java").toString(),
            "-XX:TieredStopAtLevel=1",
            "--enable-native-access=ALL-UNNAMED",
            "--class-path=" + System.getProperty("java.class.path"),
            GermanFailover.class.getName(),
            directory.toString());
    java.environment().put("LANG", GERMAN);
    run(java);
  }

  /** The JVM is a script that prints its character set and an error message of the C library. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "LANG=de_DE.UTF-8",
        "LC_ALL=de_DE.UTF-8 LC_CTYPE=C",
        "LANG=C.UTF-8 LC_MESSAGES=de_DE.UTF-8",
        "LANG=C.UTF-8 LANGUAGE=de",
        "LANGUAGE=de"
      })
  void theLauncherSelectsUntranslatedMessages(String variables, @TempDir Path home)
      throws IOException {
    Files.createDirectory(home.resolve("lib"));
    var launcher = Files.createDirectory(home.resolve("bin")).resolve("stator");
    Files.copy(Checkout.LAUNCHER, launcher);
    var java = Files.createDirectories(home.resolve("runtime/bin")).resolve("java");
    Files.writeString(java, "#!/bin/sh\nlocale charmap\ncat /dev/null/file || true\n");
    assertTrue(java.toFile().setExecutable(true));

    String output = run(command("sh", "-c", variables + " bash \"$0\" help", launcher.toString()));

    assertEquals("UTF-8\ncat: /dev/null/file: Not a directory", output.strip());
  }

  private static ProcessBuilder command(String... words) {
    var command = TestProcess.command(List.of(words));
    command.environment().keySet().removeIf(name -> name.matches("LANG.*|LC_.*"));
    command.environment().put("LOCPATH", locales + ":/usr/lib/locale");
    return command;
  }

  private static String run(ProcessBuilder command) {
    var result = TestProcess.run(command);
    assertEquals(0, result.exitCode(), result.output());
    return result.output();
  }

  static final class GermanFailover {
    private GermanFailover() {}

    @SuppressWarnings("JUnitMethodInvoked") // The locale can only be chosen for a new process.
    public static void main(String[] arguments) throws IOException {
      var missing = assertThrows(IOException.class, () -> new FileInputStream("/missing").close());
      assertTrue(missing.getMessage().contains("nicht gefunden"), missing.getMessage());
      assertTrue(SystemError.NO_SUCH_FILE.isCauseOf(missing));

      var test = new FailoverTest();
      test.directory = Path.of(arguments[0]);
      try {
        test.keepsItsTermUntilItCanWin();
      } finally {
        test.stop();
      }
      System.exit(0);
    }
  }
}
