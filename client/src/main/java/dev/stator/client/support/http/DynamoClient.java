package dev.stator.client.support.http;

import dev.stator.client.CommandFailure;
import dev.stator.client.HostPort;
import dev.stator.runtime.retry.Backoff;
import dev.stator.runtime.retry.Poll;
import java.io.IOException;
import java.net.ConnectException;
import java.net.UnknownHostException;
import java.net.http.HttpConnectTimeoutException;
import java.net.http.HttpRequest;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * A small blocking DynamoDB client that retries across several endpoints. It is for occasional
 * calls, not for load. Idle connections close when it is garbage collected.
 */
public final class DynamoClient {
  private static final Duration RETRY_CONNECT_GRACE = Duration.ofSeconds(2);

  private final HttpCalls http;
  private final ClientSecurity security;
  private final List<HostPort> endpoints;
  private final Duration attemptTimeout;
  private final Duration timeout;
  private final boolean retriesThrottling;

  /** The endpoint to try first. It changes when a connection times out. */
  private volatile int preferred;

  /**
   * @param attemptTimeout for one attempt, in addition to the {@link ConnectTimeout}
   * @param timeout after which no retry starts. Until the request has reached a server, each
   *     endpoint still gets one connection attempt.
   */
  public DynamoClient(List<HostPort> endpoints, Duration attemptTimeout, Duration timeout) {
    this(endpoints, ClientSecurity.of(null), attemptTimeout, timeout);
  }

  /** Creates a client with the given credentials and trusted authorities. */
  public DynamoClient(
      List<HostPort> endpoints,
      ClientSecurity security,
      Duration attemptTimeout,
      Duration timeout) {
    this(endpoints, security, attemptTimeout, timeout, true);
  }

  private DynamoClient(
      List<HostPort> endpoints,
      ClientSecurity security,
      Duration attemptTimeout,
      Duration timeout,
      boolean retriesThrottling) {
    this.http = new HttpCalls(security);
    this.security = security;
    this.endpoints = List.copyOf(endpoints);
    this.attemptTimeout = attemptTimeout;
    this.timeout = timeout;
    this.retriesThrottling = retriesThrottling;
  }

  /** Returns a client that retries only server and connection errors, and returns throttling. */
  public static DynamoClient withoutThrottlingRetries(
      List<HostPort> endpoints, Duration attemptTimeout, Duration timeout) {
    return withoutThrottlingRetries(endpoints, ClientSecurity.of(null), attemptTimeout, timeout);
  }

  public static DynamoClient withoutThrottlingRetries(
      List<HostPort> endpoints,
      ClientSecurity security,
      Duration attemptTimeout,
      Duration timeout) {
    return new DynamoClient(endpoints, security, attemptTimeout, timeout, false);
  }

  /**
   * Returns the response, which may be an error, after retrying like an SDK.
   *
   * @throws CommandFailure if no endpoint responds
   */
  public DynamoReply call(String operation, String body) {
    return callTarget(RequestHead.target(operation), body);
  }

  /** Like {@link #call}, with the whole X-Amz-Target of an operation outside the DynamoDB API. */
  public DynamoReply callTarget(String target, String body) {
    try {
      return callWithRetries(target, body);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new CommandFailure("Interrupted.", "Try again.");
    }
  }

  private DynamoReply callWithRetries(String target, String body) throws InterruptedException {
    var backoff = Backoff.ofMillis(25, 500);
    var poll = Poll.of(timeout, _ -> backoff.next());
    long deadlineNanos = System.nanoTime() + timeout.toNanos();
    String id = UUID.randomUUID().toString();
    int first = preferred;
    boolean sent = false;
    IOException last = null;
    for (int attempt = 0; ; attempt++) {
      int index = (first + attempt) % endpoints.size();
      var endpoint = endpoints.get(index);
      try {
        var left = Duration.ofNanos(deadlineNanos - System.nanoTime());
        boolean retry = sent || attempt >= endpoints.size();
        var reply = attempt(endpoint, target, id, body, connectTimeout(retry, left));
        boolean again =
            !reply.ok()
                && ErrorKind.of(reply.status(), reply.body()) == ErrorKind.RETRYABLE
                && (retriesThrottling || reply.status() >= 500);
        if (!again || poll.expired()) {
          return reply;
        }
        sent = true;
      } catch (IOException e) {
        TlsFailure.throwIfPermanent(endpoint, e);
        last = e;
        sent |= !isConnectTimeout(e) && !isRefusedOrUnknown(e);
        if (isConnectTimeout(e)) {
          preferred = (index + 1) % endpoints.size();
        }
      }
      // An endpoint that drops packets can use up the timeout. The others still get an attempt.
      if (!poll.pause() && (sent || attempt + 1 >= endpoints.size())) {
        throw noResponse(target, endpoint, last);
      }
    }
  }

  /**
   * A retry does not wait for a connection long after the deadline. This matters most for a request
   * that may have arrived, because the server deduplicates it only for a limited time.
   */
  static Duration connectTimeout(boolean retry, Duration left) {
    var configured = ConnectTimeout.get();
    var limit = left.plus(RETRY_CONNECT_GRACE);
    return retry && limit.compareTo(configured) < 0 ? limit : configured;
  }

  private static boolean isConnectTimeout(IOException e) {
    return e instanceof HttpConnectTimeoutException
        || e.getCause() instanceof HttpConnectTimeoutException;
  }

  private static boolean isRefusedOrUnknown(IOException e) {
    return e instanceof UnknownHostException || e.getCause() instanceof ConnectException;
  }

  private static CommandFailure noResponse(
      String target, HostPort endpoint, @Nullable IOException last) {
    String problem =
        "No response to %s at %s%s."
            .formatted(
                target.substring(target.indexOf('.') + 1),
                endpoint,
                last == null ? "" : ": " + last.getMessage());
    if (last != null && isConnectTimeout(last)) {
      return new CommandFailure(problem, ConnectTimeout.advice());
    }
    return new CommandFailure(
        problem,
        last == null || ConnectTimeout.isTimeout(last)
            ? "The server accepts connections, but is overloaded or not responding. Check it with 'stator doctor'."
            : "Start a cluster (stator local, stator cluster start), or give its address with --endpoint host:port.");
  }

  private DynamoReply attempt(
      HostPort endpoint, String target, String id, String body, Duration connectTimeout)
      throws IOException, InterruptedException {
    byte[] bytes = body.getBytes(StandardCharsets.UTF_8);
    var request = HttpRequest.newBuilder();
    RequestHead.headers(security, endpoint, target, id, bytes).forEach(request::header);
    var response = http.post(endpoint, request, bytes, connectTimeout, attemptTimeout);
    return new DynamoReply(response.statusCode(), response.body());
  }
}
