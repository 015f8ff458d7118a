package dev.stator.client.support.http;

import dev.stator.client.HostPort;
import java.net.URI;
import java.time.Duration;
import software.amazon.awssdk.awscore.client.builder.AwsClientBuilder;
import software.amazon.awssdk.awscore.client.builder.AwsSyncClientBuilder;
import software.amazon.awssdk.http.apache5.Apache5HttpClient;
import software.amazon.awssdk.regions.Region;

/** Points an AWS SDK client at one router. */
public final class SdkConnection {
  private SdkConnection() {}

  public static <C, B extends AwsClientBuilder<B, C> & AwsSyncClientBuilder<B, C>> B configure(
      B builder, HostPort endpoint, ClientSecurity security, int connections) {
    var http =
        Apache5HttpClient.builder()
            .maxConnections(connections)
            .connectionTimeout(ConnectTimeout.get())
            .socketTimeout(Duration.ofSeconds(15));
    if (endpoint.tls()) {
      http.tlsTrustManagersProvider(security.authorities()::managers);
    }
    return builder
        .endpointOverride(URI.create(endpoint.url()))
        .region(Region.US_EAST_1)
        .credentialsProvider(security.providerFor(endpoint))
        .httpClientBuilder(http);
  }
}
