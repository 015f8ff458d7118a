package dev.stator.router.security.policy.condition;

import java.util.List;

/**
 * Bounds the CPU time and memory that the policies of one request can use. Not thread-safe.
 *
 * <p>The cost of a condition is the size of the policy times the size of the request's values, and
 * both come from users. Without a bound, one table's policy could occupy a router's threads for
 * minutes with each request. The budget counts steps of about one compared character, so the result
 * does not depend on the machine's load.
 *
 * <p>A transaction has up to three checks for each item, so each check adds an allowance. It covers
 * the resources in the largest policies that a user can have.
 */
public final class EvaluationBudget {
  private static final long STEPS_MAX = 50_000_000;
  private static final long STEPS_PER_CHECK = 500_000;

  private long remaining = STEPS_MAX;

  /** Thrown by {@link ConditionContext#spend} when the budget is used up. */
  public static final class ExceededException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private ExceededException() {
      super(null, null, false, false);
    }
  }

  /** Returns how many steps the budget lacks to be full. */
  public long usedSteps() {
    return STEPS_MAX - remaining;
  }

  /** Starts a check. Returns a context with the same values, whose steps use this budget. */
  public ConditionContext meter(ConditionContext context) {
    remaining = Math.min(STEPS_MAX, remaining + STEPS_PER_CHECK);
    return new ConditionContext() {
      @Override
      public List<String> values(ConditionKey key, String tagKey) {
        return context.values(key, tagKey);
      }

      @Override
      public void spend(long more) {
        remaining -= more;
        if (remaining < 0) {
          throw new ExceededException();
        }
      }
    };
  }
}
