package dev.stator.client.support.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.testing.Await;
import dev.stator.testing.Prerequisites;
import dev.stator.testing.TestProcess;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ProcessCpuTest {
  @ParameterizedTest
  @CsvSource({
    "0:02.57, 2570",
    "'125:00,01', 7500010",
    "01:02:03, 3723000",
    "2-00:00:01, 172801000",
    "'', 0"
  })
  void parsesTheTimeFormatsOfPs(String time, long millis) {
    assertEquals(millis, ProcessCpu.parse("  " + time + "\n").toMillis());
  }

  @Test
  void measuresAnotherProcess() {
    Prerequisites.processList();
    try (var busy =
        TestProcess.start(
            TestProcess.command(List.of("sh", "-c", "while kill -0 $PPID; do :; done")))) {
      Await.until("CPU time is reported", () -> ProcessCpu.micros(busy.pid()) > 0);
    }
  }

  @Test
  void ofThisProcessIsPositiveAndOfNoneZero() {
    Prerequisites.processList();
    assertTrue(ProcessCpu.micros(ProcessHandle.current().pid()) > 0);
    assertEquals(0, ProcessCpu.micros(Integer.MAX_VALUE));
  }
}
