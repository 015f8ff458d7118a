package dev.stator.router.security.access;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import dev.stator.model.cluster.TableDescriptor;
import dev.stator.model.cluster.TableRecord;
import dev.stator.model.error.ErrorCode;
import dev.stator.model.error.RequestException;
import dev.stator.proto.definition.TableDefinitionCodec;
import dev.stator.router.request.table.ResourcePolicies;
import dev.stator.router.request.table.TableArn;
import dev.stator.router.request.table.Tables;
import dev.stator.router.security.auth.Principal;
import dev.stator.router.security.policy.NamedPolicy;
import dev.stator.runtime.memory.MemoryBudget;
import java.time.InstantSource;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Finds the tags and the resource-based policy of tables, indexes and streams. Thread-safe. */
public final class Resources {
  private static final int HEAP_FRACTION = 128;
  private static final int ENTRY_BYTES = 200;
  private static final int TAG_BYTES = 150;

  private final Tables tables;
  private final ResourcePolicies policies;
  private final InstantSource clock;

  /** Decoding a table's definition is too slow to repeat for each request. */
  private final Cache<TagsKey, Map<String, String>> tags =
      Caffeine.newBuilder()
          .maximumWeight(MemoryBudget.heapBytes() / HEAP_FRACTION)
          .<TagsKey, Map<String, String>>weigher((_, each) -> bytes(each))
          .executor(Runnable::run)
          .build();

  private record TagsKey(String tableUuid, long revision, String streamLabel) {}

  Resources(Tables tables, ResourcePolicies policies, InstantSource clock) {
    this.tables = tables;
    this.policies = policies;
    this.clock = clock;
  }

  /** Returns a table or one of its indexes. Neither has to exist. */
  public Resource table(TableArn arn, @Nullable String indexName) {
    var table = tables.find(arn);
    return table == null ? absent(arn, indexName) : table(table, indexName);
  }

  /** Returns a table or one of its indexes. An index has the tags and the policy of its table. */
  public Resource table(TableRecord table, @Nullable String indexName) {
    var arn = arn(TableArn.of(table), indexName);
    return new Resource(arn, arn, () -> tags(table, ""), policies.find(table, ""));
  }

  /**
   * Returns a table, or one of its streams, from a record that can be newer than the router's map.
   *
   * @param streamLabel empty for the table
   * @throws RequestException if the map lacks the table, so that its policy is unknown
   */
  public Resource ofRecord(TableRecord table, String streamLabel) {
    var known = tables.find(TableArn.of(table));
    if (known == null || !known.tableUuid().equals(table.tableUuid())) {
      throw new RequestException(
          ErrorCode.SERVICE_UNAVAILABLE,
          "The table was just created or deleted, and this router cannot check its policy. Try again.");
    }
    var arn = TableArn.of(table) + (streamLabel.isEmpty() ? "" : "/stream/" + streamLabel);
    return new Resource(
        arn, arn, () -> tags(table, streamLabel), policies.find(table, streamLabel));
  }

  /** Returns a stream, which does not have to exist. It has its own tags and policy. */
  public Resource stream(TableArn tableArn, String label) {
    var arn = tableArn + "/stream/" + label;
    long nowMillis = clock.millis();
    var stream = tables.findStream(tableArn, label, nowMillis);
    if (stream == null) {
      return Resource.named(arn);
    }
    var tagged = tables.tagged(tableArn, label, nowMillis);
    return new Resource(
        arn,
        arn,
        () ->
            tagged == null
                ? tables.tagsOfDeleted(
                    TableArn.of(stream.table()), stream.table().tableUuid(), label)
                : tags(tagged, label),
        policies.find(stream.table(), label));
  }

  /**
   * Returns a deleted table with the tags and the policy that it had.
   *
   * @param arn of the table, or of the backup that was created when it was deleted
   */
  public Resource deleted(TableDescriptor table, String arn) {
    var tableArn = new TableArn(table.account(), table.region(), table.name());
    return new Resource(
        arn,
        arn,
        () -> tables.tagsOfDeleted(tableArn, table.tableUuid(), ""),
        policies.ofDeleted(tableArn, table.tableUuid()));
  }

  /**
   * Returns the tags of a table or of one of its streams.
   *
   * @param streamLabel empty for the table
   */
  public Map<String, String> tags(TableRecord table, String streamLabel) {
    return tags.get(
        new TagsKey(table.tableUuid(), table.revision(), streamLabel),
        _ -> TableDefinitionCodec.current(table).tags(streamLabel));
  }

  /** Returns the resource-based policies of the tables in the caller's region, by table name. */
  Map<String, NamedPolicy> tablePolicies(Principal caller) {
    var found = new TreeMap<String, NamedPolicy>();
    tables
        .names(caller, "")
        .forEach(name -> {
          var table = tables.find(new TableArn(caller.account(), caller.region(), name));
          var policy = table == null ? null : policies.find(table, "");
          if (policy != null) {
            found.put(name, policy);
          }
        });
    return found;
  }

  static Resource absent(TableArn arn, @Nullable String indexName) {
    return Resource.named(arn(arn, indexName));
  }

  private static String arn(TableArn table, @Nullable String indexName) {
    return indexName == null ? table.toString() : table + "/index/" + indexName;
  }

  private static int bytes(Map<String, String> tags) {
    int bytes = ENTRY_BYTES;
    for (var tag : tags.entrySet()) {
      bytes += TAG_BYTES + 2 * (tag.getKey().length() + tag.getValue().length());
    }
    return bytes;
  }
}
