package dev.stator.api.console.security;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.microsoft.playwright.Locator;
import com.microsoft.playwright.options.AriaRole;
import dev.stator.api.authorization.Caller;
import dev.stator.api.authorization.User;
import dev.stator.api.console.ConsolePage;
import dev.stator.api.console.InBrowser;
import dev.stator.api.harness.RawAnswer;
import dev.stator.api.harness.RawClient;
import dev.stator.client.support.cluster.ClusterSpec;
import dev.stator.client.support.cluster.ThrowawayCluster;
import dev.stator.model.cluster.JobSpec;
import dev.stator.runtime.pki.SecurityChoice;
import dev.stator.testing.Await;
import dev.stator.testing.LocalStator;
import dev.stator.testing.Soak;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.http.apache5.Apache5HttpClient;

/** The pages for operators on a secure cluster that loses a node and its control plane's leader. */
@InBrowser
@Soak
class OperationsConsoleTest {
  private static final String MARKUP = "<img src=x onerror=alert(1)>";
  private static final String TABLE =
      """
      {"TableName": "Orders", "ProvisionedThroughput": {"ReadCapacityUnits": 20, "WriteCapacityUnits": 10},
       "KeySchema": [{"AttributeName": "pk", "KeyType": "HASH"}],
       "AttributeDefinitions": [{"AttributeName": "pk", "AttributeType": "S"}, {"AttributeName": "status", "AttributeType": "S"}],
       "GlobalSecondaryIndexes": [{"IndexName": "ByStatus", "Projection": {"ProjectionType": "ALL"},
         "KeySchema": [{"AttributeName": "status", "KeyType": "HASH"}],
         "ProvisionedThroughput": {"ReadCapacityUnits": 5, "WriteCapacityUnits": 5}}]}
      """;

  @Test
  void showsADeadNodeAndKeepsEventsThroughAFailover(ConsolePage console) throws IOException {
    try (var cluster =
        ThrowawayCluster.start(
            new ClusterSpec(3, 3, 1, null).withSecurity(SecurityChoice.GENERATED))) {
      var client = RawClient.of(cluster);
      assertEquals(200, client.call("CreateTable", TABLE).status());
      Await.until("the table takes writes", () -> put(client, 0).status() == 200);
      cluster.admin().settings().set("slow-requests.threshold", "0ms");
      signIn(console, cluster, client);
      tableMonitoring(console, client);
      deadNode(console, cluster);
      timeline(console, cluster);
      slowRequests(console, client);
      restrictedUser(console, cluster, client);
    }
  }

  private static RawAnswer put(RawClient client, int number) {
    return client.call(
        "PutItem",
        "{\"TableName\":\"Orders\",\"Item\":{\"pk\":{\"S\":\"%d%s\"},\"status\":{\"S\":\"paid\"}}}"
            .formatted(number, MARKUP));
  }

  private static void signIn(ConsolePage console, ThrowawayCluster cluster, RawClient client)
      throws IOException {
    var credentials = Objects.requireNonNull(cluster.securityDirectory()).adminCredentials();
    console.useEndpoint(client.endpoint()).open("#/tables/Orders/monitoring");
    signIn(console, credentials.accessKeyId(), credentials.secret());
  }

  private static void signIn(ConsolePage console, String accessKeyId, String secret) {
    console.field("Access key ID").fill(accessKeyId);
    console.field("Secret access key").fill(secret);
    console.button("Sign in").click();
  }

  private static void tableMonitoring(ConsolePage console, RawClient client) {
    for (int i = 1; i < 100; i++) {
      assertEquals(200, put(client, i).status());
      assertEquals(200, client.call("Scan", "{\"TableName\":\"Orders\",\"Limit\":5}").status());
    }
    assertEquals(
        400,
        client
            .call("GetItem", "{\"TableName\":\"Orders\",\"Key\":{\"x\":{\"S\":\"a\"}}}")
            .status());
    assertEquals(
        200,
        client
            .call("UpdateTable", "{\"TableName\":\"Orders\",\"DeletionProtectionEnabled\":true}")
            .status());
    assertThat(console.page().locator(".stats")).containsText("1 user error");
    assertThat(console.page().locator(".stats")).containsText("99 reads, 100 writes");
    assertThat(events(console)).containsText("deletion protection to on");
    review(console, "table-monitoring");
  }

