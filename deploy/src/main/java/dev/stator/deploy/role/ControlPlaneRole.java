package dev.stator.deploy.role;

import static dev.stator.deploy.role.SharedSettings.ELECTION_TIMEOUT;
import static dev.stator.deploy.role.SharedSettings.RAFT_PORT;
import static dev.stator.deploy.role.SharedSettings.SERVICE_PORT;
import static dev.stator.deploy.role.SharedSettings.SPLIT_NEW_TABLES;
import static dev.stator.deploy.role.SharedSettings.STREAM_RETENTION;
import static dev.stator.deploy.role.options.AddressSettings.HOST;

import dev.stator.control.ControlPlane;
import dev.stator.control.ControlPlaneConfig;
import dev.stator.control.MemberSupervisor;
import dev.stator.deploy.role.check.DataDirectory;
import dev.stator.deploy.role.check.MemberRecord;
import dev.stator.deploy.role.inherit.LeaderRecord;
import dev.stator.deploy.role.inherit.MapFetch;
import dev.stator.deploy.role.inherit.SettingsInheritance;
import dev.stator.deploy.role.options.AddressSettings;
import dev.stator.deploy.role.options.ObjectStoreSettings;
import dev.stator.deploy.role.options.StartupSettings;
import dev.stator.deploy.settings.Environment;
import dev.stator.deploy.settings.Setting;
import dev.stator.deploy.settings.Settings;
import dev.stator.deploy.settings.SettingsException;
import dev.stator.deploy.settings.SettingsSchema;
import dev.stator.deploy.settings.Values;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.replication.Peer;
import dev.stator.rpc.map.VersionFile;
import dev.stator.runtime.health.Finding;
import dev.stator.runtime.net.Hosts;
import dev.stator.runtime.pki.SecuredData;
import dev.stator.runtime.security.ProcessRole;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/** {@code stator control-plane}: one member of the metadata store and its reconcilers. */
final class ControlPlaneRole implements Role {
  private static final Pattern MEMBER = Pattern.compile("([^=]+)=([^:]+|\\[[^]]+]):(\\d+):(\\d+)");

  /** A surviving node reconnects once a second, and may be busy. */
  private static final Duration RECONNECT_TIME = Duration.ofSeconds(10);

  /** Kubernetes can resolve the name of a replaced pod to its old address for this long. */
  private static final Duration DNS_CACHE_TIME = Duration.ofSeconds(30);

  static final Setting<String> ID =
      Setting.of("id", "ID", Values::text, "ID of this member.").withDefault("c1");
  private static final Setting<String> AZ =
      Setting.of(
          "az",
          "ZONE",
          Values::text,
          "Availability zone. Needed only for the cluster setting balancer.leader-zone.");
  static final Setting<List<Peer>> MEMBERS =
      Setting.of(
          "members",
          "LIST",
          text -> Values.list(text).stream().map(ControlPlaneRole::member).toList(),
          "All three members of a new control plane, as id=host:raft-port:service-port,... Omit it for a single member.");
  static final Setting<List<String>> JOIN =
      Setting.of(
          "join",
          "HOST:PORT[,..]",
          SharedSettings::addresses,
          "Join the running control plane at these service addresses, with a new --id and an empty --data.");
  private static final Setting<Boolean> REJOIN =
      Setting.ofSwitch(
          "rejoin",
          "Rejoin the other two members with an empty --data after losing this member's data.");
  private static final Setting<Boolean> AUTO_REJOIN =
      Setting.ofSwitch(
          "auto-rejoin",
          "Whenever --data is empty and the other two members have a leader, rejoin them. It can stay on.");
  static final Setting<Boolean> AWAIT_RESTORE =
      Setting.ofSwitch(
          "await-restore",
          "With an empty --data, wait for 'stator metadata restore' instead of starting a new cluster.");
  private static final Setting<Integer> INITIAL_NODES =
      Setting.of(
              "initial-nodes",
              "N",
              Values::count,
              "Storage nodes to wait for before creating the first partitions.")
          .withDefault(3);
  private static final Setting<Integer> INITIAL_ZONES =
      Setting.of(
          "initial-zones",
          "N",
          Values::count,
          "Availability zones that those nodes must span. Default: --initial-nodes, at most 3.");
  private static final Setting<Integer> INITIAL_PARTITIONS =
      Setting.of("initial-partitions", "N", Values::count, "Partitions of a new cluster.")
          .withDefault(3);
  private static final Setting<Integer> REPLICAS =
      Setting.of("replicas", "N", Values::count, "Replicas of each partition: 1, 3 or 5.")
          .withDefault(3);

  private final Environment environment;
  private final Setting<Path> data;
  private final Setting<Path> memberRecord;
  private final ObjectStoreSettings objectStore;

