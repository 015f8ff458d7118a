package dev.stator.client.data.files;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import dev.stator.archive.tableimport.ImportObjects;
import dev.stator.archive.text.GroupedNotices;
import dev.stator.client.CommandFailure;
import dev.stator.proto.json.JsonMappers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A file to import.
 *
 * @param path null for standard input
 * @param bytes 0 if the size is unknown
 * @param expectedItems the count in an export's manifest, if there is one
 */
record InputFile(@Nullable Path path, long bytes, @Nullable Long expectedItems) {
  private static final String MANIFEST = "manifest-files.json";
  private static final String SUMMARY = "manifest-summary.json";

  String name() {
    return path == null ? "standard input" : path.toString();
  }

  /** Returns null for standard input or another pipe, which can be read only once. */
  @Nullable Path regularFile() {
    return path != null && Files.isRegularFile(path) ? path : null;
  }

  /**
   * Returns the files of an argument: a file, a directory, an export's manifest, or "-".
   *
   * @param notes receives a line about files that are left out
   */
  static List<InputFile> expand(Path argument, Consumer<String> notes) throws IOException {
    if (argument.toString().equals("-")) {
      return List.of(new InputFile(null, 0, null));
    }
    if (argument.endsWith(MANIFEST) || argument.endsWith(SUMMARY)) {
      return ofExport(argument.resolveSibling(MANIFEST));
    }
    if (!Files.isDirectory(argument)) {
      return List.of(of(argument, null));
    }
    var files = filesIn(argument);
    var exports =
        files.stream()
            .filter(file -> file.endsWith(MANIFEST) || file.endsWith("_started"))
            .map(file -> file.resolveSibling(MANIFEST))
            .distinct()
            .toList();
    if (exports.size() > 1) {
      throw new CommandFailure(
          argument + " contains " + exports.size() + " exports.",
          "Name the directory of one, such as " + exports.getFirst().getParent() + ".");
    }
    if (exports.size() == 1) {
      var inputs = ofExport(exports.getFirst());
      reportUnlisted(argument, files, inputs, notes);
      return List.copyOf(inputs);
    }
    if (files.isEmpty()) {
      throw new CommandFailure(
          "The directory " + argument + " contains no files.", "Check the path.");
    }
    var inputs = new ArrayList<InputFile>();
    for (var file : files) {
      inputs.add(of(file, null));
    }
    return List.copyOf(inputs);
  }

  private static void reportUnlisted(
      Path directory, List<Path> files, List<InputFile> listed, Consumer<String> notes) {
    var used = listed.stream().map(InputFile::name).collect(Collectors.toSet());
    var unlisted =
        files.stream()
            .filter(file -> !used.contains(file.toString()))
            .filter(file -> !ImportObjects.isExportMetadata(file.getFileName().toString()))
            .map(file -> directory.relativize(file).toString())
            .toList();
    if (!unlisted.isEmpty()) {
      notes.accept(
          "%s: note: Skipped, because the export's manifest does not list them: %s."
              .formatted(directory, GroupedNotices.list(unlisted)));
    }
  }

  /** Returns the files at any depth in order of their names, without hidden ones. */
  private static List<Path> filesIn(Path directory) throws IOException {
    var files = new ArrayList<Path>();
    try (Stream<Path> entries = Files.list(directory)) {
      for (var entry :
          entries
              .filter(path -> !path.getFileName().toString().startsWith("."))
              .sorted()
              .toList()) {
        files.addAll(Files.isDirectory(entry) ? filesIn(entry) : List.of(entry));
      }
    }
    return files;
  }

  private static List<InputFile> ofExport(Path manifest) throws IOException {
    if (!Files.exists(manifest)) {
      throw new CommandFailure(
          "The export is incomplete: " + manifest + " is missing.",
          "Copy the export again after it has completed.");
    }
    var summary = manifest.resolveSibling(SUMMARY);
    var inputs = new ArrayList<InputFile>();
    try (var entries =
        JsonMappers.items().readerFor(JsonNode.class).<JsonNode>readValues(manifest.toFile())) {
      if (Files.exists(summary)
          && JsonMappers.items()
              .readTree(summary.toFile())
              .path("exportType")
              .asText()
              .startsWith("INCREMENTAL")) {
        throw new CommandFailure(
            summary + " describes an incremental export, which cannot be imported.",
            "Use a full export.");
      }
      while (entries.hasNextValue()) {
        var entry = entries.nextValue();
        String key = entry.path("dataFileS3Key").asText();
        var file = manifest.resolveSibling("data").resolve(key.substring(key.lastIndexOf('/') + 1));
        if (!Files.isRegularFile(file)) {
          throw new CommandFailure(
              "The export is incomplete: " + file + " is missing.", "Copy the export again.");
        }
        inputs.add(of(file, entry.has("itemCount") ? entry.path("itemCount").asLong() : null));
      }
    } catch (JsonProcessingException e) {
      throw new CommandFailure(
          "The manifests next to " + manifest + " are not valid JSON.", "Copy the export again.");
    }
    return inputs;
  }

  private static InputFile of(Path file, @Nullable Long expectedItems) throws IOException {
    if (!Files.isReadable(file)) {
      throw Files.exists(file)
          ? new CommandFailure("Cannot read " + file + ".", "Check its permissions.")
          : new CommandFailure(
              "There is no file " + file + ".", "The table name comes first, then the files.");
    }
    return new InputFile(file, Files.isRegularFile(file) ? Files.size(file) : 0, expectedItems);
  }
}
