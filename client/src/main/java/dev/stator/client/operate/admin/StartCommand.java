package dev.stator.client.operate.admin;

import dev.stator.client.CommandFailure;
import dev.stator.client.Guarded;
import dev.stator.client.experiment.lab.Lab;
import dev.stator.client.experiment.lab.LabServer;
import dev.stator.client.experiment.lab.PartitionLimitOverride;
import dev.stator.client.support.cluster.ClusterSpec;
import dev.stator.client.support.cluster.RegionOptions;
import dev.stator.client.support.cluster.RouterPort;
import dev.stator.client.support.cluster.ServerProcess;
import dev.stator.client.support.cluster.ServerRestarts;
import dev.stator.client.support.cluster.StartupSettingOptions;
import dev.stator.client.support.cluster.StrictOptions;
import dev.stator.client.support.cluster.ThrowawayCluster;
import dev.stator.client.support.sizing.ClusterMemory;
import dev.stator.client.support.sizing.MemorySetting;
import dev.stator.model.settings.Quantity;
import dev.stator.runtime.pki.SecurityChoice;
import dev.stator.runtime.retry.Poll;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code stator cluster start}. */
@Command(
    name = "start",
    mixinStandardHelpOptions = true,
    description = "Starts a multi-process cluster on this machine. Press Ctrl-C to stop it.",
    footer = {
      "",
      "Examples:",
      "  stator cluster start                    delete the data on exit",
      "  stator cluster start --dir ./cluster    keep data and logs in ./cluster",
      "  stator cluster start --lab              run loads and faults from the console",
      "  stator cluster start --secure --dir ./cluster",
      "  stator cluster start --control-planes 3 --routers 1"
    })
final class StartCommand implements Callable<Integer> {
  private static final int DEFAULT_PORT = 8000;

  @Option(
      names = "--dir",
      paramLabel = "DIR",
      description =
          "Directory for data and logs (default: a temporary directory, deleted on exit).")
  private @Nullable Path dir;

  @Option(
      names = "--port",
      paramLabel = "PORT",
      description =
          "Port of the first router; 0 picks a free port (default: 8000 if it is free)."
              + " A directory that was created without this default keeps its saved port.")
  private @Nullable Integer port;

  @Option(
      names = "--dax-port",
      paramLabel = "PORT",
      description =
          "Port for DAX clients on the first router. Further routers use the next ports (default: none).")
  private @Nullable Integer daxPort;

  @Option(
      names = "--servers",
      paramLabel = "N",
      description =
          "Run N 'stator server' processes, at least 3, instead of a process for each role.")
  private @Nullable Integer servers;

  @Option(
      names = "--control-planes",
      paramLabel = "N",
      defaultValue = "1",
      description = "Number of control-plane members, 1 or 3 (default: ${DEFAULT-VALUE}).")
  private int controlPlanes;

  @Option(
      names = "--nodes",
      paramLabel = "N",
      defaultValue = "3",
      description =
          "Number of storage nodes, spread over zones A, B and C (default: ${DEFAULT-VALUE}).")
  private int nodes;

  @Option(
      names = "--routers",
      paramLabel = "N",
      defaultValue = "2",
      description = "Number of routers (default: ${DEFAULT-VALUE}).")
  private int routers;

  @Option(
      names = "--split-new-tables",
      paramLabel = "N",
      defaultValue = "1",
      description =
          "Split each new table into N partitions, a power of two up to 64 (default: ${DEFAULT-VALUE}).")
  private int splitNewTables;

  @Option(
      names = "--memory",
      paramLabel = "SIZE",
      description =
          "Resident memory of all servers together, such as 8g, or small for a fixed, modest size each"
              + " (default: STATOR_MEMORY, or auto, which follows the machine).")
  private @Nullable String memory;

  @Option(
      names = "--secure",
      description =
          "Turn on TLS, authentication and encryption, with keys generated in DIR/security."
              + " The directory then stays secure.")
  private boolean secure;

