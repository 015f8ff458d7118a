package dev.stator.rpc.diagnostics;

import dev.stator.model.cluster.ClusterImage;
import dev.stator.proto.wire.DiagnosticsServiceGrpc;
import dev.stator.proto.wire.RouterHeartbeatRequest;
import dev.stator.runtime.lifecycle.BackgroundLoop;
import io.grpc.Channel;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Tells every control plane member that this router runs, and when it shuts down cleanly. */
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

  public RouterHeartbeats(
      String apiAddress,
      Supplier<List<String>> members,
      Function<String, Channel> channels,
      Supplier<ClusterImage> map) {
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
    return sendToAll(heartbeat) ? INTERVAL : INTERVAL.dividedBy(10);
  }

  /** Returns false while the cluster is not known to support heartbeats. */
  private boolean sendToAll(RouterHeartbeatRequest request) {
    if (map.get().clusterVersion() < CLUSTER_VERSION_MIN) {
      return false;
    }
    var calls = new LinkedHashMap<String, Future<?>>();
    members.get().forEach(member -> calls.put(member, send(member, request)));
    calls.forEach(RouterHeartbeats::await);
    return true;
  }

  private Future<?> send(String member, RouterHeartbeatRequest request) {
    return DiagnosticsServiceGrpc.newFutureStub(channels.apply(member))
        .withDeadlineAfter(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
        .routerHeartbeat(request);
  }

  private static void await(String member, Future<?> call) {
    try {
      call.get();
    } catch (ExecutionException e) {
      LOG.debug("The heartbeat to {} failed: {}", member, e.getMessage());
    } catch (InterruptedException e) {
      call.cancel(true);
      Thread.currentThread().interrupt();
    }
  }

  @Override
  public void close() {
    loop.close();
    sendToAll(heartbeat.toBuilder().setStopping(true).build());
  }
}
