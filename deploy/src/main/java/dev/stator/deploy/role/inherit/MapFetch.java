package dev.stator.deploy.role.inherit;

import dev.stator.model.cluster.ClusterImage;
import dev.stator.rpc.control.ControlPlaneClient;
import dev.stator.runtime.grpc.GrpcChannels;
import dev.stator.runtime.security.Security;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeoutException;
import java.util.function.BiPredicate;

/** Reads the cluster map once, before a role with a new data directory starts. */
public record MapFetch(List<String> controlPlane, Security security, Duration timeout) {
  /** A role can start without the control plane, so it does not wait long. */
  public static final Duration TIMEOUT = Duration.ofSeconds(3);

  /** Returns the map, or the empty one after the timeout. */
  public ClusterImage get() {
    return get((_, _) -> true);
  }

  /**
   * @param step may change the metadata, and then returns false to be called with a later map
   */
  public ClusterImage get(BiPredicate<ClusterImage, ControlPlaneClient> step) {
    var map = ClusterImage.EMPTY;
    if (controlPlane.isEmpty()) {
      return map;
    }
    long deadlineNanos = System.nanoTime() + timeout.toNanos();
    try (var channels = new GrpcChannels(security);
        var client = new ControlPlaneClient(controlPlane, channels::to)) {
      var watch = client.watch("a starting server", null, _ -> {});
      do {
        long seen = map.version();
        map =
            watch.await(
                next -> next.version() > seen && !next.clusterId().isEmpty(),
                Duration.ofNanos(deadlineNanos - System.nanoTime()));
      } while (!step.test(map, client) && System.nanoTime() - deadlineNanos < 0);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (TimeoutException e) {
      // The role compares its settings once it has a map.
    }
    return map;
  }
}
