package dev.stator.rpc.health;

import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.NodeRecord;
import dev.stator.model.membership.ControlPlaneMember;
import dev.stator.model.membership.ControlPlaneMembers;
import dev.stator.proto.node.NodeReport;
import dev.stator.proto.node.ReplicaReport;
import dev.stator.rpc.diagnostics.ClockReading;
import dev.stator.rpc.diagnostics.DiagnosticsClient;
import dev.stator.rpc.diagnostics.DiagnosticsClient.AttachedRouter;
import dev.stator.rpc.diagnostics.KnownRouter;
import dev.stator.rpc.membership.MemberReport;
import dev.stator.rpc.node.NodeClient;
import dev.stator.rpc.node.NodeUnreachableException;
import dev.stator.runtime.retry.Poll;
import dev.stator.runtime.security.ProcessRole;
import io.grpc.ManagedChannel;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Asks all processes of a cluster for their facts, in parallel. It needs no control plane leader,
 * and makes a few calls to each process however many tables there are. Thread-safe.
 */
public final class ClusterSurveyor {
  private static final Duration NODE_TIMEOUT = Duration.ofSeconds(3);
  private static final int CLOCK_SAMPLES = 3;

  /** A replica that is behind counts as stuck if it applies nothing for this long. */
  private static final Duration PROGRESS_TIMEOUT = Duration.ofSeconds(2);

  private final Function<String, ManagedChannel> channels;
  private final DiagnosticsClient diagnostics;

  private record Node(Server server, @Nullable NodeReport report) {}

  private record Member(Server server, List<Server> routers, List<KnownRouter> knownRouters) {}

  /** Asks the control plane's members about themselves. */
  public interface MemberSource {
    MemberReport collect() throws InterruptedException;
  }

  /**
   * @param quick whether processes skip the fsync probe, and test only a sample of the ports
   */
  public ClusterSurveyor(Function<String, ManagedChannel> channels, boolean quick) {
    this.channels = channels;
    this.diagnostics = new DiagnosticsClient(channels::apply, quick);
  }

  /** Surveys a cluster whose members the caller has already asked. */
  public Survey survey(ClusterImage image, MemberReport members) throws InterruptedException {
    return survey(image, () -> members);
  }

  /** Asks the processes in the map while {@code source} runs, so that their timeouts overlap. */
  public Survey survey(ClusterImage image, MemberSource source) throws InterruptedException {
    var nodes =
        StaggeredCalls.start(
            image.nodes().values().stream().filter(node -> node.replacedBy() == null).toList(),
            this::storageNode);
    var asked = new HashMap<ControlPlaneMember, CompletableFuture<Member>>();
    ControlPlaneMembers.of(image).active().forEach(each -> asked.put(each, askMember(each)));
    var members = source.collect();
    var controlPlane =
        members.members().stream()
            .map(each -> asked.computeIfAbsent(each.recorded(), this::askMember))
            .toList();
    var servers = new ArrayList<Server>();
    var reports = new HashMap<String, NodeReport>();
    controlPlane.forEach(member -> servers.add(member.join().server()));
    for (var pending : nodes) {
      var node = pending.join();
      servers.add(node.server());
      if (node.report() != null) {
        reports.put(node.server().name(), node.report());
      }
    }
    servers.addAll(
        distinct(
            controlPlane.stream().flatMap(member -> member.join().routers().stream()).toList()));
    return new Survey(
        Instant.now(),
        withProgress(new ClusterSnapshot(image, reports)),
        members,
        servers,
        controlPlane.stream().flatMap(member -> member.join().knownRouters().stream()).toList());
  }

  /** Asks the nodes whose replicas are behind again, until each has made progress or time is up. */
  private ClusterSnapshot withProgress(ClusterSnapshot first) throws InterruptedException {
    var later = new HashMap<>(first.reports());
    var snapshot = first.withLaterReports(later);
    var poll = Poll.of(PROGRESS_TIMEOUT, PROGRESS_TIMEOUT.dividedBy(4));
    for (var nodes = withoutProgress(snapshot);
        !nodes.isEmpty() && poll.pause();
        nodes = withoutProgress(snapshot)) {
      nodes.forEach(node -> later.remove(node.nodeId()));
      for (var pending : nodes.stream().map(node -> async(() -> report(node))).toList()) {
        pending.join().ifPresent(report -> later.put(report.nodeId(), report));
      }
      snapshot = first.withLaterReports(later);
    }
    return snapshot;
  }

