package dev.stator.api.packaging;

import static dev.stator.api.packaging.Commands.assertContains;
import static java.util.stream.Collectors.joining;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.testing.Await;
import dev.stator.testing.Checkout;
import dev.stator.testing.Prerequisites;
import dev.stator.testing.Soak;
import dev.stator.testing.TestProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * Runs the commands of docs/operate/deploy/vms.md on machines with their own systemd and no Java.
 */
@Soak
@Isolated("its machines need all cores")
class VmGuideTest {
  private static final List<String> SERVERS = List.of("db1", "db2", "db3");

  private static final String NEXT_VERSION = "99.0.0";
  private static final int ITEMS = 30;

  /** With AOTMode=on, a process that cannot use the AOT cache does not start. */
  private static final String TEST_ENVIRONMENT =
      """
      echo 'STATOR_MEMORY=small
      STATOR_JAVA_OPTS=-XX:AOTMode=on -XX:TieredStopAtLevel=1' >>/etc/stator/environment
      """;

  @TempDir Path directory;
  private Packages packages;
  private Guide guide;
  private Machines machines;

  /** The lines of the guide that set up the administrator's shell, once they have been reached. */
  private String adminShell = "";

  @Test
  void theGuideLeadsToAClusterThatSurvivesTheLossOfAServer() throws IOException {
    Machines.requireSupport();
    Prerequisites.program("aws");
    packages = Packages.get();
    guide = new Guide(Checkout.ROOT.resolve("docs/operate/deploy/vms.md"));
    try (var started = new Machines(directory)) {
      machines = started;
      install();
      formCluster();
      followChecklist();
      upgradeAndRollBack();
      addAndRemoveServer();
      loseServer();
      uninstall();
    }
    assertEquals(List.of(), guide.unused(), "These commands of the guide were not run");
  }

  @Test
  void separateRolesSwitchToOneProcessAndBack() throws IOException {
    Machines.requireSupport();
    Prerequisites.program("aws");
    packages = Packages.get();
    var main = new Guide(Checkout.ROOT.resolve("docs/operate/deploy/vms.md"));
    var separate = new Guide(Checkout.ROOT.resolve("docs/operate/deploy/separate-roles.md"));
    try (var started = new Machines(directory)) {
      machines = started;
      guide = main;
      install();
      follow("Create the keys", Map.of());
      guide = separate;
      configureAndStart();
      guide = main;
      setUpAdminShell();
      admin("for each in db{1,2,3}:7{1,2,3}02; do stator health --ready --wait 5m $each; done");
      follow("Write and read", Map.of());
      guide = separate;
      follow("Switch to one process", Map.of(), "db1", "db2", "db3");
      assertContains(status("db2", "server"), "ActiveState=active");
      insert("db2", 0, ITEMS);
      follow("Switch back", Map.of(), "db1");
      assertContains(select("db1"), "Björk", artist(ITEMS - 1));
      admin("stator cluster verify");
    }
    assertEquals(List.of(), separate.unused(), "These commands of the guide were not run");
  }

  private void install() throws IOException {
    for (String name : List.of("admin", "db1", "db2", "db3")) {
      machines.boot(name);
      machines.upload(name, packages.deb());
      assertContains(
          follow("Install the package", packageFile(packages.deb()), name),
          "stator " + Packages.projectVersion());
    }
    assertEquals("", machines.run("db1", "command -v java || true; ls /usr/lib/jvm"));
    assertContains(status("db1", "server"), "UnitFileState=disabled", "ActiveState=inactive");

    machines.run("db1", "systemctl start stator-server");
    Await.until("the server exits", () -> !status("db1", "server").contains("SubState=running"));
    assertContains(status("db1", "server"), "ExecMainStatus=2", "SubState=failed", "NRestarts=0");
  }

  private void configureAndStart() throws IOException {
    for (int i = 1; i <= SERVERS.size(); i++) {
      var values = Map.of("HOST", "db" + i, "ID", "c" + i, "AZ", "ABC".substring(i - 1, i));
      follow("Configure", values, "db" + i);
      machines.run("db" + i, TEST_ENVIRONMENT);
    }
    follow("Start", Map.of(), "db1", "db2", "db3");
  }

  private void setUpAdminShell() {
    adminShell =
        guide.section("Start").getLast().script().lines().limit(3).collect(joining("\n", "", "\n"));
  }

  private void formCluster() throws IOException {
    follow("Create the keys", Map.of());
    configureAndStart();
    setUpAdminShell();
    assertContains(follow("Write and read", Map.of()), "Björk");
    assertContains(follow("Check the backups", Map.of(), "db1", "db2", "db3"), "Backed up 1 table");
    assertContains(
        machines.run("db1", "cd /proc/" + pid("db1", "server") + "; stat -c %U .; cat status"),
        "stator\nName:\tjava",
        "NoNewPrivs:\t1",
        "Seccomp:\t2");
    machines.run("db1", "ls /var/lib/stator-machine/member");
  }

  /** Warnings are expected, because the machines share a disk and have no time service. */
  private void followChecklist() throws IOException {
    for (var example : Guide.examples(Checkout.ROOT.resolve("docs/operate/checklist.md"))) {
      String output = admin(example.code().replace("db.example.com", "db1"));
      System.out.println(output);
      assertTrue(example.matches(output.replaceFirst("Warnings: \\d+", "Warnings: 0")), output);
    }
  }

