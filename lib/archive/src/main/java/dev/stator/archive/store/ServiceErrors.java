package dev.stator.archive.store;

import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import software.amazon.awssdk.awscore.exception.AwsErrorDetails;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.core.exception.SdkServiceException;

/**
 * Describes an error response of S3 or STS for logs and failure messages. A store or a proxy can
 * quote the request's credentials or content in its message, so only known parts of it are kept.
 */
final class ServiceErrors {
  private static final Logger LOG = LoggerFactory.getLogger(ServiceErrors.class);

  private static final Pattern IDENTIFIER = Pattern.compile("[\\w.-]{1,64}");
  private static final Pattern KNOWN_DETAIL =
      Pattern.compile(
          "[Nn]ot authorized to perform:? (s3|kms|sts):[A-Za-z]{1,64}"
              + "|region '[a-z0-9-]{1,32}' is wrong; expecting '[a-z0-9-]{1,32}'"
              + "|Incorrect token audience|No OpenIDConnect provider found");

  private ServiceErrors() {}

  /**
   * Returns, for example, "status 403 AccessDenied, request ID 4442587FB7D0A2F9". Logs the whole
   * message at the debug level.
   */
  static String describe(SdkServiceException error) {
    String message = String.valueOf(error.getMessage());
    LOG.debug("Error response of the object store or STS: {}", message);
    var text = new StringBuilder("status ").append(error.statusCode());
    appendIdentifier(text, " ", code(error));
    var detail = KNOWN_DETAIL.matcher(message);
    if (detail.find()) {
      text.append(", ").append(detail.group());
    }
    appendIdentifier(text, ", request ID ", error.requestId());
    return text.toString();
  }

  /** Returns the bucket's region, if the response names it. */
  static Optional<String> bucketRegion(AwsServiceException error) {
    return Optional.ofNullable(error.awsErrorDetails())
        .map(AwsErrorDetails::sdkHttpResponse)
        .flatMap(response -> response.firstMatchingHeader("x-amz-bucket-region"))
        .filter(IDENTIFIER.asMatchPredicate());
  }

  /** Returns the error code, or an empty string. */
  static String code(SdkServiceException error) {
    return error instanceof AwsServiceException service && service.awsErrorDetails() != null
        ? Objects.requireNonNullElse(service.awsErrorDetails().errorCode(), "")
        : "";
  }

  private static void appendIdentifier(StringBuilder text, String label, @Nullable String value) {
    if (value != null && IDENTIFIER.matcher(value).matches()) {
      text.append(label).append(value);
    }
  }
}
