package dev.stator.router.support.property;

import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.PropertyChange;
import dev.stator.model.error.ErrorCode;
import dev.stator.model.error.RequestException;
import dev.stator.rpc.control.ControlPlaneClient;
import dev.stator.rpc.control.PropertiesClient;
import dev.stator.rpc.control.RefusedException;
import dev.stator.rpc.map.MapWatch;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.TimeoutException;

/** Changes cluster properties through the control plane. */
public final class ControlPlaneProperties implements PropertyStore.Writer {
  private static final Duration CALL_TIMEOUT = Duration.ofSeconds(10);
  private static final Duration CONFLICT_TIMEOUT = Duration.ofSeconds(1);

  private final PropertiesClient properties;
  private final MapWatch map;

  public ControlPlaneProperties(ControlPlaneClient controlPlane, MapWatch map) {
    this.properties = new PropertiesClient(controlPlane);
    this.map = map;
  }

  @Override
  public boolean write(ClusterImage basis, List<PropertyChange> changes) {
    OptionalLong applied;
    try {
      applied = properties.change(changes, CALL_TIMEOUT);
    } catch (RefusedException e) {
      throw new RequestException(ErrorCode.LIMIT_EXCEEDED, String.valueOf(e.getMessage()));
    }
    if (applied.isPresent()) {
      map.awaitOwnChange(applied.getAsLong());
      return true;
    }
    try {
      map.await(image -> image.version() > basis.version(), CONFLICT_TIMEOUT);
    } catch (TimeoutException e) {
      // The next attempt conflicts and waits again.
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    return false;
  }
}
