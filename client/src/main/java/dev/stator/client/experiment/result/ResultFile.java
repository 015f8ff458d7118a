package dev.stator.client.experiment.result;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.stator.client.CommandFailure;
import dev.stator.proto.json.JsonMappers;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/** Stores a {@link RunResult} as JSON. */
public final class ResultFile {
  private static final int FORMAT = 1;
  private static final long BYTES_MAX = 256 << 20;
  private static final String REMEDY =
      "Use a file that a run wrote with --results, or the results.json of an experiment.";

  private ResultFile() {}

  /** {@code passed} and {@code checks} are for other programs. Reading computes them again. */
  public static String json(RunResult result) {
    var mapper = JsonMappers.records();
    var root =
        mapper.createObjectNode().put("statorResults", FORMAT).put("passed", result.passed());
    var checks = root.putArray("checks");
    for (var check : result.checks()) {
      checks
          .addObject()
          .put("name", check.name())
          .put("status", check.status().id())
          .put("expected", check.expected())
          .put("measured", check.measured());
    }
    root.setAll(mapper.<ObjectNode>valueToTree(result));
    return root.toPrettyString() + "\n";
  }

  public static void write(Path file, RunResult result) {
    try {
      Files.write(file, json(result).getBytes(StandardCharsets.UTF_8));
    } catch (IOException e) {
      throw new CommandFailure(
          "Cannot write the results to " + file + ".",
          "Choose a file in an existing, writable directory with free space.");
    }
  }

  /**
   * @throws CommandFailure if the file is not a readable results file
   */
  public static RunResult read(Path file) {
    if (!Files.isRegularFile(file)) {
      throw invalid(file, Files.exists(file) ? "is not a file" : "does not exist");
    }
    try {
      if (Files.size(file) > BYTES_MAX) {
        throw invalid(file, "is too large for a results file");
      }
      return parse(file, JsonMappers.records().readTree(Files.readAllBytes(file)));
    } catch (JsonProcessingException | IllegalArgumentException e) {
      throw invalid(file, "is damaged, or is not a results file");
    } catch (IOException e) {
      throw invalid(file, "cannot be read");
    }
  }

  private static RunResult parse(Path file, JsonNode root) throws IOException {
    int format = root.path("statorResults").asInt();
    if (format != FORMAT) {
      throw invalid(
          file, format > FORMAT ? "needs a later version of Stator" : "is not a results file");
    }
    RunResult result =
        JsonMappers.records()
            .readerFor(RunResult.class)
            .with(
                DeserializationFeature.FAIL_ON_MISSING_CREATOR_PROPERTIES,
                DeserializationFeature.FAIL_ON_NULL_CREATOR_PROPERTIES)
            .readValue(root);
    var _ = result.load().total(); // Decodes every histogram.
    return result;
  }

  private static CommandFailure invalid(Path file, String problem) {
    return CommandFailure.usage(file + " " + problem + ".", REMEDY);
  }
}