  private static List<NodeRecord> withoutProgress(ClusterSnapshot snapshot) {
    return snapshot.image().nodes().values().stream()
        .filter(node -> hasStuckReplica(snapshot, node.nodeId()))
        .toList();
  }

  /** A stalled disk needs no second report. */
  private static boolean hasStuckReplica(ClusterSnapshot snapshot, String nodeId) {
    var report = snapshot.reports().get(nodeId);
    return report != null
        && !ResourceRules.isStalled(report.latency())
        && report.replicas().stream()
            .filter(ReplicaCondition::isLate)
            .map(ReplicaReport::partitionId)
            .anyMatch(id ->
                ReplicaCondition.of(snapshot, id, nodeId, snapshot.servingLeader(id))
                    == ReplicaCondition.STUCK);
  }

  private Optional<NodeReport> report(NodeRecord node) {
    try {
      return Optional.of(
          new NodeClient(channels.apply(node.serviceAddress()), NODE_TIMEOUT).status());
    } catch (NodeUnreachableException e) {
      return Optional.empty();
    }
  }

  private static <T> CompletableFuture<T> async(Supplier<T> task) {
    return CompletableFuture.supplyAsync(task, Thread::startVirtualThread);
  }

  private CompletableFuture<Member> askMember(ControlPlaneMember member) {
    reconnect(member.serviceAddress());
    var server = async(() -> member(member));
    return async(() -> {
      var list = diagnostics.listRouters(member.serviceAddress());
      var routers = list.attached().stream().map(router -> async(() -> router(router))).toList();
      return new Member(
          server.join(),
          routers.stream().flatMap(router -> router.join().stream()).toList(),
          list.known());
    });
  }

  private Server member(ControlPlaneMember member) {
    var answer = diagnostics.member(member.serviceAddress());
    return new Server(
        ProcessRole.CONTROL_PLANE,
        member.id(),
        "",
        member.serviceAddress(),
        member.raftAddress(),
        answer,
        clockIn(answer));
  }

  /** Otherwise gRPC's backoff hides a restarted process. */
  private void reconnect(String address) {
    channels.apply(address).resetConnectBackoff();
  }

  private Node storageNode(NodeRecord node) {
    reconnect(node.serviceAddress());
    var answer = diagnostics.storageNode(node.serviceAddress());
    var clock = clockIn(answer);
    NodeReport report = null;
    if (!(answer instanceof DiagnosticsClient.Unreachable)) {
      var client = new NodeClient(channels.apply(node.serviceAddress()), NODE_TIMEOUT);
      try {
        report = client.status();
        if (clock == null) {
          clock = ClockReading.measure(() -> client.status().physicalMillis(), CLOCK_SAMPLES);
        }
      } catch (NodeUnreachableException e) {
        answer = DiagnosticsClient.Unreachable.TIMED_OUT;
      }
    }
    return new Node(
        new Server(
            ProcessRole.STORAGE_NODE,
            node.nodeId(),
            node.az(),
            node.serviceAddress(),
            node.raftAddress(),
            answer,
            clock),
        report);
  }

  private static @Nullable ClockReading clockIn(DiagnosticsClient.Answer answer) {
    return answer instanceof DiagnosticsClient.Reported reported ? reported.clock() : null;
  }

  /**
   * A member keeps a router's stream for some time after the router has changed to another member.
   */
  private static List<Server> distinct(List<Server> routers) {
    var answered =
        routers.stream()
            .filter(router -> router.facts() != null)
            .map(Server::address)
            .collect(Collectors.toSet());
    return routers.stream()
        .filter(router -> router.facts() != null || !answered.contains(router.address()))
        .sorted(Comparator.comparing(Server::address))
        .toList();
  }

  /** Returns nothing for a router that has left its member in the meantime. */
  private Optional<Server> router(AttachedRouter router) {
    var answer = diagnostics.router(router);
    if (answer instanceof DiagnosticsClient.Unreachable
        && !diagnostics.routersOf(router.member()).contains(router)) {
      return Optional.empty();
    }
    return Optional.of(
        Server.router(router.apiAddress(), router.sourceIp(), answer, clockIn(answer)));
  }
}
