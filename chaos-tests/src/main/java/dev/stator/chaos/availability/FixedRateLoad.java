package dev.stator.chaos.availability;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Sends requests on a fixed schedule, without waiting for earlier ones and without retries. */
final class FixedRateLoad implements AutoCloseable {
  /** Longer than a router's deadline, so that its error is seen. */
  private static final Duration TIMEOUT = Duration.ofSeconds(15);

  static final int KEYS = 240;

  enum Kind {
    PUT,
    CONSISTENT_READ,
    EVENTUAL_READ,
    /** A write of the control plane. It does not count towards percentiles. */
    CATALOG_WRITE;

    /** Returns the three kinds of item request in turn. */
    static Kind of(int sequence) {
      return List.of(PUT, CONSISTENT_READ, EVENTUAL_READ).get(sequence % 3);
    }
  }

  /** A request, and the Raft group that serves it. */
  record Request(Kind kind, long group, HttpRequest http) {}

  private final HttpClient client =
      HttpClient.newBuilder()
          .version(HttpClient.Version.HTTP_1_1)
          .proxy(HttpClient.Builder.NO_PROXY)
          .build();
  private final int perSecond;

  FixedRateLoad(int perSecond) {
    this.perSecond = perSecond;
  }

  static HttpRequest.Builder post(URI uri, String json) {
    return HttpRequest.newBuilder(uri)
        .timeout(TIMEOUT)
        .POST(HttpRequest.BodyPublishers.ofString(json));
  }

  /** Sends requests one after another without pauses, so that the JVMs compile the request path. */
  void warmUp(Database database, int seconds) {
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
    for (int i = 0; System.nanoTime() - deadline < 0; i++) {
      var _ = attempt(database.request(i).http());
    }
  }

  /** Returns when the last request has ended. */
  ServiceHistory run(Database database, int seconds) throws InterruptedException {
    var calls = new ArrayList<CompletableFuture<ServiceHistory.Call>>();
    long start = System.nanoTime();
    for (int i = 0; i < seconds * perSecond; i++) {
      var request = database.request(i);
      long due = TimeUnit.SECONDS.toNanos(i) / perSecond;
      TimeUnit.NANOSECONDS.sleep(start + due - System.nanoTime());
      calls.add(
          CompletableFuture.supplyAsync(
              () -> {
                String error = attempt(request.http());
                return new ServiceHistory.Call(
                    request.kind(),
                    request.group(),
                    due / 1e6,
                    (System.nanoTime() - start) / 1e6,
                    error);
              },
              Thread::startVirtualThread));
    }
    return new ServiceHistory(calls.stream().map(CompletableFuture::join).toList());
  }

  /** Returns the error, or null after a success. */
  @Nullable String attempt(HttpRequest request) {
    try {
      var _ = send(request);
      return null;
    } catch (IOException e) {
      return Objects.requireNonNullElse(e.getMessage(), e.toString());
    }
  }

  /** Returns the body of a successful response. */
  String send(HttpRequest request) throws IOException {
    try {
      var response = client.send(request, HttpResponse.BodyHandlers.ofString());
      if (response.statusCode() != 200) {
        throw new IOException(response.statusCode() + " " + response.body().strip());
      }
      return response.body();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted", e);
    }
  }

  @Override
  public void close() {
    client.shutdownNow();
  }
}
