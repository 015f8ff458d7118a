package dev.stator.api.packaging;

import static dev.stator.api.packaging.Commands.assertContains;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.stator.testing.LocalStator;
import dev.stator.testing.Prerequisites;
import dev.stator.testing.Soak;
import dev.stator.testing.TestProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks a Debian package that is built without the slow steps: AOT training and compression. */
@Soak
class PackagingTest {
  private static Path deb;
  private static Path root;
  private static UnprivilegedUser user;

  @BeforeAll
  static void buildAndExtract(@TempDir Path directory) throws IOException {
    Prerequisites.program("dpkg-deb");
    var packages = new Packages(directory.resolve("dist"));
    Commands.run(Packages.SCRIPTS.resolve("make-tree"), "--no-aot", packages.tree());
    Commands.run(
        "env",
        "DPKG_DEB_COMPRESSOR_TYPE=none",
        Packages.SCRIPTS.resolve("make-deb"),
        packages.tree(),
        packages.directory());
    deb = packages.deb();
    root = directory.resolve("root");
    Commands.run("dpkg-deb", "--extract", deb, root);
    Commands.run("rm", "-r", packages.tree(), root.resolve("opt/stator/bin/find-jdk"));
    user = UnprivilegedUser.create(directory, root.resolve("opt/stator"));
  }

  @Test
  void hasTheVersionLicencesAndOnlyThisPlatformsNativeLibraries() throws IOException {
    assertContains(user.run("stator --version"), "stator " + Packages.projectVersion());
    assertContains(Commands.run("dpkg-deb", "--info", deb, "conffiles"), "/etc/stator/environment");
    assertContains(
        Commands.run("dpkg-deb", "--contents", deb),
        "./usr/bin/stator -> /opt/stator/bin/stator",
        "./opt/stator/NOTICE",
        "./opt/stator/runtime/legal/java.base/LICENSE");
    String lib = root + "/opt/stator/lib";
    assertEquals("2\n", user.run("ls " + lib + "/native | wc -l"));
    assertContains(user.run("ls " + lib + "/native"), "librocksdbjni-", "libzstd-jni-");
    assertEquals("", user.run("grep -l librocksdbjni- " + lib + "/rocksdbjni-*.jar || true"));
  }

  @Test
  void servesSecurelyWithItsOwnRuntimeAndNoTemporaryDirectory() {
    String start =
        "STATOR_JAVA_OPTS='-Djava.io.tmpdir=/nonexistent -XX:TieredStopAtLevel=1' exec stator local --secure --port 0";
    try (var local = LocalStator.start(user.command(start))) {
      String keys = " --security-dir stator-data/security";
      String options = keys + " --endpoint " + local.endpoint();
      // Without a home directory, only the data directory can name the running server.
      assertContains(
          user.runWithGeneratedKey("stator load --items 5 --verify --dir stator-data" + keys),
          "at " + local.endpoint());
      String explain = "stator sql -e 'EXPLAIN SELECT * FROM Shop'";
      assertContains(user.runWithGeneratedKey(explain + options), "Shop");
      assertContains(local.process().output(), "Starting local of Stator");
    }
  }

  @Test
  void bashCompletesCommandsAndOptions() {
    String script =
        """
        set +eu
        . %s/usr/share/bash-completion/completions/stator
        try() {
          COMP_WORDS=("$@") COMP_CWORD=$(($# - 1)) COMP_LINE=$*
          _complete_stator 2>/dev/null
          echo "${COMPREPLY[*]}"
        }
        try stator stor; try stator cluster veri; try stator router --check
        """
            .formatted(root);
    assertEquals("storage-node\nverify\n--check-config\n", user.run(script));
  }

  @ParameterizedTest
  @ValueSource(strings = {"server", "control-plane", "storage-node", "router"})
  void theUnitIsValidAndHardened(String role) throws IOException {
    Path analyze = Prerequisites.program("systemd-analyze");
    String name = "stator-" + role + ".service";
    String text = Files.readString(root.resolve("usr/lib/systemd/system").resolve(name));
    assertContains(text, "\nUser=stator\n", "\nRestartPreventExitStatus=2\n", "=@chown\n");
    assertFalse(text.matches("(?s).*\n(MemoryDenyWriteExecute|ProcSubset)=.*"), "breaks the JVM");
    Path unit = Files.writeString(root.resolve(name), text.replace("=/opt/", "=" + root + "/opt/"));
    Commands.run(analyze, "verify", "--recursive-errors=no", unit);
    Commands.run(analyze, "security", "--offline=true", "--threshold=16", unit);
  }

  @ParameterizedTest
  @ValueSource(strings = {"server", "control-plane", "storage-node", "router"})
  void theExampleConfigurationIsValidButNeedsKeys(String role) throws IOException {
    String example = root + "/opt/stator/share/examples/" + role + ".conf";
    String check = "stator %s --config %s --data data --check-config".formatted(role, example);
    var withoutKeys = TestProcess.run(user.command(check + " --security-dir absent"));
    assertContains(withoutKeys.output(), "absent does not exist");
    assertContains(Files.readString(Path.of(example)), "\nsecurity-dir = /etc/stator/security/");
    user.run("[ -d keys ] || stator init --host db1 --security-dir keys");
    user.run(check + " --security-dir keys");
  }
}
