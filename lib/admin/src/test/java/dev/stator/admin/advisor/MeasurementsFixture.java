package dev.stator.admin.advisor;

import dev.stator.admin.advisor.StoredSizes.Size;
import dev.stator.admin.heat.NamedKey;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.ClusterProperties;
import dev.stator.model.cluster.TableRecord;
import dev.stator.model.definition.TableDefinitionBuilder;
import dev.stator.model.heat.HotKey;
import dev.stator.model.heat.KeyText;
import dev.stator.model.history.ClusterUsage;
import dev.stator.model.history.LoadPeriod;
import dev.stator.model.history.Throttles;
import dev.stator.model.history.TimeSpan;
import dev.stator.model.history.Usage;
import dev.stator.model.history.Usage.Requests;
import dev.stator.model.history.UsageKey;
import dev.stator.model.table.Derived;
import dev.stator.model.table.IndexProjection;
import dev.stator.model.table.IndexSchema;
import dev.stator.model.table.KeyAttribute;
import dev.stator.model.table.KeyType;
import dev.stator.model.table.TableSchema;
import dev.stator.proto.definition.TableDefinitionCodec;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Builds measurements. By default, an idle cluster has been measured for two hours. */
final class MeasurementsFixture {
  private static final long NOW = Duration.ofDays(1_000).toMillis();
  private static final KeyAttribute PK = new KeyAttribute("pk", KeyType.S);
  private static final KeyAttribute SK = new KeyAttribute("sk", KeyType.S);

  static final IndexSchema GLOBAL =
      IndexSchema.global("Global", 7, List.of(SK), 1, IndexProjection.ALL);
  static final IndexSchema LOCAL = IndexSchema.local("Local", List.of(PK, SK), IndexProjection.ALL);

  Duration measured = Duration.ofHours(2);
  @Nullable Duration droppedAgo;
  @Nullable TableRecord only;
  @Nullable Double scale;

  /** The period is the last part of the measured time. */
  Duration period = Duration.ofHours(1);

  long fromMillis;
  double otherLoadShare;
  boolean routerStopped;
  boolean estimated;
  ClusterProperties properties = ClusterProperties.EMPTY;
  Size unattributed = Size.ZERO;
  final Map<Integer, Size> sizes = new HashMap<>();

  /** These two apply to the tables that are added afterwards. */
  Duration tableAge = Duration.ofDays(100);

  TableDefinitionBuilder definition = new TableDefinitionBuilder();

  private final Map<String, TableRecord> tables = new HashMap<>();
  private final Map<UsageKey, ClusterUsage.Periods> usage = new HashMap<>();
  private final Map<UsageKey, List<NamedKey>> keys = new HashMap<>();

  TableRecord table(String name, IndexSchema... indexes) {
    var schema =
        new TableSchema(100 + tables.size(), 1, name, PK, SK, 1, Derived.of(List.of(indexes)));
    var table =
        new TableRecord(
            "000000000000",
            "us-east-1",
            schema,
            TableRecord.Status.ACTIVE,
            NOW - tableAge.toMillis(),
            "uuid-" + name,
            TableDefinitionCodec.encode(definition.build()));
    tables.put(ClusterImage.tableKey(table.account(), table.region(), name), table);
    return table;
  }

  /** Sets the usage of the period, which is also the total. An empty index means the table. */
  void recent(TableRecord table, String index, Usage recent) {
    usage.put(key(table, index), new ClusterUsage.Periods(recent, recent));
  }

  /** Sets usage from before the period. */
  void earlier(TableRecord table, String index, Usage total) {
    usage.put(key(table, index), new ClusterUsage.Periods(Usage.NONE, total));
  }

  void indexAdded(TableRecord table, String index, Duration ago) {
    usage.put(
        key(table, index), new ClusterUsage.Periods(Usage.NONE, Usage.NONE, NOW - ago.toMillis()));
  }

  /** Adds a hot key of a table. Add the hottest first. */
  void hotKey(TableRecord table, HotKey.Kind kind, double perSecond, String... values) {
    var attributes = new ArrayList<KeyText.Attribute>();
    for (String value : values) {
      attributes.add(new KeyText.Attribute(attributes.isEmpty() ? "pk" : "sk", KeyType.S, value));
    }
    var all = new ArrayList<>(keys.getOrDefault(key(table, ""), List.of()));
    all.add(new NamedKey(table, null, kind, attributes, perSecond));
    keys.put(key(table, ""), all);
  }

  Measurements build() {
    long since = NOW - measured.toMillis();
    var kept = new TimeSpan(Math.max(since, NOW - Duration.ofHours(1).toMillis()), NOW);
    var span = kept.intersection(new TimeSpan(NOW - period.toMillis(), NOW));
    return new Measurements(
        new ClusterImage("test", 1, Map.of(), new TreeMap<>(), tables).withProperties(properties),
        new AdviceScope(only, fromMillis, 0, scale),
        new LoadPeriod(span, kept, 0, otherLoadShare, routerStopped, List.of()),
        new ClusterUsage(
            since,
            span.startMillis(),
            NOW,
            droppedAgo == null ? 0 : NOW - droppedAgo.toMillis(),
            estimated,
            usage),
        new StoredSizes(sizes, unattributed, 0),
        keys);
  }

  List<Finding> findings() {
    return Findings.of(build(), 100).listed();
  }

  /** Returns gets of one unit each. */
  static Usage gets(long count) {
    return usage(new Requests(count, (double) count, 0, count), Requests.NONE, Requests.NONE, 0);
  }

  static Usage scans(long count, double units, long scanned, long returned) {
    return usage(Requests.NONE, new Requests(count, units, scanned, returned), Requests.NONE, 0);
  }

  /** Returns writes of one unit each. */
  static Usage writes(long count) {
    return usage(Requests.NONE, Requests.NONE, new Requests(count, (double) count, 0, 0), 0);
  }

  static Usage largestItem(int bytes) {
    return usage(Requests.NONE, Requests.NONE, Requests.NONE, bytes);
  }

  static Usage throttled(Throttles reads, Throttles writes) {
    var none = Requests.NONE;
    return new Usage(none, none, none, none, reads, writes, 0, 0, 0);
  }

  private static Usage usage(Requests get, Requests scan, Requests write, int largestItemBytes) {
    return new Usage(
        get, Requests.NONE, scan, write, Throttles.NONE, Throttles.NONE, 0, 0, largestItemBytes);
  }

  private static UsageKey key(TableRecord table, String index) {
    return new UsageKey(table.schema().tableId(), index);
  }
}