  @Option(
      names = "--security-dir",
      paramLabel = "DIR",
      description = "The same with the certificates and keys from 'stator init'.")
  private @Nullable Path securityDirectory;

  @Option(
      names = "--cors",
      paramLabel = "ORIGIN[,..]",
      description =
          "Browser origins that may call the API, * or none (default: * on an open cluster, none on a secure one).")
  private @Nullable String cors;

  @Option(
      names = "--lab",
      description =
          "Let the console start loads, add nodes, and kill, pause and restart this cluster's processes."
              + " Also allows API faults.")
  private boolean lab;

  @Mixin private StrictOptions strict = new StrictOptions();

  @Spec private CommandSpec command;
  @Mixin private RegionOptions region = new RegionOptions();

  @Mixin private ObjectStoreOptions objectStore = new ObjectStoreOptions();

  @Mixin private StartupSettingOptions settings = new StartupSettingOptions();

  @Override
  public Integer call() {
    return Guarded.run(this::start);
  }

  private void useServers(int count) {
    var given = command.commandLine().getParseResult();
    if (count < 3
        || Stream.of("--control-planes", "--nodes", "--routers", "--lab")
            .anyMatch(given::hasMatchedOption)) {
      throw CommandFailure.usage(
          "--servers must be at least 3, and excludes --control-planes, --nodes, --routers and --lab.",
          "Correct or remove --servers.");
    }
    controlPlanes = 3;
    nodes = count;
    routers = count;
  }

  private ClusterSpec withTestModes(ClusterSpec spec) {
    var rules = strict.rules(/* configured= */ null);
    var chosen = rules == null ? spec : spec.withStrict(rules);
    return lab ? chosen.withLab() : chosen;
  }

  private int start() throws Exception {
    if (servers != null) {
      useServers(servers);
    }
    if ((controlPlanes != 1 && controlPlanes != 3) || nodes < 3 || routers < 1) {
      throw CommandFailure.usage(
          "A cluster needs 1 or 3 control-plane members, at least 3 storage nodes and at least 1 router.",
          "Correct --control-planes, --nodes or --routers.");
    }
    var spec =
        new ClusterSpec(
            controlPlanes,
            nodes,
            routers,
            dir,
            List.of(),
            routerFlags(),
            splitNewTables,
            routerPort(),
            memory(),
            settings.values(),
            new SecurityChoice(secure, securityDirectory),
            objectStore.flags(),
            servers != null);
    try (var labServer = lab ? LabServer.bind() : null;
        var cluster =
            ThrowawayCluster.start(
                withTestModes(spec),
                nodes,
                router -> labServer == null ? Map.of() : labServer.authorize(router).variables(),
                Poll.NO_TIMEOUT,
                StartCommand::say)) {
      cluster.finalizeUpgrade(StartCommand::say);
      var limits = new PartitionLimitOverride(cluster.admin(), cluster.folder());
      limits.restoreInBackground(); // The last run may have ended during a load of the lab.
      if (labServer != null) {
        labServer.serve(Lab.start(cluster, limits));
      }
      String controlPlane = String.join(",", cluster.controlPlaneAddresses());
      Path addressFile = cluster.folder().resolve(ClusterAddress.ADDRESS_FILE);
      Files.writeString(addressFile, controlPlane + "\n");
      addressFile.toFile().deleteOnExit();
      System.out.print(banner(cluster, controlPlane, lab, firstDaxPort()));
      // Ctrl-C ends the JVM, whose shutdown closes the cluster.
      supervise(cluster);
    }
    return 0;
  }

  /** Runs until a server fails permanently. The folder is then kept for its log. */
  private static void supervise(ThrowawayCluster cluster) throws InterruptedException {
    var restarts = new ServerRestarts(StartCommand::say);
    try {
      while (true) {
        Thread.sleep(Duration.ofSeconds(1));
        restarts.check(cluster.supervised());
      }
    } catch (CommandFailure e) {
      cluster.keepFolder();
      throw e;
    }
  }

