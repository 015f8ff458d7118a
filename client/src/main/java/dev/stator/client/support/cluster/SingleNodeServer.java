package dev.stator.client.support.cluster;

import dev.stator.client.CommandFailure;
import dev.stator.client.support.http.ClientSecurity;
import dev.stator.client.support.sizing.ClusterMemory;
import dev.stator.runtime.retry.Poll;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * {@code stator local --single-node --lab} as a child process with temporary data. Like the servers
 * of a {@link ThrowawayCluster}, it can be killed and started again, and exits when this process
 * does.
 */
public final class SingleNodeServer implements AutoCloseable {
  public static final String NAME = "n1";

  private static final String HOST = "127.0.0.1";
  private static final Duration START_TIMEOUT = Duration.ofMinutes(2);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

  private final OrphanGuard guard = new OrphanGuard();
  private final Thread closeAtExit = new Thread(this::stop, "server-close");
  private final ClusterFolder folder;
  private final ServerProcess process;

  private SingleNodeServer(List<String> flags) throws IOException {
    Path launcher = Launcher.find();
    folder = ClusterFolder.prepare(new ClusterSpec(1, 1, 1, null));
    var free = new FreePorts(folder.path().resolve(Layout.PORTS_FILE));
    var ports = new Ports(0, free.next(), free.next());
    Path data = folder.path().resolve(NAME);
    var command = new ArrayList<>(List.of(launcher.toString(), "local", "--single-node", "--lab"));
    command.addAll(List.of("--data=" + data, "--host=" + HOST, "--shutdown-timeout=3s"));
    command.addAll(List.of("--port=" + ports.service(), "--metrics-port=" + ports.metrics()));
    command.add("--memory=" + ClusterMemory.fromEnvironment(System.getenv()));
    command.addAll(flags);
    Path log = folder.path().resolve("logs").resolve(NAME + ".log");
    process =
        new ServerProcess(ServerRole.ROUTER, NAME, null, HOST, ports, data, log, command, guard);
  }

  /**
   * Starts the server and waits until it is ready.
   *
   * @param flags further flags of {@code stator local}
   * @param onFailure gets a process that did not become ready, before its log is deleted
   */
  public static SingleNodeServer start(List<String> flags, Consumer<ServerProcess> onFailure)
      throws IOException, InterruptedException {
    var server = new SingleNodeServer(flags);
    Runtime.getRuntime().addShutdownHook(server.closeAtExit);
    try {
      server.process.enableFaultFile();
      server.process.start();
      server.awaitReady();
      return server;
    } catch (RuntimeException | InterruptedException e) {
      try (server) {
        onFailure.accept(server.process);
      }
      throw e;
    }
  }

  private void awaitReady() throws InterruptedException {
    try (var probe = new ReadinessProbe(ClientSecurity.of(null))) {
      var poll = Poll.of(START_TIMEOUT, POLL_INTERVAL);
      while (!probe.isHealthy(process)) {
        if (!process.isAlive() || !poll.pause()) {
          throw new CommandFailure(
              "The server did not become ready:\n" + process.logTail(15).indent(4),
              "Try 'stator local --single-node' to see its whole log.");
        }
      }
    }
  }

  /** Returns the process. It has the role of a router, because it serves the API. */
  public ServerProcess process() {
    return process;
  }

  private synchronized void stop() {
    guard.close();
    process.kill();
    process.unexpectedException().ifPresent(System.err::println);
    if (Files.exists(folder.path())) {
      folder.delete();
    }
  }

  /** Kills the server and deletes its data. */
  @Override
  public void close() {
    stop();
    try {
      Runtime.getRuntime().removeShutdownHook(closeAtExit);
    } catch (IllegalStateException e) {
      // The JVM is shutting down, and the hook finds nothing to do.
    }
  }
}
