package dev.stator.router.request.operation;

import dev.stator.model.Bytes;
import dev.stator.model.error.ErrorCode;
import dev.stator.model.error.RequestException;
import dev.stator.router.request.json.JsonOutput;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The response to a JSON request.
 *
 * @param error null if the operation succeeded
 * @param headers HTTP headers in addition to those of every response
 */
public record Reply(@Nullable ErrorCode error, JsonOutput body, Map<String, String> headers) {
  public static final String CONDITION_FAILED = "The conditional request failed";

  public Reply(@Nullable ErrorCode error, JsonOutput body) {
    this(error, body, Map.of());
  }

  public static Reply ok(JsonOutput body) {
    return new Reply(null, body);
  }

  public static Reply error(RequestException exception) {
    var code = exception.code();
    if (exception.throttlingReasons().isEmpty()) {
      return error(code, exception.text());
    }
    var body = new JsonOutput(512).beginObject().name("__type").text(code.type());
    // The API model spells the member in two ways.
    body.name(code == ErrorCode.THROTTLING ? "throttlingReasons" : "ThrottlingReasons")
        .beginArray();
    for (var reason : exception.throttlingReasons()) {
      body.beginObject()
          .name("reason")
          .text(reason.wireName())
          .name("resource")
          .text(reason.resource())
          .endObject();
    }
    return new Reply(
        code, body.endArray().message(messageName(code), exception.text()).endObject());
  }

  public static Reply error(ErrorCode code, String message) {
    var body = new JsonOutput(256).beginObject().name("__type").text(code.type());
    if (!message.isEmpty()) {
      body.message(messageName(code), message);
    }
    return new Reply(code, body.endObject());
  }

  /** The one error without a body. */
  public static Reply tooLarge() {
    return new Reply(ErrorCode.REQUEST_TOO_LARGE, new JsonOutput(0));
  }

  /** SDKs expect the case that the API model gives, or that DynamoDB sends for other errors. */
  private static String messageName(ErrorCode code) {
    return switch (code) {
      case SERIALIZATION,
          ACCESS_DENIED,
          IDEMPOTENT_PARAMETER_MISMATCH,
          TRANSACTION_CANCELED,
          TRANSACTION_IN_PROGRESS ->
          "Message";
      default -> "message";
    };
  }

  /**
   * Returns the response to a write whose condition failed.
   *
   * @param existing the item that failed the condition, if the caller asked for it
   */
  public static Reply conditionFailed(@Nullable Bytes existing) {
    var code = ErrorCode.CONDITIONAL_CHECK_FAILED;
    var body =
        JsonOutput.forItems(existing == null ? 0 : existing.length())
            .beginObject()
            .name("__type")
            .text(code.type());
    var message = CONDITION_FAILED;
    if (existing != null) {
      body.name("Item").item(existing);
      body.message("Message", message); // Released spelling, which raw HTTP clients may read.
    }
    body.message(messageName(code), message);
    return new Reply(code, body.endObject());
  }

  public int httpStatus() {
    return error == null ? 200 : error.httpStatus();
  }
}
