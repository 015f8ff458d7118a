package dev.stator.admin.status;

import dev.stator.admin.AdminClient;
import dev.stator.admin.AdminException;
import dev.stator.admin.ShortHex;
import dev.stator.admin.keys.EncryptionReport;
import dev.stator.admin.keys.KeysAdmin;
import dev.stator.admin.keys.TableEncryption;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.JobRecord;
import dev.stator.model.cluster.NodeRecord;
import dev.stator.model.cluster.PartitionRecord;
import dev.stator.model.encryption.EncryptionState;
import dev.stator.model.recovery.PartitionRecovery;
import dev.stator.proto.cluster.IndexBuild;
import dev.stator.proto.membership.Membership;
import dev.stator.proto.node.ClockReport;
import dev.stator.rpc.control.ControlPlaneClient;
import dev.stator.rpc.health.ClusterSnapshot;
import dev.stator.rpc.health.ClusterSurveyor;
import dev.stator.rpc.health.HealthReport;
import dev.stator.rpc.health.ReplicaCondition;
import dev.stator.rpc.health.ReplicaVote;
import dev.stator.rpc.health.Survey;
import dev.stator.rpc.membership.MemberReport;
import dev.stator.runtime.security.ProcessRole;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The status of a cluster, taken from one snapshot.
 *
 * @param upgradePending whether a process supports a newer version, or a partition has an older one
 * @param controlPlane a one-line summary of its members
 * @param health the problems, with the levels that they have in the status
 * @param jobs running and queued jobs
 * @param indexBuilds global indexes that are being backfilled
 * @param encryption how each table is encrypted
 */
