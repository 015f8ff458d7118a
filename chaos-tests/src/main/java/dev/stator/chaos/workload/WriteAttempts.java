package dev.stator.chaos.workload;

import dev.stator.chaos.workload.Answer.Reason;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.retries.api.AcquireInitialTokenRequest;
import software.amazon.awssdk.retries.api.AcquireInitialTokenResponse;
import software.amazon.awssdk.retries.api.RecordSuccessRequest;
import software.amazon.awssdk.retries.api.RecordSuccessResponse;
import software.amazon.awssdk.retries.api.RefreshRetryTokenRequest;
import software.amazon.awssdk.retries.api.RefreshRetryTokenResponse;
import software.amazon.awssdk.retries.api.RetryStrategy;
import software.amazon.awssdk.retries.api.TokenAcquisitionFailedException;
import software.amazon.awssdk.services.dynamodb.model.BatchStatementError;
import software.amazon.awssdk.services.dynamodb.model.DynamoDbException;

/**
 * Decides whether a failed write may have been applied. The SDK reports only the last attempt's
 * error, so this retry strategy of a synchronous client observes the earlier ones. Thread-safe.
 *
 * <p>Every second write is not retried if its first attempt is throttled. Otherwise deduplication
 * would hide a throttled attempt that was applied.
 */
public final class WriteAttempts implements RetryStrategy {
  private static final ScopedValue<Call> CALL = ScopedValue.newInstance();

  private final RetryStrategy retries;
  private final AtomicInteger throttledWrites = new AtomicInteger();

  private static final class Call {
    boolean retried;

    /** Whether an attempt before the last one may take effect. */
    boolean ambiguous;
  }

  /** The error of one statement in a successful BatchExecuteStatement. */
  static final class StatementException extends SdkException {
    private static final long serialVersionUID = 1;

    private final String code;

    StatementException(BatchStatementError error) {
      super(SdkException.builder().message(error.codeAsString() + ": " + error.message()));
      code = error.codeAsString();
    }
  }

  WriteAttempts(RetryStrategy retries) {
    this.retries = retries;
  }

  /** Makes one call with the client of a {@link DynamoStore}. */
  public static <T> Answer<T> call(Supplier<T> request) {
    var call = new Call();
    try {
      return new Answer.Known<>(ScopedValue.where(CALL, call).call(request::get));
    } catch (SdkException failure) {
      var reason = reason(failure);
      // The application resends a throttled statement as a new call, so that error must also cover
      // the earlier attempts.
      boolean coversAll = reason == Reason.THROTTLED && failure instanceof StatementException;
      return reason != null && (coversAll || !call.ambiguous)
          ? new Answer.NotApplied<>(reason, String.valueOf(failure.getMessage()))
          : DynamoTable.unknown(failure);
    }
  }

  /** Returns why an attempt had no effect, or null if it may have had one. */
  private static @Nullable Reason reason(Throwable failure) {
    String code =
        switch (failure) {
          case StatementException statement -> statement.code;
          case DynamoDbException error when error.awsErrorDetails() != null ->
              error.awsErrorDetails().errorCode();
          default -> null;
        };
    return switch (code == null ? "" : code.replaceFirst("(Exception|Error)$", "")) {
      case "Throttling", "ProvisionedThroughputExceeded", "RequestLimitExceeded" ->
          Reason.THROTTLED;
      case "ConditionalCheckFailed", "DuplicateItem" -> Reason.CONDITION_FAILED;
      case "TransactionCanceled", "TransactionConflict" -> Reason.CANCELLED;
      case "IdempotentParameterMismatch" -> Reason.TOKEN_MISMATCH;
      default -> null;
    };
  }

  @Override
  public RefreshRetryTokenResponse refreshRetryToken(RefreshRetryTokenRequest request) {
    var retry = retries.refreshRetryToken(request); // Throws if this attempt was the last.
    if (CALL.isBound()) {
      var call = CALL.get();
      if (reason(request.failure()) != Reason.THROTTLED) {
        call.ambiguous = true;
      } else if (!call.retried && throttledWrites.getAndIncrement() % 2 == 0) {
        throw new TokenAcquisitionFailedException("Throttled", request.token(), request.failure());
      }
      call.retried = true;
    }
    return retry;
  }

  @Override
  public AcquireInitialTokenResponse acquireInitialToken(AcquireInitialTokenRequest request) {
    return retries.acquireInitialToken(request);
  }

  @Override
  public RecordSuccessResponse recordSuccess(RecordSuccessRequest request) {
    return retries.recordSuccess(request);
  }

  @Override
  public int maxAttempts() {
    return retries.maxAttempts();
  }

  /** The SDK would add its defaults to a copy, which observes nothing. */
  @Override
  public boolean useClientDefaults() {
    return false;
  }

  @Override
  public Builder<?, ?> toBuilder() {
    throw new UnsupportedOperationException("A copy would not observe the attempts");
  }
}
