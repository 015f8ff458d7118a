package dev.stator.archive.store;

import dev.stator.archive.aws.ServiceAccess;
import dev.stator.model.objectstore.ObjectNames;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;

/**
 * The object store settings of a process. They contain no secret, and empty text means "not set".
 *
 * @param location a directory, or {@code s3://BUCKET/PREFIX}
 * @param endpoint the URL of an S3-compatible service; empty for Amazon S3
 * @param region the region that requests are signed for
 * @param credentials a file, or one of {@link ServiceAccess#CREDENTIAL_SOURCES}
 * @param caFile the certificate authorities of the endpoint; empty for those of the system
 * @param pathStyle whether the bucket is part of the path instead of the host name
 * @param buckets the buckets that users may export to and import from; {@code *} matches any text
 */
public record ObjectStoreConfig(
    String location,
    String endpoint,
    String region,
    String credentials,
    String caFile,
    boolean pathStyle,
    List<String> buckets) {
  /** The store of a cluster on one machine, relative to its data directory. */
  public static final String DEFAULT_DIRECTORY = "object-store";

  public static final String DEFAULT_REGION = "us-east-1";

  private static final String S3_SCHEME = "s3://";
  private static final Pattern URL = Pattern.compile("(?s)[A-Za-z][A-Za-z0-9+.-]*:/.*");
  private static final Pattern BUCKET_PATTERN = Pattern.compile("[A-Za-z0-9._*-]{1,255}");
  private static final Pattern REGION = Pattern.compile("[A-Za-z0-9_-]{1,63}");

  public static final ObjectStoreConfig NONE = at("");

  public ObjectStoreConfig {
    buckets = List.copyOf(buckets);
    if (location.startsWith(S3_SCHEME)) {
      String problem = ObjectNames.bucketProblem(bucketOf(location));
      problem = problem != null ? problem : ObjectNames.prefixProblem(prefixOf(location));
      require(problem == null, "object-store must be s3://BUCKET/PREFIX. " + problem);
    } else {
      require(
          !URL.matcher(location).matches(),
          "object-store must be a directory or s3://BUCKET/PREFIX; the service's URL belongs in object-store-endpoint");
      require(
          endpoint.isEmpty() && caFile.isEmpty() && credentials.equals(ServiceAccess.ENVIRONMENT),
          "object-store-endpoint, object-store-credentials and object-store-ca-file need object-store s3://BUCKET/PREFIX");
    }
    require(
        endpoint.isEmpty() || ServiceAccess.isEndpoint(endpoint),
        "object-store-endpoint must be https://HOST[:PORT] or http://HOST[:PORT], without a path or credentials");
    require(
        REGION.matcher(region).matches(), "object-store-region must be a name such as us-east-1");
    require(!credentials.isBlank(), "object-store-credentials must not be empty");
    for (String bucket : buckets) {
      require(
          BUCKET_PATTERN.matcher(bucket).matches(),
          "object-store-buckets must list names such as exports or team-*, not '" + bucket + "'");
    }
  }

  /** Returns a directory store that allows all buckets. */
  public static ObjectStoreConfig directory(Path directory) {
    return at(directory.toAbsolutePath().toString());
  }

  private static ObjectStoreConfig at(String location) {
    return new ObjectStoreConfig(
        location, "", DEFAULT_REGION, ServiceAccess.ENVIRONMENT, "", true, List.of("*"));
  }

  /** Returns these settings with the default directory of a cluster on one machine, if needed. */
  public ObjectStoreConfig orDefaultIn(Path data) {
    String directory = data.resolve(DEFAULT_DIRECTORY).toAbsolutePath().toString();
    return configured()
        ? this
        : new ObjectStoreConfig(
            directory, endpoint, region, credentials, caFile, pathStyle, buckets);
  }

  public ServiceAccess access() {
    return new ServiceAccess(
        "--object-store",
        "the object store",
        credentials,
        caFile,
        message -> new ObjectStoreException(ObjectStoreException.NOT_CONFIGURED, message));
  }

  public boolean configured() {
    return !location.isEmpty();
  }

  public boolean usesS3() {
    return location.startsWith(S3_SCHEME);
  }

  /** Whether an error message has a URL in the archive's S3 bucket, which users cannot name. */
  public boolean isArchiveNamedIn(String message) {
    return usesS3() && message.contains(S3_SCHEME + archiveBucket() + "/");
  }

  /** Returns the bucket of an S3 location. */
  String archiveBucket() {
    return bucketOf(location);
  }

  /** Returns the prefix of an S3 location, which is empty or ends with a slash. */
  String archivePrefix() {
    return prefixOf(location);
  }

  private static String bucketOf(String location) {
    return location.substring(S3_SCHEME.length()).split("/", 2)[0];
  }

  private static String prefixOf(String location) {
    var parts = location.substring(S3_SCHEME.length()).split("/", 2);
    String prefix = parts.length == 1 ? "" : parts[1];
    return prefix.isEmpty() || prefix.endsWith("/") ? prefix : prefix + "/";
  }

  private static void require(boolean holds, String otherwise) {
    if (!holds) {
      throw new IllegalArgumentException(otherwise);
    }
  }
}
