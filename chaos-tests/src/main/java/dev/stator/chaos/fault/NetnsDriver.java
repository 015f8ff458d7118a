package dev.stator.chaos.fault;

import dev.stator.chaos.fault.disk.Disk;
import dev.stator.chaos.fault.disk.Ext4Disk;
import dev.stator.chaos.fault.disk.FileDamage;
import dev.stator.chaos.fault.disk.IoControl;
import dev.stator.chaos.fault.disk.IoMode;
import dev.stator.chaos.fault.disk.MemoryDisk;
import dev.stator.chaos.shell.Shell;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Real processes, each in a network namespace of its own with a small disk of its own, in an {@link
 * NamespaceSandbox}. Only power cuts and torn writes need root, where user namespaces are allowed.
 */
public final class NetnsDriver implements Driver {
  private static final Path FAKETIME =
      Path.of("/usr/lib/x86_64-linux-gnu/faketime/libfaketimeMT.so.1");

  /** Fsyncs are blocked for this long before a power cut, so that it interrupts some of them. */
  private static final Duration FSYNC_BLOCK = Duration.ofMillis(100);

  private static final String MOUNT_AND_RUN =
      "mount -o \"$1\" \"$2\" \"$3\" || exit 125; shift 3; exec \"$@\"";

  private final Program program;
  private final Path folder;
  private final Consumer<String> runLog;
  private final Map<FaultKind, String> unable = new EnumMap<>(FaultKind.class);
  private final @Nullable Path ioLibrary;
  private final @Nullable Path pauseLibrary;
  private final SwitchNetwork network;
  private final Map<String, Machine> machines = new LinkedHashMap<>();

  /**
   * @param folder empty; holds the members' disks and logs
   * @param faults the faults to prepare for; they decide the kind of disk and the preloaded
   *     libraries
   */
  public NetnsDriver(Program program, Path folder, Set<FaultKind> faults, Consumer<String> runLog)
      throws IOException {
    if (!NamespaceSandbox.inside()) {
      throw new IllegalStateException("start this process with NamespaceSandbox.enter");
    }
    this.program = program;
    this.folder = folder;
    this.runLog = runLog;
    for (var kind : FaultKind.values()) {
      unable.put(kind, faults.contains(kind) ? missingPrerequisite(kind) : "it was not requested");
    }
    ioLibrary =
        injectsAny(
                FaultKind.POWER_CUT, FaultKind.TORN_WRITE, FaultKind.IO_ERROR, FaultKind.SLOW_DISK)
            ? IoControl.compile(NamespaceSandbox.SCRATCH)
            : null;
    pauseLibrary =
        injectsAny(FaultKind.HIDDEN_PAUSE)
            ? StoppableClocks.compile(NamespaceSandbox.SCRATCH)
            : null;
    Files.createDirectories(logs());
    network = new SwitchNetwork();
  }

  private static String missingPrerequisite(FaultKind kind) throws IOException {
    return switch (kind) {
      case SKEW, CLOCK_JUMP ->
          Files.exists(FAKETIME)
              ? ""
              : FAKETIME + " is missing (Debian: apt-get install libfaketime)";
      case POWER_CUT, TORN_WRITE ->
          IoControl.unable().isEmpty()
              ? Ext4Disk.unable(NamespaceSandbox.SCRATCH)
              : IoControl.unable();
      case IO_ERROR, SLOW_DISK, HIDDEN_PAUSE -> IoControl.unable();
      case KILL,
          KILL_ALL,
          PAUSE,
          LONG_PAUSE,
          ISOLATE,
          PARTITION,
          ONE_WAY,
          SLOW_LINK,
          FULL_DISK,
          FILE_DAMAGE ->
          "";
    };
  }

  private boolean injectsAny(FaultKind... kinds) {
    return Stream.of(kinds).anyMatch(kind -> unable(kind).isEmpty());
  }

