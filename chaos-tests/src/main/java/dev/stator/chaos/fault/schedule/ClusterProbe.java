package dev.stator.chaos.fault.schedule;

import dev.stator.chaos.fault.Topology;
import java.io.IOException;
import java.time.Instant;

/** Lets a schedule wait for the cluster, and report to the run. */
public interface ClusterProbe {
  /** A part of a fault. */
  interface Step {
    void run() throws IOException, InterruptedException;
  }

  /** Waits until these members have rejoined their groups, and new writes are acknowledged. */
  void awaitRecovered(Topology topology);

  /**
   * Waits until the cluster has recovered, every process is ready, and every storage node has its
   * first ID.
   *
   * @param after the event that the cluster recovers from, for messages
   */
  void awaitReady(String after);

  /** Waits until every replica has caught up, and all rows are readable and equal. */
  void awaitRepaired();

  /** Gives the running members a limited time to open their ports. Faults may prevent that. */
  void allowStart();

  /** Attempts some writes, which the checkers see. Faults may make them fail. */
  void attemptWrites();

  /**
   * Writes items through a router, runs {@code pause}, and overwrites them through another router.
   * It then sends consistent reads to the first router, runs {@code resume}, and checks the
   * results.
   */
  void readAcross(String router, Step pause, Step resume) throws IOException, InterruptedException;

  void log(String event);

  /** Called as soon as a fault is undone. */
  void faultEnded(Fault fault, Instant start);
}
