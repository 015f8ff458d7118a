package dev.stator.deploy.init;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.ObjectMapper;
import dev.stator.deploy.init.definition.Deployment;
import dev.stator.deploy.init.document.InitException;
import dev.stator.testing.Checkout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.io.TempDir;

/** Writes files to a temporary directory, and reads them as {@code --init} does. */
abstract class PlanFixture {
  @TempDir Path directory;
  final List<String> notes = new ArrayList<>();
  Map<String, String> parameters = Map.of();
  boolean choseRegion;

  void write(String name, String text) throws IOException {
    Files.createDirectories(directory.resolve(name).getParent());
    Files.writeString(directory.resolve(name), text);
  }

  void replace(String name, String text, String replacement) throws IOException {
    write(name, Files.readString(directory.resolve(name)).replace(text, replacement));
  }

  void copyProject(String name, String target) throws IOException {
    var source = Checkout.ROOT.resolve("deploy/src/test/resources/init-projects", name);
    try (var files = Files.walk(source)) {
      for (var file : files.filter(Files::isRegularFile).toList()) {
        write(target + "/" + source.relativize(file), Files.readString(file));
      }
    }
  }

  List<InitPlan.Table> read(String path) throws InterruptedException {
    var deployment =
        new Deployment(
            "012345678901",
            List.of("us-east-1", "eu-west-1"),
            parameters,
            Map.of("OWNER", "process"),
            choseRegion);
    var plan = InitPlan.read(directory.resolve(path), deployment, notes::add);
    plan.checkItems(_ -> true, notes::add);
    return plan.tables();
  }

  void assertTables(String path, String... names) throws InterruptedException {
    assertEquals(List.of(names), read(path).stream().map(InitPlan.Table::name).toList());
  }

  static void assertFiles(InitPlan.Table table, String... names) {
    assertEquals(
        List.of(names),
        table.items().stream().map(files -> files.path().getFileName().toString()).toList());
  }

  static void assertTags(InitPlan.Table table, Map<String, String> expected) {
    var tags = new HashMap<String, String>();
    table
        .spec()
        .request()
        .path("Tags")
        .forEach(tag -> tags.put(tag.get("Key").asText(), tag.get("Value").asText()));
    assertEquals(expected, tags);
  }

  /**
   * @param members JSON without its braces, and with single quotes
   */
  static void assertRequest(InitPlan.Table table, String members) throws IOException {
    var json = new ObjectMapper();
    assertEquals(
        json.readTree("{" + members.replace('\'', '"') + "}"),
        json.readTree(table.spec().request().toString()));
  }

  void assertRejected(String message) {
    var error = assertThrows(InitException.class, () -> read(""));
    assertTrue(error.text().contains(message), error.text());
  }

  void assertNoted(String text) {
    assertTrue(notes.stream().anyMatch(note -> note.contains(text)), notes.toString());
  }
}
