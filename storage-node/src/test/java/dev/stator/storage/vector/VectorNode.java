package dev.stator.storage.vector;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.model.Bytes;
import dev.stator.model.expression.Condition;
import dev.stator.model.expression.ConditionEvaluator;
import dev.stator.model.item.ItemWriter;
import dev.stator.model.key.KeyRange;
import dev.stator.model.key.Keyspace;
import dev.stator.model.table.Derived;
import dev.stator.model.table.DistanceFunction;
import dev.stator.model.table.IndexProjection;
import dev.stator.model.table.KeyAttribute;
import dev.stator.model.table.KeyType;
import dev.stator.model.table.TableSchema;
import dev.stator.model.table.VectorIndex;
import dev.stator.model.vector.VectorEntries;
import dev.stator.model.version.ClusterVersion;
import dev.stator.model.write.ItemWrite;
import dev.stator.model.write.Outcome;
import dev.stator.proto.item.StorageCall;
import dev.stator.proto.item.StorageReply;
import dev.stator.proto.log.LogCommand;
import dev.stator.proto.vector.VectorIndexStatus;
import dev.stator.proto.vector.VectorMatches;
import dev.stator.proto.vector.VectorSearch;
import dev.stator.runtime.admission.BackgroundPacer;
import dev.stator.runtime.memory.MemoryAccount;
import dev.stator.storage.Features;
import dev.stator.storage.fixture.Commands;
import dev.stator.storage.fixture.TestLog;
import dev.stator.storage.fixture.TestReplica;
import dev.stator.storage.row.StoredRange;
import dev.stator.storage.row.ValueCodec;
import dev.stator.storage.serving.CallResources;
import dev.stator.storage.store.StoreResources;
import dev.stator.storage.store.resources.StoreSizes;
import dev.stator.testing.Await;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.PriorityQueue;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Replicas with one vector index on a node that is driven by hand, and a model of their items. */
@NullMarked
final class VectorNode implements AutoCloseable {
  static final int TABLE_ID = Commands.TABLE.tableId();
  static final long INDEX_ID = 77;
  static final List<KeyAttribute> FILTERS =
      List.of(
          new KeyAttribute("s", KeyType.S),
          new KeyAttribute("n", KeyType.N),
          new KeyAttribute("b", KeyType.B));

  @SuppressWarnings("ArrayRecordComponent")
  private record Item(Bytes encoded, float[] vector) {}

  final VectorIndex definition;
  final TableSchema table;
  final VectorResources resources;
  final StoreResources stores;

  /** Stops all updates of the indexes, as a full disk does. */
  volatile boolean paused;

  /** Whether a replica that has been opened is still behind its leader. */
  volatile boolean replaying;

  /** No graph is built while this is 0. */
  volatile long spareDiskBytes = Long.MAX_VALUE;

  /** Runs whenever an index is about to update its files, on any thread. */
  volatile Runnable beforeUpdate = () -> {};

  private final Path root;
  private final Map<Bytes, Item> model = new HashMap<>();
  private final List<TestReplica> replicas = new ArrayList<>();
  private final List<ByteBuffer> batch = new ArrayList<>();

  VectorNode(Path root, int dimensions, DistanceFunction distance) {
    this(root, dimensions, distance, ValueCodec.PLAIN, 64 << 20);
  }

  VectorNode(
      Path root, int dimensions, DistanceFunction distance, ValueCodec codec, long memoryBytes) {
    this.root = root;
    this.definition =
        new VectorIndex(
            INDEX_ID, "Near", "v", dimensions, distance, IndexProjection.ALL, null, FILTERS, false);
    this.table = Commands.TABLE.changed(Derived.NOTHING.withVectorIndexes(List.of(definition)));
    this.stores = StoreResources.open(new StoreSizes(64 << 20, 32 << 20), codec);
    this.resources =
        new VectorResources(
            new MemoryAccount(memoryBytes),
            () -> spareDiskBytes,
            this::isPaused,
            BackgroundPacer.idle());
  }

  private boolean isPaused() {
    beforeUpdate.run();
    return paused;
  }

