package dev.stator.chaos.workload.transaction;

import dev.stator.chaos.check.Verdict;
import dev.stator.chaos.fault.FaultInjector;
import dev.stator.chaos.workload.DynamoStore;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.PartitionRecord;
import dev.stator.model.key.Keyspace;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.model.AttributeValue;
import software.amazon.awssdk.services.dynamodb.model.TransactWriteItem;
import software.amazon.awssdk.services.dynamodb.model.TransactionCanceledException;
import software.amazon.awssdk.services.dynamodb.model.TransactionConflictException;

/**
 * Checks that an outage stays in its partitions. Two storage nodes are killed while transactions
 * run among the items of partitions that keep their majority. These items must stay writable.
 */
public final class PartitionOutageCheck {
  public static final String CHECKER = "outage";

  private static final int CLIENTS = 8;
  private static final Duration TRANSACTION_TIME = Duration.ofSeconds(20);
  private static final Duration WRITABLE_TIMEOUT = Duration.ofSeconds(60);
  private static final Duration PAUSE = Duration.ofMillis(100);

  /** A table, and a key of it that no workload uses. */
  private record Item(String table, String id) {
    Map<String, AttributeValue> key() {
      return Map.of("id", AttributeValue.fromS(id));
    }
  }

  private final DynamoStore store;
  private final FaultInjector faults;
  private final LongAdder commits = new LongAdder();
  private final LongAdder failures = new LongAdder();

  public PartitionOutageCheck(DynamoStore store, FaultInjector faults) {
    this.store = store;
    this.faults = faults;
  }

  /**
   * Needs a healthy cluster without running jobs, and leaves the two nodes for the caller to start.
   */
  public Verdict run(ClusterImage image) throws IOException, InterruptedException {
    var items = itemsByPartition(image);
    for (var lost : image.partitions().values()) {
      for (String survivor : lost.replicas()) {
        var nodes = lost.replicas().stream().filter(node -> !node.equals(survivor)).toList();
        var healthy = new LinkedHashMap<>(items);
        healthy.keySet().removeIf(partition -> partition.replicas().containsAll(nodes));
        if (healthy.size() >= 2) {
          return run(nodes, pairs(List.copyOf(healthy.values())));
        }
      }
    }
    return new Verdict.Undecided("no two nodes stop one partition and leave two others serving");
  }

  /** Returns the partitions that have an item for each client, with these items. */
  private Map<PartitionRecord, List<Item>> itemsByPartition(ClusterImage image) {
    var items = new LinkedHashMap<PartitionRecord, List<Item>>();
    for (var table : image.tables().values()) {
      for (int i = 0; i < 2 * CLIENTS && store.numberTables().contains(table.name()); i++) {
        var item = new Item(table.name(), "outage-" + i);
        var rowKey = Keyspace.rowOfKey(table.schema(), DynamoStore.keyOf(item.id));
        var partition = Objects.requireNonNull(image.partitionOf(rowKey));
        items.computeIfAbsent(partition, _ -> new ArrayList<>()).add(item);
      }
    }
    items.values().removeIf(each -> each.size() < CLIENTS);
    return items;
  }

  /** Gives each client its own two items, in different partitions. */
  private static List<List<Item>> pairs(List<List<Item>> partitions) {
    var pairs = new ArrayList<List<Item>>();
    for (int client = 0; client < CLIENTS; client++) {
      pairs.add(
          List.of(
              partitions.get(client % partitions.size()).get(client),
              partitions.get((client + 1) % partitions.size()).get(client)));
    }
    return pairs;
  }

  private Verdict run(List<String> nodes, List<List<Item>> pairs)
      throws IOException, InterruptedException {
    long endNanos = System.nanoTime() + TRANSACTION_TIME.toNanos();
    try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      pairs.forEach(pair -> threads.execute(() -> transact(store.client(), pair, endNanos)));
      while (commits.sum() < CLIENTS && System.nanoTime() - endNanos < 0) {
        Thread.sleep(PAUSE);
      }
      for (String node : nodes) {
        faults.kill(node); // A process has the name of its node.
      }
    }
    return awaitWritable(store.client(), nodes, pairs.stream().flatMap(List::stream).toList());
  }

  /** The SDK chooses a new token for each call, and some of them are in the lost partitions. */
  private void transact(DynamoDbClient client, List<Item> items, long endNanos) {
    var deletes =
        items.stream()
            .map(item ->
                TransactWriteItem.builder()
                    .delete(delete -> delete.tableName(item.table).key(item.key()))
                    .build())
            .toList();
    while (System.nanoTime() - endNanos < 0) {
      try {
        client.transactWriteItems(request -> request.transactItems(deletes));
        commits.increment();
      } catch (TransactionCanceledException e) {
        // An earlier call of this client still holds the items.
      } catch (SdkException e) {
        failures.increment();
      }
      LockSupport.parkNanos(PAUSE.toNanos());
    }
  }

  private Verdict awaitWritable(DynamoDbClient client, List<String> nodes, List<Item> items)
      throws InterruptedException {
    long endNanos = System.nanoTime() + WRITABLE_TIMEOUT.toNanos();
    int written = 0;
    while (written < items.size()) {
      var item = items.get(written);
      try {
        client.deleteItem(request -> request.tableName(item.table).key(item.key()));
        written++;
      } catch (SdkException e) {
        if (System.nanoTime() - endNanos > 0) {
          String what = "without %s, %s is not writable: %s".formatted(nodes, item, e.getMessage());
          return e instanceof TransactionConflictException
              ? new Verdict.Violation(what)
              : new Verdict.Undecided(what);
        }
        Thread.sleep(PAUSE);
      }
    }
    return failures.sum() == 0
        ? new Verdict.Undecided("no transaction met the outage")
        : new Verdict.Pass(
            "without %s, %d items stayed writable after %d commits and %d failed transactions"
                .formatted(nodes, items.size(), commits.sum(), failures.sum()));
  }
}
