package dev.stator.deploy.setup;

import java.io.IOException;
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
    "Apache Maven 3.6.3, wrapper",
    "Apache Maven 3.8.6, wrapper",
    "Apache Maven 3.8.7, installed",
    "Apache Maven 3.10.0 (abc), installed",
    "Apache Maven 4.0.0-rc-5, installed",
    "Unable to load cache item, wrapper"
  })
  void theWrapperReplacesAnUnsuitableMaven(String version, String chosen) throws IOException {
    maven(version);
    assertContains(run("bash build library", 0), chosen + " install ");
  }

  private void maven(String version) throws IOException {
    program("bin/mvn", "[ \"$2\" = -v ] && echo '" + version + "' || echo installed \"$@\"");
  }
}