  private static void slowRequests(ConsolePage console, RawClient client) {
    String requestId = Objects.requireNonNull(put(client, 100).header("x-amzn-RequestId"));
    var page = console.open("#/slow-requests");
    assertThat(console.row(requestId)).containsText("PutItem");
    review(console, "slow-requests");
    console.field("Request ID").fill(MARKUP);
    console.button("Search").click();
    assertThat(page.locator(".empty")).containsText(MARKUP);
    console.field("Request ID").fill(" " + requestId);
    console.button("Search").click();
    assertThat(console.role(AriaRole.TABLE, "Stages")).containsText("Raft");
    review(console, "slow-request");
  }

  private static void deadNode(ConsolePage console, ThrowawayCluster cluster) {
    var page = console.open("#/cluster/nodes/n2");
    assertThat(page.locator(".stats")).containsText("Heap");
    review(console, "node");
    cluster.process("n2").kill();
    assertThat(events(console)).containsText("Node n2 is down");
    assertThat(console.role(AriaRole.TABLE, "Replicas")).containsText("Offline");
    assertThat(page.locator(".key-values")).not().containsText("–");
    review(console, "node-down");
    console.open("#/cluster/nodes");
    assertThat(console.role(AriaRole.GROUP, "Node n1")).containsText("Uptime");
    console.screenshot("nodes");
    console.open(
        "#/cluster/nodes/" + URLEncoder.encode(MARKUP, StandardCharsets.UTF_8).replace("+", "%20"));
    assertThat(console.heading("Node " + MARKUP)).isVisible();
    assertThat(page.getByText("Node not found")).isVisible();
  }

  private static void timeline(ConsolePage console, ThrowawayCluster cluster) {
    var page = console.open("#/events");
    var elections = events(console).getByText("became the leader");
    assertThat(elections.first()).isVisible();
    int before = elections.count();
    Objects.requireNonNull(cluster.controlPlaneLeader()).kill();
    cluster.process("n2").start();
    assertThat(elections.nth(before)).isVisible();
    assertThat(events(console)).containsText("Node n2 restarted");
    long partition = cluster.admin().image().partitions().firstEntry().getValue().partitionId();
    cluster.admin().submit(new JobSpec.Transfer(partition, "n3"));
    for (String text :
        List.of(
            "Transferred the leadership",
            "Node n2 is down",
            "Node n2 is up again",
            "Created table Orders",
            "slow-requests.threshold")) {
      assertThat(events(console).getByText(text)).hasCount(1);
    }
    assertThat(page.locator("main")).not().containsText("onerror");
    review(console, "events");

    console.field("Only warnings and errors").check();
    assertThat(events(console)).not().containsText("Created table");
    console.field("Filter events").fill(MARKUP);
    assertThat(page.getByText("No event matches")).isVisible();
  }

  private static void restrictedUser(
      ConsolePage console, ThrowawayCluster cluster, RawClient client) throws IOException {
    var security = Objects.requireNonNull(cluster.securityDirectory());
    var key = security.adminCredentials();
    var trusted = LocalStator.trustManagers(security.caCertificate());
    try (var http = Apache5HttpClient.builder().tlsTrustManagersProvider(() -> trusted).build()) {
      var admin =
          new Caller(
              http, client.endpoint(), AwsBasicCredentials.create(key.accessKeyId(), key.secret()));
      var user = User.create(admin, "viewer");
      user.setPolicy(User.allow("stator:ViewStatus", "*"));
      console.page().context().clearCookies();
      console.page().navigate("about:blank");
      console.open("#/slow-requests");
      signIn(console, user.credentials().accessKeyId(), user.credentials().secretAccessKey());
    }
    assertThat(console.heading("Recent requests")).isVisible();
    assertThat(console.row("PutItem")).hasCount(0);
    console.open("#/events");
    assertThat(events(console)).containsText("Node n2 is down");
    assertThat(events(console)).not().containsText("Orders");
  }

  private static Locator events(ConsolePage console) {
    return console.role(AriaRole.LIST, "Events");
  }

  /** Checks the page's accessibility, and that it fits a phone's width. Saves screenshots. */
  private static void review(ConsolePage console, String name) {
    var page = console.page();
    console.screenshot(name);
    console.checkAccessibility();
    var size = page.viewportSize();
    page.setViewportSize(390, 800);
    console.screenshot(name + "-narrow");
    page.waitForFunction("() => document.documentElement.scrollWidth <= innerWidth");
    page.setViewportSize(size.width, size.height);
  }
}
