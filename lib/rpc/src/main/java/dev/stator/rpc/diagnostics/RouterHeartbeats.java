package dev.stator.rpc.diagnostics;

import dev.stator.model.cluster.ClusterImage;
import dev.stator.proto.wire.DiagnosticsServiceGrpc;
import dev.stator.proto.wire.RouterHeartbeatReply;
import dev.stator.proto.wire.RouterHeartbeatRequest;
import dev.stator.rpc.latency.HiddenPauseMonitor;
import dev.stator.runtime.lifecycle.BackgroundLoop;
import io.grpc.Channel;
import io.grpc.Status;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells every control plane member that this router runs, whether it is ready, and when it shuts
 * down cleanly. The replies show a pause that this machine's clocks have missed.
 */
public final class RouterHeartbeats implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(RouterHeartbeats.class);
  private static final int CLUSTER_VERSION_MIN = 4;
  private static final Duration INTERVAL = Duration.ofSeconds(2);

  /** A hung member delays a shutdown by this long. */
  private static final Duration TIMEOUT = Duration.ofSeconds(2);

  private final RouterHeartbeatRequest heartbeat;
  private final Supplier<List<String>> members;
  private final Function<String, Channel> channels;
  private final Supplier<ClusterImage> map;
  private final BackgroundLoop loop = new BackgroundLoop("router-heartbeat", this::runRound);
  private final BooleanSupplier ready;
  private final HiddenPauseMonitor pauses;
  private volatile boolean knowsOfOthers;
  private volatile boolean othersReady;

  public RouterHeartbeats(
      String apiAddress,
      Supplier<List<String>> members,
      Function<String, Channel> channels,
      Supplier<ClusterImage> map,
      BooleanSupplier ready,
      HiddenPauseMonitor pauses) {
    this.pauses = pauses;
    this.ready = ready;
    this.heartbeat =
        RouterHeartbeatRequest.newBuilder()
            .setApiAddress(apiAddress)
            .setInstance(ThreadLocalRandom.current().nextLong())
            .build();
    this.members = members;
    this.channels = channels;
    this.map = map;
  }

  public void start() {
    loop.start();
  }

  private Duration runRound() {
    return sendToAll(currentHeartbeat()) && knowsOfOthers ? INTERVAL : INTERVAL.dividedBy(10);
  }

  private RouterHeartbeatRequest currentHeartbeat() {
    return heartbeat.toBuilder().setReady(ready.getAsBoolean()).build();
  }

  /**
   * Sends heartbeats now, and waits until a majority has answered or the others have failed. A
   * majority includes a member on another machine.
   */
  public void compareClocks() {
    var addresses = members.get();
    if (map.get().clusterVersion() < CLUSTER_VERSION_MIN) {
      return;
    }
    var request = currentHeartbeat();
    var answered = new LinkedBlockingQueue<Boolean>();
    for (String member : addresses) {
      // After a pause, the first call can find that the member has closed the connection.
      var _ =
          send(member, request)
              .exceptionallyCompose(failure ->
                  isTimeout(failure)
                      ? CompletableFuture.failedFuture(failure)
                      : send(member, request))
              .whenComplete((reply, _) -> answered.add(reply != null));
    }
    try {
      int missing = addresses.size() / 2 + 1;
      for (int i = 0; i < addresses.size() && missing > 0; i++) {
        missing -= answered.take() ? 1 : 0;
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private static boolean isTimeout(Throwable failure) {
    return Status.fromThrowable(failure).getCode() == Status.Code.DEADLINE_EXCEEDED;
  }

  /**
   * Whether {@link #areOthersReady} has a result. Timeouts at most members are none, because the
   * first TLS handshakes of a new process on a busy machine can take that long.
   */
  public boolean knowsOfOthers() {
    return knowsOfOthers;
  }

  /** While this router is not ready: whether a member has last said that most others are. */
  public boolean areOthersReady() {
    return othersReady;
  }

  /** Returns false while the cluster is not known to support heartbeats. */
  private boolean sendToAll(RouterHeartbeatRequest request) {
    var image = map.get();
    if (image.clusterVersion() < CLUSTER_VERSION_MIN) {
      knowsOfOthers = !image.clusterId().isEmpty(); // An older cluster will never say.
      return false;
    }
    var calls = new LinkedHashMap<String, Future<RouterHeartbeatReply>>();
    members.get().forEach(member -> calls.put(member, send(member, request)));
    boolean anySaysReady = false;
    int timeouts = 0;
    for (var call : calls.entrySet()) {
      try {
        anySaysReady |= call.getValue().get().getOthersReady();
      } catch (ExecutionException e) {
        LOG.debug("The heartbeat to {} failed: {}", call.getKey(), e.getMessage());
        timeouts += isTimeout(e) ? 1 : 0;
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
    }
    othersReady = anySaysReady;
    if (anySaysReady || timeouts * 2 < calls.size()) {
      knowsOfOthers = true;
    }
    return true;
  }

  private CompletableFuture<RouterHeartbeatReply> send(
      String member, RouterHeartbeatRequest request) {
    long sentNanos = System.nanoTime();
    var call =
        DiagnosticsServiceGrpc.newFutureStub(channels.apply(member))
            .withDeadlineAfter(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
            .routerHeartbeat(request);
    var result = new CompletableFuture<RouterHeartbeatReply>();
    call.addListener(
        () -> {
          if (call.state() == Future.State.SUCCESS) {
            var reply = call.resultNow();
            pauses.received(
                member,
                new HiddenPauseMonitor.Reading(
                    reply.getInstance(),
                    reply.getMonotonicNanos(),
                    reply.getWallMillis(),
                    sentNanos));
            result.complete(reply);
          } else {
            result.completeExceptionally(call.exceptionNow());
          }
        },
        Runnable::run);
    return result;
  }

  @Override
  public void close() {
    loop.close();
    sendToAll(heartbeat.toBuilder().setStopping(true).build());
  }
}
