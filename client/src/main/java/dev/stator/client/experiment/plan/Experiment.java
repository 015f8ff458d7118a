package dev.stator.client.experiment.plan;

import dev.stator.client.experiment.bench.BenchWorkload;
import dev.stator.client.experiment.result.Expectations;
import dev.stator.client.experiment.tables.InitReader;
import dev.stator.client.experiment.workload.WorkloadPlan;
import dev.stator.model.fault.StrictRules;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A validated experiment.
 *
 * @param directory in which its commands run
 * @param timeline ordered by time
 */
public record Experiment(
    String name,
    Path directory,
    Cluster cluster,
    Load load,
    List<Step> timeline,
    Expected expected) {

  /**
   * The temporary cluster. The numbers of servers are for each region.
   *
   * @param regions one, or two that are paired
   * @param init the directory or file with the initial tables and items
   * @param initParameters as for {@code --init-parameters}
   * @param strict the rules of strict mode, or null if it is off
   */
  public record Cluster(
      boolean singleNode,
      int controlPlanes,
      int nodes,
      int routers,
      List<String> regions,
      Map<String, String> settings,
      @Nullable Path init,
      Map<String, String> initParameters,
      @Nullable StrictRules strict) {
    /** Returns the files of {@code init}, or null. */
    public InitReader.@Nullable Source initSource() {
      return init == null ? null : new InitReader.Source(init, regions.getFirst(), initParameters);
    }

    private Cluster withStrict(StrictRules rules) {
      return new Cluster(
          singleNode,
          controlPlanes,
          nodes,
          routers,
          regions,
          settings,
          init,
          initParameters,
          rules);
    }
  }

  /** The source of the requests. */
  public sealed interface Load {
    record Bench(BenchWorkload workload) implements Load {}

    /** The access patterns of a workload file. */
    record Patterns(WorkloadPlan plan) implements Load {}

    /**
     * @param script for {@code sh -c}
     */
    record Program(String script) implements Load {}
  }

  /**
   * The expectations. Counts and durations are upper limits, and null means none.
   *
   * @param allowedErrors the error codes that do not count as failures
   * @param limits on the share of the load that is sent, on throttling and on the median latency
   * @param items the exact number of items at the end, by table
   * @param check a command that must exit with 0 at the end
   * @param commandTimeout for the load's command, and for {@code check}
   */
  public record Expected(
      long lost,
      long stale,
      long duplicated,
      @Nullable Long failed,
      Set<String> allowedErrors,
      @Nullable Duration longestGap,
      @Nullable Duration p99,
      Expectations limits,
      int exitCode,
      Map<String, Long> items,
      @Nullable String check,
      Duration commandTimeout) {}

  public Experiment withStrict(StrictRules rules) {
    return new Experiment(name, directory, cluster.withStrict(rules), load, timeline, expected);
  }
}
