package dev.stator.client.experiment.bench.driver;

import dev.stator.client.HostPort;
import dev.stator.client.support.http.ErrorKind;
import dev.stator.client.support.http.ResponseParser;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * One simulated client, with one connection and at most one operation in flight. Like an AWS SDK,
 * it retries with the same invocation ID. Only its driver's thread uses it.
 */
final class Worker {
  /** For all workers of a driver. */
  private static final long UNPROCESSED_CHARS_MAX = 32 << 20;

  private enum Phase {
    /** Free for the next of the {@link Arrivals}. */
    IDLE,
    /** Waiting for the operation's scheduled start, or for a retry. */
    WAITING_TO_BEGIN,
    WAITING_TO_REPEAT,
    CONNECTING,
    AWAITING_ANSWER,
    FINISHED
  }

  private final LoadDriver driver;
  private final int number;
  private final WorkerOperation operation = new WorkerOperation();
  private final WorkerProtocol protocol;

  private Phase phase = Phase.WAITING_TO_BEGIN;
  private long dueNanos;
  private long requests;
  private int endpoint;
  private boolean sent;
  private int unprocessedChars;
  private @Nullable WorkerConnection connection;

  /** Why the latest attempt failed; null if it is in progress, was served or was throttled. */
  private @Nullable String failure;

  Worker(LoadDriver driver, int number) {
    this.driver = driver;
    this.number = number;
    this.endpoint = number % driver.settings.endpoints().size();
    this.protocol = driver.newProtocol();
  }

  /** Takes the next operation from the workload, or waits for an arrival. */
  void begin() {
    if (driver.settings.arrivals() != null) {
      phase = Phase.IDLE;
      driver.idle(this);
      return;
    }
    long now = System.nanoTime();
    var pacer = driver.settings.pacer();
    long intended = pacer == null ? now : pacer.next();
    if (driver.mayBegin(Math.max(now, intended))) {
      begin(intended, now);
    } else {
      finish();
    }
  }

  void begin(long intended, long now) {
    if (!driver.work.next(number, operation)) {
      finish();
      return;
    }
    operation.intendedNanos = intended;
    sent = false;
    beginRequest();
    // A connection can fail at once. Without retries, a closed loop would then recurse endlessly.
    if (intended > now || (failure != null && driver.settings.arrivals() == null)) {
      waitUntil(intended, Phase.WAITING_TO_BEGIN);
    } else {
      attempt();
    }
  }

  private void finish() {
    phase = Phase.FINISHED;
    disconnect();
    driver.finished();
  }

  private boolean hasOperation() {
    return phase != Phase.IDLE && phase != Phase.FINISHED;
  }

  private void beginRequest() {
    operation.beginRequest();
    requests++;
  }

  private void waitUntil(long nanos, Phase next) {
    phase = next;
    dueNanos = nanos;
    driver.wakeAt(nanos);
  }

  /** Starts the attempt if it is due, or fails it if it has timed out. */
  void checkTimer(long now) {
    if (!hasOperation()) {
      return;
    }
    if (now < dueNanos) {
      driver.wakeAt(dueNanos);
      return;
    }
    switch (phase) {
      case WAITING_TO_BEGIN, WAITING_TO_REPEAT -> attempt();
      case CONNECTING, AWAITING_ANSWER -> {
        operation.timedOut = true;
        driver.meter.timedOut();
        connectionFailed(
            "no response within " + driver.settings.attemptTimeout().toMillis() + " ms");
      }
      case IDLE, FINISHED -> {}
    }
  }

  /** Ends the operation because the run is over. It has timed out unless it failed otherwise. */
  void abandon() {
    if (hasOperation()) {
      operation.timedOut |= failure == null;
      String cause = failure == null ? "" : "; last error: " + failure;
      disconnect();
      end(Result.ERROR, () -> "no response before the run ended" + cause);
    }
  }

  private void attempt() {
    operation.attempts++;
    operation.timedOut = false;
    failure = null;
    recordAttempt();
    connectAndSend();
  }

  private void recordAttempt() {
    var pattern = operation.pattern;
    if (pattern != null && sent) {
      pattern.retried(System.nanoTime());
    } else if (pattern != null) {
      pattern.sent(operation.intendedNanos, System.nanoTime());
    }
    sent = true;
  }

  /** Starts the attempt's timeout, also after a wait for the pool. */
  void connectAndSend() {
    dueNanos = System.nanoTime() + driver.settings.attemptTimeout().toNanos();
    try {
      if (connection == null) {
        connect();
      } else {
        send(connection);
      }
    } catch (IOException e) {
      connectionFailed(e.toString());
    }
  }

  HostPort router() {
    return driver.settings.endpoints().get(endpoint);
  }

  private void connect() throws IOException {
    phase = Phase.CONNECTING;
    var opened = driver.pool.take(router());
    if (opened == null) {
      opened = driver.settings.connections().take(router());
    }
    if (opened != null) {
      opened.assign(driver.selector, this);
    } else if (router().tls()
        && driver.settings.sharesConnections()
        && !driver.pool.tryStartHandshake(this)) {
      return;
    } else {
      var context = router().tls() ? driver.tlsContext() : null;
      opened = new WorkerConnection(router(), context, driver.selector, this);
    }
    connection = opened;
    protocol.connected();
    if (opened.isConnected()) {
      send(opened);
    }
  }