  @Override
  public void start(MemberSpec member) throws IOException {
    network.add(member.name(), member.address());
    var root = Files.createDirectories(disk(member.name()));
    var image = NamespaceSandbox.SCRATCH.resolve(member.name() + ".img");
    Disk disk =
        injectsAny(FaultKind.POWER_CUT, FaultKind.TORN_WRITE)
            ? Ext4Disk.create(root, image, program.diskBytes())
            : MemoryDisk.create(root, program.diskBytes());
    var machine = new Machine(member, disk, command(member), runLog);
    machines.put(member.name(), machine);
    machine.process.start();
  }

  private ProcessBuilder command(MemberSpec member) {
    var builder = onMachine(member.name(), program.command(member.arguments()));
    var libraries = new ArrayList<String>();
    if (ioLibrary != null) {
      libraries.add(ioLibrary.toString());
    }
    if (pauseLibrary != null) {
      libraries.add(pauseLibrary.toString());
    }
    if (injectsAny(FaultKind.CLOCK_JUMP) || (injectsAny(FaultKind.SKEW) && member.storesItems())) {
      libraries.add(FAKETIME.toString());
    }
    builder.environment().put("LD_PRELOAD", String.join(":", libraries));
    return builder;
  }

  private ProcessBuilder onMachine(String member, List<String> command) {
    var builder = new ProcessBuilder(SwitchNetwork.as(member, command));
    // As in the systemd units, this file is not on the data disk.
    builder
        .environment()
        .put(
            "STATOR_MEMBER_RECORD",
            NamespaceSandbox.SCRATCH.resolve(member + ".member").toString());
    return builder
        .redirectErrorStream(true)
        .redirectOutput(ProcessBuilder.Redirect.appendTo(log(member).toFile()))
        .redirectInput(ProcessBuilder.Redirect.from(Path.of("/dev/null").toFile()));
  }

  /**
   * Starts a killed member in another set-up, without a supervisor. The disk is mounted in a
   * namespace of that process, so the mount ends with it, and is read-only also for root.
   */
  public Process startOnce(Launch launch) throws IOException {
    var member = launch.member();
    network.addAddress(member.name(), member.address());
    var command = new ArrayList<>(List.of("unshare", "--mount", "bash", "-c", MOUNT_AND_RUN, "-"));
    command.add(launch.readOnly() ? "bind,ro" : "bind");
    command.addAll(List.of(launch.disk().toString(), disk(member.name()).toString()));
    command.addAll(launch.program().command(member.arguments()));
    return onMachine(member.name(), command).start();
  }

  public Program program() {
    return program;
  }

  /** Returns the file with the output of all starts of a member. */
  public Path log(String member) {
    return logs().resolve(member + ".log");
  }

  @Override
  public boolean alive(String member) {
    return machine(member).process.alive();
  }

  @Override
  public List<String> unexplainedExits() {
    return machines.values().stream()
        .flatMap(machine -> machine.process.unexplainedExits().stream())
        .toList();
  }

  @Override
  public String data(String member) {
    return disk(member).resolve("stator").toString();
  }

  @Override
  public URI reach(String member, int port) {
    return URI.create("http://" + machine(member).spec.address() + ":" + port);
  }

  @Override
  public Shell.Finished run(List<String> arguments) throws IOException {
    return Shell.attempt(program.command(arguments), "");
  }

  @Override
  public String home() {
    return Topology.CLIENT_ADDRESS;
  }

  @Override
  public Path logs() {
    return folder.resolve("logs");
  }

  @Override
  public void kill(String member) {
    machine(member).process.kill();
  }

  @Override
  public void restart(String member) throws IOException {
    kill(member);
    machine(member).process.start();
  }

  @Override
  public void pause(String member) throws IOException {
    machine(member).pause();
  }

  @Override
  public void resume(String member) throws IOException {
    machine(member).process.resume();
  }

  @Override
  public void resumeWithClocksBehind(String member) throws IOException {
    machine(member).resumeWithClocksBehind();
  }

  @Override
  public void correctWallClock(String member) {
    machine(member).clocks.correctWallClock();
  }

