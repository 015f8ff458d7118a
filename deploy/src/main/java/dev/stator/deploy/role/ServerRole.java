package dev.stator.deploy.role;

import dev.stator.control.MemberSupervisor;
import dev.stator.deploy.local.StartupWait;
import dev.stator.deploy.role.check.AddressChecks;
import dev.stator.deploy.role.check.DataDirectory;
import dev.stator.deploy.role.check.KeyFileChecks;
import dev.stator.deploy.role.check.StartException;
import dev.stator.deploy.role.inherit.MapFetch;
import dev.stator.deploy.role.options.AddressSettings;
import dev.stator.deploy.settings.Environment;
import dev.stator.deploy.settings.Setting;
import dev.stator.deploy.settings.Settings;
import dev.stator.deploy.settings.SettingsException;
import dev.stator.deploy.settings.SettingsSchema;
import dev.stator.runtime.grpc.InProcessTransport;
import dev.stator.runtime.net.Hosts;
import dev.stator.runtime.security.ProcessRole;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import org.slf4j.LoggerFactory;

/**
 * {@code stator server}: a router, a storage node and, on the listed machines, a control plane
 * member. It derives the settings of these roles and starts them in one process.
 */
final class ServerRole implements Role {
  /** A surviving node reconnects once a second, and sends two heartbeats a second. */
  private static final Duration FOUNDING_DELAY = Duration.ofSeconds(3);

  /** Limits the wait of a new server with a member for a map. Its other roles then start anyway. */
  private static final Duration FIRST_LEADER_TIMEOUT = Duration.ofSeconds(15);

  private final ServerSettings own;
  private final ControlPlaneRole memberRole;
  private final StorageNodeRole nodeRole;
  private final RouterRole routerRole;

  ServerRole(Environment environment) {
    this.own = new ServerSettings(environment);
    this.memberRole = new ControlPlaneRole(environment);
    this.nodeRole = new StorageNodeRole(environment);
    this.routerRole = new RouterRole(environment);
  }

  @Override
  public SettingsSchema schema() {
    return new SettingsSchema(
        "server",
        "Runs all roles of one machine of a cluster in one process.",
        own.combine(List.of(routerRole, nodeRole, memberRole)),
        List.of(
            "Most clusters need only the options from --join to --object-store. Run the same command on every machine:",
            "  stator server --join db1,db2,db3 --host db1 --az A --data /var/lib/stator --security-dir ./stator-security",
            "The cluster forms when the three listed servers run. Any other server joins it."));
  }

  @Override
  public List<Setting<Integer>> ports() {
    var ports = new ArrayList<>(routerRole.ports());
    ports.addAll(
        List.of(own.internalPort, own.memberRaftPort, own.nodeServicePort, own.nodeRaftPort));
    return ports;
  }

  @Override
  public Startup prepare(Settings settings, RoleProcess process, Consumer<String> warnings)
      throws IOException {
    var directory = new ServerDirectory(settings.get(own.data));
    directory.rejectOtherLayouts();
    DataDirectory.requireWritable(directory.root());
    String host = AddressSettings.advertised(settings);
    if (Hosts.isWildcard(host)) {
      throw new SettingsException(
          "--host must be a name or address that other servers can reach. To listen on all addresses, add --bind "
              + host
              + ".");
    }
    String self = Hosts.authority(host, settings.get(own.internalPort));
    var plan = MemberPlan.of(settings, self, directory);
    requireKeysOfRoles(settings, plan != null);
    process.share(
        directory.root(),
        InProcessTransport.forAddresses(
            host, List.of(settings.get(own.internalPort), settings.get(own.nodeServicePort))));

    var distinctWarnings = new LinkedHashSet<String>();
    if (plan == null) {
      warnIfListedUnderOtherName(settings, self, warnings);
    }
    var member =
        plan == null
            ? null
            : prepareMember(plan, settings, directory, process, distinctWarnings::add);
    var common = settings.with(SharedSettings.CONTROL_PLANE, settings.get(ServerSettings.JOIN));
    var node =
        nodeRole.prepare(common.with(own.data, directory.node()), process, distinctWarnings::add);
    // Last, so that the metrics port presents the router's certificate, which has the host names.
    var router =
        routerRole.prepareSteps(
            common.with(own.data, directory.router()), process, distinctWarnings::add);
    distinctWarnings.forEach(warnings);
    return () -> {
      var _ = process.serveMetrics();
      var banners = new ArrayList<String>();
      if (member != null) {
        banners.add(member.start());
      }
      // The first partitions need the node, so the router's region is recorded before they exist.
      var routerStart = router.inherit(member == null ? MapFetch.TIMEOUT : FIRST_LEADER_TIMEOUT);
      banners.add(node.start());
      banners.add(routerStart.start());
      return String.join("\n", banners);
    };
  }

