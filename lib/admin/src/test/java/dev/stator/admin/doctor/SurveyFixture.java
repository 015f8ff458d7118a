package dev.stator.admin.doctor;

import dev.stator.model.Bytes;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.ClusterProperties;
import dev.stator.model.cluster.NodeRecord;
import dev.stator.model.cluster.PartitionRecord;
import dev.stator.model.cluster.ReplicasPerNode;
import dev.stator.model.cluster.TableRecord;
import dev.stator.model.cluster.VoterTransition;
import dev.stator.model.membership.ControlPlaneMember;
import dev.stator.model.settings.TableScope;
import dev.stator.model.version.VersionRange;
import dev.stator.proto.membership.MemberClock;
import dev.stator.proto.node.ClockReport;
import dev.stator.proto.node.LatencyReport;
import dev.stator.proto.node.NodeReport;
import dev.stator.proto.node.ReplicaProgress;
import dev.stator.proto.node.ReplicaReport;
import dev.stator.proto.node.SnapshotProgress;
import dev.stator.rpc.diagnostics.ClockReading;
import dev.stator.rpc.diagnostics.DiagnosticsClient;
import dev.stator.rpc.diagnostics.KnownRouter;
import dev.stator.rpc.diagnostics.ProcessFacts;
import dev.stator.rpc.health.ClusterSnapshot;
import dev.stator.rpc.health.HealthReport;
import dev.stator.rpc.health.Server;
import dev.stator.rpc.health.Survey;
import dev.stator.rpc.membership.MemberReport;
import dev.stator.runtime.diagnostics.DiskFacts;
import dev.stator.runtime.diagnostics.MachineFacts;
import dev.stator.runtime.diagnostics.PortFacts;
import dev.stator.runtime.diagnostics.TlsFacts;
import dev.stator.runtime.health.Finding;
import dev.stator.runtime.security.ProcessRole;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** A healthy secure cluster with a member, a node and a router on each of three machines. */
final class SurveyFixture {
  static final Instant NOW = Instant.parse("2030-01-01T00:00:00Z");
  static final long GIB = 1L << 30;

  final Map<String, Draft> servers = new TreeMap<>();
  final Map<String, ClockReport> nodeClocks = new TreeMap<>();
  Map<Long, List<String>> replicas = Map.of(1L, List.of("n1", "n2", "n3"));
  Set<String> drained = Set.of();
  List<String> apiNames = List.of();
  int clusterVersion = 2;
  ClusterProperties properties = ClusterProperties.EMPTY;
  Map<String, MemberClock> memberClocks = Map.of();
  Map<String, TableRecord> tables = Map.of();
  boolean hasLeader = true;
  List<KnownRouter> knownRouters = List.of();
  boolean secure = true;

  /** One server. Its addresses are NAME:1 for the service and NAME:2 for Raft. */
  static final class Draft {
    ProcessRole role;
    String az = "";
    String machine;
    String release = "0.2.0";
    ClockReading clock = new ClockReading(0, 1);
    long openFiles = 100;
    long openFilesMax = 65_536;
    String directory = "/data";
    String fileSystem = "ext4";
    long freeGib = 50;
    long fsyncMillis = 1;
    String diskError = "";
    Instant expiry = NOW.plus(Duration.ofDays(100));
    String authority = "ca";
    List<String> trusted = List.of("ca");
    String masterKey = "key";
    List<String> exposedKeys = List.of();
    boolean reloadFailing;
    PortFacts ports = PortFacts.NONE;
    DiagnosticsClient.Answer answer;
    List<Finding> findings = List.of();
    @Nullable TableScope scope = new TableScope("000000000000", "us-east-1");
    boolean inTouch = true;
    boolean votes = true;

    // The node's replicas. By default, n1 leads.
    boolean serves;
    @Nullable String knownLeader = "n1";
    long leaderContactMillis;
    long appliedIndex = 50_000;
    String fault = "";
    ReplicaProgress progress = ReplicaProgress.UNKNOWN;
    long diskStallMicros;
    String followerRole = "FOLLOWER";

    /** Null for the map's replicas. A node with other voters has a replica of every partition. */
    @Nullable List<String> reportedVoters;

    VoterTransition transition = VoterTransition.NONE;

    /** The entries that it applies between two reports. */
    long appliedLater;

    ReplicaReport replica(long id, List<String> voters, boolean later) {
      return new ReplicaReport(
              id,
              serves ? "LEADER" : followerRole,
              knownLeader,
              serves,
              1,
              appliedIndex,
              appliedIndex + (later ? appliedLater : 0),
              reportedVoters == null ? voters : reportedVoters,
              leaderContactMillis,
              fault.isEmpty(),
              1,
              Bytes.EMPTY,
              null,
              0,
              0,
              0,
              fault,
              SnapshotProgress.NONE,
              1,
              false,
              progress)
          .withTransition(transition);
    }

