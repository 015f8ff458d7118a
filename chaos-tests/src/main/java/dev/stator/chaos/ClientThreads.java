package dev.stator.chaos;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;

/** Client threads that make calls, with short random pauses, until they are stopped. */
final class ClientThreads implements AutoCloseable {

  private static final Duration LAST_CALL_MAX = Duration.ofSeconds(40);

  private final long seed;
  private volatile int pauseMillisMax;
  private final AtomicBoolean stopped = new AtomicBoolean();
  private final AtomicReference<Throwable> failure = new AtomicReference<>();
  private final List<Thread> threads = new ArrayList<>();

  ClientThreads(long seed) {
    this(seed, Options.Load.FULL.pauseMillisMax());
  }

  ClientThreads(long seed, int pauseMillisMax) {
    this.seed = seed;
    this.pauseMillisMax = pauseMillisMax;
  }

  void useFullRate() {
    pauseMillisMax = Options.Load.FULL.pauseMillisMax();
  }

  /** One call of client number {@code client}. */
  interface Call {
    void make(int client, Random random);
  }

  void add(int count, Call call) {
    for (int i = 0; i < count; i++) {
      int client = threads.size();
      threads.add(Thread.startVirtualThread(() -> work(client, call)));
    }
  }

  private void work(int client, Call call) {
    var random = new Random(seed * 1_000 + client);
    try {
      while (!stopped.get()) {
        call.make(client, random);
        Thread.sleep(random.nextInt(pauseMillisMax));
      }
    } catch (InterruptedException stop) {
      Thread.currentThread().interrupt();
    } catch (Throwable broken) {
      failure.compareAndSet(null, broken);
    }
  }

  /** Lets every client finish its call. A client that failed by itself fails the run. */
  void stop() throws InterruptedException {
    stopped.set(true);
    for (var thread : threads) {
      if (!thread.join(LAST_CALL_MAX)) {
        throw new IllegalStateException("a client did not finish its call");
      }
    }
    var broken = failure.get();
    if (broken != null) {
      throw new IllegalStateException("a client failed", broken);
    }
  }

  @Override
  public void close() {
    stopped.set(true);
    threads.forEach(Thread::interrupt);
  }
}