  /** Returns an empty replica that fetches its snapshots from another one. */
  TestReplica follower(TestReplica leader) throws IOException {
    var folder = root.resolve("follower" + replicas.size());
    replicas.add(TestReplica.make(folder, stores, (_, _, to) -> leader.current().checkpoint(to)));
    attach(replicas.getLast());
    return replicas.getLast();
  }

  TestReplica replica() throws IOException {
    return replica(TestReplica.EVERYTHING, table);
  }

  TestReplica replica(StoredRange range, TableSchema schema) throws IOException {
    var replica = TestReplica.make(root.resolve("replica" + replicas.size()), stores, range);
    replicas.add(replica);
    attach(replica);
    replica.configure("n1");
    replica.apply(Commands.command(new LogCommand.RaiseSemanticsVersion(ClusterVersion.LATEST)));
    assertEquals(new Outcome.Done(), replica.applyOne(Commands.set(schema)));
    return replica;
  }

  /** Splits a replica, and returns the child. */
  TestReplica split(TestReplica parent, Bytes at) throws Exception {
    var child = parent.split(at, 100 + replicas.size());
    replicas.add(TestReplica.found(root.resolve("child" + replicas.size()), stores, parent, child));
    attach(replicas.getLast());
    return replicas.getLast();
  }

  /** Needed again after a replica is reopened. */
  void attach(TestReplica replica) {
    feature(replica).attach(resources, () -> !replaying);
  }

  static VectorFeature feature(TestReplica replica) {
    return replica.current().features().get(VectorFeature.class);
  }

  static LocalIndex index(TestReplica replica) {
    return Objects.requireNonNull(feature(replica).index(TABLE_ID, INDEX_ID));
  }

  static Bytes number(Object value) {
    return new ItemWriter().number(value.toString()).take();
  }

  static Bytes string(String value) {
    return new ItemWriter().string(value).take();
  }

  static Bytes key(String id) {
    return Commands.row(Commands.TABLE, id);
  }

  /** Adds an item to the model only. */
  Bytes item(String id, float[] vector, Map<String, Bytes> attributes) {
    var writer = new ItemWriter().beginItem().name("id").string(id).name("v").beginList();
    for (float value : vector) {
      writer.number(Float.toString(value));
    }
    writer.endList();
    attributes.forEach((name, value) -> writer.name(name).value(value));
    var item = writer.endItem().take();
    model.put(key(id), new Item(item, vector));
    return item;
  }

  /** Adds a write to the next {@link #apply}. */
  void put(String id, float[] vector, Map<String, Bytes> attributes) {
    var put = new ItemWrite.Operation.Put(item(id, vector, attributes));
    batch.add(Commands.command(Commands.write(table, id, put, null)));
  }

  void delete(String id) {
    model.remove(key(id));
    batch.add(Commands.command(Commands.write(table, id, new ItemWrite.Operation.Delete(), null)));
  }

  void apply(TestReplica replica) {
    for (var outcome : replica.apply(batch.toArray(ByteBuffer[]::new))) {
      assertInstanceOf(Outcome.Applied.class, outcome);
    }
    batch.clear();
  }

  /** Waits until the index has every change. */
  void awaitIndexed(TestReplica replica) {
    var index = index(replica);
    index.maintain();
    Await.until(
        "the index is complete",
        () ->
            index.catchUp()
                && index.backlog().unverified().isEmpty()
                && index.backlog().nextForeign() == null);
  }

  /** Waits until all but a few entries are in a graph, and no merge is running. */
  void awaitGraph(TestReplica replica, long flatItemsMax) {
    awaitIndexed(replica);
    var index = index(replica);
    Await.until(
        "the graph is built",
        () -> {
          try (var snapshot = Objects.requireNonNull(index.files()).snapshot()) {
            return Objects.requireNonNull(snapshot).itemsWithoutGraph() <= flatItemsMax
                && !index.builder().isRunning();
          }
        });
  }

