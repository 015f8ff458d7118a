package dev.stator.api.aging;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.stator.testing.Checkout;
import dev.stator.testing.Prerequisites;
import dev.stator.testing.TestProcess;
import java.io.IOException;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.nio.LongBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;

/**
 * The clock of the processes that preload {@code skip_time.c}. A skip advances their wall and
 * monotonic clocks together, so it starts no deletion hold. To a server it looks like a long pause:
 * timers fire once, leases end, and groups may elect new leaders.
 */
final class SkippingClock implements InstantSource {
  private static final Path SOURCE =
      Checkout.ROOT.resolve("chaos-tests/api-tests/src/test/resources/aging/skip_time.c");
  private static final int FILE_BYTES = 1 << 20;

  private final Path library;
  private final Path file;
  private final LongBuffer skips;
  private volatile long skippedSeconds;

  SkippingClock(Path directory) throws IOException {
    Prerequisites.require(
        System.getProperty("os.name").equals("Linux"), "skipping time needs Linux");
    library = directory.resolve("skip_time.so");
    file = directory.resolve("skips");
    String cc = Prerequisites.program("cc").toString();
    var compiled =
        TestProcess.run(
            TestProcess.command(
                List.of(cc, "-O2", "-shared", "-fPIC", "-o", "" + library, "" + SOURCE, "-ldl")));
    assertEquals(0, compiled.exitCode(), compiled.output());
    try (var channel =
        FileChannel.open(
            file, StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
      skips =
          channel
              .map(FileChannel.MapMode.READ_WRITE, 0, FILE_BYTES)
              .order(ByteOrder.nativeOrder())
              .asLongBuffer();
    }
  }

  /** Makes a command use this clock. */
  ProcessBuilder preload(ProcessBuilder command) {
    command.environment().put("LD_PRELOAD", library.toString());
    command.environment().put("SKIP_FILE", file.toString());
    return command;
  }

  synchronized void skip(Duration time) {
    skippedSeconds += time.toSeconds();
    int count = (int) skips.get(0);
    skips.put(2 + 2 * count, Duration.between(Instant.EPOCH, Instant.now()).toNanos());
    skips.put(3 + 2 * count, skippedSeconds);
    VarHandle.releaseFence();
    skips.put(0, count + 1);
  }

  /** Skips a minute that Ratis takes for a pause of the JVM, so that every leader steps down. */
  synchronized void pause() {
    skip(Duration.ofMinutes(1));
    skips.put(1, skippedSeconds);
  }

  @Override
  public Instant instant() {
    return Instant.now().plusSeconds(skippedSeconds);
  }
}
