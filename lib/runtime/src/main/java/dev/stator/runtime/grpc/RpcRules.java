package dev.stator.runtime.grpc;

import static dev.stator.runtime.security.ProcessRole.ADMIN;
import static dev.stator.runtime.security.ProcessRole.CONTROL_PLANE;
import static dev.stator.runtime.security.ProcessRole.ROUTER;
import static dev.stator.runtime.security.ProcessRole.STORAGE_NODE;

import dev.stator.runtime.security.ProcessRole;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * The roles that may call each RPC on a secure cluster. A secure server does not start if it serves
 * an RPC that is not listed here.
 */
public final class RpcRules {
  /**
   * @param server the role that serves the RPC; clients send it to no other
   * @param audited whether allowed calls are written to the audit log; denied ones always are
   */
  public record Rule(ProcessRole server, Set<ProcessRole> callers, boolean audited) {}

  private static final Map<String, Rule> RULES = build();

  private RpcRules() {}

  private static Map<String, Rule> build() {
    var rules = new TreeMap<String, Rule>();
    addControlPlane(rules);
    addStorageNode(rules);
    return Collections.unmodifiableMap(rules);
  }

  private static void addControlPlane(Map<String, Rule> rules) {
    new Service(rules, "ControlPlaneService", CONTROL_PLANE)
        .audited("RegisterNode", STORAGE_NODE)
        .allow("Heartbeat", STORAGE_NODE)
        .allow("Watch", CONTROL_PLANE, STORAGE_NODE, ROUTER, ADMIN)
        .audited("CreateTable", ROUTER)
        .audited("UpdateTable", ROUTER)
        .audited("DeleteTable", ROUTER)
        .audited("SubmitJob", ROUTER, ADMIN)
        .allow("Jobs", ROUTER, ADMIN)
        .allow("Members", ROUTER, ADMIN)
        .allow("IndexBuilds", ROUTER, ADMIN)
        .audited("AddTrigger", ROUTER, ADMIN) // TriggerHandler limits the targets
        .audited("ChangeTrigger", ROUTER, ADMIN)
        .allow("Triggers", ROUTER, STORAGE_NODE, ADMIN)
        .allow("RunTriggers", ROUTER)
        .audited("ChangeProperties", ROUTER, ADMIN) // PropertyAccess limits the keys
        .allow("UpgradeStatus", ADMIN)
        .audited("FinalizeUpgrade", ADMIN)
        .allow("MemberVersions", CONTROL_PLANE);
    new Service(rules, "HeatService", CONTROL_PLANE)
        .allow("ReportHeat", STORAGE_NODE)
        .allow("Overview", ROUTER, ADMIN)
        .allow("HotKeys", ROUTER, ADMIN);
    new Service(rules, "HistoryService", CONTROL_PLANE)
        .allow("ReportTraffic", ROUTER)
        .allow("ReadSeries", ROUTER, ADMIN)
        .allow("ReadUsage", ROUTER, ADMIN)
        .allow("ReadHeatGrid", ROUTER, ADMIN)
        .allow("ReadRangeLoad", ROUTER, ADMIN)
        .allow("ReadLoadPeriod", ROUTER, ADMIN)
        .allow("ReadTableSeries", ROUTER, ADMIN)
        .allow("ReadThrottles", ADMIN)
        .allow("ReadNodeSeries", ROUTER, ADMIN)
        .allow("ReadEvents", ROUTER, ADMIN)
        .allow("CopyHistory", CONTROL_PLANE);
    new Service(rules, "MembershipService", CONTROL_PLANE)
        .allow("DescribeMember", CONTROL_PLANE, ROUTER, ADMIN)
        .audited("JoinMember", CONTROL_PLANE)
        .audited("RemoveMember", ADMIN)
        .audited("RemoveNode", ADMIN);
    new Service(rules, "DiagnosticsService", CONTROL_PLANE)
        .allow("DiagnoseMember", CONTROL_PLANE, ADMIN)
        .allow("AttachRouter", ROUTER)
        .allow("RouterHeartbeat", ROUTER)
        .allow("ListRouters", CONTROL_PLANE, ROUTER, ADMIN)
        .allow("DiagnoseRouter", CONTROL_PLANE, ADMIN)
        .allow("ReadSlowRequests", ROUTER, ADMIN)
        .audited("ReadMemberFile", ADMIN)
        .audited("ReadRouterFile", ADMIN)
        .allow("ReadHealth", ROUTER, ADMIN);
    new Service(rules, "RecoveryService", CONTROL_PLANE)
        .allow("PlanRecovery", ADMIN)
        .audited("StartRecovery", ADMIN)
        .allow("AbandonedReplicas", STORAGE_NODE);
    new Service(rules, "MemberCounterService", CONTROL_PLANE)
        .allow("ExchangeCounters", STORAGE_NODE);
    new Service(rules, "MemberRelayService", CONTROL_PLANE)
        .allow("Ping", ROUTER, CONTROL_PLANE)
        .allow("Relay", ROUTER);
    new Service(rules, "CapacityService", CONTROL_PLANE).allow("ReportUsage", ROUTER);
    new Service(rules, "DaxService", CONTROL_PLANE).allow("AnnounceDaxRouter", ROUTER);
    new Service(rules, "BalancerService", CONTROL_PLANE).allow("BalancerStatus", ROUTER, ADMIN);
    new Service(rules, "KeyService", CONTROL_PLANE)
        .allow("ReportKeys", CONTROL_PLANE, STORAGE_NODE, ROUTER)
        .allow("KeyStatus", ADMIN)
        .audited("PutCustomerKey", ADMIN)
        .audited("RemoveCustomerKey", ADMIN)
        .audited("RevokeCustomerKey", ADMIN)
        .audited("RotateKey", ADMIN);
    new Service(rules, "MetadataBackupService", CONTROL_PLANE)
        .audited("FetchMetadata", ADMIN)
        .audited("FetchSavedMetadata", ADMIN)
        .allow("DescribeRestore", CONTROL_PLANE, ADMIN)
        .audited("RestoreMetadata", ADMIN);
    new Service(rules, "ReplacementService", CONTROL_PLANE)
        .audited("ReinstateCluster", ADMIN)
        .allow("CheckReplaced", ROUTER);
    new Service(rules, "ScrubService", CONTROL_PLANE)
        .allow("CompareMembers", ADMIN)
        .allow("MemberDigest", CONTROL_PLANE)
        .allow("FetchComparedState", CONTROL_PLANE)
        .audited("RepairMember", CONTROL_PLANE);
    new Service(rules, "MemberService", CONTROL_PLANE)
        .allow("FetchState", CONTROL_PLANE)
        .allow("SeesLeader", CONTROL_PLANE)
        .allow("Greet", CONTROL_PLANE);
  }

