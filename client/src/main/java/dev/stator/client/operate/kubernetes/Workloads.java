package dev.stator.client.operate.kubernetes;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;

/**
 * The StatefulSets of a release and their pods, as read at one time.
 *
 * @param pods those of the StatefulSets
 */
record Workloads(List<StatefulSet> sets, List<Pod> pods, List<Pod> routers) {
  static final String COMPONENT_LABEL = "app.kubernetes.io/component";
  static final String CONTROL_PLANE = "control-plane";
  static final String STORAGE_NODE = "storage-node";
  static final String ROUTER = "router";
  static final String CLAIMS = "persistentvolumeclaims";

  /** A pod's volume claim has this prefix and the pod's name. */
  static final String CLAIM_PREFIX = "data-";

  /**
   * @param revision the revision of the current pod template
   * @param observed whether the controller has seen the latest change; if not, {@code revision} is
   *     out of date
   */
  record StatefulSet(
      String name, String component, int replicas, String revision, boolean observed) {
    List<String> podNames() {
      return IntStream.range(0, replicas).mapToObj(ordinal -> name + "-" + ordinal).toList();
    }
  }

  record Pod(String name, String uid, String revision, State state) {}

  enum State {
    /** The server's container is pending, or is waiting for a restart. */
    NOT_RUNNING,
    UNREADY,
    READY,
    TERMINATING
  }

  static Workloads read(KubernetesApi api, String selector)
      throws IOException, InterruptedException {
    var sets = api.list("statefulsets", selector).stream().map(Workloads::statefulSet).toList();
    var pods = api.list("pods", selector);
    return new Workloads(
        sets,
        pods.stream().filter(pod -> !isRouter(pod)).map(Workloads::pod).toList(),
        pods.stream().filter(pod -> isRouter(pod) && !hasEnded(pod)).map(Workloads::pod).toList());
  }

  private static boolean isRouter(JsonNode pod) {
    return pod.at("/metadata/labels").path(COMPONENT_LABEL).asText().equals(ROUTER);
  }

  /** A Deployment replaces a pod that its kubelet has evicted, but does not delete it. */
  private static boolean hasEnded(JsonNode pod) {
    return Set.of("Failed", "Succeeded").contains(pod.at("/status/phase").asText());
  }

  Optional<Pod> pod(String name) {
    return pods.stream().filter(pod -> pod.name().equals(name)).findAny();
  }

  /** Returns the names of the pods that exist or that a StatefulSet is about to create. */
  Set<String> podNames() {
    var names = new TreeSet<String>();
    sets.forEach(set -> names.addAll(set.podNames()));
    pods.forEach(pod -> names.add(pod.name()));
    return names;
  }

  private static Pod pod(JsonNode pod) {
    return new Pod(
        pod.at("/metadata/name").asText(),
        pod.at("/metadata/uid").asText(),
        pod.at("/metadata/labels/controller-revision-hash").asText(),
        state(pod));
  }

  private static StatefulSet statefulSet(JsonNode set) {
    return new StatefulSet(
        set.at("/metadata/name").asText(),
        set.at("/metadata/labels").path(COMPONENT_LABEL).asText(),
        set.at("/spec/replicas").asInt(),
        set.at("/status/updateRevision").asText(),
        set.at("/status/observedGeneration").asLong() >= set.at("/metadata/generation").asLong());
  }

  static State state(JsonNode pod) {
    if (pod.path("metadata").has("deletionTimestamp")) {
      return State.TERMINATING;
    }
    if (pod.at("/status/conditions")
        .valueStream()
        .anyMatch(condition ->
            condition.path("type").asText().equals("Ready")
                && condition.path("status").asText().equals("True"))) {
      return State.READY;
    }
    boolean running =
        pod.at("/status/containerStatuses")
            .valueStream()
            .anyMatch(container ->
                container.path("name").asText().equals("stator")
                    && container.path("state").has("running"));
    return running ? State.UNREADY : State.NOT_RUNNING;
  }
}