  ControlPlaneRole(Environment environment) {
    this.environment = environment;
    this.objectStore = ObjectStoreSettings.forServer(environment);
    this.data = DataDirectory.setting(environment, "control-plane", "member");
    this.memberRecord = MemberRecord.setting(environment);
  }

  @Override
  public SettingsSchema schema() {
    return new SettingsSchema(
        "control-plane",
        "Runs a control plane member, which stores the nodes, tables and partition map.",
        objectStore.after(
            SharedSettings.plus(
                environment,
                data,
                ID,
                AZ,
                HOST,
                SharedSettings.INSECURE,
                SERVICE_PORT.withDefault(7100),
                RAFT_PORT.withDefault(7101),
                MEMBERS,
                JOIN,
                REJOIN,
                AUTO_REJOIN,
                AWAIT_RESTORE,
                memberRecord,
                INITIAL_NODES,
                INITIAL_ZONES,
                INITIAL_PARTITIONS,
                REPLICAS,
                SPLIT_NEW_TABLES,
                STREAM_RETENTION,
                StartupSettings.BALANCER,
                StartupSettings.ENFORCE_CAPACITY,
                StartupSettings.SET,
                StartupSettings.LAB,
                StartupSettings.STRICT,
                StartupSettings.STRICT_RULES,
                ELECTION_TIMEOUT)),
        List.of(
            "Examples:",
            "  stator control-plane --data ./c1",
            "  stator control-plane --id c2 --host db2 --join db1:7100 --data ./c2"));
  }

  /** Returns a port of this member's own entry in {@code --members}. */
  private static Optional<Integer> listedPort(Settings settings, Function<Peer, String> address) {
    return settings.find(MEMBERS).orElse(List.of()).stream()
        .filter(member -> settings.find(ID).equals(Optional.of(member.id())))
        .findFirst()
        .map(address)
        .map(text -> Integer.valueOf(text.substring(text.lastIndexOf(':') + 1)));
  }

  /**
   * A difference is correct behind a port mapping or a proxy, which this process cannot detect. It
   * is therefore no error, and the entry does not change the default ports.
   */
  private static void warnIfNotListed(
      Settings settings,
      Setting<Integer> port,
      Function<Peer, String> address,
      Consumer<String> warnings) {
    int own = settings.get(port);
    int listed = listedPort(settings, address).orElse(own);
    if (own != listed) {
      warnings.accept(
          "%s is %d, but --members tells other processes to reach %s at port %d. Unless that port is forwarded to this one, use %s %d."
              .formatted(port.name(), own, settings.get(ID), listed, port.flag(), listed));
    }
  }

  @Override
  public List<Setting<Integer>> ports() {
    return List.of(SERVICE_PORT, RAFT_PORT);
  }

  @Override
  public Startup prepare(Settings settings, RoleProcess process, Consumer<String> warnings)
      throws IOException {
    var member = prepareMember(settings, Duration.ZERO, process, warnings);
    return () -> {
      var controlPlane = member.run();
      process.health.requireToBeAlive("replication", controlPlane::notAliveBecause);
      process.exitIfRejected("control-plane", controlPlane.rejected());
      return "control plane member %s: services %s, metrics %s/metrics"
          .formatted(
              settings.get(ID),
              controlPlane.member().serviceAddress(),
              process.url(process.serveMetrics()));
    };
  }

  /** Like {@link #prepare}, but leaves the member's failure or rejection to the caller. */
  SecuredData.Start<MemberSupervisor> prepareMember(
      Settings settings, Duration foundingDelay, RoleProcess process, Consumer<String> warnings)
      throws IOException {
    objectStore.check(settings, warnings);
    var config = config(settings, process);
    warnIfNotListed(settings, SERVICE_PORT, Peer::serviceAddress, warnings);
    warnIfNotListed(settings, RAFT_PORT, Peer::raftAddress, warnings);
    VersionFile.requireSupported(config.data());
    DataDirectory.requireWritable(config.data());
    process.checkSecurity(config.data(), warnings);
    var record = findRecord(settings, config.data(), process.dataRoot(config.data()), warnings);
    boolean mayFormCluster =
        !settings.get(AWAIT_RESTORE) && !config.rejoins() && config.join().isEmpty();
    var refusal =
        record.filter(each -> mayFormCluster && each.isDataMissing()).map(MemberRecord::refusal);
    if (refusal.isPresent()) {
      // Unless the operator has named a record, a replaced disk must still rejoin unattended.
      if (!config.autoRejoins() || settings.isSet(memberRecord)) {
        throw refusal.get();
      }
      warnings.accept(
          "%s It rejoins a leader, but forms no new cluster. %s"
              .formatted(refusal.get().getMessage(), refusal.get().remedy()));
    }
    boolean awaitsRestore = settings.get(AWAIT_RESTORE) || refusal.isPresent();
    return () -> {
      var delay = config.autoRejoins() ? unattendedFoundingDelay(config.members()) : foundingDelay;
      var supervisor = start(settings, config, awaitsRestore, delay, process);
      record.ifPresent(each -> each.writeOnceUsed(supervisor.joined()));
      return supervisor;
    };
  }

