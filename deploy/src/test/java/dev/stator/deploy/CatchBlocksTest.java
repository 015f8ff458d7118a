package dev.stator.deploy;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.stator.testing.Checkout;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** A server must not catch every exception, log it and continue without reporting defects. */
class CatchBlocksTest {
  private static final String EXEMPTIONS = "deploy/src/test/resources/catch-exemptions.txt";
  private static final List<String> MODULES =
      List.of(
          "control-plane",
          "storage-node",
          "router",
          "lib/archive",
          "lib/replication",
          "lib/rpc",
          "lib/runtime");

  /** The formatter puts the end of a block at the indentation of its start. */
  private static final Pattern CATCH_ALL =
      Pattern.compile(
          "(?s)\\n( ++)} catch \\([^)]*\\b(?:RuntimeException|Exception|Error|Throwable)\\b(?=(.*?)\\n\\1})");

  @Test
  void aBlockThatLogsAnyExceptionAlsoReportsIt() throws IOException {
    var exempt = Files.readAllLines(Checkout.ROOT.resolve(EXEMPTIONS));
    var offenders = new ArrayList<String>();
    for (String module : MODULES) {
      try (var files = Files.walk(Checkout.ROOT.resolve(module, "src/main/java"))) {
        for (var file : files.filter(Files::isRegularFile).toList()) {
          String name = file.getFileName().toString();
          if (!exempt.contains(name) && onlyLogs(Files.readString(file))) {
            offenders.add(name);
          }
        }
      }
    }
    assertEquals(
        List.of(), offenders, "Call UnexpectedExceptions.check, or give a reason in " + EXEMPTIONS);
  }

  private static boolean onlyLogs(String source) {
    return CATCH_ALL
        .matcher(source)
        .results()
        .map(match -> match.group(2))
        .anyMatch(body ->
            body.contains("LOG.")
                && !body.contains("throw ")
                && !body.contains("UnexpectedExceptions.check("));
  }
}
