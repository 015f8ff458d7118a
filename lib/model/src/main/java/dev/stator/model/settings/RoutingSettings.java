package dev.stator.model.settings;

import java.util.List;

/** The cluster settings of the routers' choice of replicas. */
public final class RoutingSettings {
  public static final ClusterSetting<Boolean> ZONE_LOCAL_READS =
      ClusterSetting.flag(
          "routing.zone-local-reads",
          true,
          "Whether eventually consistent reads prefer a replica in the router's zone.");

  public static final List<ClusterSetting<?>> ALL = List.of(ZONE_LOCAL_READS);

  private RoutingSettings() {}
}
