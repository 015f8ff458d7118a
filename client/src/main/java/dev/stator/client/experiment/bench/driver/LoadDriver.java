package dev.stator.client.experiment.bench.driver;

import dev.stator.client.HostPort;
import dev.stator.client.support.http.ResponseParser;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.security.SecureRandom;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.locks.LockSupport;
import java.util.random.RandomGenerator;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/**
 * One load generator thread that multiplexes many connections, with one operation in flight per
 * worker. A thread per connection would cost a wake-up per response. Here one wait returns all
 * ready responses and buffers are shared, so the generator uses far less CPU than the servers.
 */
final class LoadDriver implements Runnable {
  private static final long SCAN_NANOS = 50_000_000;

  /** With {@link Arrivals} there are thousands of workers, too many to scan for each timer. */
  private static final long POOL_SCAN_NANOS = 10_000_000;

  /** Limits how long responses stay unread while operations are started. */
  private static final int ARRIVALS_PER_ROUND_MAX = 256;

  final DriverSettings settings;
  final Work work;
  final Meter meter;
  final RandomGenerator random;
  final Selector selector;
  final ByteBuffer received = ByteBuffer.allocateDirect(64 << 10);
  final long idHigh;
  final LoadSigner signer;

  /** Shared, so that not every worker keeps a buffer of the size of its largest response. */
  final Deque<ResponseParser> spareParsers = new ArrayDeque<>();

  final ConnectionPool pool = new ConnectionPool();

  /** The size of the unprocessed parts of batches that the workers keep for their retries. */
  long unprocessedChars;

  private final LoadSigner daxSigner;
  private final Map<Op, RequestTemplate> templates = new EnumMap<>(Op.class);
  private final Map<HostPort, Map<Op, RequestTemplate>> heads = new HashMap<>();
  private final List<Worker> workers = new ArrayList<>();
  private final Deque<Worker> idleWorkers = new ArrayDeque<>();
  private final long stopAtNanos;
  private ByteBuffer request = ByteBuffer.allocateDirect(64 << 10);
  private @Nullable SSLContext tlsContext;
  private byte[] json = {};
  private int active;
  private long nextScanNanos;

  /**
   * @param firstWorker the global number of this driver's first worker
   * @param stopAtNanos the time after which no operation starts
   */
  LoadDriver(
      DriverSettings settings,
      Work work,
      Meter meter,
      int firstWorker,
      int workerCount,
      long stopAtNanos,
      long seed) {
    this.settings = settings;
    this.signer = new LoadSigner(settings.routers().security()::credentials, "dynamodb");
    this.daxSigner = DaxProtocol.signer(settings);
    this.work = work;
    this.meter = meter;
    this.stopAtNanos = stopAtNanos;
    this.random = new SplittableRandom(seed);
    // Not derived from the seed, because runs with the same seed must not reuse invocation IDs.
    this.idHigh = new SecureRandom().nextLong();
    try {
      this.selector = Selector.open();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    for (int number = firstWorker; number < firstWorker + workerCount; number++) {
      workers.add(new Worker(this, number));
    }
  }

  /** Returns when every worker has finished its work. */
  @Override
  public void run() {
    active = workers.size();
    try {
      workers.forEach(Worker::begin);
      long abandonAtNanos =
          stopAtNanos == Long.MAX_VALUE
              ? Long.MAX_VALUE
              : stopAtNanos + settings.drainTimeout().toNanos();
      var arrivals = settings.arrivals();
      if (arrivals != null) {
        serve(arrivals, abandonAtNanos);
        return;
      }
      while (active > 0) {
        long now = System.nanoTime();
        if (now >= nextScanNanos) {
          scan(now, now >= abandonAtNanos);
        }
        await(nextScanNanos - now);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } finally {
      close();
    }
  }

  /** Gives each arrival the worker that was used last, so connections are opened only as needed. */
  private void serve(Arrivals arrivals, long abandonAtNanos) throws IOException {
    long scanAt = System.nanoTime();
    while (active > 0 && !(idleWorkers.size() == active && arrivals.hasEnded())) {
      long now = System.nanoTime();
      // Responses that have arrived by now are read before their timeouts are checked.
      selector.select(this::ready, 1);
      pool.resume();
      if (now >= scanAt) {
        scan(now, now >= abandonAtNanos);
        scanAt = now + POOL_SCAN_NANOS;
      }
      now = System.nanoTime();
      for (int i = 0; i < ARRIVALS_PER_ROUND_MAX && !idleWorkers.isEmpty(); i++) {
        long intended = arrivals.poll(now);
        if (intended == Arrivals.NONE) {
          break;
        }
        idleWorkers.pop().begin(intended, now);
      }
    }
  }

  void idle(Worker worker) {
    idleWorkers.push(worker);
  }

  private void close() {
    workers.forEach(Worker::disconnect);
    pool.close();
    try {
      selector.close();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void scan(long now, boolean abandon) {
    nextScanNanos = now + SCAN_NANOS;
    for (var worker : workers) {
      if (abandon) {
        worker.abandon();
      } else {
        worker.checkTimer(now);
      }
    }
  }

  /** A selector has millisecond resolution, so the shorter waits of pacing park the thread. */
  private void await(long nanos) throws IOException {
    long millis = nanos / 1_000_000;
    if (millis > 0) {
      selector.select(this::ready, millis);
    } else {
      if (selector.selectNow(this::ready) == 0 && nanos > 0) {
        LockSupport.parkNanos(Math.min(nanos, 200_000));
      }
    }
  }

  private void ready(SelectionKey key) {
    if (key.attachment() instanceof Worker worker) {
      worker.ready();
    } else {
      pool.discard((WorkerConnection) key.attachment());
    }
  }

  /** Schedules a check of the workers at {@code nanos} or earlier. */
  void wakeAt(long nanos) {
    nextScanNanos = Math.min(nextScanNanos, nanos);
  }

  boolean mayBegin(long nanos) {
    return nanos < stopAtNanos;
  }

  void finished() {
    active--;
  }

  /** Returns the context that all workers share, so that they can resume sessions. */
  SSLContext tlsContext() {
    if (tlsContext == null) {
      tlsContext = settings.routers().security().authorities().context();
    }
    return tlsContext;
  }

  WorkerProtocol newProtocol() {
    return settings.daxEndpoints().isEmpty()
        ? new HttpProtocol(this)
        : new DaxProtocol(settings, daxSigner, request);
  }

  RequestTemplate template(Op op) {
    var template = templates.get(op);
    if (template == null) {
      template = RequestTemplate.of(op, settings.template());
      templates.put(op, template);
    }
    return template;
  }

  RequestTemplate head(Op op, HostPort router) {
    var byOp = heads.computeIfAbsent(router, _ -> new EnumMap<>(Op.class));
    var head = byOp.get(op);
    if (head == null) {
      head = RequestTemplate.head(op, router);
      byOp.put(op, head);
    }
    return head;
  }

  /** Returns the array in which all workers write the JSON of a request. */
  byte[] jsonBuffer(int bytes) {
    if (json.length < bytes) {
      json = new byte[bytes];
    }
    return json;
  }

  /** Returns the empty buffer that all workers share. */
  ByteBuffer requestBuffer(int bytes) {
    if (request.capacity() < bytes) {
      request = ByteBuffer.allocateDirect(bytes);
    }
    return request.clear();
  }
}
