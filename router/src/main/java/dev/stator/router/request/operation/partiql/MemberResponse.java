package dev.stator.router.request.operation.partiql;

import dev.stator.model.Bytes;
import dev.stator.model.error.ErrorCode;
import dev.stator.router.request.json.JsonOutput;
import org.jspecify.annotations.Nullable;

/**
 * The response to one statement of a batch.
 *
 * @param tableName null if the statement was rejected before it ran
 * @param errorCode null if the statement succeeded
 * @param item the result or, with an error, the item that failed the condition
 */
record MemberResponse(
    @Nullable String tableName, @Nullable String errorCode, String message, @Nullable Bytes item) {
  static MemberResponse ok(String tableName, @Nullable Bytes item) {
    return new MemberResponse(tableName, null, "", item);
  }

  static MemberResponse error(@Nullable String tableName, ErrorCode code, String message) {
    return new MemberResponse(tableName, batchCode(code), message, null);
  }

  static MemberResponse conditionFailed(String tableName, @Nullable Bytes existing) {
    return new MemberResponse(
        tableName, "ConditionalCheckFailed", "The conditional request failed", existing);
  }

  private static String batchCode(ErrorCode code) {
    return switch (code) {
      case VALIDATION -> "ValidationError";
      case THROTTLING -> "ThrottlingError";
      case ACCESS_DENIED,
          DUPLICATE_ITEM,
          ITEM_COLLECTION_SIZE_LIMIT_EXCEEDED,
          PROVISIONED_THROUGHPUT_EXCEEDED,
          REQUEST_LIMIT_EXCEEDED,
          RESOURCE_NOT_FOUND,
          TRANSACTION_CONFLICT ->
          code.wireName().replace("Exception", "");
      default -> ErrorCode.INTERNAL_SERVER_ERROR.wireName();
    };
  }

  void write(JsonOutput out) {
    out.beginObject();
    if (errorCode != null) {
      out.name("Error").beginObject().name("Code").text(errorCode).message("Message", message);
    }
    if (item != null) {
      out.name("Item").item(item);
    }
    if (errorCode != null) {
      out.endObject();
    }
    if (tableName != null) {
      out.name("TableName").text(tableName);
    }
    out.endObject();
  }
}
