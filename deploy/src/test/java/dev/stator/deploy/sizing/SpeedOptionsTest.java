package dev.stator.deploy.sizing;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Test;

class SpeedOptionsTest {
  @Test
  void onlySmallMachinesLimitInlining() {
    assertTrue(SpeedOptions.of(7, "").contains("-XX:MaxInlineLevel=6"));
    assertEquals(List.of(), SpeedOptions.of(8, ""));
  }

  @Test
  void hugePagesAreUsedOnlyWhereTheKernelOffersThem() {
    var huge = List.of("-XX:+UseTransparentHugePages");
    assertEquals(huge, SpeedOptions.of(32, "always [madvise] never\n"));
    assertEquals(huge, SpeedOptions.of(32, "[always] madvise never\n"));
    assertEquals(List.of(), SpeedOptions.of(32, "always madvise [never]\n"));
  }
}
