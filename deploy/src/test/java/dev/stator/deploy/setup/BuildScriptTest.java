package dev.stator.deploy.setup;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs {@code ./build} with a fake Maven, which prints its arguments. */
class BuildScriptTest extends ScriptFixture {
  @BeforeEach
  void copyScripts() throws IOException {
    copy("build");
    copy("pom.xml");
    copy("deploy/bin/find-jdk");
    program("mvnw", "echo wrapper \"$@\"");
    program("bin/unzip", ":");
  }

  @ParameterizedTest
  @CsvSource({
    "Apache Maven 3.8.7, wrapper",
    "Apache Maven 3.9.16, wrapper",
    "Apache Maven 3.10.3, installed",
    "Apache Maven 3.10.0 (abc), installed",
    "Apache Maven 4.0.0-rc-5, installed",
    "Unable to load cache item, wrapper"
  })
  void theWrapperReplacesAnUnsuitableMaven(String version, String chosen) throws IOException {
    maven(version);
    assertContains(run("bash build library", 0), chosen + " install ");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          ItemTest                   | lib/model        | false
          dev.a.Item*#method         | lib/model        | false
          dev/a/*Test                | lib/model,router | false
          ItemTest, ScanTest.java    | lib/model,router | false
          ServerTest                 | deploy           | true
          ItemTest,ApiTest           | lib/model,chaos-tests/api-tests | true
          ItemTest,UnknownTest       |                  | true
          !ItemTest                  |                  | true
          """)
  void onlyBuildsWhatItsTestsNeed(String pattern, String modules, boolean packages)
      throws IOException {
    write("lib/model/src/test/java/dev/a/ItemTest.java", "");
    write("router/src/test/java/dev/a/ScanTest.java", "");
    write("deploy/src/test/java/dev/b/ServerTest.java", "LocalStator.singleNode()");
    write("chaos-tests/api-tests/src/test/java/dev/b/ApiTest.java", "");
    String output = runTests("test --only '" + pattern + "'");
    var selected = Pattern.compile("-pl (\\S+) -am -Dtest=").matcher(output);
    assertEquals(modules, selected.find() ? selected.group(1) : null, output);
    assertEquals(packages, output.contains(" package "), output);
    assertEquals(!packages, output.contains("-Dstator.test.checkJars"), output);
  }

  /** Without this property, pom.xml and {@code DefaultTier} would select the quick tier. */
  @ParameterizedTest
  @CsvSource({"test, 1", "integration, 2", "soak, 1"})
  void everyRunNamesItsTier(String tier, int runs) throws IOException {
    var commands =
        runTests(tier).lines().filter(line -> line.matches("installed.* test .*")).toList();
    assertEquals(runs, commands.size(), commands::toString);
    commands.forEach(command -> assertContains(command, " -Dstator.test.tier=" + tier + " "));
  }

  @ParameterizedTest
  @CsvSource({
    "soak --list, only ./build scenarios takes --list",
    "scenarios --list --reset, only one of --list and --reset",
    "test --minutes 5, take --minutes"
  })
  void anOptionThatDoesNotApplyIsRefused(String arguments, String message) throws IOException {
    assertContains(run("bash build " + arguments, 2), message);
  }

  @ParameterizedTest
  @CsvSource({"README.md, true", "deploy/systemd/unit, false", "deploy/target/stator/built, false"})
  void theScenariosKeepTheirPackagesUntilAnInputChanges(String changed, boolean kept)
      throws IOException {
    jdk("jdk", "25.0.3");
    variables.put("JAVA_HOME", directory.resolve("jdk").toString());
    run("mkdir deploy/{packaging,systemd,examples,monitoring}; touch NOTICE", 0);
    runTests("compile");
    var version = write("deploy/target/scenario-dist/stator/VERSION", "");
    var packaged = Instant.now().plusSeconds(3_600);
    Files.setLastModifiedTime(version, FileTime.from(packaged));
    Files.setLastModifiedTime(write(changed, ""), FileTime.from(packaged.plusSeconds(60)));

    runTests("scenarios");
    assertEquals(kept, Files.exists(version));
  }

  private String runTests(String arguments) throws IOException {
    maven("Apache Maven 3.10.0");
    program("deploy/bin/stator", ":");
    write(".ci/test-summary.awk", "");
    return run("bash build " + arguments, 0);
  }

  private void maven(String version) throws IOException {
    program("bin/mvn", "[ \"$2\" = -v ] && echo '" + version + "' || echo installed \"$@\"");
  }
}
