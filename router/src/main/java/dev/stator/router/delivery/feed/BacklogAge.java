package dev.stator.router.delivery.feed;

import dev.stator.runtime.health.Finding;
import dev.stator.runtime.observe.MeasuredLag;
import dev.stator.runtime.text.Figures;
import java.time.Duration;
import java.util.List;
import java.util.function.LongSupplier;

/** Judges the age of a feed consumer's oldest undelivered change. */
public final class BacklogAge {
  private static final Duration WARNING = Duration.ofSeconds(30);
  private static final Duration FAILURE = Duration.ofMinutes(5);

  /** Allows for the poll interval, and for calls that time out. */
  private static final Duration MEASUREMENT_VALID = Duration.ofMinutes(1);

  private BacklogAge() {}

  /** Returns an age that grows if it is not measured again. */
  public static MeasuredLag measured(Duration age, LongSupplier nanoTime) {
    return new MeasuredLag(age, MEASUREMENT_VALID, nanoTime);
  }

  /**
   * @param delivery the subject of the message, such as "Delivery to Kinesis"
   */
  public static List<Finding> check(
      Finding.Check check, String table, String delivery, Duration age, String advice) {
    var subject = List.of("table " + table);
    if (age.compareTo(FAILURE) > 0) {
      return List.of(check.failure(subject, behind(delivery, FAILURE), advice));
    }
    return age.compareTo(WARNING) > 0
        ? List.of(check.warning(subject, behind(delivery, WARNING), advice))
        : List.of();
  }

  private static String behind(String delivery, Duration limit) {
    return "%s is over %s behind.".formatted(delivery, Figures.duration(limit));
  }
}
