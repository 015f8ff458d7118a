package dev.stator.runtime.security.tls;

import dev.stator.runtime.net.Hosts;
import java.security.SecureRandom;
import java.util.List;
import java.util.function.Supplier;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLContextSpi;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLServerSocketFactory;
import javax.net.ssl.SSLSessionContext;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManager;
import org.jspecify.annotations.Nullable;

/**
 * Forwards to the context of the latest certificates. Each context has its own session cache and
 * ticket keys, so no session is resumed across a reload.
 *
 * <p>Its client engines resume a session only if the context was created for one server. The host
 * and port that a library passes are ignored, because gRPC passes the same ones for every server.
 */
final class ReloadingContext extends SSLContextSpi {
  private final Supplier<SSLContext> current;
  private final @Nullable String server;

  private ReloadingContext(Supplier<SSLContext> current, @Nullable String server) {
    this.current = current;
    this.server = server;
  }

  /**
   * Returns a context whose engines start with {@link TlsProtocols#internal}.
   *
   * @param server the host:port whose sessions are resumed, or null
   */
  static SSLContext of(Supplier<SSLContext> current, @Nullable String server) {
    return new SSLContext(
        new ReloadingContext(current, server), current.get().getProvider(), "TLS") {};
  }

  @Override
  protected void engineInit(KeyManager[] keys, TrustManager[] trust, SecureRandom random) {
    throw new UnsupportedOperationException("The context is already initialized");
  }

  @Override
  protected SSLEngine engineCreateSSLEngine() {
    var parameters = TlsProtocols.internal();
    SSLEngine engine;
    if (server == null) {
      engine = current.get().createSSLEngine();
    } else {
      engine = current.get().createSSLEngine(Hosts.hostOf(server), Hosts.portOf(server));
      parameters.setServerNames(List.of()); // Certificates name roles, not hosts.
    }
    engine.setSSLParameters(parameters);
    return engine;
  }

  @Override
  protected SSLEngine engineCreateSSLEngine(String host, int port) {
    return engineCreateSSLEngine();
  }

  @Override
  protected SSLSocketFactory engineGetSocketFactory() {
    return current.get().getSocketFactory();
  }

  @Override
  protected SSLServerSocketFactory engineGetServerSocketFactory() {
    return current.get().getServerSocketFactory();
  }

  @Override
  protected SSLSessionContext engineGetServerSessionContext() {
    return current.get().getServerSessionContext();
  }

  @Override
  protected SSLSessionContext engineGetClientSessionContext() {
    return current.get().getClientSessionContext();
  }
}
