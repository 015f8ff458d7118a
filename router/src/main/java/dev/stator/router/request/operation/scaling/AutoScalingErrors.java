package dev.stator.router.request.operation.scaling;

import dev.stator.model.error.ErrorCode;
import dev.stator.router.request.json.JsonOutput;
import dev.stator.router.request.operation.Reply;

/** Renders errors as Application Auto Scaling does: no namespace, and a member named Message. */
public final class AutoScalingErrors {
  private AutoScalingErrors() {}

  public static Reply reply(ErrorCode code, String message) {
    var sent = code == ErrorCode.INTERNAL_SERVER_ERROR ? ErrorCode.INTERNAL_SERVICE : code;
    var body = new JsonOutput().beginObject().name("__type").text(sent.wireName());
    if (!message.isEmpty()) {
      body.message("Message", message);
    }
    return new Reply(sent, body.endObject());
  }
}
