package dev.stator.runtime.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.runtime.security.connection.RefusalLog;
import dev.stator.runtime.security.connection.ThrottledWarning;
import dev.stator.runtime.text.Shareable;
import java.io.IOException;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class RecentLogTest {
  /** Not a literal, like all text of users. */
  private static final String SECRET = new StringBuilder("terces").reverse().toString();

  private final RecentLog recent = new RecentLog(8_000);
  private final List<Logger> targets = new ArrayList<>();
  private final org.slf4j.Logger log = logger("test.Items");

  private record Refused(String reason) {}

  private record Done() {}

  private org.slf4j.Logger logger(String name) {
    var target = Logger.getLogger(name);
    target.setLevel(Level.ALL);
    target.addHandler(recent);
    targets.add(target);
    return new TemplateLogProvider().getLoggerFactory().getLogger(name);
  }

  @AfterEach
  void detach() {
    targets.forEach(target -> target.removeHandler(recent));
  }

  private List<String> lines() {
    return recent
        .format("n1"::equals)
        .lines()
        .map(line -> line.replaceFirst("^\\d\\S+Z \\w+ +", ""))
        .toList();
  }

  private static String copy(String text) {
    return String.valueOf(text.toCharArray());
  }

  @Test
  void onlyLiteralsPlainTypesAndKnownNamesAreKept() {
    log.info(
        "Partition {} is {} after {}: {}", 7L, "open", Duration.ofSeconds(2), Thread.State.NEW);
    log.info("{} and {} in {}", copy("n1"), SECRET, List.of(copy("n1"), SECRET, 3));
    log.info("{} {} {}", new BigDecimal("4711"), new Refused(SECRET), new Done());
    log.info("Built with " + SECRET + " {}", 1);
    log.info("Equal to a literal: {} {}", copy("open"), SECRET);
    log.warn("Failed: {}", new IOException(SECRET + ": No space left on device").toString());
    log.info("{}", "a." + SECRET + ".FakeException");
    log.debug("Not kept");
    targets.getFirst().warning(SECRET);

    assertEquals(
        List.of(
            "Items: Partition 7 is open after PT2S: NEW",
            "Items: n1 and [withheld] in [n1, [withheld], 3]",
            "Items: BigDecimal[withheld] Refused[withheld] Done[]",
            "Items: [withheld]",
            "Items: Equal to a literal: [withheld] [withheld]",
            "Items: Failed: [withheld: IOException, No space left on device]",
            "Items: [withheld]",
            "Items: [withheld]"),
        lines());
  }

  @Test
  void anExceptionKeepsItsClassesFramesAndLiteralMessages() {
    var thrown = new IllegalStateException(SECRET, new IOException("the disk is gone"));
    thrown.addSuppressed(new IOException(SECRET));
    recent.publish(record(thrown));

    String text = String.join("\n", lines());
    assertFalse(text.contains(SECRET), text);
    assertTrue(text.contains("\tjava.lang.IllegalStateException: [withheld]\n\t\tat "), text);
    assertTrue(text.contains("RecentLogTest.anExceptionKeeps"), text);
    assertTrue(text.contains("\tCaused by: java.io.IOException: the disk is gone"), text);
  }

  private static TemplateRecord record(Throwable thrown) {
    for (var cause = thrown; cause != null; cause = cause.getCause()) {
      cause.setStackTrace(new StackTraceElement[] {cause.getStackTrace()[0]});
    }
    var event = new TemplateRecord(Level.SEVERE, "Failed", null);
    event.setThrown(thrown);
    return event;
  }

  @Test
  void aReviewedLoggerKeepsItsArgumentsOnOneLine() {
    logger("dev.stator.runtime.net.HostResolver").info("{} resolves", copy("db1\nforged"));

    assertEquals(List.of("HostResolver: db1\\nforged resolves"), lines());
  }

  @Test
  void routineEventsDoNotEvictWarnings() {
    log.warn("The warning");
    for (int i = 0; i < 100; i++) {
      log.info("Event {}", i);
    }

    var lines = lines();
    assertTrue(lines.getFirst().matches("# Older .*: \\d\\d informational, 0 warn.*"), "" + lines);
    assertEquals("Items: The warning", lines.get(1));
    assertEquals("Items: Event 99", lines.getLast());
  }

  @Test
  void refusalsSizingAndShareableArgumentsAreReadable() {
    new ThrottledWarning(logger(RefusalLog.class.getName())).warn(copy("Refused 10.0.0.1"));
    logger("dev.stator.deploy.sizing.ProcessSizing").info(copy("heap: 1 GiB"));
    new ThrottledWarning(log).warn("Job {} failed: {}", new Shareable(copy("split 3")), SECRET);
    assertEquals(
        List.of(
            "RefusalLog: Refused 10.0.0.1",
            "ProcessSizing: heap: 1 GiB",
            "Items: Job split 3 failed: [withheld]"),
        lines());
  }
}
