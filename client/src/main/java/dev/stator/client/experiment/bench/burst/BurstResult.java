package dev.stator.client.experiment.bench.burst;

import com.fasterxml.jackson.core.JsonGenerator;
import dev.stator.runtime.text.Figures;
import java.io.IOException;
import java.util.List;
import java.util.OptionalInt;
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;

/**
 * Goodput against offered load in a burst run.
 *
 * @param capacity in operations per second
 * @param timeouts attempts that got no response in time
 * @param serverErrors attempts that got an HTTP status of 500 or more
 */
public record BurstResult(
    BurstPlan plan, double capacity, List<Second> seconds, long timeouts, long serverErrors) {
  static final int STABLE_SECONDS = 3;
  private static final double NORMAL_SHARE = 0.9;

  /**
   * Numbers of operations.
   *
   * @param offered those scheduled for this second
   * @param sent the offered ones that got a connection
   * @param onTime the offered ones that were served within one timeout, retries included
   * @param goodput those that succeeded in this second, whenever they were offered
   */
  public record Second(long offered, long sent, long onTime, long goodput) {}

  /**
   * Returns the time from the end of the burst until service is normal in each of {@link
   * #STABLE_SECONDS} and over the rest of the run. It judges newly offered operations, because late
   * answers to old ones can keep goodput high while new ones fail.
   */
  OptionalInt recoverySeconds() {
    var after = after();
    return IntStream.rangeClosed(0, after.size() - STABLE_SECONDS)
        .filter(i ->
            after.subList(i, i + STABLE_SECONDS).stream().allMatch(each -> isNormal(List.of(each))))
        .filter(i -> isNormal(after.subList(i, after.size())))
        .findFirst();
  }

  private static boolean isNormal(List<Second> period) {
    return mean(period, Second::onTime) >= NORMAL_SHARE * mean(period, Second::offered);
  }

  public boolean passed() {
    return serverErrors == 0 && recoverySeconds().isPresent();
  }

  private List<Second> during() {
    return seconds.subList(BurstPlan.START_SECOND, plan.endSecond());
  }

  private List<Second> after() {
    return seconds.subList(plan.endSecond(), seconds.size());
  }

  private static double mean(List<Second> period, ToLongFunction<Second> count) {
    return period.stream().mapToLong(count).average().orElseThrow();
  }

  public String text() {
    var recovery = recoverySeconds();
    var text =
        new StringBuilder(Figures.format("capacity       %s/s%n", Figures.rate(capacity)))
            .append(line("before burst", seconds.subList(0, BurstPlan.START_SECOND)))
            .append(line("during burst", during()))
            .append(line("after burst", after()))
            .append(
                recovery.isPresent()
                    ? Figures.format("recovery       %d s%n", recovery.getAsInt())
                    : Figures.format(
                        "recovery       NOT RECOVERED in the %d s after the burst%n",
                        after().size()))
            .append(Figures.format("timeouts       %,d   HTTP 5xx %,d%n", timeouts, serverErrors));
    double sentShare = mean(during(), Second::sent) / mean(during(), Second::offered);
    if (sentShare < NORMAL_SHARE) {
      text.append(
          Figures.format(
              "  Only %.0f%% of the burst was sent, because the connections or the generator were busy. To send more, raise --conns or --threads.%n",
              100 * sentShare));
    }
    return text.toString();
  }

  private String line(String name, List<Second> period) {
    return Figures.format(
        "%-14s offered %,7.0f/s   sent %,7.0f/s   goodput %,7.0f/s   (%.2f of capacity)%n",
        name,
        mean(period, Second::offered),
        mean(period, Second::sent),
        mean(period, Second::goodput),
        mean(period, Second::goodput) / capacity);
  }

  /** Writes the field {@code burst}. */
  public void write(JsonGenerator json) throws IOException {
    json.writeObjectFieldStart("burst");
    json.writeNumberField("capacityPerSecond", capacity);
    json.writeNumberField("sentToCapacity", mean(during(), Second::sent) / capacity);
    json.writeNumberField("goodputToCapacity", mean(during(), Second::goodput) / capacity);
    var recovery = recoverySeconds();
    if (recovery.isPresent()) {
      json.writeNumberField("recoverySeconds", recovery.getAsInt());
    } else {
      json.writeNullField("recoverySeconds");
    }
    json.writeNumberField("timeouts", timeouts);
    json.writeNumberField("serverErrors", serverErrors);
    write(json, "offered", Second::offered);
    write(json, "sent", Second::sent);
    write(json, "onTime", Second::onTime);
    write(json, "goodput", Second::goodput);
    json.writeEndObject();
  }

  private void write(JsonGenerator json, String name, ToLongFunction<Second> count)
      throws IOException {
    json.writeFieldName(name);
    json.writeArray(seconds.stream().mapToLong(count).toArray(), 0, seconds.size());
  }

  /** Returns the number of operations that were offered in the first so many seconds. */
  public double offeredUntil(double untilSeconds) {
    return (double) seconds.stream().limit((long) untilSeconds).mapToLong(Second::offered).sum();
  }
}
