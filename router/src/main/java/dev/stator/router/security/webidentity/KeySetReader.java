package dev.stator.router.security.webidentity;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.util.JSONObjectUtils;
import dev.stator.runtime.pem.Pem;
import dev.stator.runtime.security.SecretFile;
import dev.stator.runtime.security.tls.Authorities;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.text.ParseException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Reads an issuer's public keys from a file, from a URL or by OpenID Connect discovery. Each call
 * reads the CA and the bearer token again, because Kubernetes replaces them. It follows no
 * redirects.
 */
record KeySetReader(IssuerConfig config) {
  static final int DOCUMENT_BYTES_MAX = 256 << 10;

  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  /**
   * @throws IOException with a message for the operator, which contains no secret
   */
  JWKSet read() throws IOException {
    try {
      var keys = config.keys();
      if (keys == null) {
        return discover();
      }
      return keySet(keys, keys.getScheme().equals("file") ? file(Path.of(keys)) : get(keys, keys));
    } catch (FileSystemException e) {
      throw new IOException(e.getFile() + " is missing or not readable.", e);
    }
  }

  private JWKSet discover() throws IOException {
    var url =
        URI.create(config.issuer().replaceFirst("/$", "") + "/.well-known/openid-configuration");
    Map<String, Object> document;
    URI keys;
    try {
      document = JSONObjectUtils.parse(get(url, url));
      keys = document == null ? null : JSONObjectUtils.getURI(document, "jwks_uri");
    } catch (ParseException e) {
      throw new IOException(url + " is not an OpenID Connect discovery document.", e);
    }
    if (document == null || !config.issuer().equals(document.get("issuer"))) {
      throw new IOException(url + " names another issuer.");
    }
    if (keys == null
        || !IssuerConfig.isSecureUrl(keys)
        || !(keys.getScheme().equals("https") || url.getScheme().equals("http"))) {
      throw new IOException(url + " has no jwks_uri with HTTPS.");
    }
    return keySet(keys, get(keys, url));
  }

  private static JWKSet keySet(URI source, String json) throws IOException {
    try {
      return JWKSet.parse(json).toPublicJWKSet();
    } catch (ParseException | RuntimeException e) { // The library throws both for malformed input.
      throw new IOException(source + " is not a JSON Web Key Set.", e);
    }
  }

  private static String file(Path file) throws IOException {
    if (Files.size(file) > DOCUMENT_BYTES_MAX || !Files.isRegularFile(file)) {
      throw new IOException(file + " is not a regular file of at most 256 KiB.");
    }
    return new String(Files.readAllBytes(file), UTF_8);
  }

  /** Sends the bearer token only to the server of {@code configured}, which the operator chose. */
  private String get(URI url, URI configured) throws IOException {
    var request = HttpRequest.newBuilder(url);
    var tokenFile = config.tokenFile();
    if (tokenFile != null && url.getAuthority().equals(configured.getAuthority())) {
      request.header("Authorization", "Bearer " + bearerToken(tokenFile));
    }
    var body = BodyHandlers.limiting(BodyHandlers.ofString(UTF_8), DOCUMENT_BYTES_MAX);
    var client = client();
    try {
      var response =
          client.sendAsync(request.build(), body).get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
      if (response.statusCode() != 200) {
        throw new IOException(url + " answered with status " + response.statusCode() + ".");
      }
      return response.body();
    } catch (TimeoutException e) {
      throw new IOException(url + " did not answer within " + TIMEOUT.toSeconds() + " s.", e);
    } catch (ExecutionException e) {
      throw new IOException("The request to %s failed: %.200s.".formatted(url, e.getCause()), e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("The request to " + url + " was interrupted.");
    } finally {
      client.shutdownNow();
    }
  }

  private HttpClient client() throws IOException {
    var file = config.caFile();
    var trusted = file == null ? Authorities.SYSTEM : Authorities.of(Pem.readCertificates(file));
    return HttpClient.newBuilder()
        .version(HttpClient.Version.HTTP_1_1)
        .sslContext(trusted.context())
        .build();
  }

  private static String bearerToken(Path file) throws IOException {
    var lines = SecretFile.lines(file);
    if (lines.size() != 1 || !lines.getFirst().matches("\\p{Graph}+")) {
      throw new IOException(file + " must contain one token and nothing else.");
    }
    return lines.getFirst();
  }
}
