package dev.stator.client.operate.kubernetes;

import static dev.stator.client.operate.kubernetes.Workloads.CLAIMS;
import static dev.stator.client.operate.kubernetes.Workloads.CLAIM_PREFIX;

import com.fasterxml.jackson.databind.JsonNode;
import dev.stator.admin.AdminClient;
import dev.stator.admin.AdminException;
import dev.stator.admin.jobs.JobPoller;
import dev.stator.admin.membership.Removals;
import dev.stator.client.CommandFailure;
import dev.stator.client.operate.admin.ClusterAddress;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.JobRecord;
import dev.stator.model.cluster.JobSpec;
import dev.stator.model.cluster.NodeRecord;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The two steps of a scale-in: drain the nodes before Kubernetes deletes their pods, and remove
 * them afterwards. A node exits when it is removed, so an earlier removal would leave a failing pod
 * that uses up the disruption budget. Both steps can be repeated.
 */
final class ScaleIn {
  private static final Duration REMOVAL_TIMEOUT = Duration.ofMinutes(2);

  private final KubernetesApi api;
  private final String selector;
  private final String memberSelector;
  private final ClusterAddress cluster;

  ScaleIn(KubernetesApi api, ReleaseOption release, ClusterAddress cluster) {
    this.api = api;
    this.selector = release.selector(Workloads.STORAGE_NODE);
    this.memberSelector = release.selector(Workloads.CONTROL_PLANE);
    this.cluster = cluster;
  }

  void drainAllExcept(List<String> keptPods) throws IOException, InterruptedException {
    var leaving = Workloads.read(api, selector).podNames();
    keptPods.forEach(leaving::remove);
    var claims = claimsByPod();
    // Pods that were never scheduled, as after a misspelt zone, may have no control plane to ask.
    // A node whose volume was replaced also has a pending claim, so a running cluster is asked.
    if (leaving.isEmpty()
        || (leaving.stream().allMatch(pod -> isPending(claims, pod)) && !hasReadyMember())) {
      System.out.println("No storage node has to be drained.");
      return;
    }
    try (var admin = cluster.connect()) {
      for (String pod : leaving) {
        for (var node : nodesOf(admin.image(), pod)) {
          drain(admin, node, pod);
        }
      }
    }
  }

  /** Deletes a volume only after the control plane has confirmed that its node is removed. */
  void removeStoppedNodes() throws IOException, InterruptedException {
    var unused = claimsByPod();
    Workloads.read(api, selector).sets().forEach(set -> set.podNames().forEach(unused::remove));
    if (unused.isEmpty()) {
      return;
    }
    try (var admin = cluster.connect()) {
      for (var entry : unused.entrySet()) {
        String claim = CLAIM_PREFIX + entry.getKey();
        var nodes = nodesOf(admin.image(), entry.getKey());
        if (nodes.isEmpty() || !nodes.stream().allMatch(NodeRecord::draining)) {
          System.out.println("Kept the unused volume " + claim + ": it has no drained node.");
          continue;
        }
        for (var node : nodes) {
          remove(admin, node);
        }
        api.delete(CLAIMS, claim, entry.getValue().at("/metadata/uid").asText());
        System.out.println("Deleted the volume " + claim + ".");
      }
    }
  }

  private boolean hasReadyMember() throws IOException, InterruptedException {
    return Workloads.read(api, memberSelector).pods().stream()
        .anyMatch(pod -> pod.state() == Workloads.State.READY);
  }

  private Map<String, JsonNode> claimsByPod() throws IOException, InterruptedException {
    var claims = new TreeMap<String, JsonNode>();
    for (var claim : api.list(CLAIMS, selector)) {
      String name = claim.at("/metadata/name").asText();
      if (name.startsWith(CLAIM_PREFIX)) {
        claims.put(name.substring(CLAIM_PREFIX.length()), claim);
      }
    }
    return claims;
  }

  private static boolean isPending(Map<String, JsonNode> claims, String pod) {
    var claim = claims.get(pod);
    return claim != null && claim.at("/status/phase").asText().equals("Pending");
  }

  private static List<NodeRecord> nodesOf(ClusterImage image, String pod) {
    return image.nodes().values().stream()
        .filter(node -> node.replacedBy() == null && node.host().startsWith(pod + "."))
        .toList();
  }

  private static void drain(AdminClient admin, NodeRecord node, String pod)
      throws InterruptedException {
    System.out.println("Draining " + node.nodeId() + " (" + pod + ").");
    var spec = new JobSpec.Drain(node.nodeId());
    var job =
        admin.jobs().stream()
            .filter(known -> known.runs() && known.spec().equals(spec))
            .findAny()
            .orElseGet(() -> submit(admin, spec));
    var ended = JobPoller.awaitCompletion(admin, job, step -> System.out.println("  " + step));
    if (ended.state() != JobRecord.State.DONE) {
      throw new CommandFailure(
          "The drain of " + pod + " failed, so no pod was deleted: " + ended.why(),
          "Repeat the Helm command, or cancel with 'stator cluster drain NODE --undo' for each drained node.");
    }
  }

  /** A hook cannot ask for confirmation, so the operator gives it by draining the node. */
  private static JobRecord submit(AdminClient admin, JobSpec.Drain drain) {
    try {
      return admin.submit(drain);
    } catch (AdminException e) {
      if (!e.isZoneRisk()) {
        throw e;
      }
      throw new CommandFailure(
          e.problem(),
          "No pod was deleted. To continue anyway, run 'stator cluster drain %s --accept-zone-risk', and repeat the Helm command."
              .formatted(drain.nodeId()));
    }
  }

  private static void remove(AdminClient admin, NodeRecord node) throws InterruptedException {
    var result =
        new Removals(admin, REMOVAL_TIMEOUT, System.out::println)
            .removeNode(node.nodeId(), /* acceptZoneRisk= */ false);
    if (!result.removed()) {
      throw new CommandFailure(
          node.nodeId() + " was not removed. " + result.why(),
          "Check 'stator cluster status' and repeat the Helm command.");
    }
    System.out.println("Removed node " + node.nodeId() + ".");
  }
}
