package dev.stator.router.request.lag;

import dev.stator.model.cluster.TableRecord;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The tags and resource policies that tables and streams had before this router changed them. Each
 * is visible for one second. A stream label is empty for the table itself. Thread-safe.
 */
public final class MetadataHistory {
  private static final Duration LAG = Duration.ofMillis(ItemHistory.LAG_MILLIS);
  private static final long TAG_BYTES = 512;
  private static final String NO_POLICY = "";

  private final ExpiringValues<Map<String, String>> tags;
  private final ExpiringValues<String> policies;

  MetadataHistory(InstantSource clock) {
    this.tags = new ExpiringValues<>(clock, LAG, each -> TAG_BYTES * each.size());
    this.policies = new ExpiringValues<>(clock, LAG, String::length);
  }

  public void tagsChanged(TableRecord table, String streamLabel, Map<String, String> before) {
    tags.putIfAbsent(table.account(), name(table, streamLabel), before);
  }

  /** Returns the tags that a lagging read sees. */
  public Map<String, String> tags(
      TableRecord table, String streamLabel, Map<String, String> current) {
    return Objects.requireNonNullElse(tags.get(table.account(), name(table, streamLabel)), current);
  }

  /**
   * @param before the stored policy, or null if there was none
   */
  public void policyChanged(TableRecord table, String streamLabel, @Nullable String before) {
    policies.putIfAbsent(
        table.account(), name(table, streamLabel), before == null ? NO_POLICY : before);
  }

  /** Returns the stored policy that a lagging read sees, or null if it sees none. */
  public @Nullable String policy(TableRecord table, String streamLabel, @Nullable String current) {
    String earlier = policies.get(table.account(), name(table, streamLabel));
    if (earlier == null) {
      return current;
    }
    return earlier.equals(NO_POLICY) ? null : earlier;
  }

  void end(String account) {
    tags.removeAll(account);
    policies.removeAll(account);
  }

  private static String name(TableRecord table, String streamLabel) {
    return table.tableUuid() + "/" + streamLabel;
  }
}
