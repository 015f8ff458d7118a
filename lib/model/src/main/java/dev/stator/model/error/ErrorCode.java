package dev.stator.model.error;

/**
 * DynamoDB's errors. This is the only place that defines their wire names and HTTP statuses, and
 * whether the client or the server is at fault.
 */
public enum ErrorCode {
  ACCESS_DENIED("AccessDeniedException", Namespace.CORAL, 400, false),
  BACKUP_IN_USE("BackupInUseException", Namespace.DYNAMODB, 400, false),
  BACKUP_NOT_FOUND("BackupNotFoundException", Namespace.DYNAMODB, 400, false),
  CONCURRENT_UPDATE("ConcurrentUpdateException", Namespace.AUTO_SCALING, 500, true),
  CONDITIONAL_CHECK_FAILED("ConditionalCheckFailedException", Namespace.DYNAMODB, 400, false),
  CONTINUOUS_BACKUPS_UNAVAILABLE(
      "ContinuousBackupsUnavailableException", Namespace.DYNAMODB, 400, false),
  DUPLICATE_ITEM("DuplicateItemException", Namespace.DYNAMODB, 400, false),
  EXPIRED_ITERATOR("ExpiredIteratorException", Namespace.STREAMS, 400, false),
  EXPIRED_TOKEN("ExpiredTokenException", Namespace.CORAL, 400, false),
  EXPORT_CONFLICT("ExportConflictException", Namespace.DYNAMODB, 400, false),
  EXPORT_NOT_FOUND("ExportNotFoundException", Namespace.DYNAMODB, 400, false),
  GLOBAL_TABLE_ALREADY_EXISTS("GlobalTableAlreadyExistsException", Namespace.DYNAMODB, 400, false),
  GLOBAL_TABLE_NOT_FOUND("GlobalTableNotFoundException", Namespace.DYNAMODB, 400, false),
  IDEMPOTENT_PARAMETER_MISMATCH(
      "IdempotentParameterMismatchException", Namespace.DYNAMODB, 400, false),
  INCOMPLETE_SIGNATURE("IncompleteSignatureException", Namespace.CORAL, 400, false),
  INDEX_NOT_FOUND("IndexNotFoundException", Namespace.DYNAMODB, 400, false),
  INTERNAL_SERVER_ERROR("InternalServerError", Namespace.DYNAMODB, 500, true),
  INTERNAL_SERVICE("InternalServiceException", Namespace.AUTO_SCALING, 500, true),
  IMPORT_CONFLICT("ImportConflictException", Namespace.DYNAMODB, 400, false),
  IMPORT_NOT_FOUND("ImportNotFoundException", Namespace.DYNAMODB, 400, false),
  INVALID_EXPORT_TIME("InvalidExportTimeException", Namespace.DYNAMODB, 400, false),
  INVALID_NEXT_TOKEN("InvalidNextTokenException", Namespace.AUTO_SCALING, 400, false),
  INVALID_RESTORE_TIME("InvalidRestoreTimeException", Namespace.DYNAMODB, 400, false),
  INVALID_SIGNATURE("InvalidSignatureException", Namespace.CORAL, 400, false),
  ITEM_COLLECTION_SIZE_LIMIT_EXCEEDED(
      "ItemCollectionSizeLimitExceededException", Namespace.DYNAMODB, 400, false),
  LIMIT_EXCEEDED("LimitExceededException", Namespace.DYNAMODB, 400, false),
  MISSING_AUTHENTICATION_TOKEN("MissingAuthenticationTokenException", Namespace.CORAL, 400, false),
  OBJECT_NOT_FOUND("ObjectNotFoundException", Namespace.AUTO_SCALING, 400, false),
  POINT_IN_TIME_RECOVERY_UNAVAILABLE(
      "PointInTimeRecoveryUnavailableException", Namespace.DYNAMODB, 400, false),
  POLICY_NOT_FOUND("PolicyNotFoundException", Namespace.DYNAMODB, 400, false),
  PROVISIONED_THROUGHPUT_EXCEEDED(
      "ProvisionedThroughputExceededException", Namespace.DYNAMODB, 400, true),
  REPLICA_ALREADY_EXISTS("ReplicaAlreadyExistsException", Namespace.DYNAMODB, 400, false),
  REPLICA_NOT_FOUND("ReplicaNotFoundException", Namespace.DYNAMODB, 400, false),
  REQUEST_LIMIT_EXCEEDED("RequestLimitExceeded", Namespace.DYNAMODB, 400, true),
  REQUEST_TOO_LARGE("RequestEntityTooLargeException", Namespace.CORAL, 413, false),
  RESOURCE_IN_USE("ResourceInUseException", Namespace.DYNAMODB, 400, false),
  RESOURCE_NOT_FOUND("ResourceNotFoundException", Namespace.DYNAMODB, 400, false),
  SERIALIZATION("SerializationException", Namespace.CORAL, 400, false),
  SERVICE_UNAVAILABLE("ServiceUnavailable", Namespace.DYNAMODB, 503, true),
  TABLE_ALREADY_EXISTS("TableAlreadyExistsException", Namespace.DYNAMODB, 400, false),
  TABLE_IN_USE("TableInUseException", Namespace.DYNAMODB, 400, false),
  TABLE_NOT_FOUND("TableNotFoundException", Namespace.DYNAMODB, 400, false),
  THROTTLING("ThrottlingException", Namespace.DYNAMODB, 400, true),
  TOO_MANY_TAGS("TooManyTagsException", Namespace.AUTO_SCALING, 400, false),
  TRANSACTION_IN_PROGRESS("TransactionInProgressException", Namespace.DYNAMODB, 400, true),
  TRANSACTION_CANCELED("TransactionCanceledException", Namespace.DYNAMODB, 400, false),
  TRANSACTION_CONFLICT("TransactionConflictException", Namespace.DYNAMODB, 400, true),
  TRIMMED_DATA_ACCESS("TrimmedDataAccessException", Namespace.DYNAMODB, 400, false),
  /** A body that does not match its Content-Encoding. DynamoDB reports this as a server error. */
  UNDECODABLE_CONTENT("InternalFailure", Namespace.CORAL, 500, true),
  UNKNOWN_OPERATION("UnknownOperationException", Namespace.CORAL, 400, false),
  UNRECOGNIZED_CLIENT("UnrecognizedClientException", Namespace.CORAL, 400, false),
  VALIDATION("ValidationException", Namespace.CORAL_VALIDATION, 400, false);

