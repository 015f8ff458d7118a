package dev.stator.runtime.log;

import java.util.List;

/**
 * The loggers whose messages never quote an item, a request, a secret or the failure of a replica.
 * Read every statement of a logger before you add it.
 */
final class ReviewedLoggers {
  private static final List<String> PREFIXES =
      List.of(
          "dev.stator.control.FoundingCheck",
          "dev.stator.control.MemberAdmission",
          "dev.stator.control.MemberFolder",
          "dev.stator.control.MemberStartup",
          "dev.stator.control.cluster.keys.BarrierReconciler",
          "dev.stator.control.cluster.membership.",
          "dev.stator.control.cluster.recovery.RecoveryCoordinator",
          "dev.stator.deploy.sizing.",
          "dev.stator.replication.ratis.Failover",
          "dev.stator.replication.ratis.LogPurger",
          "dev.stator.replication.ratis.VoteGuard",
          "dev.stator.replication.ratis.disk.LogRepair",
          "dev.stator.replication.transport.PeerClient",
          "dev.stator.replication.transport.PeerServer",
          "dev.stator.router.delivery.global.link.Copies",
          "dev.stator.router.delivery.region.transport.InboundConnections",
          "dev.stator.router.delivery.region.transport.PeerConnections",
          "dev.stator.router.delivery.trigger.Triggers",
          "dev.stator.rpc.directory.",
          "dev.stator.rpc.map.VersionFile",
          "dev.stator.runtime.audit.AuditWriter",
          "dev.stator.runtime.clock.",
          "dev.stator.runtime.grpc.GrpcChannels",
          "dev.stator.runtime.grpc.RpcAuthorizer",
          "dev.stator.runtime.lifecycle.",
          "dev.stator.runtime.net.Acceptor",
          "dev.stator.runtime.net.HostResolver",
          "dev.stator.runtime.security.connection.RefusalLog",
          "dev.stator.runtime.security.tls.ProcessTls",
          "dev.stator.runtime.version.",
          "dev.stator.storage.health.ClockGuard",
          "dev.stator.storage.health.DiskGuard",
          "dev.stator.storage.health.SpaceReclaimer",
          "dev.stator.storage.node.ControlPlaneLink",
          "dev.stator.storage.snapshot.SnapshotFetcher",
          "dev.stator.storage.vector.distance.Kernels");

  private ReviewedLoggers() {}

  static boolean contains(String logger) {
    return PREFIXES.stream().anyMatch(logger::startsWith);
  }
}
