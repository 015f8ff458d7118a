package dev.stator.deploy.role;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.deploy.settings.Environment;
import dev.stator.deploy.settings.Settings;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import org.junit.jupiter.api.Test;

class ServerSettingsTest extends RoleFixture {
  private static final String JOIN = "127.0.0.1,127.0.0.1:7110,127.0.0.1:7120";
  private static final String SERVER = "server --az A --join " + JOIN;
  private static final String MEMBERS =
      "c1=127.0.0.1:7101:7100,c2=127.0.0.1:7111:7110,c3=127.0.0.1:7121:7120";

  @Test
  void thePortsAreConsecutiveAndTheCheckCreatesNothing() {
    var result = check(SERVER + " --internal-port 7110");

    assertEquals(
        List.of("7111", "7112", "7113", "7114"),
        List.of("member-raft-port", "metrics-port", "service-port", "raft-port").stream()
            .map(result::value)
            .toList());
    assertFalse(Files.exists(directory.resolve("server")));
    check(SERVER + " --port 7104").assertMessage(1, "--port and --raft-port are both 7104");
  }

  @Test
  void theDataOfSeparateRolesKeepsItsPortsAndNeedsItsMembers() throws IOException {
    write("server/storage-node/identity", "cluster-id=x\nservice-port=7200\nraft-port=7201\n");
    write("server/control-plane/member", "member=c1\nstarted=true\n");

    check(SERVER).assertMessage(2, "Add the --members that it was started with");
    assertEquals("7200", check(SERVER + " --members " + MEMBERS).value("service-port"));
    check(SERVER + " --data server/storage-node").assertMessage(1, "of a single role");
    check(SERVER + " --internal-port 7130").assertMessage(2, "does not list this server");
  }

  @Test
  void anEmptyServerNeverStartsAControlPlaneAlone() {
    for (String flags :
        List.of(
            "127.0.0.1",
            "127.0.0.1 --id c9",
            "127.0.0.1,127.0.0.1:7110",
            JOIN + ",127.0.0.1:7130",
            JOIN + " --members c1=127.0.0.1:7101:7100")) {
      check("server --az A --join " + flags).assertMessage(2, "needs three servers");
    }
  }

  @Test
  void rejectsInvalidAddresses() {
    check("server --az A").assertMessage(2, "--join is missing");
    check(SERVER + ",127.0.0.1:7100").assertMessage(2, "different servers");
    check(SERVER + " --host 0.0.0.0").assertMessage(2, "add --bind 0.0.0.0");
    check(SERVER + " --internal-port 65533").assertMessage(2, "a port from 1 to 65531");
    check(SERVER + " --security-dir " + directory).assertMessage(1, "subdirectory control-plane");
  }

  @Test
  void theOrderOfTheListDoesNotMatter() throws IOException {
    var expected =
        new MemberPlan(
            "c-db1",
            "c-db1=db1:7101:7100,c-db2=db2:7101:7100,c-db3=db3:7101:7100",
            List.of(),
            false);

    assertEquals(expected, plan("--join db1,db2,db3"));
    assertEquals(expected, plan("--join db3,db1:7100,db2"));
    assertNull(plan("--join db2,db3,[fd00::4]"));
  }

  @Test
  void aMemberThatHasRunKeepsItsGroup() throws IOException {
    var first = plan("--join db1,db2,db3");
    first.storeIn(new ServerDirectory(directory));
    write("control-plane/member", "member=c-db1\nstarted=true\n");

    assertEquals(first, plan("--join db1,db4"));
  }

  @Test
  void aServerWithANodesDataOrANewIdFormsNoCluster() throws IOException {
    assertEquals(
        new MemberPlan("c4", "", List.of("db2:7100", "db3:7100"), false),
        plan("--join db1,db2,db3 --id c4"));

    write("storage-node/identity", "cluster-id=x\n");
    assertTrue(plan("--join db1,db2,db3").awaitsRestore());
  }

  @Test
  void theHelpBeginsWithTheCommonOptions() {
    var flags =
        run("server --help")
            .out()
            .lines()
            .filter(line -> line.matches(" {6}--.*"))
            .map(line -> line.strip().replaceFirst("[= ].*", ""));

    assertEquals(
        List.of("--join", "--host", "--az", "--data", "--security-dir", "--object-store"),
        flags.limit(6).toList());
  }

  private MemberPlan plan(String flags) throws IOException {
    var environment = new Environment(variables, directory);
    var settings =
        Settings.read(
            new ServerRole(environment).schema(), List.of(flags.split(" ")), environment, _ -> {});
    return MemberPlan.of(settings, "db1:7100", new ServerDirectory(directory));
  }
}
