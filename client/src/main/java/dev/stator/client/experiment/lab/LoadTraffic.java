package dev.stator.client.experiment.lab;

import dev.stator.client.experiment.bench.check.CounterLedger;
import dev.stator.client.experiment.bench.driver.DriverSettings;
import dev.stator.client.experiment.bench.driver.ItemKeys;
import dev.stator.client.experiment.bench.driver.LoadDriverPool;
import dev.stator.client.experiment.bench.driver.Op;
import dev.stator.client.experiment.bench.driver.Pacer;
import dev.stator.client.experiment.bench.driver.RequestTemplate;
import dev.stator.client.experiment.bench.driver.Result;
import dev.stator.client.experiment.bench.driver.RetryPolicy;
import dev.stator.client.experiment.bench.driver.Work;
import dev.stator.client.experiment.bench.driver.WorkerOperation;
import dev.stator.client.experiment.bench.keys.KeyChooser;
import dev.stator.client.support.discovery.Routers;
import java.time.Duration;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/** Sends a load's requests and its read-back with the benchmark's drivers. */
final class LoadTraffic {
  private static final int ITEM_BYTES = 200;
  private static final int WORKERS_MAX = 128;
  private static final int FINAL_READ_WORKERS = 16;
  private static final Duration ATTEMPT_TIMEOUT = Duration.ofSeconds(3);

  /** Few attempts, so that an outage shows as errors. Throttled requests are not repeated. */
  private static final RetryPolicy RETRIES = new RetryPolicy(3, 25_000_000, 200_000_000, false);

  /** Requests that could not start during an outage are skipped, not sent in a burst after it. */
  private static final Duration BACKLOG_MAX = Duration.ofMillis(200);

  private final Routers routers;
  private final String table;
  private final CounterLedger ledger;
  private final AtomicLong reads = new AtomicLong();
  private volatile String lastError = "";

  LoadTraffic(Routers routers, String table, CounterLedger ledger) {
    this.routers = routers;
    this.table = table;
    this.ledger = ledger;
  }

  LoadDriverPool startLoad(LoadSpec spec, BooleanSupplier continues, LongConsumer onWrite) {
    int workers = workers(spec.rate());
    var work = ledger.track(new Requests(spec, continues), workers);
    return start(work, workers, pacer(spec.rate()), onWrite);
  }

  /** Starts reads that verify the writes during the load. They add at most a fifth to its rate. */
  LoadDriverPool startContinuousReadBack(LoadSpec spec, BooleanSupplier continues) {
    int rate = Math.min(spec.rate() / 5, 200);
    int workers = Math.ceilDiv(rate, 20);
    return start(ledger.continuousReadBack(workers, continues), workers, pacer(rate), _ -> {});
  }

  LoadDriverPool startFinalReadBack(BooleanSupplier continues) {
    return start(
        ledger.finalReadBack(FINAL_READ_WORKERS, continues), FINAL_READ_WORKERS, null, _ -> {});
  }

  /** Returns the number of the load's successful reads, without the read-back. */
  long reads() {
    return reads.get();
  }

  /** Returns the error of the load's latest failed request, or an empty string. */
  String lastError() {
    return lastError;
  }

  /** Each worker takes its next request in advance, so more workers would delay a stop. */
  private static int workers(int rate) {
    return Math.clamp(rate / 4, 2, WORKERS_MAX);
  }

  private static Pacer pacer(int rate) {
    return new Pacer(System.nanoTime(), rate, BACKLOG_MAX.toNanos());
  }

  private LoadDriverPool start(
      Work work, int workers, @Nullable Pacer pacer, LongConsumer onWrite) {
    var template =
        new RequestTemplate.TemplateSettings(
            routers.first().toString(),
            table,
            ITEM_BYTES,
            /* insertOnly= */ false,
            /* consistent= */ true,
            new ItemKeys(LoadSpec.KEYS, 1),
            /* fields= */ 1,
            /* requestItems= */ 0,
            /* transactionUpdates= */ false,
            /* expiryEpochSeconds= */ 0,
            /* returnsUnits= */ false);
    var settings =
        new DriverSettings(
            routers, template, RETRIES, true, ATTEMPT_TIMEOUT, ATTEMPT_TIMEOUT, pacer);
    var size = new LoadDriverPool.Crew(workers, 1, System.nanoTime());
    return LoadDriverPool.start(settings, work, size, onWrite, Long.MAX_VALUE);
  }

  /** Reads and increments counters. One driver thread calls it. */
  private final class Requests implements Work {
    private final int readPercent;
    private final KeyChooser keys;
    private final BooleanSupplier continues;
    private long sequence;

    Requests(LoadSpec spec, BooleanSupplier continues) {
      this.readPercent = spec.readPercent();
      this.keys = spec.chooser();
      this.continues = continues;
    }

    @Override
    public boolean next(int worker, WorkerOperation operation) {
      var random = ThreadLocalRandom.current();
      var op = random.nextInt(100) < readPercent ? Op.GET : Op.UPDATE;
      operation.set(op, keys.next(random), ++sequence);
      return continues.getAsBoolean();
    }

    @Override
    public void done(int worker, WorkerOperation operation, Result result, Answer answer) {
      if (result == Result.ERROR) {
        lastError = EventLog.shorten(answer.text());
      } else if (result == Result.OK && operation.op == Op.GET) {
        reads.incrementAndGet();
      }
    }
  }
}
