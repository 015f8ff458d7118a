package dev.stator.admin.doctor;

import static dev.stator.runtime.health.Finding.Check.REACHABILITY;

import dev.stator.admin.AdminClient;
import dev.stator.admin.AdminException;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.proto.upgrade.MemberVersion;
import dev.stator.rpc.control.ControlPlaneClient;
import dev.stator.rpc.diagnostics.DiagnosticsClient;
import dev.stator.rpc.health.ClusterSurveyor;
import dev.stator.rpc.health.HealthReport;
import dev.stator.rpc.health.ReachabilityRules;
import dev.stator.rpc.health.Server;
import dev.stator.rpc.health.Survey;
import dev.stator.rpc.membership.MemberReport;
import dev.stator.runtime.diagnostics.PortFacts;
import dev.stator.runtime.diagnostics.TlsFacts;
import dev.stator.runtime.health.Finding;
import dev.stator.runtime.security.ProcessRole;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Runs the health model with all probes, and adds the checks of the deployment. */
public final class Doctor {
  /** The checks whose findings come only from the processes' features. */
  private static final List<Finding.Check> FEATURE_CHECKS =
      List.of(
          Finding.Check.KEYS,
          Finding.Check.POLICIES,
          Finding.Check.QUOTAS,
          Finding.Check.TABLES,
          Finding.Check.OBJECT_STORE,
          Finding.Check.BACKUPS,
          Finding.Check.REGIONS,
          Finding.Check.CONSUMERS,
          Finding.Check.LOAD,
          Finding.Check.LATENCY,
          Finding.Check.EXCEPTIONS);

  private Doctor() {}

  /**
   * Checks a running cluster. It needs no control plane leader.
   *
   * @param apiNames host names that the routers' certificates must contain
   * @throws AdminException if no control plane member responds
   */
  public static HealthReport examine(AdminClient admin, List<String> apiNames)
      throws InterruptedException {
    admin.preferRespondingMember();
    var members = admin.memberReport();
    return examine(admin, members, imageOrEmpty(admin), apiNames);
  }

  /** The same with members and a map that the caller has already read. */
  public static HealthReport examine(
      AdminClient admin, MemberReport members, ClusterImage image, List<String> apiNames)
      throws InterruptedException {
    var survey = new ClusterSurveyor(admin::channel, /* quick= */ false).survey(image, members);
    // The loopback address of a remote router would lead to another process on this machine.
    boolean local =
        survey.servers(ProcessRole.CONTROL_PLANE).stream()
            .allMatch(each -> Server.isLoopback(each.address()));
    var routerPorts =
        PortFacts.measure(
            survey.servers(ProcessRole.ROUTER).stream()
                .map(Server::address)
                .filter(address -> local || !Server.isLoopback(address))
                .toList());
    var servers = new ArrayList<>(survey.servers());
    servers.addAll(olderRouters(admin, members));
    return report(
        new Survey(survey.now(), survey.snapshot(), members, servers, survey.routers()),
        routerPorts,
        admin.security().enabled() ? TlsFacts.of(admin.security()) : null,
        apiNames);
  }

  /**
   * @param routerPorts the command's connections to the routers' API ports
   * @param commandTls the command's own certificates, or null on an open cluster
   */
  static HealthReport report(
      Survey survey, PortFacts routerPorts, @Nullable TlsFacts commandTls, List<String> apiNames) {
    var findings = new ArrayList<>(HealthReport.of(survey).findings());
    findings.addAll(CommandRules.check(survey, routerPorts));
    findings.addAll(ReachabilityRules.unknownAddresses(survey));
    findings.addAll(DiskRules.check(survey));
    findings.addAll(OpenFileRules.check(survey));
    findings.addAll(CertificateRules.check(survey, commandTls, apiNames));
    findings.addAll(ZoneRules.check(survey));
    findings.addAll(VersionRules.check(survey));
    findings.addAll(SettingsRules.check(survey));
    if (survey.hasLeader()) {
      FEATURE_CHECKS.forEach(check -> findings.add(check.ok("No process reports a problem.")));
    }
    return new HealthReport(findings);
  }

  /** Returns the report of a cluster that the command cannot connect to. */
  public static HealthReport unreachable(String message) {
    return new HealthReport(
        List.of(
            REACHABILITY.failure(
                List.of(),
                message,
                "To check this machine without a cluster, add --local or --data DIR.")));
  }

  private static ClusterImage imageOrEmpty(AdminClient admin) {
    try {
      return admin.image();
    } catch (AdminException e) {
      return ClusterImage.EMPTY; // The health model reports this.
    }
  }

  /** Routers of every release watch the cluster map, but older ones attach to no member. */
  private static List<Server> olderRouters(AdminClient admin, MemberReport members) {
    if (members.leader() == null) {
      return List.of();
    }
    var diagnostics = new DiagnosticsClient(admin::channel);
    var attached =
        members.members().stream()
            .filter(MemberReport.Member::running)
            .flatMap(member -> diagnostics.routersOf(member.recorded().serviceAddress()).stream())
            .map(router -> List.of(router.name(), router.sourceIp()))
            .collect(Collectors.toSet());
    try {
      return admin.ask(ControlPlaneClient::upgradeStatus).members().stream()
          .filter(each -> each.role().equals(MemberVersion.ROUTER))
          .filter(each -> !attached.contains(List.of(each.name(), each.address())))
          .map(each ->
              Server.router(each.name(), each.address(), new DiagnosticsClient.Unsupported(), null))
          .toList();
    } catch (AdminException e) {
      return List.of();
    }
  }
}
