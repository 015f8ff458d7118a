package dev.stator.api.container;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.stator.api.harness.CheckedLoad;
import dev.stator.testing.Await;
import dev.stator.testing.DockerEngine;
import dev.stator.testing.Soak;
import dev.stator.testing.TestProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs every service of the Compose clusters except Grafana, which Debian does not package. */
@Soak
@Isolated("no request may time out while servers restart")
class ThreeZonesTest {

  private static final String ENDPOINT = "http://127.0.0.1:8000";

  private DockerEngine engine;
  private ComposeProject compose;
  private String balancer;
  private String up = "up --wait";

  @BeforeEach
  void startEngine() throws IOException {
    engine = DockerEngine.start();
  }

  @AfterEach
  void stopEngine() {
    if (engine != null) {
      try (var closing = engine) {
        closing.removeContainers();
      }
    }
  }

  @ParameterizedTest
  @CsvSource({
    "cluster.yaml, server, server-b, 1",
    "three-zones.yaml, router, control-b node-b router-b, 3"
  })
  void theClusterFormsIsScrapedAndSurvivesTheLossOfAZoneAndOfAllContainers(
      String file, String router, String zoneB, int perZone, @TempDir Path directory)
      throws IOException {
    compose = new ComposeProject(engine, ComposeService.DIRECTORY.resolve(file), Map.of());
    provideImages(file, directory);
    compose.run(up); // also builds Stator's image
    balancer = engine.docker("ps", "--quiet", "--filter=name=load-balancer").strip();
    compose.run("exec -T " + router + "-a stator cluster status");
    await("all servers are scraped", () -> query("sum(up)").contains(",\"" + 3 * perZone + "\"]"));
    assertFalse(query("stator_ready").contains("\"result\":[]"));

    var bench = TestProcess.stator("bench", "put", "--endpoint=" + ENDPOINT, "--rate=50");
    try (var load = CheckedLoad.start(engine.enter(bench))) {
      runAndAwaitBalancer(
          "restart " + router + "-a", "(?s).*router-a is (DOWN|going DOWN).*router-a is UP.*");
      // The load balancer checks only the router. A server's replicas must also catch up.
      compose.run("exec -T " + router + "-a stator health --ready --wait 2m");
      runAndAwaitBalancer("kill " + zoneB, "(?s).*router-b is (DOWN|going DOWN).*");
      await(
          "Prometheus sees the loss", () -> query("sum(up)").contains(",\"" + 2 * perZone + "\"]"));
      load.assertNoErrorAndNothingLost();
    }
    var status = TestProcess.run(compose.command("exec -T " + router + "-a stator cluster status"));
    assertEquals(1, status.exitCode(), status.output());

    // Zone B misses these writes. The new containers get their addresses in any order.
    var writes = new AcknowledgedWrites(engine, ENDPOINT);
    writes.writeUntil(() -> compose.run("kill"));
    compose.run(up + " --force-recreate");
    writes.assertNoneLost();
    compose.run("exec -T " + router + "-b stator cluster verify");
  }

  /** Debian's HAProxy and Prometheus stand in for their images, and also run without root. */
  private void provideImages(String file, Path directory) throws IOException {
    Image.provideBases(engine, directory);
    engine.importDebian("services", "haproxy", "prometheus", "wget");
    var empty = Files.createDirectory(directory.resolve("empty"));
    for (var service : ComposeService.render(file, Map.of())) {
      var image = service.definition().get("image").asText();
      switch (service.name()) {
        case "load-balancer" -> Image.derive(engine, image, empty, "FROM services\nUSER nobody");
        case "prometheus" ->
            Image.derive(
                engine,
                image,
                empty,
                """
                FROM services
                RUN install -d -o nobody /prometheus
                USER nobody
                ENTRYPOINT ["prometheus"]
                """);
        default -> {}
      }
      if (!service.name().equals("grafana")) {
        up += " " + service.name();
      }
    }
  }

  private void runAndAwaitBalancer(String command, String newLogLines) {
    int logged = balancerLog().length();
    compose.run(command);
    await(newLogLines, () -> balancerLog().substring(logged).matches(newLogLines));
  }

  private String balancerLog() {
    return engine
        .docker("logs", balancer)
        .lines()
        .filter(line -> line.startsWith("Server "))
        .collect(Collectors.joining("\n"));
  }

  /** Asks Prometheus at the URL that Grafana is given. */
  private String query(String expression) {
    var url = "http://prometheus:9090/api/v1/query?query=" + expression;
    return engine.docker("exec", balancer, "wget", "-qO-", "--retry-connrefused", url);
  }

  private static void await(String description, Callable<Boolean> condition) {
    Await.until(description, Await.TIMEOUT, Duration.ofMillis(500), condition);
  }
}