public record StatusReport(
    String clusterId,
    long mapVersion,
    int clusterVersion,
    boolean upgradePending,
    String controlPlane,
    List<String> memberIds,
    HealthReport health,
    List<Node> nodes,
    List<Partition> partitions,
    List<JobRecord> jobs,
    List<IndexBuild> indexBuilds,
    List<TableEncryption> encryption) {

  /**
   * @param draining whether the node is being drained or has been drained
   * @param replicas the number of replicas on the node
   * @param plantedBugs the deliberate bugs that the node runs with. They do not affect {@link
   *     #healthy}, which the chaos tests wait for.
   */
  public record Node(
      String nodeId,
      String az,
      String region,
      String address,
      boolean alive,
      boolean draining,
      long replicas,
      List<String> plantedBugs,
      ClockReport clock) {}

  /**
   * @param leader node ID, or null while no replica serves
   * @param indexLagMillis how far global index propagation lags
   * @param replicas those of the map, and then any other voters
   * @param replicasMissing how many replicas a recovery has yet to add
   */
  public record Partition(
      long id,
      String range,
      @Nullable String leader,
      long term,
      boolean active,
      long indexLagMillis,
      List<Replica> replicas,
      int replicasMissing) {

    /** Whether its replicas follow a leader that did not answer. */
    public boolean leaderUnknown() {
      return replicas.stream().anyMatch(each -> each.condition() == ReplicaCondition.UNKNOWN);
    }

    /** Whether it has no leader and too few running replicas to elect one. */
    public boolean lostMajority() {
      if (!active || leaderUnknown() || leader != null) {
        return false;
      }
      var running =
          replicas.stream().filter(each -> each.condition().runs()).map(Replica::nodeId).toList();
      return !ReplicaVote.hasMajority(
          replicas.stream().collect(Collectors.toMap(Replica::nodeId, Replica::vote)),
          running::contains);
    }
  }

  /**
   * @param appliedIndex -1 if the node is unreachable
   * @param lag log entries behind the leader's commit index, or behind the most advanced replica
   * @param fault why the replica stopped, or empty
   */
  public record Replica(
      String nodeId,
      String az,
      String role,
      long appliedIndex,
      long lag,
      String fault,
      ReplicaCondition condition,
      ReplicaVote vote) {
    static final String STOPPED = "STOPPED";

    public boolean stopped() {
      return role.equals(STOPPED);
    }

    public boolean reachable() {
      return appliedIndex >= 0;
    }
  }

  /**
   * Queries every process. Without a control plane leader, jobs and backfills are left out.
   *
   * @throws AdminException if no control plane member responds
   */
  public static StatusReport collect(AdminClient admin) throws InterruptedException {
    var survey = survey(admin);
    if (!survey.hasLeader()) {
      return withoutLeader(survey);
    }
    return of(
        survey,
        members(admin),
        jobs(admin),
        admin.indexBuilds(),
        new KeysAdmin(admin).report().tables());
  }

  /** Returns the parts of the status that need no control plane leader. */
  public static StatusReport withoutLeader(Survey survey) {
    return of(survey, null, List.of(), List.of(), encryption(survey.snapshot().image()));
  }

  private static Survey survey(AdminClient admin) throws InterruptedException {
    var surveyor = new ClusterSurveyor(admin::channel, /* quick= */ true);
    admin.preferRespondingMember();
    ClusterImage image;
    try {
      image = admin.image();
    } catch (AdminException e) {
      // A member that has restarted has no map until there is a leader.
      var members =
          MemberReport.collect(admin.memberProbe(), admin.ask(ControlPlaneClient::addresses));
      if (members == null || members.leader() != null) {
        throw e;
      }
      return surveyor.survey(ClusterImage.EMPTY, members);
    }
    return surveyor.survey(image, admin::memberReport);
  }

  private static List<TableEncryption> encryption(ClusterImage image) {
    return new EncryptionReport(image, EncryptionState.of(image), null).tables();
  }

  /** Empty if the control plane has just lost its leader. */
  private static List<JobRecord> jobs(AdminClient admin) {
    try {
      return admin.jobs();
    } catch (AdminException e) {
      return List.of();
    }
  }

  private static @Nullable Membership members(AdminClient admin) {
    try {
      return admin.members();
    } catch (AdminException e) {
      return null;
    }
  }

  private static String controlPlane(MemberReport report) {
    if (report.leader() == null) {
      return report.leaderUnknown() ? "with an unknown leader" : "without a leader";
    }
    var names = new ArrayList<String>();
    for (var member : report.members()) {
      String id = member.recorded().id();
      names.add(
          id
              + (id.equals(report.leader())
                  ? " (leader)"
                  : member.running() ? "" : " (UNREACHABLE)"));
    }
    return String.join(", ", names);
  }

  private static StatusReport of(
      Survey survey,
      @Nullable Membership members,
      List<JobRecord> jobs,
      List<IndexBuild> indexBuilds,
      List<TableEncryption> encryption) {
    var snapshot = survey.snapshot();
    var image = snapshot.image();
    var replicas =
        image.partitions().values().stream()
            .flatMap(partition -> partition.replicas().stream())
            .collect(Collectors.groupingBy(nodeId -> nodeId, Collectors.counting()));
    var nodes =
        image.nodes().values().stream()
            .filter(node -> node.replacedBy() == null)
            .sorted(Comparator.comparing(NodeRecord::az).thenComparing(NodeRecord::nodeId))
            .map(node ->
                new Node(
                    node.nodeId(),
                    node.az(),
                    node.region(),
                    node.serviceAddress(),
                    snapshot.reports().containsKey(node.nodeId()),
                    node.draining(),
                    replicas.getOrDefault(node.nodeId(), 0L),
                    plantedBugs(snapshot, node.nodeId()),
                    clock(snapshot, node.nodeId())))
            .toList();
    var partitions =
        image.partitions().values().stream().map(each -> partition(snapshot, each)).toList();
    return new StatusReport(
        image.clusterId(),
        image.version(),
        image.clusterVersion(),
        upgradePending(snapshot, members),
        controlPlane(survey.members()),
        Survey.names(survey.servers(ProcessRole.CONTROL_PLANE)),
        HealthReport.of(survey).forStatus(),
        nodes,
        partitions,
        jobs.stream().filter(JobRecord::runs).toList(),
        indexBuilds,
        encryption);
  }

  private static boolean upgradePending(ClusterSnapshot snapshot, @Nullable Membership members) {
    int version = snapshot.image().clusterVersion();
    var reports = snapshot.reports().values();
    return (members != null && members.supportedVersions().newest() > version)
        || reports.stream().anyMatch(node -> node.supportedVersions().newest() > version)
        || reports.stream()
            .flatMap(node -> node.replicas().stream())
            .anyMatch(replica -> replica.serving() && replica.semanticsVersion() < version);
  }

  private static ClockReport clock(ClusterSnapshot snapshot, String nodeId) {
    var report = snapshot.reports().get(nodeId);
    return report == null ? ClockReport.NORMAL : report.clock();
  }

  private static List<String> plantedBugs(ClusterSnapshot snapshot, String nodeId) {
    var report = snapshot.reports().get(nodeId);
    return report == null ? List.of() : report.plantedBugs();
  }

  /** Returns the status of one partition. */
  public static Partition partition(ClusterSnapshot snapshot, PartitionRecord partition) {
    long id = partition.partitionId();
    long newest = -1;
    long term = 0;
    var votes = ReplicaVote.of(snapshot, partition);
    for (String nodeId : votes.keySet()) {
      var replica = snapshot.replica(nodeId, id);
      if (replica != null) {
        newest = Math.max(newest, Math.max(replica.committedIndex(), replica.appliedIndex()));
        term = Math.max(term, replica.term());
      }
    }
    String leader = snapshot.servingLeader(id);
    var replicas = new ArrayList<Replica>();
    for (var vote : votes.entrySet()) {
      String nodeId = vote.getKey();
      var replica = snapshot.replica(nodeId, id);
      String az = az(snapshot.image(), nodeId);
      var condition = ReplicaCondition.of(snapshot, id, nodeId, leader);
      replicas.add(
          replica == null
              ? new Replica(nodeId, az, "unreachable", -1, 0, "", condition, vote.getValue())
              : new Replica(
                  nodeId,
                  az,
                  replica.alive() ? replica.role() : Replica.STOPPED,
                  replica.appliedIndex(),
                  newest - replica.appliedIndex(),
                  replica.fault(),
                  condition,
                  vote.getValue()));
    }
    return new Partition(
        id,
        ShortHex.range(partition.start(), partition.end()),
        leader,
        term,
        partition.active(),
        indexLagMillis(snapshot, partition),
        replicas,
        PartitionRecovery.replicasMissing(snapshot.image(), partition));
  }

  private static long indexLagMillis(ClusterSnapshot snapshot, PartitionRecord partition) {
    long lag = 0;
    for (String nodeId : partition.replicas()) {
      var replica = snapshot.replica(nodeId, partition.partitionId());
      lag = replica == null ? lag : Math.max(lag, replica.indexLagMillis());
    }
    return lag;
  }

  private static String az(ClusterImage image, String nodeId) {
    var node = image.nodes().get(nodeId);
    return node == null ? "?" : node.az();
  }

  /** Whether the cluster's own servers work. See {@link HealthReport#forStatus}. */
  public boolean healthy() {
    return health.healthy();
  }
}
