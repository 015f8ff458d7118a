package dev.stator.deploy.docs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.testing.Checkout;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Checks that the classes and methods named in ARCHITECTURE.md and docs/internals exist. */
class ArchitectureDocTest {
  private static final Pattern REFERENCE =
      Pattern.compile("`([A-Z][A-Za-z0-9]+)(?:\\.([a-z][A-Za-z0-9]+))?`");

  private final List<Path> sources = RepositoryFiles.endingWith(".java");

  @Test
  void classesAndMethodsInTheOverviewExist() {
    assertReferencesExist(List.of(Checkout.ROOT.resolve("ARCHITECTURE.md")));
  }

  @Test
  void classesAndMethodsInTheInternalsPagesExist() {
    var internals = Checkout.ROOT.resolve("docs/internals");
    assertReferencesExist(
        RepositoryFiles.endingWith(".md").stream()
            .filter(page -> page.startsWith(internals))
            .toList());
  }

  private void assertReferencesExist(List<Path> pages) {
    var references =
        pages.stream()
            .flatMap(page -> REFERENCE.matcher(RepositoryFiles.read(page)).results())
            .toList();
    assertTrue(references.size() >= 20, pages + " should trace requests through the code");
    assertEquals(
        List.of(),
        references.stream()
            .filter(reference -> !exists(reference))
            .map(MatchResult::group)
            .toList());
  }

  private boolean exists(MatchResult reference) {
    var fileName = Path.of(reference.group(1) + ".java");
    var method = reference.group(2);
    return sources.stream()
        .filter(file -> file.endsWith(fileName))
        .anyMatch(
            file -> method == null || RepositoryFiles.read(file).contains(" " + method + "("));
  }
}
