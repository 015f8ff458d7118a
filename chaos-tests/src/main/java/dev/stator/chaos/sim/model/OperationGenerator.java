package dev.stator.chaos.sim.model;

import dev.stator.model.Bytes;
import dev.stator.model.key.ItemOrder;
import dev.stator.model.key.Keyspace;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Generates client operations. It uses few keys, so that operations conflict. */
public final class OperationGenerator {

  /**
   * The step to the ID of a replacement table. It is even, so that the table is of the same kind.
   */
  private static final int NEXT_TABLE = 4;

  private static final int KEYS = 6;
  private static final int BATCH_KEYS_MAX = 4;
  private static final int NUMBERS = 8;
  private static final int RETRYABLE_MAX = 64;
  private static final long TIMEOUT_MILLIS = 60;

  /** Longer than a clock jump, but within the minute that a leader accepts. */
  private static final long LONG_TIMEOUT_MILLIS = 55_000;

  /** A near TTL is at most this far from the client's clock. */
  public static final int NEAR_TTL_SECONDS_MAX = 3;

  /** No run lasts long enough to reach a far TTL. */
  private static final long FAR_TTL_SECONDS = 86_400;

  /** Indexed tables are dropped less often, so that they have items to backfill and to check. */
  private static final int INDEXED_DROP_ONE_IN = 5;

  private final Random random;
  private final List<Integer> tables;
  private final List<Invocation> retryable = new ArrayList<>();
  private final Map<Integer, Long> wantedVersions = new TreeMap<>();
  private final Set<Integer> dropped = new TreeSet<>();
  private final boolean indexed;

  /** Replicas at version 1 can diverge when they close a trimmed shard, and its logs are frozen. */
  private final boolean keepsStream;

  private long requests;
  private long versions = 1;
  private long verifications;

  /**
   * @param indexed whether to use the indexed tables of {@link SimulatedTables}
   * @param stream whether one of the two tables has a stream
   */
  public OperationGenerator(Random random, boolean indexed, boolean stream, int semanticsVersion) {
    this.keepsStream = stream && semanticsVersion == 1;
    this.random = random;
    this.indexed = indexed;
    int first = indexed ? SimulatedTables.FIRST_INDEXED_TABLE : SimulatedTables.FIRST_PLAIN_TABLE;
    this.tables = new ArrayList<>(List.of(stream ? first : first + 1, first + 3));
    tables.forEach(table -> wantedVersions.put(table, 1L));
  }

  /** Returns the commands that a partition still needs to have the latest state of all tables. */
  public List<ModelOperation> missingTableCommands(PartitionModel partition) {
    var missing = new ArrayList<ModelOperation>();
    wantedVersions.forEach((table, version) -> {
      if (dropped.contains(table)) {
        if (!partition.hasDropped(table)) {
          missing.add(new ModelOperation.DropTable(table));
        }
      } else if (partition.tables().getOrDefault(table, 0L) < version) {
        missing.add(new ModelOperation.SetTable(SimulatedTables.schema(table, version)));
      }
    });
    return missing;
  }

  /** Adds the late index and TTL to the tables that do not have them yet. */
  public void raiseToLateVersion() {
    wantedVersions.replaceAll((_, version) -> Math.max(version, SimulatedTables.LATE_VERSION));
  }

  /** Returns the first definition of each table. */
  public List<Invocation> definitions() {
    return tables.stream()
        .map(table -> Invocation.of(new ModelOperation.SetTable(SimulatedTables.schema(table, 1))))
        .toList();
  }

  /** Returns the next operation. {@code nowMillis} is the client's clock. */
  public Invocation next(long nowMillis) {
    int drawn = random.nextInt(100);
    if (drawn < 3) {
      int table = anyTable();
      long version = 1 + random.nextLong(++versions);
      wantedVersions.merge(table, version, Math::max);
      return Invocation.of(new ModelOperation.SetTable(SimulatedTables.schema(table, version)));
    }
    if (drawn < 4 && (!indexed || random.nextInt(INDEXED_DROP_ONE_IN) == 0)) {
      return drop();
    }
    if (drawn < 5) {
      return Invocation.of(new ModelOperation.Verify(++verifications));
    }
    if (drawn < 25 && !retryable.isEmpty()) {
      return anyRetryable();
    }
    if (drawn < 30 && !retryable.isEmpty()) {
      var former = anyRetryable();
      if (random.nextBoolean()) {
        // Another router retries for the client, with the same ID and a later deadline.
        return Invocation.of(
            former.operation(), former.requestId(), former.notAfterMillis() + TIMEOUT_MILLIS);
      }
      return Invocation.of(write(nowMillis), former.requestId(), former.notAfterMillis());
    }
    return drawn < 37 ? Invocation.of(write(nowMillis)) : fresh(nowMillis);
  }

