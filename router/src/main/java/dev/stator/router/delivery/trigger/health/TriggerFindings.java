package dev.stator.router.delivery.trigger.health;

import static dev.stator.runtime.health.Finding.Check.CONSUMERS;

import dev.stator.model.trigger.TriggerHealth;
import dev.stator.runtime.health.Finding;
import java.time.Duration;
import java.util.List;

/** Judges the health of a running trigger. */
public final class TriggerFindings {
  /** Shorter outages of a destination are left to the retries. */
  private static final Duration FAILING_LAG = Duration.ofSeconds(20);

  /** Exceeds the pause between two attempts. */
  private static final Duration ERROR_AGE_MAX = Duration.ofSeconds(90);

  /** The same as in the alert rules. It exceeds the longest batch window. */
  private static final Duration LAG_MAX = Duration.ofMinutes(10);

  /** The same as for the changes that a Kinesis destination has lost. */
  private static final Duration LOSS_AGE_MAX = Duration.ofMinutes(15);

  private TriggerFindings() {}

  /** Reports recent records that were never delivered. Such a trigger need not lag. */
  public static List<Finding> ofLoss(String name, Duration sinceLastLoss) {
    return sinceLastLoss.compareTo(LOSS_AGE_MAX) > 0
        ? List.of()
        : List.of(
            CONSUMERS.failure(
                List.of("trigger " + name),
                "Records were discarded without delivery in the last %d minutes."
                    .formatted(LOSS_AGE_MAX.toMinutes()),
                "Run 'stator trigger list' for their number and the error. Repair the destination, and process the dead letters if the trigger keeps any."));
  }

  /** The error is left out, because it can quote a URL or the destination's reply. */
  public static List<Finding> of(String name, TriggerHealth health, long nowMillis) {
    var subject = List.of("trigger " + name);
    var stop = health.stop();
    if (stop != null) {
      return List.of(
          CONSUMERS.failure(
              subject, "The trigger is stopped. " + stop.reason(), stop.remedy(name)));
    }
    long lagMillis = health.lagMillisMax();
    long errorAgeMillis = nowMillis - health.lastErrorMillis();
    if (lagMillis > FAILING_LAG.toMillis()
        && errorAgeMillis <= Math.min(lagMillis, ERROR_AGE_MAX.toMillis())) {
      return List.of(
          CONSUMERS.failure(
              subject,
              "Deliveries fail and are retried.",
              "Run 'stator trigger list' for the error, and repair the destination."));
    }
    return lagMillis > LAG_MAX.toMillis()
        ? List.of(
            CONSUMERS.warning(
                subject,
                "Delivery is over %d minutes behind.".formatted(LAG_MAX.toMinutes()),
                "Follow the lag with 'stator trigger list'. If it grows, make the destination faster or the batches larger."))
        : List.of();
  }
}
