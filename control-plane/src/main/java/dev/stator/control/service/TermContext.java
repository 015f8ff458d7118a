package dev.stator.control.service;

import dev.stator.control.core.metadata.MetadataCommand;
import dev.stator.control.core.metadata.MetadataResult;
import dev.stator.control.core.nodes.OrderClient;
import dev.stator.control.core.reconcile.ReconcileContext;
import dev.stator.model.Bytes;
import dev.stator.runtime.concurrent.Scheduler;

/** The reconcile context for one term of this member's leadership. */
public record TermContext(Leadership leadership, long term, OrderClient orders)
    implements ReconcileContext {
  @Override
  public Scheduler scheduler() {
    return leadership.scheduler();
  }

  @Override
  public MetadataResult propose(MetadataCommand command) throws InterruptedException {
    return leadership.propose(term, Bytes.EMPTY, command);
  }
}
