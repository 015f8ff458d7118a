package dev.stator.testing.cluster;

import dev.stator.testing.Await;
import java.time.Duration;

/**
 * How long a {@link TestClient} waits.
 *
 * @param call for a request, including its retries
 * @param condition for a condition, a job or a verification
 * @param pollInterval between two checks of a condition
 */
public record Timeouts(Duration call, Duration condition, Duration pollInterval) {
  /** One check can call every server, so faster polling would take much of their CPU. */
  public static final Timeouts DEFAULT =
      new Timeouts(Await.TIMEOUT, Await.TIMEOUT, Duration.ofMillis(100));

  public Timeouts withCall(Duration timeout) {
    return new Timeouts(timeout, condition, pollInterval);
  }

  public Timeouts withCondition(Duration timeout) {
    return new Timeouts(call, timeout, pollInterval);
  }

  public Timeouts withPollInterval(Duration interval) {
    return new Timeouts(call, condition, interval);
  }
}
