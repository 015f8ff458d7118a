package dev.stator.storage.health;

import static dev.stator.runtime.health.Finding.Check.REPLICAS;

import dev.stator.runtime.health.Finding;
import dev.stator.storage.partition.PartitionStateMachine;
import dev.stator.storage.replica.Replicas;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A replica that has been applying one log entry for so long that requests fail.
 *
 * @param tables the names of the first few tables that the running command writes. While no command
 *     runs, for example during the write to the store, those of the whole entry
 */
public record StuckApply(long partitionId, List<String> tables) {
  /** The deadline of a request. An entry normally takes milliseconds. */
  private static final Duration LIMIT = Duration.ofSeconds(10);

  private static final int TABLES_MAX = 3;

  /** Returns the node's stuck replicas. Never waits for an apply thread. */
  public static List<StuckApply> among(Replicas replicas) {
    long nowNanos = System.nanoTime();
    var stuck = new ArrayList<StuckApply>();
    for (var replica : replicas.all()) {
      var found = find(replica.partition().partitionId(), replica.state(), nowNanos);
      if (found != null) {
        stuck.add(found);
      }
    }
    return stuck;
  }

  static @Nullable StuckApply find(long partitionId, PartitionStateMachine state, long nowNanos) {
    var commands = state.meter().runningSince(nowNanos - LIMIT.toNanos());
    if (commands == null) {
      return null;
    }
    var tables =
        commands.stream()
            .flatMapToInt(command -> command.body().writtenTables())
            .distinct()
            .limit(TABLES_MAX)
            .mapToObj(id -> nameOf(id, state))
            .toList();
    return new StuckApply(partitionId, tables);
  }

  private static String nameOf(int tableId, PartitionStateMachine state) {
    var table = state.reader().table(tableId);
    return table == null ? "with the ID " + tableId : table.name();
  }

  /** Returns the reason for a readiness check. */
  public String reason() {
    return "partition " + partitionId + " " + describe();
  }

  /** Returns the failure of a health check. */
  public Finding finding(String nodeId) {
    return REPLICAS.failure(
        List.of("partition " + partitionId),
        "The replica on %s %s. Later writes of all its tables wait.".formatted(nodeId, describe()),
        "If only one replica is affected, check that node's disk and CPU. Otherwise stop the writes to that table, and report a defect with a support bundle. A restart applies the entry again.");
  }

  private String describe() {
    return "has been applying one log entry%s for over %d seconds"
        .formatted(
            tables.isEmpty() ? "" : " of table " + String.join(", table ", tables),
            LIMIT.toSeconds());
  }
}
