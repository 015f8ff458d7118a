package dev.stator.admin;

import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.JobRecord;
import dev.stator.model.cluster.JobSpec;
import dev.stator.model.cluster.NodeRecord;
import dev.stator.proto.cluster.IndexBuild;
import dev.stator.proto.membership.Membership;
import dev.stator.proto.node.NodeReport;
import dev.stator.rpc.control.ControlPlaneClient;
import dev.stator.rpc.control.ControlPlaneUnavailableException;
import dev.stator.rpc.control.RefusedException;
import dev.stator.rpc.control.RefusedException.ZoneRiskException;
import dev.stator.rpc.health.ClusterSnapshot;
import dev.stator.rpc.map.MapWatch;
import dev.stator.rpc.membership.MemberProbe;
import dev.stator.rpc.membership.MemberReport;
import dev.stator.rpc.node.ItemClient;
import dev.stator.rpc.node.NodeClient;
import dev.stator.rpc.node.NodeUnreachableException;
import dev.stator.runtime.grpc.GrpcChannels;
import dev.stator.runtime.security.Security;
import io.grpc.ManagedChannel;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Connection to a running cluster for administration. Reads the cluster map from any control plane
 * member and each storage node's report from that node. The map is watched, so it stays available
 * while the control plane is down. Calls block. Thread-safe.
 */
public final class AdminClient implements AutoCloseable {
  private static final Duration NODE_TIMEOUT = Duration.ofMillis(1_500);
  private static final Duration MEMBER_TIMEOUT = Duration.ofSeconds(4);
  private static final Duration MAP_TIMEOUT = Duration.ofSeconds(5);
  private static final long REFUSAL_CHECK_MILLIS = 100;

  private final List<String> addresses;
  private final Duration connectTime;
  private final TlsRefusals refusals;
  private final Security security;
  private final GrpcChannels channels;
  private final ControlPlaneClient controlPlane;
  private final @Nullable MapWatch sharedMap;
  private final Object imageLock = new Object();
  private ClusterImage image = ClusterImage.EMPTY;
  private boolean watching;
  private @Nullable String rejection;

  public AdminClient(List<String> controlPlaneAddresses) {
    this(controlPlaneAddresses, Security.NONE);
  }

  public AdminClient(List<String> controlPlaneAddresses, Security security) {
    this(controlPlaneAddresses, security, Duration.ZERO);
  }

  /**
   * @param connectTime extends the wait for the first map, for a slow network or machine
   */
  public AdminClient(List<String> controlPlaneAddresses, Security security, Duration connectTime) {
    this.connectTime = connectTime;
    this.addresses = List.copyOf(controlPlaneAddresses);
    this.refusals = new TlsRefusals(addresses);
    this.security = security;
    this.channels = new GrpcChannels(security, refusals::record);
    this.controlPlane = new ControlPlaneClient(addresses, this::memberChannel);
    this.sharedMap = null;
  }

  private AdminClient(
      ControlPlaneClient controlPlane, GrpcChannels channels, Security security, MapWatch map) {
    this.connectTime = Duration.ZERO;
    this.addresses = controlPlane.configuredAddresses();
    this.refusals = new TlsRefusals(addresses);
    this.security = security;
    this.channels = channels;
    this.controlPlane = controlPlane;
    this.sharedMap = map;
  }

  /** Returns a client that uses a server's connections and map. Closing it leaves them open. */
  public static AdminClient sharing(
      ControlPlaneClient controlPlane, GrpcChannels channels, Security security, MapWatch map) {
    return new AdminClient(controlPlane, channels, security, map);
  }

  /** Returns a channel to any process of the cluster. It is closed with this client. */
  public ManagedChannel channel(String address) {
    return channels.to(address);
  }

  private ManagedChannel memberChannel(String address) {
    refusals.throwIfAllRefuse();
    return channel(address);
  }

  /**
   * Call this before reporting that the control plane does not answer.
   *
   * @throws AdminException if a member has just refused the TLS set-up of this client
   */
  public void throwIfTlsRefused() {
    refusals.throwIfAnyRefuses();
  }

