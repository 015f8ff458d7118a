package dev.stator.deploy.role;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.deploy.settings.Environment;
import dev.stator.deploy.settings.Settings;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StartupSettingsTest extends RoleFixture {
  @Test
  void repeatedAssignmentsAddUp() {
    String value =
        check("control-plane --set balancer.paused=on --set=capacity.partition-read-units=5")
            .value("set");
    assertTrue(
        value.contains("balancer.paused=") && value.contains("capacity.partition-read-units=5"),
        value);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          --lag none                                    |                     |
          --strict                                      | true                | true
          --strict --lag real                           | true                | true
          --strict-rules=capacity,stale-reads           | stale-reads,capacity | true
          --strict-rules=retries,stale-reads --lag none | retries             |
          --strict --strict-rules=expiry                | expiry              |
          --strict=false --strict-rules=expiry          |                     |
          """)
  void strictRulesAndTheirCapacitySetting(String flags, String rules, String enforce) {
    var environment = new Environment(variables, directory);
    var schema = new LocalRole(environment).schema();
    var values =
        LocalRole.startupValues(
            Settings.read(schema, List.of(flags.split(" ")), environment, _ -> {}));
    assertEquals(rules, values.get("strict"));
    assertEquals(enforce, values.get("capacity.enforce"));
    assertEquals(rules != null, values.containsKey("lab"));
  }

  @Test
  void anUnknownStrictRuleStopsTheStart() {
    check("control-plane --strict-rules no-lag").assertMessage(2, "has no rule 'no-lag'");
  }

  @Test
  void anInvalidAssignmentStopsTheStart() {
    check("local --set capacity.enforce=maybe")
        .assertMessage(2, "capacity.enforce must be true or false");
    check("local --set nothing=1").assertMessage(2, "There is no cluster setting 'nothing'");
  }
}
