package dev.stator.chaos.fault;

import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.api.command.InspectContainerResponse.ContainerState;
import com.github.dockerjava.api.exception.DockerException;
import com.github.dockerjava.api.model.Capability;
import com.github.dockerjava.api.model.Network.Ipam;
import dev.stator.chaos.fault.disk.FileDamage;
import dev.stator.chaos.fault.disk.IoMode;
import dev.stator.chaos.shell.Shell;
import dev.stator.storage.planted.PlantedBugs;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.testcontainers.DockerClientFactory;
import org.testcontainers.containers.GenericContainer;
import org.testcontainers.containers.Network;
import org.testcontainers.utility.MountableFile;

/**
 * A container per process, by Testcontainers, in a network of their own in which each has a fixed
 * address; this process reaches them through the network's bridge, so it must run on the daemon's
 * machine (Linux).
 *
 * <p>Network faults are rules within the containers, set with the tools of {@link DockerImage}.
 * They end when the container is killed. No container is disconnected from the network, because a
 * starting server would exit if it lost its address.
 *
 * <p>Only {@link #kill} explains an exit. Any other exit is recorded, and later faults have no
 * effect on that member until it is restarted.
 */
public final class DockerDriver implements Driver {
  private static final String DATA = "/data/stator";
  private static final String CLOCK = "/tmp/faketime";
  private static final String FAKETIME = "/usr/lib/x86_64-linux-gnu/faketime/libfaketimeMT.so.1";
  private static final String LAUNCHER_OPTIONS = "STATOR_JAVA_OPTS";

  private final Program program;
  private final Path folder;
  private final boolean skewable;
  private final Consumer<String> runLog;
  private final DockerClient docker;
  private final Network network;
  private final Set<String> tools;
  private final Map<String, MemberSpec> specs = new LinkedHashMap<>();
  private final Map<String, GenericContainer<?>> containers = new LinkedHashMap<>();
  private final Set<String> killed = new TreeSet<>();
  private final Set<String> exited = new TreeSet<>();
  private final List<String> unexplainedExits = new ArrayList<>();
  private final Set<String> filtered = new TreeSet<>();
  private final Set<String> slow = new TreeSet<>();

  /**
   * @param program what {@link #run} runs, on this machine
   * @param skewable loads the library that moves wall clocks, where the image has it
   */
  public DockerDriver(Program program, Path folder, boolean skewable, Consumer<String> runLog)
      throws IOException {
    this.program = program;
    this.folder = folder;
    this.runLog = runLog;
    DockerImage.build();
    docker = DockerClientFactory.instance().client();
    network =
        Network.builder()
            .createNetworkCmdModifier(command ->
                command.withIpam(
                    new Ipam().withConfig(new Ipam.Config().withSubnet(Topology.SUBNET))))
            .build();
    tools = tools();
    this.skewable = skewable && tools.contains(FAKETIME);
  }

  /**
   * What the process that uses this driver must find in its environment. Testcontainers' reaper
   * would need an image from a registry; containers are removed by {@link #close} and by
   * Testcontainers' own shutdown hook.
   */
  public static Map<String, String> environment() {
    var environment = new HashMap<>(Map.of("TESTCONTAINERS_RYUK_DISABLED", "true"));
    if (Files.exists(Path.of("/.dockerenv"))) {
      // Else it would look for this machine from within another container, by another image.
      environment.put("TESTCONTAINERS_HOST_OVERRIDE", "127.0.0.1");
    }
    return environment;
  }

  private static Set<String> tools() throws IOException {
    var look = "for t in iptables tc; do command -v $t; done; ls " + FAKETIME + "; true";
    var found = new TreeSet<String>();
    var command =
        List.of(
            "docker",
            "run",
            "--rm",
            "--user",
            "0",
            "--entrypoint",
            "sh",
            DockerImage.NAME,
            "-c",
            look);
    for (var line : Shell.attempt(command, "").output().lines().toList()) {
      found.add(line.startsWith(FAKETIME) ? FAKETIME : Path.of(line).getFileName().toString());
    }
    return found;
  }

