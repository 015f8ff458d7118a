package dev.stator.deploy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.tngtech.archunit.core.domain.JavaAccess;
import dev.stator.testing.Checkout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/**
 * Text that programs read must not depend on the default locale. Messages may use it, because
 * {@link Main} sets it to {@code Locale.ROOT}.
 */
class LocaleTest {
  /** A literal with a number and without a space is taken for an ID, a name or a stored format. */
  private static final String FORMAT = "\"\\S*%[-+,.$0-9]*[defg]\\S*\"";

  private static final Pattern DEFAULT_LOCALE_FORMAT =
      Pattern.compile(FORMAT + "\\s*\\.formatted\\(|String\\.format\\(\\s*" + FORMAT);

  private static final Set<String> DEFAULT_LOCALE_METHODS =
      Set.of(
          "java.lang.String.toLowerCase()",
          "java.lang.String.toUpperCase()",
          "java.time.format.DateTimeFormatter.ofPattern(java.lang.String)",
          "java.time.format.DateTimeFormatterBuilder.toFormatter()");

  @Test
  void identifiersAndStoredFormatsNameTheirLocale() throws IOException {
    var sources = mainSources();
    assertTrue(sources.stream().anyMatch(file -> file.endsWith("ManifestFiles.java")));
    var found = new ArrayList<String>();
    for (var file : sources) {
      String text = Files.readString(file);
      if (text.contains("%")) {
        DEFAULT_LOCALE_FORMAT
            .matcher(text)
            .results()
            .forEach(match -> found.add(file.getFileName() + ": " + match.group()));
      }
    }
    assertEquals(List.of(), found, "Use String.format(Locale.ROOT, ...)");
  }

  @Test
  void caseConversionsAndDatesNameTheirLocale() {
    var found =
        ArchitectureTest.STATOR.stream()
            .flatMap(type -> type.getCodeUnitAccessesFromSelf().stream())
            .filter(access -> DEFAULT_LOCALE_METHODS.contains(access.getTarget().getFullName()))
            .map(JavaAccess::getDescription)
            .toList();
    assertEquals(List.of(), found, "Pass Locale.ROOT");
  }

  private static List<Path> mainSources() throws IOException {
    var pom = Files.readString(Checkout.ROOT.resolve("pom.xml"));
    var sources = new ArrayList<Path>();
    for (var module : Pattern.compile("<module>(.*?)<").matcher(pom).results().toList()) {
      var directory = Checkout.ROOT.resolve(module.group(1), "src/main/java");
      if (Files.isDirectory(directory) && !module.group(1).startsWith("chaos-tests")) {
        try (var files = Files.walk(directory)) {
          files.filter(Files::isRegularFile).forEach(sources::add);
        }
      }
    }
    return sources;
  }
}
