package dev.stator.router.dax.method;

import dev.stator.model.error.ErrorCode;
import dev.stator.model.error.ErrorMessage;
import dev.stator.model.error.RequestException;
import dev.stator.router.dax.cbor.CborWriter;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The reply to a call. A success is an empty array and the result. A failure is an array of codes,
 * from which clients decide the exception and whether to retry, a message, and DynamoDB's details.
 */
public sealed interface DaxReply {
  /** Returns the error, or null after a success. */
  @Nullable ErrorCode error();

  void write(CborWriter out, String requestId);

  static DaxReply of(Consumer<CborWriter> result) {
    return new Success(result);
  }

  static DaxReply failure(RequestException exception) {
    return failure(exception.code(), exception.text());
  }

  static DaxReply failure(ErrorCode error, String message) {
    return new Failure(codes(error), error, message, null);
  }

  /** Returns the failure of a call that had no effect, and that clients send to another router. */
  static DaxReply retryElsewhere(ErrorCode error, String message) {
    return new Failure(List.of(1, 37, 38, 39), error, message, null);
  }

  /**
   * Returns a failure after which the client authorizes its connection again.
   *
   * @param retry whether the client should then repeat the call by itself
   */
  static DaxReply unauthenticated(RequestException cause, boolean retry) {
    return new Failure(List.of(4, 23, 31, retry ? 33 : 32), cause.code(), cause.text(), null);
  }

  /** Returns a TransactionCanceledException, whose reasons {@code reasons} writes. */
  static DaxReply cancelled(String message, Consumer<CborWriter> reasons) {
    var error = ErrorCode.TRANSACTION_CANCELED;
    return new Failure(codes(error), error, message, reasons);
  }

  /**
   * Every server error gets the code of InternalServerError, after which clients do not repeat a
   * write. A DAX call has no ID by which a repeated write could be deduplicated.
   */
  private static List<Integer> codes(ErrorCode error) {
    int last =
        switch (error) {
          case PROVISIONED_THROUGHPUT_EXCEEDED -> 40;
          case RESOURCE_NOT_FOUND -> 41;
          case CONDITIONAL_CHECK_FAILED -> 43;
          case RESOURCE_IN_USE -> 45;
          case VALIDATION -> 46;
          case ITEM_COLLECTION_SIZE_LIMIT_EXCEEDED -> 48;
          case LIMIT_EXCEEDED -> 49;
          case THROTTLING -> 50;
          case TRANSACTION_CONFLICT -> 57;
          case TRANSACTION_CANCELED -> 58;
          case TRANSACTION_IN_PROGRESS -> 59;
          case IDEMPOTENT_PARAMETER_MISMATCH -> 60;
          case REQUEST_LIMIT_EXCEEDED -> 61;
          default -> error.httpStatus() >= 500 ? 47 : 0;
        };
    return last == 0 ? List.of(4, 37, 38, 39) : List.of(4, 37, 38, 39, last);
  }

  /** A call that succeeded. */
  record Success(Consumer<CborWriter> result) implements DaxReply {
    @Override
    public @Nullable ErrorCode error() {
      return null;
    }

    @Override
    public void write(CborWriter out, String requestId) {
      result.accept(out.beginArray(0).endArray());
    }
  }

  /** A call that failed. */
  record Failure(
      List<Integer> codes, ErrorCode error, String message, @Nullable Consumer<CborWriter> reasons)
      implements DaxReply {
    @Override
    public void write(CborWriter out, String requestId) {
      out.array(codes, code -> out.integer(code))
          .text(ErrorMessage.of(message))
          .beginArray(reasons == null ? 3 : 4);
      out.text(requestId).text(error.wireName()).integer(error.httpStatus());
      if (reasons != null) {
        reasons.accept(out);
      }
      out.endArray();
    }
  }
}