  private void send(WorkerConnection to) throws IOException {
    phase = Phase.AWAITING_ANSWER;
    long invocation = ((long) number << 40) | (requests & 0xFF_FFFF_FFFFL);
    to.send(protocol.request(operation, invocation, router()));
  }

  /** Continues after the selector has reported the connection. */
  void ready() {
    var open = connection;
    if (open == null) {
      return;
    }
    try {
      if (!open.isConnected()) {
        if (open.finishConnect()) {
          send(open);
        }
      } else if (open.flush()) {
        receive(open);
      }
    } catch (IOException | ResponseParser.MalformedResponseException e) {
      connectionFailed(e.toString());
    }
  }

  private void receive(WorkerConnection open) throws IOException {
    int length;
    do {
      var bytes = driver.received.clear();
      length = open.read(bytes);
      if (length < 0) {
        connectionFailed("the server closed the connection");
        return;
      }
      if (phase == Phase.AWAITING_ANSWER && protocol.feed(bytes.flip())) {
        if (!protocol.keepAlive()) {
          disconnect();
        } else if (driver.settings.sharesConnections()) {
          driver.pool.attemptEnded(this);
          driver.pool.add(router(), open);
          connection = null;
        }
        answered();
        return;
      }
    } while (length == driver.received.capacity() || (length > 0 && open.isBuffered()));
  }

  private void answered() {
    int status = protocol.status();
    if (status == 200) {
      if (operation.pattern != null) {
        operation.pattern.consumed(System.nanoTime(), operation.op.isWrite(), protocol::bodyText);
      }
      if (operation.op.isBatch() && Result.isPartial(protocol.bodyText())) {
        throttled("some items were not processed");
      } else {
        end(Result.OK, protocol::bodyText);
      }
      return;
    }
    String body = protocol.bodyText();
    String description = protocol.name() + " " + status + " " + body;
    if (status >= 500) {
      driver.meter.serverError(description);
    }
    if (ErrorKind.isThrottling(body)) {
      throttled(description);
      return;
    }
    switch (ErrorKind.of(status, body)) {
      case CONDITION_FAILED -> end(Result.CONDITION_FAILED, () -> body);
      case RETRYABLE -> repeat(description);
      case FINAL -> {
        var result = Result.ofFinalError(body);
        if (result == Result.THROTTLED) {
          recordThrottled();
        }
        end(result, () -> description);
      }
    }
  }

  private void recordThrottled() {
    driver.meter.throttled();
    if (operation.pattern != null) {
      operation.pattern.throttled(
          System.nanoTime(), operation.attempts == 1, protocol.bodyText(), operation::requestText);
    }
  }

  private void throttled(String description) {
    recordThrottled();
    var retries = driver.settings.retries();
    if (retries.retriesThrottled() && retries.mayRepeat(operation.attempts)) {
      if (operation.template != null && protocol.status() == 200) {
        keepUnprocessed();
      }
      scheduleRetry();
    } else {
      end(Result.THROTTLED, () -> description);
    }
  }

  /** Makes the next attempt of a batch send only its unprocessed part, if that fits in memory. */
  private void keepUnprocessed() {
    String rest = Result.unprocessedRequest(protocol.bodyText());
    if (rest != null && driver.unprocessedChars + rest.length() <= UNPROCESSED_CHARS_MAX) {
      driver.unprocessedChars += rest.length() - unprocessedChars;
      unprocessedChars = rest.length();
      operation.body = rest;
    }
  }

  /** Reconnects to the next router, as an SDK would through a load balancer. */
  private void connectionFailed(String reason) {
    disconnect();
    if (phase == Phase.CONNECTING || phase == Phase.AWAITING_ANSWER) {
      endpoint = (endpoint + 1) % driver.settings.endpoints().size();
      repeat(reason);
    }
  }

  private void repeat(String reason) {
    operation.hadAmbiguousAttempt = true;
    failure = reason;
    if (driver.settings.retries().mayRepeat(operation.attempts)) {
      scheduleRetry();
    } else {
      end(Result.ERROR, () -> operation.attempts + " attempts failed; last error: " + reason);
    }
  }

  private void scheduleRetry() {
    driver.meter.retried();
    long wait = driver.settings.retries().waitNanos(operation.attempts, driver.random);
    waitUntil(System.nanoTime() + wait, Phase.WAITING_TO_REPEAT);
  }

  private void end(Result result, Work.Answer answer) {
    long now = System.nanoTime();
    if (unprocessedChars > 0) {
      driver.unprocessedChars -= unprocessedChars;
      unprocessedChars = 0;
      operation.body = null;
    }
    driver.work.done(number, operation, result, answer);
    if (operation.continues()) {
      beginRequest();
      attempt();
    } else {
      driver.meter.ended(operation, result, now, answer);
      begin();
    }
  }

  void disconnect() {
    driver.pool.attemptEnded(this);
    if (connection != null) {
      connection.close();
      connection = null;
    }
  }
}
