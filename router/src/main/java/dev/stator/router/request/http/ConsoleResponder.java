package dev.stator.router.request.http;

import dev.stator.router.console.ConsoleApi;
import dev.stator.router.console.ConsoleAssets;
import dev.stator.router.request.dispatch.OperationRunner;
import java.util.List;

/** Serves the console's files and calls. No response has CORS headers, whatever --cors allows. */
final class ConsoleResponder {
  private static final String ROOT = "/console";
  private static final String API = "/console/api/";
  private static final String ASSETS = "/console/assets/";

  private static final List<Header> SECURITY_HEADERS =
      List.of(
          new Header(
              "Content-Security-Policy",
              "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self' data:;"
                  + " connect-src 'self'; base-uri 'none'; form-action 'none';"
                  + " frame-ancestors 'none'; require-trusted-types-for 'script';"
                  + " trusted-types 'none'"),
          new Header("X-Frame-Options", "DENY"),
          ResponseWriter.NO_SNIFFING,
          // With no-referrer, browsers can send "Origin: null" in the console's own calls.
          new Header("Referrer-Policy", "same-origin"),
          new Header("Cross-Origin-Resource-Policy", "same-origin"));

  /** Browsers log an error for this header on plain HTTP. */
  private static final Header OWN_WINDOW = new Header("Cross-Origin-Opener-Policy", "same-origin");

  private final ConsoleApi api;
  private final OperationRunner operations;
  private final ConsoleAssets assets = new ConsoleAssets();

  ConsoleResponder(ConsoleApi api, OperationRunner operations) {
    this.api = api;
    this.operations = operations;
  }

  /** Whether a request is for the console. Those of API clients are not, whatever their path. */
  static boolean accepts(HttpRequest request) {
    var path = request.rawPath();
    if (path.startsWith(API)) {
      return request.header(ConsoleApi.HEADER) != null || !isFromApiClient(request);
    }
    if (!request.isGetOrHead() || request.query("Action") != null) {
      return false;
    }
    return path.equals("/")
        ? wantsHtml(request)
        : path.equals(ROOT) || path.equals(ROOT + "/") || path.startsWith(ASSETS);
  }

  private static boolean isFromApiClient(HttpRequest request) {
    var authorization = request.header("authorization");
    return request.header("x-amz-target") != null
        || (authorization != null && authorization.startsWith("AWS4"))
        || request.query("X-Amz-Signature") != null;
  }

  private static boolean wantsHtml(HttpRequest request) {
    var accepted = request.header("accept");
    return accepted != null && accepted.contains("text/html");
  }

  void answer(HttpRequest request, HttpResponse response) {
    request.disableCors();
    SECURITY_HEADERS.forEach(response::header);
    if (request.origin().tls()) {
      response.header(OWN_WINDOW);
    }
    var path = request.rawPath();
    if (path.startsWith(API)) {
      call(path.substring(API.length()), request, response);
    } else if (path.equals("/")) {
      sendAsset(ConsoleAssets.INDEX, request, response);
    } else if (path.startsWith(ASSETS) && !path.endsWith(ConsoleAssets.INDEX)) {
      sendAsset(path.substring(ASSETS.length()), request, response);
    } else if (path.startsWith(ASSETS)) {
      notFound(request, response);
    } else {
      // The location is relative, because a proxy may add a prefix.
      response.header("Location", path.equals(ROOT) ? "./" : "../");
      ResponseWriter.sendText(request, response, 302, null, "");
    }
  }

  private void call(String name, HttpRequest request, HttpResponse response) {
    response.header(ResponseWriter.NO_STORE);
    var connection = request.connection();
    if (connection.isExcess()) {
      var reply = operations.tooManyConnections(connection.limits().connectionsMax());
      ResponseWriter.sendReply(request, response, ResponseWriter.TYPE_JSON, reply);
      return;
    }
    var result = api.run(name, request);
    if (request.isCutOff()) {
      response.closeConnection();
    }
    var cookie = result.setCookie();
    if (cookie != null) {
      response.header("Set-Cookie", cookie);
    }
    ResponseWriter.sendJson(
        request, response, result.httpStatus(), ResponseWriter.TYPE_JSON, result.body());
  }

  /** Browsers revalidate each file, so a reload after an upgrade gets the new bundle. */
  private void sendAsset(String name, HttpRequest request, HttpResponse response) {
    var asset = assets.find(name);
    if (asset == null) {
      notFound(request, response);
      return;
    }
    var tag = '"' + asset.digest() + '"';
    response.header("ETag", "W/" + tag);
    response.header("Cache-Control", "no-cache");
    response.header("Vary", "Accept, Accept-Encoding");
    if (request.headerValues("if-none-match").stream().anyMatch(known -> known.contains(tag))) {
      ResponseWriter.sendNotModified(request, response);
      return;
    }
    boolean gzip = ResponseWriter.encoding(request) == AcceptedEncoding.GZIP;
    if (gzip) {
      response.header("Content-Encoding", AcceptedEncoding.GZIP.coding());
    }
    var type = ResponseWriter.contentType(asset.contentType());
    ResponseWriter.sendUnchanged(request, response, type, gzip ? asset.gzipped() : asset.plain());
  }

  private static void notFound(HttpRequest request, HttpResponse response) {
    ResponseWriter.sendText(
        request, response, 404, ResponseWriter.TYPE_TEXT, "The console has no such file.\n");
  }
}
