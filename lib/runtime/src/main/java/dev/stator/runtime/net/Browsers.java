package dev.stator.runtime.net;

import java.util.Locale;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Recognizes the requests of web pages, from which a port without authentication must be protected.
 *
 * <p>A browser names the page in the Origin header of every POST, and of every cross-origin request
 * whose response the page can read. DNS rebinding avoids that header for GET and HEAD: a site
 * points its own name at the server, which then has the page's origin. The Host header still has
 * the site's name, but monitoring tools also use names that the server does not know. A GET under
 * an unknown name is therefore refused only if it {@linkplain #sent comes from a browser}.
 */
public final class Browsers {
  private static final Pattern ORIGIN =
      Pattern.compile("[a-z][a-z0-9+.-]*://([a-z0-9_.-]+|\\[[0-9a-f:.]+])(:[0-9]{1,5})?");

  private static final int QUOTED_CHARS_MAX = 260;

  private Browsers() {}

  /**
   * Whether a browser has sent a request. On plain HTTP, it sends no Sec-Fetch headers. A script
   * can replace the values of User-Agent and Accept-Language, but cannot remove the latter.
   *
   * @param header returns the value of a header, given its name in lower case
   */
  public static boolean sent(Function<String, @Nullable String> header) {
    if (header.apply("sec-fetch-site") != null) {
      return true;
    }
    // Only the fetch of Node.js sends this header alone. A page's script cannot add it.
    if (header.apply("sec-fetch-mode") != null) {
      return false;
    }
    // Health checkers that imitate a browser call themselves "Mozilla/5.0 (compatible; NAME)".
    var agent = header.apply("user-agent");
    return header.apply("accept-language") != null
        || (agent != null && agent.startsWith("Mozilla/") && !agent.contains("compatible"));
  }

  /** Whether the value of an Origin header names a page that the browser's own machine serves. */
  public static boolean isLoopbackOrigin(String origin) {
    var parts = ORIGIN.matcher(origin.toLowerCase(Locale.ROOT));
    return parts.matches()
        && (Hosts.isLoopback(parts.group(1)) || parts.group(1).endsWith(".localhost"));
  }

  /** Returns a header's value in a form that a message or a log line can quote. */
  public static String quotable(String value) {
    return value.substring(0, Math.min(value.length(), QUOTED_CHARS_MAX)).replaceAll("[^!-~]", "?");
  }
}
