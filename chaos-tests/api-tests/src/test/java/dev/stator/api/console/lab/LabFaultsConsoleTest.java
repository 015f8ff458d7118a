package dev.stator.api.console.lab;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.microsoft.playwright.options.AriaRole;
import com.microsoft.playwright.options.RequestOptions;
import dev.stator.api.console.ConsolePage;
import dev.stator.api.console.InBrowser;
import dev.stator.testing.Await;
import dev.stator.testing.Soak;
import dev.stator.testing.TestProcess;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Properties;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@InBrowser
@Soak
class LabFaultsConsoleTest {
  @TempDir Path folder;

  @Test
  void aSecureClusterLosesNoWriteInFailovers(ConsolePage console) throws IOException {
    try (var _ = start(console, "--lab", "--secure", "--control-planes=3")) {
      var lab = LabPage.open(console);
      signIn(console);
      console.field("Requests per second").fill("100");
      lab.startLoad("Uniform");
      assertThat(console.button("Simulate")).hasCount(0);

      String leader = lab.loadLeader();
      lab.confirm("Kill " + leader, "Kill");
      assertThat(lab.timeline()).containsText("replaced " + leader + " as leader of partition");
      awaitMoreWrites(lab);
      console.button("Pause " + (leader.equals("n1") ? "n2" : "n1")).click();
      assertThat(console.dialog()).containsText("A majority will be lost");
      console.screenshot("lab-majority-warning");
      console.button("Cancel").click();
      console.button("Start " + leader).click();
      assertThat(lab.timeline()).containsText(leader + " is ready");
      assertThat(lab.process(leader)).containsText("Running");

      int number = Integer.parseInt(lab.loadLeader().substring(1));
      String zone = "zone " + "ABC".charAt(number - 1);
      lab.confirm("Pause " + zone, "Pause");
      assertThat(lab.timeline()).containsText("Paused " + zone + ": c" + number + ", n" + number);
      assertThat(lab.timeline()).containsText("Writes resumed");
      awaitMoreWrites(lab);
      console.screenshot("lab-zone-paused");
      console.checkAccessibility();
      console.button("Resume " + zone).click();
      for (String name : List.of("c" + number, "n" + number, "r1", "r2")) {
        assertThat(lab.process(name)).containsText("Running");
      }

      lab.confirm("Restart n3", "Restart");
      assertThat(lab.process("n3")).not().containsText("Running");
      assertThat(lab.process("n3")).containsText("Running");
      awaitMoreWrites(lab);
      lab.stopLoad();

      assertEquals(0, lab.count("Lost"));
      assertEquals(lab.count("Acknowledged writes"), lab.count("Verified"));
      assertThat(console.page().getByText("Unexpected writes")).hasCount(0);
      System.out.println(lab.timeline().innerText());
    }
  }

  @Test
  void aLeaderWithAStalledDiskOrACutLinkIsReplaced(ConsolePage console) {
    try (var _ = start(console, "--lab")) {
      var lab = LabPage.open(console);
      console.field("Requests per second").fill("100");
      lab.startLoad("Uniform");
      for (String problem : List.of("Stalled disk", "Cut link")) {
        String leader = lab.loadLeader();
        console.field("Problem").selectOption(problem);
        console.field("Server or zone").selectOption(leader);
        console.button("Simulate").click();
        assertThat(lab.process(leader)).containsText(problem);
        assertThat(lab.process(leader)).not().containsText("Load leader");
        awaitMoreWrites(lab);
        console.checkAccessibility();
        console.page().locator("button[aria-label^='End ']").click();
        assertThat(lab.process(leader)).not().containsText(problem);
      }
      lab.stopLoad();
      assertEquals(0, lab.count("Lost"));
    }
  }

