package dev.stator.api.recovery;

import dev.stator.api.harness.RawClient;
import dev.stator.api.harness.RawConnection;
import dev.stator.client.support.cluster.ThrowawayCluster;
import dev.stator.runtime.retry.Backoff;
import java.io.IOException;
import java.net.URI;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;

/**
 * Clients that all connect at once, each with a full TLS handshake. Each one retries a read with an
 * SDK's backoff until it succeeds, and then keeps its connection open.
 */
final class ReconnectingClients implements AutoCloseable {
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
  private final CountDownLatch closed = new CountDownLatch(1);
  private final AtomicInteger served = new AtomicInteger();
  private final AtomicInteger attempts = new AtomicInteger();
  private final TrustManager[] authorities;
  private final String body;

  ReconnectingClients(ThrowawayCluster cluster, String table, int count) {
    var security = cluster.clientSecurity();
    authorities = security.authorities().managers();
    body = "{\"TableName\":\"" + table + "\",\"Key\":{\"pk\":{\"S\":\"key0\"}}}";
    var routers = cluster.endpoints();
    for (int i = 0; i < count; i++) {
      var client =
          new RawClient(URI.create(routers.get(i % routers.size()).url()), "us-east-1", security);
      var _ = threads.submit(() -> run(client));
    }
  }

  private boolean run(RawClient client) throws GeneralSecurityException, InterruptedException {
    var tls = SSLContext.getInstance("TLS");
    tls.init(null, authorities, null);
    var backoff = Backoff.ofMillis(50, 20_000);
    while (closed.getCount() > 0) {
      attempts.incrementAndGet();
      try (RawConnection connection = client.connect(tls, TIMEOUT)) {
        if (connection.send(client.request("GetItem", body)).status() == 200) {
          served.incrementAndGet();
          closed.await();
          return true;
        }
      } catch (IOException e) {
        // A timeout or a refusal, which an SDK retries.
      }
      Thread.sleep(backoff.nextWithJitter());
    }
    return false;
  }

  int served() {
    return served.get();
  }

  int attempts() {
    return attempts.get();
  }

  @Override
  public void close() {
    closed.countDown();
    threads.shutdownNow();
    threads.close();
  }
}
