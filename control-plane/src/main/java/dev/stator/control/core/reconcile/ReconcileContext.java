package dev.stator.control.core.reconcile;

import dev.stator.control.core.metadata.MetadataCommand;
import dev.stator.control.core.metadata.MetadataResult;
import dev.stator.control.core.nodes.OrderClient;
import dev.stator.runtime.concurrent.Scheduler;

/**
 * Lets a reconciler step send orders to nodes and record results. Bound to one term of one leader.
 */
public interface ReconcileContext {
  /** Returns the Raft term, for proposals that are not made through {@link #propose}. */
  long term();

  OrderClient orders();

  default Scheduler scheduler() {
    return Scheduler.SYSTEM;
  }

  /**
   * Proposes a command to the control plane's log and waits until it is applied.
   *
   * @throws DeposedException if it was not, or may not have been, committed; the step then ends
   */
  MetadataResult propose(MetadataCommand command) throws InterruptedException;

  /** This process no longer leads, or cannot tell. */
  final class DeposedException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public DeposedException(String message) {
      super(message, null, false, false);
    }
  }
}
