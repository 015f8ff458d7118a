package dev.stator.client.operate.health;

import dev.stator.client.HostPort;
import dev.stator.client.support.http.ConnectTimeout;
import java.io.IOException;
import java.net.ConnectException;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.Objects;
import java.util.stream.Collectors;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509TrustManager;

/**
 * Requests a health check over HTTP or HTTPS, whichever the server uses. Like a Kubernetes probe,
 * it does not verify the server's certificate: it sends no credentials and no data.
 */
public final class HealthProbe {
  /** Shorter than the default of other commands, to fit the timeout of a container's probe. */
  private static final Duration TIMEOUT = Duration.ofSeconds(3);

  private static final int BODY_BYTES_MAX = 4_096;

  /** The outcome of a check. */
  public enum Status {
    PASSED,
    FAILED,
    NOT_LISTENING
  }

  /** The outcome, and the reasons that the server gave. */
  public record Result(HostPort server, Status status, String detail) {}

  private record Response(int code, String body) {}

  private HealthProbe() {}

  public static Result check(HostPort server, String path) {
    try {
      var response = server.tls() ? get(server, path) : getWithEitherProtocol(server, path);
      return switch (response.code()) {
        case 200 -> new Result(server, Status.PASSED, "ok");
        case 503 -> new Result(server, Status.FAILED, printable(response.body()));
        default ->
            new Result(
                server,
                Status.FAILED,
                "HTTP " + response.code() + ". Use a metrics port or a router's API port.");
      };
    } catch (UnknownHostException e) {
      return new Result(server, Status.NOT_LISTENING, "the name does not resolve");
    } catch (IOException e) {
      return new Result(
          server,
          e instanceof ConnectException ? Status.NOT_LISTENING : Status.FAILED,
          printable(Objects.requireNonNullElse(e.getMessage(), e.toString())));
    }
  }

  /** An HTTPS port answers plain HTTP with 400 or an alert, whereas TLS would hang a plain port. */
  private static Response getWithEitherProtocol(HostPort server, String path) throws IOException {
    try {
      var response = get(server, path);
      if (response.code() > 0 && response.code() != 400) {
        return response;
      }
    } catch (ConnectException | UnknownHostException | SocketTimeoutException e) {
      throw e;
    } catch (IOException closedByTlsServer) {
      // Try HTTPS.
    }
    return get(server.withTls(true), path);
  }

  private static Response get(HostPort server, String path) throws IOException {
    var address = server.socketAddress().getAddress();
    if (address == null) {
      throw new UnknownHostException(server.host());
    }
    // A URI cannot hold every host name, for example one with an underscore.
    var numeric = new HostPort(address.getHostAddress(), server.port(), server.tls()).connectable();
    var connection =
        (HttpURLConnection) URI.create(numeric.url() + path).toURL().openConnection(Proxy.NO_PROXY);
    if (connection instanceof HttpsURLConnection https) {
      https.setSSLSocketFactory(contextWithoutVerification().getSocketFactory());
      https.setHostnameVerifier((_, _) -> true);
    }
    int millis = Math.toIntExact(ConnectTimeout.configured().orElse(TIMEOUT).toMillis());
    connection.setConnectTimeout(millis);
    connection.setReadTimeout(millis);
    connection.setInstanceFollowRedirects(false);
    connection.setRequestProperty("Connection", "close");
    try {
      int code = connection.getResponseCode();
      var body = connection.getErrorStream();
      return new Response(
          code,
          body == null ? "" : new String(body.readNBytes(BODY_BYTES_MAX), StandardCharsets.UTF_8));
    } finally {
      connection.disconnect();
    }
  }

  private static String printable(String text) {
    return text.lines().collect(Collectors.joining("; ")).replaceAll("\\p{Cc}", "?");
  }

  private static SSLContext contextWithoutVerification() throws IOException {
    try {
      var context = SSLContext.getInstance("TLS");
      context.init(null, new TrustManager[] {new AnyServer()}, null);
      return context;
    } catch (GeneralSecurityException e) {
      throw new IOException(e);
    }
  }

  private static final class AnyServer implements X509TrustManager {
    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType) {
      throw new UnsupportedOperationException("This is a client.");
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType) {}

    @Override
    public X509Certificate[] getAcceptedIssuers() {
      return new X509Certificate[0];
    }
  }
}
