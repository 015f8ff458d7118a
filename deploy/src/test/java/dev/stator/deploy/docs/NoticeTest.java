package dev.stator.deploy.docs;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.stator.testing.Checkout;
import dev.stator.testing.ServerJars;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Checks that NOTICE covers every third-party jar in the built distribution. */
class NoticeTest {
  @Test
  void everyShippedLibraryIsListed() throws IOException {
    var listed = listedArtifacts().asMatchPredicate();
    try (var jars = Files.list(ServerJars.require().resolve("lib"))) {
      var unlisted =
          jars.map(jar -> jar.getFileName().toString().replaceFirst("-\\d.*", ""))
              .filter(artifact -> !isStatorModule(artifact) && !listed.test(artifact))
              .toList();
      assertEquals(List.of(), unlisted, "Check the licences of these jars and add them to NOTICE");
    }
  }

  private static boolean isStatorModule(String artifact) {
    return Stream.of(Checkout.ROOT, Checkout.ROOT.resolve("lib"))
        .anyMatch(parent -> Files.exists(parent.resolve(artifact).resolve("pom.xml")));
  }

  /** Combines the names and wildcards in the last column of the table. */
  private static Pattern listedArtifacts() throws IOException {
    var names =
        Files.readAllLines(Checkout.ROOT.resolve("NOTICE")).stream()
            .dropWhile(line -> !line.startsWith("---"))
            .skip(1)
            .takeWhile(line -> !line.isBlank())
            .map(line -> line.substring(line.lastIndexOf("  ")).strip())
            .toList();
    return Pattern.compile(String.join(" ", names).replace(' ', '|').replace("*", ".*"));
  }
}
