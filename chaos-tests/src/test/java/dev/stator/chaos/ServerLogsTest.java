package dev.stator.chaos;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ServerLogsTest {
  @Test
  void anUnexpectedExceptionBeforeARestartIsAViolation(@TempDir Path logs) throws IOException {
    Files.writeString(logs.resolve("n1.log"), "Input/output error\nInvalid UTF-8: é", ISO_8859_1);
    assertTrue(ChaosRun.checkLogs(logs).passed());

    String report = "Unexpected exception in the task split.\n";
    Files.writeString(logs.resolve("n2.log"), "Started\n" + report + "Started\n".repeat(1_000));
    var verdict = ChaosRun.checkLogs(logs);
    assertFalse(verdict.passed());
    assertTrue(verdict.toString().contains("n2.log: " + report), verdict.toString());
  }
}
