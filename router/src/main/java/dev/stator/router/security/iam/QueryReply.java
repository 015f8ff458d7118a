package dev.stator.router.security.iam;

import dev.stator.model.error.ErrorMessage;
import dev.stator.model.error.RequestException;
import dev.stator.router.security.iam.query.Xml;
import dev.stator.router.security.identity.entity.IamError;
import dev.stator.router.security.identity.entity.IamException;
import org.jspecify.annotations.Nullable;

/** The XML response to an IAM or STS request. */
public final class QueryReply {
  public static final String CONTENT_TYPE = "text/xml";

  private final @Nullable IamError error;
  private final byte[] body;

  private QueryReply(@Nullable IamError error, Xml body) {
    this.error = error;
    this.body = body.toBytes();
  }

  static QueryReply ok(QueryRequest request, Xml result, String requestId) {
    var out = new Xml();
    out.root(
        request.action() + "Response",
        request.service().namespace(),
        () ->
            out.element(request.action() + "Result", result)
                .element("ResponseMetadata", () -> out.value("RequestId", requestId)));
    return new QueryReply(null, out);
  }

  static QueryReply error(QueryRequest request, IamError error, String message, String requestId) {
    var type = error.httpStatus() < 500 ? "Sender" : "Receiver";
    var out = new Xml();
    Runnable members =
        () ->
            out.value("Type", type)
                .value("Code", error.wireName())
                .value("Message", ErrorMessage.of(message));
    out.root(
        "ErrorResponse",
        request.service().namespace(),
        () -> out.element("Error", members).value("RequestId", requestId));
    return new QueryReply(error, out);
  }

  public static QueryReply error(QueryRequest request, IamException e, String requestId) {
    return error(request, e.error(), e.text(), requestId);
  }

  /** Translates an error of the components that IAM shares with the DynamoDB API. */
  public static QueryReply error(QueryRequest request, RequestException e, String requestId) {
    var error =
        switch (e.code()) {
          case ACCESS_DENIED -> IamError.ACCESS_DENIED;
          case CONCURRENT_UPDATE -> IamError.CONCURRENT_MODIFICATION;
          case EXPIRED_TOKEN -> IamError.EXPIRED_TOKEN;
          case INCOMPLETE_SIGNATURE -> IamError.INCOMPLETE_SIGNATURE;
          case INVALID_SIGNATURE -> IamError.SIGNATURE_DOES_NOT_MATCH;
          case LIMIT_EXCEEDED -> IamError.LIMIT_EXCEEDED;
          case MISSING_AUTHENTICATION_TOKEN -> IamError.MISSING_AUTHENTICATION_TOKEN;
          case SERVICE_UNAVAILABLE -> IamError.SERVICE_UNAVAILABLE;
          case THROTTLING -> IamError.THROTTLING;
          case UNRECOGNIZED_CLIENT -> IamError.INVALID_CLIENT_TOKEN_ID;
          default -> e.code().callerIsToBlame() ? IamError.VALIDATION : IamError.SERVICE_FAILURE;
        };
    return error(request, error, e.text(), requestId);
  }

  public int httpStatus() {
    return error == null ? 200 : error.httpStatus();
  }

  public byte[] body() {
    return body;
  }

  /** Returns the error's code, or null if the request succeeded. */
  public @Nullable String errorCode() {
    return error == null ? null : error.wireName();
  }
}
