package dev.stator.chaos.sim.control;

import dev.stator.chaos.sim.check.Violations;
import dev.stator.chaos.sim.network.SimulatedNetwork;
import dev.stator.control.core.metadata.MapHistory;
import dev.stator.control.core.metadata.MetadataCommand;
import dev.stator.control.core.metadata.MetadataResult;
import dev.stator.control.core.metadata.apply.MetadataState;
import dev.stator.control.core.nodes.GrpcOrderClient;
import dev.stator.control.core.nodes.NodeReports;
import dev.stator.control.core.nodes.OrderClient;
import dev.stator.control.core.reconcile.PartitionLeaders;
import dev.stator.control.core.reconcile.ReconcileContext;
import dev.stator.control.core.reconcile.ReconcileLoop;
import dev.stator.control.core.reconcile.replica.ReplicaRebuildReconciler;
import dev.stator.control.core.reconcile.replica.StrayReplicaReconciler;
import dev.stator.control.placement.job.ExtraVoterReconciler;
import dev.stator.control.placement.job.JobReconciler;
import dev.stator.control.placement.job.JobSubmitter;
import dev.stator.control.service.Leadership;
import dev.stator.control.service.TermContext;
import dev.stator.model.Bytes;
import dev.stator.proto.node.NodeReport;
import dev.stator.replication.Peer;
import dev.stator.replication.simulation.SimulatedScheduler;
import dev.stator.replication.simulation.Simulation;
import dev.stator.runtime.concurrent.Scheduler;
import io.grpc.Channel;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Wires the production classes of one control plane member, from its start until it crashes. */
final class MemberProcess {
  private static final Logger LOG = LoggerFactory.getLogger(MemberProcess.class);
  private static final UUID GROUP = new UUID(0, 0);

  private final Function<String, Channel> channels;
  private final MetadataState state;
  private final Violations violations;
  private final Scheduler scheduler;
  private final Leadership leadership;
  private final NodeReports reports;
  private final JobSubmitter submitter;
  private final ReconcileLoop loop;
  private final AtomicLong orderSteps = new AtomicLong();

  MemberProcess(
      String id,
      Simulation simulation,
      SimulatedNetwork network,
      MetadataState state,
      MapHistory history,
      Violations violations)
      throws IOException {
    var replication = simulation.start(id);
    this.channels = address -> network.channel(id, address);
    this.state = state;
    this.violations = violations;
    scheduler = SimulatedScheduler.of(simulation, id);
    leadership = new Leadership(scheduler, state::backdatesStreamEnd, state::metadata);
    var peers =
        SimulatedControlPlane.MEMBER_IDS.stream().map(each -> new Peer(each, each, each)).toList();
    leadership.join(replication.open(GROUP, peers, state));
    reports = new NodeReports(scheduler::nanoTime, scheduler::currentTimeMillis);
    submitter = new JobSubmitter(state::metadata, reports);
    var leaders = new PartitionLeaders(reports);
    loop =
        new ReconcileLoop(
            scheduler,
            this::confirm,
            state::metadata,
            List.of(
                new JobReconciler(reports, leaders, scheduler::nanoTime),
                new ReplicaRebuildReconciler(reports, leaders, scheduler::nanoTime),
                new ExtraVoterReconciler(reports, leaders),
                new StrayReplicaReconciler(reports, scheduler::nanoTime)));
    history.listen(loop::wake);
  }

  MetadataState state() {
    return state;
  }

  private @Nullable ReconcileContext confirm() throws InterruptedException {
    long term = leadership.confirm();
    return term < 0
        ? null
        : new CheckedContext(
            new TermContext(leadership, term, new GrpcOrderClient(channels, term, orderSteps)),
            violations);
  }

  void submit(MetadataCommand.SubmitJob job) {
    long term = leadership.servingTerm();
    if (!leadership.serving()) {
      return;
    }
    scheduler.start(
        "submit",
        () -> {
          try {
            var result =
                submitter.submit(
                    Bytes.EMPTY, job, command -> leadership.propose(term, Bytes.EMPTY, command));
            LOG.info("Submitted a job: {}", result);
            loop.wake();
          } catch (InterruptedException | ReconcileContext.DeposedException e) {
            LOG.info("A job may not have been submitted: {}", e.getMessage());
          }
        });
  }

  void heartbeat(NodeReport report, long nodeTerm, LongConsumer reply) {
    scheduler.schedule(
        Duration.ZERO,
        () -> {
          if (leadership.serving() && leadership.status().term() >= nodeTerm) {
            reports.reported(report);
            reply.accept(leadership.status().term());
          }
        });
  }

  /** Checks that a step cannot change the metadata after its term has ended. */
  private record CheckedContext(TermContext real, Violations violations)
      implements ReconcileContext {
    @Override
    public long term() {
      return real.term();
    }

    @Override
    public OrderClient orders() {
      return real.orders();
    }

    @Override
    public Scheduler scheduler() {
      return real.scheduler();
    }

    @Override
    public MetadataResult propose(MetadataCommand command) throws InterruptedException {
      long term = real.leadership().status().term();
      var result = real.propose(command);
      if (term != real.term()) {
        violations.report(
            "a step of term %d applied %s in term %d".formatted(real.term(), command, term));
      }
      return result;
    }
  }
}
