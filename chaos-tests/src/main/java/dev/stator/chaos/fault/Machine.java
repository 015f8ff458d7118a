package dev.stator.chaos.fault;

import dev.stator.chaos.fault.disk.Disk;
import dev.stator.chaos.fault.disk.Ext4Disk;
import dev.stator.chaos.fault.disk.FileDamage;
import dev.stator.chaos.fault.disk.IoControl;
import dev.stator.chaos.fault.disk.TornWrites;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** One member of a {@link NetnsDriver}: its process, disk and clocks. */
final class Machine {
  /** With a larger offset, a secure process can find its certificate invalid and exit. */
  private static final Duration TLS_OFFSET_MAX = Duration.ofMinutes(1);

  final MemberSpec spec;
  final Disk disk;
  final IoControl io;
  final StoppableClocks clocks;
  final SupervisedProcess process;

  private final Path clock;

  /** Counts the faults, other than I/O errors, that explain an exit of the running process. */
  private final AtomicInteger faults = new AtomicInteger();

  private volatile boolean damagedSinceLastStart;
  private volatile boolean clockBreaksTls;
  private long pausedNanos;

  Machine(MemberSpec spec, Disk disk, ProcessBuilder builder, Consumer<String> runLog)
      throws IOException {
    this.spec = spec;
    this.disk = disk;
    io = new IoControl(NamespaceSandbox.SCRATCH.resolve(spec.name() + ".io"), disk.root());
    clock = NamespaceSandbox.SCRATCH.resolve(spec.name() + ".faketime");
    clocks = new StoppableClocks(NamespaceSandbox.SCRATCH.resolve(spec.name() + ".pauses"));
    builder.environment().putAll(io.environment());
    builder.environment().putAll(clocks.environment());
    builder.environment().putAll(MovableClock.environment(clock.toString()));
    process = new SupervisedProcess(spec.name(), builder, this::watchFaults, runLog);
    skew(Duration.ZERO);
  }

  private BooleanSupplier watchFaults() {
    boolean startsWithFault = damagedSinceLastStart || clockBreaksTls || disk.isFilled();
    damagedSinceLastStart = false;
    int before = faults.get() + io.errors();
    return () -> startsWithFault || io.isStalled() || faults.get() + io.errors() > before;
  }

  void skew(Duration offset) throws IOException {
    clockBreaksTls =
        spec.arguments().contains("--security-dir") && offset.abs().compareTo(TLS_OFFSET_MAX) > 0;
    if (clockBreaksTls) {
      faults.incrementAndGet();
    }
    var next = Files.writeString(Path.of(clock + ".next"), MovableClock.offset(offset) + "\n");
    Files.move(next, clock, StandardCopyOption.ATOMIC_MOVE);
  }

  void pause() throws IOException {
    process.pause();
    pausedNanos = System.nanoTime();
  }

  void resumeWithClocksBehind() throws IOException {
    // After an I/O error, the supervisor may have started another process during the pause.
    if (process.isPaused()) {
      clocks.hide(System.nanoTime() - pausedNanos);
    }
    process.resume();
  }

  void fillDisk() {
    faults.incrementAndGet();
    disk.fill();
  }

  String damageFile(FileDamage damage, Random random) throws IOException {
    damagedSinceLastStart = true;
    boolean filled = disk.isFilled();
    disk.free();
    var change = damage.applyToAnyFile(disk.root(), random);
    if (filled) {
      disk.fill();
    }
    return change;
  }

  /**
   * Kills the process and discards its unsynced writes.
   *
   * @param tearing chooses how to tear the logs, or null to leave them whole
   * @return how many logs were torn
   */
  int cutPower(@Nullable Random tearing) throws IOException {
    if (!(disk instanceof Ext4Disk image)) {
      throw new IllegalStateException("create the driver with the fault power-cut");
    }
    process.kill();
    io.blockFsync(false);
    boolean filled = disk.isFilled();
    var unfinished = new TornWrites(disk.root());
    image.cutPower();
    // The cut can also discard the filler file, or its deletion.
    disk.free();
    int torn = tearing == null ? 0 : unfinished.apply(tearing);
    if (filled) {
      disk.fill();
    }
    return torn;
  }
}