  /** The trial clusters of other commands have no record, so that deleting them is enough. */
  private Optional<MemberRecord> findRecord(
      Settings settings, Path memberData, Path dataRoot, Consumer<String> warnings)
      throws IOException {
    var given = settings.find(memberRecord).map(file -> new MemberRecord(file, memberData));
    if (given.isEmpty() && environment.parentCommand().isPresent()) {
      return Optional.empty();
    }
    var record = given.orElseGet(() -> MemberRecord.byDefault(environment, memberData));
    if (!record.isInside(dataRoot)) {
      return Optional.of(record);
    }
    if (given.isPresent()) {
      throw new SettingsException("--member-record must be outside --data, on another disk.");
    }
    warnings.accept(
        "%s is inside --data, so a start without the data disk may form a new cluster. Set --member-record to a file on another disk, as the systemd units do."
            .formatted(record.file()));
    return Optional.empty();
  }

  /** Returns how long the nodes of an existing cluster may take to call replaced members. */
  static Duration unattendedFoundingDelay(List<Peer> members) {
    boolean usesNames =
        members.stream()
            .anyMatch(each -> Hosts.literal(Hosts.hostOf(each.serviceAddress())) == null);
    return usesNames ? RECONNECT_TIME.plus(DNS_CACHE_TIME) : RECONNECT_TIME;
  }

  private ControlPlaneConfig config(Settings settings, RoleProcess process) throws IOException {
    return new ControlPlaneConfig(
        settings.get(data),
        settings.get(ID),
        settings.find(AZ).orElse(""),
        AddressSettings.advertised(settings),
        AddressSettings.bind(settings),
        settings.get(RAFT_PORT),
        settings.get(SERVICE_PORT),
        settings.find(MEMBERS).orElse(List.of()),
        settings.find(JOIN).orElse(List.of()),
        settings.get(REJOIN),
        settings.get(AUTO_REJOIN),
        settings.get(INITIAL_NODES),
        settings.find(INITIAL_ZONES).orElse(Math.min(3, settings.get(INITIAL_NODES))),
        settings.get(INITIAL_PARTITIONS),
        settings.get(REPLICAS),
        settings.get(SPLIT_NEW_TABLES),
        settings.get(STREAM_RETENTION),
        LeaderRecord.toRecord(settings),
        LeaderRecord.unset(settings),
        settings.get(ELECTION_TIMEOUT),
        /* durable= */ true,
        process.roleRegistry(),
        process.security(ProcessRole.CONTROL_PLANE),
        objectStore.read(settings),
        /* sharedProcess= */ false);
  }

  private MemberSupervisor start(
      Settings settings,
      ControlPlaneConfig given,
      boolean awaitsRestore,
      Duration foundingDelay,
      RoleProcess process)
      throws IOException {
    var inheritance =
        new SettingsInheritance(ProcessRole.CONTROL_PLANE, schema(), settings, given.data());
    var running =
        given.rejoins() || given.autoRejoins()
            ? given.members().stream().map(Peer::serviceAddress).toList()
            : given.join();
    var config =
        config(
            inheritance.resolve(new MapFetch(running, given.security(), MapFetch.TIMEOUT)::get),
            process);
    var differences = new AtomicReference<Supplier<List<Finding>>>(List::of);
    MemberSupervisor.Start member =
        () -> {
          var started =
              process.connect(() ->
                  awaitsRestore
                      ? ControlPlane.startAwaitingRestore(config)
                      : ControlPlane.startWithFoundingDelay(config, foundingDelay));
          started
              .findings()
              .add(Finding.Check.SETTINGS, () -> Objects.requireNonNull(differences.get()).get());
          return started;
        };
    var controlPlane = process.start(config.data(), () -> MemberSupervisor.start(config, member));
    // Until the member has caught up, its map can be older than the values that it has saved.
    var watch =
        process.watchSettings(
            inheritance,
            () ->
                controlPlane.notReadyBecause() == null
                    ? controlPlane.member().image()
                    : ClusterImage.EMPTY);
    watch.start();
    differences.set(() ->
        watch.findings().stream()
            .map(each -> each.withSubjects(List.of(config.memberId())))
            .toList());
    process.health.requireToBeCaughtUp("member", controlPlane::notReadyBecause);
    process.lifecycle.onDrain(controlPlane::drain);
    return controlPlane;
  }

  private static Peer member(String text) {
    var member = MEMBER.matcher(text);
    if (!member.matches()) {
      throw Values.expected("a list of id=host:raft-port:service-port", text);
    }
    String host = member.group(2);
    return new Peer(
        member.group(1),
        host + ":" + Values.port(member.group(3)),
        host + ":" + Values.port(member.group(4)));
  }
}
