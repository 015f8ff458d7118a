package dev.stator.client.data.migrate;

import dev.stator.client.CommandFailure;
import dev.stator.client.HostPort;
import dev.stator.client.support.discovery.EndpointOptions;
import dev.stator.client.support.discovery.Routers;
import dev.stator.client.support.http.ClientSecurity;
import dev.stator.client.support.http.SdkConnection;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import software.amazon.awssdk.awscore.client.builder.AwsClientBuilder;
import software.amazon.awssdk.awscore.client.builder.AwsSyncClientBuilder;

/** The address and credentials of the target: a Stator cluster or another DynamoDB endpoint. */
final class TargetOptions {
  @Mixin private final EndpointOptions endpoint = new EndpointOptions();

  @Option(
      names = "--target-region",
      paramLabel = "REGION",
      description =
          "Region for which requests to --endpoint are signed. Default: the AWS region in --endpoint, or else us-east-1.")
  private @Nullable String region;

  @Option(
      names = "--target-profile",
      paramLabel = "NAME",
      description =
          "AWS profile for the target. Default: for HTTPS, the standard AWS credential chain.")
  private @Nullable String profile;

  Routers routers() {
    if (region != null && !endpoint.isGiven()) {
      throw CommandFailure.usage(
          "--target-region needs --endpoint.",
          "For AWS, add --endpoint https://dynamodb.REGION.amazonaws.com.");
    }
    var routers = endpoint.routers();
    // The CA and the administrator in STATOR_SECURITY_DIR are not valid at AWS.
    return AwsEndpoint.isAws(routers.first()) ? Routers.of(routers.endpoints()) : routers;
  }

  <C, B extends AwsClientBuilder<B, C> & AwsSyncClientBuilder<B, C>> B configure(
      B builder, HostPort address, ClientSecurity security, int connections) {
    var configured =
        SdkConnection.configure(builder, address, security, connections)
            .region(AwsEndpoint.signingRegion(region, address));
    return profile == null
        ? configured
        : configured.credentialsProvider(ProfileCredentials.of(profile, "--target-profile"));
  }
}
