package dev.stator.api.console;

import com.microsoft.playwright.Browser;
import com.microsoft.playwright.BrowserContext;
import com.microsoft.playwright.BrowserType;
import com.microsoft.playwright.Playwright;
import com.microsoft.playwright.assertions.PlaywrightAssertions;
import com.microsoft.playwright.options.ColorScheme;
import com.microsoft.playwright.options.ReducedMotion;
import dev.stator.testing.Prerequisites;
import java.util.List;
import java.util.Map;

/**
 * The installed Chromium, headless and limited to loopback. Playwright never downloads a browser.
 * Only the thread that runs the tests may use it.
 */
final class Chromium implements AutoCloseable {
  /** Ends an action or assertion that will never succeed. It asserts nothing about speed. */
  private static final double TIMEOUT_MILLIS =
      1000.0 * Integer.getInteger("stator.test.console.timeoutSeconds", 60);

  private static final List<String> FLAGS =
      List.of(
          // This rule also covers IP addresses in URLs.
          "--host-resolver-rules=MAP rebound.test 127.0.0.1, MAP listed.test 127.0.0.1, MAP * ~NOTFOUND, EXCLUDE 127.0.0.1, EXCLUDE localhost",
          "--no-proxy-server",
          "--disable-background-networking",
          "--disable-component-update",
          "--disable-domain-reliability",
          "--disable-sync",
          "--no-pings",
          "--disable-gpu");

  private final Playwright playwright;
  private final Browser browser;

  private Chromium(Playwright playwright, Browser browser) {
    this.playwright = playwright;
    this.browser = browser;
  }

  static Chromium launch() {
    var options =
        new BrowserType.LaunchOptions()
            .setExecutablePath(Prerequisites.program("chromium"))
            .setArgs(FLAGS);
    PlaywrightAssertions.setDefaultAssertionTimeout(TIMEOUT_MILLIS);
    var playwright =
        Playwright.create(
            new Playwright.CreateOptions().setEnv(Map.of("PLAYWRIGHT_SKIP_BROWSER_DOWNLOAD", "1")));
    try {
      return new Chromium(playwright, playwright.chromium().launch(options));
    } catch (RuntimeException e) {
      playwright.close();
      throw e;
    }
  }

  /** Returns a new profile with a fixed window size, locale and time zone, and a clipboard. */
  BrowserContext newContext() {
    var context =
        browser.newContext(
            new Browser.NewContextOptions()
                .setViewportSize(1360, 860)
                .setLocale("en-US")
                .setTimezoneId("UTC")
                .setColorScheme(ColorScheme.LIGHT)
                .setReducedMotion(ReducedMotion.REDUCE)
                .setPermissions(List.of("clipboard-read", "clipboard-write"))
                .setIgnoreHTTPSErrors(true)); // each secure test cluster has its own CA
    context.setDefaultTimeout(TIMEOUT_MILLIS);
    return context;
  }

  @Override
  public void close() {
    try (playwright) {
      browser.close();
    }
  }
}
