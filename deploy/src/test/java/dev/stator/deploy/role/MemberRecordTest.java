package dev.stator.deploy.role;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.deploy.role.check.MemberRecord;
import dev.stator.deploy.settings.Environment;
import dev.stator.testing.Checkout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class MemberRecordTest extends RoleFixture {
  private static final String MEMBERS =
      "control-plane --data d --members c1=127.0.0.1:7101:7100,c2=127.0.0.1:7111:7110,c3=127.0.0.1:7121:7120";
  private static final String SERVER =
      "server --data d --az A --host 127.0.0.1 --join 127.0.0.1,127.0.0.1:7110,127.0.0.1:7120";

  @ParameterizedTest
  @ValueSource(strings = {MEMBERS, SERVER})
  void anEmptyDirectoryNeedsADecision(String command) throws IOException {
    variables.put("STATOR_MEMBER_RECORD", "record");
    assertEquals(0, check(command).exitCode());

    write("record", "");
    check(command).assertMessage(1, "Mount the data disk");
    for (String flag : List.of(" --rejoin", " --await-restore")) {
      assertEquals(0, check(command + flag).exitCode(), flag);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {MEMBERS, SERVER})
  void eachDataDirectoryHasARecordByDefault(String command) throws IOException {
    var data = directory.resolve(command.equals(SERVER) ? "d/control-plane" : "d");
    var record = MemberRecord.byDefault(new Environment(variables, directory), data);
    record.writeOnceUsed(CompletableFuture.completedFuture(null));
    assertTrue(record.file().startsWith(path("home/.local/state/stator")));

    check(command).assertMessage(1, "delete " + record.file());
    check(command + " --auto-rejoin").assertMessage(0, "forms no new cluster");
    check(command + " --auto-rejoin --member-record " + record.file()).assertMessage(1, "Mount");
    assertEquals(0, check(command.replace("--data d", "--data other")).exitCode());
    check(command.replace("--data d", "--data home")).assertMessage(0, "Set --member-record");

    variables.put("XDG_STATE_HOME", path("state"));
    assertEquals(0, check(command).exitCode());
    variables.remove("XDG_STATE_HOME");
    variables.put("STATOR_PARENT_COMMAND", "cluster");
    assertEquals(0, check(command).exitCode());
  }

  @Test
  void onlyAMemberThatCouldFormAClusterIsRefused() throws IOException {
    variables.put("STATOR_MEMBER_RECORD", "record");
    write("record", "");
    assertEquals(0, check("control-plane --data d --id c4 --join 127.0.0.1:7110").exitCode());
    assertEquals(0, check(SERVER + " --id c4").exitCode());
    assertEquals(0, check(SERVER + " --internal-port 7130").exitCode());

    write("d/member", "member=c1\nstarted=false\n");
    check("control-plane --data d").assertMessage(1, "Mount the data disk");
    for (String used :
        List.of("started=true", "started=false\njoins=true", "started=false\ngeneration=7")) {
      write("d/member", "member=c1\n" + used + "\n");
      assertEquals(0, check("control-plane --data d").exitCode(), used);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {MEMBERS, SERVER})
  void aRecordInTheDataDirectoryIsRefused(String command) throws IOException {
    check(command + " --member-record d/record").assertMessage(2, "outside --data");
    var disk = Files.createDirectory(directory.resolve("disk"));
    Files.createSymbolicLink(directory.resolve("d"), disk);
    Files.createSymbolicLink(directory.resolve("link"), disk);
    for (String file : List.of("d/record", "disk/record", "link/new/record")) {
      check(command + " --member-record " + file).assertMessage(2, "outside --data");
    }
    assertEquals(0, check(command + " --member-record disk2/record").exitCode());
  }

  @Test
  void theRecordIsWrittenOnceTheDirectoryIsUsed() throws IOException {
    var record = new MemberRecord(directory.resolve("machine/record"), directory.resolve("d"));
    var opened = new CompletableFuture<Void>();
    record.writeOnceUsed(opened);
    assertFalse(Files.exists(record.file()));
    opened.complete(null);
    Files.delete(record.file());

    write("d/member", "started=true\n");
    record.writeOnceUsed(new CompletableFuture<Void>());
    assertTrue(Files.exists(record.file()));
  }

  @ParameterizedTest
  @ValueSource(strings = {"server", "control-plane"})
  void theUnitKeepsTheRecordInAWritableDirectoryOutsideTheDataDisk(String role) throws IOException {
    String unit =
        Files.readString(Checkout.ROOT.resolve("deploy/systemd/stator-" + role + ".service"));
    var variable = Pattern.compile("(?m)^Environment=(\\w+)=(.+)$").matcher(unit);
    assertTrue(variable.find());
    variables.put(variable.group(1), variable.group(2));

    var file = Path.of(check(role.equals("server") ? SERVER : MEMBERS).value("member-record"));

    assertFalse(file.startsWith("/var/lib/stator"));
    var state = Path.of("/var/lib").relativize(file.getParent());
    assertTrue(Pattern.compile("(?m)^StateDirectory=.* " + state + "$").matcher(unit).find());
  }
}
