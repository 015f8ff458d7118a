package dev.stator.rpc.health;

import static dev.stator.runtime.health.Finding.Check.REACHABILITY;

import dev.stator.model.membership.ControlPlaneMember;
import dev.stator.rpc.diagnostics.DiagnosticsClient;
import dev.stator.rpc.diagnostics.ProcessFacts;
import dev.stator.runtime.health.Finding;
import dev.stator.runtime.health.FindingLimits;
import dev.stator.runtime.security.ProcessRole;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Checks that the caller reaches every process, and that the processes reach each other. */
public final class ReachabilityRules {
  private ReachabilityRules() {}

  static List<Finding> check(Survey survey) {
    var findings = new ArrayList<>(controlPlane(survey));
    var ports = survey.facts().values().stream().map(ProcessFacts::ports).toList();
    var reached =
        ports.stream().flatMap(each -> each.reachable().stream()).collect(Collectors.toSet());
    var labels = labels(survey);
    var drained = survey.drained();
    var down = new HashSet<String>();
    // A joining member opens its Raft port only once it is admitted.
    survey.members().members().stream()
        .filter(member ->
            member.recorded().state() != ControlPlaneMember.State.VOTER
                && !reached.contains(member.recorded().raftAddress()))
        .forEach(member -> down.add(member.recorded().raftAddress()));
    for (var server : survey.servers()) {
      if (server.answer() instanceof DiagnosticsClient.Unreachable(String error)) {
        boolean listens = reached.contains(server.address());
        findings.add(unreachable(server, error, listens, drained.contains(server.name())));
        if (!listens) {
          down.addAll(List.of(server.address(), server.raftAddress()));
        }
      }
    }
    var links = new ArrayList<Finding>();
    survey
        .facts()
        .forEach((server, facts) ->
            new TreeMap<>(facts.ports().unreachable())
                .forEach((address, error) -> {
                  String label = labels.get(address);
                  if (label != null && !down.contains(address)) {
                    links.add(blocked(server, address, label, error));
                  }
                }));
    findings.addAll(FindingLimits.apply(links));
    return REACHABILITY.orOk(
        findings,
        "All %s processes respond, and made %s connections to service and Raft ports."
            .formatted(
                survey.servers().size(),
                ports.stream().mapToInt(each -> each.reachable().size()).sum()));
  }

  private static Map<String, String> labels(Survey survey) {
    var labels = new HashMap<String, String>();
    for (var server : survey.servers()) {
      labels.put(server.address(), "the service port of " + server.name());
      labels.put(server.raftAddress(), "the Raft port of " + server.name());
    }
    return labels;
  }

  /** Returns the failed connections to addresses that belong to no process. */
  public static List<Finding> unknownAddresses(Survey survey) {
    var known = labels(survey).keySet();
    var findings = new ArrayList<Finding>();
    survey
        .facts()
        .forEach((server, facts) -> {
          var failed = new TreeMap<>(facts.ports().unreachable());
          failed.keySet().removeAll(known);
          failed.forEach((address, error) ->
              findings.add(
                  REACHABILITY.warning(
                      List.of(server.name()),
                      "Cannot connect to %s (%s), which is not the recorded address of any process."
                          .formatted(address, error),
                      "Correct --control-plane if it names that address.")));
        });
    return findings;
  }

  private static List<Finding> controlPlane(Survey survey) {
    var findings = new ArrayList<Finding>();
    if (survey.members().leaderUnknown()) {
      findings.add(
          REACHABILITY.failure(
              List.of(),
              "Whether the control plane has a leader is unknown: none answered this check, but a member still hears from one.",
              "Check again. If this lasts, check the members that do not respond."));
    } else if (!survey.hasLeader()) {
      findings.add(
          REACHABILITY.failure(
              List.of(),
              "The control plane has no leader.",
              "Start a majority of its members, and let them reach each other's Raft ports. See 'stator cluster members'."));
    }
    if (survey.clusterVersion() == 0) {
      findings.add(
          REACHABILITY.failure(
              List.of(),
              "No member has the cluster map, so the storage nodes were not checked.",
              "Run this command again when the control plane has a leader."));
    }
    // A member of an older release may not list its routers.
    if (survey.servers(ProcessRole.ROUTER).isEmpty()
        && survey.servers(ProcessRole.CONTROL_PLANE).stream()
            .noneMatch(member -> member.answer() instanceof DiagnosticsClient.Unsupported)) {
      findings.add(
          REACHABILITY.warning(
              List.of(),
              "No router is connected to a member that responds.",
              "Start a router, or check its log and its --control-plane."));
    }
    return findings;
  }

  private static Finding unreachable(
      Server server, String error, boolean listens, boolean drained) {
    var subject = List.of(server.name());
    String message = "No response at %s (%s).".formatted(server.address(), error);
    if (drained) {
      return REACHABILITY.warning(
          subject,
          message + " The node is drained.",
          "If it will not return, run 'stator cluster remove-node %s'.".formatted(server.name()));
    }
    return listens
        ? REACHABILITY.failure(
            subject,
            message + " Other processes can connect to it.",
            "Check whether the process hangs, its certificate, and the firewall and DNS of this machine.")
        : REACHABILITY.failure(
            subject, message, "Start the process, or check its log and its machine.");
  }

  private static Finding blocked(Server from, String address, String label, String error) {
    return REACHABILITY.failure(
        List.of(from.name()),
        "Cannot connect to %s at %s (%s).".formatted(label, address, error),
        "Check the network between the two, the firewall or network policy, the DNS name, and that process's --host and --bind.");
  }
}
