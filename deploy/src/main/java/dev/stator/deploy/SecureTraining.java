package dev.stator.deploy;

import dev.stator.client.support.cluster.FreePorts;
import dev.stator.deploy.role.RoleCommand;
import dev.stator.deploy.settings.Environment;
import dev.stator.runtime.file.DurableFile;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The part of the {@link Training} that only packages get, because it doubles the time. It runs
 * three secure {@code stator server}s in this process, and sends them a workload with large pages,
 * batches and indexed writes. The servers stop when the process exits.
 */
final class SecureTraining {
  private static final List<String> PORTS = List.of("service-port", "raft-port", "metrics-port");
  private static final List<String> RESOURCES = List.of("workload.yaml", "table.json");

  private SecureTraining() {}

  static void run() throws IOException {
    var folder = Files.createTempDirectory("stator-training-");
    var servers = new ArrayList<Thread>();
    Runtime.getRuntime().addShutdownHook(new Thread(() -> deleteAfter(servers, folder)));
    String security = "--security-dir=" + folder.resolve("security");
    require(List.of("init", security));
    var members = Stream.generate(FreePorts::any).limit(3).toList();
    var endpoints = Stream.generate(FreePorts::any).limit(3).toList();
    var raftPorts = Stream.generate(FreePorts::any).limit(3).toList();
    String peers =
        IntStream.range(0, members.size())
            .mapToObj(i -> "m" + i + "=127.0.0.1:" + raftPorts.get(i) + ":" + members.get(i))
            .collect(Collectors.joining(","));
    for (int i = 0; i < members.size(); i++) {
      var options = new ArrayList<>(List.of(security, "--host=127.0.0.1", "--az=zone-" + i));
      options.addAll(List.of("--join=" + addresses(members), "--internal-port=" + members.get(i)));
      options.addAll(
          List.of("--members=" + peers, "--id=m" + i, "--member-raft-port=" + raftPorts.get(i)));
      options.addAll(List.of("--port=" + endpoints.get(i), "--data=" + folder.resolve("s" + i)));
      options.addAll(List.of("--split-new-tables=4", "--balancer=false", "--log-level=error"));
      options.addAll(List.of("--election-timeout-ms=3000", "--shutdown-timeout=1s"));
      PORTS.forEach(name -> options.add("--" + name + "=" + FreePorts.any()));
      servers.add(start(options, folder));
    }
    for (String name : RESOURCES) {
      try (var resource = SecureTraining.class.getResourceAsStream("training/" + name)) {
        Files.copy(Objects.requireNonNull(resource), folder.resolve(name));
      }
    }
    for (int port : endpoints) {
      require(List.of("health", "--ready", "--wait=2m", "127.0.0.1:" + port));
    }
    String workload = folder.resolve(RESOURCES.getFirst()).toString();
    var load = List.of("workload", "run", workload, "--endpoint=" + addresses(endpoints), security);
    require(load);
  }

  private static String addresses(List<Integer> ports) {
    return ports.stream().map(port -> "127.0.0.1:" + port).collect(Collectors.joining(","));
  }

  private static void require(List<String> command) throws IOException {
    if (Main.run(command) != 0) {
      throw new IOException("'stator " + String.join(" ", command) + "' failed");
    }
  }

  /** Starts a server without the user's variables. */
  private static Thread start(List<String> options, Path folder) {
    var environment = new Environment(Map.of("STATOR_RUN_DIR", folder.toString()), folder);
    var server =
        RoleCommand.all(environment).stream()
            .filter(role -> role.schema().command().equals("server"))
            .findFirst()
            .orElseThrow();
    var out = new PrintWriter(System.err, true, StandardCharsets.UTF_8);
    return Thread.ofPlatform().start(() -> server.run(options, out, out));
  }

  private static void deleteAfter(List<Thread> servers, Path folder) {
    try {
      for (var server : servers) {
        server.join(Duration.ofSeconds(30));
      }
      DurableFile.delete(folder);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