  @Override
  public void start(MemberSpec member) throws IOException {
    var container = new GenericContainer<>(DockerImage.NAME);
    container.withNetwork(network).withCommand(member.arguments().toArray(String[]::new));
    container.withEnv(environment(member));
    if (member.arguments().contains("--planted-bug")) {
      container.withCopyFileToContainer(
          MountableFile.forHostPath(Program.distribution().resolve(PlantedBugs.JAR), 0644),
          "/opt/stator/" + PlantedBugs.JAR);
    }
    container.withCreateContainerCmdModifier(command -> {
      command.withIpv4Address(member.address());
      Objects.requireNonNull(command.getHostConfig())
          .withCapAdd(Capability.NET_ADMIN)
          .withInit(true);
    });
    specs.put(member.name(), member);
    containers.put(member.name(), container);
    container.start();
  }

  private Map<String, String> environment(MemberSpec member) {
    var environment = new HashMap<>(Map.of(LAUNCHER_OPTIONS, "-XX:TieredStopAtLevel=1"));
    environment.put("STATOR_MEMORY", "small");
    if (skewable && member.storesItems()) {
      environment.put("LD_PRELOAD", FAKETIME);
      environment.put("NO_FAKE_STAT", "1"); // the AOT cache needs the jars' real times
      environment.putAll(MovableClock.environment(CLOCK));
    }
    return environment;
  }

  @Override
  public boolean alive(String member) {
    var state = state(member);
    if (Boolean.TRUE.equals(state.getRunning())) {
      return true;
    }
    long code = Objects.requireNonNull(state.getExitCodeLong());
    boolean explained = killed.contains(member) && code == SupervisedProcess.KILLED_CODE;
    if (!explained && exited.add(member)) {
      unexplainedExits.add(member + " exited with code " + code);
      runLog.accept("unexplained: " + unexplainedExits.getLast());
    }
    return false;
  }

  private interface ContainerAction {
    void run() throws IOException;
  }

  /** Runs an action that needs a running container, and ignores its failure after an exit. */
  private void unlessExited(String member, ContainerAction action) throws IOException {
    try {
      action.run();
    } catch (IOException | DockerException e) {
      if (alive(member) || !exited.contains(member)) {
        throw e;
      }
    }
  }

  private ContainerState state(String member) {
    return docker.inspectContainerCmd(id(member)).exec().getState();
  }

  @Override
  public String data(String member) {
    return DATA;
  }

  @Override
  public URI reach(String member, int port) {
    return URI.create("http://" + spec(member).address() + ":" + port);
  }

  @Override
  public Shell.Finished run(List<String> arguments) throws IOException {
    return Shell.attempt(program.command(arguments), "");
  }

  @Override
  public @Nullable String home() {
    return null; // a container's network need not lead to this machine
  }

  @Override
  public Path logs() throws IOException {
    var logs = Files.createDirectories(folder.resolve("logs"));
    for (var entry : containers.entrySet()) {
      Files.writeString(logs.resolve(entry.getKey() + ".log"), entry.getValue().getLogs());
    }
    return logs;
  }

  @Override
  public void kill(String member) throws IOException {
    resume(member);
    unlessExited(member, () -> docker.killContainerCmd(id(member)).withSignal("SIGKILL").exec());
    killed.add(member);
    forget(member);
  }

  /** Rules within a container end with its process. */
  private void forget(String member) {
    filtered.remove(member);
    slow.remove(member);
  }

  @Override
  public void restart(String member) throws IOException {
    if (alive(member)) {
      kill(member);
    }
    killed.remove(member);
    exited.remove(member);
    forget(member);
    docker.startContainerCmd(id(member)).exec();
  }

  @Override
  public void pause(String member) throws IOException {
    unlessExited(member, () -> docker.pauseContainerCmd(id(member)).exec());
  }

  @Override
  public void resume(String member) {
    if (Boolean.TRUE.equals(state(member).getPaused())) {
      docker.unpauseContainerCmd(id(member)).exec();
    }
  }

  @Override
  public void isolate(String member) throws IOException {
    filtered.add(member);
    within(member, "iptables", "-w", "-A", "INPUT", "!", "-i", "lo", "-j", "DROP");
    within(member, "iptables", "-w", "-A", "OUTPUT", "!", "-o", "lo", "-j", "DROP");
  }

  @Override
  public void partition(Set<String> side, Set<String> other) throws IOException {
    for (var member : side) {
      for (var stranger : other) {
        oneWay(stranger, member);
        oneWay(member, stranger);
      }
    }
  }

  @Override
  public void oneWay(String from, String to) throws IOException {
    filtered.add(to);
    within(to, "iptables", "-w", "-A", "INPUT", "-s", spec(from).address(), "-j", "DROP");
  }

