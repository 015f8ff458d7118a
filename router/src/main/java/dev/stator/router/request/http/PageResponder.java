package dev.stator.router.request.http;

import dev.stator.router.request.dispatch.PageGuard;
import dev.stator.router.request.http.HttpEndpoint.Page;
import dev.stator.runtime.observe.Health;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Serves the health line, the health checks, the metrics and the status. */
final class PageResponder {
  private static final String AZ = "X-Stator-Az";
  private static final Header BASIC_CHALLENGE =
      new Header("WWW-Authenticate", "Basic realm=\"Stator\"");

  private final Map<String, Page> pages;
  private final @Nullable PageGuard guard;

  /**
   * @param guard null on an open router
   */
  PageResponder(Map<String, Page> pages, @Nullable PageGuard guard) {
    this.pages = pages;
    this.guard = guard;
  }

  void show(String path, HttpRequest request, HttpResponse response) {
    var page = pages.get(path);
    if (path.equals("/")) {
      var host = request.header("host");
      ResponseWriter.sendText(
          request, response, 200, null, "healthy: " + (host == null ? "stator" : host) + " ");
    } else if (page == null) {
      ResponseWriter.sendUnknownOperation(request, response);
    } else if (admit(path, request, response)) {
      switch (page) {
        case Page.Text(var type, var content) ->
            ResponseWriter.sendText(
                request, response, 200, ResponseWriter.contentType(type), content.get());
        case Page.TextWithMinimal(var type, var full, var minimal) -> {
          String start = Objects.requireNonNullElse(request.query("start"), "");
          if (start.length() % 2 != 0 || !start.chars().allMatch(HexFormat::isHexDigit)) {
            ResponseWriter.sendText(
                request, response, 400, null, "'start' must be the previous page's nextStart.");
            return;
          }
          String content =
              "return=minimal".equals(request.header("prefer")) ? minimal.get() : full.apply(start);
          ResponseWriter.sendText(
              request, response, 200, ResponseWriter.contentType(type), content);
        }
        case Page.Probe probe -> probe(probe, request, response);
        case Page.Streamed(var type, var content) -> {
          response.header(ResponseWriter.NO_STORE);
          ResponseWriter.sendLarge(
              request, response, 200, ResponseWriter.contentType(type), content.get());
        }
      }
    }
  }

  private static void probe(Page.Probe probe, HttpRequest request, HttpResponse response) {
    var az = probe.az();
    if (az != null) {
      response.header(AZ, URLEncoder.encode(az, StandardCharsets.UTF_8).replace("+", "%20"));
    }
    var reasons = probe.reasons().get();
    int status = reasons.isEmpty() ? 200 : 503;
    ResponseWriter.sendText(
        request, response, status, ResponseWriter.TYPE_TEXT, Health.describe(reasons));
  }

  /** Returns whether the request may see a page, and answers it if not. */
  private boolean admit(String path, HttpRequest request, HttpResponse response) {
    var refusal = guard == null ? null : guard.check(path, request);
    if (request.isCutOff()) {
      response.closeConnection();
    }
    if (refusal != null) {
      if (refusal.httpStatus() == 401) {
        response.header(BASIC_CHALLENGE);
      }
      ResponseWriter.sendRefusal(request, response, refusal.httpStatus(), refusal.message());
    }
    return refusal == null;
  }
}
