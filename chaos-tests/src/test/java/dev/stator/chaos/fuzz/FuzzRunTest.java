package dev.stator.chaos.fuzz;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.chaos.ToolProcess;
import dev.stator.testing.Search;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Fuzzes a router for two minutes, or for as long as the system property fuzz.seconds says. */
@Search
class FuzzRunTest {
  @Test
  void nothingIsFound() {
    int seconds = Integer.getInteger("fuzz.seconds", 120);
    var timeout = Duration.ofMinutes(5).plusSeconds(seconds);
    var result =
        ToolProcess.run(FuzzRun.class, timeout, List.of("--seconds", Integer.toString(seconds)));
    var text = result.output();
    assertEquals(0, result.exitCode(), text);
    for (var operation :
        List.of(
            "CreateTable",
            "UpdateTable",
            "DeleteTable",
            "TagResource",
            "PutResourcePolicy",
            "ExecuteStatement",
            "BatchExecuteStatement",
            "ExecuteTransaction")) {
      assertTrue(text.contains(operation + "="), "none was valid: " + operation + "\n" + text);
    }
  }
}
