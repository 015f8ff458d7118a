package dev.stator.chaos.fault.schedule;

import dev.stator.chaos.fault.FaultInjector;
import dev.stator.chaos.fault.FaultKind;
import dev.stator.chaos.fault.Topology;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Random;
import java.util.Set;

/**
 * Rounds of faults, generated from a seed. Every kind occurs once in random order, even if that
 * exceeds the duration; further rounds fill the remaining time.
 *
 * @param required how many of the first rounds run even after the duration has passed
 * @param lossIndex the last storage node is killed for good before this round; negative for never
 */
public record FaultSchedule(
    List<FaultRound> rounds, int required, Duration duration, int lossIndex) {
  private static final Duration LASTING_MIN = Duration.ofSeconds(3);
  static final Duration LONG_PAUSE = Duration.ofSeconds(45);
  private static final int LASTING_SPREAD_MILLIS = 3000;
  private static final Duration CALM_MIN = Duration.ofMillis(500);
  private static final int CALM_SPREAD_MILLIS = 2000;

  /** What a fault changes. A round changes each at most once, in this order. */
  private enum Resource {
    CLOCK,
    NETWORK,
    DISK_CALLS,
    DISK_SPACE,
    SCHEDULING,
    PROCESS
  }

  public FaultSchedule {
    rounds = List.copyOf(rounds);
  }

  /**
   * Generates a schedule.
   *
   * @param overlap the most faults in one round
   * @param losesNode whether the last storage node is lost after a third of the duration
   */
  public static FaultSchedule draw(
      long seed,
      Duration duration,
      Set<FaultKind> kinds,
      int overlap,
      Topology topology,
      boolean losesNode) {
    var random = new Random(seed);
    var generator = new FaultGenerator(random, topology);
    var rounds = new ArrayList<FaultRound>();
    var waiting = new ArrayList<FaultKind>();
    int required = 0;
    int lossIndex = -1;
    long millis = 0;
    while (!kinds.isEmpty() && (millis < duration.toMillis() || required == 0)) {
      if (losesNode && lossIndex < 0 && millis >= duration.toMillis() / 3) {
        lossIndex = rounds.size();
        generator = new FaultGenerator(random, topology.withoutLastStorageNode());
      }
      if (waiting.isEmpty()) {
        waiting.addAll(EnumSet.copyOf(kinds));
        Collections.shuffle(waiting, random);
      }
      var taken = takeCompatible(waiting, overlap);
      var round =
          new FaultRound(
              taken.stream().map(generator::next).toList(),
              (taken.contains(FaultKind.LONG_PAUSE) ? LONG_PAUSE : LASTING_MIN)
                  .plusMillis(random.nextInt(LASTING_SPREAD_MILLIS)),
              CALM_MIN.plusMillis(random.nextInt(CALM_SPREAD_MILLIS)));
      rounds.add(round);
      millis += round.lasting().plus(round.calm()).toMillis();
      if (required == 0 && waiting.isEmpty()) {
        required = rounds.size();
      }
    }
    if (losesNode && lossIndex < 0) {
      lossIndex = rounds.size();
    }
    return new FaultSchedule(rounds, Math.max(required, lossIndex), duration, lossIndex);
  }

  /** Generates power cuts that follow each other as soon as the cluster has recovered. */
  public static FaultSchedule powerCuts(long seed, int count, Topology topology) {
    var generator = new FaultGenerator(new Random(seed), topology);
    var rounds = new ArrayList<FaultRound>();
    for (int i = 0; i < count; i++) {
      rounds.add(
          new FaultRound(
              List.of(generator.next(FaultKind.POWER_CUT)), Duration.ZERO, Duration.ZERO));
    }
    return new FaultSchedule(rounds, count, Duration.ZERO, -1);
  }

  private static List<FaultKind> takeCompatible(List<FaultKind> waiting, int countMax) {
    var taken = new EnumMap<Resource, FaultKind>(Resource.class);
    for (var kind : waiting) {
      if (taken.size() < countMax) {
        taken.putIfAbsent(resource(kind), kind);
      }
    }
    waiting.removeAll(taken.values());
    return List.copyOf(taken.values());
  }

  private static Resource resource(FaultKind kind) {
    return switch (kind) {
      case SKEW, CLOCK_JUMP -> Resource.CLOCK;
      case ISOLATE, PARTITION, ONE_WAY, SLOW_LINK -> Resource.NETWORK;
      case IO_ERROR, SLOW_DISK -> Resource.DISK_CALLS;
      case FULL_DISK -> Resource.DISK_SPACE;
      case PAUSE, LONG_PAUSE -> Resource.SCHEDULING;
      // No other fault may start or resume a process during a hidden pause.
      case KILL, KILL_ALL, POWER_CUT, TORN_WRITE, FILE_DAMAGE, HIDDEN_PAUSE -> Resource.PROCESS;
    };
  }

  /** Runs the rounds in real time. Recovery takes time too, so the last rounds may not run. */
  public void run(FaultInjector injector, Topology topology, ClusterProbe cluster)
      throws IOException, InterruptedException {
    long deadline = System.nanoTime() + duration.toNanos();
    var remaining = topology;
    boolean recovered = false;
    for (int i = 0; ; i++) {
      if (i == lossIndex) {
        String lost = topology.storageNames().getLast();
        cluster.log("KILL " + lost + " for good");
        injector.kill(lost);
        remaining = topology.withoutLastStorageNode();
      }
      if (i == rounds.size() || (i >= required && System.nanoTime() - deadline >= 0)) {
        return;
      }
      var round = rounds.get(i);
      if (!round.isBasic() && !recovered) {
        cluster.awaitRecovered(remaining);
      }
      round.run(injector, cluster);
      if (round.has(FaultKind.FILE_DAMAGE)) {
        cluster.awaitRepaired();
      }
      recovered = !round.isBasic();
      if (recovered) {
        cluster.awaitRecovered(remaining);
      }
    }
  }
}
