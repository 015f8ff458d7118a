package dev.stator.archive.store;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.Set;
import java.util.function.Function;
import software.amazon.awssdk.core.exception.AbortedException;
import software.amazon.awssdk.core.exception.SdkServiceException;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.S3Exception;

/** Makes calls with an S3 client, and sorts their failures into permanent and transient ones. */
final class S3Calls implements AutoCloseable {
  /** Errors that a later attempt may not get, whatever their status, which can even be 200. */
  private static final Set<String> TRANSIENT_CODES =
      Set.of(
          "BadDigest",
          "ConditionalRequestConflict",
          "ExpiredToken",
          "IncompleteBody",
          "InternalError",
          "KMS.ThrottlingException",
          "NoSuchUpload",
          "OperationAborted",
          "RequestTimeout",
          "RequestTimeTooSkewed",
          "ServiceUnavailable",
          "SlowDown",
          "TokenRefreshRequired",
          // From STS. The platform replaces an expired web identity token.
          "ExpiredTokenException",
          "IDPCommunicationError");

  private static final Set<Integer> TRANSIENT_STATUSES = Set.of(408, 409, 429);

  /** The condition of a conditional request does not hold. */
  static final class PreconditionFailedException extends IOException {
    private static final long serialVersionUID = 1;

    PreconditionFailedException(String object) {
      super("The object " + object + " was changed by another writer.");
    }
  }

  private final S3Client client;
  private final String region;

  S3Calls(S3Client client, String region) {
    this.client = client;
    this.region = region;
  }

  /**
   * @param object the URL of the object or prefix, for messages
   */
  <T> T call(String object, Function<S3Client, T> call) throws IOException {
    try {
      return call.apply(client);
    } catch (S3Exception e) {
      throw translate(object, e);
    } catch (AbortedException e) {
      throw new InterruptedIOException("The request for " + object + " was interrupted.");
    } catch (RuntimeException e) {
      for (Throwable cause = e; cause != null; cause = cause.getCause()) {
        if (cause instanceof ObjectStoreException permanent) {
          throw permanent;
        }
        if (cause instanceof SdkServiceException source) {
          throw translateCredentialsError(object, source);
        }
      }
      throw new IOException("Cannot reach " + object + ": " + e.getMessage(), e);
    }
  }

  private IOException translate(String object, S3Exception e) {
    int status = e.statusCode();
    String code = ServiceErrors.code(e);
    if (code.equals("NoSuchBucket")) {
      return new ObjectStoreException(
          ObjectStoreException.NO_SUCH_BUCKET, "The specified bucket does not exist: " + object);
    }
    if (code.equals("NoSuchKey")) {
      return new MissingObjectException(object);
    }
    if (status == 412 || code.equals("PreconditionFailed")) {
      return new PreconditionFailedException(object);
    }
    String message = "The request for " + object + " failed with " + ServiceErrors.describe(e);
    if (isTransient(e)) {
      return new IOException(message); // A cause would put the response's message in the log.
    }
    var otherRegion = ServiceErrors.bucketRegion(e).filter(actual -> !actual.equals(region));
    if (otherRegion.isPresent()) {
      return new ObjectStoreException(
          ObjectStoreException.INVALID_REQUEST,
          "%s (the bucket is not in %s: use one that is, or set --object-store-region %s)"
              .formatted(message, region, otherRegion.get()));
    }
    return status == 401 || status == 403 || code.equals("AccessDenied")
        ? new ObjectStoreException(
            ObjectStoreException.ACCESS_DENIED,
            message + " (check --object-store-credentials and the bucket's permissions)")
        : new ObjectStoreException(ObjectStoreException.INVALID_REQUEST, message);
  }

  private static IOException translateCredentialsError(String object, SdkServiceException e) {
    String message =
        "The request for credentials for " + object + " failed with " + ServiceErrors.describe(e);
    return refusesCredentials(e)
        ? new ObjectStoreException(
            ObjectStoreException.ACCESS_DENIED,
            message + " (check --object-store-credentials, the role and its trust policy)")
        : new IOException(message);
  }

  /** Whether STS or another source of credentials has refused them for good. */
  private static boolean refusesCredentials(SdkServiceException e) {
    // STS reports an outage of the identity provider as an invalid token.
    return (e.statusCode() == 400 || e.statusCode() == 403)
        && !isTransient(e)
        && !String.valueOf(e.getMessage()).contains("retrieve verification key");
  }

  private static boolean isTransient(SdkServiceException e) {
    int status = e.statusCode();
    String code = ServiceErrors.code(e);
    return (status >= 500 && status != 501)
        || TRANSIENT_STATUSES.contains(status)
        || TRANSIENT_CODES.contains(code)
        || e.isThrottlingException();
  }

  @Override
  public void close() {
    client.close();
  }
}
