package dev.stator.client.data.files;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.client.CommandFailure;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** Reports, exit codes and failures of {@code stator import} and {@code stator export}. */
class FileCommandsTest {
  @AutoClose private final FakeTable server = new FakeTable();
  private final ByteArrayOutputStream out = new ByteArrayOutputStream();
  private final ByteArrayOutputStream err = new ByteArrayOutputStream();

  @TempDir Path directory;

  FileCommandsTest() throws IOException {}

  @Test
  void everyRowIsWrittenOrReported() {
    String file = "id,v\na,1\n,2\nrefused,3\nb,4\na,5\nshort\n";

    assertEquals(1, run(new ImportCommand(streams(file)), "T", "-", "--workers", "1"));

    assertEquals(Map.of("a", "5", "b", "4"), server.values);
    assertReported(
        "standard input:3: One or more parameter values were invalid: Missing the key id in the item",
        "standard input:4: Not allowed",
        "standard input:7: The row has 1 column",
        "Imported 3 rows into T",
        "1 row repeated an earlier key, first at standard input:6",
        "Rejected 3 bad rows.");
  }

  @Test
  void aDryRunShowsItemsAndWritesNothing() {
    assertEquals(
        0,
        run(
            new ImportCommand(streams("id,v\na,1\nb,2\n")),
            "T",
            "-",
            "--dry-run",
            "--show",
            "1",
            "--type",
            "v=N"));

    assertEquals("{\"id\":{\"S\":\"a\"},\"v\":{\"N\":\"1\"}}\n", out.toString(UTF_8));
    assertReported("2 rows would be imported");
    assertEquals(Map.of(), server.values);
  }

  @Test
  void aSearchAttributeOfAVectorIndexGetsItsDeclaredType() {
    assertEquals(0, run(new ImportCommand(streams("id,shelf\na,7\n")), "T", "-", "--dry-run"));

    assertEquals("{\"id\":{\"S\":\"a\"},\"shelf\":{\"N\":\"7\"}}\n", out.toString(UTF_8));
  }

  @Test
  void anExportDirectoryIsCheckedAgainstItsManifest() throws IOException {
    var export = Files.createDirectories(directory.resolve("AWSDynamoDB/01-ab/data")).getParent();
    Files.writeString(export.resolve("_started"), "");
    Files.writeString(export.resolve("data/a.json"), "{\"Item\":{\"id\":{\"S\":\"a\"}}}\n");
    assertThrows(CommandFailure.class, () -> InputFile.expand(directory, _ -> {}));
    Files.writeString(
        export.resolve("manifest-files.json"),
        "{\"itemCount\":2,\"dataFileS3Key\":\"p/AWSDynamoDB/01-ab/data/a.json\"}\n");

    Files.writeString(directory.resolve("more.csv"), "id\nb\n");

    assertEquals(1, run(new ImportCommand(streams("")), "T", directory.toString(), "--dry-run"));

    assertReported(
        "a.json: The file has 1 row, but the export's manifest lists 2.",
        "the export's manifest does not list them: \"more.csv\".");
  }

  @Test
  void aFileForAnotherTableIsRefusedBesideOneForTheTarget() throws IOException {
    String batch =
        "{\"%1$s\":[{\"PutRequest\":{\"Item\":{\"id\":{\"S\":\"a\"},\"v\":{\"S\":\"%1$s\"}}}}]}";
    Files.writeString(directory.resolve("1.json"), batch.formatted("T"));
    var other = Files.writeString(directory.resolve("2.json"), batch.formatted("Users"));

    assertEquals(1, run(new ImportCommand(streams("")), "T", directory.toString()));
    assertEquals(Map.of(), server.values);
    assertReported("2.json: The file has rows for \"Users\", but another file has those for T.");

    assertEquals(0, run(new ImportCommand(streams("")), "T", other.toString()));
    assertEquals(Map.of("a", "Users"), server.values);
  }

  @Test
  void anAmbiguousFileStopsTheImportBeforeTheFirstWrite() throws IOException {
    Files.writeString(directory.resolve("1.csv"), "id,v\na,1\n");
    Files.writeString(
        directory.resolve("2.json"), "{\"A\":[{\"id\":\"b\",\"v\":\"2\"}],\"B\":[{\"id\":\"x\"}]}");
    Files.writeString(directory.resolve("3.tsv"), "id\tv\nc\t\"3\nd\t4\"\n");
    String files = directory.toString();

    assertEquals(1, run(new ImportCommand(streams("")), "T", files));
    assertEquals(Map.of(), server.values);
    assertReported("2.json: The file has rows for", "3.tsv: A quote on line 2", "No file was");

    assertEquals(
        0,
        run(
            new ImportCommand(streams("")),
            "T",
            files,
            "--source-table=A",
            "--quotes=literal",
            "--workers=1"));
    assertEquals(Map.of("a", "1", "b", "2", "c", "\"3", "d", "4\""), server.values);
  }

  @Test
  void aFailedExportKeepsTheOldFile() throws IOException {
    var file = Files.writeString(directory.resolve("out.csv"), "old");

    assertEquals(1, run(new ExportCommand(streams("")), "T", file.toString(), "--force"));

    assertEquals("old", Files.readString(file));
    try (var files = Files.list(directory)) {
      assertEquals(List.of(file), files.toList());
    }
  }

  @Test
  void aFileThatAppearsDuringAnExportIsNotReplaced() throws IOException {
    var file = directory.resolve("out.json");
    try (var output = new OutputFile(file, false)) {
      Files.writeString(file, "other");

      assertThrows(CommandFailure.class, output::commit);
    }
    assertEquals("other", Files.readString(file));
  }

  private StandardStreams streams(String input) {
    return new StandardStreams(
        new ByteArrayInputStream(input.getBytes(UTF_8)), out, new PrintStream(err, true, UTF_8));
  }

  private int run(Object command, String... arguments) {
    return new CommandLine(command)
        .execute(
            Stream.concat(Stream.of(arguments), Stream.of("--endpoint", server.endpoint()))
                .toArray(String[]::new));
  }

  private void assertReported(String... lines) {
    for (String line : lines) {
      assertTrue(err.toString(UTF_8).contains(line), () -> err.toString(UTF_8));
    }
  }
}