  StorageReply call(TestReplica replica, StorageCall call) {
    var calls = CallResources.on(Runnable::run, new MemoryAccount(1 << 20));
    return Features.STANDARD
        .partition(TestReplica.ID, new TestLog(replica), replica.current(), calls, _ -> null)
        .call(call)
        .join();
  }

  VectorSearch request(TestReplica replica, float[] vector, int topK, @Nullable Condition filter) {
    var ranges = Ranges.within(Keyspace.tableRanges(table), range(replica));
    return new VectorSearch(
        TABLE_ID,
        INDEX_ID,
        ranges,
        VectorSearch.encode(vector),
        topK,
        null,
        filter,
        null,
        null,
        1 << 20,
        false);
  }

  private static KeyRange range(TestReplica replica) {
    return Objects.requireNonNull(replica.current().range()).keys();
  }

  VectorMatches search(TestReplica replica, VectorSearch search) {
    var reply = call(replica, new StorageCall.SearchVectors(TestReplica.ID, search));
    return assertInstanceOf(StorageReply.Matched.class, reply).found();
  }

  VectorIndexStatus status(TestReplica replica) {
    var call =
        new StorageCall.VectorStatus(TestReplica.ID, TABLE_ID, INDEX_ID, range(replica).start());
    return assertInstanceOf(StorageReply.VectorStatus.class, call(replica, call)).status();
  }

  long items(TestReplica replica) {
    return model.keySet().stream().filter(range(replica)::contains).count();
  }

  /** Returns the size of the entries that the replica's index should have. */
  long entryBytes(TestReplica replica) {
    var entries = new VectorEntries(table, definition);
    return model.entrySet().stream()
        .filter(item -> range(replica).contains(item.getKey()))
        .mapToLong(item -> entries.entryBytes(item.getValue().encoded))
        .sum();
  }

  /** Returns the best scores, by comparing every item of the model. */
  List<Float> exactScores(VectorSearch search) {
    var distance = definition.distance();
    var filter = search.condition();
    float[] target = search.floats();
    var worstFirst = new PriorityQueue<Float>((a, b) -> -distance.compare(a, b));
    model.forEach((key, item) -> {
      if (Ranges.contain(search.ranges(), key)
          && (filter == null || ConditionEvaluator.holds(filter, item.encoded))) {
        worstFirst.add(distance.score(target, item.vector));
        if (worstFirst.size() > search.topK()) {
          worstFirst.remove();
        }
      }
    });
    return worstFirst.stream().sorted(distance::compare).toList();
  }

  /** Returns the scores of a search, after checking each match against the model. */
  List<Float> scores(TestReplica replica, VectorSearch search) {
    var scores = new ArrayList<Float>();
    var keys = new HashSet<Bytes>();
    for (var match : search(replica, search).matches()) {
      var item = Objects.requireNonNull(model.get(match.rowKey()), "a deleted item was returned");
      assertTrue(keys.add(match.rowKey()) && Ranges.contain(search.ranges(), match.rowKey()));
      assertEquals(item.encoded, match.item());
      assertEquals(definition.distance().score(search.floats(), item.vector), match.score());
      var filter = search.condition();
      assertTrue(filter == null || ConditionEvaluator.holds(filter, item.encoded));
      scores.add((float) match.score());
    }
    return scores;
  }

  void assertExact(TestReplica replica, VectorSearch search) {
    assertEquals(exactScores(search), scores(replica, search), String.valueOf(search.condition()));
  }

  /** Returns the fraction of the exact results that the searches find. */
  double recall(TestReplica replica, List<VectorSearch> searches) {
    int found = 0;
    int expected = 0;
    for (var search : searches) {
      var exact = exactScores(search);
      var scores = new ArrayList<>(scores(replica, search));
      assertEquals(exact.size(), scores.size());
      expected += exact.size();
      found += (int) exact.stream().filter(scores::remove).count();
    }
    return (double) found / expected;
  }

  @Override
  public void close() {
    replicas.forEach(TestReplica::close);
    resources.close();
    stores.close();
    // An aborted graph build releases its memory on its own thread.
    Await.until("all memory is released", () -> resources.memory.usedBytes() == 0);
  }
}
