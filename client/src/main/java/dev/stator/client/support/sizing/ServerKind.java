package dev.stator.client.support.sizing;

import dev.stator.client.support.sizing.MemorySetting.Preset;
import dev.stator.client.support.sizing.MemorySetting.Size;
import java.util.List;
import java.util.Locale;

/**
 * The memory plans of each kind of server. The first plan is the minimum and the second is the
 * preset {@code small}. Totals between two plans are interpolated, and a process uses no more than
 * its last plan. Heaps stay below 32 GiB, where object pointers and the AOT cache are compressed.
 */
public enum ServerKind {
  CONTROL_PLANE(
      3,
      new MemoryPlan(256, 80, 24, 0),
      new MemoryPlan(512, 192, 128, 0),
      new MemoryPlan(16_384, 12_288, 2_048, 0)),
  ROUTER(
      12,
      new MemoryPlan(320, 128, 48, 0),
      new MemoryPlan(1_024, 384, 384, 0),
      new MemoryPlan(49_152, 30_720, 12_288, 0)),
  STORAGE_NODE(
      33,
      new MemoryPlan(384, 128, 64, 24),
      new MemoryPlan(1_536, 512, 384, 256),
      new MemoryPlan(2_048, 512, 384, 640),
      new MemoryPlan(32_768, 8_192, 1_536, 18_432),
      new MemoryPlan(1_048_576, 30_720, 6_144, 870_400)),
  SERVER(
      50,
      new MemoryPlan(640, 288, 96, 24),
      new MemoryPlan(2_304, 1_024, 512, 256),
      new MemoryPlan(3_072, 1_024, 640, 768),
      new MemoryPlan(49_152, 16_384, 4_096, 22_528),
      new MemoryPlan(1_048_576, 30_720, 12_288, 860_160)),
  LOCAL(
      0,
      new MemoryPlan(512, 208, 64, 36),
      new MemoryPlan(2_304, 1_024, 512, 288),
      new MemoryPlan(81_920, 30_720, 8_192, 32_768));

  /** The share of a machine, which leaves room for other servers and for the page cache. */
  private final int machinePercent;

  @SuppressWarnings("ImmutableEnumChecker") // List.of is immutable.
  private final List<MemoryPlan> plans;

  ServerKind(int machinePercent, MemoryPlan... plans) {
    this.machinePercent = machinePercent;
    this.plans = List.of(plans);
  }

  /** Returns the kind that {@code stator COMMAND} runs. */
  public static ServerKind ofCommand(String command) {
    return valueOf(command.toUpperCase(Locale.ROOT).replace('-', '_'));
  }

  /** Whether the process runs one storage node of a cluster of several processes. */
  public boolean hasClusterNode() {
    return this == STORAGE_NODE || this == SERVER;
  }

  public long minimumMib() {
    return plans.getFirst().totalMib();
  }

  public long smallMib() {
    return plans.get(1).totalMib();
  }

  /**
   * Returns the plan for a value of the memory setting.
   *
   * @throws IllegalArgumentException if an explicit size is below the minimum
   */
  public MemoryPlan plan(MemorySetting setting, Machine machine) {
    // Not a pattern switch, because linking one would add 20 ms to every start, twice.
    if (setting instanceof Size size) {
      if (size.mib() < minimumMib()) {
        throw new IllegalArgumentException(
            "memory must be at least %s, not %s. It covers the whole process, not only the heap."
                .formatted(new Size(minimumMib()), size));
      }
      return plan(size.mib());
    }
    return setting == Preset.SMALL
        ? plan(smallMib())
        : plan(Math.max(minimumMib(), machine.automaticMib(smallMib(), machinePercent)));
  }

  private MemoryPlan plan(long totalMib) {
    for (int i = 1; i < plans.size(); i++) {
      if (totalMib <= plans.get(i).totalMib()) {
        return plans.get(i - 1).interpolate(plans.get(i), totalMib);
      }
    }
    return plans.getLast();
  }
}
