package dev.stator.chaos.availability;

import dev.stator.chaos.fault.NetnsDriver;
import dev.stator.chaos.fault.disk.IoMode;
import java.io.Closeable;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;

/** The effect of a {@link GrayFault} on its machines. */
enum Effect {
  STALLED_WRITES,
  SLOW_DISK,
  VERY_SLOW_DISK,
  STALLED_READS,
  SLOW_READS,
  STUTTER,
  PAUSE,
  PACKET_LOSS,
  CUT;

  boolean affectsReadsOnly() {
    return this == STALLED_READS || this == SLOW_READS;
  }

  boolean affectsDisk() {
    return affectsReadsOnly()
        || this == STALLED_WRITES
        || this == SLOW_DISK
        || this == VERY_SLOW_DISK;
  }

  /** Starts the fault. Closing the result ends it. */
  Closeable inject(NetnsDriver driver, List<String> members) throws IOException {
    String first = members.getFirst();
    return switch (this) {
      case STALLED_WRITES -> setIo(driver, members, IoMode.STALL_WRITE, 0);
      case SLOW_DISK -> setIo(driver, members, IoMode.SLOW, 200);
      case VERY_SLOW_DISK -> setIo(driver, members, IoMode.SLOW, 500);
      case STALLED_READS -> setIo(driver, members, IoMode.STALL_READ, 0);
      case SLOW_READS -> setIo(driver, members, IoMode.SLOW_READ, 200);
      case STUTTER -> stutter(driver, first);
      case PAUSE -> {
        driver.pause(first);
        yield () -> driver.resume(first);
      }
      case PACKET_LOSS -> {
        driver.losePackets(first, 20);
        yield driver::heal;
      }
      case CUT -> {
        driver.partition(Set.of(first), Set.of(members.getLast()));
        yield driver::heal;
      }
    };
  }

  private static Closeable setIo(NetnsDriver driver, List<String> members, IoMode mode, int amount)
      throws IOException {
    for (var member : members) {
      driver.setIo(member, mode, amount);
    }
    return () -> {
      for (var member : members) {
        driver.setIo(member, IoMode.NORMAL, 0);
      }
    };
  }

  private static Closeable stutter(NetnsDriver driver, String member) {
    var ended = new AtomicBoolean();
    var cycles =
        CompletableFuture.runAsync(
            () -> {
              try {
                while (!ended.get()) {
                  driver.pause(member);
                  Thread.sleep(600);
                  driver.resume(member);
                  Thread.sleep(200);
                }
              } catch (IOException | InterruptedException e) {
                throw new IllegalStateException("cannot signal " + member, e);
              }
            },
            Thread.ofPlatform().daemon()::start);
    return () -> {
      ended.set(true);
      cycles.join();
    };
  }
}
