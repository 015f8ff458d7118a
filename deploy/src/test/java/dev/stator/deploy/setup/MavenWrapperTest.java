package dev.stator.deploy.setup;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.security.MessageDigest;
import java.util.HexFormat;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs {@code mvnw} with a {@code sha256sum} that, as on macOS 15, needs a file after -c. */
class MavenWrapperTest extends ScriptFixture {
  @ParameterizedTest
  @CsvSource({"archive, 0, Maven started", "another archive, 1, Failed to validate"})
  void theChecksumOfTheDownloadIsVerified(String download, int exitCode, String expected)
      throws Exception {
    copy("mvnw");
    byte[] sum =
        MessageDigest.getInstance("SHA-256").digest("archive".getBytes(StandardCharsets.UTF_8));
    write(
        ".mvn/wrapper/maven-wrapper.properties",
        "distributionUrl=http://127.0.0.1/maven-bin.zip\ndistributionSha256Sum=%s\n"
            .formatted(HexFormat.of().formatHex(sum)));
    fakePrograms(download);

    assertContains(run("unset MVNW_REPOURL MAVEN_USER_HOME; sh ./mvnw", exitCode), expected);
  }

  private void fakePrograms(String download) throws IOException {
    String verifier =
        run("command -v shasum >/dev/null && echo shasum -a 256 || command -v sha256sum", 0)
            .strip();
    program("bin/sha256sum", "[ $# -eq 2 ] && exec " + verifier + " \"$@\"");
    program("bin/wget", "for file; do :; done; printf '" + download + "' >\"$file\"");
    program("maven/bin/mvn", "echo Maven started");
    program("bin/unzip", "for target; do :; done; cp -R maven \"$target\"");
    Files.createDirectory(directory.resolve("my home"));
  }
}
