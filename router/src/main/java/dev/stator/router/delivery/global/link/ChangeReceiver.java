package dev.stator.router.delivery.global.link;

import dev.stator.model.clusterbackup.ReplacedProperty;
import dev.stator.model.global.link.ChangeBatch;
import dev.stator.model.global.link.ReplicationState;
import dev.stator.router.delivery.global.LocalReplica;
import dev.stator.router.delivery.global.link.rpc.LinkService;
import java.time.Duration;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/** Applies the changes that other regions send. It keeps no state, so any router can receive. */
final class ChangeReceiver implements LinkService.Replicas {
  /** Covers the usual delay between two regions that adopt the same change of membership. */
  private static final Duration ADMISSION_TIMEOUT = Duration.ofSeconds(2);

  private record Admission(LocalReplica replica, long fence) {}

  private final LinkServices services;
  private final LinkParts parts;

  ChangeReceiver(LinkParts parts) {
    this.services = parts.services();
    this.parts = parts;
  }

  @Override
  public @Nullable ReplicationState state(String globalId) {
    var replica = services.tables().replica(globalId);
    return replica == null ? null : parts.states().read(ReplicaKey.of(replica));
  }

  @Override
  public boolean apply(ChangeBatch batch) throws InterruptedException {
    ReplacedProperty.requireUnset(services.map().image());
    var admission = awaitAdmission(batch);
    if (admission == null) {
      return false;
    }
    var table = admission.replica().table();
    var result = services.storage().apply(table.schema(), admission.fence(), batch.changes());
    var meters = parts.metrics().link(table.name(), batch.source().region());
    if (batch.copy()) {
      meters.receivedCopy(batch.changes().size());
    } else {
      meters.received(result);
      services.usage().count(table, result.applied(), result.units());
    }
    return true;
  }

  private @Nullable Admission awaitAdmission(ChangeBatch batch) throws InterruptedException {
    long deadline = System.nanoTime() + ADMISSION_TIMEOUT.toNanos();
    try {
      while (true) {
        long version = services.map().image().version();
        var admission = admit(batch);
        if (admission != null) {
          return admission;
        }
        var remaining = Duration.ofNanos(deadline - System.nanoTime());
        services.map().await(image -> image.version() != version, remaining);
      }
    } catch (TimeoutException e) {
      return null;
    }
  }

  private @Nullable Admission admit(ChangeBatch batch) {
    var replica = services.tables().replica(batch.globalId());
    if (replica == null) {
      return null;
    }
    var state = parts.states().read(ReplicaKey.of(replica));
    return state != null && state.admits(batch.source(), batch.target())
        ? new Admission(replica, state.fence())
        : null;
  }
}
