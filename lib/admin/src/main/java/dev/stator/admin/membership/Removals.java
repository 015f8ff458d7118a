package dev.stator.admin.membership;

import dev.stator.admin.AdminClient;
import dev.stator.admin.jobs.JobPoller;
import dev.stator.model.cluster.JobRecord;
import dev.stator.model.membership.ControlPlaneMembers;
import dev.stator.rpc.control.MembershipClient;
import dev.stator.rpc.membership.NodeRemoval;
import dev.stator.runtime.retry.Poll;
import java.time.Duration;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Removes a storage node or a control plane member, and waits for the result. */
public final class Removals {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(200);

  private final AdminClient admin;
  private final Duration timeout;
  private final Consumer<String> onProgress;

  /**
   * @param drain the job that moved the node's replicas, or null if none was needed
   * @param why why the node was not removed, or empty
   */
  public record NodeResult(boolean removed, @Nullable JobRecord drain, String why) {}

  /**
   * @param timeout limits each wait, except that for a drain
   */
  public Removals(AdminClient admin, Duration timeout, Consumer<String> onProgress) {
    this.admin = admin;
    this.timeout = timeout;
    this.onProgress = onProgress;
  }

  /**
   * @throws AdminException if the removal is refused or the control plane has no leader
   */
  public NodeResult removeNode(String nodeId, boolean acceptZoneRisk) throws InterruptedException {
    JobRecord drain = null;
    String reported = "";
    var poll = Poll.of(timeout, POLL_INTERVAL);
    while (true) {
      switch (admin.ask(
          client -> new MembershipClient(client).removeNode(nodeId, acceptZoneRisk))) {
        case NodeRemoval.Removed _ -> {
          return new NodeResult(true, drain, "");
        }
        case NodeRemoval.Draining(var job) -> {
          onProgress.accept("Job " + job.jobId() + ": " + job.spec().text());
          drain = JobPoller.awaitCompletion(admin, job, step -> onProgress.accept("  " + step));
          if (drain.state() == JobRecord.State.FAILED) {
            return new NodeResult(false, drain, "Job " + job.jobId() + " failed: " + drain.why());
          }
          poll.restart();
        }
        case NodeRemoval.Waiting(var reason) -> {
          if (!poll.expired() && !reason.equals(reported)) {
            onProgress.accept("Waiting: " + reason);
            reported = reason;
          }
          if (!poll.pause()) {
            return new NodeResult(false, drain, reason);
          }
        }
      }
    }
  }

  /**
   * Returns false if the removal is still in progress after the timeout.
   *
   * @throws AdminException if the removal is refused or the control plane has no leader
   */
  public boolean removeMember(String memberId, boolean acceptZoneRisk) throws InterruptedException {
    var _ =
        admin.image(); // Learns the other members: the configured one may be the one that exits.
    if (admin.ask(client -> new MembershipClient(client).removeMember(memberId, acceptZoneRisk))) {
      return true;
    }
    onProgress.accept("Removing " + memberId + " from the voters.");
    var poll = Poll.of(timeout, POLL_INTERVAL);
    while (poll.pause()) {
      var member = ControlPlaneMembers.of(admin.image()).find(memberId);
      if (member != null && member.removed()) {
        return true;
      }
    }
    return false;
  }
}
