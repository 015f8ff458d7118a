package dev.stator.control.service.metadata;

import dev.stator.control.core.metadata.Metadata;
import dev.stator.control.core.metadata.MetadataResult;
import dev.stator.control.placement.job.JobQueue;
import dev.stator.control.placement.job.JobSubmitter;
import dev.stator.control.service.Leadership;
import dev.stator.control.service.Responder;
import dev.stator.model.Bytes;
import dev.stator.proto.cluster.JobCodec;
import dev.stator.proto.wire.JobsReply;
import dev.stator.proto.wire.JobsRequest;
import dev.stator.proto.wire.SubmitJobReply;
import dev.stator.proto.wire.SubmitJobRequest;
import dev.stator.runtime.grpc.RpcCaller;
import java.util.function.Supplier;

/** Handles job RPCs on the leader: submission and listing. */
final class JobHandler {
  private final Leadership leadership;
  private final Supplier<Metadata> metadata;
  private final JobSubmitter submitter;
  private final Runnable wakeReconcilers;

  JobHandler(
      Leadership leadership,
      Supplier<Metadata> metadata,
      JobSubmitter submitter,
      Runnable wakeReconcilers) {
    this.leadership = leadership;
    this.metadata = metadata;
    this.submitter = submitter;
    this.wakeReconcilers = wakeReconcilers;
  }

  SubmitJobReply submit(SubmitJobRequest request) throws InterruptedException {
    long term = leadership.servingTerm();
    var requestId = Bytes.wrap(request.getRequestId().toByteArray());
    var result =
        submitter.submitForOperator(
            requestId,
            JobCodec.decode(request.getSpec()),
            request.getAcceptZoneRisk(),
            command -> leadership.propose(term, requestId, command));
    var job = Responder.expect(MetadataResult.Job.class, result).job();
    RpcCaller.auditResource("job " + job.jobId() + " " + request.getSpec().getSpecCase());
    wakeReconcilers.run();
    return SubmitJobReply.newBuilder().setJob(JobCodec.encode(job)).build();
  }

  /** Lists one job, or all retained jobs. A queued job's progress names the job that blocks it. */
  JobsReply list(JobsRequest request) {
    var current = metadata.get();
    var reply = JobsReply.newBuilder();
    for (var job : current.jobs().values()) {
      if (request.getJobId() == 0 || job.jobId() == request.getJobId()) {
        var blocker = job.runs() ? JobQueue.before(current, job) : null;
        reply.addJobs(
            JobCodec.encode(
                blocker == null ? job : job.withProgress("waits for job " + blocker.jobId())));
      }
    }
    return reply.build();
  }
}
