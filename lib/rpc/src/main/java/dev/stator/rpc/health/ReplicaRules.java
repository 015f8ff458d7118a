package dev.stator.rpc.health;

import static dev.stator.runtime.health.Finding.Check.REPLICAS;

import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.PartitionRecord;
import dev.stator.model.recovery.PartitionRecovery;
import dev.stator.proto.node.ReplicaReport;
import dev.stator.runtime.health.Finding;
import dev.stator.runtime.health.FindingLimits;
import dev.stator.runtime.text.Figures;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Checks that every partition has a leader, and that all its replicas follow it. */
public final class ReplicaRules {
  private ReplicaRules() {}

  static List<Finding> check(Survey survey) {
    var snapshot = survey.snapshot();
    var partitions = snapshot.image().partitions().values();
    if (survey.clusterVersion() == 0) {
      return List.of();
    }
    if (partitions.isEmpty()) {
      return List.of(noPartitions(snapshot.image()));
    }
    var findings = new ArrayList<Finding>();
    partitions.forEach(partition -> findings.addAll(partition(survey, partition)));
    return REPLICAS.orOk(
        FindingLimits.apply(findings),
        "Every partition has a leader, and all replicas follow it (%s)."
            .formatted(Figures.count(partitions.size(), "partition")));
  }

  /** Explains why a cluster has not created its first partitions. */
  public static Finding noPartitions(ClusterImage image) {
    var zones = new TreeMap<String, Integer>();
    image.nodes().values().stream()
        .filter(node -> node.replacedBy() == null)
        .forEach(node -> zones.merge(node.az(), 1, Integer::sum));
    return REPLICAS.failure(
        List.of(),
        "The cluster has no partitions yet. Nodes by zone: " + zones + ".",
        "Start the nodes that --initial-nodes and --initial-zones ask for; by default three, each with another --az. To correct a node's zone, restart it with the right --az.");
  }

  /** Returns the replicas that keep a partition from electing a leader until other nodes answer. */
  public static List<Finding> waiting(ClusterSnapshot snapshot, PartitionRecord partition) {
    long id = partition.partitionId();
    String leader = snapshot.servingLeader(id);
    return partition.replicas().stream()
        .filter(
            nodeId -> ReplicaCondition.of(snapshot, id, nodeId, leader) == ReplicaCondition.WAITING)
        .flatMap(nodeId ->
            replica(
                List.of("partition " + id),
                nodeId,
                ReplicaCondition.WAITING,
                snapshot.replica(nodeId, id),
                false)
                .stream())
        .toList();
  }

  private static List<Finding> partition(Survey survey, PartitionRecord partition) {
    var snapshot = survey.snapshot();
    long id = partition.partitionId();
    var subject = List.of("partition " + id);
    String leader = snapshot.servingLeader(id);
    var findings = new ArrayList<Finding>();
    var conditions = new ArrayList<ReplicaCondition>();
    var votes = ReplicaVote.of(snapshot, partition);
    for (String nodeId : votes.keySet()) {
      var condition = ReplicaCondition.of(snapshot, id, nodeId, leader);
      conditions.add(condition);
      replica(subject, nodeId, condition, snapshot.replica(nodeId, id), leader != null)
          .ifPresent(findings::add);
    }
    if (conditions.contains(ReplicaCondition.CONFLICT)) {
      findings.addFirst(conflict(subject));
    } else if (leader == null
        && !conditions.contains(ReplicaCondition.UNKNOWN)
        && !conditions.contains(ReplicaCondition.WAITING)) {
      // First, so that the limit on the number of findings keeps it.
      findings.addFirst(leaderless(survey, partition, votes, conditions));
    } else if (ReplicaVote.VOTER.in(votes).size() > partition.replicas().size()) {
      findings.add(
          REPLICAS.warning(
              subject,
              "It has an extra voter, and needs " + ReplicaVote.describeMajority(votes) + ".",
              "Wait before you stop a node. The extra voter is removed when the move ends; see 'stator cluster jobs'."));
    }
    if (PartitionRecovery.isRefilling(snapshot.image().propertySet(), id)) {
      findings.add(
          REPLICAS.failure(
              subject,
              "Its refill has not finished, so requests fail.",
              "'stator cluster recover --all --dry-run' shows the progress or the failure. See docs/operate/recovery/refill.md."));
    } else if (PartitionRecovery.replicasMissing(snapshot.image(), partition) > 0) {
      findings.add(
          REPLICAS.failure(
              subject,
              "Replicas are missing after a recovery.",
              "Start storage nodes. The replicas are added when nodes are available."));
    }
    return findings;
  }

  private static Finding conflict(List<String> subject) {
    return REPLICAS.failure(
        subject,
        "It has stopped, because its replicas have conflicting histories. An old copy of a data directory has probably voted.",
        "Delete no data. Choose a history: read docs/operate/recovery/old-copy.md and run 'stator cluster recover --all --dry-run'.");
  }

