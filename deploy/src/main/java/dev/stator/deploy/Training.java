package dev.stator.deploy;

import dev.stator.deploy.local.LocalCluster;
import dev.stator.deploy.local.LocalConfig;
import dev.stator.router.Router;
import dev.stator.router.RouterConfig;
import dev.stator.runtime.file.DurableFile;
import dev.stator.runtime.lifecycle.Closing;
import dev.stator.runtime.log.LogSetup;
import dev.stator.runtime.log.ServerLogManager;
import dev.stator.storage.store.resources.NativeLibrary;
import io.prometheus.client.CollectorRegistry;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.logging.Level;
import org.slf4j.LoggerFactory;

/**
 * The workload from which the build records the AOT cache (loaded classes and method profiles).
 * After the {@link LocalTraining}, it runs a cluster in one process with the transports of a
 * deployed one: three replicas over TCP, and a router that uses gRPC. It also splits partitions, so
 * that a real split does not pause for class loading. A package also gets the {@link
 * SecureTraining}.
 */
final class Training {
  /** A run of {@code stator bench}. */
  private record Load(String workload, int connections, int seconds) {}

  /**
   * The JVM stores a method's profile only if it has optimized the method, which takes thousands of
   * calls. One connection makes a Raft round for each put, and many connections make batches.
   */
  private static final List<Load> LOADS =
      List.of(
          new Load("get", 32, 1),
          new Load("query", 32, 1),
          new Load("update", 32, 1),
          new Load("cput", 32, 1),
          new Load("put", 64, 4),
          new Load("put", 1, 3));

  private static final Load DURING_SPLITS = new Load("put", 32, 2);
  private static final int PARTITIONS = 3;

  /** Slices per table, so that every partition has data to split. */
  private static final int SLICES = 4;

  private Training() {}

  public static void main(String[] arguments) {
    Locale.setDefault(Locale.ROOT);
    System.setProperty("java.util.logging.manager", ServerLogManager.class.getName());
    int exitCode = 0;
    try (var parts = new Closing()) {
      boolean packaged = Boolean.getBoolean("stator.packaged");
      if (!packaged) {
        NativeLibrary.extractTo(Path.of(System.getProperty("stator.home"), "native"));
      }
      var folder = Files.createTempDirectory("stator-training-");
      parts.add(() -> DurableFile.delete(folder));
      LocalTraining.run(folder.resolve("local"));
      LogSetup.install(LogSetup.Form.PLAIN, Level.WARNING);
      try (var cluster = new Closing()) {
        train(folder, cluster);
      }
      if (packaged) {
        SecureTraining.run();
      }
    } catch (IOException | InterruptedException | RuntimeException | Error e) {
      LoggerFactory.getLogger(Training.class).error("The training failed", e);
      exitCode = 1;
    }
    System.exit(exitCode); // This also stops the local server.
  }

  private static void train(Path folder, Closing parts) throws IOException {
    var config = LocalConfig.onFreePort(SLICES, /* durable= */ true);
    var cluster = parts.add(LocalCluster.overTcp(folder, config));
    cluster.awaitReady(folder);
    var router =
        parts.add(
            Router.start(
                RouterConfig.of(
                    folder.resolve("remote-router"),
                    "127.0.0.1",
                    0,
                    List.of(cluster.controlPlaneAddress())),
                new CollectorRegistry()));
    for (var each : LOADS) {
      Main.run(bench(each, router.address()));
    }
    var load =
        CompletableFuture.runAsync(
            () -> Main.run(bench(DURING_SPLITS, router.address())), Thread.ofPlatform()::start);
    var controlPlane = "--control-plane=" + cluster.controlPlaneAddress();
    for (int partition = 1; partition <= PARTITIONS; partition++) {
      Main.run(List.of("cluster", "split", Integer.toString(partition), controlPlane));
    }
    load.join();
    Main.run(List.of("cluster", "status", controlPlane));
  }

  private static List<String> bench(Load load, String endpoint) {
    var command = new ArrayList<>(List.of("bench", load.workload(), "--endpoint", endpoint));
    // A query needs a table with a sort key.
    command.add("--table=" + (load.workload().equals("query") ? "Collections" : "Training"));
    command.addAll(List.of("--keys=200", "--warmup=0"));
    command.addAll(List.of("--conns=" + load.connections(), "--seconds=" + load.seconds()));
    return command;
  }
}
