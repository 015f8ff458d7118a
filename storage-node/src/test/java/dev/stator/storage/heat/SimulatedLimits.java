package dev.stator.storage.heat;

import dev.stator.model.Bytes;
import dev.stator.model.capacity.CapacityUnits;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.ClusterProperties;
import dev.stator.model.cluster.TableRecord;
import dev.stator.model.definition.IndexDefinition;
import dev.stator.model.definition.KeyElement;
import dev.stator.model.definition.TableDefinitionBuilder;
import dev.stator.model.error.ThrottlingReason;
import dev.stator.model.item.ItemWriter;
import dev.stator.model.key.ItemOrder;
import dev.stator.model.key.KeyRange;
import dev.stator.model.key.Keyspace;
import dev.stator.model.settings.CapacitySettings;
import dev.stator.model.table.Derived;
import dev.stator.model.table.IndexProjection;
import dev.stator.model.table.IndexSchema;
import dev.stator.model.table.KeyAttribute;
import dev.stator.model.table.KeyType;
import dev.stator.model.table.TableSchema;
import dev.stator.model.throughput.CapacityKey;
import dev.stator.model.throughput.LimitSettings;
import dev.stator.model.throughput.OnDemandPeak;
import dev.stator.model.throughput.ShareBucket;
import dev.stator.model.throughput.SharedLimit;
import dev.stator.model.throughput.ThroughputLimit;
import dev.stator.model.transaction.TransactionId;
import dev.stator.model.write.ItemWrite;
import dev.stator.model.write.Outcome;
import dev.stator.proto.definition.TableDefinitionCodec;
import dev.stator.proto.item.StorageCall;
import dev.stator.proto.item.StorageReply;
import dev.stator.proto.log.CommandCodec;
import dev.stator.proto.log.LogCommand;
import dev.stator.proto.log.TransactionCommand;
import dev.stator.runtime.memory.MemoryAccount;
import dev.stator.storage.Features;
import dev.stator.storage.fixture.Commands;
import dev.stator.storage.fixture.TestLog;
import dev.stator.storage.fixture.TestReplica;
import dev.stator.storage.serving.CallHandler;
import dev.stator.storage.serving.CallResources;
import dev.stator.testing.Seeds;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Sends a {@link DesignLoad} at random times through the limits of two routers and one node, on a
 * simulated clock. The limits are real, and the replicas answer without storing anything.
 */
final class SimulatedLimits {
  private static final long SECOND = 1_000_000_000;
  private static final int ROUTERS = 2;
  private static final int TABLE_ID = 0x02000000;
  private static final int LOCAL_TABLE_ID = 0x04000000;
  private static final int INDEXED_TABLE_ID = 0x06000000;
  private static final int INDEX_ID = 0x09000000;
  private static final int SLICES = 4;
  private static final Bytes LEDGER = TransactionId.ledgerKey("a", "r", "token");

  private final DesignLoad load;
  private final int scale;
  private final Random random = new Random(Seeds.get());
  private final TableSchema schema;
  private final PartitionLimits partitionLimits;
  private final IndexBackpressure backpressure;
  private final List<HeatCalls> replicas = new ArrayList<>();
  private final List<Shares> tableLimits = new ArrayList<>();
  private long nowNanos;
  private long tickNanos;
  private long requests;
  private StorageReply nextReply;

  /** One limit of the table or its index. */
  private final class Shares {
    final ThroughputLimit limit;
    final SharedLimit leader;
    final List<ShareBucket> buckets = new ArrayList<>();

    Shares(ThroughputLimit limit, long peak) {
      this.limit = limit;
      leader =
          new SharedLimit(
              limit.unitsPerSecond((double) peak), limit.burstSeconds(), load.idleSeconds, 0);
      for (int i = 0; i < ROUTERS; i++) {
        buckets.add(new ShareBucket(limit, ROUTERS, 0));
      }
    }

    boolean admits(int router) {
      var bucket = buckets.get(router);
      var level = bucket.level(limit, nowNanos);
      if (level == ShareBucket.Level.LOW || level == ShareBucket.Level.AWAITING_SHARE) {
        report(router);
        level = level == ShareBucket.Level.LOW ? level : bucket.level(limit, nowNanos);
      }
      return level == ShareBucket.Level.LOW || level == ShareBucket.Level.AVAILABLE;
    }

