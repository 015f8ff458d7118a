package dev.stator.client.operate.advise;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.stator.testing.TestPorts;
import java.io.IOException;
import java.time.Instant;
import java.time.ZonedDateTime;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

class AdviseOptionsTest {

  private static final ZonedDateTime NOW = ZonedDateTime.parse("2026-03-02T00:10:00+02:00");

  @ParameterizedTest
  @CsvSource({
    "now, 22:10:00",
    "90s, 22:08:30",
    "10m, 22:00:00",
    "1h, 21:10:00",
    "00:05:30, 22:05:30",
    "00:11, 22:11:00",
    "23:50, 21:50:00",
    "2026-03-01T21:00:01Z, 21:00:01"
  })
  void timesAreRelativeLocalOrIso(String text, String utc) {
    assertEquals(
        Instant.parse("2026-03-01T" + utc + "Z").toEpochMilli(),
        TimeArgument.parse("--to", text, NOW));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "--from=yesterday",
        "--from=10",
        "--to=",
        "--to=+999999999-01-01T00:00:00Z",
        "--from=5m --to=10m",
        "--scale=0",
        "--scale=NaN",
        "--scale=1e7"
      })
  void invalidOptionsAreRejectedBeforeConnecting(String options) throws IOException {
    String arguments = options + " --control-plane=127.0.0.1:" + TestPorts.reserve();

    assertEquals(2, new CommandLine(new AdviseCommand()).execute(arguments.split(" ")));
  }
}
