package dev.stator.chaos.fuzz.cost;

import dev.stator.chaos.fuzz.cost.Finding.Kind;
import dev.stator.chaos.fuzz.cost.Target.Usage;
import dev.stator.chaos.fuzz.growth.GrowingRequest;
import dev.stator.chaos.fuzz.growth.Size;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Sends a request at sizes that differ tenfold, and checks the responses and their costs.
 *
 * <p>The counters include background work. That can only add to a request's cost, so a cost is
 * excessive only if it exceeds a floor, and does so in every one of several attempts, which start
 * on idle servers.
 */
final class CostCheck {
  static final int ATTEMPTS = 4;
  static final long ALLOCATION_FLOOR_BYTES = 4 << 20;
  static final int ERROR_BYTES_MAX = 32 << 10;
  static final long RETAINED_BYTES_MAX = 3 << 20;

  private static final int COST_RATIO_MAX = 15;
  private static final int SIZE_RATIO = 10;

  /** Shorter names are valid, and would fill the cluster with tables and users. */
  private static final int BYTES_MIN = 300;

  /** A process's CPU time advances in steps of 10 ms. */
  private static final long CPU_STEP_MILLIS = 10;

  private static final long CPU_FLOOR_MILLIS = 100;

  /** Enough for a cache that keeps the largest request of 400 KB to exceed the limit. */
  private static final int RETENTION_REPEATS = 10;

  /** Longer lists are repeated less often, so that a step of the search takes seconds. */
  private static final int RETENTION_TRIALS = 100;

  /** DynamoDB also answers 500 to a body that does not match its Content-Encoding. */
  private static final String UNDECODABLE = "com.amazon.coral.service#InternalFailure";

  /** A request with its variant and its largest size. */
  record Trial(GrowingRequest request, long seed, int bytes) {
    /** Returns the sizes in ascending order. */
    List<Integer> sizes() {
      return IntStream.iterate(
              bytes, size -> size == bytes || size >= BYTES_MIN, s -> s / SIZE_RATIO)
          .boxed()
          .toList()
          .reversed();
    }
  }

  record Measurement(String request, int bytes, Response response, Usage usage) {
    @Override
    public String toString() {
      return "%s\t%d\t%d\t%d\t%s"
          .formatted(request, bytes, usage.allocatedBytes(), usage.cpuMillis(), response);
    }
  }

  private final Target target;
  private final boolean checksCpu;
  private final Consumer<Measurement> log;
  private int serial;

  CostCheck(Target target, boolean checksCpu, Consumer<Measurement> log) {
    this.target = target;
    this.checksCpu = checksCpu;
    this.log = log;
  }

  /** Returns the first rule that a request breaks, apart from that of retained memory. */
  @Nullable Finding check(Trial trial) throws InterruptedException {
    Measurement smaller = null;
    for (int bytes : trial.sizes()) {
      try {
        var larger = measure(trial, bytes);
        var finding = judge(smaller, larger);
        for (int i = 1; i < ATTEMPTS && finding != null && finding.needsConfirmation(); i++) {
          smaller = smaller == null ? null : measureWhenIdle(trial, smaller.bytes());
          larger = measureWhenIdle(trial, bytes);
          finding = judge(smaller, larger);
        }
        if (finding != null) {
          return finding;
        }
        smaller = larger;
      } catch (RuntimeException e) {
        if (!target.hasExited()) {
          throw e;
        }
        return new Finding(Kind.EXIT, trial.request().name(), bytes, "a server has exited");
      }
    }
    return null;
  }

  private Measurement measureWhenIdle(Trial trial, int bytes) throws InterruptedException {
    target.awaitIdle();
    return measure(trial, bytes);
  }

  private Measurement measure(Trial trial, int bytes) {
    var size = new Size(bytes, trial.seed(), serial++);
    trial.request().preparation().apply(size).forEach(target::send);
    var request = trial.request().request().apply(size);
    var before = target.usage();
    var response = target.send(request);
    var usage = response.equals(Response.TIMEOUT) ? before : target.usage();
    var measurement = new Measurement(trial.request().name(), bytes, response, usage.minus(before));
    log.accept(measurement);
    return measurement;
  }

  private @Nullable Finding judge(@Nullable Measurement smaller, Measurement larger) {
    var response = larger.response();
    if (response.status() == Response.TIMEOUT.status()) {
      return finding(
          Kind.NO_RESPONSE, larger, "none within " + Connection.TIMEOUT.toSeconds() + " s");
    }
    if (response.status() >= 500 && !response.text().contains(UNDECODABLE)) {
      return finding(Kind.SERVER_ERROR, larger, response.toString());
    }
    if (!response.isOk() && response.text().length() > ERROR_BYTES_MAX) {
      return finding(Kind.LARGE_ERROR, larger, response.text().length() + " bytes, " + response);
    }
    if (smaller == null) {
      return null;
    }
    var from = smaller.usage();
    var to = larger.usage();
    if (to.allocatedBytes() > COST_RATIO_MAX * from.allocatedBytes() + ALLOCATION_FLOOR_BYTES) {
      return finding(
          Kind.ALLOCATION,
          larger,
          "%d KiB, but %d KiB for a tenth"
              .formatted(to.allocatedBytes() >> 10, from.allocatedBytes() >> 10));
    }
    if (checksCpu
        && to.cpuMillis()
            > COST_RATIO_MAX * Math.max(from.cpuMillis(), CPU_STEP_MILLIS) + CPU_FLOOR_MILLIS) {
      return finding(
          Kind.CPU,
          larger,
          "%d ms, but %d ms for a tenth".formatted(to.cpuMillis(), from.cpuMillis()));
    }
    return null;
  }

  private static Finding finding(Kind kind, Measurement measurement, String detail) {
    return new Finding(kind, measurement.request(), measurement.bytes(), detail);
  }

  /**
   * Returns the requests that leave memory in the heap, outside the memory accounts. It halves the
   * list until it has found them. Memory that only the first requests leave, as for loaded classes
   * and pooled buffers, does not count.
   */
  List<Finding> findRetention(List<Trial> trials) throws IOException, InterruptedException {
    long retained = 0;
    for (int i = trials.size() == 1 ? 3 : 1; i > 0; i--) {
      var before = target.heap();
      int repeats = Math.clamp(RETENTION_TRIALS / trials.size(), 1, RETENTION_REPEATS);
      for (int repeat = 0; repeat < repeats; repeat++) {
        trials.forEach(trial -> trial.sizes().forEach(bytes -> measure(trial, bytes)));
      }
      target.awaitIdle();
      retained = target.heap().growthSince(before);
      if (retained <= RETAINED_BYTES_MAX) {
        return List.of();
      }
    }
    if (trials.size() == 1) {
      var trial = trials.getFirst();
      var detail = "%d KiB after %d requests".formatted(retained >> 10, RETENTION_REPEATS);
      return List.of(new Finding(Kind.RETAINED, trial.request().name(), trial.bytes(), detail));
    }
    var findings = new ArrayList<>(findRetention(trials.subList(0, trials.size() / 2)));
    findings.addAll(findRetention(trials.subList(trials.size() / 2, trials.size())));
    return List.copyOf(findings);
  }
}