  private static void addStorageNode(Map<String, Rule> rules) {
    // Nodes recover transactions through the exchange, and `cluster verify` scans through it.
    new Service(rules, "ItemService", STORAGE_NODE).allow("Exchange", ROUTER, STORAGE_NODE, ADMIN);
    new Service(rules, "NodeRelayService", STORAGE_NODE)
        .allow("Ping", ROUTER, STORAGE_NODE)
        .allow("Relay", ROUTER, STORAGE_NODE);
    new Service(rules, "VectorService", STORAGE_NODE).allow("VectorIndexStatus", CONTROL_PLANE);
    new Service(rules, "TailService", STORAGE_NODE).allow("FollowTail", ROUTER);
    new Service(rules, "NodeSurveyService", STORAGE_NODE)
        .allow("SurveyNode", ADMIN)
        .audited("FetchCachedMap", ADMIN)
        .allow("NodeGeneration", CONTROL_PLANE);
    new Service(rules, "NodeCounterService", STORAGE_NODE).allow("ReadCounter", CONTROL_PLANE);
    new Service(rules, "DataTaskService", STORAGE_NODE).allow("RunTask", CONTROL_PLANE);
    new Service(rules, "FeedService", STORAGE_NODE)
        .allow("ReadFeed", ROUTER)
        .allow("InspectFeed", ROUTER)
        .allow("ProposeFeedCommand", ROUTER) // only the commands of one consumer
        .allow("AnnounceRouter", ROUTER);
    new Service(rules, "NodeDiagnosticsService", STORAGE_NODE)
        .audited("ReadNodeFile", ADMIN)
        .allow("DiagnoseNode", CONTROL_PLANE, ADMIN, STORAGE_NODE);
    new Service(rules, "ReplicaRecoveryService", STORAGE_NODE)
        .allow("InspectReplicas", CONTROL_PLANE)
        .allow("InspectTransactions", ADMIN)
        .allow("PromoteSurvivor", CONTROL_PLANE)
        .allow("AbandonedReplicas", STORAGE_NODE);
    new Service(rules, "NodeService", STORAGE_NODE)
        .allow("CreateReplica", CONTROL_PLANE)
        .allow("RemoveReplica", CONTROL_PLANE)
        .allow("SeedReplica", CONTROL_PLANE)
        .allow("ChangeVoters", CONTROL_PLANE)
        .allow("TransferLeadership", CONTROL_PLANE)
        .allow("ProposeCommand", CONTROL_PLANE, STORAGE_NODE)
        .allow("ShipIndexRows", STORAGE_NODE)
        .allow("Verify", CONTROL_PLANE, ADMIN)
        .audited("TrimStream", ADMIN)
        .allow("IndexProgress", CONTROL_PLANE)
        .allow("SplitPartition", CONTROL_PLANE)
        .allow("MergePartitions", CONTROL_PLANE)
        .allow("FreezePartition", STORAGE_NODE)
        .allow("CopyPartition", STORAGE_NODE)
        .allow("FlushReplica", STORAGE_NODE)
        .audited("StopReplica", CONTROL_PLANE, ADMIN)
        .allow("CompareDigest", STORAGE_NODE)
        .allow("DigestAt", CONTROL_PLANE, ADMIN, STORAGE_NODE)
        .allow("Status", CONTROL_PLANE, ADMIN)
        .allow("SeesLeader", STORAGE_NODE)
        .allow("FetchSnapshot", STORAGE_NODE);
  }

  /** Returns the rules by full method name, such as {@code stator.v1.NodeService/Status}. */
  public static Map<String, Rule> all() {
    return RULES;
  }

  private record Service(Map<String, Rule> rules, String name, ProcessRole server) {
    Service allow(String method, ProcessRole... callers) {
      return add(method, callers, /* audited= */ false);
    }

    Service audited(String method, ProcessRole... callers) {
      return add(method, callers, /* audited= */ true);
    }

    private Service add(String method, ProcessRole[] callers, boolean audited) {
      var roles = Collections.unmodifiableSet(EnumSet.copyOf(List.of(callers)));
      rules.put("stator.v1." + name + "/" + method, new Rule(server, roles, audited));
      return this;
    }
  }
}