  private void upgradeAndRollBack() throws IOException {
    Path next = nextRelease();
    machines.upload("db1", next);
    String pid = pid("db1", "server");
    assertContains(follow("Upgrade", packageFile(next), "db1"), "keep their version");
    assertEquals(pid, pid("db1", "server"));
    String maps = machines.run("db1", "grep /opt/stator /proc/" + pid + "/maps");
    assertContains(maps, "stator.aot", "lib/native/librocksdbjni");
    assertFalse(maps.contains("(deleted)"), maps);
    assertContains(follow("Logs and limits", Map.of(), "db1"), "Started recording");

    assertContains(restart(), "version=\"" + NEXT_VERSION + "\"");
    follow("Roll back", packageFile(packages.deb()), "db1");
    assertEquals(
        "3\n", // current, the new copy and the copy in use; the first one is deleted
        machines.run("db1", "ls /opt/stator/releases | wc -l"));
    assertContains(restart(), "version=\"" + Packages.projectVersion() + "\"");
    follow("Finalize", Map.of());
  }

  private void addAndRemoveServer() throws IOException {
    machines.boot("db4");
    machines.upload("db4", packages.tarball());
    String tarball = packages.tarball().getFileName().toString();
    follow(
        "Install the tarball instead",
        Map.of("TARBALL", tarball, "VERSION", Packages.projectVersion()),
        "db4");
    machines.run("db4", TEST_ENVIRONMENT);
    var blocks = guide.section("Add a server");
    admin(blocks.getFirst().script());
    follow("Configure", Map.of("HOST", "db4", "AZ", "C"), "db4");
    machines.run("db4", blocks.getLast().script());
    assertContains(select("db4"), "Björk");
    assertContains(clusterStatus(), "db4:");

    follow("Remove a server", Map.of(), "db4");
    assertFalse(clusterStatus().contains("db4:"));
    // The unit is inactive or failed, depending on when the removed server exits.
    assertContains(status("db4", "server"), "UnitFileState=disabled", "\nMainPID=0");
    machines.kill("db4");
  }

  private void loseServer() throws IOException {
    insert("db1", 0, ITEMS);
    machines.kill("db1");
    insert("db2", ITEMS, 2 * ITEMS);
    String[] items = IntStream.range(0, 2 * ITEMS).mapToObj(this::artist).toArray(String[]::new);
    assertContains(select("db3"), items);

    machines.boot("db1");
    admin("stator health --ready --wait 2m db1:7102");
    assertContains(select("db1"), items);
    admin("stator cluster verify");
  }

  private void uninstall() throws IOException {
    follow("Uninstall", Map.of(), "db3");
    assertEquals(
        "", machines.run("db3", "pgrep -a -u stator || true; ls /opt 2>/dev/null || true"));
    machines.run(
        "db3",
        "ls /var/lib/stator/storage-node/identity /etc/stator/{server.conf,security/router/master.key}");
  }

  /** Runs a section's blocks on the admin machine or on the servers, as each block says. */
  private String follow(String section, Map<String, String> values, String... servers)
      throws IOException {
    var output = new StringBuilder();
    for (var block : guide.section(section)) {
      if (block.isForAdminOnly()) {
        output.append(admin(block.with(values)));
      } else {
        for (String server : servers) {
          output.append(machines.run(server, block.with(values)));
        }
      }
    }
    System.out.println("== " + section + "\n" + output);
    return output.toString();
  }

  private String admin(String script) throws IOException {
    return machines.run("admin", adminShell + script);
  }

  /** Restarts db1, and returns its build metric. */
  private String restart() throws IOException {
    follow("Restart", Map.of(), "db1");
    return admin(
        """
        cd stator-security/monitor
        curl -fsS --cacert ca.crt --cert tls.crt --key tls.key --connect-to ::db1: https://stator:7102/metrics | grep ^stator_build_info
        """);
  }

  private void insert(String router, int from, int to) throws IOException {
    String statements =
        IntStream.range(from, to)
            .mapToObj(i -> "INSERT INTO Music VALUE {'Artist': '" + artist(i) + "'};")
            .collect(joining("\n"));
    admin("stator sql --endpoint https://%s:8000 <<<\"%s\"".formatted(router, statements));
  }

  private String select(String router) throws IOException {
    return admin(
        "stator sql --endpoint https://%s:8000 --consistent -e 'SELECT * FROM Music'"
            .formatted(router));
  }

  private String artist(int number) {
    return "artist-%03d".formatted(number);
  }

  /** The command can exit with 1 while the balancer moves replicas. */
  private String clusterStatus() throws IOException {
    String output = admin("stator cluster status || true");
    assertContains(output, "db1:");
    return output;
  }

  private String status(String server, String role) throws IOException {
    return machines.run(server, "systemctl show stator-" + role);
  }

  private String pid(String server, String role) throws IOException {
    return machines.run(server, "systemctl show -P MainPID stator-" + role).strip();
  }

  private static Map<String, String> packageFile(Path file) {
    return Map.of("PACKAGE", file.getFileName().toString());
  }

  /** Packages the same build under a higher version. */
  private Path nextRelease() throws IOException {
    var next = new Packages(Files.createDirectory(directory.resolve("next")));
    Commands.run("cp", "-a", packages.tree(), next.tree());
    Files.writeString(next.tree().resolve("VERSION"), NEXT_VERSION + "\n");
    var command =
        TestProcess.command(
            List.of(
                Packages.SCRIPTS.resolve("make-deb").toString(),
                next.tree().toString(),
                next.directory().toString()));
    command.environment().put("DPKG_DEB_COMPRESSOR_TYPE", "none");
    Commands.run(command);
    return next.deb();
  }
}
