package dev.stator.archive.aws;

import dev.stator.runtime.security.tls.Authorities;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateFactory;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.auth.credentials.AwsSessionCredentials;
import software.amazon.awssdk.auth.credentials.ContainerCredentialsProvider;
import software.amazon.awssdk.auth.credentials.InstanceProfileCredentialsProvider;
import software.amazon.awssdk.http.apache5.Apache5HttpClient;

/**
 * The credentials and certificate authorities with which a server calls an AWS-compatible service.
 * Credentials come from the one source that the operator chose. The SDK's default chain is not
 * used, because it falls back to the instance metadata service.
 *
 * @param flag the start of the service's flags, for messages
 * @param service the service's name in messages
 * @param credentials a file, or one of {@link #CREDENTIAL_SOURCES}
 * @param caFile the certificate authorities of the endpoint; empty for those of the system
 * @param failure creates the exception for unusable settings
 */
public record ServiceAccess(
    String flag,
    String service,
    String credentials,
    String caFile,
    Function<String, IOException> failure) {
  public static final String ENVIRONMENT = "environment";
  public static final List<String> CREDENTIAL_SOURCES =
      List.of(ENVIRONMENT, "web-identity", "container", "instance");

  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(5);
  private static final Duration READ_TIMEOUT = Duration.ofSeconds(30);

  /** Returns whether the text is an HTTP or HTTPS URL that has only a host and a port. */
  public static boolean isEndpoint(String endpoint) {
    try {
      var uri = new URI(endpoint);
      return ("https".equals(uri.getScheme()) || "http".equals(uri.getScheme()))
          && uri.getHost() != null
          && uri.getPort() <= 65_535
          && uri.getRawUserInfo() == null
          && (uri.getRawPath().isEmpty() || uri.getRawPath().equals("/"))
          && uri.getRawQuery() == null
          && uri.getRawFragment() == null;
    } catch (URISyntaxException e) {
      return false;
    }
  }

  /** Reads the credentials file and the CA file, if there are any. Sends no request. */
  public void checkFiles() throws IOException {
    if (!CREDENTIAL_SOURCES.contains(credentials)) {
      try {
        var _ = readCredentials();
      } catch (UncheckedIOException e) {
        throw Objects.requireNonNull(e.getCause());
      }
    }
    if (!caFile.isEmpty()) {
      var _ = readAuthorities();
    }
  }

  /**
   * Returns a provider that throws {@link UncheckedIOException} if it finds no credentials.
   *
   * @param endpoint the service's URL; empty for Amazon's
   * @param region the service's region
   */
  public AwsCredentialsProvider credentialsProvider(String endpoint, String region)
      throws IOException {
    return switch (credentials) {
      case ENVIRONMENT -> () -> credentialsIn(System.getenv(), "The environment");
      case "web-identity" -> WebIdentity.create(this, endpoint, region);
      case "container" -> ContainerCredentialsProvider.builder().build();
      case "instance" -> InstanceProfileCredentialsProvider.create();
      default -> this::readCredentials;
    };
  }

  public Apache5HttpClient.Builder httpClient() throws IOException {
    return httpClient(/* alsoSystemAuthorities= */ false);
  }

  Apache5HttpClient.Builder httpClient(boolean alsoSystemAuthorities) throws IOException {
    var own = caFile.isEmpty() ? Authorities.SYSTEM : readAuthorities();
    var trusted = alsoSystemAuthorities && !caFile.isEmpty() ? own.plus(Authorities.SYSTEM) : own;
    return Apache5HttpClient.builder()
        .connectionTimeout(CONNECT_TIMEOUT)
        .socketTimeout(READ_TIMEOUT)
        .tlsTrustManagersProvider(trusted::managers);
  }

  /** Reads the file for each request, so that it can be replaced while the server runs. */
  private AwsCredentials readCredentials() {
    try {
      return credentialsIn(
          CredentialsFile.read(Path.of(credentials)), "The default profile of " + credentials);
    } catch (IOException e) {
      throw new UncheckedIOException(
          failure.apply("Cannot read " + flag + "-credentials " + credentials + ": " + e));
    }
  }

  private AwsCredentials credentialsIn(Map<String, String> values, String source) {
    String id = values.getOrDefault("AWS_ACCESS_KEY_ID", "").strip();
    String secret = values.getOrDefault("AWS_SECRET_ACCESS_KEY", "").strip();
    String token = values.getOrDefault("AWS_SESSION_TOKEN", "").strip();
    if (id.isEmpty() || secret.isEmpty()) {
      throw new UncheckedIOException(
          failure.apply(
              "%s lacks AWS_ACCESS_KEY_ID or AWS_SECRET_ACCESS_KEY for %s. Set both on every server, or choose another source with %s-credentials."
                  .formatted(source, service, flag)));
    }
    return token.isEmpty()
        ? AwsBasicCredentials.create(id, secret)
        : AwsSessionCredentials.create(id, secret, token);
  }

  private Authorities readAuthorities() throws IOException {
    try (var in = Files.newInputStream(Path.of(caFile))) {
      var certificates = CertificateFactory.getInstance("X.509").generateCertificates(in);
      if (certificates.isEmpty()) {
        throw new IOException("it is empty");
      }
      return Authorities.of(certificates);
    } catch (IOException | GeneralSecurityException e) {
      throw failure.apply(
          "Cannot read PEM certificates from " + flag + "-ca-file " + caFile + ": " + e);
    }
  }
}
