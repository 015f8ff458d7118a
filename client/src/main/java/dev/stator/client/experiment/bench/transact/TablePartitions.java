package dev.stator.client.experiment.bench.transact;

import dev.stator.admin.AdminClient;
import dev.stator.client.CommandFailure;
import dev.stator.client.support.discovery.Routers;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.TableRecord;
import dev.stator.model.item.ItemWriter;
import dev.stator.model.key.Keyspace;
import dev.stator.model.transaction.TransactionId;
import dev.stator.runtime.retry.Poll;
import java.time.Duration;
import java.util.Objects;

/** Finds the partition of a benchmark item in a cluster map. */
public record TablePartitions(ClusterImage image, TableRecord table) {
  private static final Duration TIMEOUT = Duration.ofSeconds(20);

  /**
   * Waits for a map in which the table is ACTIVE, because the splits of a new table precede that.
   */
  public static TablePartitions read(Routers routers, String table) throws InterruptedException {
    try (var admin = connect(routers)) {
      var poll = Poll.of(TIMEOUT, Duration.ofMillis(20));
      do {
        var image = admin.image();
        for (var record : image.tables().values()) {
          if (record.name().equals(table)
              && record.region().equals("us-east-1")
              && record.status() == TableRecord.Status.ACTIVE) {
            return new TablePartitions(image, record);
          }
        }
      } while (poll.pause());
    }
    throw new CommandFailure(
        "The table " + table + " is not ACTIVE in the cluster map.",
        "Check the cluster with: stator cluster status");
  }

  private static AdminClient connect(Routers routers) {
    try {
      return routers.connectAdmin();
    } catch (CommandFailure e) {
      throw CommandFailure.usage(
          routers.first().tls()
              ? "The partitions are unknown: " + e.getMessage()
              : "The partitions are unknown, because "
                  + routers.first()
                  + " is not a Stator router.",
          "Use --placement any.");
    }
  }

  public long partitionId(String partitionKey) {
    var schema = table.schema();
    var key = new ItemWriter().beginItem().name(schema.partitionKey().name());
    key.string(partitionKey);
    var row = Keyspace.baseRow(schema, key.endItem().take());
    return Objects.requireNonNull(image.partitionOf(row)).partitionId();
  }

  /** Returns the partition of a token's ledger row on an open cluster. */
  public long partitionIdOfToken(String token) {
    var key = TransactionId.ledgerKey(table.account(), table.region(), token);
    return Objects.requireNonNull(image.partitionOf(key)).partitionId();
  }
}
