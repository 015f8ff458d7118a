package dev.stator.router.console;

import dev.stator.admin.AdminException;
import dev.stator.model.capacity.Limits;
import dev.stator.model.error.ErrorCode;
import dev.stator.model.error.RequestException;
import dev.stator.router.console.endpoint.ConsoleException;
import dev.stator.router.console.endpoint.ConsoleInput;
import dev.stator.router.console.endpoint.ConsoleJson;
import dev.stator.router.request.json.JsonOutput;
import dev.stator.router.security.auth.RequestAudit;
import dev.stator.rpc.control.ControlPlaneUnavailableException;
import dev.stator.rpc.control.RefusedException;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The response to a call of the console.
 *
 * @param error the error's name, or null on success
 * @param setCookie the Set-Cookie header, or null for none
 */
public record ConsoleResponse(
    int httpStatus, JsonOutput body, @Nullable String error, @Nullable String setCookie) {
  private static final Logger LOG = LoggerFactory.getLogger(ConsoleResponse.class);

  static ConsoleResponse ok(JsonOutput body) {
    return new ConsoleResponse(200, body, null, null);
  }

  ConsoleResponse withCookie(String header) {
    return new ConsoleResponse(httpStatus, body, error, header);
  }

  /** Adds {@code conditionKeys} to an AccessDeniedException that a policy's conditions caused. */
  ConsoleResponse explained(RequestAudit audit) {
    if (!ErrorCode.ACCESS_DENIED.wireName().equals(error)) {
      return this;
    }
    var keys = audit.denyingKeys();
    if (keys.isEmpty()) {
      return this;
    }
    var original = ConsoleInput.parse(body.toString().getBytes(StandardCharsets.UTF_8));
    var message = original.text("message", original.text("Message", ""));
    var denial = Map.of("__type", error, "message", message, "conditionKeys", keys);
    return new ConsoleResponse(httpStatus, ConsoleJson.of(denial), error, setCookie);
  }

  static ConsoleResponse error(int httpStatus, String type, String message) {
    var body = new JsonOutput().beginObject().name("__type").text(type);
    return new ConsoleResponse(
        httpStatus, body.message("message", message).endObject(), type, null);
  }

  /** Returns the response to an exception, and logs one that indicates a bug. */
  static ConsoleResponse failure(RuntimeException exception) {
    var message = String.valueOf(exception.getMessage());
    var known =
        switch (exception) {
          case ConsoleException e -> e;
          case RequestException e when e.code() == ErrorCode.REQUEST_TOO_LARGE ->
              ConsoleException.tooLarge(Limits.REQUEST_BYTES_MAX);
          case RequestException e ->
              ConsoleException.of(
                  e.code(), message.isEmpty() ? "Cannot read the request." : message);
          case AdminException e when e.isInvalidInput() -> ConsoleException.invalid(message);
          case AdminException e when e.isUnavailable() -> ConsoleException.unavailable(message);
          case AdminException _, RefusedException _ -> ConsoleException.refused(message);
          case ControlPlaneUnavailableException _ ->
              ConsoleException.unavailable(
                  "The control plane cannot be reached. Check that a majority of its members run.");
          default -> {
            LOG.error("A call of the console failed", exception);
            yield ConsoleException.of(
                ErrorCode.INTERNAL_SERVER_ERROR,
                "Internal server error. See the router's log for the cause.");
          }
        };
    return error(known.httpStatus(), known.type(), known.text());
  }
}
