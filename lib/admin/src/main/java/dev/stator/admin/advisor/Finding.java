package dev.stator.admin.advisor;

import dev.stator.admin.heat.NamedKey;
import dev.stator.model.cluster.TableRecord;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A problem of one table or index.
 *
 * @param weight orders findings of the same kind and severity, heaviest first
 * @param index the name of a local or global index, or null for the table
 * @param period the length of time that the evidence covers
 * @param keys the only part that contains values from items
 */
public record Finding(
    Kind kind,
    Severity severity,
    double weight,
    TableRecord table,
    @Nullable String index,
    Duration period,
    Text text,
    List<Key> keys) {

  /** In the order of the report. */
  public enum Kind {
    THROTTLING,
    OVER_CAPACITY,
    HOT_KEY,
    LARGE_ITEM,
    SCAN_HEAVY,
    UNUSED_INDEX
  }

  /** In the order of the report. */
  public enum Severity {
    /** Requests fail, or are about to. */
    CRITICAL,
    /** Capacity is wasted, or a limit is near. */
    WARNING,
    /** The effect is small, or the evidence is weak. */
    INFO
  }

  /**
   * @param cause identifies the reason of a throttling finding, for programs; otherwise null
   */
  public record Text(String title, String evidence, String advice, @Nullable String cause) {
    Text(String title, String evidence, String advice) {
      this(title, evidence, advice, null);
    }
  }

  /**
   * @param measure the key's rate in words
   */
  public record Key(NamedKey key, String measure) {}

  public Finding {
    keys = List.copyOf(keys);
  }
}
