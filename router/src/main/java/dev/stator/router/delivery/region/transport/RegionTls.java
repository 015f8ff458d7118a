package dev.stator.router.delivery.region.transport;

import dev.stator.router.delivery.region.store.RegionDirectory;
import dev.stator.router.delivery.region.store.RegionRecord;
import dev.stator.runtime.security.tls.TlsProtocols;
import io.netty.handler.ssl.ApplicationProtocolConfig;
import io.netty.handler.ssl.ApplicationProtocolNames;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.IdentityCipherSuiteFilter;
import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContext;
import java.security.cert.Certificate;
import java.util.List;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import javax.net.ssl.TrustManager;
import org.jspecify.annotations.Nullable;

/** Configures mutual TLS 1.3 between regions. */
final class RegionTls {
  /** The HTTP/2 flow control window. It allows 100 MB/s per connection at a round trip of 80 ms. */
  static final int WINDOW_BYTES = 8 << 20;

  static final String NOT_PAIRED = "its certificate is not that of a paired region";

  private RegionTls() {}

  /** Resumed sessions skip the trust manager, so the server must check each session as well. */
  static SslContext forServer(RegionDirectory directory) {
    var trust =
        new PinnedTrustManager(
            certificate -> directory.current().regionOf(certificate) != null, NOT_PAIRED);
    return context(directory, trust, /* client= */ false);
  }

  static SslContext forClient(RegionDirectory directory, RegionRecord peer) {
    var trust =
        new PinnedTrustManager(
            peer.certificate()::equals, "its certificate is not that of " + peer.name());
    return context(directory, trust, /* client= */ true);
  }

  /** Returns the certificate that the other side presented, or null. */
  static @Nullable Certificate peerOf(@Nullable SSLSession session) {
    try {
      return session == null ? null : session.getPeerCertificates()[0];
    } catch (SSLPeerUnverifiedException e) {
      return null;
    }
  }

  /** Returns the message of the innermost cause. */
  static String reason(Throwable failure) {
    var cause = failure;
    while (cause.getCause() != null) {
      cause = cause.getCause();
    }
    return cause.getMessage() == null ? cause.getClass().getSimpleName() : cause.getMessage();
  }

  private static SslContext context(RegionDirectory directory, TrustManager trust, boolean client) {
    var context =
        TlsProtocols.context(
            new KeyManager[] {new RegionKeyManager(directory)}, new TrustManager[] {trust});
    var parameters = TlsProtocols.internal();
    return new JdkSslContext(
        context,
        client,
        List.of(parameters.getCipherSuites()),
        IdentityCipherSuiteFilter.INSTANCE,
        new ApplicationProtocolConfig(
            ApplicationProtocolConfig.Protocol.ALPN,
            ApplicationProtocolConfig.SelectorFailureBehavior.NO_ADVERTISE,
            ApplicationProtocolConfig.SelectedListenerFailureBehavior.ACCEPT,
            ApplicationProtocolNames.HTTP_2),
        client ? ClientAuth.NONE : ClientAuth.REQUIRE,
        parameters.getProtocols(),
        /* startTls= */ false);
  }
}