    void report(int router) {
      var bucket = buckets.get(router);
      var report = bucket.report(nowNanos);
      bucket.accept(
          report, leader.report("r" + router, report, nowNanos).share(), ROUTERS, nowNanos);
    }
  }

  /** Creates the tables that all designs use. */
  static void prepare(TestReplica replica) {
    for (int id : List.of(TABLE_ID, LOCAL_TABLE_ID, INDEXED_TABLE_ID)) {
      replica.apply(Commands.set(schema(id)));
    }
  }

  /**
   * @param partitions the number of the cluster's own partitions, which divide the tokens
   */
  SimulatedLimits(
      TestReplica replica, DesignLoad load, int scale, int partitions, String splitDelay) {
    this.load = load;
    this.scale = scale;
    schema =
        schema(
            load.localIndex ? LOCAL_TABLE_ID : load.indexKey != null ? INDEXED_TABLE_ID : TABLE_ID);
    var table = table();
    var image = image(table, splitDelay);
    var memory = new MemoryAccount(16 << 20);
    Supplier<LoadSampler> samplers = () -> new LoadSampler(memory, () -> random);
    partitionLimits =
        new PartitionLimits(() -> image, () -> nowNanos, () -> Instant.EPOCH, samplers);
    backpressure = new IndexBackpressure(() -> nowNanos, samplers);
    CallHandler answers = (_, _) -> CompletableFuture.completedFuture(nextReply);
    for (int id = 1; id <= partitions; id++) {
      var partition =
          Features.STANDARD.partition(
              id,
              new TestLog(replica),
              replica.current(),
              CallResources.forSimulation(memory),
              _ -> null);
      replicas.add(
          new HeatCalls(
              partition,
              answers,
              samplers.get(),
              partitionLimits,
              backpressure,
              false,
              () -> false));
    }
    for (var limit :
        TableDefinitionCodec.limits(table).with(LimitSettings.of(image)).all(writes())) {
      tableLimits.add(new Shares(limit, load.previousPeak));
    }
  }

  private static TableSchema schema(int id) {
    var indexes =
        switch (id) {
          case LOCAL_TABLE_ID ->
              List.of(
                  IndexSchema.local("local", List.of(key("pk"), key("time")), IndexProjection.ALL));
          case INDEXED_TABLE_ID ->
              List.of(
                  IndexSchema.global(
                      "global",
                      INDEX_ID,
                      List.of(key("group"), key("time")),
                      1,
                      IndexProjection.ALL));
          default -> List.<IndexSchema>of();
        };
    return new TableSchema(id, 1, "Shop", key("pk"), key("sk"), SLICES, Derived.of(indexes));
  }

  private static KeyAttribute key(String name) {
    return new KeyAttribute(name, KeyType.S);
  }

  private TableRecord table() {
    var definition = new TableDefinitionBuilder();
    definition.billing = load.billing;
    definition.throughput = load.throughput;
    if (load.indexKey != null) {
      var keys = List.of(new KeyElement("group", true), new KeyElement("time", false));
      definition.globalIndexes =
          List.of(new IndexDefinition("global", keys, IndexProjection.ALL, load.indexThroughput));
    }
    return new TableRecord(
        "000000000000",
        "us-east-1",
        schema,
        TableRecord.Status.ACTIVE,
        0,
        "uuid",
        TableDefinitionCodec.encode(definition.build()));
  }

  private ClusterImage image(TableRecord table, String splitDelay) {
    var tableKey = ClusterImage.tableKey(table.account(), table.region(), table.name());
    var properties =
        ClusterProperties.EMPTY.with(
            OnDemandPeak.property(table, new CapacityKey(tableKey, schema.tableId(), true)),
            new OnDemandPeak(0, load.previousPeak, 0).encode());
    for (var change :
        List.of(
            CapacitySettings.ENFORCE.set("true"),
            CapacitySettings.SCALE.set("" + scale),
            CapacitySettings.SPLIT_DELAY.set(splitDelay))) {
      properties = properties.with(change.key(), change.value());
    }
    for (var change : load.settings) {
      properties = properties.with(change.key(), change.value());
    }
    return new ClusterImage("test", 1, Map.of(), new TreeMap<>(), Map.of(tableKey, table))
        .withProperties(properties);
  }

  private boolean writes() {
    return load.kind == DesignLoad.Kind.PUT || load.kind == DesignLoad.Kind.TRANSACTIONAL_PUT;
  }

