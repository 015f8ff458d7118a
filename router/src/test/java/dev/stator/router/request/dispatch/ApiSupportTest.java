package dev.stator.router.request.dispatch;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.router.request.validation.ApiModel;
import dev.stator.testing.Checkout;
import java.io.IOException;
import java.nio.file.Files;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** Keeps docs/reference/api-support.md in line with the catalogue. */
class ApiSupportTest {
  private static final String BEGIN = "<!-- BEGIN GENERATED -->\n";
  private static final String END = "<!-- END GENERATED -->";

  private final List<Catalogue.Entry> entries = new Catalogue(ApiModel.load()).entries();

  @Test
  void documentMatchesTheCatalogue() throws IOException {
    var file = Checkout.ROOT.resolve("docs/reference/api-support.md");
    var text = Files.readString(file);
    assertTrue(text.contains(BEGIN) && text.contains(END), "The GENERATED markers are missing");
    var expected =
        text.substring(0, text.indexOf(BEGIN))
            + BEGIN
            + operationTable()
            + text.substring(text.indexOf(END));
    if (Boolean.getBoolean("golden.rewrite")) {
      Files.writeString(file, expected);
    }
    assertEquals(
        expected,
        Files.readString(file),
        "docs/reference/api-support.md is outdated. Regenerate it with: "
            + "./build quick --only ApiSupportTest -Dgolden.rewrite=true");
  }

  private String operationTable() {
    var namesByApi = new LinkedHashMap<String, String>();
    for (var entry : entries) {
      namesByApi.merge(entry.api().title(), entry.name(), (names, name) -> names + ", " + name);
    }
    var rows =
        namesByApi.entrySet().stream()
            .map(api -> "| %s | %s |\n".formatted(api.getKey(), api.getValue()))
            .collect(Collectors.joining());
    return "\nStator supports these %s operations.\n\n| API | Operations |\n|---|---|\n%s\n"
        .formatted(entries.size(), rows);
  }
}
