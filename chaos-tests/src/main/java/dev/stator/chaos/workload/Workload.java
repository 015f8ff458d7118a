package dev.stator.chaos.workload;

import dev.stator.chaos.check.HistoryWriter;
import dev.stator.chaos.check.Verdict;
import java.io.IOException;
import java.util.Random;

/**
 * Concurrent client calls, and the check of their results. One instance serves all of its clients.
 *
 * @param <S> the part of the database that it uses
 */
public interface Workload<S> {
  int CALLS_MIN = 100;

  /** Short and unique, for example register. */
  String name();

  /** One call of client {@code client}, who makes one at a time. */
  void call(S store, int client, Random random);

  /**
   * Reads what is to be read at the end, when the cluster is healthy and no client calls any more,
   * and judges. A final reading that cannot be had is no pass.
   */
  Verdict judge(S store);

  /** Writes the calls and final reads, if this workload records them one by one. */
  default void export(HistoryWriter out) throws IOException {}

  /** How many calls had which end, for the report. */
  OutcomeCounts tally();

  /** Whether enough calls have completed for a verdict. */
  default boolean hasCoverage() {
    return tally().known() >= CALLS_MIN;
  }
}
