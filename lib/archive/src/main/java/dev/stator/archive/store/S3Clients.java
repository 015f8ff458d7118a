package dev.stator.archive.store;

import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import software.amazon.awssdk.awscore.defaultsmode.DefaultsMode;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.checksums.ResponseChecksumValidation;
import software.amazon.awssdk.core.retry.RetryMode;
import software.amazon.awssdk.profiles.ProfileFile;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.LegacyMd5Plugin;
import software.amazon.awssdk.services.s3.S3Client;

/** Builds the S3 client from the settings. It reads no AWS profile and discovers no region. */
final class S3Clients {

  /** Bounds the upload of one part, because a socket has no write timeout. */
  private static final Duration ATTEMPT_TIMEOUT = Duration.ofMinutes(2);

  /** A restore holds one connection for each file that it merges. */
  private static final int CONNECTIONS_MAX = 1024;

  private S3Clients() {}

  static S3Client create(ObjectStoreConfig config) throws IOException {
    var access = config.access();
    var builder =
        S3Client.builder()
            .httpClientBuilder(access.httpClient().maxConnections(CONNECTIONS_MAX))
            // The mode "auto", which a variable can select, contacts the instance metadata service.
            .defaultsMode(DefaultsMode.LEGACY)
            .region(Region.of(config.region()))
            .credentialsProvider(access.credentialsProvider(config.endpoint(), config.region()))
            .forcePathStyle(config.pathStyle())
            // Many S3-compatible services reject checksum trailers. Uploads send Content-MD5.
            .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
            .responseChecksumValidation(ResponseChecksumValidation.WHEN_REQUIRED)
            // Many also need that header for DeleteObjects.
            .addPlugin(LegacyMd5Plugin.create())
            .serviceConfiguration(s3 -> s3.chunkedEncodingEnabled(false))
            .overrideConfiguration(overrides ->
                overrides
                    .defaultProfileFile(ProfileFile.aggregator().build())
                    .retryStrategy(RetryMode.STANDARD)
                    .apiCallAttemptTimeout(ATTEMPT_TIMEOUT));
    if (!config.endpoint().isEmpty()) {
      builder.endpointOverride(URI.create(config.endpoint()));
    }
    return builder.build();
  }
}
