package dev.stator.router;

import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.ClusterProperties;
import dev.stator.model.clusterbackup.ClusterBackup;
import dev.stator.model.clusterbackup.ReplacedProperty;
import dev.stator.proto.pitr.PitrProperties;
import dev.stator.rpc.control.ControlPlaneClient;
import dev.stator.rpc.control.ControlPlaneUnavailableException;
import dev.stator.rpc.control.RefusedException;
import dev.stator.rpc.control.ReplacementClient;
import dev.stator.rpc.map.MapWatch;
import java.time.Duration;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a starting router from accepting writes with a saved map that predates the replacement of
 * its cluster. The wait is limited, because a router must also start during an outage of the
 * control plane or the object store.
 */
final class ReplacementCheck {
  private static final Logger LOG = LoggerFactory.getLogger(ReplacementCheck.class);

  /** Covers the election in a control plane that starts at the same time. */
  static final Duration TIMEOUT = Duration.ofSeconds(10);

  private ReplacementCheck() {}

  /** Returns when the map shows whether the cluster is replaced, or after the timeout. */
  static void await(MapWatch map, ControlPlaneClient controlPlane, Duration timeout) {
    var saved = map.image();
    if (!canBeRestored(saved)
        || saved.clusterVersion() < ReplacedProperty.SINCE_VERSION
        || ReplacedProperty.isSet(saved)) {
      return;
    }
    long deadlineNanos = System.nanoTime() + timeout.toNanos();
    try {
      if (new ReplacementClient(controlPlane).isReplaced(timeout)) {
        map.await(ReplacedProperty::isSet, Duration.ofNanos(deadlineNanos - System.nanoTime()));
      }
    } catch (ControlPlaneUnavailableException | RefusedException | TimeoutException e) {
      LOG.info(
          "Starting without a check whether a restore has replaced this cluster: {}",
          e.getMessage());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private static boolean canBeRestored(ClusterImage image) {
    return !ClusterProperties.withPrefix(image, ClusterBackup.PREFIX).isEmpty()
        || !ClusterProperties.withPrefix(image, PitrProperties.ARCHIVE_PREFIX).isEmpty();
  }
}
