package dev.stator.deploy.role.options;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.stator.runtime.admission.AdmissionController;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

class AdmissionValuesTest {
  @Test
  void onlyAutoLeavesTheLimitAdaptive() {
    assertEquals(OptionalLong.empty(), AdmissionSettings.parse("Auto"));
    assertEquals(
        OptionalLong.of(AdmissionController.UNLIMITED), AdmissionSettings.parse("unlimited"));
    assertEquals(OptionalLong.of(16 << 20), AdmissionSettings.parse("16MiB"));
  }
}
