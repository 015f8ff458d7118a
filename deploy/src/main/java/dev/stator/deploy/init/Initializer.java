package dev.stator.deploy.init;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import dev.stator.deploy.init.InitRecord.State;
import dev.stator.deploy.init.definition.TableSpec;
import dev.stator.rpc.control.ControlPlaneUnavailableException;
import dev.stator.runtime.retry.Poll;
import dev.stator.runtime.text.Figures;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates the tables of a plan and writes their items. The caller must block all clients from the
 * start of the process until {@link #run} returns.
 *
 * <p>A table that exists is left alone. Any other is recorded as LOADING before it is created, and
 * as loaded after its last item is acknowledged. A table that is LOADING at the next start can
 * therefore have only items from the files, and is deleted, also without {@code --init}. It is not
 * resumed, because the files may have changed. A table that was loaded is never loaded again, so
 * what the application has deleted stays deleted.
 *
 * <p>A name does not identify a table: the router creates pending replicas even while clients are
 * blocked. So the TableId is recorded before the first item is written, and without it only an
 * unused table is loaded or deleted.
 */
public final class Initializer {
  private static final Logger LOG = LoggerFactory.getLogger(Initializer.class);
  private static final String LEFT_UNCHANGED = "The table {} exists, and is left unchanged";

  private final SequencedMap<String, InitApi> regions;
  private final String region;
  private final InitApi api;
  private final InitRecord record;
  private final Consumer<String> status;

  /**
   * @param regions by name; the first gets every table
   * @param status receives the current step, which names no table or file
   */
  public Initializer(
      SequencedMap<String, InitApi> regions, InitRecord record, Consumer<String> status) {
    this.regions = regions;
    this.region = regions.firstEntry().getKey();
    this.api = regions.firstEntry().getValue();
    this.record = record;
    this.status = status;
  }

  public void run(InitPlan plan) throws IOException, InterruptedException {
    for (var entry : regions.entrySet()) {
      deleteUnfinished(entry.getKey(), entry.getValue());
    }
    var tables = newTables(plan);
    record.set(region, tables.stream().map(InitPlan.Table::name).toList(), State.LOADING);
    for (int i = 0; i < tables.size(); i++) {
      initialize(tables.get(i), "initializing table %d of %d".formatted(i + 1, tables.size()));
    }
    for (var table : plan.tables()) {
      if (record.state(region, table.name()) == State.REPLICATING) {
        addReplicas(table.spec());
      }
    }
  }

  private static void awaitCurrentMap(String name, InitApi regional) throws InterruptedException {
    while (true) {
      try {
        regional.awaitCurrentMap(TableCalls.REPORT_INTERVAL);
        return;
      } catch (TimeoutException | ControlPlaneUnavailableException e) {
        if (Thread.interrupted()) {
          throw new InterruptedException();
        }
        LOG.warn("Waiting to start: the control plane of {} has not sent the current map", name);
      }
    }
  }

  private void deleteUnfinished(String name, InitApi regional)
      throws IOException, InterruptedException {
    awaitCurrentMap(name, regional);
    var unfinished = record.unfinished(name);
    for (String table : unfinished) {
      var calls = new TableCalls(regional, table);
      var description = calls.describe();
      String id = record.tableId(name, table);
      if (!description.isMissingNode()
          && (id == null ? calls.isUnused() : id.equals(description.path("TableId").asText()))) {
        LOG.warn("Deleting the table {}, because its initialization did not finish", table);
        calls.delete();
      }
    }
    record.set(name, unfinished, null);
  }

  private List<InitPlan.Table> newTables(InitPlan plan) throws InterruptedException {
    var tables = new ArrayList<InitPlan.Table>();
    for (var table : plan.tables()) {
      if (new TableCalls(api, table.name()).exists()) {
        LOG.info(LEFT_UNCHANGED, table.name());
      } else if (record.wasLoaded(region, table.name())) {
        LOG.warn(
            "The table {} was deleted after its initialization. To create it again, remove its line from {}",
            table.name(),
            record.path(region));
      } else {
        tables.add(table);
      }
    }
    return tables;
  }

  private void initialize(InitPlan.Table table, String step)
      throws IOException, InterruptedException {
    status.accept(step);
    var spec = table.spec();
    var calls = new TableCalls(api, spec.name());
    var loader = new TableLoader(api, table);
    if (!loader.create()) {
      LOG.info(LEFT_UNCHANGED, spec.name());
      record.set(region, List.of(spec.name()), null);
      return;
    }
    var description = calls.awaitActive();
    if (!table.items().isEmpty()) {
      record.startLoading(region, spec.name(), description.path("TableId").asText());
    }
    long count = loader.fill(description, rows -> status.accept(step + ", " + rows));
    record.set(
        region,
        List.of(spec.name()),
        spec.replicaRegions().isEmpty() ? State.DONE : State.REPLICATING);
    LOG.info("Created the table {} with {}", spec.name(), Figures.count(count, "row"));
  }

  /** The regions copy the items themselves, so this can be repeated after a crash. */
  private void addReplicas(TableSpec spec) throws IOException, InterruptedException {
    var calls = new TableCalls(api, spec.name());
    for (String other : calls.exists() ? spec.replicaRegions() : List.<String>of()) {
      status.accept("copying a table to " + other);
      LOG.info("Copying the table {} to {}", spec.name(), other);
      if (replica(calls.describe(), other).isMissingNode()) {
        calls.awaitActive();
        var request = calls.request();
        request.putArray("ReplicaUpdates").addObject().putObject("Create").put("RegionName", other);
        calls.require("UpdateTable", request);
      }
      var description =
          calls.await(
              "copied",
              Poll.NO_TIMEOUT,
              found -> !replica(found, other).path("ReplicaStatus").asText().equals("CREATING"));
      var replica = replica(description, other);
      if (replica.path("ReplicaStatus").asText().equals("CREATION_FAILED")) {
        throw spec.place()
            .error(
                "The replica in %s failed: %s"
                    .formatted(other, replica.path("ReplicaStatusDescription").asText()));
      }
      new TableCalls(Objects.requireNonNull(regions.get(other)), spec.name()).awaitActive();
      calls.awaitActive();
      record.set(other, List.of(spec.name()), State.DONE);
    }
    record.set(region, List.of(spec.name()), State.DONE);
  }

  private static JsonNode replica(JsonNode description, String region) {
    for (var replica : description.path("Replicas")) {
      if (replica.path("RegionName").asText().equals(region)) {
        return replica;
      }
    }
    return MissingNode.getInstance();
  }
}
