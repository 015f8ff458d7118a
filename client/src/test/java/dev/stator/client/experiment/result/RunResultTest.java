package dev.stator.client.experiment.result;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.client.CommandFailure;
import dev.stator.client.experiment.timeline.EventKind;
import dev.stator.client.experiment.timeline.Timeline;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RunResultTest {
  private final RunResult first = Runs.orders("order", 10, "NEW");

  @TempDir Path directory;

  @Test
  void aFileKeepsEverything() {
    var timeline =
        new Timeline(
            List.of(new Timeline.Sample(0, 1, 0, 0, 0, Double.NaN, Double.NaN, Double.NaN)),
            List.of(new Timeline.Event(1, EventKind.SPLIT, "split")),
            List.of(new Timeline.Span(0, 1, "kill")));
    var result =
        new RunResult(
            first.info(),
            first.load(),
            first.expectations().with("order", "p99", "1s"),
            List.of(Check.notMeasured("lost", "0", "why")),
            timeline,
            "details");
    ResultFile.write(directory.resolve("a.json"), result);

    assertEquals(result, ResultFile.read(directory.resolve("a.json")));
  }

  @Test
  void aDamagedFileIsRejected() throws IOException {
    String json = ResultFile.json(first);
    for (String text :
        List.of(
            "",
            "null",
            "{\"passed\":true}",
            json.substring(0, json.length() / 2),
            json.replace("\"statorResults\" : 1", "\"statorResults\" : 2"),
            json.replace("\"latencies\"", "\"other\""),
            json.replace("\"stepSeconds\" : 1", "\"stepSeconds\" : 0"),
            json.replace("\"90%\"", "\"most\""),
            json.replaceAll("HIST[^\"]*", "HISTFAAA"))) {
      var file = Files.writeString(directory.resolve("a.json"), text);
      var error = assertThrows(CommandFailure.class, () -> ResultFile.read(file), text);
      assertTrue(String.valueOf(error.getMessage()).startsWith(file.toString()), error.toString());
    }
  }

  @Test
  void aMergeAddsTheGeneratorsAndChecksTheSum() {
    var merged =
        Runs.orders("order", 100, "NEW").merge(first).merge(Runs.orders("order", 10, "NEW"));
    var total = merged.load().total();

    assertEquals(
        List.of(330L, 330L, 270L, 270L, 60L, 60L),
        List.of(
            total.offered().count(),
            total.sent().count(),
            total.completed().count(),
            total.latencies().histogram().getTotalCount(),
            total.failed(),
            total.throttling().getFirst().keys().getFirst().operations()));
    assertEquals(540, total.totalUnits(true));
    assertEquals(40, merged.timeline().samples().getLast().operations());
    assertEquals("60 of 330 attempts", merged.checks().getLast().measured());
    assertFalse(merged.passed());
  }

  private static RunResult generator(int number, int count) {
    var run = Runs.orders("order", 10, "NEW");
    return new RunResult(
        run.info().asGenerator(number, count),
        run.load(),
        run.expectations(),
        List.of(),
        run.timeline(),
        "");
  }

  @Test
  void aSharedRunIsPartialUntilItHasEachGeneratorOnce() {
    var two = generator(1, 3).merge(generator(3, 3));

    assertTrue(two.info().isPartial());
    assertFalse(two.merge(generator(2, 3)).info().isPartial());
    assertThrows(IllegalArgumentException.class, () -> two.merge(generator(3, 3)));
    assertThrows(IllegalArgumentException.class, () -> two.merge(generator(2, 4)));
  }

  @Test
  void onlyOtherGeneratorsOfTheSameRunCanBeMerged() {
    var late =
        new RunInfo("order", "1", 100, Map.of(), List.of(new RunInfo.Generator("b", 0, 1, 1)));
    for (var other :
        List.of(
            first,
            Runs.orders("other", 10, "NEW"),
            Runs.run("order", 10, first.load(), first.timeline()),
            new RunResult(
                late, first.load(), first.expectations(), List.of(), first.timeline(), ""))) {
      assertThrows(IllegalArgumentException.class, () -> first.merge(other));
    }
  }
}