  /**
   * Returns the latest map, waiting for the first one if necessary.
   *
   * @throws AdminException if no control plane member responds
   */
  public ClusterImage image() {
    return imageAtLeast(1);
  }

  public SettingsAdmin settings() {
    return new SettingsAdmin(this);
  }

  /** Like {@link #image}, but waits for a map of at least the given version. */
  public ClusterImage imageAtLeast(long version) {
    if (sharedMap == null) {
      return awaitOwnImage(version);
    }
    try {
      return sharedMap.await(known -> known.version() >= version, MAP_TIMEOUT);
    } catch (TimeoutException e) {
      throw noLeader();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new AdminException("Interrupted.", "Try again.");
    }
  }

  private ClusterImage awaitOwnImage(long version) {
    synchronized (imageLock) {
      watchOnce();
      var timeout = image.version() == 0 ? MAP_TIMEOUT.plus(connectTime) : MAP_TIMEOUT;
      long deadline = System.nanoTime() + timeout.toNanos();
      while (image.version() < version && rejection == null) {
        long millis = (deadline - System.nanoTime()) / 1_000_000;
        refusals.throwIfAllRefuse();
        if (millis <= 0) {
          throwIfTlsRefused();
          throw AdminException.unavailable(
              "No control plane answers at " + String.join(", ", addresses) + ".",
              "Start it, or name another with --control-plane host:port.");
        }
        try {
          imageLock.wait(Math.min(millis, REFUSAL_CHECK_MILLIS));
        } catch (InterruptedException e) {
          Thread.currentThread().interrupt();
          throw new AdminException("Interrupted.", "Try again.");
        }
      }
      if (rejection != null) {
        throw new AdminException(rejection, "Nothing was changed.");
      }
      return image;
    }
  }

  /** The client ends its watches when it is closed. */
  private void watchOnce() {
    if (!watching) {
      watching = true;
      controlPlane
          .watch("stator", null, this::onImage)
          .rejected()
          .whenComplete((_, failure) -> onRejected(failure));
    }
  }

  private void onRejected(Throwable failure) {
    synchronized (imageLock) {
      rejection = Objects.requireNonNullElse(failure.getCause(), failure).getMessage();
      imageLock.notifyAll();
    }
  }

  private void onImage(ClusterImage newer) {
    synchronized (imageLock) {
      image = newer;
      imageLock.notifyAll();
    }
  }

  /** Returns the map and the reports of all storage nodes, which are queried concurrently. */
  public ClusterSnapshot snapshot() {
    var current = image();
    var reports = new ConcurrentHashMap<String, NodeReport>();
    try (var executor = Executors.newVirtualThreadPerTaskExecutor()) {
      for (var node : current.nodes().values()) {
        executor.execute(() -> {
          var report = report(node);
          // A node shares its address with those that it has replaced.
          if (report != null && report.nodeId().equals(node.nodeId())) {
            reports.put(node.nodeId(), report);
          }
        });
      }
    }
    return new ClusterSnapshot(current, reports);
  }

  private @Nullable NodeReport report(NodeRecord node) {
    // Otherwise gRPC's backoff hides a restarted node for up to two minutes.
    channel(node.serviceAddress()).resetConnectBackoff();
    try {
      return node(node, NODE_TIMEOUT).status();
    } catch (NodeUnreachableException e) {
      return null;
    }
  }

  /** Returns a client for a storage node's administration service. */
  public NodeClient node(NodeRecord node, Duration timeout) {
    return new NodeClient(channel(node.serviceAddress()), timeout);
  }

  /** Returns a client for a storage node's item service. */
  public ItemClient items(NodeRecord node, Duration timeout) {
    return new ItemClient(channel(node.serviceAddress()), timeout);
  }

  /**
   * Returns the control plane's members.
   *
   * @throws AdminException if no member responds
   */
  public Membership members() {
    try {
      return controlPlane.members(List.of());
    } catch (ControlPlaneUnavailableException e) {
      throw noLeader();
    }
  }

