package dev.stator.chaos.handshake;

import dev.stator.chaos.check.Verdict;
import dev.stator.chaos.fault.Driver;
import dev.stator.chaos.fault.Topology;
import dev.stator.runtime.lifecycle.BackgroundLoop;
import dev.stator.runtime.security.ProcessRole;
import dev.stator.runtime.security.Security;
import java.io.IOException;
import java.net.Proxy;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Objects;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLSocketFactory;

/** Reads the handshake counters of a secure cluster during a run, for {@link HandshakeBound}. */
public final class HandshakeCheck implements AutoCloseable {
  public static final String CHECKER = "handshakes";

  private static final Duration INTERVAL = Duration.ofSeconds(15);
  private static final int READ_MILLIS_MAX = 5_000;

  private final Topology topology;
  private final Driver driver;
  private final HandshakeBound bound;
  private final SSLSocketFactory sockets;
  private final BackgroundLoop loop = BackgroundLoop.virtual("handshake-check", this::readAll);

  /**
   * @param certificatesFail whether faults make certificates invalid, so that handshakes must fail
   */
  public HandshakeCheck(Topology topology, Driver driver, boolean certificatesFail)
      throws IOException {
    this.topology = topology;
    this.driver = driver;
    int routers = topology.combined() ? topology.storageNodes() : topology.routers();
    this.bound =
        new HandshakeBound(
            topology.controlPlaneMembers(), topology.storageNodes(), routers, certificatesFail);
    var directory = Objects.requireNonNull(topology.securityDirectory());
    this.sockets = Security.open(directory, ProcessRole.ADMIN).tls().context().getSocketFactory();
  }

  public void start() {
    loop.start();
  }

  private Duration readAll() {
    topology.names().forEach(this::read);
    return INTERVAL;
  }

  /**
   * Reads the counters of a process now. Returns false if a fault keeps the process from answering.
   */
  public synchronized boolean read(String member) {
    String authority = driver.reach(member, topology.metricsPort()).getAuthority();
    long startNanos = System.nanoTime();
    try {
      var url = URI.create("https://" + authority + "/metrics").toURL();
      var connection = (HttpsURLConnection) url.openConnection(Proxy.NO_PROXY);
      connection.setSSLSocketFactory(sockets);
      connection.setConnectTimeout(READ_MILLIS_MAX);
      connection.setReadTimeout(READ_MILLIS_MAX);
      try (var page = connection.getInputStream()) {
        String metrics = new String(page.readAllBytes(), StandardCharsets.UTF_8);
        bound.add(member, metrics, startNanos, System.nanoTime());
      }
      return true;
    } catch (IOException unavailable) {
      return false;
    }
  }

  public Verdict judge() {
    return bound.judge();
  }

  @Override
  public void close() {
    loop.close();
  }
}
