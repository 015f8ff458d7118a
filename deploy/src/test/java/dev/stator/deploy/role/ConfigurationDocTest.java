package dev.stator.deploy.role;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.testing.Checkout;
import java.io.IOException;
import java.nio.file.Files;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Keeps docs/reference/configuration.md and the help in step with the declared settings. */
class ConfigurationDocTest extends RoleFixture {
  private static final Pattern ROW =
      Pattern.compile("(?m)^\\| `([a-z-]+)`( †)? \\| ([^|]+) \\| (?:`([^`]+)` \\|)?");

  @Test
  void theManualListsEverySettingWithItsRolesAndDefault() throws IOException {
    String manual = Files.readString(Checkout.ROOT.resolve("docs/reference/configuration.md"));
    for (var role : roles()) {
      String command = role.schema().command();
      var declared =
          role.schema().settings().stream()
              .map(setting -> summary(setting.name(), setting.inherited(), setting.defaultText()));
      if (command.equals("server")) {
        // The rows of its roles apply too.
        for (String setting : declared.toList()) {
          assertTrue(
              ROW.matcher(manual)
                  .results()
                  .anyMatch(row ->
                      setting.equals(summary(row.group(1), row.group(2) != null, row.group(4)))),
              setting);
        }
        continue;
      }
      var documented =
          ROW.matcher(manual)
              .results()
              .filter(row -> row.group(3).equals("all") || row.group(3).contains(command))
              .map(row -> summary(row.group(1), row.group(2) != null, row.group(4)));
      assertEquals(declared.sorted().toList(), documented.sorted().toList(), command);
    }
  }

  @Test
  void theHelpListsEveryVisibleSettingEvenAfterAnInvalidFlag() {
    for (var role : roles()) {
      var help = run(role.schema().command() + " --unknown --help");
      assertEquals(0, help.exitCode());
      role.schema()
          .settings()
          .forEach(setting ->
              assertEquals(!setting.hidden(), help.out().contains(setting.flag()), setting.flag()));
    }
  }

  @Test
  void plantedBugsAreNotAdvertised() {
    assertFalse(run("storage-node --help").out().contains("planted"));
    var error = check(NODE + " --unknown");
    assertTrue(error.err().contains("--replaces"), error.err());
    assertFalse(error.err().contains("planted"), error.err());
  }

  private static String summary(String name, boolean inherited, String defaultText) {
    return name + "=" + defaultText + (inherited ? " (inherited)" : "");
  }
}