  @Test
  void anAddedNodeReturnsAndTheLimitsEndAfterAnInterruptedLoad(ConsolePage console) {
    String[] flags = {
      "--routers=1",
      "--balancer",
      "--set=balancer.split-after=2s",
      "--set=balancer.settle-time=2s",
      "--set=balancer.cooldown=2s",
      "--set=balancer.disk-full-percent=100"
    };
    try (var cluster =
        start(
            console, Stream.concat(Stream.of(flags), Stream.of("--lab")).toArray(String[]::new))) {
      var lab = LabPage.open(console);
      assertThat(lab.process("n1")).containsText("Running");
      console.screenshot("lab-empty");
      lab.confirm("Start experiment: Split a hot partition", "Start load");
      lab.awaitWrites();
      lab.confirm("Add node to zone C", "Add node");
      assertThat(lab.process("n4")).containsText("Running");
      assertThat(console.page().getByText(Pattern.compile("is in \\d+ partitions"))).isVisible();
      assertThat(lab.timeline()).containsText("Finished: split");
      assertThat(lab.process("n4")).containsText(Pattern.compile("[1-9]\\d* replica"));
      assertTrue(lab.count("Throttled") > 0);
      assertTrue(enforcesCapacity());
      assertThat(console.page().getByText(Pattern.compile("splits? and .* in this period")))
          .isVisible();
      console.screenshot("lab-split");
      lab.confirm("Pause n1", "Pause");
      assertThat(lab.process("n1")).containsText("Paused");
      var servers = servers(cluster, "n1").getFirst().parent().orElseThrow().descendants().toList();
      cluster.terminate();
      cluster.awaitExit(Await.TIMEOUT);
      assertEquals(List.of(), servers.stream().filter(ProcessHandle::isAlive).toList());
    }

    console.page().navigate("about:blank");
    try (var cluster = start(console, flags)) {
      assertEquals(1, servers(cluster, "n4").size());
      Await.until("the limits are restored", () -> !Files.exists(folder.resolve("lab-settings")));
      assertFalse(enforcesCapacity());
      LabPage.open(console);
      assertThat(console.page().getByText("This cluster has no lab")).isVisible();
      console.screenshot("lab-off");
      var refusal =
          console
              .page()
              .request()
              .post(
                  cluster.awaitOutput("Console +(\\S+)").group(1) + "console/api/lab/add-node",
                  RequestOptions.create()
                      .setHeader("X-Stator-Console", "1")
                      .setHeader("Content-Type", "application/json")
                      .setData("{\"zone\":\"A\"}"));
      assertTrue(refusal.text().contains("stator cluster start --lab"), refusal.text());
    }
  }

  @Test
  void theReadBackWaitsUntilAMajorityReturns(ConsolePage console) {
    try (var _ = start(console, "--lab")) {
      var lab = LabPage.open(console);
      console.field("Duration (seconds)").fill("1");
      console.button("Start load").click();
      lab.awaitEnd();
      console.field("Duration (seconds)").fill("300");
      lab.startLoad("Hot key");

      lab.confirm("Kill zone B", "Kill");
      assertThat(lab.process("r2")).containsText("Killed");
      awaitMoreWrites(lab);
      lab.confirm("Pause c1", "Pause anyway");
      assertThat(lab.process("c1")).containsText("Paused");
      lab.confirm("Pause zone C", "Pause anyway");
      assertThat(lab.figure("Failed or unknown")).not().hasText("0");
      console.button("Stop load").click();
      assertThat(console.button("Skip read-back")).isVisible();
      console.screenshot("lab-outage");
      console.button("Resume zone C").click();
      lab.awaitEnd();

      assertEquals(0, lab.count("Lost"));
      assertEquals(lab.count("Acknowledged writes"), lab.count("Verified"));
      assertThat(console.page().getByText("Unexpected writes")).hasCount(0);
      console.button("Start load").click();
      assertThat(console.page().getByText("needs the control plane")).isVisible();
      System.out.println(lab.timeline().innerText());
    }
  }

  private TestProcess start(ConsolePage console, String... flags) {
    var common = Stream.of("cluster", "start", "--port=0", "--dir=" + folder);
    var cluster =
        TestProcess.start(
            TestProcess.stator(Stream.concat(common, Stream.of(flags)).toArray(String[]::new)));
    console.useEndpoint(URI.create(cluster.awaitOutput("(?s)Console +(\\S+).*Ctrl-C").group(1)));
    return cluster;
  }

  private void signIn(ConsolePage console) throws IOException {
    var credentials = new Properties();
    try (var in = Files.newInputStream(folder.resolve("security/admin/credentials"))) {
      credentials.load(in);
    }
    console.field("Access key ID").fill(credentials.getProperty("aws_access_key_id"));
    console.field("Secret access key").fill(credentials.getProperty("aws_secret_access_key"));
    console.role(AriaRole.BUTTON, "Sign in").click();
  }

  private static void awaitMoreWrites(LabPage lab) {
    long target = lab.count("Acknowledged writes") + 200;
    Await.until("writes are acknowledged", () -> lab.count("Acknowledged writes") >= target);
  }

  private boolean enforcesCapacity() {
    var settings = TestProcess.run(TestProcess.stator("cluster", "settings", "--dir=" + folder));
    assertEquals(0, settings.exitCode(), settings.output());
    return Pattern.compile("capacity\\.enforce +true").matcher(settings.output()).find();
  }

  /** Returns the running processes from the banner whose names match a regular expression. */
  private static List<ProcessHandle> servers(TestProcess cluster, String names) {
    return Pattern.compile("(?m)^  (?:" + names + ") .* pid (\\d+)")
        .matcher(cluster.output())
        .results()
        .flatMap(line -> ProcessHandle.of(Long.parseLong(line.group(1))).stream())
        .toList();
  }
}
