package dev.stator.rpc.health;

import static dev.stator.runtime.health.Finding.Check.REACHABILITY;

import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.membership.ControlPlaneMembers;
import dev.stator.rpc.diagnostics.KnownRouter;
import dev.stator.rpc.membership.MemberReport;
import dev.stator.rpc.relay.LinkProblem;
import dev.stator.runtime.health.Finding;
import dev.stator.runtime.health.FindingLimits;
import dev.stator.runtime.security.ProcessRole;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Reports routers that have died, cannot be asked or have a faulty link. These are warnings,
 * because the cluster does not know how many routers it should have.
 */
public final class RouterRules {
  private static final long SILENCE_MILLIS_MAX = 10_000;
  private static final long LINK_FAULT_MILLIS_MIN = 5_000;

  private RouterRules() {}

  static List<Finding> check(Survey survey) {
    var routers = merge(merge(survey.routers(), KnownRouter::instance), KnownRouter::address);
    var attached =
        survey.servers(ProcessRole.ROUTER).stream()
            .map(Server::address)
            .collect(Collectors.toSet());
    boolean membersRespond =
        survey.members().members().stream().allMatch(MemberReport.Member::running);
    var findings = new ArrayList<Finding>();
    var dead = new ArrayList<KnownRouter>();
    for (var router : routers) {
      if (router.stopped() || attached.contains(router.address())) {
        continue;
      }
      if (router.silentMillis() > SILENCE_MILLIS_MAX) {
        dead.add(router);
      } else if (!membersRespond && !attached.contains(router.apiAddress())) {
        findings.add(
            REACHABILITY.warning(
                subject(router),
                "The router's state is unknown: it has sent a recent heartbeat, but no member that responds can ask it.",
                "Check again. A router changes to another member within 20 seconds."));
      }
    }
    for (var router : notReplaced(dead, routers)) {
      findings.add(
          REACHABILITY.warning(
              subject(router),
              "The router has sent no heartbeat for over 10 seconds, and did not shut down cleanly. It has died, hangs, or reaches no control plane member.",
              "Restart it, or check its log and its machine. This warning ends when it returns, when a new router starts, or after an hour."));
    }
    return FindingLimits.apply(findings);
  }

  /**
   * Returns what a router reports about its links. A peer that no relay reaches is reported as down
   * instead.
   */
  public static List<Finding> ofOwnLinks(List<LinkProblem> problems, ClusterImage image) {
    var memberIds = new HashMap<String, String>();
    ControlPlaneMembers.of(image)
        .active()
        .forEach(member -> memberIds.put(member.serviceAddress(), member.id()));
    return problems.stream()
        .filter(each -> each.relay() != null && each.durationMillis() >= LINK_FAULT_MILLIS_MIN)
        .map(each ->
            REACHABILITY.warning(
                List.of(),
                "Its link to %s %s, so it relays its calls through another server."
                    .formatted(
                        memberIds.getOrDefault(each.peer(), each.peer()),
                        switch (each.kind()) {
                          case UNREACHABLE -> "is down";
                          case SLOW -> "is slow or loses packets";
                        }),
                "Check the network between the two. The router returns to the direct link by itself."))
        .toList();
  }

  private static List<String> subject(KnownRouter router) {
    return List.of("router " + router.address());
  }

  /**
   * Members can see one process under different source addresses, or different processes at one
   * address.
   */
  private static List<KnownRouter> merge(
      List<KnownRouter> records, Function<KnownRouter, Object> key) {
    return List.copyOf(
        records.stream().collect(Collectors.toMap(key, each -> each, KnownRouter::merge)).values());
  }

  /** Each new address replaces one router that had died before, as a new Kubernetes pod does. */
  private static List<KnownRouter> notReplaced(List<KnownRouter> dead, List<KnownRouter> all) {
    var newestFirst = all.stream().mapToLong(KnownRouter::knownMillis).sorted().toArray();
    int replacements = 0;
    var remaining = new ArrayList<KnownRouter>();
    for (var router :
        dead.stream().sorted(Comparator.comparingLong(KnownRouter::silentMillis)).toList()) {
      if (newestFirst[replacements] < router.silentMillis()) {
        replacements++;
      } else {
        remaining.add(router);
      }
    }
    return remaining;
  }
}
