package dev.stator.control;

import static dev.stator.replication.ReplicatedLog.ANY_TERM;

import dev.stator.control.cluster.membership.MemberDirectory;
import dev.stator.control.core.metadata.Metadata;
import dev.stator.control.core.metadata.MetadataCommand.AdmitMember;
import dev.stator.control.core.reconcile.ReconcileContext.DeposedException;
import dev.stator.control.service.Leadership;
import dev.stator.control.service.MemberClient;
import dev.stator.model.Bytes;
import dev.stator.model.membership.ControlPlaneMember;
import dev.stator.model.version.ClusterVersion;
import dev.stator.replication.Peer;
import dev.stator.rpc.control.ClusterHeader;
import dev.stator.rpc.control.ControlPlaneClient;
import dev.stator.rpc.control.ControlPlaneUnavailableException;
import dev.stator.rpc.control.GenerationHeader;
import dev.stator.rpc.control.MembershipClient;
import dev.stator.rpc.membership.JoinRequest;
import dev.stator.rpc.membership.MemberDescription;
import dev.stator.rpc.membership.MemberProbe;
import dev.stator.runtime.grpc.GrpcChannels;
import io.grpc.Channel;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.Executors;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The steps of a member's start that wait for other members, before and after it opens its log. */
final class MemberStartup {
  private static final Logger LOG = LoggerFactory.getLogger(MemberStartup.class);
  private static final Duration JOIN_RETRY_INTERVAL = Duration.ofSeconds(1);
  private static final Duration REGISTER_INTERVAL = Duration.ofMillis(100);
  private static final Duration OWN_ADDRESS_TIMEOUT = Duration.ofSeconds(10);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(10);

  private final ControlPlaneConfig config;
  private final MemberFolder folder;
  private final MemberDirectory directory;
  private final Leadership leadership;
  private final Supplier<Metadata> metadata;
  private final GrpcChannels channels;
  private final MemberProbe probe;
  private final MemberAdmission admission;
  private final MemberClient ownClient;
  private volatile boolean replaced;

  /** Whether the directory has been used before, and no leader has said what it knows of it. */
  private volatile boolean unconfirmed;

  MemberStartup(
      ControlPlaneConfig config,
      MemberFolder folder,
      MemberDirectory directory,
      Leadership leadership,
      Supplier<Metadata> metadata,
      GrpcChannels channels,
      MemberProbe probe,
      MemberAdmission.Founding founding) {
    this.config = config;
    this.folder = folder;
    this.directory = directory;
    this.leadership = leadership;
    this.metadata = metadata;
    this.channels = channels;
    this.probe = probe;
    this.ownClient = new MemberClient(config.memberId(), this::ownChannel);
    this.admission =
        new MemberAdmission(
            folder,
            directory,
            new MemberClient(
                config.memberId(),
                address -> folder.rejoining() ? ownChannel(address) : channels.to(address)),
            config.rejoins() || !config.join().isEmpty(),
            config.autoRejoins(),
            founding);
  }

  /** Returns a channel on which only this member's cluster and generation can admit it. */
  private Channel ownChannel(String address) {
    return GenerationHeader.attach(
        ClusterHeader.attach(channels.to(address), folder.clusterId()), folder.generation());
  }

  /** See {@link MemberAdmission#waitsBecause}. */
  @Nullable String waitsBecause() {
    return admission.waitsBecause();
  }

  /** Whether the log may be opened without {@link #awaitAdmission}. */
  boolean mayOpenLog() {
    return admission.granted();
  }

  /**
   * Asks the running members whether this member has used another directory since this one, for
   * example because it rejoined while its disk was not mounted. This directory then lacks the votes
   * and entries of the other one, as an old copy does. Call it before the log opens.
   */
  boolean wasReplaced() {
    unconfirmed = folder.started() && !directory.others().isEmpty();
    return unconfirmed && askOthersWhetherReplaced();
  }

  /** Repeats {@link #wasReplaced} until a leader has answered, because the others may be down. */
  boolean awaitWhetherReplaced() throws InterruptedException {
    while (unconfirmed && !replaced && !leadership.serving()) {
      Thread.sleep(REGISTER_INTERVAL);
      if (askOthersWhetherReplaced()) {
        return true;
      }
    }
    return false;
  }

  private boolean askOthersWhetherReplaced() {
    try (var executor = Executors.newVirtualThreadPerTaskExecutor()) {
      directory.others().forEach(other -> executor.execute(() -> askWhetherReplaced(other)));
    }
    if (replaced) {
      LOG.warn(
          "Member {} has run with another data directory since it last used {}. It catches up from the other members",
          config.memberId(),
          folder.path());
    }
    return replaced;
  }

  /** A follower's record may be out of date, so it counts only if it cannot be an earlier one. */
  private void askWhetherReplaced(Peer other) {
    try {
      var greeting = ownClient.askFolder(other, folder.folderId(), MemberContext.PROBE_TIMEOUT);
      String known = greeting.knownFolderId();
      if (!known.isEmpty()
          && !known.equals(folder.folderId())
          && (greeting.leads() || folder.isFirstOfMember())) {
        replaced = true;
      }
      if (greeting.leads()) {
        unconfirmed = false;
      }
    } catch (IOException e) {
      LOG.debug("No greeting from {}: {}", other.id(), e.getMessage());
    }
  }

  /**
   * Waits until this member, whose directory is empty, may open its log.
   *
   * @return null if it may, or the control plane that it must rejoin first
   * @throws IOException or {@link RefusedException} if it never may
   */
  @Nullable Rejoin awaitAdmission(Peer self) throws IOException, InterruptedException {
    refuseIfRunningElsewhere(self);
    if (!config.join().isEmpty() && !folder.rejoining()) {
      join(self);
    }
    return admission.await();
  }

