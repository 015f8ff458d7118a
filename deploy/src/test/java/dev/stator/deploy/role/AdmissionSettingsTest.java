package dev.stator.deploy.role;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class AdmissionSettingsTest extends RoleFixture {
  @ParameterizedTest
  @ValueSource(strings = {"auto", "unlimited", "64KiB", "2GB"})
  void aKeywordOrASizeIsAccepted(String value) {
    assertEquals(value, check(ROUTER + " --admission-limit " + value).value("admission-limit"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"0", "100", "63KiB", "many"})
  void anyOtherValueIsRefused(String value) {
    check(ROUTER + " --admission-limit " + value)
        .assertMessage(2, "auto, unlimited, or a size of at least 64KiB");
  }
}
