package dev.stator.router.console.trigger;

import dev.stator.model.trigger.TriggerTarget;
import dev.stator.proto.trigger.ShownTrigger;
import java.net.URI;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A trigger without anything that can be a secret: its authorization header, the credentials and
 * query of its URL, and a command's text and output. A URL's path and the filters are only for
 * users who manage triggers.
 *
 * @param filters null if the user may not see them
 * @param retries -1 for no limit, like {@code maxRecordAgeSeconds}
 */
record TriggerView(
    long id,
    String name,
    String kind,
    String destination,
    boolean sendsAuthorization,
    String state,
    String router,
    long createdMillis,
    long lagMillis,
    long delivered,
    long discarded,
    String lastError,
    long lastErrorMillis,
    String note,
    int batchSize,
    long batchWindowSeconds,
    boolean fromStart,
    @Nullable List<String> filters,
    int retries,
    int maxRecordAgeSeconds,
    boolean bisect,
    boolean reportFailures,
    long timeoutSeconds) {
  /**
   * Matches errors that quote a command's output, or the reply of a server that does not speak
   * HTTP. That can be any server that the router reaches, and its reply can repeat the URL.
   */
  private static final Pattern QUOTED_OUTPUT =
      Pattern.compile("(?s)(exit code -?\\d+|\\.(?:IO|Protocol)Exception):.*");

  static TriggerView of(ShownTrigger shown, boolean manages) {
    var trigger = shown.trigger();
    var target = trigger.spec().target();
    var options = trigger.spec().options();
    var health = shown.health();
    return new TriggerView(
        trigger.triggerId(),
        trigger.name(),
        kind(target),
        destination(target, manages),
        target instanceof TriggerTarget.Http http && !http.authorizationProperty().isEmpty(),
        shown.state(),
        shown.routerAddress(),
        trigger.createdMillis(),
        health.lagMillisMax(),
        health.delivered(),
        health.givenUp(),
        QUOTED_OUTPUT.matcher(health.lastError()).replaceFirst("$1"),
        health.lastErrorMillis(),
        note(shown, manages),
        options.batchSize(),
        options.batchWindow().toSeconds(),
        options.fromStart(),
        manages ? options.filters() : null,
        options.retriesMax(),
        options.recordAgeMaxSeconds(),
        options.bisect(),
        options.reportFailures(),
        options.timeout().toSeconds());
  }

  private static String note(ShownTrigger shown, boolean manages) {
    var stop = shown.stop();
    if (stop == null) {
      return shown.health().note();
    }
    return manages ? stop.describe(shown.trigger().name()) : stop.reason();
  }

  /** Returns the URL's scheme, host and port. */
  static String origin(TriggerTarget.Http target) {
    var url = URI.create(target.url());
    return url.getScheme() + "://" + url.getHost() + (url.getPort() < 0 ? "" : ":" + url.getPort());
  }

  private static String kind(TriggerTarget target) {
    return switch (target) {
      case TriggerTarget.Http _ -> "HTTP";
      case TriggerTarget.Command _ -> "COMMAND";
      case TriggerTarget.Folder _ -> "FILE";
    };
  }

  private static String destination(TriggerTarget target, boolean manages) {
    return switch (target) {
      case TriggerTarget.Http http -> {
        var url = URI.create(http.url());
        String query = url.getRawQuery() == null ? "" : "?…";
        yield origin(http) + (manages ? url.getRawPath() + query : "/…");
      }
      case TriggerTarget.Command _ -> "A command on the router";
      case TriggerTarget.Folder _ -> "Files on the router";
    };
  }
}
