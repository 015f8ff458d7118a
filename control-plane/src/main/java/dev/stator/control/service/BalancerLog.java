package dev.stator.control.service;

import dev.stator.control.core.metadata.Metadata;
import dev.stator.control.core.metadata.MetadataCommand.SubmitJob;
import dev.stator.control.core.metadata.MetadataResult;
import dev.stator.control.placement.balance.Balancer;
import dev.stator.model.Bytes;
import java.util.function.Supplier;

/** Gives the balancer access to this member's replica of the control plane's log. */
public final class BalancerLog implements Balancer.ControlLog {
  private final Leadership leadership;
  private final Supplier<Metadata> metadata;
  private final Runnable wakeReconcilers;

  public BalancerLog(Leadership leadership, Supplier<Metadata> metadata, Runnable wakeReconcilers) {
    this.leadership = leadership;
    this.metadata = metadata;
    this.wakeReconcilers = wakeReconcilers;
  }

  @Override
  public long servingTerm() {
    var status = leadership.status();
    return status.serving() ? status.term() : -1;
  }

  @Override
  public Metadata metadata() {
    return metadata.get();
  }

  @Override
  public MetadataResult propose(long term, SubmitJob command) throws InterruptedException {
    var result = leadership.propose(term, Bytes.EMPTY, command);
    wakeReconcilers.run();
    return result;
  }
}
