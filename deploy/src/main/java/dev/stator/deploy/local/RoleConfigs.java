package dev.stator.deploy.local;

import dev.stator.control.ControlPlaneConfig;
import dev.stator.replication.SharedProcess;
import dev.stator.router.RouterConfig;
import dev.stator.rpc.node.ItemExchange;
import dev.stator.runtime.memory.MemoryBudget;
import dev.stator.runtime.security.ProcessRole;
import dev.stator.storage.node.StorageNodeConfig;
import io.prometheus.client.CollectorRegistry;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Derives the configuration of each role of a {@link LocalCluster}. */
record RoleConfigs(
    Path data, LocalConfig config, MemoryBudget memory, @Nullable SharedProcess sharedProcess) {
  private static final Duration ELECTION_TIMEOUT = Duration.ofSeconds(1);

  RouterConfig router(String controlPlaneAddress, Map<String, ItemExchange> exchanges)
      throws IOException {
    return new RouterConfig(
        data.resolve("router"),
        config.api().host(),
        config.api().bind(),
        config.port(),
        /* advertisedEndpoint= */ "",
        List.of(controlPlaneAddress),
        config.api().account(),
        config.region(),
        ELECTION_TIMEOUT,
        !config.api().realLag(),
        RouterConfig.LocalTriggers.ON,
        memory,
        /* admissionLimit= */ OptionalLong.empty(),
        exchanges::get,
        config.api().origins(),
        /* plainHttp= */ false,
        config.security(ProcessRole.ROUTER),
        config.api().console(),
        config.api().kinesis(),
        config.api().issuers());
  }

  ControlPlaneConfig controlPlane(CollectorRegistry metrics) throws IOException {
    int nodes = config.nodes().layout().nodes();
    return new ControlPlaneConfig(
        data.resolve("control-plane"),
        "c1",
        /* az= */ "",
        "127.0.0.1",
        "127.0.0.1",
        0,
        0,
        List.of(),
        List.of(),
        /* rejoins= */ false,
        /* autoRejoins= */ false,
        /* initialNodes= */ nodes,
        /* initialZones= */ nodes,
        /* initialPartitions= */ nodes,
        /* replicationFactor= */ nodes,
        config.control().splitNewTables(),
        config.control().streamRetention(),
        config.control().settings(),
        /* unsetSettings= */ Set.of(),
        ELECTION_TIMEOUT,
        config.durable(),
        metrics,
        config.security(ProcessRole.CONTROL_PLANE),
        config.objectStore().orDefaultIn(data),
        sharedProcess != null);
  }

  /** A node's region is only a placement label. It is fixed, so that --region can change. */
  StorageNodeConfig node(String zone, String controlPlaneAddress, CollectorRegistry metrics)
      throws IOException {
    return new StorageNodeConfig(
        data.resolve("node-" + zone.toLowerCase(java.util.Locale.ROOT)),
        RouterConfig.DEFAULT_REGION,
        zone,
        "127.0.0.1",
        "127.0.0.1",
        0,
        0,
        "",
        List.of(controlPlaneAddress),
        "",
        ELECTION_TIMEOUT,
        /* quorumReads= */ true,
        /* consistentLimitedReads= */ true,
        config.durable(),
        config.nodes().expiryInterval(),
        config.nodes().limits(),
        memory,
        config.nodes().plantedBugs(),
        metrics,
        config.security(ProcessRole.STORAGE_NODE),
        config.objectStore().orDefaultIn(data),
        sharedProcess);
  }
}
