package dev.stator.router.request.plan;

import dev.stator.model.Bytes;
import dev.stator.model.error.ErrorCode;
import dev.stator.model.error.ErrorMessage;
import org.jspecify.annotations.Nullable;

/**
 * Why one part of a transaction cancelled it.
 *
 * @param message null for {@link Code#NONE}
 * @param item the encoded item that failed the condition, if the part asked for it
 */
public record CancellationReason(Code code, @Nullable String message, @Nullable Bytes item) {
  public static final CancellationReason NONE = new CancellationReason(Code.NONE, null, null);
  public static final CancellationReason CONFLICT =
      new CancellationReason(
          Code.TRANSACTION_CONFLICT, "Transaction is ongoing for the item", null);

  public CancellationReason {
    message = message == null ? null : ErrorMessage.of(message);
  }

  /** DynamoDB's reason codes. */
  public enum Code {
    NONE("None"),
    CONDITIONAL_CHECK_FAILED("ConditionalCheckFailed"),
    /** A PartiQL INSERT found an item. */
    DUPLICATE_ITEM("DuplicateItem"),
    ITEM_COLLECTION_SIZE_LIMIT_EXCEEDED("ItemCollectionSizeLimitExceeded"),
    PROVISIONED_THROUGHPUT_EXCEEDED("ProvisionedThroughputExceeded"),
    THROTTLING_ERROR("ThrottlingError"),
    TRANSACTION_CONFLICT("TransactionConflict"),
    VALIDATION_ERROR("ValidationError");

    private final String wireName;

    Code(String wireName) {
      this.wireName = wireName;
    }

    public String wireName() {
      return wireName;
    }
  }

  public static CancellationReason conditionFailed(@Nullable Bytes existing) {
    return new CancellationReason(
        Code.CONDITIONAL_CHECK_FAILED, "The conditional request failed", existing);
  }

  /** Returns the reason for an error that {@link ErrorCode#isThrottling is throttling}. */
  public static CancellationReason throttled(ErrorCode error, String message) {
    return new CancellationReason(
        error == ErrorCode.PROVISIONED_THROUGHPUT_EXCEEDED
            ? Code.PROVISIONED_THROUGHPUT_EXCEEDED
            : Code.THROTTLING_ERROR,
        message,
        null);
  }

  public boolean isThrottling() {
    return code == Code.PROVISIONED_THROUGHPUT_EXCEEDED || code == Code.THROTTLING_ERROR;
  }

  public static CancellationReason invalid(String message) {
    return new CancellationReason(Code.VALIDATION_ERROR, message, null);
  }
}
