package dev.stator.chaos;

import dev.stator.chaos.fault.mistake.Mistake;
import dev.stator.chaos.fault.mistake.MistakeKind;
import dev.stator.chaos.fault.mistake.Scope;
import dev.stator.testing.Slow;
import dev.stator.testing.Soak;
import dev.stator.testing.Tier;
import java.util.List;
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
  /** A snapshot needs a running cluster, so those mistakes do not separate the others. */
  private static final List<MistakeKind> DIRECTORY_MISTAKES =
      List.of(
          MistakeKind.OLD_COPY,
          MistakeKind.COPIED_DIRECTORY,
          MistakeKind.READ_ONLY_DIRECTORY,
          MistakeKind.EMPTY_DIRECTORY,
          MistakeKind.SWAPPED_DIRECTORY);

  @Soak
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void undoingAWrongDirectoryLosesNothing(boolean servers) {
    undoInEveryScope(servers, DIRECTORY_MISTAKES);
  }

  @Soak
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void undoingWrongKeysLosesNothing(boolean servers) {
    undoInEveryScope(servers, kinds(MistakeKind::needsKeys));
  }

  @Soak
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void undoingAWrongSettingOrADowngradeLosesNothing(boolean servers) {
    undoInEveryScope(
        servers, kinds(kind -> !DIRECTORY_MISTAKES.contains(kind) && !kind.needsKeys()));
  }

  private static List<MistakeKind> kinds(Predicate<MistakeKind> selected) {
    return Stream.of(MistakeKind.values()).filter(selected).toList();
  }

  /**
   * Makes the mistakes in one cluster, scope by scope, so that refused starts share one recovery.
   * The seconds only extend the timeout.
   */
  private static void undoInEveryScope(boolean servers, List<MistakeKind> kinds) {
    var mistakes =
        Stream.of(Scope.values())
            .flatMap(scope -> kinds.stream().map(kind -> new Mistake(kind, scope).toString()))
            .toList();
    var flags = "--mistakes " + String.join(",", mistakes) + (servers ? " --servers" : "");
    var load = Tier.isScenarioRun() ? ChaosCommand.LIGHT : " --load low";
    ChaosCommand.run(600 * kinds.size(), flags + load);
  }
}
