package dev.stator.rpc.control;

import dev.stator.model.error.ErrorCode;
import dev.stator.model.error.RequestException;
import dev.stator.proto.wire.ControlPlaneServiceGrpc;
import dev.stator.proto.wire.ControlPlaneServiceGrpc.ControlPlaneServiceBlockingStub;
import dev.stator.rpc.control.RefusedException.ZoneRiskException;
import dev.stator.runtime.grpc.StatusText;
import dev.stator.runtime.retry.Backoff;
import io.grpc.Channel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.AbstractStub;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Sends calls to the control plane's leader. It follows the leader hint in a follower's trailer,
 * and otherwise tries the members in turn until the timeout.
 */
final class LeaderCalls {
  private static final long ATTEMPT_MILLIS = 3_000;
  private static final long PAUSE_MILLIS_MIN = 10;
  private static final long PAUSE_MILLIS_MAX = 250;

  private final Supplier<List<String>> addresses;
  private final Function<String, Channel> channels;
  private volatile String target;
  private volatile @Nullable String namedLeader;
  private volatile String clusterId = "";
  private volatile long generation;

  LeaderCalls(Supplier<List<String>> addresses, Function<String, Channel> channels) {
    if (addresses.get().isEmpty()) {
      throw new IllegalArgumentException("No address of the control plane is given");
    }
    this.addresses = addresses;
    this.channels = channels;
    this.target = addresses.get().getFirst();
  }

  /** Limits calls to the leader of one cluster. An empty ID accepts any cluster. */
  void requireCluster(String clusterId) {
    this.clusterId = clusterId;
  }

  /** Limits calls to a control plane of at least this generation. */
  void requireGeneration(long generation) {
    this.generation = generation;
  }

  void prefer(String address) {
    target = address;
  }

  @Nullable String namedLeader() {
    return namedLeader;
  }

  private Channel channel(String address) {
    var channel = ClusterHeader.attach(channels.apply(address), clusterId);
    return generation == 0 ? channel : GenerationHeader.attach(channel, generation);
  }

  <T> T leader(Duration timeout, Function<ControlPlaneServiceBlockingStub, T> call) {
    return leader(ControlPlaneServiceGrpc::newBlockingStub, timeout, call);
  }

  /** Calls any gRPC service of the leader. */
  <S extends AbstractStub<S>, T> T leader(
      Function<Channel, S> newStub, Duration timeout, Function<S, T> call) {
    return leader(newStub, timeout, ATTEMPT_MILLIS, call);
  }

  /** Calls the leader with a different limit for each attempt. */
  <S extends AbstractStub<S>, T> T leader(
      Function<Channel, S> newStub, Duration timeout, long attemptMillis, Function<S, T> call) {
    long deadline = System.nanoTime() + timeout.toNanos();
    var backoff = Backoff.ofMillis(PAUSE_MILLIS_MIN, PAUSE_MILLIS_MAX);
    long pauseMillis = backoff.next().toMillis();
    boolean followedTrailer = false;
    for (int attempt = 0; ; attempt++) {
      var address = target;
      long leftMillis = (deadline - System.nanoTime()) / 1_000_000;
      try {
        return call.apply(
            newStub
                .apply(channel(address))
                .withDeadlineAfter(
                    Math.clamp(leftMillis, 1, attemptMillis), TimeUnit.MILLISECONDS));
      } catch (StatusRuntimeException e) {
        throwIfPermanent(e);
        var leader = leaderIn(e);
        if (leader != null) {
          namedLeader = leader;
        }
        // Also after the last attempt, or a hung member would use up every later call's timeout.
        target = leader != null && !leader.equals(address) ? leader : after(address, attempt);
        if (System.nanoTime() + pauseMillis * 1_000_000 >= deadline) {
          throw new ControlPlaneUnavailableException(
              "The control plane at "
                  + String.join(", ", addresses.get())
                  + " does not answer: "
                  + StatusText.of(e.getStatus()),
              e);
        }
        boolean follow = leader != null && !leader.equals(address) && !followedTrailer;
        followedTrailer = follow;
        if (!follow) {
          pause(pauseMillis);
          pauseMillis = backoff.next().toMillis();
        }
      }
    }
  }

  /** Only timeouts and a missing leader are worth retrying. */
  private static void throwIfPermanent(StatusRuntimeException e) {
    switch (e.getStatus().getCode()) {
      case FAILED_PRECONDITION, INVALID_ARGUMENT, PERMISSION_DENIED, UNIMPLEMENTED -> {
        var description = e.getStatus().getDescription();
        String message = description == null ? StatusText.of(e.getStatus()) : description;
        throw ZoneRiskException.isCauseOf(e)
            ? new ZoneRiskException(message)
            : new RefusedException(message);
      }
      case OUT_OF_RANGE ->
          throw new RequestException(
              ErrorCode.LIMIT_EXCEEDED, String.valueOf(e.getStatus().getDescription()));
      default -> {}
    }
  }

  private String after(String address, int attempt) {
    var all = addresses.get();
    int known = all.indexOf(address);
    return all.get(Math.floorMod(known < 0 ? attempt : known + 1, all.size()));
  }

  private static @Nullable String leaderIn(StatusRuntimeException e) {
    var trailers = e.getStatus().getCode() == Status.Code.UNAVAILABLE ? e.getTrailers() : null;
    return trailers == null ? null : LeaderTrailer.leader(trailers);
  }

  private static void pause(long millis) {
    LockSupport.parkNanos(millis * 1_000_000);
    if (Thread.currentThread().isInterrupted()) {
      throw new ControlPlaneUnavailableException("Interrupted", new InterruptedException());
    }
  }
}
