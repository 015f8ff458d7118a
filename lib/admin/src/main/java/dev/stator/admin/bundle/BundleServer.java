package dev.stator.admin.bundle;

import dev.stator.admin.AdminClient;
import dev.stator.rpc.diagnostics.BundleFileClient;
import dev.stator.rpc.diagnostics.DiagnosticsClient;
import dev.stator.rpc.health.Server;
import dev.stator.rpc.membership.MemberReport;
import dev.stator.runtime.concurrent.Parallel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * A server whose files belong in a bundle.
 *
 * @param directory its place in the archive, such as {@code nodes/n1}
 * @param address the service address, or a router's API address
 * @param metricsAddress where an older release serves its metrics to this client, or empty
 */
record BundleServer(
    String directory,
    String address,
    String metricsAddress,
    BundleFileClient files,
    Supplier<DiagnosticsClient.Answer> facts) {

  /** Lists the routers, the members and the nodes, and records whose list may be incomplete. */
  static List<BundleServer> list(
      AdminClient admin, KnownCluster cluster, BundleArchive archive, Duration timeout)
      throws InterruptedException {
    var diagnostics = new DiagnosticsClient(admin::channel, /* quick= */ true);
    var taken = new HashSet<String>();
    var servers = new ArrayList<BundleServer>();
    for (var router : routers(diagnostics, cluster, archive, timeout)) {
      String address =
          Server.router(
                  router.apiAddress(), router.sourceIp(), new DiagnosticsClient.Unsupported(), null)
              .address();
      servers.add(
          new BundleServer(
              directory("routers/", address, taken),
              address,
              admin.security().enabled() ? "" : reachable(address, router.member()),
              BundleFileClient.ofRouter(admin.channel(router.member()), router),
              facts(admin, client -> client.router(router))));
    }
    if (!cluster.hasMembers()) {
      archive.missing("members/", ClusterReports.NO_MEMBER);
    }
    for (var member : cluster.members().members()) {
      String address = member.recorded().serviceAddress();
      servers.add(
          new BundleServer(
              directory("members/", member.recorded().id(), taken),
              address,
              "",
              BundleFileClient.ofMember(admin.channel(address)),
              facts(admin, client -> client.member(address))));
    }
    if (!cluster.hasMap()) {
      archive.missing("nodes/", ClusterReports.NO_MAP);
    }
    for (var node : cluster.image().nodes().values()) {
      if (node.replacedBy() == null) {
        String address = node.serviceAddress();
        servers.add(
            new BundleServer(
                directory("nodes/", node.nodeId(), taken),
                address,
                reachable(node.metricsAddress(), address),
                BundleFileClient.ofNode(admin.channel(address)),
                facts(admin, client -> client.storageNode(address))));
      }
    }
    return servers;
  }

  /** An older release may report its facts only together with the fsync and port probes. */
  private static Supplier<DiagnosticsClient.Answer> facts(
      AdminClient admin, Function<DiagnosticsClient, DiagnosticsClient.Answer> ask) {
    return () -> {
      var answer = ask.apply(new DiagnosticsClient(admin::channel, /* quick= */ true));
      return answer instanceof DiagnosticsClient.Unsupported
          ? ask.apply(new DiagnosticsClient(admin::channel, /* quick= */ false))
          : answer;
    };
  }

  private static List<DiagnosticsClient.AttachedRouter> routers(
      DiagnosticsClient diagnostics, KnownCluster cluster, BundleArchive archive, Duration timeout)
      throws InterruptedException {
    var members = cluster.members().members();
    var running = members.stream().filter(MemberReport.Member::running).toList();
    var lists =
        Parallel.map(
                running,
                member -> diagnostics.routersOf(member.recorded().serviceAddress(), timeout))
            .stream()
            .flatMap(Optional::stream)
            .toList();
    var routers =
        lists.stream()
            .flatMap(List::stream)
            .sorted(Comparator.comparing(DiagnosticsClient.AttachedRouter::apiAddress))
            .toList();
    if (routers.isEmpty()) {
      archive.missing("routers/", "No router is connected to a member that responds.");
    } else if (lists.size() < members.size()) {
      archive.missing(
          "routers/", "A router may be missing: it can be connected to a member that is down.");
    }
    return routers;
  }

  /** The loopback address of a remote server would lead to another process on this machine. */
  private static String reachable(String address, String serviceAddress) {
    return address.isEmpty() || (Server.isLoopback(address) && !Server.isLoopback(serviceAddress))
        ? ""
        : address;
  }

  /** Returns a new directory whose name is safe on every file system. */
  static String directory(String parent, String name, Set<String> taken) {
    String wanted = parent + name.replaceAll("[^A-Za-z0-9.-]|^\\.|\\.$|^$", "_");
    String directory = wanted;
    for (int copy = 2; !taken.add(directory); copy++) {
      directory = wanted + "_" + copy;
    }
    return directory;
  }
}