  private static void requireKeysOfRoles(Settings settings, boolean runsMember) {
    var keys = settings.find(SharedSettings.SECURITY_DIR).orElse(null);
    if (keys == null) {
      return;
    }
    KeyFileChecks.rejectAdminDirectory(keys);
    for (var role :
        List.of(ProcessRole.CONTROL_PLANE, ProcessRole.STORAGE_NODE, ProcessRole.ROUTER)) {
      if ((runsMember || role != ProcessRole.CONTROL_PLANE)
          && !Files.isDirectory(keys.resolve(role.id()))) {
        throw new StartException(
            Files.exists(keys)
                ? "%s has no readable subdirectory %s.".formatted(keys, role.id())
                : "The security directory " + keys + " does not exist.",
            "Copy it from the output of 'stator init', or correct --security-dir.");
      }
    }
  }

  private static void warnIfListedUnderOtherName(
      Settings settings, String self, Consumer<String> warnings) {
    var address = AddressChecks.resolve(Hosts.hostOf(self));
    for (String listed : settings.get(ServerSettings.JOIN)) {
      if (address != null
          && !listed.equalsIgnoreCase(self)
          && Hosts.portOf(listed) == Hosts.portOf(self)
          && address.equals(AddressChecks.resolve(Hosts.hostOf(listed)))) {
        warnings.accept(
            "This server runs no control plane member, because --join names it %s and not %s. Use the same name in --host and --join."
                .formatted(listed, self));
      }
    }
  }

  private Startup prepareMember(
      MemberPlan plan,
      Settings settings,
      ServerDirectory directory,
      RoleProcess process,
      Consumer<String> warnings)
      throws IOException {
    var memberSettings =
        plan.applyTo(settings)
            .with(own.data, directory.member())
            .with(SharedSettings.SERVICE_PORT, settings.get(own.internalPort))
            .with(SharedSettings.RAFT_PORT, settings.get(own.memberRaftPort));
    var prepared = memberRole.prepareMember(memberSettings, FOUNDING_DELAY, process, warnings);
    return () -> {
      plan.storeIn(directory);
      var member = prepared.run();
      process.health.requireToBeAlive("metadata", member::notAliveBecause);
      if (!directory.nodeHasCluster()) {
        awaitAdmission(member);
      }
      var rejected =
          member
              .rejected()
              .exceptionallyComposeAsync(
                  failure ->
                      directory.memberWasRemoved()
                          ? stopRemoved(member, process)
                          : CompletableFuture.failedFuture(failure),
                  Thread::startVirtualThread);
      process.exitIfRejected("server", rejected);
      return "control plane member %s: services %s"
          .formatted(plan.id(), member.member().serviceAddress());
    };
  }

  /**
   * A new node replaces the node that had its address. It therefore must not start if the member is
   * refused, for example because the data disk is not mounted.
   */
  private static void awaitAdmission(MemberSupervisor member) throws IOException {
    var rejected = member.rejected().toCompletableFuture();
    new StartupWait()
        .until(() -> {
          if (rejected.isCompletedExceptionally()) {
            throw new IOException(rejected.exceptionNow().getMessage(), rejected.exceptionNow());
          }
          return member.member().joined().state() == Future.State.SUCCESS
              ? null
              : "the other servers in --join have not admitted this one. A new cluster needs all three, and a new member of a running cluster needs --id.";
        });
  }

  private static CompletableFuture<Void> stopRemoved(MemberSupervisor member, RoleProcess process) {
    LoggerFactory.getLogger(ServerRole.class)
        .info(
            "The control plane member was removed. The router and the storage node keep running.");
    process.health.requireToBeCaughtUp("member", () -> null);
    process.health.requireToBeAlive("metadata", () -> null);
    member.close();
    return CompletableFuture.completedFuture(null);
  }
}
