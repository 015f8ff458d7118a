package dev.stator.client.operate.admin;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The object store flags of {@code stator cluster start}, which its servers validate. */
final class ObjectStoreOptions {
  @Option(
      names = "--object-store",
      paramLabel = "LOCATION",
      description =
          "Directory or s3://BUCKET/PREFIX for backups, exports, imports and bulk puts (default: DIR/object-store).")
  private @Nullable String location;

  @Option(
      names = "--object-store-endpoint",
      paramLabel = "URL",
      description = "URL of an S3-compatible service (default: Amazon S3).")
  private @Nullable String endpoint;

  @Option(
      names = "--object-store-region",
      paramLabel = "REGION",
      description = "Region of the S3 buckets (default: us-east-1).")
  private @Nullable String region;

  @Option(
      names = "--object-store-credentials",
      paramLabel = "SOURCE",
      description =
          "An AWS credentials file, or environment (default), web-identity, container or instance.")
  private @Nullable String credentials;

  @Option(
      names = "--object-store-ca-file",
      paramLabel = "FILE",
      description = "Certificate authorities of the endpoint (default: those of the system).")
  private @Nullable String caFile;

  @Option(
      names = "--object-store-path-style",
      paramLabel = "BOOL",
      arity = "0..1",
      fallbackValue = "true",
      description = "Put the bucket in the URL's path (default: true with an endpoint).")
  private @Nullable String pathStyle;

  @Option(
      names = "--object-store-buckets",
      paramLabel = "NAME[,..]",
      description = "Buckets that exports, imports and bulk puts may use, or none (default: *).")
  private @Nullable String buckets;

  List<String> flags() {
    var flags = new ArrayList<String>();
    add(flags, "--object-store", location);
    add(flags, "--object-store-endpoint", endpoint);
    add(flags, "--object-store-region", region);
    add(flags, "--object-store-credentials", credentials);
    add(flags, "--object-store-ca-file", caFile);
    add(flags, "--object-store-path-style", pathStyle);
    add(flags, "--object-store-buckets", buckets);
    return flags;
  }

  private static void add(List<String> flags, String name, @Nullable String value) {
    if (value != null) {
      flags.add(name + "=" + value);
    }
  }
}