  private static Finding leaderless(
      Survey survey,
      PartitionRecord partition,
      Map<String, ReplicaVote> votes,
      List<ReplicaCondition> conditions) {
    var subject = List.of("partition " + partition.partitionId());
    if (conditions.stream().allMatch(ReplicaCondition.OFFLINE::equals)
        && survey.servers().stream()
            .anyMatch(node -> node.timedOut() && partition.replicas().contains(node.name()))) {
      return REPLICAS.failure(
          subject,
          "Whether it serves is unknown: none of its nodes answered in time.",
          "Check those nodes, and the network between them and this machine.");
    }
    long id = partition.partitionId();
    boolean hasMajority =
        ReplicaVote.hasMajority(
            votes, nodeId -> ReplicaCondition.of(survey.snapshot(), id, nodeId, null).runs());
    String needs =
        ReplicaVote.VOTER.in(votes).equals(partition.replicas())
                && votes.size() == partition.replicas().size()
            ? ""
            : " Its voters are changing: it needs " + ReplicaVote.describeMajority(votes) + ".";
    return partition.active() && !hasMajority
        ? REPLICAS.failure(
            subject,
            "Too few replicas run to elect a leader, so requests fail." + needs,
            "Restart their nodes, with their disks mounted."
                + replacedNodes(survey, partition)
                + " If their data is lost for good, read docs/operate/recovery/partition.md and run 'stator cluster recover --all --dry-run'.")
        : REPLICAS.failure(
            subject,
            "There is no leader, so requests fail." + needs,
            "An election takes seconds. If this lasts, run 'stator doctor' to check the nodes' Raft ports and clocks.");
  }

  private static String replacedNodes(Survey survey, PartitionRecord partition) {
    var text = new StringBuilder();
    for (String nodeId : partition.replicas()) {
      var node = survey.snapshot().image().nodes().get(nodeId);
      if (node != null && node.replacedBy() != null) {
        text.append(
            " %s was replaced, but returns if a node starts at %s with its directory."
                .formatted(nodeId, node.serviceAddress()));
      }
    }
    return text.toString();
  }

  private static Optional<Finding> replica(
      List<String> subject,
      String nodeId,
      ReplicaCondition condition,
      @Nullable ReplicaReport report,
      boolean hasLeader) {
    String replica = "The replica on " + nodeId;
    return Optional.ofNullable(
        switch (condition) {
          case CURRENT, OFFLINE -> null; // ReachabilityRules reports the node.
          case CONFLICT -> null; // It is reported once for the partition.
          case UNKNOWN ->
              REPLICAS.warning(
                  subject,
                  "Whether its leader %s serves is unknown: that node did not answer this check, but a follower still hears from it."
                      .formatted(nodeId),
                  "Check again. If this lasts, check that node's load and its service port.");
          case STUCK ->
              REPLICAS.failure(
                  subject,
                  replica
                      + " is stuck: it is over 10 seconds behind its leader, and applies nothing.",
                  "Check that node's disk and log, and restart it if the disk works. Do not restart another node until then.");
          case WAITING ->
              REPLICAS.failure(
                  subject,
                  "%s waits for %s: its log is torn, damaged or outdated, so its vote is restricted. There is no leader, and requests fail."
                      .formatted(
                          replica,
                          String.join(
                              " and ", Objects.requireNonNull(report).progress().awaitedVoters())),
                  "Start or reconnect the awaited nodes, which loses nothing. If their data is lost for good, read docs/operate/recovery/damage.md.");
          case OPENING ->
              REPLICAS.warning(
                  subject,
                  replica + " is not open yet.",
                  "Wait for the node to open it. If this lasts, check the node's log.");
          case STOPPED ->
              REPLICAS.failure(
                  subject,
                  replica + " has stopped: " + Objects.requireNonNull(report).fault(),
                  remedy(report, hasLeader));
          case ISOLATED ->
              REPLICAS.failure(
                  subject,
                  replica + " has no contact with its leader, so it receives no writes.",
                  "Check that the other nodes can reach that node's Raft port. 'stator doctor' tests the ports.");
          case LAGGING ->
              REPLICAS.warning(
                  subject,
                  replica + " is catching up with its leader.",
                  "Wait before you restart another node. If this lasts, check the node's disk and network.");
        });
  }

  private static String remedy(ReplicaReport stopped, boolean hasLeader) {
    if (stopped.needsKey()) {
      return "It resumes when the node has the key. If the key is revoked or its table is deleted,"
          + " it is rebuilt once the partition has a leader.";
    }
    if (stopped.needsNewerRelease()) {
      return "Its data is kept, and it resumes when the node runs a newer release.";
    }
    return hasLeader
        ? "The control plane will rebuild it from the other replicas."
        : "It cannot be rebuilt until the partition has a leader.";
  }
}