  /**
   * Asks each control plane member about itself. Needs no leader.
   *
   * @throws AdminException if no member responds
   */
  public MemberReport memberReport() throws InterruptedException {
    var known = controlPlane.addresses();
    var report = MemberReport.collect(memberProbe(), known);
    if (report == null) {
      throwIfTlsRefused();
      throw new AdminException(
          "No control plane answers at " + String.join(", ", known) + ".",
          "Start it, or name another with --control-plane host:port.");
    }
    return report;
  }

  /**
   * Starts later calls at the member that answers first, so that a hung one does not delay them.
   */
  public void preferRespondingMember() throws InterruptedException {
    var known = controlPlane.addresses();
    String first = known.size() > 1 ? memberProbe().firstResponding(known) : null;
    if (first != null) {
      controlPlane.prefer(first);
    }
  }

  /** Returns a client that queries individual control plane members. */
  public MemberProbe memberProbe() {
    return new MemberProbe(this::channel, MEMBER_TIMEOUT);
  }

  public Security security() {
    return security;
  }

  /** Returns the progress of index backfills, or an empty list if there is no leader. */
  public List<IndexBuild> indexBuilds() {
    return controlPlane.indexBuilds(Duration.ofSeconds(2));
  }

  private AdminException noLeader() {
    throwIfTlsRefused();
    return AdminException.unavailable(
        "The control plane at " + String.join(", ", addresses) + " has no leader.",
        "Start more of its members: a majority must run. If you requested a change, check whether it took effect before you repeat it.");
  }

  /**
   * Submits a job.
   *
   * @throws AdminException if the control plane refuses it or does not respond
   */
  public JobRecord submit(JobSpec spec) {
    return submit(spec, /* acceptZoneRisk= */ false);
  }

  /** Like {@link #submit(JobSpec)}. See {@link ZoneRiskException} for the risk. */
  public JobRecord submit(JobSpec spec, boolean acceptZoneRisk) {
    try {
      return controlPlane.submit(spec, acceptZoneRisk);
    } catch (ZoneRiskException e) {
      throw AdminException.of(e);
    } catch (RefusedException e) {
      throw new AdminException(
          String.valueOf(e.getMessage()),
          "Nothing was changed. Run 'stator cluster status' to see the current state.");
    } catch (ControlPlaneUnavailableException e) {
      throw AdminException.unavailable(
          "No leader of the control plane at "
              + String.join(", ", addresses)
              + " has answered. The job may still have been submitted.",
          "When there is a leader, check 'stator cluster jobs', and try again if the job is not listed.");
    }
  }

  /**
   * Calls the control plane's leader.
   *
   * @throws AdminException if it refuses the call or there is no leader
   */
  public <T> T ask(Function<ControlPlaneClient, T> call) {
    try {
      return call.apply(controlPlane);
    } catch (ZoneRiskException e) {
      throw AdminException.of(e);
    } catch (RefusedException e) {
      throw new AdminException(String.valueOf(e.getMessage()), "Nothing was changed.");
    } catch (ControlPlaneUnavailableException e) {
      throw noLeader();
    }
  }

  /** Returns running and recently finished jobs. */
  public List<JobRecord> jobs() {
    try {
      return controlPlane.jobs();
    } catch (ControlPlaneUnavailableException e) {
      throw noLeader();
    }
  }

  /** Returns a job, or null if it is unknown or there is no leader. */
  public @Nullable JobRecord job(long jobId) {
    try {
      return controlPlane.job(jobId);
    } catch (ControlPlaneUnavailableException e) {
      return null;
    }
  }

  /** Returns the ID of the control plane's leader, or null if there is none. */
  public @Nullable String controlPlaneLeader() {
    try {
      return controlPlane.members(List.of()).leader();
    } catch (ControlPlaneUnavailableException e) {
      return null;
    }
  }

  @Override
  public void close() {
    if (sharedMap == null) {
      controlPlane.close();
      channels.close();
    }
  }
}
