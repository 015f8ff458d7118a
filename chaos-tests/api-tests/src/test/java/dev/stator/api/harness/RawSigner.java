package dev.stator.api.harness;

import java.net.URI;
import java.time.Clock;
import java.util.List;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.http.ContentStreamProvider;
import software.amazon.awssdk.http.SdkHttpMethod;
import software.amazon.awssdk.http.SdkHttpRequest;
import software.amazon.awssdk.http.auth.aws.signer.AwsV4HttpSigner;

/** Replaces the placeholder signature of a raw request with one from the AWS SDK's signer. */
public record RawSigner(URI endpoint, String region, AwsCredentialsProvider credentials) {
  static final String PLACEHOLDER = "0123456789abcdef".repeat(4);
  private static final String SESSION_TOKEN = "X-Amz-Security-Token";

  RawRequest sign(RawRequest request) {
    if (request.headers().stream().noneMatch(header -> header.value().endsWith(PLACEHOLDER))) {
      return request;
    }
    return sign(request, "dynamodb", Clock.systemUTC());
  }

  /** Signs for any service, with the time of {@code clock}. */
  public RawRequest sign(RawRequest request, String service, Clock clock) {
    var http =
        SdkHttpRequest.builder()
            .uri(endpoint.resolve(request.target()))
            .method(SdkHttpMethod.fromValue(request.method()));
    request.headers().stream()
        .filter(header -> header.name().matches("(?i)x-amz-target|content-encoding"))
        .forEach(header -> http.appendHeader(header.name(), header.value()));
    var signed =
        AwsV4HttpSigner.create()
            .sign(signing ->
                signing
                    .identity(credentials.resolveCredentials())
                    .request(http.build())
                    .payload(ContentStreamProvider.fromByteArray(request.body().toArray()))
                    .putProperty(AwsV4HttpSigner.SERVICE_SIGNING_NAME, service)
                    .putProperty(AwsV4HttpSigner.SIGNING_CLOCK, clock)
                    .putProperty(AwsV4HttpSigner.REGION_NAME, region))
            .request();
    var result = request;
    for (var name : List.of("X-Amz-Date", "x-amz-content-sha256", "Authorization")) {
      result = result.with(name, signed.firstMatchingHeader(name).orElseThrow());
    }
    var token = signed.firstMatchingHeader(SESSION_TOKEN);
    return token.isPresent() ? result.with(SESSION_TOKEN, token.get()) : result;
  }
}
