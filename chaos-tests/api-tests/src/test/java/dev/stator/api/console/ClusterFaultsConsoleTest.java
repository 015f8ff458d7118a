package dev.stator.api.console;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;

import com.microsoft.playwright.Locator;
import com.microsoft.playwright.assertions.LocatorAssertions;
import com.microsoft.playwright.options.AriaRole;
import com.microsoft.playwright.options.RequestOptions;
import dev.stator.client.support.cluster.ClusterSpec;
import dev.stator.client.support.cluster.ThrowawayCluster;
import dev.stator.model.cluster.PartitionRecord;
import dev.stator.testing.Await;
import dev.stator.testing.Soak;
import java.net.URI;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The cluster pages during moves and failures. Of the four nodes, n1 and n4 share a zone. */
@InBrowser
@Soak
class ClusterFaultsConsoleTest {
  @Test
  void movesDrainsAndShowsFailures(ConsolePage console) {
    try (var cluster = ThrowawayCluster.start(new ClusterSpec(1, 4, 1, null))) {
      console.useEndpoint(URI.create("http://" + cluster.endpoints().getFirst()));
      long partition = partitionsOn(cluster, "n1").getFirst().partitionId();
      transferAndMove(console, cluster, partition);
      drainAndUndo(console, cluster);
      killNodes(console, cluster);
      killControlPlane(console, cluster, partition);
      drainOfAZoneNeedsConfirmation(console);
    }
  }

  private static List<PartitionRecord> partitionsOn(ThrowawayCluster cluster, String node) {
    return cluster.admin().image().partitions().values().stream()
        .filter(partition -> partition.replicas().contains(node))
        .toList();
  }

  private static void finishJob(ConsolePage console, String submitLabel) {
    console
        .dialog()
        .getByRole(
            AriaRole.BUTTON, new Locator.GetByRoleOptions().setName(submitLabel).setExact(true))
        .click();
    assertThat(console.dialog()).containsText("The job is done");
    console.button("Close").click();
  }

  private static void transferAndMove(
      ConsolePage console, ThrowawayCluster cluster, long partition) {
    console.open("#/cluster/partitions/" + partition);
    assertThat(console.page().getByText("Healthy")).isVisible();
    console.button("Transfer leadership").click();
    String leader = console.field("New leader").inputValue();
    finishJob(console, "Transfer");
    assertThat(console.row(leader).first()).containsText("Leader");

    console.button("Move replica").click();
    console.field("From node").selectOption("n1");
    assertThat(console.field("To node")).hasValue("n4");
    console.screenshot("cluster-move");
    finishJob(console, "Move");
    assertThat(console.role(AriaRole.TABLE, "Replicas")).containsText("n4");
    Await.until(
        "the replica has left n1",
        () ->
            partitionsOn(cluster, "n1").stream()
                .noneMatch(each -> each.partitionId() == partition));
  }

  private static void drainAndUndo(ConsolePage console, ThrowawayCluster cluster) {
    console.open("#/cluster/nodes");
    var node = console.role(AriaRole.GROUP, "Node n4");
    console.button("Drain n4").click();
    finishJob(console, "Drain");
    assertThat(node).containsText("Drained");
    Await.until("n4 is empty", () -> partitionsOn(cluster, "n4").isEmpty());

    console.button("Undo drain n4").click();
    finishJob(console, "Undo drain");
    assertThat(node).not().containsText("Drained");

    console.open("#/cluster/jobs");
    assertThat(console.row("Drain n4").first()).containsText("Done");
    console.checkAccessibility();
    console.screenshot("cluster-jobs");
  }

  private static void drainOfAZoneNeedsConfirmation(ConsolePage console) {
    console.open("#/cluster/nodes");
    console.button("Drain n3").click();
    var drain =
        console
            .dialog()
            .getByRole(
                AriaRole.BUTTON, new Locator.GetByRoleOptions().setName("Drain").setExact(true));
    drain.click();
    assertThat(console.dialog()).containsText("Without n3, the loss of zone A would stop");
    assertThat(drain).isDisabled();
    console.checkAccessibility();
    console.screenshot("cluster-zone-risk");
    console.field("Continue anyway").check();
    finishJob(console, "Drain");
    var page = console.open("#/");
    assertThat(page.getByText("The loss of this zone stops"))
        .isVisible(
            new LocatorAssertions.IsVisibleOptions().setTimeout((double) Await.TIMEOUT.toMillis()));
  }

  private static void killNodes(ConsolePage console, ThrowawayCluster cluster) {
    cluster.process("n2").kill();
    console.open("#/cluster/nodes");
    assertThat(console.role(AriaRole.GROUP, "Node n2")).containsText("Down");
    console.screenshot("cluster-node-down");
    var page = console.page();
    var request = RequestOptions.create().setHeader("X-Stator-Console", "1").setData(Map.of());
    String url = URI.create(page.url()).resolve("/console/api/cluster/summary").toString();
    Await.until(
        "the summary names n2",
        () -> page.request().post(url, request).text().contains("n2: No response"));

    cluster.process("n3").kill();
    console.open("#/cluster/partitions?problems=1");
    assertThat(console.row("No majority").first()).containsText("Offline on n2");
    console.checkAccessibility();
    console.screenshot("cluster-partitions-down");
    cluster.process("n2").start();
    cluster.process("n3").start();
    assertThat(page.getByText("No partition matches")).isVisible();
  }

  private static void killControlPlane(
      ConsolePage console, ThrowawayCluster cluster, long partition) {
    cluster.process("c1").kill();
    var page = console.open("#/cluster/nodes");
    assertThat(page.getByText("The control plane has no leader")).isVisible();
    assertThat(console.role(AriaRole.GROUP, "Node n1")).containsText("Unknown");
    assertThat(console.row(cluster.process("c1").serviceAddress())).containsText("Unreachable");
    console.screenshot("cluster-control-plane-down");
    console.open("#/cluster/partitions/" + partition);
    assertThat(console.role(AriaRole.TABLE, "Replicas")).containsText("n1");
    assertThat(console.button("Split")).isDisabled();

    cluster.process("c1").start();
    assertThat(page.getByText("Healthy")).isVisible();
  }
}
