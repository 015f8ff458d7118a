package dev.stator.router.request.table;

import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.EndedStream;
import dev.stator.model.cluster.TableRecord;
import dev.stator.model.clusterbackup.ReplacedProperty;
import dev.stator.model.error.ErrorCode;
import dev.stator.model.error.RequestException;
import dev.stator.proto.definition.DeletedTableAccess;
import dev.stator.router.security.auth.Principal;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The tables of the cluster's map, by name or ARN. Thread-safe. */
public final class Tables {
  private final Supplier<ClusterImage> map;
  private final TableKeyChecks keys;
  private final @Nullable Overlay overlay;

  /** Shows tables as CREATING or DELETING after the map has completed their change. */
  public interface Overlay {
    /**
     * Returns the table as a request sees it, or null if the request sees none.
     *
     * @param table the map's record
     */
    @Nullable TableRecord show(TableArn arn, @Nullable TableRecord table);

    /** Returns the names of deleted tables that are still listed, in any order. */
    Stream<String> deletedNames(String account, String region);
  }

  public Tables(Supplier<ClusterImage> map) {
    this(map, new TableKeyChecks(map), null);
  }

  private Tables(Supplier<ClusterImage> map, TableKeyChecks keys, @Nullable Overlay overlay) {
    this.map = map;
    this.keys = keys;
    this.overlay = overlay;
  }

  /** Returns a view of the same tables. The overlay does not affect their streams. */
  public Tables withOverlay(Overlay other) {
    return new Tables(map, keys, other);
  }

  public ClusterImage map() {
    return map.get();
  }

  public TableKeyChecks keys() {
    return keys;
  }

  /** Refuses a write if a restore has replaced this cluster. SDKs do not retry the error. */
  public void requireWritable() {
    ReplacedProperty.requireUnset(map.get());
  }

  /** Returns the table if it exists and its items can be read and written. */
  public static TableRecord requireUsable(@Nullable TableRecord table) {
    if (table == null || isClosedReplica(table)) {
      throw notFound("Requested resource not found");
    }
    return switch (table.status()) {
      case ACTIVE, UPDATING -> table;
      case CREATING, DELETING -> throw notFound("Requested resource not found");
    };
  }

  /** Whether the table is joining or leaving a global table, and therefore serves no items. */
  public static boolean isClosedReplica(TableRecord table) {
    var replica = table.schema().replica();
    return replica != null && !replica.acceptsWrites();
  }

  /** The table that a request describes or deletes, whatever its status. */
  public TableRecord named(TableArn arn) {
    var table = find(arn);
    if (table == null) {
      throw absent(arn);
    }
    return table;
  }

  public @Nullable TableRecord find(TableArn arn) {
    return overlay == null ? stored(arn) : overlay.show(arn, stored(arn));
  }

  /** Returns a record of some version of the map, with the status that this view gives it. */
  public TableRecord shown(TableRecord table) {
    return overlay == null
        ? table
        : Objects.requireNonNull(overlay.show(TableArn.of(table), table));
  }

  private @Nullable TableRecord stored(TableArn arn) {
    return map.get().table(arn.account(), arn.region(), arn.name());
  }

  /** Returns the names of the caller's tables that sort after {@code after}, in order. */
  public Stream<String> names(Principal principal, String after) {
    var names =
        map.get()
            .tables()
            .after(principal.account(), principal.region(), after)
            .map(TableRecord::name);
    if (overlay == null) {
      return names;
    }
    var deleted =
        overlay
            .deletedNames(principal.account(), principal.region())
            .filter(name -> name.compareTo(after) > 0);
    return Stream.concat(names, deleted).distinct().sorted();
  }

  /** Returns the stream that an ARN names, even if it is disabled or its table was deleted. */
  public TableStream stream(StreamArn arn, long nowMillis) {
    var stream = findStream(arn, nowMillis);
    if (stream == null) {
      throw arn.absent();
    }
    return stream;
  }

  public @Nullable TableStream findStream(StreamArn arn, long nowMillis) {
    return findStream(arn.table(), arn.label(), nowMillis);
  }

  public @Nullable TableStream findStream(TableArn arn, String label, long nowMillis) {
    var table = stored(arn);
    var stream = table == null ? null : TableStream.of(table);
    if (stream != null && stream.label().equals(label)) {
      return stream;
    }
    var key = EndedStream.key(arn.account(), arn.region(), arn.name(), label);
    var ended = map.get().readableStream(key, nowMillis);
    return ended == null ? null : TableStream.of(ended, table);
  }

  /**
   * Whether a stream of a table can be read.
   *
   * @param table perhaps newer than what the map says
   */
  public boolean hasStream(TableRecord table, String label, long nowMillis) {
    var stream = table.schema().stream();
    return (stream != null && stream.label().equals(label))
        || findStream(TableArn.of(table), label, nowMillis) != null;
  }

  /**
   * Returns the table that stores the tags of itself or of one of its readable streams, or null.
   *
   * @param streamLabel empty for the table's own tags
   */
  public @Nullable TableRecord tagged(TableArn arn, String streamLabel, long nowMillis) {
    var table = find(arn);
    if (table == null || streamLabel.isEmpty()) {
      return table;
    }
    var stream = findStream(arn, streamLabel, nowMillis);
    boolean has = stream != null && stream.table().tableUuid().equals(table.tableUuid());
    return has ? table : null;
  }

  /**
   * Returns the tags that a deleted table or one of its streams had.
   *
   * @param streamLabel empty for the table
   */
  public Map<String, String> tagsOfDeleted(TableArn arn, String tableUuid, String streamLabel) {
    var tableKey = ClusterImage.tableKey(arn.account(), arn.region(), arn.name());
    return DeletedTableAccess.tags(map.get(), tableKey, tableUuid, streamLabel);
  }

  /**
   * Returns the caller's streams, including ended ones, the newest first.
   *
   * @param tableName null for the streams of all tables
   */
  public List<TableStream> streams(
      Principal principal, @Nullable String tableName, long nowMillis) {
    var image = map.get();
    var tables =
        tableName == null
            ? image.tables().after(principal.account(), principal.region(), "")
            : Stream.ofNullable(image.table(principal.account(), principal.region(), tableName));
    var enabled = tables.map(TableStream::of).filter(Objects::nonNull);
    var ended =
        image.readableStreams(nowMillis).stream()
            .filter(stream -> tableName == null || stream.table().name().equals(tableName))
            .map(stream -> TableStream.of(stream, stored(TableArn.of(stream.table()))));
    return Stream.concat(enabled, ended)
        .filter(stream -> isOf(stream.table(), principal))
        .sorted(TableStream.NEWEST_FIRST)
        .toList();
  }

  private static boolean isOf(TableRecord table, Principal principal) {
    return table.account().equals(principal.account()) && table.region().equals(principal.region());
  }

  public static RequestException absent(TableArn arn) {
    return notFound("Requested resource not found: Table: " + arn.name() + " not found");
  }

  private static RequestException notFound(String message) {
    return new RequestException(ErrorCode.RESOURCE_NOT_FOUND, message);
  }
}
