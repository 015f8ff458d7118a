package dev.stator.router.console;

import dev.stator.admin.doctor.HealthJson;
import dev.stator.model.Bytes;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.PartitionRecord;
import dev.stator.proto.json.JsonText;
import dev.stator.proto.membership.Membership;
import dev.stator.proto.node.NodeReport;
import dev.stator.proto.node.ReplicaReport;
import dev.stator.router.console.cluster.ClusterHealth;
import dev.stator.router.request.json.JsonOutput;
import dev.stator.rpc.control.ControlPlaneClient;
import dev.stator.rpc.control.ControlPlaneUnavailableException;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Renders {@code /console/status.json}: the map, the nodes' reports and the health. Thread-safe.
 */
public final class ClusterStatus {
  private static final Duration REPORT_AGE_MAX = Duration.ofMillis(900);
  private static final int PAGE_PARTITIONS = 10_000;
  private static final Duration MEMBERS_TIMEOUT = Duration.ofSeconds(4);

  private final Supplier<ClusterImage> map;
  private final ControlPlaneClient controlPlane;
  private final Supplier<Map<Long, String>> knownLeaders;
  private final ClusterHealth health;
  private final ReentrantLock asking = new ReentrantLock();
  private @Nullable Membership membership;
  private long askedAtNanos;
  private List<PartitionRecord> askedFor = List.of();

  /**
   * @param knownLeaders the node that last answered this router as each partition's leader
   */
  public ClusterStatus(
      Supplier<ClusterImage> map,
      ControlPlaneClient controlPlane,
      Supplier<Map<Long, String>> knownLeaders) {
    this.map = map;
    this.controlPlane = controlPlane;
    this.knownLeaders = knownLeaders;
    this.health = new ClusterHealth(controlPlane);
  }

  /**
   * @param start the key in hexadecimal at which the page of partitions starts
   */
  public String json(String start) {
    var image = map.get();
    var key = Bytes.ofHex(start);
    var first = Objects.requireNonNullElse(image.partitions().floorKey(key), key);
    var page = image.partitions().tailMap(first).values().stream().limit(PAGE_PARTITIONS).toList();
    var members = membership(page);
    var reports = members == null ? List.<NodeReport>of() : members.reports();
    var out = new JsonOutput(4096).beginObject();
    out.name("clusterId").text(image.clusterId()).name("version").number(image.version());
    var leader = members == null ? null : members.leader();
    out.name("controlPlane").text(leader == null ? "unreachable" : leader);
    addresses(out);
    health(out);
    nodes(out, image, reports, members == null ? Map.of() : members.totals());
    partitions(out, page, reports);
    var next = page.isEmpty() ? null : image.partitions().higherKey(page.getLast().start());
    if (next != null) {
      out.name("nextStart").text(next.hex());
    }
    out.name("tables").beginArray();
    image.tables().values().stream()
        .sorted((one, other) -> one.name().compareTo(other.name()))
        .limit(1000)
        .forEach(table ->
            out.beginObject()
                .name("name")
                .text(table.name())
                .name("status")
                .text(table.status().name())
                .endObject());
    return out.endArray().endObject().toString();
  }

  /** Returns only what commands need to find the control plane. It makes no call. */
  public String addressesJson() {
    var out = new JsonOutput().beginObject();
    addresses(out);
    return out.endObject().toString();
  }

  private void addresses(JsonOutput out) {
    out.name("controlPlaneAddresses").beginArray();
    Stream.concat(controlPlane.configuredAddresses().stream(), controlPlane.addresses().stream())
        .distinct()
        .forEach(out::text);
    out.endArray();
  }

  /** Has the fields of {@code stator cluster status --json}, or null while there is no report. */
  private void health(JsonOutput out) {
    var report = health.report();
    out.name("health")
        .json(
            report == null
                ? "null"
                : JsonText.object(json -> HealthJson.writeFields(json, report.forStatus())));
  }

  private void nodes(
      JsonOutput out,
      ClusterImage image,
      List<NodeReport> reports,
      Map<String, Membership.Totals> totals) {
    var byNode = reports.stream().collect(Collectors.toMap(NodeReport::nodeId, report -> report));
    out.name("nodes").beginArray();
    image.nodes().values().stream()
        .sorted((one, other) -> one.nodeId().compareTo(other.nodeId()))
        .forEach(node -> {
          out.beginObject().name("id").text(node.nodeId()).name("az").text(node.az());
          out.name("address").text(node.serviceAddress());
          var report = byNode.get(node.nodeId());
          if (report != null) {
            out.name("reportedMillis").number(report.physicalMillis());
            // A leader of an earlier release sends all replicas instead of totals.
            var total = totals.getOrDefault(node.nodeId(), Membership.Totals.of(report));
            out.name("replicas").number(total.replicas()).name("leads").number(total.leaders());
            out.name("writes").number(total.writes()).name("reads").number(total.reads());
          }
          out.endObject();
        });
    out.endArray();
  }

  private void partitions(JsonOutput out, List<PartitionRecord> page, List<NodeReport> reports) {
    var leaders = knownLeaders.get();
    var byPartition = new HashMap<Long, Map<String, ReplicaReport>>();
    for (var report : reports) {
      for (var replica : report.replicas()) {
        byPartition
            .computeIfAbsent(replica.partitionId(), id -> new LinkedHashMap<>())
            .put(report.nodeId(), replica);
      }
    }
    out.name("partitions").beginArray();
    for (var partition : page) {
      var byNode = byPartition.getOrDefault(partition.partitionId(), Map.of());
      out.beginObject().name("id").number(partition.partitionId());
      out.name("start").text(partition.start().hex());
      var end = partition.end();
      out.name("end").text(end == null ? "" : end.hex());
      out.name("leader").text(leader(byNode, leaders.getOrDefault(partition.partitionId(), "")));
      out.name("replicas").beginArray();
      partition.replicas().forEach(nodeId -> replica(out, nodeId, byNode.get(nodeId)));
      out.endArray().endObject();
    }
    out.endArray();
  }

  private static String leader(Map<String, ReplicaReport> byNode, String lastKnown) {
    for (var entry : byNode.entrySet()) {
      if (entry.getValue().serving()) {
        return entry.getKey();
      }
    }
    return lastKnown;
  }

  private static void replica(JsonOutput out, String nodeId, @Nullable ReplicaReport replica) {
    out.beginObject().name("node").text(nodeId);
    if (replica != null) {
      out.name("role").text(replica.role()).name("term").number(replica.term());
      out.name("applied").number(replica.appliedIndex());
      out.name("writes").number(replica.commandsApplied());
      out.name("reads").number(replica.readsServed());
    }
    out.endObject();
  }

  /**
   * The control plane leader's view of the members, at most a second old. All callers share one
   * request.
   */
  private @Nullable Membership membership(List<PartitionRecord> page) {
    asking.lock();
    try {
      if (membership == null
          || !page.equals(askedFor)
          || System.nanoTime() - askedAtNanos > REPORT_AGE_MAX.toNanos()) {
        membership = controlPlane.members(page, /* totals= */ true, MEMBERS_TIMEOUT);
        askedFor = page;
        askedAtNanos = System.nanoTime();
      }
    } catch (ControlPlaneUnavailableException e) {
      membership = null;
    } finally {
      asking.unlock();
    }
    return membership;
  }
}
