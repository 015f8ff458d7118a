package dev.stator.client.data.migrate;

import dev.stator.client.CommandFailure;
import dev.stator.client.HostPort;
import dev.stator.client.support.http.ClientSecurity;
import dev.stator.client.support.http.ConnectTimeout;
import dev.stator.client.support.http.TrustedAuthorities;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.auth.credentials.AwsSessionCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.awscore.client.builder.AwsClientBuilder;
import software.amazon.awssdk.awscore.client.builder.AwsSyncClientBuilder;
import software.amazon.awssdk.http.apache5.Apache5HttpClient;
import software.amazon.awssdk.regions.Region;

/**
 * The address and credentials of the source. It is never discovered or taken from the environment.
 */
final class SourceOptions {
  @Option(
      names = "--source-endpoint",
      required = true,
      paramLabel = "URL[,..]",
      description =
          "Source, such as https://dynamodb.eu-west-1.amazonaws.com, or the routers of a Stator cluster.")
  private String endpoint = "";

  @Option(
      names = "--source-streams-endpoint",
      paramLabel = "URL",
      description =
          "DynamoDB Streams endpoint. Default: that of the AWS region in --source-endpoint, or else --source-endpoint.")
  private @Nullable String streamsEndpoint;

  @Option(
      names = "--source-region",
      paramLabel = "REGION",
      description =
          "Region of the source. Default: the AWS region in --source-endpoint, or else us-east-1.")
  private @Nullable String region;

  @Option(
      names = "--source-profile",
      paramLabel = "NAME",
      description =
          "AWS profile for the source. Default: $SOURCE_AWS_ACCESS_KEY_ID, $SOURCE_AWS_SECRET_ACCESS_KEY and"
              + " $SOURCE_AWS_SESSION_TOKEN; or else, for HTTPS, the standard AWS credential chain.")
  private @Nullable String profile;

  @Option(
      names = "--source-security-dir",
      paramLabel = "DIR",
      description =
          "For a secure Stator source: the output of 'stator init'. Supplies its CA and default credentials.")
  private @Nullable Path securityDirectory;

  @Option(
      names = "--source-ca-bundle",
      paramLabel = "FILE",
      description =
          "Certificate authorities of the source. Default: those of the JDK and the operating system.")
  private @Nullable Path caBundle;

  List<HostPort> addresses() {
    return parse(endpoint);
  }

  List<HostPort> streamsAddresses() {
    if (streamsEndpoint != null) {
      return parse(streamsEndpoint);
    }
    return addresses().stream().map(AwsEndpoint::streamsAddress).toList();
  }

  private List<HostPort> parse(String text) {
    var addresses = HostPort.parseAll(text);
    boolean impliedTls = !text.contains("://") && (securityDirectory != null || caBundle != null);
    return impliedTls
        ? addresses.stream().map(address -> address.withTls(true)).toList()
        : addresses;
  }

  Region region() {
    return AwsEndpoint.signingRegion(region, addresses().getFirst());
  }

  <C, B extends AwsClientBuilder<B, C> & AwsSyncClientBuilder<B, C>> B configure(
      B builder, HostPort address, int connections) {
    var http =
        Apache5HttpClient.builder()
            .maxConnections(connections)
            .connectionTimeout(ConnectTimeout.get());
    if (address.tls()) {
      http.tlsTrustManagersProvider(authorities()::managers);
    }
    return builder
        .endpointOverride(URI.create(address.url()))
        .region(region())
        .credentialsProvider(credentials(address, System.getenv()))
        .httpClientBuilder(http);
  }

  /** AWS_CA_BUNDLE is not used, because it usually names the target's private CA. */
  private TrustedAuthorities authorities() {
    return caBundle == null && securityDirectory != null
        ? ClientSecurity.administrator(securityDirectory).authorities()
        : TrustedAuthorities.of(Stream.ofNullable(caBundle).toList());
  }

  AwsCredentialsProvider credentials(HostPort address, Map<String, String> environment) {
    if (profile != null) {
      return ProfileCredentials.of(profile, "--source-profile");
    }
    String keyId = environment.getOrDefault("SOURCE_AWS_ACCESS_KEY_ID", "");
    String secret = environment.getOrDefault("SOURCE_AWS_SECRET_ACCESS_KEY", "");
    String token = environment.getOrDefault("SOURCE_AWS_SESSION_TOKEN", "");
    if (keyId.isBlank() != secret.isBlank()) {
      throw CommandFailure.usage(
          "Only one of SOURCE_AWS_ACCESS_KEY_ID and SOURCE_AWS_SECRET_ACCESS_KEY is set.",
          "Set both or neither.");
    }
    if (!keyId.isBlank()) {
      return StaticCredentialsProvider.create(
          token.isBlank()
              ? AwsBasicCredentials.create(keyId, secret)
              : AwsSessionCredentials.create(keyId, secret, token));
    }
    var security =
        securityDirectory == null
            ? ClientSecurity.of(null)
            : ClientSecurity.administrator(securityDirectory);
    return security.providerFor(address);
  }
}
