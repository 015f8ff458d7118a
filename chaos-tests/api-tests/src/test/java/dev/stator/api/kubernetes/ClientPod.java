package dev.stator.api.kubernetes;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.stator.testing.Await;
import dev.stator.testing.Checkout;
import dev.stator.testing.TestProcess;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A pod that runs {@link SdkWriter} against a Service, and the writes that it has acknowledged. */
final class ClientPod {
  private static final int SLOW_PUT_MILLIS = 2000;
  private static final Path CLASSES =
      Checkout.ROOT.resolve("chaos-tests/api-tests/target/test-classes");
  private static final String SDK_JARS =
      ".*/(software/amazon/(awssdk|eventstream)|httpcomponents|commons-(logging|codec)"
          + "|reactive-streams|slf4j-api)/.*\\.jar";

  private final Namespace namespace;
  private final String endpoint;
  private final Set<String> acknowledged = new HashSet<>();

  /** One line of {@link SdkWriter}. */
  private record Put(String key, boolean ok, int millis, boolean retried, String line) {
    static Put parse(String line) {
      String[] words = line.split(" ", -1);
      return new Put(
          words[1], words[2].equals("ok"), Integer.parseInt(words[3]), words.length > 6, line);
    }
  }

  /** Starts a client of the chart's Service, in the zone that has no server. */
  static ClientPod inLastZone(Namespace namespace, KubernetesCluster cluster) throws IOException {
    String selector = KubernetesCluster.ZONE_LABEL + ": " + cluster.zones().getLast();
    return new ClientPod(namespace, "https://stator", selector);
  }

  /**
   * @param service the scheme and the Service's name
   */
  ClientPod(Namespace namespace, String service, String nodeSelector) throws IOException {
    this.namespace = namespace;
    endpoint = "%s.%s.svc.cluster.local:8000".formatted(service, namespace.name());
    String jars =
        Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
            .filter(entry -> entry.matches(SDK_JARS))
            .map(Path::of)
            .map(jar -> "-C '%s' '%s'".formatted(jar.getParent(), jar.getFileName()))
            .collect(Collectors.joining(" "));
    namespace.shell(
        """
        kubectl create -f - <<END
        apiVersion: v1
        kind: Pod
        metadata: {name: client}
        spec:
          nodeSelector: {%s}
          terminationGracePeriodSeconds: 1
          securityContext: {runAsNonRoot: true, seccompProfile: {type: RuntimeDefault}}
          volumes: [{name: security, secret: {secretName: stator-admin, optional: true}}]
          containers:
            - name: client
              image: %s
              command: [sleep, infinity]
              env:
                - {name: AWS_SHARED_CREDENTIALS_FILE, value: /tmp/security/credentials}
                - {name: AWS_EC2_METADATA_DISABLED, value: "true"}
              resources: {requests: {cpu: 100m}}
              securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
              volumeMounts: [{name: security, mountPath: /security}]
        END
        kubectl wait --for=condition=Ready pod/client --timeout=5m
        tar -c -C '%s' dev/stator/api/kubernetes %s | kubectl exec -i client -- tar -x -C /tmp
        kubectl exec client -- cp -RL /security /tmp # A test can change the Secret.
        """
            .formatted(nodeSelector, ChartRelease.image(), CLASSES, jars));
  }

  /** Starts five puts a second, and returns once some have succeeded. */
  Writes startWrites() {
    var writes = new Writes();
    try {
      writes.awaitSuccesses();
      return writes;
    } catch (RuntimeException | AssertionError e) {
      writes.close();
      throw e;
    }
  }

  /** Adds the writes of another client to those that must not be lost. */
  void expectAlso(Set<String> keys) {
    acknowledged.addAll(keys);
  }

  /** A running {@link SdkWriter}. */
  final class Writes implements AutoCloseable {
    private final TestProcess process =
        TestProcess.start(
            namespace.command(
                "exec kubectl exec -i client -- /opt/stator/runtime/bin/java -Xmx128m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -cp '/tmp:/tmp/*' %s %s"
                    .formatted(SdkWriter.class.getName(), endpoint)));

    /** Returns the keys of these and all earlier writes of the client. */
    Set<String> acknowledgedSoFar() {
      puts().stream().filter(Put::ok).map(Put::key).forEach(acknowledged::add);
      return Set.copyOf(acknowledged);
    }

    /** Waits for a run of further puts that all succeed, and so include every table. */
    void awaitSuccesses() {
      int first = puts().size();
      namespace.await(
          "successful puts",
          () -> {
            assertFalse(ProcessHandle.of(process.pid()).isEmpty(), process::output);
            var recent = puts().stream().skip(first).toList().reversed();
            return recent.stream()
                    .takeWhile(Put::ok)
                    .map(put -> put.key().substring(0, put.key().indexOf('/')))
                    .distinct()
                    .count()
                == 3;
          });
    }

    /** Ends the writes. No request may have failed, and no write of this client may be lost. */
    void assertNoneFailedOrLost() {
      assertNoneLost();
      assertEquals(List.of(), puts().stream().filter(put -> !put.ok()).limit(10).toList());
    }

    /** Ends the writes. No acknowledged write of this client may be lost. */
    void assertNoneLost() {
      awaitSuccesses();
      process.closeInput();
      var result = process.awaitExit(Await.TIMEOUT.multipliedBy(3));
      assertEquals(0, result.exitCode(), result::output);
      var lost = new TreeSet<>(acknowledgedSoFar());
      result.output().lines().forEach(line -> lost.remove(line.replaceFirst("^item ", "")));
      assertEquals(Set.of(), lost, "lost writes");
    }

    private List<Put> puts() {
      String output = process.output();
      return output
          .substring(0, output.lastIndexOf('\n') + 1)
          .lines()
          .filter(line -> line.startsWith("put "))
          .map(Put::parse)
          .toList();
    }

    /** Prints the totals, and every put that was slow, was retried or failed. */
    @Override
    public void close() {
      try (process) {
        var puts = puts();
        puts.stream()
            .filter(put -> put.retried() || put.millis() > SLOW_PUT_MILLIS)
            .forEach(put -> System.out.println(put.line()));
        System.out.printf(
            "%d puts: %d retried, %d failed, the slowest in %d ms%n",
            puts.size(),
            puts.stream().filter(Put::retried).count(),
            puts.stream().filter(put -> !put.ok()).count(),
            puts.stream().mapToInt(Put::millis).max().orElse(0));
      }
    }
  }
}