  /** The prefixes before the '#' of an error's __type. */
  private static final class Namespace {
    static final String DYNAMODB = "com.amazonaws.dynamodb.v20120810";
    static final String STREAMS = "com.amazonaws.dynamodb.streams.v20120810";
    static final String AUTO_SCALING = "com.amazonaws.applicationautoscaling";
    static final String CORAL = "com.amazon.coral.service";
    static final String CORAL_VALIDATION = "com.amazon.coral.validate";

    private Namespace() {}
  }

  private final String wireName;
  private final String namespace;
  private final int httpStatus;
  private final boolean retryable;

  ErrorCode(String wireName, String namespace, int httpStatus, boolean retryable) {
    this.wireName = wireName;
    this.namespace = namespace;
    this.httpStatus = httpStatus;
    this.retryable = retryable;
  }

  public String wireName() {
    return wireName;
  }

  /** The value of {@code __type} in an error's body. */
  public String type() {
    return namespace + "#" + wireName;
  }

  public int httpStatus() {
    return httpStatus;
  }

  /** Whether the request had no effect because of overload or a capacity limit. */
  public boolean isThrottling() {
    return this == THROTTLING
        || this == PROVISIONED_THROUGHPUT_EXCEEDED
        || this == REQUEST_LIMIT_EXCEEDED;
  }

  /** Whether SDKs retry a request that fails with this error. */
  public boolean retryable() {
    return retryable;
  }

  /** Whether this is a client error (counted as UserErrors) or a server error (SystemErrors). */
  public boolean callerIsToBlame() {
    return (httpStatus < 500 || this == UNDECODABLE_CONTENT) && !isThrottling();
  }
}