  private Invocation fresh(long nowMillis) {
    boolean longDeadline = random.nextInt(5) == 0;
    long notAfter =
        nowMillis + (longDeadline ? LONG_TIMEOUT_MILLIS : random.nextLong(TIMEOUT_MILLIS));
    var id = ByteBuffer.allocate(16).putLong(random.nextLong()).putLong(++requests).array();
    var invocation = Invocation.of(write(nowMillis), Bytes.wrap(id), notAfter);
    if (retryable.size() < RETRYABLE_MAX) {
      retryable.add(invocation);
    } else {
      retryable.set(random.nextInt(RETRYABLE_MAX), invocation);
    }
    return invocation;
  }

  private Invocation anyRetryable() {
    int newest = Math.min(retryable.size(), random.nextBoolean() ? 4 : RETRYABLE_MAX);
    return retryable.get(retryable.size() - 1 - random.nextInt(newest));
  }

  /** Drops a table. A new table replaces every indexed one, and half of the plain ones. */
  private Invocation drop() {
    int slot = random.nextInt(keepsStream ? 1 : 0, tables.size()); // The first has the stream.
    int table = tables.get(slot);
    dropped.add(table);
    if (indexed || random.nextBoolean()) {
      tables.set(slot, table + NEXT_TABLE);
      wantedVersions.put(table + NEXT_TABLE, 1L);
    }
    return Invocation.of(new ModelOperation.DropTable(table));
  }

  /** Returns writes of different items. Like PartiQL statements, they can have conditions. */
  public List<ModelOperation.Write> writeBatch(long nowMillis) {
    return someIds().stream().map(id -> write(anyTable(), id, nowMillis)).toList();
  }

  private ModelOperation.Write write(long nowMillis) {
    return write(anyTable(), anyId(), nowMillis);
  }

  private ModelOperation.Write write(int table, String id, long nowMillis) {
    return switch (random.nextInt(5)) {
      case 0, 1 ->
          new ModelOperation.Put(
              table, id, random.nextLong(NUMBERS), indexed ? ttl(nowMillis) : 0, precondition());
      case 2, 3 -> new ModelOperation.Add(table, id, random.nextLong(NUMBERS), precondition());
      default -> new ModelOperation.Delete(table, id, precondition());
    };
  }

  private ModelOperation.Precondition precondition() {
    return switch (random.nextInt(8)) {
      case 0 -> new ModelOperation.Precondition.Absent();
      case 1 -> new ModelOperation.Precondition.Present();
      case 2 -> new ModelOperation.Precondition.Below(random.nextLong(2 * NUMBERS));
      default -> new ModelOperation.Precondition.Always();
    };
  }

  private long ttl(long nowMillis) {
    long now = nowMillis / 1_000;
    return switch (random.nextInt(4)) {
      case 0 -> 0;
      case 1 -> now + FAR_TTL_SECONDS + random.nextInt(2);
      default -> now + random.nextInt(-NEAR_TTL_SECONDS_MAX, NEAR_TTL_SECONDS_MAX + 1);
    };
  }

  /** Returns a key inside a table or a global index. It never cuts an item collection. */
  public Bytes anySplitKey() {
    int table = anyTable();
    var key = SimulatedTables.rowKey(table, anyId());
    if (!indexed) {
      return key;
    }
    if (random.nextInt(3) == 0) {
      var schema = SimulatedTables.schema(table, SimulatedTables.LATE_VERSION);
      var index = schema.globalIndexes().get(random.nextInt(schema.globalIndexes().size()));
      var item = SimulatedTables.item(table, anyId(), random.nextLong(NUMBERS), 0);
      key = ItemOrder.of(schema, index).row(item);
    }
    return key.slice(0, Keyspace.FIXED_PREFIX);
  }

  public int anyTable() {
    return tables.get(random.nextInt(tables.size()));
  }

  /** Returns different IDs, usually several. */
  public List<String> someIds() {
    return Stream.generate(this::anyId).limit(BATCH_KEYS_MAX).distinct().toList();
  }

  public String anyId() {
    return "k" + random.nextInt(KEYS);
  }
}
