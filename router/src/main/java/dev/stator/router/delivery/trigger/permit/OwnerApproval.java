package dev.stator.router.delivery.trigger.permit;

import dev.stator.model.trigger.TriggerRecord;
import dev.stator.model.trigger.TriggerStop;
import dev.stator.proto.trigger.ShownTrigger;
import dev.stator.rpc.approval.Approvals;
import dev.stator.rpc.control.ControlPlaneUnavailableException;
import dev.stator.rpc.control.RefusedException;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds out whether the owner of an open router has approved a trigger's command and files.
 *
 * @param own the approvals in the router's data directory
 * @param ofUser the approvals in the user's home directory. The router copies those that it uses,
 *     because a container loses its home directory and keeps its data
 * @param triggers lists the cluster's triggers
 */
public record OwnerApproval(
    Approvals own,
    Approvals ofUser,
    Supplier<String> clusterId,
    Supplier<List<ShownTrigger>> triggers) {
  private static final Logger LOG = LoggerFactory.getLogger(OwnerApproval.class);

  TriggerPermit permit(TriggerRecord trigger) {
    var approved = new AtomicBoolean();
    var stop = new TriggerStop(TriggerStop.Cause.NOT_APPROVED, own.directory().toString());
    return () -> {
      if (!approved.get() && isApproved(trigger)) {
        approved.set(true);
        removeUnused(trigger);
      }
      return approved.get() ? null : stop;
    };
  }

  private boolean isApproved(TriggerRecord trigger) {
    String name = Approvals.nameOf(clusterId.get(), trigger);
    try {
      own.create();
      if (!own.contains(name) && ofUser.containsFromOwnerOf(own, name)) {
        own.add(name);
      }
    } catch (IOException e) {
      LOG.debug("Cannot copy the approval of trigger {}: {}", trigger.name(), e.toString());
    }
    return own.contains(name);
  }

  /** Deletes the approvals of removed triggers. It lists the files first, so it keeps new ones. */
  private void removeUnused(TriggerRecord approved) {
    try {
      var unused = new HashSet<>(own.names());
      unused.remove(Approvals.nameOf(clusterId.get(), approved));
      if (!unused.isEmpty()) {
        triggers
            .get()
            .forEach(shown -> unused.remove(Approvals.nameOf(clusterId.get(), shown.trigger())));
      }
      for (String name : unused) {
        own.remove(name);
      }
    } catch (IOException | ControlPlaneUnavailableException | RefusedException e) {
      LOG.debug("Cannot delete the approvals of removed triggers: {}", e.toString());
    }
  }
}