  private List<String> routerFlags() {
    var flags = new ArrayList<>(region.routerFlags(routers));
    if (daxPort != null) {
      flags.add("--dax-port=" + firstDaxPort());
    }
    if (cors != null) {
      flags.add("--cors=" + cors);
    }
    return flags;
  }

  private static void say(String line) {
    System.err.println(line);
  }

  private MemorySetting memory() {
    return memory == null
        ? ClusterMemory.fromEnvironment(System.getenv())
        : ClusterMemory.parse("--memory", memory);
  }

  private int firstDaxPort() {
    if (daxPort != null && (daxPort < 1 || daxPort > 65_536 - routers)) {
      throw CommandFailure.usage(
          "--dax-port must be between 1 and %d, not %d.".formatted(65_536 - routers, daxPort),
          "DAX clients use 8111 by default, or 9111 with TLS.");
    }
    return daxPort == null ? 0 : daxPort;
  }

  RouterPort routerPort() {
    if (port == null) {
      return new RouterPort.Preferred(DEFAULT_PORT);
    }
    if (port < 0 || port > 65_535) {
      throw CommandFailure.usage(
          "--port must be between 0 and 65535, not " + port + ".", "Use 0 for any free port.");
    }
    return port == 0 ? new RouterPort.Assigned() : new RouterPort.Required(port);
  }

  /** Names a node's files if they are not named after the node, as after a wipe. */
  private static String fileNote(ServerProcess process) {
    return process.dataFolder().endsWith(process.name())
        ? ""
        : "  (data in %s/, log in logs/%s)"
            .formatted(process.dataFolder().getFileName(), process.logFile().getFileName());
  }

  static String banner(ThrowawayCluster cluster, String controlPlane, boolean lab, int daxPort) {
    var text = new StringBuilder("\nThe cluster is ready.\n\n");
    for (var process : cluster.processes()) {
      text.append(
          String.format(
              "  %-4s %-14s %s  pid %d%s%n",
              process.name(),
              process.role().command(),
              process.serviceAddress(),
              process.pid(),
              fileNote(process)));
    }
    String console = cluster.endpoints().getFirst().url() + "/";
    text.append('\n');
    // The routers inherit this variable.
    if (Quantity.flag(System.getenv().getOrDefault("STATOR_CONSOLE", "true")).orElse(true)) {
      text.append("  Console         ").append(console).append('\n');
    }
    if (lab) {
      text.append("  Lab             ").append(console).append("#/lab\n");
    }
    if (daxPort != 0) {
      var scheme = console.startsWith("https:") ? "daxs" : "dax";
      text.append("  DAX             %s://127.0.0.1:%d\n".formatted(scheme, daxPort));
    }
    return text
        + """
          Data and logs   %s
          Control plane   %s

        Try it from another terminal:
        %s
        Press Ctrl-C to stop the cluster.
        """
            .formatted(cluster.folder(), controlPlane, examples(cluster, controlPlane).indent(2));
  }

  private static String examples(ThrowawayCluster cluster, String controlPlane) {
    var security = cluster.securityDirectory();
    String endpoint = cluster.endpoints().getFirst().url();
    var routers =
        cluster.endpoints().stream().map(router -> router.tls() ? router.url() : router.toString());
    return """
    %s
    aws --endpoint-url %s dynamodb list-tables
    stator cluster status --control-plane %s
    stator bench put --endpoint %s --conns 16 --seconds 10
    """
        .formatted(
            security == null
                ? "export AWS_ACCESS_KEY_ID=stator AWS_SECRET_ACCESS_KEY=stator AWS_DEFAULT_REGION=us-east-1"
                : security.shellCommand(endpoint),
            endpoint,
            controlPlane,
            String.join(",", routers.toList()));
  }
}