  @Override
  public void isolate(String member) throws IOException {
    partition(Set.of(member), network.others(member));
  }

  @Override
  public void partition(Set<String> side, Set<String> other) throws IOException {
    network.cut(side, other);
    network.cut(other, side);
  }

  @Override
  public void oneWay(String from, String to) throws IOException {
    network.cut(Set.of(from), Set.of(to));
  }

  @Override
  public void slowLink(String member, int kilobitsPerSecond) throws IOException {
    network.limit(member, kilobitsPerSecond);
  }

  /** Drops a random share of the packets that a member sends, until {@link #heal}. */
  public void losePackets(String member, int percent) throws IOException {
    network.lose(member, percent);
  }

  /**
   * Delays a member's packets to some others for the rest of the run. Call it once for a member.
   * Needs /dev/net/tun.
   */
  public void delayPackets(String member, List<String> receivers, Duration delay)
      throws IOException {
    network.delay(
        machine(member).spec, receivers.stream().map(each -> machine(each).spec).toList(), delay);
  }

  /** Returns how many disk calls of all members {@link #setIo} has slowed or stalled. */
  public int ioDelays() {
    return machines.values().stream().mapToInt(machine -> machine.io.delays()).sum();
  }

  @Override
  public void heal() throws IOException {
    network.heal();
  }

  @Override
  public void skew(String member, Duration offset) throws IOException {
    machine(member).skew(offset);
  }

  @Override
  public void fillDisk(String member) {
    machine(member).fillDisk();
  }

  @Override
  public void freeDisk(String member) throws IOException {
    machine(member).disk.free();
  }

  @Override
  public void cutPower(List<String> members) throws IOException {
    var _ = cutTogether(members, null);
  }

  @Override
  public int tearWrites(List<String> members, Random random) throws IOException {
    return cutTogether(members, random);
  }

  private int cutTogether(List<String> members, @Nullable Random tearing) throws IOException {
    var cuts = new ArrayList<Callable<Integer>>();
    for (var member : members) {
      var machine = machine(member);
      var random = tearing == null ? null : new Random(tearing.nextLong());
      machine.io.blockFsync(true);
      cuts.add(() -> machine.cutPower(random));
    }
    try (var executor = Executors.newCachedThreadPool()) {
      Thread.sleep(FSYNC_BLOCK);
      int torn = 0;
      for (var cut : executor.invokeAll(cuts)) {
        torn += cut.get();
      }
      return torn;
    } catch (ExecutionException e) {
      throw new IOException("the power cut of " + members + " failed", e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted", e);
    }
  }

  @Override
  public String damageFile(String member, FileDamage damage, Random random) throws IOException {
    return machine(member).damageFile(damage, random);
  }

  @Override
  public void setIo(String member, IoMode mode, int amount) throws IOException {
    machine(member).io.set(mode, amount);
  }

  @Override
  public int ioErrors() {
    return machines.values().stream().mapToInt(machine -> machine.io.errors()).sum();
  }

  @Override
  public String unable(FaultKind kind) {
    return unable.getOrDefault(kind, "");
  }

  @Override
  public void saveData(Path directory) throws IOException {
    machines.keySet().forEach(this::kill);
    for (var member : machines.keySet()) {
      if (Files.exists(Path.of(data(member)))) {
        Shell.run("cp", "-aT", data(member), directory.resolve(member).toString());
      }
    }
  }

  /** Kills the processes and unmounts their disks. The network ends with the sandbox. */
  @Override
  public void close() {
    machines.keySet().forEach(this::kill);
    try {
      for (var machine : machines.values()) {
        machine.disk.unmount();
      }
      machines.clear();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private Machine machine(String member) {
    var machine = machines.get(member);
    if (machine == null) {
      throw new IllegalArgumentException("no member " + member);
    }
    return machine;
  }

  /** Returns the mount point of a member's disk. */
  public Path disk(String member) {
    return folder.resolve("mounts").resolve(member);
  }
}
