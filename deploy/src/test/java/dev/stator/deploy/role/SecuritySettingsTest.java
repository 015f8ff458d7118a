package dev.stator.deploy.role;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.stator.runtime.pki.SecuredData;
import dev.stator.runtime.pki.SecurityDirectory;
import dev.stator.runtime.security.ProcessRole;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The checks of the security settings that run before a server touches its data. */
class SecuritySettingsTest extends RoleFixture {
  private static final String ZONED_NODE = NODE + " --az A";

  private SecurityDirectory keys;

  @BeforeEach
  void createKeys() throws IOException {
    keys = SecurityDirectory.create(directory.resolve("home/keys"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"local", "control-plane", ZONED_NODE, ROUTER})
  void aSecureProcessListensAnywhereWithoutAWarning(String role) throws IOException {
    var result = check(role + " --host 0.0.0.0", "security_dir = ~/keys");
    assertEquals(path("home/keys"), result.value("security-dir"));
    assertEquals("", result.err());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "local",
        "control-plane",
        ZONED_NODE,
        ROUTER,
        "server --az A --join 127.0.0.1,127.0.0.2,127.0.0.3"
      })
  void anOpenProcessListensBeyondLoopbackOnlyWithInsecure(String role) {
    for (String address : List.of("0.0.0.0", "::", "192.0.2.1")) {
      check(role + " --bind " + address).assertMessage(1, "add --insecure");
    }
    check(role + " --bind 0.0.0.0 --insecure").assertMessage(0, "THIS PROCESS IS NOT SECURED");
    assertEquals("", check(role).err());
  }

  @Test
  void insecureIsIgnoredByASecureProcess() {
    check(ROUTER + " --insecure --security-dir home/keys/router")
        .assertMessage(0, "insecure is ignored");
    check("local --insecure --secure").assertMessage(0, "insecure is ignored");
    assertFalse(Files.exists(directory.resolve("stator-data")));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "local --data db",
        "control-plane --data db/role",
        ZONED_NODE + " --data db/role",
        ROUTER + " --data db/role"
      })
  void securedDataNeedsItsOwnKeys(String role) throws IOException {
    SecurityDirectory.create(directory.resolve("other"));
    Files.createDirectories(directory.resolve("db/control-plane"));
    Path data = directory.resolve("db/role");
    SecuredData.start(data, keys.open(ProcessRole.ROUTER), () -> Files.createDirectory(data));

    check(role).assertMessage(1, "belongs to a secure cluster");
    check(role + " --security-dir other").assertMessage(1, "another master key");
    check(role + " --security-dir absent").assertMessage(1, "does not exist");
    assertEquals("", check(role + " --security-dir home/keys").err());
  }

  @ParameterizedTest
  @ValueSource(strings = {"local", ROUTER})
  void warnsOfAWorldReadableKey(String role) throws IOException {
    Path key = keys.of(ProcessRole.ROUTER).resolve("master.key");
    Files.setPosixFilePermissions(key, PosixFilePermissions.fromString("rw-r-----"));
    assertEquals("", check(role + " --security-dir home/keys").err());
    Files.setPosixFilePermissions(key, PosixFilePermissions.fromString("rw-r--r--"));
    check(role + " --security-dir home/keys").assertMessage(0, key + " is readable by all users");
  }

  @Test
  void theAdministratorsVariableNeverStartsAnOpenServer() {
    variables.put("STATOR_SECURITY_DIR", keys.of(ProcessRole.ADMIN).toString());
    check(ROUTER).assertMessage(1, "holds the administrator's files");
    check("local").assertMessage(1, "holds the administrator's files");
    assertEquals("true", check("local --secure --in-memory").value("secure"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"local", "control-plane", ZONED_NODE, ROUTER})
  void onlyAnOpenProcessOnLoopbackSimulatesFaults(String role) {
    variables.put("STATOR_LAB_FAULTS", path("faults"));
    String ignored = "STATOR_LAB_FAULTS is ignored";
    check(role + " --security-dir home/keys").assertMessage(0, ignored);
    check(role + " --bind 0.0.0.0 --insecure").assertMessage(0, ignored);
    check(role).assertMessage(0, "simulates the disk and link faults in " + path("faults"));
  }
}
