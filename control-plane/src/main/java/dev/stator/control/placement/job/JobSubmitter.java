package dev.stator.control.placement.job;

import dev.stator.control.core.metadata.Metadata;
import dev.stator.control.core.metadata.MetadataCommand.SubmitJob;
import dev.stator.control.core.metadata.MetadataResult;
import dev.stator.control.core.nodes.NodeReports;
import dev.stator.control.core.reconcile.ReplicaCounts;
import dev.stator.control.core.reconcile.ZoneRisk;
import dev.stator.model.Bytes;
import dev.stator.model.cluster.JobSpec;
import dev.stator.rpc.control.RefusedException.ZoneRiskException;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Checks and records jobs, for operators and for the balancer. It admits one job at a time, so that
 * each counts towards the replica limit before the next is checked. Thread-safe.
 */
public final class JobSubmitter {
  private final Supplier<Metadata> metadata;
  private final NodeReports reports;
  private final JobAdmission admission;
  private final ReentrantLock submitting = new ReentrantLock();

  public JobSubmitter(Supplier<Metadata> metadata, NodeReports reports) {
    this.metadata = metadata;
    this.reports = reports;
    this.admission = new JobAdmission(reports);
  }

  /** Proposes a command to the control plane's log and waits for its result. */
  public interface Proposer {
    MetadataResult propose(SubmitJob command) throws InterruptedException;
  }

  /**
   * Returns the recorded job, or the refusal.
   *
   * @param requestId may be empty. A retried request skips the checks, so that it gets its original
   *     result.
   */
  public MetadataResult submit(Bytes requestId, SubmitJob command, Proposer proposer)
      throws InterruptedException {
    submitting.lockInterruptibly();
    try {
      var current = metadata.get();
      var refusal =
          current.remembered().containsKey(requestId) ? null : refusal(current, command.spec());
      return refusal == null ? proposer.propose(command) : new MetadataResult.Refused(refusal);
    } finally {
      submitting.unlock();
    }
  }

  /**
   * Like {@link #submit}, for an operator.
   *
   * @throws ZoneRiskException if the job needs a confirmation that the operator has not given
   */
  public MetadataResult submitForOperator(
      Bytes requestId, JobSpec spec, boolean acceptZoneRisk, Proposer proposer)
      throws InterruptedException {
    return submit(
        requestId,
        SubmitJob.ofOperator(spec, acceptZoneRisk),
        command -> {
          var current = metadata.get();
          boolean checks = !acceptZoneRisk && !current.remembered().containsKey(requestId);
          String risk = checks ? ZoneRisk.of(current, spec, reports) : null;
          if (risk != null) {
            throw new ZoneRiskException(risk);
          }
          return proposer.propose(command);
        });
  }

  /** Returns why the job would be refused now, or null. */
  public @Nullable String refusal(Metadata current, JobSpec spec) {
    var refusal = admission.refusal(current, spec);
    return refusal != null ? refusal : new ReplicaCounts(current, reports).refusal(spec);
  }
}
