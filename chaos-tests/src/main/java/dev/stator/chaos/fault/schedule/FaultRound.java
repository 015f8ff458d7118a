package dev.stator.chaos.fault.schedule;

import dev.stator.chaos.fault.FaultInjector;
import dev.stator.chaos.fault.FaultKind;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/**
 * Faults that are in force together. Each starts after the previous one and ends before it, so a
 * process that the last fault stops restarts under the others.
 *
 * @param lasting how long all of them are in force
 * @param calm the time before the next round
 */
public record FaultRound(List<Fault> faults, Duration lasting, Duration calm) {
  public FaultRound {
    faults = List.copyOf(faults);
  }

  boolean has(FaultKind kind) {
    return faults.stream().anyMatch(fault -> fault.kind() == kind);
  }

  boolean isBasic() {
    return faults.stream().allMatch(fault -> FaultKind.basic().contains(fault.kind()));
  }

  void run(FaultInjector injector, ClusterProbe cluster) throws IOException, InterruptedException {
    runFrom(0, injector, cluster);
    Thread.sleep(calm);
  }

  private void runFrom(int index, FaultInjector injector, ClusterProbe cluster)
      throws IOException, InterruptedException {
    var fault = faults.get(index);
    cluster.log((index == 0 ? "" : "and ") + fault);
    var start = Instant.now();
    fault.inject(injector, cluster);
    if (index == faults.size() - 1) {
      Thread.sleep(lasting);
    } else {
      Thread.sleep(lasting.dividedBy(2));
      runFrom(index + 1, injector, cluster);
      cluster.allowStart();
      Thread.sleep(lasting.dividedBy(4));
    }
    fault.undo(injector);
    cluster.faultEnded(fault, start);
  }
}
