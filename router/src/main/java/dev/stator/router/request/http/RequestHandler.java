package dev.stator.router.request.http;

import dev.stator.router.request.dispatch.OperationRunner;
import dev.stator.router.request.dispatch.QueryRunner;
import dev.stator.router.request.http.HttpEndpoint.Page;
import dev.stator.router.security.iam.QueryReply;
import dev.stator.router.support.memory.RequestMemory;
import java.io.UncheckedIOException;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Routes requests by method: POST to the APIs, GET to the health line or a page, and OPTIONS to the
 * CORS preflight. The console checks the origin of its own requests. Any other request from an
 * origin that is not allowed is refused first.
 *
 * <p>Like DynamoDB, the APIs ignore the path of a POST.
 */
final class RequestHandler {
  private static final Logger LOG = LoggerFactory.getLogger(RequestHandler.class);

  private static final Header TYPE_XML = ResponseWriter.contentType(QueryReply.CONTENT_TYPE);

  private final OperationRunner operations;
  private final HttpAccess access;
  private final PageResponder pages;
  private final @Nullable ConsoleResponder console;
  private final AtomicBoolean refusalLogged = new AtomicBoolean();

  RequestHandler(OperationRunner operations, Map<String, Page> pages, HttpAccess access) {
    this.operations = operations;
    this.access = access;
    var secure = access.secure();
    this.pages = new PageResponder(pages, secure == null ? null : secure.pages());
    var consoleApi = access.console();
    this.console = consoleApi == null ? null : new ConsoleResponder(consoleApi, operations);
  }

  /** Answers a request. Returns whether the connection may serve another. */
  boolean handle(HttpConnection connection, RequestDecoder.Head head, RequestMemory memory) {
    var request = new HttpRequest(head, connection, memory, access);
    var response = new HttpResponse(connection.output(), request.requestId());
    if (connection.client().isExcess() || request.asksToClose()) {
      response.closeConnection();
    }
    return handle(request, response);
  }

  private boolean handle(HttpRequest request, HttpResponse response) {
    try {
      answer(request, response);
    } catch (UncheckedIOException e) {
      return false; // The client is gone.
    } catch (RuntimeException | Error e) {
      LOG.error("A request could not be answered", e);
      if (response.isStarted()) {
        return false;
      }
      ResponseWriter.sendReply(
          request, response, ResponseWriter.TYPE_JSON_1_0, operations.failed());
    }
    if (request.isDropped()) {
      return false;
    }
    // Closing a socket with unread bytes would discard the response. With Expect, reading would ask
    // the client for the body.
    if (request.isUnread() && (request.expectsContinue() || !request.discardBody())) {
      return false;
    }
    return !response.closesConnection();
  }

  private void answer(HttpRequest request, HttpResponse response) {
    var method = request.method();
    var queries = access.queries();
    var hostRefusal = access.hostRefusal(request);
    if (hostRefusal != null) {
      refuseBrowser(request, response, hostRefusal);
    } else if (console != null && ConsoleResponder.accepts(request)) {
      console.answer(request, response);
    } else if (request.has("origin") && request.allowedOrigin() == null) {
      refuseBrowser(request, response, access.refuseOrigin(request));
    } else if (queries != null && isQueryProtocol(method, request) && queries.accepts(request)) {
      query(queries, request, response);
    } else if (method.equals("POST")) {
      post(request, response);
    } else if (request.isGetOrHead()) {
      pages.show(request.path(), request, response);
    } else if (method.equals("OPTIONS") && request.has("origin")) {
      ResponseWriter.preflight(request, response);
    } else if (method.equals("OPTIONS") && request.isHttp10()) {
      // HAProxy's default health check. Over HTTP/1.1, OPTIONS gets DynamoDB's 404.
      pages.show(request.path(), request, response);
    } else {
      ResponseWriter.sendUnknownOperation(request, response);
    }
  }

  /** A browser does not show the body of a refused preflight, so the log has the first message. */
  private void refuseBrowser(HttpRequest request, HttpResponse response, String message) {
    if (!refusalLogged.getAndSet(true)) {
      LOG.info("Refused a browser's request, and will not log further ones. {}", message);
    }
    ResponseWriter.sendRefusal(request, response, 403, message);
  }

  private static boolean isQueryProtocol(String method, HttpRequest request) {
    if (request.header("x-amz-target") != null || request.connection().isExcess()) {
      return false;
    }
    return method.equals("POST")
        ? request.contentType().equals(HttpRequest.FORM) && !request.announcesTooMuch()
        : method.equals("GET") && request.query("Action") != null;
  }

  private static void query(QueryRunner queries, HttpRequest request, HttpResponse response) {
    var reply = queries.run(request);
    if (request.isCutOff()) {
      response.closeConnection();
    }
    response.header(ResponseWriter.NO_STORE);
    byte[] body = reply.body();
    request.memory().resize(body.length);
    ResponseWriter.send(request, response, reply.httpStatus(), TYPE_XML, body, body.length);
  }

  private void post(HttpRequest request, HttpResponse response) {
    var acceptedType = acceptedType(request);
    var jsonType = acceptedType == null ? ResponseWriter.TYPE_JSON : acceptedType;
    if (request.announcesTooMuch()) {
      response.closeConnection();
      ResponseWriter.sendReply(request, response, jsonType, operations.tooLarge());
    } else if (request.connection().isExcess()) {
      ResponseWriter.sendReply(
          request,
          response,
          jsonType,
          operations.tooManyConnections(request.connection().limits().connectionsMax()));
    } else if (request.hasBody() && acceptedType == null) {
      ResponseWriter.sendUnknownOperation(request, response);
    } else {
      var reply = operations.run(request);
      if (request.isDropped()) {
        return; // An API fault closes the connection without a response.
      }
      if (request.isCutOff()) {
        response.closeConnection();
      }
      ResponseWriter.sendReply(request, response, jsonType, reply);
    }
  }

  /** Returns the request's content type, or null if its API does not accept that type. */
  private @Nullable Header acceptedType(HttpRequest request) {
    return switch (request.contentType()) {
      case HttpRequest.JSON_1_0 -> ResponseWriter.TYPE_JSON_1_0;
      case HttpRequest.JSON_1_1 ->
          operations.usesJson11(request) ? ResponseWriter.TYPE_JSON_1_1 : null;
      case HttpRequest.JSON -> ResponseWriter.TYPE_JSON;
      default -> null;
    };
  }
}
