package dev.stator.client.experiment.result;

import dev.stator.runtime.version.BuildInfo;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.LongStream;

/**
 * The circumstances of a run.
 *
 * @param version of the generator
 * @param scale the factor by which the sent load is smaller than the load that it stands for
 * @param settings options and cluster settings, for display
 * @param generators one, or several after a merge
 */
public record RunInfo(
    String name,
    String version,
    double scale,
    Map<String, String> settings,
    List<Generator> generators) {

  /**
   * One process that sent load.
   *
   * @param id is random, so that a merge can detect a repeated file
   * @param startedMillis the start of its measurement, since the epoch
   * @param number from 1 to {@code count}, which is the number of processes that share the rate
   */
  public record Generator(String id, long startedMillis, int number, int count) {
    public Generator {
      if (number < 1 || number > count) {
        throw new IllegalArgumentException("a generator's number is from 1 to their count");
      }
    }
  }

  public RunInfo {
    if (generators.isEmpty() || !(scale > 0 && Double.isFinite(scale))) {
      throw new IllegalArgumentException("a run has a generator and a positive scale");
    }
    settings = Collections.unmodifiableMap(new TreeMap<>(settings));
    generators = List.copyOf(generators);
  }

  /** Describes a run of this process whose measurement began {@code secondsAgo}. */
  public static RunInfo of(
      String name, double secondsAgo, double scale, Map<String, String> settings) {
    long started = System.currentTimeMillis() - Math.round(secondsAgo * 1_000);
    return new RunInfo(
        name,
        BuildInfo.current().describe(),
        scale,
        settings,
        List.of(new Generator(UUID.randomUUID().toString(), started, 1, 1)));
  }

  /** Describes this process as one of several that share the rate. */
  public RunInfo asGenerator(int number, int count) {
    var own = generators.getFirst();
    return new RunInfo(
        name,
        version,
        scale,
        settings,
        List.of(new Generator(own.id, own.startedMillis, number, count)));
  }

  /** Returns the number of generators that share the rate. */
  public int sharedBy() {
    return generators.getFirst().count;
  }

  /** Whether the result lacks a part of the shared rate. */
  public boolean isPartial() {
    return generators.size() < sharedBy();
  }

  public Instant started() {
    return Instant.ofEpochMilli(starts().min().orElseThrow());
  }

  /** Returns the time between the first generator's start and the last one's. */
  public double startSpreadSeconds() {
    return (starts().max().orElseThrow() - starts().min().orElseThrow()) / 1e3;
  }

  private LongStream starts() {
    return generators.stream().mapToLong(Generator::startedMillis);
  }
}
