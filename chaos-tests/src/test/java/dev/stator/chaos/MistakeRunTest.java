package dev.stator.chaos;

import dev.stator.chaos.fault.mistake.MistakeKind;
import dev.stator.testing.Slow;
import dev.stator.testing.Soak;
import dev.stator.testing.Tier;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Makes and undoes every operator mistake, in every scope of both layouts. As scenarios, the runs
 * have a light load. The soak tier adds partition jobs and all workloads.
 */
@Slow
@Isolated("its restarts need all cores")
class MistakeRunTest {
  private static final Set<MistakeKind> DIRECTORY_MISTAKES =
      Set.of(
          MistakeKind.EMPTY_DIRECTORY,
          MistakeKind.SWAPPED_DIRECTORY,
          MistakeKind.READ_ONLY_DIRECTORY,
          MistakeKind.COPIED_DIRECTORY,
          MistakeKind.OLD_COPY);

  @Soak
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void undoingAWrongDirectoryLosesNothing(boolean servers) {
    undoInEveryScope(servers, DIRECTORY_MISTAKES::contains);
  }

  @Soak
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void undoingWrongKeysLosesNothing(boolean servers) {
    undoInEveryScope(servers, MistakeKind::needsKeys);
  }

  @Soak
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void undoingADowngradeLosesNothing(boolean servers) {
    undoInEveryScope(servers, kind -> kind == MistakeKind.PREVIOUS_BINARY);
  }

  @Soak
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void undoingAWrongSettingLosesNothing(boolean servers) {
    undoInEveryScope(
        servers,
        kind ->
            !DIRECTORY_MISTAKES.contains(kind)
                && !kind.needsKeys()
                && kind != MistakeKind.PREVIOUS_BINARY);
  }

  /** Makes the mistakes one after another in one cluster. The seconds only extend the timeout. */
  private static void undoInEveryScope(boolean servers, Predicate<MistakeKind> selected) {
    var kinds = Stream.of(MistakeKind.values()).filter(selected).map(Options::shown).toList();
    var flags = "--mistakes " + String.join(",", kinds) + (servers ? " --servers" : "");
    var load = Tier.isScenarioRun() ? ChaosCommand.LIGHT : " --load low";
    ChaosCommand.run(600 * kinds.size(), flags + load);
  }
}
