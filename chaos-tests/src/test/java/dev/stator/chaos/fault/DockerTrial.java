package dev.stator.chaos.fault;

import static dev.stator.chaos.fault.NetnsTrial.expect;
import static dev.stator.chaos.fault.NetnsTrial.soon;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** Isolates a container before its server listens. Runs in the network of the Docker daemon. */
public final class DockerTrial {
  private static final Topology TOPOLOGY =
      new Topology(1, 3, 3, 1, 1, Duration.ofSeconds(2), List.of(), List.of(), null);
  private static final int CONNECT_TIMEOUT_MILLIS = 2000;

  private DockerTrial() {}

  public static void main(String[] arguments) throws IOException {
    try (var driver = new DockerDriver(Program.stator(), Path.of(arguments[0]), false)) {
      var member = TOPOLOGY.members(driver::data).getFirst();
      driver.start(member);
      driver.isolate(member.name());
      soon("it listens or exits", () -> listens(driver, member) || !driver.alive(member.name()));
      expect("it starts while isolated", driver.unexplainedExits().isEmpty());
      expect("it is unreachable", !acceptsConnection(member));

      driver.heal();
      soon("it is reachable after healing", () -> acceptsConnection(member));
    }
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
