package dev.stator.client.experiment.bench;

import dev.stator.client.CommandFailure;
import dev.stator.client.experiment.bench.driver.Op;
import dev.stator.client.experiment.bench.workload.StreamReads;
import dev.stator.client.experiment.bench.workload.VectorSearches;
import dev.stator.client.support.discovery.Routers;
import dev.stator.client.support.table.TableClient;
import java.time.Duration;
import java.util.function.Consumer;

/** The table of a run. Its partition key is the string {@code pk}, and any sort key {@code sk}. */
public final class BenchTable implements AutoCloseable {
  private final TableClient client;
  private final boolean drop;
  private final Consumer<String> progress;

  private BenchTable(TableClient client, boolean drop, Consumer<String> progress) {
    this.client = client;
    this.drop = drop;
    this.progress = progress;
  }

  /** Creates a table without a sort key unless it exists, and waits until it is active. */
  public static void create(Routers routers, String name) throws InterruptedException {
    var client = client(routers, name);
    client.create(TableClient.stringKeys("pk"), 1);
    client.awaitActive();
  }

  /**
   * Creates the table that a plan needs unless it exists, and waits until it is active.
   *
   * @param drop whether {@link #close} deletes the table, if this call created it
   */
  static BenchTable open(
      Routers routers, String name, BenchPlan plan, boolean drop, Consumer<String> progress)
      throws InterruptedException {
    var client = client(routers, name);
    var request = client.request();
    if (plan.workload().has(Op.GET_RECORDS)) {
      StreamReads.addStream(request);
    } else if (plan.workload().has(Op.SEARCH_VECTORS)) {
      VectorSearches.addIndex(request);
    }
    var keys =
        plan.table().rows() > 1 ? TableClient.stringKeys("pk", "sk") : TableClient.stringKeys("pk");
    boolean created = client.create(request, keys, plan.table().partitions());
    client.awaitActive();
    return new BenchTable(client, drop && created, progress);
  }

  private static TableClient client(Routers routers, String name) {
    return new TableClient(routers, name, Duration.ofSeconds(5), Duration.ofSeconds(20));
  }

  public String name() {
    return client.table();
  }

  /** Only warns if the cluster has stopped, so that the report of the run is still printed. */
  @Override
  public void close() {
    if (drop) {
      try {
        client.delete();
      } catch (CommandFailure e) {
        progress.accept(
            "warning: the endpoint does not respond. Delete the table " + name() + " later");
      }
    }
  }
}
