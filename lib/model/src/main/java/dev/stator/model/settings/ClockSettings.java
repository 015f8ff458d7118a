package dev.stator.model.settings;

import java.util.List;

/** The cluster settings of the protection against wrong clocks. */
public final class ClockSettings {
  public static final ClusterSetting<Boolean> HOLD_EXPIRY =
      ClusterSetting.flag(
          "clock.hold-expiry",
          true,
          "Delay TTL and stream trimming after the clocks jump forward, in case the new time is wrong. 'stator local' turns it off.");

  public static final List<ClusterSetting<?>> ALL = List.of(HOLD_EXPIRY);

  private ClockSettings() {}
}
