package dev.stator.runtime.cpu;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MachineCpuTest {
  @Test
  void countsStolenTimeAsBusyAndIgnoresCoresOfOtherProcesses(@TempDir Path proc)
      throws IOException {
    Files.createDirectory(proc.resolve("self"));
    Files.writeString(proc.resolve("self/status"), "Name:\tjava\nCpus_allowed_list:\t0,2-3\n");
    var stat =
        """
        cpu  9 9 9 9 9 9 9 9 9 9
        cpu0 %1$s
        cpu1 %2$s
        cpu2 %1$s
        cpu3 %3$s
        intr 1 2
        """;
    var start = "100 0 0 100 0 0 0 0 0 0";
    Files.writeString(proc.resolve("stat"), stat.formatted(start, start, start));
    var cpu = new MachineCpu(proc);

    var halfStolen = "140 0 10 100 0 0 0 50 40 0";
    var idle = "100 0 0 150 50 0 0 0 0 0";
    Files.writeString(proc.resolve("stat"), stat.formatted(halfStolen, idle, idle));

    assertEquals(2.0 / 3, cpu.measure(), 1e-9);
  }
}
