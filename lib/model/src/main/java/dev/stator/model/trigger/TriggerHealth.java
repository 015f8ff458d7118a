package dev.stator.model.trigger;

import dev.stator.model.stream.ShardId;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A trigger's health, as reported by the router that runs it. It is not stored.
 *
 * @param delivered the changes delivered since that router took the trigger
 * @param givenUp the changes discarded since then
 * @param lagMillis for each shard, the age of the oldest change that was read but not delivered, or
 *     0
 * @param lastError the last error since that router took the trigger, or empty
 * @param lastErrorMillis since 1970
 * @param note a remark for the operator, such as that the stream has ended, or empty
 * @param stop null unless the trigger may not deliver
 */
public record TriggerHealth(
    long delivered,
    long givenUp,
    Map<ShardId, Long> lagMillis,
    String lastError,
    long lastErrorMillis,
    String note,
    @Nullable TriggerStop stop) {
  public static final TriggerHealth UNKNOWN = new TriggerHealth(0, 0, Map.of(), "", 0, "", null);

  public TriggerHealth {
    lagMillis = Map.copyOf(lagMillis);
  }

  public long lagMillisMax() {
    return lagMillis.values().stream().mapToLong(Long::longValue).max().orElse(0);
  }
}