  /** Sends the load, and returns the number of throttled requests by reason. */
  Map<String, Integer> run(int seconds) {
    var throttled = new TreeMap<String, Integer>();
    for (long endNanos = nowNanos + seconds * SECOND; nowNanos - endNanos < 0; ) {
      nowNanos += (long) (random.nextExponential() * SECOND * scale / load.perSecond);
      var reason = send(load.itemKb);
      if (reason != null) {
        throttled.merge(reason.wireName(), 1, Integer::sum);
      }
    }
    return throttled;
  }

  /** Sends one request now, and returns why it was throttled, or null. */
  ThrottlingReason send(int itemKb) {
    if (nowNanos - tickNanos >= SECOND) {
      tickNanos = nowNanos;
      partitionLimits.maintain();
      for (int router = 0; router < ROUTERS; router++) {
        for (var shares : tableLimits) {
          shares.report(router);
        }
      }
    }
    requests++;
    int router = random.nextInt(ROUTERS);
    for (var shares : tableLimits) {
      if (!shares.admits(router)) {
        var bucket = shares.buckets.get(router);
        bucket.countThrottled();
        return new ThrottlingReason(
            !shares.limit.index().isEmpty(), writes(), shares.limit.kind(bucket.limit()), "");
      }
    }
    var item = item();
    var row = Keyspace.baseRow(schema, item);
    var call = call(row, item, itemKb << 10);
    var reply = replicaOf(row).call(new StorageCall.Limited(call)).join();
    if (reply instanceof StorageReply.Throttled(var write, _, var indexId)) {
      return new ThrottlingReason(indexId != 0, write, ThrottlingReason.Limit.KEY_RANGE, "");
    }
    tableLimits.getFirst().buckets.get(router).settle(0, CallCost.units(call, reply, 0));
    if (load.indexKey != null) {
      tableLimits.getLast().buckets.get(router).settle(0, CapacityUnits.write(0, itemKb << 10));
      propagate(item, itemKb << 10);
    }
    return null;
  }

  private Bytes item() {
    return new ItemWriter()
        .beginItem()
        .name("group")
        .string(load.indexKey == null ? "none" : load.indexKey.apply(requests))
        .name("pk")
        .string(load.partitionKey.apply(requests))
        .name("sk")
        .string(load.sortKey.apply(requests))
        .name("time")
        .string(DesignLoad.RISING.apply(requests))
        .endItem()
        .take();
  }

  /** Returns the load's call, and prepares the reply of a replica whose item has this size. */
  private StorageCall call(Bytes row, Bytes item, int bytes) {
    if (!writes()) {
      nextReply = new StorageReply.Found(item, bytes, 1);
      return new StorageCall.Get(
          1, schema.tableId(), row, load.kind == DesignLoad.Kind.CONSISTENT_GET);
    }
    var write =
        new ItemWrite(
            schema.tableId(),
            1,
            row,
            new ItemWrite.Operation.Put(item),
            null,
            ItemWrite.Returns.NONE);
    var applied = new Outcome.Applied(null, null, 0, bytes, 1);
    boolean single = load.kind == DesignLoad.Kind.PUT;
    nextReply = new StorageReply.Written(single ? applied : new Outcome.Each(List.of(applied)));
    return new StorageCall.Write(
        1,
        encode(
            single
                ? new LogCommand.WriteItem(write)
                : new TransactionCommand.Prepare(
                    new TransactionId(LEDGER, requests), Long.MAX_VALUE, List.of(write))));
  }

  private void propagate(Bytes item, int bytes) {
    var key = ItemOrder.of(schema, INDEX_ID).row(item);
    var rows =
        new LogCommand.IndexRows(
            new LogCommand.IndexSource(KeyRange.ALL, 1, 1, 1, 1),
            List.of(new LogCommand.IndexRowChange(key, 1, 1, item, bytes)));
    replicaOf(key)
        .indexRowsApplied(encode(rows))
        .forEach(throttle -> backpressure.pause(1, throttle));
  }

  private static Bytes encode(LogCommand.Body body) {
    return CommandCodec.encode(LogCommand.of(body));
  }

  private HeatCalls replicaOf(Bytes row) {
    return replicas.get((int) Math.unsignedMultiplyHigh(Keyspace.token(row), replicas.size()));
  }
}