    TlsFacts tls() {
      return new TlsFacts(
          Map.of("tls", expiry),
          List.of("db.example.com", "*.db.example.com"),
          authority,
          trusted,
          masterKey,
          exposedKeys,
          reloadFailing);
    }

    Server server(String name) {
      var fsync = Duration.ofMillis(fsyncMillis);
      var disk =
          new DiskFacts(
              directory,
              fileSystem,
              100 * GIB,
              freeGib * GIB,
              5 * GIB,
              role != ProcessRole.ROUTER,
              fsync,
              fsync,
              diskError);
      var facts =
          new ProcessFacts(
              release,
              new VersionRange(1, 2),
              new MachineFacts(machine, openFiles, openFilesMax),
              disk,
              tls(),
              ports,
              findings,
              scope);
      return new Server(
          role,
          name,
          az,
          name + ":1",
          name + ":2",
          answer == null ? new DiagnosticsClient.Reported(facts, clock) : answer,
          answer instanceof DiagnosticsClient.Unreachable ? null : clock);
    }
  }

  SurveyFixture() {
    for (int i = 1; i <= 3; i++) {
      add("c" + i, ProcessRole.CONTROL_PLANE, "m" + i);
      add("r" + i, ProcessRole.ROUTER, "m" + i);
      add("n" + i, ProcessRole.STORAGE_NODE, "m" + i).az = "z" + i;
    }
    servers.get("n1").serves = true;
  }

  Draft add(String name, ProcessRole role, String machine) {
    var draft = new Draft();
    draft.role = role;
    draft.machine = machine;
    servers.put(name, draft);
    return draft;
  }

  Survey survey() {
    var all =
        servers.entrySet().stream().map(each -> each.getValue().server(each.getKey())).toList();
    var members = new ArrayList<MemberReport.Member>();
    var nodes = new HashMap<String, NodeRecord>();
    var reports = new HashMap<String, NodeReport>();
    servers.forEach((name, draft) -> {
      boolean running = !(draft.answer instanceof DiagnosticsClient.Unreachable);
      if (draft.role == ProcessRole.CONTROL_PLANE) {
        var recorded =
            new ControlPlaneMember(name, name + ":2", name + ":1", ControlPlaneMember.State.VOTER);
        members.add(
            new MemberReport.Member(
                recorded,
                draft.votes,
                running,
                running && draft.inTouch,
                1,
                memberClocks.getOrDefault(name, MemberClock.UNKNOWN),
                draft.az));
      } else if (draft.role == ProcessRole.STORAGE_NODE) {
        nodes.put(
            name,
            new NodeRecord(
                name,
                "r",
                draft.az,
                name,
                name + ":2",
                name + ":1",
                "",
                null,
                drained.contains(name)));
        if (running) {
          reports.put(name, report(name, draft, false));
        }
      }
    });
    var later = new HashMap<>(reports);
    later.replaceAll((name, _) -> report(name, servers.get(name), true));
    var snapshot = new ClusterSnapshot(image(nodes), reports).withLaterReports(later);
    return new Survey(
        NOW, snapshot, new MemberReport(hasLeader ? "c1" : null, members), all, knownRouters);
  }

  private NodeReport report(String name, Draft node, boolean later) {
    var own =
        replicas.entrySet().stream()
            .filter(each -> each.getValue().contains(name) || node.reportedVoters != null)
            .map(each -> node.replica(each.getKey(), each.getValue(), later))
            .toList();
    return new NodeReport(
        name,
        0,
        own,
        new VersionRange(1, 2),
        List.of(),
        nodeClocks.getOrDefault(name, ClockReport.NORMAL),
        ReplicasPerNode.DEFAULT,
        new LatencyReport(0, 0, node.diskStallMicros, 0, 0, 0, Map.of(), true));
  }

  private ClusterImage image(Map<String, NodeRecord> nodes) {
    var partitions = new TreeMap<Bytes, PartitionRecord>();
    replicas.forEach((id, voters) ->
        partitions.put(
            Bytes.EMPTY, new PartitionRecord(id, Bytes.EMPTY, null, 1, voters, "n1", true)));
    return clusterVersion == 0
        ? ClusterImage.EMPTY
        : new ClusterImage("c", 1, nodes, partitions, tables)
            .withClusterVersion(clusterVersion)
            .withProperties(properties);
  }

  HealthReport report() {
    return Doctor.report(survey(), PortFacts.NONE, secure ? new Draft().tls() : null, apiNames);
  }
}
