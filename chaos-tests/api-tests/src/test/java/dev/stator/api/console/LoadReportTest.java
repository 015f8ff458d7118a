package dev.stator.api.console;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.microsoft.playwright.options.AriaRole;
import dev.stator.api.packaging.Guide;
import dev.stator.testing.Checkout;
import dev.stator.testing.TestProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs load tests as a user does, and opens their reports. */
@InBrowser
@Timeout(value = 10, unit = TimeUnit.MINUTES)
class LoadReportTest {
  private static final String MARKUP = "<img src=x onerror=alert(1)>";
  private static final Duration TIMEOUT = Duration.ofMinutes(4);

  @TempDir Path directory;

  private TestProcess.Result run(String script) {
    var command = TestProcess.command(List.of("bash", "-c", script)).directory(directory.toFile());
    command.environment().put("PATH", Checkout.LAUNCHER.getParent() + ":" + System.getenv("PATH"));
    try (var process = TestProcess.start(command)) {
      var result = process.awaitExit(TIMEOUT);
      System.out.println(result.output());
      return result;
    }
  }

  private void open(ConsolePage console, String file, String screenshot) {
    console.page().navigate(directory.resolve(file).toUri().toString());
    console.checkAccessibility();
    console.screenshot(screenshot);
  }

  @Test
  void theTutorialFindsAndFixesAHotIndexKey(ConsolePage console) throws IOException {
    Files.createSymbolicLink(directory.resolve("deploy"), Checkout.ROOT.resolve("deploy"));
    var exitCodes = new ArrayList<Integer>();
    for (var example : Guide.examples(Checkout.ROOT.resolve("docs/start/hot-partition.md"))) {
      var result = run(example.code());
      assertTrue(example.matches(result.output()), result.output());
      exitCodes.add(result.exitCode());
    }
    assertEquals(List.of(1, 0, 0), exitCodes);

    String answer =
        "place-order is throttled on index ByStatus of table Shop, key GSI1PK = \"OPEN\"";
    var page = console.page();
    open(console, "before.html", "load-report");
    assertThat(console.heading(answer)).isInViewport();
    assertThat(page.getByText("Monthly cost on demand")).isInViewport();
    assertThat(console.row("index ByStatus of table Shop")).hasCount(2);
    assertThat(page.getByRole(AriaRole.IMG)).hasCount(3);

    open(console, "change.html", "load-comparison");
    assertThat(console.heading(answer)).isInViewport();
    assertThat(console.heading("No request was throttled")).isInViewport();
  }

  @Test
  void anExperimentThatCannotSendItsLoadFails(ConsolePage console) throws IOException {
    Files.writeString(
        directory.resolve("peak.yaml"),
        """
        name: %s
        cluster:
          single-node: true
          settings: {capacity.enforce: true, capacity.partition-write-units: 20}
        load:
          bench: put --rate 1000 --conns 2 --seconds 3
        """
            .formatted(MARKUP));

    assertEquals(1, run("stator experiment run peak.yaml --output out").exitCode());
    var shown = run("stator results show out/results.json");
    assertEquals(1, shown.exitCode());
    assertTrue(shown.output().contains("of 3,000 offered operations were sent"), shown.output());

    open(console, "out/report.html", "experiment-report");
    assertThat(console.page().locator("h1")).hasText(MARKUP + " FAILED");
    assertThat(console.row("at least 90%")).containsText("MISSED");
    assertThat(console.page().locator("path[data-series=offered]")).hasCount(1);
  }

  @Test
  void theReportHasTheConsolesColours() throws IOException {
    String theme = Files.readString(Checkout.ROOT.resolve("router/console/src/theme.css"));
    String report =
        Files.readString(
            Checkout.ROOT.resolve(
                "client/src/main/resources/dev/stator/client/experiment/result/report/report.css"));
    var colours =
        Pattern.compile("(--[\\w-]+): light-dark\\((#\\w+), (#\\w+)\\)")
            .matcher(report)
            .results()
            .toList();

    assertFalse(colours.isEmpty());
    for (var colour : colours) {
      assertTrue(theme.contains(colour.group(1) + ": " + colour.group(2)), colour.group());
      assertTrue(theme.contains(colour.group(1) + ": " + colour.group(3)), colour.group());
    }
  }
}
