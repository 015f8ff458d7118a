package dev.stator.runtime.log;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.logging.Level;
import java.util.logging.LogRecord;
import org.junit.jupiter.api.Test;

class LogSetupTest {
  private static final String FORGED = "\n2026-01-01T00:00:00Z SEVERE  Router: forged\r\u001b[2K";

  @Test
  void userTextCannotStartAPlainLine() {
    var event = new LogRecord(Level.INFO, "exit code 1: " + FORGED);
    event.setThrown(new IllegalStateException(FORGED, new IllegalArgumentException(FORGED)));
    var text = new LogSetup.PlainLines().format(event);

    var lines = text.lines().toList();
    assertTrue(lines.getFirst().endsWith("forged\\u000d\\u001b[2K"), text);
    assertTrue(lines.size() > 3, text);
    lines.stream().skip(1).forEach(line -> assertTrue(line.startsWith("\t"), line));
    assertFalse(text.contains("\u001b"));
  }

  @Test
  void longTextIsCutAndTheFramesAreKept() {
    var huge = "x".repeat(1 << 20);
    var event = new LogRecord(Level.INFO, huge);
    event.setThrown(new IllegalStateException(huge));
    var text = new LogSetup.PlainLines().format(event);
    assertTrue(text.length() < BoundedWriter.CHARS_MAX, () -> text.length() + " characters");
    assertTrue(text.contains("at dev.stator.runtime.log.LogSetupTest"));

    for (int i = 0; i < 20; i++) {
      event.getThrown().addSuppressed(new IllegalStateException(huge));
    }
    assertTrue(new LogSetup.PlainLines().format(event).length() < 2 * BoundedWriter.CHARS_MAX);
  }
}
