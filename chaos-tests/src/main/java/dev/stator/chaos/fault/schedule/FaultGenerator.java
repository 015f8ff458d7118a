package dev.stator.chaos.fault.schedule;

import dev.stator.chaos.fault.FaultKind;
import dev.stator.chaos.fault.Topology;
import dev.stator.chaos.fault.disk.FileDamage;
import dev.stator.chaos.fault.disk.IoMode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeSet;

/**
 * Chooses the targets and sizes of faults. Each kind takes its variants in turn, with the most
 * severe first, so that a short run includes that variant.
 */
final class FaultGenerator {
  private static final List<Integer> SKEW_SECONDS = List.of(-30, -3, 2, 20);
  private static final List<Integer> SLOW_KILOBITS = List.of(64, 256, 1024);
  private static final List<Integer> FSYNC_MILLIS = List.of(100, 1_000, 5_000);
  private static final List<Integer> CALLS_PER_ERROR = List.of(1, 5, 20);
  private static final List<IoMode> IO_ERRORS =
      List.of(IoMode.FAIL_FSYNC, IoMode.FAIL_WRITE, IoMode.FAIL_READ);
  private static final List<Duration> JUMPS =
      List.of(
          Duration.ofDays(365),
          Duration.ofMinutes(-5),
          Duration.ofMinutes(5),
          Duration.ofDays(-365),
          Duration.ofDays(3650),
          Duration.ofMinutes(30),
          Duration.ofDays(-3650));

  private final Random random;
  private final Topology topology;
  private final List<String> nodes;
  private final Map<FaultKind, Integer> drawn = new EnumMap<>(FaultKind.class);

  FaultGenerator(Random random, Topology topology) {
    this.random = random;
    this.topology = topology;
    this.nodes = topology.storageNames();
  }

  Fault next(FaultKind kind) {
    int turn = drawn.merge(kind, 1, Integer::sum) - 1;
    return switch (kind) {
      case KILL -> new Fault.Kill(kind, List.of(anyProcess()));
      case KILL_ALL -> new Fault.Kill(kind, turn % 2 == 0 ? topology.names() : nodes);
      case PAUSE -> new Fault.Pause(kind, anyProcess());
      case LONG_PAUSE -> new Fault.Pause(kind, inTurn(topology.routerNames(), turn));
      case HIDDEN_PAUSE -> hiddenPause(turn);
      case ISOLATE -> new Fault.Isolate(anyProcess());
      case PARTITION -> partition();
      case ONE_WAY -> oneWay();
      case SLOW_LINK -> new Fault.SlowLink(pick(nodes), pick(SLOW_KILOBITS));
      case SKEW ->
          new Fault.WrongClock(
              kind, List.of(pick(nodes)), Duration.ofSeconds(pick(SKEW_SECONDS)), false);
      case FULL_DISK -> new Fault.FullDisk(pick(nodes));
      case POWER_CUT -> new Fault.PowerCut(allOneOrSeveral(turn));
      case TORN_WRITE -> new Fault.TornWrite(allOneOrSeveral(turn), random.nextLong());
      case FILE_DAMAGE -> damagedFile(turn);
      case IO_ERROR ->
          new Fault.DiskIo(
              kind, allOneOrSeveral(turn), inTurn(IO_ERRORS, turn), pick(CALLS_PER_ERROR));
      case SLOW_DISK ->
          new Fault.DiskIo(kind, allOneOrSeveral(turn), IoMode.SLOW, inTurn(FSYNC_MILLIS, turn));
      case CLOCK_JUMP ->
          new Fault.WrongClock(kind, clockTargets(turn), inTurn(JUMPS, turn), turn % 3 == 1);
    };
  }

  /** Returns a storage node three times in four. */
  private String anyProcess() {
    return pick(
        random.nextInt(4) == 0 && !topology.combined() ? without(topology.names(), nodes) : nodes);
  }

  /** Several means two storage nodes, which can be a majority, and sometimes a third process. */
  private List<String> allOneOrSeveral(int turn) {
    if (turn % 4 == 0) {
      return topology.names();
    }
    if (turn % 2 == 1) {
      return List.of(anyProcess());
    }
    var several = new TreeSet<>(shuffled(nodes).subList(0, 2));
    several.add(pick(topology.names()));
    return List.copyOf(several);
  }

  private List<String> clockTargets(int turn) {
    var roles = List.of(nodes, topology.controlPlaneNames(), topology.routerNames());
    return switch (turn % 5) {
      case 0 -> topology.names();
      case 4 -> inTurn(roles, turn / 5);
      default -> List.of(pick(roles.get(turn % 5 - 1)));
    };
  }

  /** Every third pause is longer than retries are deduplicated. */
  private Fault hiddenPause(int turn) {
    String router = inTurn(topology.routerNames(), turn);
    String node = topology.combined() ? router : inTurn(nodes, turn);
    return new Fault.HiddenPause(
        router,
        node,
        without(topology.names(), List.of(router, node)),
        turn % 3 == 2 ? FaultSchedule.LONG_PAUSE : Duration.ZERO);
  }

  private Fault partition() {
    var side = new ArrayList<>(List.of(pick(nodes)));
    if (!topology.combined()) {
      topology.routerNames().stream().filter(_ -> random.nextBoolean()).forEach(side::add);
    }
    return new Fault.Partition(side, without(topology.names(), side));
  }

  private Fault oneWay() {
    var order = shuffled(nodes);
    return new Fault.OneWay(order.getFirst(), order.subList(random.nextInt(1, 3), order.size()));
  }

  /** A sole control-plane member has no peer to be repaired from, so it is never damaged. */
  private Fault damagedFile(int turn) {
    var peers =
        shuffled(
            turn % 3 == 2 && topology.controlPlaneMembers() > 1
                ? topology.controlPlaneNames()
                : nodes);
    boolean lags = turn % 2 == 0;
    return new Fault.DamagedFile(
        peers.getFirst(),
        pick(List.of(FileDamage.values())),
        lags ? peers.subList(1, 2) : List.of(),
        lags ? peers.subList(2, peers.size()) : List.of(),
        random.nextLong());
  }

  private List<String> shuffled(List<String> members) {
    var order = new ArrayList<>(members);
    Collections.shuffle(order, random);
    return List.copyOf(order);
  }

  private <T> T pick(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  private static <T> T inTurn(List<T> choices, int turn) {
    return choices.get(turn % choices.size());
  }

  private static List<String> without(List<String> all, List<String> excluded) {
    return all.stream().filter(member -> !excluded.contains(member)).toList();
  }
}
