package dev.stator.chaos.availability;

import dev.stator.chaos.check.Verdict;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** A running cluster whose availability is measured. */
interface Database {
  /** Waits until the last fault has no more effect. */
  void awaitRecovery() throws InterruptedException;

  /** Waits for recovery from the previous fault, and returns the machines that this one affects. */
  List<String> prepare(GrayFault fault) throws InterruptedException;

  /**
   * Returns request number {@code sequence} of a load. Called by one thread, and does not block.
   */
  FixedRateLoad.Request request(int sequence);

  /** Returns each Raft group's term. */
  Map<Long, Long> terms();

  /** Checks that health names the prepared fault now. Empty if no finding is required. */
  Optional<Verdict> checkFinding() throws InterruptedException;
}
