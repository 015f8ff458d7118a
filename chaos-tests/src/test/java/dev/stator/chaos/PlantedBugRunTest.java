package dev.stator.chaos;

import dev.stator.chaos.Options.PlantedBug;
import dev.stator.testing.Slow;
import dev.stator.testing.Soak;
import java.util.stream.Stream;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Shows that the checkers of a chaos run find every planted bug. The system property
 * chaos.plantedSplits lists the numbers of partitions per table, such as 1,4.
 */
@Slow
@Isolated("its servers must answer clients with short timeouts")
class PlantedBugRunTest {
  @Soak
  @ParameterizedTest
  @MethodSource("plantedBugs")
  void aPlantedBugIsCaught(PlantedBug bug, String splitNewTables) {
    ChaosCommand.run(0, "--planted-bug " + bug.flag() + " --split-new-tables " + splitNewTables);
  }

  private static Stream<Arguments> plantedBugs() {
    return Stream.of(System.getProperty("chaos.plantedSplits", "1").split(","))
        .flatMap(split -> Stream.of(PlantedBug.values()).map(bug -> Arguments.of(bug, split)));
  }
}
