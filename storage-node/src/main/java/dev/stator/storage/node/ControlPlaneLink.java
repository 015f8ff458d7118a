package dev.stator.storage.node;

import static dev.stator.runtime.health.Finding.Check.REACHABILITY;

import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.heat.HeatReport;
import dev.stator.model.trigger.TriggerRecord;
import dev.stator.proto.node.NodeIdentity;
import dev.stator.proto.node.NodeReport;
import dev.stator.proto.node.Registration;
import dev.stator.proto.trigger.ShownTrigger;
import dev.stator.rpc.control.ControlPlaneClient;
import dev.stator.rpc.control.ControlPlaneUnavailableException;
import dev.stator.rpc.control.HeatClient;
import dev.stator.rpc.control.RefusedException;
import dev.stator.rpc.control.RegistrationPendingException;
import dev.stator.rpc.map.MapFile;
import dev.stator.rpc.map.MapWatch;
import dev.stator.runtime.health.Finding;
import dev.stator.runtime.health.UnexpectedExceptions;
import dev.stator.runtime.lifecycle.BackgroundLoop;
import dev.stator.runtime.lifecycle.EssentialTask;
import dev.stator.runtime.retry.Backoff;
import dev.stator.runtime.text.Shareable;
import dev.stator.storage.feature.ControlPlaneContact;
import dev.stator.storage.replica.TermFence;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Connects a node to the control plane: registration, heartbeats and the cluster map. The node
 * serves without it, and retries while the control plane is down.
 */
final class ControlPlaneLink implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ControlPlaneLink.class);
  private static final long CLOCK_SAMPLE_ROUND_TRIP_NANOS_MAX = 100_000_000;

  private static final Duration LEADER_KNOWN_FOR = Duration.ofSeconds(3);

  /** Every replacement waits for a few heartbeats, and often for elections. */
  private static final Duration PENDING_QUIET_PERIOD = Duration.ofSeconds(5);

  private static final Duration PENDING_LOG_INTERVAL = Duration.ofSeconds(30);

  private final ControlPlaneClient client;
  private final ControlPlaneContact contact = new ControlPlaneContact(System::nanoTime);
  private volatile long leaderKnownUntilNanos = System.nanoTime();
  private volatile @Nullable String pendingBecause;
  private @Nullable Thread registering;
  private @Nullable BackgroundLoop heartbeats;
  private volatile @Nullable MapWatch watch;

  ControlPlaneLink(ControlPlaneClient client) {
    this.client = client;
  }

  ControlPlaneContact contact() {
    return contact;
  }

  List<TriggerRecord> triggers() {
    return client.triggers().list().stream().map(ShownTrigger::trigger).toList();
  }

  ControlPlaneClient client() {
    return client;
  }

  /**
   * Retries the registration until it is answered. The result is the identity, or {@link
   * RefusedException}.
   */
  synchronized CompletableFuture<NodeIdentity> register(Registration registration) {
    var registered = new CompletableFuture<NodeIdentity>();
    registering =
        Thread.ofVirtual()
            .name("register-node")
            .start(new EssentialTask(() -> registerUntilAnswered(registration, registered)));
    return registered;
  }

  /** Returns why the control plane does not admit the node yet, or null. */
  @Nullable String pendingBecause() {
    return pendingBecause;
  }

  private void registerUntilAnswered(
      Registration registration, CompletableFuture<NodeIdentity> registered) {
    var call = client.registration(registration);
    var backoff = Backoff.ofMillis(100, 1_000);
    long logAtNanos = System.nanoTime() + PENDING_QUIET_PERIOD.toNanos();
    while (!Thread.currentThread().isInterrupted()) {
      try {
        var identity = call.get();
        pendingBecause = null;
        registered.complete(identity);
        return;
      } catch (RegistrationPendingException e) {
        pendingBecause = e.getMessage();
        if (System.nanoTime() - logAtNanos >= 0) {
          LOG.warn(
              "Waiting to join the cluster: {}", new Shareable(String.valueOf(e.getMessage())));
          logAtNanos = System.nanoTime() + PENDING_LOG_INTERVAL.toNanos();
        }
      } catch (ControlPlaneUnavailableException e) {
        LOG.info("the control plane does not answer yet: {}", e.getMessage());
      } catch (RefusedException e) {
        registered.completeExceptionally(e);
        return;
      }
      try {
        Thread.sleep(backoff.next());
      } catch (InterruptedException e) {
        return;
      }
    }
  }

  /** Starts watching the cluster map, beginning with the one stored in {@code file}. */
  synchronized MapWatch follow(String nodeId, MapFile file, Consumer<ClusterImage> listener) {
    watch = client.watch(nodeId, file, listener);
    return watch;
  }

  /** Whether the map has come from the control plane, and not only from the node's file. */
  boolean hasCurrentMap() {
    var current = watch;
    return current != null && current.hasSynced();
  }

  /** Returns the cluster map that the node would restart with. */
  synchronized ClusterImage savedMap() {
    return watch == null ? ClusterImage.EMPTY : watch.saved();
  }

  /** Starts sending reports. {@code clockOffset} receives the offset in each reply. */
  synchronized void startHeartbeats(
      Supplier<NodeReport> report, TermFence fence, LongConsumer clockOffset) {
    // A stalled disk can block all carriers of virtual threads.
    heartbeats =
        new BackgroundLoop("heartbeat", () -> sendHeartbeat(report, fence, clockOffset))
            .withoutRetries();
    heartbeats.start();
  }

  private Duration sendHeartbeat(
      Supplier<NodeReport> report, TermFence fence, LongConsumer clockOffset) {
    try {
      long sentNanos = System.nanoTime();
      long sentTerm = fence.term();
      var result = client.heartbeat(report.get(), sentTerm);
      fence.learn(sentTerm, result.fencingTerm());
      contact.accepted(sentNanos);
      contact.learnSlow(result.slow());
      leaderKnownUntilNanos = System.nanoTime() + LEADER_KNOWN_FOR.toNanos();
      // A slow round trip says nothing about the clock, because the report may have been delayed.
      if (System.nanoTime() - sentNanos < CLOCK_SAMPLE_ROUND_TRIP_NANOS_MAX) {
        clockOffset.accept(result.clockOffsetMillis());
      }
    } catch (ControlPlaneUnavailableException e) {
      LOG.debug("no heartbeat: {}", e.getMessage());
    } catch (RuntimeException e) {
      UnexpectedExceptions.check("heartbeat", e);
      LOG.warn("a heartbeat failed", e);
    }
    var current = watch;
    return NodeReport.interval(current == null ? 0 : current.image().nodes().size());
  }

  /** Returns whether a control plane leader has recently accepted a heartbeat. */
  boolean hasLeader() {
    return System.nanoTime() - leaderKnownUntilNanos < 0;
  }

  List<Finding> findings() {
    return hasLeader()
        ? List.of()
        : List.of(
            REACHABILITY.warning(
                List.of(),
                "No control plane leader accepts the node's heartbeats.",
                "If there is a leader, check that the node can reach it. Otherwise the node's replicas are rebuilt elsewhere."));
  }

  /** Blocks. See {@link HeatClient} for the exceptions. */
  void reportHeat(HeatReport report) {
    new HeatClient(client).report(report);
  }

  /** Stops the heartbeats, so that replicas that are closing are not reported as failed. */
  synchronized void stopHeartbeats() {
    if (heartbeats != null) {
      heartbeats.close();
    }
  }

  @Override
  public synchronized void close() {
    if (registering != null) {
      registering.interrupt();
    }
    stopHeartbeats();
    if (watch != null) {
      watch.close();
    }
    client.close();
  }
}
