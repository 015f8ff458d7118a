package dev.stator.chaos.fault;

import static dev.stator.chaos.fault.NetnsTrial.expect;
import static dev.stator.chaos.fault.NetnsTrial.soon;

import dev.stator.chaos.shell.Shell;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Tries the driver's faults on one container. Runs in the network of a Docker daemon that has no
 * other container. The arguments are a folder and the name of a {@link Case}.
 */
public final class DockerTrial {
  private static final Topology TOPOLOGY =
      new Topology(1, 3, 3, 1, 1, Duration.ofSeconds(2), List.of(), List.of(), null);
  private static final int CONNECT_TIMEOUT_MILLIS = 2000;
  private static final int RECEIVE_TIMEOUT_MILLIS = 30_000;

  public enum Case {
    ISOLATION,
    UNEXPLAINED_EXIT
  }

  private DockerTrial() {}

  public static void main(String[] arguments) throws IOException {
    var runLog = new ArrayList<String>();
    try (var driver =
        new DockerDriver(Program.stator(), Path.of(arguments[0]), false, runLog::add)) {
      var member = TOPOLOGY.members(driver::data).getFirst();
      driver.start(member);
      switch (Case.valueOf(arguments[1])) {
        case ISOLATION -> isolation(driver, member);
        case UNEXPLAINED_EXIT -> unexplainedExit(driver, member.name(), runLog);
      }
    }
  }

  /** Isolates the container before its server listens. */
  private static void isolation(Driver driver, MemberSpec member) throws IOException {
    driver.isolate(member.name());
    soon("it listens or exits", () -> listens(driver, member) || !driver.alive(member.name()));
    expect("it starts while isolated", driver.unexplainedExits().isEmpty());
    expect("it is unreachable", !acceptsConnection(member));

    // A TCP connection would not show which direction is blocked.
    try (var receiver = new DatagramSocket(new InetSocketAddress(gateway(), 0))) {
      sendFromContainer("isolated", receiver);
      driver.heal();
      sendFromContainer("healed", receiver);
      expect("it sends nothing until it is healed", receive(receiver).equals("healed"));
    }
    soon("it is reachable after healing", () -> acceptsConnection(member));
  }

  private static void unexplainedExit(Driver driver, String member, List<String> runLog)
      throws IOException {
    driver.kill(member);
    expect("a kill is not reported", driver.unexplainedExits().isEmpty());
    driver.restart(member);

    var exit = member + " exited with code 137";
    Shell.run("docker", "kill", container());
    driver.restart(member);
    expect("an exit is reported after a restart", driver.unexplainedExits().equals(List.of(exit)));
    expect("it is logged", runLog.equals(List.of("unexplained: " + exit)));

    driver.isolate(member);
    driver.slowLink(member, 100);
    Shell.run("docker", "kill", container());
    driver.heal();
    driver.pause(member);
    driver.resume(member);
    driver.isolate(member);
    driver.kill(member);
    driver.restart(member);
    expect("it runs again", driver.alive(member));
    expect("each exit is reported once", driver.unexplainedExits().equals(List.of(exit, exit)));

    Shell.run("docker", "kill", container());
    driver.kill(member);
    expect("a kill does not explain an earlier exit", driver.unexplainedExits().size() == 3);
  }

  private static String container() throws IOException {
    return Shell.run("docker", "ps", "--quiet").strip();
  }

  /** Returns the address of this process in the container's network. */
  private static String gateway() throws IOException {
    var format = "{{range .NetworkSettings.Networks}}{{.Gateway}}{{end}}";
    return Shell.run("docker", "inspect", "--format", format, container()).strip();
  }

  /** Ignores the exit code, because sending a packet that the firewall drops is an error. */
  private static void sendFromContainer(String text, DatagramSocket receiver) throws IOException {
    var script =
        "printf %s >/dev/udp/%s/%d"
            .formatted(text, receiver.getLocalAddress().getHostAddress(), receiver.getLocalPort());
    var _ = Shell.attempt(List.of("docker", "exec", container(), "bash", "-c", script), "");
  }

  private static String receive(DatagramSocket receiver) throws IOException {
    var packet = new DatagramPacket(new byte[64], 64);
    receiver.setSoTimeout(RECEIVE_TIMEOUT_MILLIS);
    receiver.receive(packet);
    return new String(packet.getData(), 0, packet.getLength(), StandardCharsets.UTF_8);
  }

  private static boolean listens(Driver driver, MemberSpec member) {
    try {
      return Files.readString(driver.logs().resolve(member.name() + ".log"))
          .contains("services " + member.address() + ":" + Topology.SERVICE_PORT);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static boolean acceptsConnection(MemberSpec member) {
    try (var socket = new Socket()) {
      socket.connect(
          new InetSocketAddress(member.address(), Topology.SERVICE_PORT), CONNECT_TIMEOUT_MILLIS);
      return true;
    } catch (IOException _) {
      return false;
    }
  }
}
