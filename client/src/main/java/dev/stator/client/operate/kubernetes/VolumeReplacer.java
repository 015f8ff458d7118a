package dev.stator.client.operate.kubernetes;

import com.fasterxml.jackson.databind.JsonNode;
import dev.stator.admin.AdminException;
import dev.stator.client.CommandFailure;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Deletes the claim of a pod that cannot be scheduled because its local volume was on a deleted
 * machine. The StatefulSet then creates an empty one, and the server copies its data from the
 * others.
 *
 * <p>A claim is deleted only if its volume is tied to named machines, none of them has had a Node
 * object for the whole delay, and other servers have the data. A machine that is cordoned or down
 * still has its Node object. A network disk is tied to a zone, so it never qualifies.
 */
final class VolumeReplacer {
  /** Asks the Stator cluster; see {@link SurvivingCopies}. */
  interface Copies {
    /** Returns why the pod's volume may hold data that no majority has. */
    Optional<String> missingFor(String component, String pod) throws InterruptedException;
  }

  /**
   * @param nodeLabel the label that identifies one machine in a volume's node affinity
   */
  record Options(String selector, String nodeLabel, Duration delay) {}

  private final KubernetesApi api;
  private final Options options;
  private final Copies copies;
  private final LongSupplier nanoClock;
  private final Consumer<String> log;

  /** By the claim's UID. Kept in memory, so a restart begins the delay again. */
  private Map<String, Long> missingSinceNanos = Map.of();

  private Set<String> lastMessages = Set.of();

  VolumeReplacer(
      KubernetesApi api,
      Options options,
      Copies copies,
      LongSupplier nanoClock,
      Consumer<String> log) {
    this.api = api;
    this.options = options;
    this.copies = copies;
    this.nanoClock = nanoClock;
    this.log = log;
  }

  /** Examines every unscheduled pod once, and logs what has changed since the last call. */
  void poll() throws IOException, InterruptedException {
    var stillMissing = new HashMap<String, Long>();
    var messages = new TreeSet<String>();
    for (var pod : api.list("pods", options.selector(), "spec.nodeName=")) {
      String name = pod.at("/metadata/name").asText();
      try {
        examine(pod, stillMissing).ifPresent(message -> messages.add(name + ": " + message));
      } catch (CommandFailure | AdminException e) {
        messages.add(name + ": " + e.getMessage());
      }
    }
    messages.stream().filter(message -> !lastMessages.contains(message)).forEach(log);
    lastMessages = messages;
    missingSinceNanos = stillMissing;
  }

  private Optional<String> examine(JsonNode pod, Map<String, Long> stillMissing)
      throws IOException, InterruptedException {
    String name = pod.at("/metadata/name").asText();
    String claimName = Workloads.CLAIM_PREFIX + name;
    var claim = api.find(Workloads.CLAIMS, claimName).orElse(null);
    if (claim == null || claim.path("metadata").has("deletionTimestamp") || !hasNoMachine(claim)) {
      return Optional.empty();
    }
    String uid = claim.at("/metadata/uid").asText();
    long nowNanos = nanoClock.getAsLong();
    long sinceNanos = missingSinceNanos.getOrDefault(uid, nowNanos);
    stillMissing.put(uid, sinceNanos);
    if (nowNanos - sinceNanos < options.delay().toNanos()) {
      return Optional.of(
          "The machine of its volume no longer exists. Waiting %d s for it to return."
              .formatted(options.delay().toSeconds()));
    }
    String component = pod.at("/metadata/labels").path(Workloads.COMPONENT_LABEL).asText();
    var missing = copies.missingFor(component, name);
    if (missing.isPresent()) {
      return Optional.of(
          "Keeping its volume, because %s. Check 'stator cluster status'."
              .formatted(missing.get()));
    }
    api.delete(Workloads.CLAIMS, claimName, uid);
    // The StatefulSet controller does not watch claims, but it does react to a deleted pod.
    api.delete("pods", name, pod.at("/metadata/uid").asText());
    return Optional.of("Deleted the claim " + claimName + ". Other servers have its data.");
  }

  private boolean hasNoMachine(JsonNode claim) throws IOException, InterruptedException {
    String volume = claim.at("/spec/volumeName").asText();
    if (volume.isEmpty()) {
      return false;
    }
    var machines = api.find("persistentvolumes", volume).map(this::machines).orElse(Set.of());
    return !machines.isEmpty()
        && api.list(
                "nodes", "%s in (%s)".formatted(options.nodeLabel(), String.join(",", machines)))
            .isEmpty();
  }

  /** Returns the only machines that can use the volume, or nothing if others can too. */
  private Set<String> machines(JsonNode volume) {
    var machines = new TreeSet<String>();
    for (var term : volume.at("/spec/nodeAffinity/required/nodeSelectorTerms")) {
      var named =
          term.path("matchExpressions")
              .valueStream()
              .filter(expression -> expression.path("key").asText().equals(options.nodeLabel()))
              .filter(expression -> expression.path("operator").asText().equals("In"))
              .findAny();
      if (named.isEmpty()) {
        return Set.of();
      }
      named.get().path("values").forEach(value -> machines.add(value.asText()));
    }
    return Collections.unmodifiableSet(machines);
  }
}
