package dev.stator.control;

import dev.stator.control.cluster.membership.MemberDirectory;
import dev.stator.control.core.clock.ClusterClock;
import dev.stator.control.core.metadata.MapHistory;
import dev.stator.control.core.metadata.Metadata;
import dev.stator.control.core.metadata.apply.MetadataState;
import dev.stator.control.core.nodes.NodeReports;
import dev.stator.control.service.Leadership;
import dev.stator.control.service.MemberClient;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.membership.ControlPlaneMembers;
import dev.stator.replication.Peer;
import dev.stator.rpc.control.GenerationHeader;
import dev.stator.rpc.health.ClusterSurveyor;
import dev.stator.rpc.health.HealthReport;
import dev.stator.rpc.membership.MemberProbe;
import dev.stator.rpc.membership.MemberReport;
import dev.stator.runtime.clock.RetentionClock;
import dev.stator.runtime.grpc.GrpcChannels;
import dev.stator.runtime.health.FindingSources;
import dev.stator.runtime.lifecycle.Closing;
import io.grpc.Channel;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;

/** The parts of a control plane member that its other parts share. */
record MemberContext(
    ControlPlaneConfig config,
    MemberFolder folder,
    GrpcChannels channels,
    MemberDirectory directory,
    MapHistory history,
    MetadataState state,
    Leadership leadership,
    NodeReports reports,
    ClusterClock clock,
    FindingSources findings) {
  static final Duration PROBE_TIMEOUT = Duration.ofMillis(1_500);
  private static final Duration SURVEY_TIMEOUT = Duration.ofSeconds(4);

  /** Locks the data directory. It does not open the log. */
  static MemberContext open(ControlPlaneConfig config, Closing closing) throws IOException {
    var folder = closing.add(MemberFolder.open(config));
    var channels = closing.add(new GrpcChannels(config.security()));
    channels.setClusterId(folder::clusterId);
    var directory =
        new MemberDirectory(
            config.memberId(), configuredMembers(config, folder), folder::noteMembers);
    var client = new MemberClient(config.memberId(), channels::to);
    var history = new MapHistory();
    var reports =
        new NodeReports(
            System::nanoTime,
            System::currentTimeMillis,
            config.electionTimeout(),
            config.sharedProcess());
    var clock =
        new ClusterClock(
            System::currentTimeMillis,
            reports::clocksMillis,
            RetentionClock.open(folder.path(), config.durable(), System::nanoTime));
    var state =
        new MetadataState(
            folder.path(),
            config.durable(),
            clock::time,
            (peer, out) -> client.fetch(directory.locate(peer), out),
            history);
    state.discardFetched(); // left by a crash
    history.listen(() -> directory.learn(ControlPlaneMembers.of(history.latest())));
    return new MemberContext(
        config,
        folder,
        channels,
        directory,
        history,
        state,
        new Leadership(state::backdatesStreamEnd, state::metadata),
        reports,
        clock,
        new FindingSources());
  }

  private static List<Peer> configuredMembers(ControlPlaneConfig config, MemberFolder folder) {
    return config.members().isEmpty()
        ? List.of(
            new Peer(
                config.memberId(),
                address(config, folder.raftPort()),
                address(config, folder.servicePort())))
        : config.members();
  }

  /** Returns the members that the start-up flags name. */
  List<Peer> configuredMembers() {
    return configuredMembers(config, folder);
  }

  Peer self() {
    return configuredMembers().stream()
        .filter(member -> member.id().equals(config.memberId()))
        .findFirst()
        .orElseThrow();
  }

  /** Returns the current members. They can change, so do not keep the list. */
  List<Peer> members() {
    return directory.peers();
  }

  Metadata metadata() {
    return state.metadata();
  }

  ClusterImage image() {
    return history.latest();
  }

  /**
   * Returns the ID of a cluster that has no partitions and no other member and was not restored,
   * and otherwise an empty string. Only a leader is known to have applied its whole log.
   */
  String emptyCluster() {
    boolean leadsAlone = directory.others().isEmpty() && leadership.serving();
    var image = image();
    return leadsAlone && image.partitions().isEmpty() && folder.generation() == 0
        ? image.clusterId()
        : "";
  }

  String serviceAddress() {
    return address(config, folder.servicePort());
  }

  private static String address(ControlPlaneConfig config, int port) {
    return config.host() + ":" + port;
  }

  /** Returns a channel whose calls carry this member's generation. All orders must use it. */
  Channel fencedChannel(String address) {
    return GenerationHeader.attach(channels.to(address), folder.generation());
  }

  /** Asks every process of the cluster, as {@code stator cluster status} does. */
  HealthReport surveyHealth() throws InterruptedException {
    var addresses = members().stream().map(Peer::serviceAddress).toList();
    var probe = new MemberProbe(channels::to, SURVEY_TIMEOUT);
    return HealthReport.of(
        new ClusterSurveyor(channels::to, /* quick= */ true)
            .survey(
                image(),
                () ->
                    Objects.requireNonNullElse(
                        MemberReport.collect(probe, addresses),
                        new MemberReport(null, List.of()))));
  }

  MemberProbe probe() {
    return new MemberProbe(channels::to, PROBE_TIMEOUT);
  }

  /**
   * Returns a probe that members from before a restore do not answer. It also informs their {@link
   * FoundingCheck}.
   */
  MemberProbe fencedProbe() {
    return new MemberProbe(
        address ->
            leadership.serving()
                ? FoundingCheck.announce(fencedChannel(address), directory.current())
                : fencedChannel(address),
        PROBE_TIMEOUT);
  }
}
