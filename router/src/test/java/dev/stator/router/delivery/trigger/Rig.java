package dev.stator.router.delivery.trigger;

import dev.stator.coordination.filter.EventPattern;
import dev.stator.model.stream.ShardId;
import dev.stator.model.trigger.ShardCheckpoint;
import dev.stator.model.trigger.TriggerOptions;
import dev.stator.model.trigger.TriggerRecord;
import dev.stator.model.trigger.TriggerSpec;
import dev.stator.model.trigger.TriggerStop;
import dev.stator.model.trigger.TriggerTarget;
import dev.stator.router.support.memory.FairMemory;
import dev.stator.runtime.memory.MemoryAccount;
import dev.stator.testing.Await;
import io.prometheus.client.CollectorRegistry;
import java.net.http.HttpClient;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/** One trigger that runs, with short pauses, under a lease that lasts until it is closed. */
final class Rig implements AutoCloseable {
  static final Pace PACE =
      new Pace(
          Duration.ofMillis(2),
          Duration.ofMillis(20),
          Duration.ofMillis(1),
          Duration.ofMillis(5),
          Duration.ofMillis(100));

  final CollectorRegistry registry = new CollectorRegistry();
  final TriggerMetrics metrics = new TriggerMetrics(registry);
  final TriggerProgressTracker tracker;

  /** How often deliveries in progress have checked whether they may continue. */
  final AtomicInteger leaseChecks = new AtomicInteger();

  private final HttpClient http = HttpClient.newHttpClient();
  private final TriggerRun run;

  /** The options that tests change. */
  static final class Options {
    int batchSize = 100;
    Duration window = Duration.ZERO;
    String filter = "";
    int retriesMax = TriggerOptions.ENDLESS;
    int recordAgeMaxSeconds = TriggerOptions.ENDLESS;
    boolean begun = true;
    volatile @Nullable TriggerStop stop;
    boolean bisect;
    boolean reportFailures;
    @Nullable Path deadLetters;
    Duration timeout = Await.TIMEOUT;
    Pace pace = PACE;
    FairMemory memory = new FairMemory(new MemoryAccount(30 << 20));
    Map<ShardId, ShardCheckpoint> places = Map.of();

    TriggerOptions made() {
      return new TriggerOptions(
          batchSize,
          window,
          true,
          filter.isEmpty() ? java.util.List.of() : java.util.List.of(filter),
          retriesMax,
          recordAgeMaxSeconds,
          bisect,
          reportFailures,
          deadLetters == null ? "" : deadLetters.toString(),
          timeout);
    }
  }

  Rig(FakeStream stream, Endpoint endpoint, Options options) {
    var spec =
        new TriggerSpec(
            "0", "r", "t", "l", new TriggerTarget.Http(endpoint.url().toString()), options.made());
    var trigger = new TriggerRecord(1, spec, false, 1, "r", options.begun, options.places, 0);
    var lease = new TriggerLease();
    lease.renew(System.nanoTime(), Duration.ofHours(1));
    tracker = new TriggerProgressTracker(trigger);
    var destination = new HttpDestination(http, endpoint.url(), options.timeout, null);
    var letters = options.deadLetters;
    run =
        new TriggerRun(
                new TriggerParts(
                    trigger,
                    stream,
                    spec.options().filters().stream().map(EventPattern::parse).toList(),
                    (batch, response, mayGoOn) ->
                        destination.deliver(
                            batch,
                            response,
                            () -> {
                              leaseChecks.incrementAndGet();
                              return mayGoOn.getAsBoolean();
                            }),
                    letters == null ? null : new DeadLetters(letters),
                    () -> options.stop,
                    lease,
                    tracker,
                    metrics,
                    options.memory.newShare(),
                    options.pace),
                () -> {})
            .start();
  }

  /** How far the trigger is in the shard, as an index of the log. */
  long next(long shard) {
    var place = tracker.checkpoint(FakeStream.id(shard));
    return place == null ? 0 : place.next().index();
  }

  boolean done(long shard) {
    var place = tracker.checkpoint(FakeStream.id(shard));
    return place != null && place.done();
  }

  double metric(String name, String... more) {
    var labels = new java.util.ArrayList<>(java.util.List.of("trigger", "table"));
    var values = new java.util.ArrayList<>(java.util.List.of("t1", "t"));
    if (more.length > 0) {
      labels.add("why");
      values.add(more[0]);
    }
    return Objects.requireNonNullElse(
        registry.getSampleValue(name, labels.toArray(String[]::new), values.toArray(String[]::new)),
        0.0);
  }

  /** Stops the trigger from starting further deliveries. */
  void stop() {
    run.stop();
  }

  boolean finished() {
    return run.finished();
  }

  @Override
  public void close() {
    run.interrupt();
    Await.until("the trigger ends", run::finished);
    http.shutdownNow();
  }
}
