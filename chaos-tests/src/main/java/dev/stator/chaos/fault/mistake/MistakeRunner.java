package dev.stator.chaos.fault.mistake;

import dev.stator.chaos.check.Verdict;
import dev.stator.chaos.fault.Launch;
import dev.stator.chaos.fault.NamespaceSandbox;
import dev.stator.chaos.fault.NetnsDriver;
import dev.stator.chaos.fault.Topology;
import dev.stator.chaos.fault.schedule.ClusterProbe;
import dev.stator.runtime.file.DurableFile;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.StringJoiner;

/**
 * Makes one mistake after the other: kills the targets, starts them with the mistake, lets them
 * act, restarts them correctly and requires recovery. It never runs a recovery command.
 *
 * <p>If no target has become ready and the next mistake has the same targets, that mistake comes
 * before the correct restart. Damage from either remains for the checkers to find.
 */
public final class MistakeRunner {
  public static final String CHECKER = "mistakes";

  private static final Duration SETTLE_TIMEOUT = Duration.ofMinutes(2);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(250);

  /** A copy from the last two seconds of a process cannot be detected. */
  private static final Duration OLD_COPY_AGE = Duration.ofSeconds(4);

  private final NetnsDriver driver;
  private final Topology topology;
  private final ClusterProbe cluster;
  private final List<String> violations = new ArrayList<>();
  private int undone;

  public MistakeRunner(NetnsDriver driver, Topology topology, ClusterProbe cluster) {
    this.driver = driver;
    this.topology = topology;
    this.cluster = cluster;
  }

  /** Makes the mistakes that apply to the topology. */
  public void run(List<Mistake> mistakes) throws IOException, InterruptedException {
    cluster.awaitReady("the start");
    var applicable = mistakes.stream().filter(each -> !each.targets(topology).isEmpty()).toList();
    var made = new ArrayList<Mistake>();
    for (int i = 0; i < applicable.size(); i++) {
      var mistake = applicable.get(i);
      boolean accepted = make(mistake);
      made.add(mistake);
      if (accepted
          || i + 1 == applicable.size()
          || !applicable.get(i + 1).canFollow(mistake, topology)) {
        for (var target : mistake.targets(topology)) {
          driver.restart(target);
        }
        cluster.awaitReady("undoing " + made);
        undone += made.size();
        made.clear();
      }
    }
  }

  /** Leaves the targets stopped, and returns whether one of them has become ready. */
  private boolean make(Mistake mistake) throws IOException, InterruptedException {
    var scratch = Files.createDirectory(NamespaceSandbox.SCRATCH.resolve("mistake"));
    var launches = new MistakePlanner(driver, topology, mistake, scratch).plan();
    if (mistake.kind() == MistakeKind.OLD_COPY) {
      cluster.attemptWrites();
      Thread.sleep(OLD_COPY_AGE);
    }
    launches.forEach(launch -> driver.kill(launch.member().name()));
    var processes = new ArrayList<MisconfiguredProcess>();
    boolean accepted;
    try {
      for (Launch launch : launches) {
        processes.add(new MisconfiguredProcess(driver, mistake, launch, topology.metricsPort()));
      }
      accepted = observe(mistake, processes);
    } finally {
      for (var process : processes) {
        process.kill();
      }
    }
    DurableFile.delete(scratch);
    return accepted;
  }

  private boolean observe(Mistake mistake, List<MisconfiguredProcess> processes)
      throws IOException, InterruptedException {
    settle(mistake, processes);
    boolean accepted = processes.stream().anyMatch(MisconfiguredProcess::isReady);
    if (accepted) {
      // The checkers require every write that the cluster acknowledges in this state.
      cluster.attemptWrites();
      settle(mistake, processes);
    }
    cluster.log(mistake + ": " + describe(processes));
    for (var process : processes) {
      if (process.hasCrashed()) {
        violations.add(
            "%s: %s %s: %s"
                .formatted(mistake, process.name(), process.outcome(), process.reason()));
      }
    }
    return accepted;
  }

  private void settle(Mistake mistake, List<MisconfiguredProcess> processes)
      throws IOException, InterruptedException {
    long deadline = System.nanoTime() + SETTLE_TIMEOUT.toNanos();
    while (true) {
      var starting = new ArrayList<String>();
      for (var process : processes) {
        if (!process.poll()) {
          starting.add(process.name());
        }
      }
      if (starting.isEmpty()) {
        return;
      }
      if (System.nanoTime() - deadline > 0) {
        violations.add(mistake + ": " + starting + " neither exited nor answered /ready");
        return;
      }
      Thread.sleep(POLL_INTERVAL);
    }
  }

  /** Groups the processes by role and outcome, and gives the reason of the first in each group. */
  private static String describe(List<MisconfiguredProcess> processes) throws IOException {
    var groups = new LinkedHashMap<String, List<MisconfiguredProcess>>();
    for (var process : processes) {
      String key = process.name().charAt(0) + process.outcome();
      groups.computeIfAbsent(key, _ -> new ArrayList<>()).add(process);
    }
    var line = new StringJoiner("; ");
    for (var group : groups.values()) {
      var names = group.stream().map(MisconfiguredProcess::name).toList();
      String reason = group.getFirst().reason();
      line.add(
          String.join(",", names)
              + " "
              + group.getFirst().outcome()
              + (reason.isEmpty() ? "" : " (" + reason + ")"));
    }
    return line.toString();
  }

  public Verdict judge() {
    if (!violations.isEmpty()) {
      return new Verdict.Violation(String.join("; ", violations));
    }
    return undone == 0
        ? new Verdict.Undecided("no selected mistake applies to this layout")
        : new Verdict.Pass(undone + " made and undone");
  }
}
