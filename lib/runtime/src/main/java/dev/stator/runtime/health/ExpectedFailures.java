package dev.stator.runtime.health;

import io.grpc.StatusRuntimeException;
import java.util.Arrays;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.RejectedExecutionException;

/**
 * The failures that occur in a correct program: I/O errors, timeouts, failed calls, cancellations,
 * and the conditions for which Stator declares an exception class, such as lost leadership, a
 * closed store or a revoked key. Code must therefore not throw {@link IllegalStateException} or a
 * similar general class for such a condition, unless the cause is expected.
 */
final class ExpectedFailures {
  /** A chain of causes can be circular. */
  private static final int CAUSES_MAX = 20;

  private ExpectedFailures() {}

  /** Whether the failure or one of its causes is expected. An {@link Error} never is. */
  static boolean includes(Throwable failure) {
    var cause = failure;
    for (int depth = 0; cause != null && depth < CAUSES_MAX; depth++) {
      if (cause instanceof Error) {
        return false;
      }
      if (hasExpectedClass(cause)) {
        return true;
      }
      cause = cause.getCause();
    }
    return false;
  }

  private static boolean hasExpectedClass(Throwable failure) {
    String name = failure.getClass().getName();
    return switch (failure) {
      case ExecutionException _ -> false;
      case StatusRuntimeException _, CancellationException _, RejectedExecutionException _ -> true;
      case IllegalStateException state when isUseOfEndedCall(state) -> true;
      case RuntimeException _ ->
          name.startsWith("dev.stator.") || name.startsWith("software.amazon.awssdk.");
      // Checked exceptions. A closed Ratis log also gives one as the cause of its failures.
      default -> true;
    };
  }

  /** A precondition of gRPC fails if one thread sends on a call that another has just ended. */
  private static boolean isUseOfEndedCall(IllegalStateException failure) {
    return Arrays.stream(failure.getStackTrace())
        .map(StackTraceElement::getClassName)
        .dropWhile("com.google.common.base.Preconditions"::equals)
        .limit(1)
        .anyMatch(name -> name.startsWith("io.grpc."));
  }
}
