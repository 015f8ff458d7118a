package dev.stator.api.kubernetes;

import static dev.stator.api.kubernetes.KubernetesCluster.COMMAND_TIMEOUT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.abort;

import dev.stator.testing.Await;
import dev.stator.testing.Checkout;
import dev.stator.testing.Prerequisites;
import dev.stator.testing.SharedPackages;
import dev.stator.testing.TestProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Controls {@code deploy/helm/test/cluster}, which runs real kubelets in private namespaces. */
final class Kubelets implements AutoCloseable {
  /** The setting of kubeadm and kind. */
  static final int USUAL_DNS_TTL_SECONDS = 30;

  private static final Path SCRIPTS = Checkout.ROOT.resolve("deploy/helm/test");
  private static final Duration LIFETIME = Duration.ofHours(2);
  private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);
  private static final String PROGRAMS =
      "helm kubectl etcd kube-apiserver kube-controller-manager kube-scheduler kubelet kube-proxy"
          + " coredns containerd ctr runc catatonit mmdebstrap iptables nft ip nsenter openssl";

  private final Path directory;
  private final @Nullable TestProcess process;

  /**
   * @param machines each is in a zone of its own
   * @param lastRelease whether the machines also get the image of the last release
   */
  record Options(int machines, int dnsTtlSeconds, boolean lastRelease) {}

  /** A TCP connection between two machines. */
  record Connection(String source, String target, int port) {}

  private Kubelets(Path directory, @Nullable TestProcess process) {
    this.directory = directory;
    this.process = process;
  }

  static Kubelets start(Path parent, Options options) throws IOException {
    skipUnless(System.getProperty("os.name").equals("Linux"), "kubelets need Linux");
    var check = TestProcess.run(script("cluster", List.of("--check")));
    skipUnless(check.exitCode() == 0, check.output().strip());
    requirePrograms(PROGRAMS);
    Prerequisites.require(
        Files.exists(Path.of("/usr/lib/cni/ptp")), "containernetworking-plugins is not installed");

    Path directory = parent.resolve("cluster");
    var arguments = new ArrayList<>(List.of(directory.toString()));
    arguments.addAll(makeImages(parent, options));
    var command = script("cluster", arguments);
    command.environment().put("DNS_TTL", Integer.toString(options.dnsTtlSeconds()));
    command.environment().put("LIFETIME", Long.toString(LIFETIME.toSeconds()));
    var process = TestProcess.start(command);
    var kubelets = new Kubelets(directory, process);
    try {
      process.awaitOutput("The cluster is ready");
      var machines = new ArrayList<String>();
      for (int zone = 1; zone <= options.machines(); zone++) {
        machines.add(kubelets.create("zone-" + zone));
      }
      machines.forEach(kubelets::awaitReady);
      return kubelets;
    } catch (IOException | RuntimeException | AssertionError e) {
      kubelets.close();
      throw e;
    }
  }

  /** Returns the running cluster that wrote a kubeconfig, or null. Closing does not stop it. */
  static @Nullable Kubelets ownerOf(Path kubeconfig) {
    return Files.exists(kubeconfig.resolveSibling("archives"))
        ? new Kubelets(kubeconfig.getParent(), null)
        : null;
  }

  static void requirePrograms(String names) {
    List.of(names.split(" ")).forEach(Prerequisites::program);
  }

  /** Skips the test, also in CI, for something that no installation can provide. */
  static void skipUnless(boolean available, String problem) {
    if (!available) {
      System.out.println("Prerequisite missing: " + problem);
      abort(problem);
    }
  }

  private static List<String> makeImages(Path parent, Options options) throws IOException {
    var archives = new ArrayList<>(List.of(makeImage(parent, "pause")));
    var tree = SharedPackages.tree().map(Path::toString).stream().toArray(String[]::new);
    archives.add(makeImage(parent, "current", tree));
    if (options.lastRelease()) {
      archives.add(makeImage(parent, "last-release"));
    }
    return archives;
  }

  private static String makeImage(Path parent, String kind, String... tree) {
    String archive = parent.resolve(kind + ".tar").toString();
    var arguments = new ArrayList<>(List.of(kind, archive));
    arguments.addAll(List.of(tree));
    KubernetesCluster.run(script("make-image", arguments));
    return archive;
  }

  private static ProcessBuilder script(String name, List<String> arguments) {
    var words = new ArrayList<>(arguments);
    words.addFirst(SCRIPTS.resolve(name).toString());
    return TestProcess.command(words);
  }

  Path kubeconfig() {
    return directory.resolve("kubeconfig");
  }

  /** Returns the program that runs a command in the cluster's network. */
  String enter() {
    return directory.resolve("enter").toString();
  }

  int dnsTtlSeconds() throws IOException {
    return Integer.parseInt(Files.readString(directory.resolve("dns-ttl")).strip());
  }

  /** Adds a machine with empty volumes, and returns its name once it is ready. */
  String add(String zone) throws IOException {
    String machine = create(zone);
    awaitReady(machine);
    return machine;
  }

  /** Disconnects a machine and kills its processes. Writes that were not fsynced still survive. */
  void powerOff(String machine) throws IOException {
    Files.createFile(directory.resolve(machine).resolve("off"));
    await(machine, () -> !Files.exists(directory.resolve(machine).resolve("running")));
  }

  void powerOn(String machine) throws IOException {
    Files.delete(directory.resolve(machine).resolve("off"));
    awaitReady(machine);
  }

  /** Returns every connection that was attempted between two machines. */
  List<Connection> connections() {
    String set =
        KubernetesCluster.run(
            TestProcess.command(
                List.of(
                    enter(),
                    Prerequisites.program("nft").toString(),
                    "list set audit connections")));
    return Pattern.compile("([\\d.]+) \\. ([\\d.]+) \\. (\\d+)")
        .matcher(set)
        .results()
        .map(each -> new Connection(each.group(1), each.group(2), Integer.parseInt(each.group(3))))
        .toList();
  }

  private String create(String zone) throws IOException {
    int number = 1;
    while (Files.exists(directory.resolve("node" + number))) {
      number++;
    }
    Path home = Files.createDirectory(directory.resolve("node" + number));
    Files.writeString(home.resolve("zone"), zone);
    return "node" + number;
  }

  private void awaitReady(String machine) {
    var get =
        List.of(
            enter(),
            "kubectl",
            "--cache-dir=" + directory.resolve("cache"),
            "get",
            "node/" + machine,
            "--output=jsonpath={.status.conditions[?(@.type=='Ready')].status}");
    await(machine, () -> TestProcess.run(TestProcess.command(get)).output().equals("True"));
  }

  private void await(String machine, Callable<Boolean> condition) {
    try {
      Await.until(machine, Await.TIMEOUT.multipliedBy(2), POLL_INTERVAL, condition);
    } catch (RuntimeException e) {
      var tail = List.of("bash", "-c", "tail \"$0\"/*.log", directory.resolve(machine).toString());
      throw new AssertionError(TestProcess.run(TestProcess.command(tail)).output(), e);
    }
  }

  @Override
  public void close() throws IOException {
    if (process == null) {
      return;
    }
    try (process) {
      if (Files.isDirectory(directory)) {
        Files.createFile(directory.resolve("stop"));
      }
      var result = process.awaitExit(COMMAND_TIMEOUT);
      assertEquals(0, result.exitCode(), result.output());
    }
  }
}
