package dev.stator.runtime.security.tls;

import dev.stator.runtime.health.UnexpectedExceptions;
import dev.stator.runtime.lifecycle.EssentialTask;
import dev.stator.runtime.security.ProcessRole;
import io.prometheus.client.Collector;
import java.io.IOException;
import java.lang.ref.WeakReference;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLHandshakeException;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The certificates of one process, which are reloaded when their files change. Thread-safe.
 *
 * <p>A handshake verifies a peer once, and a resumed session does not verify it at all. Therefore
 * every internal connection is passed to {@link #admit} after its handshake, and is closed when the
 * peer's certificate expires or its CA is removed. All sessions are then forgotten, so that the
 * peer's next handshake is a full one, which tells it why it is refused.
 */
public final class ProcessTls {
  private static final Logger LOG = LoggerFactory.getLogger(ProcessTls.class);
  private static final Duration REFRESH_INTERVAL = Duration.ofSeconds(1);
  private static final Duration WARNING_INTERVAL = Duration.ofHours(1);
  private static final Duration WARNING_PERIOD_MAX = Duration.ofDays(30);

  private final Path directory;
  private final InstantSource clock;
  private final WatchedFiles<RoleCertificate> own;
  private final WatchedFiles<Optional<ApiCertificate>> api;
  private final SSLContext context;
  private final Set<Admission> admitted = ConcurrentHashMap.newKeySet();
  private final LongAdder refused = new LongAdder();
  private final HandshakeCounts handshakes = new HandshakeCounts();
  private Instant nextWarning = Instant.MIN;

  /**
   * @param directory contains the files of the role
   * @throws IOException if the files are missing, expired or inconsistent
   */
  public ProcessTls(Path directory, ProcessRole role, InstantSource clock) throws IOException {
    this.directory = directory;
    this.clock = clock;
    var watched = RoleCertificate.watch(directory, role, clock);
    this.own = watched;
    this.api =
        role == ProcessRole.ROUTER
            ? ApiCertificate.watch(directory, clock)
            : new WatchedFiles<>(List.of(), Optional::empty);
    this.context = ReloadingContext.of(() -> watched.get().context(), null);
  }

  /** Calls {@link #refresh} once a second, for as long as this object is in use. */
  public void startRefreshing() {
    var reference = new WeakReference<>(this);
    Thread.ofPlatform()
        .name("tls-refresh")
        .daemon()
        .start(
            new EssentialTask(() -> {
              do {
                LockSupport.parkNanos(REFRESH_INTERVAL.toNanos());
              } while (refreshIfInUse(reference.get()));
            }));
  }

  private static boolean refreshIfInUse(@Nullable ProcessTls tls) {
    if (tls == null) {
      return false;
    }
    try {
      tls.refresh();
    } catch (RuntimeException e) {
      UnexpectedExceptions.check("tls-refresh", e);
      LOG.warn("Checking the TLS certificates failed and will be retried", e);
    }
    return true;
  }

  /** Returns the context for internal connections. It checks CAs and roles, not host names. */
  public SSLContext context() {
    return context;
  }

  /** Like {@link #context}, for connections to one host:port. They resume its sessions. */
  public SSLContext clientContext(String address) {
    return ReloadingContext.of(() -> own.get().context(), address);
  }

  /** Returns an engine for an outgoing internal connection that resumes no session. */
  public SSLEngine clientEngine() {
    return asClient(context);
  }

  /** Returns an engine for an internal connection to host:port, which resumes a session. */
  public SSLEngine clientEngine(String address) {
    return asClient(clientContext(address));
  }

  private static SSLEngine asClient(SSLContext context) {
    var engine = context.createSSLEngine();
    engine.setUseClientMode(true);
    return engine;
  }

  public HandshakeCounts handshakes() {
    return handshakes;
  }

  /** Returns an engine for an accepted internal connection. It requires a client certificate. */
  public SSLEngine serverEngine() {
    var engine = context.createSSLEngine();
    engine.setUseClientMode(false);
    engine.setNeedClientAuth(true);
    return engine;
  }

  /** Returns an engine for a client of the API. It presents api.crt, or else tls.crt. */
  public SSLEngine apiEngine() {
    var engine = api.get().map(ApiCertificate::context).orElse(context).createSSLEngine();
    engine.setUseClientMode(false);
    engine.setSSLParameters(TlsProtocols.https());
    return engine;
  }

  /** Verifies the peer of a session against the current CAs and the current time. */
  public TlsPeer verify(SSLSession session) throws SSLException {
    var chain = Stream.of(session.getPeerCertificates()).map(X509Certificate.class::cast).toList();
    try {
      return own.get().trust().verify(chain);
    } catch (CertificateException e) {
      own.get().forgetSessions();
      throw new SSLHandshakeException(e.getMessage(), e);
    }
  }

  /**
   * Verifies the peer of a new connection, and keeps checking it until the result is closed.
   *
   * @param disconnect closes the connection without blocking
   */
  public Admission admit(SSLSession session, Runnable disconnect) throws SSLException {
    var trust = own.get().trust();
    var admission = new Admission(session, disconnect, trust, verify(session));
    admitted.add(admission);
    return admission;
  }

  /** A connection whose peer has been verified. */
  public final class Admission implements AutoCloseable {
    private final SSLSession session;
    private final Runnable disconnect;
    private final TlsPeer peer;
    private TrustBundle verifiedBy;
    private Instant validUntil;

    private Admission(SSLSession session, Runnable disconnect, TrustBundle trust, TlsPeer peer) {
      this.session = session;
      this.disconnect = disconnect;
      this.peer = peer;
      this.verifiedBy = trust;
      this.validUntil = peer.validUntil();
    }

    public TlsPeer peer() {
      return peer;
    }

    public SSLSession session() {
      return session;
    }

    private void recheck(TrustBundle trust, Instant now) throws SSLException {
      if (!trust.equals(verifiedBy) || now.isAfter(validUntil)) {
        validUntil = verify(session).validUntil();
        verifiedBy = trust;
      }
    }

    @Override
    public void close() {
      admitted.remove(this);
    }
  }

  /** Reloads changed files, and closes the connections of peers that are no longer trusted. */
  public synchronized void refresh() {
    if (own.refresh()) {
      LOG.info("Reloaded the TLS certificates in {}", directory);
    }
    if (api.refresh()) {
      LOG.info("Reloaded the API certificate in {}", directory);
    }
    var now = clock.instant();
    var closed = new TreeMap<String, Integer>();
    for (var admission : admitted) {
      try {
        admission.recheck(own.get().trust(), now);
      } catch (SSLException e) {
        closed.merge(admission.peer.subject(), 1, Integer::sum);
        admission.close();
        admission.disconnect.run();
      }
    }
    closed.forEach((subject, count) ->
        LOG.info(
            "Closed {} connections with {}: their certificate has expired, or its CA was removed",
            count,
            subject));
    warnOfExpiry(now);
  }

  /** Warns in the last tenth of a certificate's lifetime, but not before its last 30 days. */
  private void warnOfExpiry(Instant now) {
    // A warning from a clock that was ahead must not suppress later ones.
    if (now.isBefore(nextWarning) && !now.plus(WARNING_INTERVAL).isBefore(nextWarning)) {
      return;
    }
    for (var certificate : certificates().values()) {
      var expiry = TrustBundle.expiry(certificate);
      var left = Duration.between(now, expiry);
      var tenth = Duration.between(TrustBundle.start(certificate), expiry).dividedBy(10);
      if (left.compareTo(tenth) < 0 && left.compareTo(WARNING_PERIOD_MAX) < 0) {
        nextWarning = now.plus(WARNING_INTERVAL);
        LOG.warn(
            "The certificate {} in {} {} at {}. Renew it.",
            TlsPeer.text(certificate.getSubjectX500Principal()),
            directory,
            left.isNegative() ? "expired" : "expires",
            expiry);
      }
    }
  }

  /** Returns the certificates in use by name. "ca" is the CA above "tls" that expires first. */
  public Map<String, X509Certificate> certificates() {
    var certificates = new TreeMap<String, X509Certificate>();
    var path = own.get().self().path();
    certificates.put("tls", path.getFirst());
    path.stream()
        .skip(1)
        .min(Comparator.comparing(TrustBundle::expiry))
        .ifPresent(ca -> certificates.put("ca", ca));
    api.get().ifPresent(separate -> certificates.put("api", separate.certificate()));
    return certificates;
  }

  /** Counts a connection that an internal listener has refused. */
  public void countRefusal() {
    refused.increment();
  }

  long refusals() {
    return refused.sum();
  }

  /** Returns this role as its peers see it. */
  public TlsPeer self() {
    return own.get().self();
  }

  /** Returns the own certificate, its intermediate CAs, and the trusted CA. */
  public List<X509Certificate> path() {
    return own.get().self().path();
  }

  /** Returns the CAs in ca.crt. */
  public List<X509Certificate> authorities() {
    return own.get().trust().authorities();
  }

  public boolean reloadFailing() {
    return own.failing() || api.failing();
  }

  /** Returns the metrics of the roles of one process. The list may grow later. */
  public static Collector metrics(List<ProcessTls> roles) {
    return new TlsMetrics(roles);
  }
}