  @Override
  public void slowLink(String member, int kilobitsPerSecond) throws IOException {
    slow.add(member);
    var rate = kilobitsPerSecond + "kbit";
    onLink(member, "tc qdisc replace dev $link root tbf rate " + rate + " burst 16kb latency 2s");
  }

  /** Runs a script in which $link is the member's network device. */
  private void onLink(String member, String script) throws IOException {
    var find = "link=$(ip -o -4 addr | grep -F '" + spec(member).address() + "/' | cut -d' ' -f2)";
    within(member, "sh", "-c", find + " && " + script);
  }

  @Override
  public void heal() throws IOException {
    for (var member : filtered) {
      within(member, "iptables", "-w", "-F");
    }
    filtered.clear();
    for (var member : slow) {
      onLink(member, "tc qdisc del dev $link root");
    }
    slow.clear();
  }

  /** Runs a fault tool as root. The server runs as the image's own user. */
  private void within(String member, String... command) throws IOException {
    var whole = new ArrayList<>(List.of("docker", "exec", "--user", "0", id(member)));
    whole.addAll(List.of(command));
    unlessExited(member, () -> Shell.run(whole, ""));
  }

  @Override
  public void skew(String member, Duration offset) throws IOException {
    if (skewable) {
      // Replaced in one step, so that the server never reads an empty file.
      var script = "echo \"$1\" >\"$0.next\" && mv \"$0.next\" \"$0\"";
      within(member, "sh", "-c", script, CLOCK, MovableClock.offset(offset));
    }
  }

  @Override
  public void fillDisk(String member) {
    throw new UnsupportedOperationException(unable(FaultKind.FULL_DISK));
  }

  @Override
  public void freeDisk(String member) {
    // It was never filled.
  }

  @Override
  public void cutPower(List<String> members) {
    throw new UnsupportedOperationException(unable(FaultKind.POWER_CUT));
  }

  @Override
  public int tearWrites(List<String> members, Random random) {
    throw new UnsupportedOperationException(unable(FaultKind.TORN_WRITE));
  }

  @Override
  public String damageFile(String member, FileDamage damage, Random random) {
    throw new UnsupportedOperationException(unable(FaultKind.FILE_DAMAGE));
  }

  @Override
  public void resumeWithClocksBehind(String member) {
    throw new UnsupportedOperationException(unable(FaultKind.HIDDEN_PAUSE));
  }

  @Override
  public void correctWallClock(String member) {
    throw new UnsupportedOperationException(unable(FaultKind.HIDDEN_PAUSE));
  }

  @Override
  public void setIo(String member, IoMode mode, int amount) {
    throw new UnsupportedOperationException(unable(FaultKind.IO_ERROR));
  }

  @Override
  public int ioErrors() {
    return 0;
  }

  @Override
  public List<String> unexplainedExits() {
    containers.keySet().forEach(this::alive); // records new exits
    return List.copyOf(unexplainedExits);
  }

  @Override
  public void saveData(Path directory) throws IOException {
    for (var member : containers.keySet()) {
      if (alive(member)) {
        kill(member);
      }
      Shell.run("docker", "cp", id(member) + ":" + DATA, directory.resolve(member).toString());
    }
  }

  @Override
  public String unable(FaultKind kind) {
    return switch (kind) {
      case KILL, KILL_ALL, PAUSE, LONG_PAUSE -> "";
      case ISOLATE, PARTITION, ONE_WAY -> needs("iptables");
      case SLOW_LINK -> needs("tc");
      case SKEW -> skewable ? "" : needs(FAKETIME);
      case FULL_DISK -> "a container's disk has no size of its own";
      case POWER_CUT, TORN_WRITE, FILE_DAMAGE, IO_ERROR, SLOW_DISK, CLOCK_JUMP, HIDDEN_PAUSE ->
          "it needs --driver netns";
    };
  }

  private String needs(String tool) {
    return tools.contains(tool) ? "" : "the image has no " + tool;
  }

  @Override
  public void close() {
    containers.values().forEach(GenericContainer::stop);
    network.close();
  }

  private String id(String member) {
    var container = containers.get(member);
    if (container == null) {
      throw new IllegalArgumentException("no member " + member);
    }
    return container.getContainerId();
  }

  private MemberSpec spec(String member) {
    return Objects.requireNonNull(specs.get(member), member);
  }
}
