package dev.stator.model.fault;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.ClusterProperties;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

class StrictRulesTest {
  private static StrictRules parse(String list) {
    return StrictRules.parse(List.of(list.split(",", -1)));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          all                         | all
          none                        | none
          no-all                      | none
          Conflicts, retries          | retries,conflicts
          0.4.0                       | retries,stale-reads,expiry,capacity,refusals
          no-capacity,0.4.0,conflicts | retries,stale-reads,expiry,refusals,conflicts
          """)
  void readsRulesAndGroups(String list, String expected) {
    var rules = parse(list);
    assertEquals(expected, rules.toString());
    assertEquals(rules, StrictMode.decode(StrictMode.encode(rules)));
  }

  @ParameterizedTest
  @EnumSource
  void eachRuleCanBeLeftOut(StrictRule omitted) {
    var rules = parse("no-" + omitted.id());
    for (var rule : StrictRule.values()) {
      assertEquals(rule != omitted, rules.has(rule), rule.id());
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"lag", "no-lag", "", "retries,", "true"})
  void anUnknownNameIsRefusedWithTheValidOnes(String list) {
    var error = assertThrows(IllegalArgumentException.class, () -> parse(list));
    assertTrue(error.getMessage().contains("retries, stale-reads"), error.getMessage());
  }

  @Test
  void theStoredValueIsCompatibleWithOtherReleases() {
    assertEquals("true", StrictMode.encode(StrictRules.ALL));
    assertEquals(StrictRules.of(StrictRule.EXPIRY), StrictMode.decode("expiry,later-rule"));
  }

  @Test
  void newRulesStartAtFinalization() {
    var cached = new StrictMode.Cached();
    assertEquals(StrictRules.NONE, cached.rules(ClusterImage.EMPTY));
    var image =
        ClusterImage.EMPTY.withProperties(ClusterProperties.EMPTY.with(StrictMode.KEY, "true"));
    assertEquals(StrictRules.OF_0_4_0, cached.rules(image.withClusterVersion(4)));
    assertEquals(StrictRules.ALL, cached.rules(image.withClusterVersion(5)));
  }
}
