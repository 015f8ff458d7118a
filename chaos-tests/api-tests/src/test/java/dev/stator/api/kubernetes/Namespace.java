package dev.stator.api.kubernetes;

import static dev.stator.api.kubernetes.KubernetesCluster.COMMAND_TIMEOUT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import dev.stator.api.kubernetes.PodWatch.Change;
import dev.stator.testing.Await;
import dev.stator.testing.Checkout;
import dev.stator.testing.TestProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.function.Executable;

/**
 * A new namespace that enforces the restricted Pod Security level. Every command and wait ends as
 * soon as a server fails. The pods' logs are kept in {@code target/kubernetes/NAMESPACE}.
 */
final class Namespace implements AutoCloseable {
  private static final Duration WAIT_TIMEOUT = Duration.ofMinutes(6);

  private final String name = "stator-test-" + UUID.randomUUID().toString().substring(0, 6);
  private final Path logs = Checkout.ROOT.resolve("target/kubernetes").resolve(name);
  private final KubernetesCluster cluster;
  private final Path directory;
  private final PodWatch watch;
  private int checkedEvents;
  private boolean failuresExpected;

  Namespace(KubernetesCluster cluster) throws IOException {
    this.cluster = cluster;
    directory = cluster.newDirectory(name);
    cluster.shell(
        """
        kubectl create namespace %1$s
        kubectl label namespace %1$s pod-security.kubernetes.io/enforce=restricted
        (umask 077; kubectl config view --flatten --minify > '%2$s')
        kubectl --kubeconfig '%2$s' config set-context --current --namespace %1$s
        kubectl --namespace %1$s wait --for=create serviceaccount/default --timeout=2m
        """
            .formatted(name, directory.resolve("kubeconfig")));
    watch = new PodWatch(this::command, logs);
    System.out.println("The pods' logs are in " + logs);
  }

  String name() {
    return name;
  }

  PodWatch watch() {
    return watch;
  }

  /** Prepares a shell script. All scripts of a namespace share a working directory. */
  ProcessBuilder command(String script) {
    return cluster.command(directory.resolve("kubeconfig"), script).directory(directory.toFile());
  }

  TestProcess.Result attempt(String script) {
    try (var process = TestProcess.start(command(script))) {
      var handle = ProcessHandle.of(process.pid());
      poll(
          script,
          COMMAND_TIMEOUT,
          Await.POLL_INTERVAL,
          () -> handle.filter(ProcessHandle::isAlive).isEmpty());
      return process.awaitExit(Await.TIMEOUT);
    }
  }

  /** Runs a shell script that must succeed, and returns its output. */
  String shell(String script) {
    var result = attempt(script);
    assertEquals(0, result.exitCode(), () -> script + "\n" + result.output() + diagnostics());
    return result.output().strip();
  }

  /** Repeats a shell script until it succeeds, and returns that output. Prints each failure. */
  String shellUntilSuccess(String script) {
    var output = new StringBuilder();
    await(
        script,
        () -> {
          var result = attempt(script);
          if (result.exitCode() != 0) {
            System.out.println(script + " failed:\n" + result.output());
            return false;
          }
          output.append(result.output());
          return true;
        });
    return output.toString();
  }

  /** Runs a shell script that must fail, and returns its output. */
  String shellFails(String script) {
    var result = attempt(script);
    assertNotEquals(0, result.exitCode(), () -> script + "\n" + result.output());
    return result.output();
  }

  void await(String description, Callable<Boolean> condition) {
    poll(description, WAIT_TIMEOUT, Duration.ofSeconds(1), condition);
  }

  /** Runs steps during which servers may crash or be killed. */
  void expectingFailures(Executable steps) throws Throwable {
    assertNoServerFailed();
    failuresExpected = true;
    try {
      steps.execute();
    } finally {
      checkedEvents = watch.eventCount();
      failuresExpected = false;
    }
  }

  private void poll(
      String description, Duration timeout, Duration interval, Callable<Boolean> condition) {
    try {
      Await.until(
          description,
          timeout,
          interval,
          () -> {
            assertNoServerFailed();
            return condition.call();
          });
    } catch (RuntimeException e) {
      throw new AssertionError(e.getMessage() + diagnostics(), e);
    }
  }

  private void assertNoServerFailed() {
    var events = watch.eventsSince(checkedEvents);
    checkedEvents += events.size();
    var failures = events.stream().filter(event -> event.change() == Change.FAILED).toList();
    if (!failuresExpected && !failures.isEmpty()) {
      throw new AssertionError(failures + diagnostics());
    }
  }

  private String diagnostics() {
    String script =
        "kubectl get pods,pvc,pdb -o wide; kubectl events --types=Warning | tail -n 20 | cut -c-300";
    return "\n%sThe pods' logs are in %s"
        .formatted(TestProcess.run(command(script)).output(), logs);
  }

  /** Deletes the namespace, and fails if a server has failed or logged an unexpected exception. */
  @Override
  public void close() {
    try (watch) {
      assertNoServerFailed();
      assertEquals(
          List.of(),
          watch.logs("").lines().filter(line -> line.contains("Unexpected exception in")).toList());
    } finally {
      KubernetesCluster.run(
          command(
              "helm uninstall stator --ignore-not-found; kubectl delete namespace --wait=false "
                  + name));
    }
  }
}
