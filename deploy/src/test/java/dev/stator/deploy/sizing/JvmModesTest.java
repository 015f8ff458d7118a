package dev.stator.deploy.sizing;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class JvmModesTest {
  @ParameterizedTest
  @CsvSource({
    "25.0.2, G1, false, JDK-8377811",
    "25.0.2, Parallel, false, Upgrade to JDK 25.0.3",
    "25.0.2, Serial, false, ''",
    "25.0.3, G1, false, ''",
    "25.0.3, Parallel, false, ''",
    "25.0.3, Serial, true, JDK-8380060"
  })
  void warnsOnlyIfADefectApplies(String jdk, String collector, boolean compact, String expected) {
    var warnings = new ArrayList<String>();
    new JvmModes(
            jdk,
            collector,
            compact,
            /* base64Intrinsics= */ false,
            /* optimizingCompiler= */ true,
            15)
        .validate(warnings::add);
    assertEquals(expected.isEmpty() ? 0 : 1, warnings.size(), warnings::toString);
    assertTrue(warnings.toString().contains(expected), warnings::toString);
  }

  @ParameterizedTest
  @CsvSource({"25.0.5, true, true", "25.0.5, false, false", "25.0.5.1, true, false"})
  void warnsOfUnsafeBase64Intrinsics(String jdk, boolean intrinsics, boolean warns) {
    var warnings = new ArrayList<String>();
    new JvmModes(
            jdk, "G1", /* compactHeaders= */ false, intrinsics, /* optimizingCompiler= */ true, 15)
        .validate(warnings::add);
    assertEquals(warns, warnings.toString().contains("CVE-2026-114938"), warnings::toString);
  }
}
