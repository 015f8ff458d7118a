package dev.stator.router.request.pipeline;

import dev.stator.model.error.RequestException;
import dev.stator.router.request.plan.DataPlan;
import dev.stator.router.request.plan.WritePlan;
import dev.stator.router.request.plan.WriteResult;
import org.jspecify.annotations.Nullable;

/**
 * Decides what throttling means for an SDK's retry. Limits reject a write before its partition
 * deduplicates it, so an earlier attempt whose response was lost may have been applied.
 *
 * <p>After a capacity limit, the router asks the partition for the original result. An overloaded
 * node is not asked again: the outcome is then unknown.
 */
final class RetriedWrites {
  private RetriedWrites() {}

  /**
   * Returns the result of an earlier attempt of a throttled write, or null if the error stands.
   *
   * @throws RequestException if the partition cannot be asked
   */
  static @Nullable WriteResult originalResult(
      DataAccess data,
      WritePlan plan,
      RequestException error,
      RequestContext request,
      int position) {
    return !error.throttlingReasons().isEmpty() && request.mayFollowAppliedAttempt()
        ? data.findResult(plan, request, position)
        : null;
  }

  /**
   * Returns the error to report for one statement of a batch. An SDK does not repeat the batch, and
   * the application sends a throttled statement again under a new ID. Even if the partition has no
   * result yet, an earlier attempt can still be on its way.
   */
  static RequestException statementError(
      DataPlan<?> plan, RequestException error, RequestContext request) {
    return plan instanceof WritePlan
            && error.code().isThrottling()
            && request.mayFollowAppliedAttempt()
        ? ItemWrites.unknownOutcome()
        : error;
  }
}
