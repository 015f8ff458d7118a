package dev.stator.router.request.table;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.ResourcePolicyKeys;
import dev.stator.model.cluster.TableRecord;
import dev.stator.proto.definition.DeletedTableAccess;
import dev.stator.router.security.policy.NamedPolicy;
import dev.stator.runtime.memory.MemoryBudget;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The parsed resource-based policies of tables and streams. Thread-safe. */
public final class ResourcePolicies {
  private static final long CACHE_BYTES_MAX = Math.max(8 << 20, MemoryBudget.heapBytes() / 32);

  private static final int BYTES_PER_CHAR = 12;

  /** The heap of one parsed value of a list, or one segment of an ARN. */
  private static final int ELEMENT_BYTES = 200;

  private static final int ENTRY_BYTES = 512;

  private final Supplier<ClusterImage> map;
  private final Cache<String, Parsed> cache =
      Caffeine.newBuilder()
          .executor(Runnable::run)
          .maximumWeight(CACHE_BYTES_MAX)
          .<String, Parsed>weigher((_, parsed) -> heapBytes(parsed.stored()))
          .build();

  private record Parsed(String stored, NamedPolicy policy) {}

  public ResourcePolicies(Supplier<ClusterImage> map) {
    this.map = map;
  }

  /**
   * Estimates the heap of a parsed policy, in which short elements take the most for their size.
   */
  private static int heapBytes(String stored) {
    int elements = (int) stored.chars().filter(c -> c == ',' || c == ':').count();
    return ENTRY_BYTES + BYTES_PER_CHAR * stored.length() + ELEMENT_BYTES * elements;
  }

  /**
   * Returns the policy in the newest map, or null. A table's policy also covers its indexes.
   *
   * @param streamLabel empty for the table's own policy
   */
  public @Nullable NamedPolicy find(TableRecord table, String streamLabel) {
    var key = ResourcePolicyKeys.of(table, streamLabel);
    var stored = map.get().properties().get(key);
    return stored == null
        ? null
        : parse(
            key,
            stored,
            () -> TableArn.of(table) + (streamLabel.isEmpty() ? "" : "/stream/" + streamLabel));
  }

  /** Returns the policy that a deleted table had, or null. */
  public @Nullable NamedPolicy ofDeleted(TableArn arn, String tableUuid) {
    var tableKey = ClusterImage.tableKey(arn.account(), arn.region(), arn.name());
    var key = DeletedTableAccess.policyKey(tableKey, tableUuid);
    var stored = DeletedTableAccess.policy(map.get(), key);
    return stored == null ? null : parse(key, stored, arn::toString);
  }

  private NamedPolicy parse(String key, String stored, Supplier<String> arn) {
    var cached = cache.getIfPresent(key);
    if (cached == null || !cached.stored().equals(stored)) {
      cached = new Parsed(stored, StoredResourcePolicy.decode(stored).policy(arn.get()));
      cache.put(key, cached);
    }
    return cached.policy();
  }
}
