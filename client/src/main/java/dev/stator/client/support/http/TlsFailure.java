package dev.stator.client.support.http;

import dev.stator.client.CommandFailure;
import dev.stator.client.HostPort;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import javax.net.ssl.SSLException;

/** Explains the TLS errors that a retry cannot fix. */
public final class TlsFailure {
  private TlsFailure() {}

  /** Throws a {@link CommandFailure} if the endpoint is not trusted or does not speak TLS. */
  public static void throwIfPermanent(HostPort endpoint, Throwable failure) {
    for (var cause = failure; cause != null; cause = cause.getCause()) {
      String message = String.valueOf(cause.getMessage());
      if (cause instanceof CertificateException) {
        throwIfExpired(endpoint, cause);
        throw new CommandFailure(
            "The certificate of " + endpoint.url() + " was not accepted: " + message,
            "Set AWS_CA_BUNDLE to the cluster's ca.crt or give --security-dir, and use a host name that the certificate lists.");
      }
      if (cause instanceof SSLException && message.contains("nrecognized")) {
        throw new CommandFailure(
            endpoint + " does not speak TLS.",
            "Use " + endpoint.withTls(false).url() + " for an open cluster.");
      }
    }
  }

  private static void throwIfExpired(HostPort endpoint, Throwable failure) {
    for (var cause = failure; cause != null; cause = cause.getCause()) {
      if (cause instanceof CertificateExpiredException) {
        throw new CommandFailure(
            "The certificate of %s has expired (%s).".formatted(endpoint.url(), cause.getMessage()),
            "Renew it, for example with 'stator init --renew', or correct this machine's clock.");
      }
    }
  }
}