  /** With a copied config file, this process would take the vote of the member that it names. */
  private void refuseIfRunningElsewhere(Peer self) throws IOException {
    var channel = channels.openOverNetwork(self.serviceAddress());
    MemberDescription other;
    try {
      other = new MemberProbe(_ -> channel, OWN_ADDRESS_TIMEOUT).describe(self.serviceAddress());
    } finally {
      channel.shutdownNow();
    }
    if (other != null
        && other.memberId().equals(self.id())
        && !other.folderId().equals(folder.folderId())) {
      throw new IOException(
          "Member %s is running at %s with another data directory. Each member needs its own ID and --host. If this config file was copied from another machine, correct them."
              .formatted(self.id(), self.serviceAddress()));
    }
  }

  /** Waits until the other members have a leader, and so have every committed entry. */
  MemberDescription awaitOtherLeader() throws InterruptedException {
    String own = folder.clusterId();
    var ownProbe = new MemberProbe(this::ownChannel, MemberContext.PROBE_TIMEOUT);
    while (true) {
      var leader =
          ownProbe.describeAny(
              directory.others().stream().map(Peer::serviceAddress).toList(),
              each -> each.leads() && (own.isEmpty() || own.equals(each.clusterId())));
      if (leader != null) {
        return leader;
      }
      Thread.sleep(JOIN_RETRY_INTERVAL);
    }
  }

  /** Retries until the leader has recorded this member. */
  private void join(Peer self) throws IOException, InterruptedException {
    // Recorded first, so that this directory can never start a cluster of its own.
    folder.noteJoins();
    var member =
        new ControlPlaneMember(
            self.id(), self.raftAddress(), self.serviceAddress(), ControlPlaneMember.State.JOINING);
    var request = new JoinRequest(member, folder.folderId(), ClusterVersion.supported());
    try (var controlPlane = new ControlPlaneClient(config.join(), channels::to)) {
      MemberDescription leader;
      while ((leader = tryJoin(new MembershipClient(controlPlane), request)) == null) {
        Thread.sleep(JOIN_RETRY_INTERVAL);
      }
      folder.noteCluster(leader.clusterId());
      directory.learn(leader.members());
      LOG.info("{} is joining cluster {} as a learner", self.id(), leader.clusterId());
    }
  }

  private static @Nullable MemberDescription tryJoin(MembershipClient client, JoinRequest request) {
    try {
      var leader = client.join(request);
      if (leader == null) {
        LOG.warn(
            "Cannot join yet: the leader cannot reach this member at {}. Check --host and the firewall.",
            request.member().serviceAddress());
      }
      return leader;
    } catch (ControlPlaneUnavailableException e) {
      LOG.warn("Cannot join yet: {}", e.getMessage());
      return null;
    }
  }

  /** With the log open: gets a learner its vote, and binds the directory to the cluster. */
  void finish(Runnable wakeReconcilers) throws IOException, InterruptedException {
    boolean joins = folder.joins();
    if (folder.rejoining()) {
      admission.awaitVote(leadership::serving, this::followsAsVoter);
      folder.noteRejoined();
    } else if (joins) {
      recordDirectory();
    }
    while (metadata.get().image().clusterId().isEmpty()) {
      if (leadership.serving()) {
        wakeReconcilers
            .run(); // One of them creates the ID, and they would otherwise wait a second.
      }
      Thread.sleep(POLL_INTERVAL);
    }
    folder.noteCluster(metadata.get().image().clusterId());
    if (!joins) {
      recordDirectory();
    }
    warnOfOtherCluster();
  }

  private boolean followsAsVoter() {
    return leadership.inTouch() && leadership.status().voters().contains(config.memberId());
  }

  /** Only a warning, because the member at the other address may be the misconfigured one. */
  private void warnOfOtherCluster() throws InterruptedException {
    String own = folder.clusterId();
    var other =
        probe.describeAny(
            config.join(), each -> !each.clusterId().isEmpty() && !each.clusterId().equals(own));
    if (other != null) {
      LOG.warn(
          "Ignoring --join: {} belongs to cluster {}, but member {} at a --join address belongs to cluster {}. Check that the right disk is mounted. To join that cluster, move the directory aside.",
          folder.path(),
          own,
          other.memberId(),
          other.clusterId());
    }
  }

  /** Waits until a leader has recorded this directory, in place of any other, and lets it vote. */
  private void recordDirectory() throws IOException, InterruptedException {
    if (!folder.joins() && directory.others().isEmpty()) {
      return;
    }
    while (!(leadership.serving() ? recordSelf() : register())) {
      Thread.sleep(REGISTER_INTERVAL);
    }
    if (replaced) {
      folder.noteReturned();
    }
  }

  private boolean recordSelf() throws InterruptedException {
    String known = metadata.get().members().getOrDefault(config.memberId(), "");
    if (known.equals(folder.folderId())) {
      return true;
    }
    try {
      leadership.propose(
          ANY_TERM, Bytes.EMPTY, new AdmitMember(config.memberId(), folder.folderId(), known));
    } catch (DeposedException e) {
      LOG.debug("Not admitted yet: {}", e.getMessage());
    }
    return false;
  }

  private boolean register() throws InterruptedException {
    for (var other : directory.others()) {
      try {
        var greeting = ownClient.registerFolder(other, folder.folderId());
        if (greeting.leads()) {
          if (!greeting.knownFolderId().equals(folder.folderId())) {
            Thread.sleep(JOIN_RETRY_INTERVAL); // A leader of an earlier release keeps its record.
            return false;
          }
          return greeting.votes();
        }
      } catch (IOException e) {
        LOG.debug("No greeting from {}: {}", other.id(), e.getMessage());
      }
    }
    return false;
  }
}
