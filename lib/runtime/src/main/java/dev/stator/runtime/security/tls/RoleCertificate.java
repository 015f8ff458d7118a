package dev.stator.runtime.security.tls;

import dev.stator.runtime.security.ProcessRole;
import dev.stator.runtime.security.SecurityFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.InstantSource;
import java.util.List;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;

/** One version of a role's ca.crt, tls.crt and tls.key, checked against each other. Thread-safe. */
final class RoleCertificate {
  private final TrustBundle trust;
  private final TlsPeer self;
  private final SingleKeyManager key;
  private volatile SSLContext context;

  private RoleCertificate(TrustBundle trust, TlsPeer self, SingleKeyManager key) {
    this.trust = trust;
    this.self = self;
    this.key = key;
    this.context = newContext();
  }

  TrustBundle trust() {
    return trust;
  }

  /** Returns this process as its peers see it. */
  TlsPeer self() {
    return self;
  }

  SSLContext context() {
    return context;
  }

  /** Drops the cached sessions and the ticket keys. A single ticket cannot be revoked. */
  void forgetSessions() {
    context = newContext();
  }

  private SSLContext newContext() {
    return TlsProtocols.context(new KeyManager[] {key}, new TrustManager[] {trust});
  }

  static WatchedFiles<RoleCertificate> watch(Path directory, ProcessRole role, InstantSource clock)
      throws IOException {
    var ca = directory.resolve(SecurityFiles.CA_CERTIFICATE);
    var certificate = directory.resolve(SecurityFiles.CERTIFICATE);
    var key = directory.resolve(SecurityFiles.KEY);
    return new WatchedFiles<>(
        List.of(ca, certificate, key),
        () -> {
          var trust = new TrustBundle(ca, clock);
          var own = SingleKeyManager.load(certificate, key, clock.instant());
          try {
            return new RoleCertificate(trust, verify(own.chain(), role, trust), own);
          } catch (CertificateException e) {
            throw SingleKeyManager.unusable(certificate, e);
          }
        });
  }

  private static TlsPeer verify(List<X509Certificate> chain, ProcessRole role, TrustBundle trust)
      throws CertificateException {
    var self = trust.verify(chain);
    if (self.role() != role) {
      throw new CertificateException(
          "it is for the role %s, but this process needs the role %s (OU=%s)."
              .formatted(self.role().id(), role.id(), role.unit()));
    }
    TrustBundle.requireUsage(chain.getFirst(), /* server= */ false);
    if (role.isServer()) {
      TrustBundle.requireUsage(chain.getFirst(), /* server= */ true);
    }
    return self;
  }
}
