package dev.stator.api.console;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;

import com.microsoft.playwright.options.AriaRole;
import dev.stator.api.harness.RawClient;
import dev.stator.testing.Await;
import dev.stator.testing.LocalStator;
import dev.stator.testing.Soak;
import dev.stator.testing.TestProcess;
import java.util.concurrent.Executors;
import java.util.function.IntFunction;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** The cluster pages under a load that the balancer considers hot. */
@InBrowser
@Soak
class BalancerConsoleTest {
  private static final String SETTINGS =
      "--set=balancer.split-write-units=1,balancer.split-after=1s,balancer.load-window=1s,"
          + "balancer.split-requires-gain=false,"
          + "balancer.settle-time=0s,balancer.paused=true,balancer.disk-full-percent=100";

  private volatile IntFunction<String> keys = _ -> "<b>hot</b>";
  private volatile boolean writing = true;

  @Test
  void showsPlansReasonsFindingsAndTheSuggestedKey(ConsolePage console) throws Exception {
    try (var stator = LocalStator.inMemory("--balancer", SETTINGS);
        var executor = Executors.newSingleThreadExecutor()) {
      var api = new RawClient(stator.endpoint());
      createTable(api);
      var load = executor.submit(() -> write(api));
      try {
        console.useEndpoint(stator.endpoint());
        showsTheHotKey(console);
        keys = Integer::toString;
        assertThat(console.role(AriaRole.TABLE, "Planned actions")).isVisible();
        splitsAtTheSuggestedKey(console);
        TestProcess.run(TestProcess.stator(api.commandLine("cluster", "balancer", "resume")));
        showsTheBalancersSplit(console);
      } finally {
        writing = false;
      }
      load.get();
    }
  }

  private static void showsTheHotKey(ConsolePage console) {
    console.open("#/cluster/balancer");
    assertThat(console.row("Key pk=\"<b>hot</b>\"")).isVisible();
    console.checkAccessibility();
    console.screenshot("cluster-balancer-finding");
  }

  private static void splitsAtTheSuggestedKey(ConsolePage console) {
    console.open("#/cluster/partitions");
    var hottest = console.role(AriaRole.TABLE, "Partitions").locator("tbody tr").first();
    assertThat(hottest).containsText("Orders");
    hottest.getByRole(AriaRole.LINK).first().click();
    assertThat(console.button("Copy the split key in hex")).isVisible();
    console.screenshot("cluster-partition");
    console.button("Split").click();
    assertThat(console.field("At the suggested key")).isChecked();
    console.screenshot("cluster-split");
    console.field("At the suggested key").press("Enter");
    assertThat(console.dialog()).containsText("The job is done");
    console.button("Close").click();
  }

  private static void showsTheBalancersSplit(ConsolePage console) {
    console.open("#/cluster/balancer");
    assertThat(console.row("Balancer (split heat)").first()).containsText("fewer partitions");
    console.screenshot("cluster-balancer");
    console.open("#/cluster/partitions");
    assertThat(console.row("Orders").nth(2)).containsText(Pattern.compile("0 / [1-9]"));
    console.screenshot("cluster-partitions");
  }

  private static void createTable(RawClient api) {
    api.call(
            "CreateTable",
            """
            {"TableName": "Orders", "BillingMode": "PAY_PER_REQUEST",
             "AttributeDefinitions": [{"AttributeName": "pk", "AttributeType": "S"}],
             "KeySchema": [{"AttributeName": "pk", "KeyType": "HASH"}]}
            """)
        .ok();
    Await.until(
        "the table is active",
        () -> api.call("DescribeTable", "{\"TableName\": \"Orders\"}").text().contains("ACTIVE"));
  }

  private void write(RawClient api) {
    for (int i = 0; writing; i++) {
      String item = "{\"pk\": {\"S\": \"" + keys.apply(i) + "\"}}";
      api.call("PutItem", "{\"TableName\": \"Orders\", \"Item\": " + item + "}").ok();
    }
  }
}
