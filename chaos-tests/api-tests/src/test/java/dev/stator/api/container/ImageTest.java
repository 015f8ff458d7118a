package dev.stator.api.container;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.testing.Await;
import dev.stator.testing.Checkout;
import dev.stator.testing.DockerEngine;
import dev.stator.testing.Soak;
import dev.stator.testing.TestProcess;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs the image with the commands of docs/operate/deploy/containers.md. */
@Soak
class ImageTest {
  private static final String ENDPOINT = "http://127.0.0.1:8000";
  private static final String START = "run -d --name stator --health-interval 1s ";

  @AutoClose private static DockerEngine engine;

  @BeforeAll
  static void buildImage(@TempDir Path directory) throws IOException {
    engine = DockerEngine.start();
    Image.provideBases(engine, directory);
    Image.build(engine);
  }

  @AfterEach
  void removeContainers() {
    engine.removeContainers();
  }

  @Test
  void theDefaultCommandNeedsOnlyItsVolumeAndSurvivesAKill() throws IOException {
    docker(START + "--read-only --cap-drop ALL -p 127.0.0.1:8000:8000 -v stator-data:/data stator");
    awaitHealthy();
    assertEquals("10001 stator\n", shell("echo $(id -u) $(id -un)"));
    shell("! touch /tmp/file && ! touch /opt/stator/file && stator cluster status");

    var writes = new AcknowledgedWrites(engine, ENDPOINT);
    writes.writeUntil(() -> docker("kill stator"));
    docker("start stator");
    awaitHealthy();
    writes.assertNoneLost();

    docker("stop -t 45 stator");
    assertTrue(List.of("0", "143").contains(state("ExitCode")), state("ExitCode"));
    var log = docker("logs stator");
    assertFalse(log.contains("ERROR"), log);
  }

  @Test
  void aVolumeOfTheRootImageIsRejectedWithARemedyThatWorks() {
    docker("run --rm --user 0 --entrypoint mkdir -v old:/data stator /data/control-plane");
    docker("run --rm --user 0 --entrypoint chown -v old:/data stator 0:0 /data");
    var refused = attempt("run --rm -v old:/data stator");
    assertEquals(1, refused.exitCode(), refused.output());
    var remedy = Pattern.compile("docker (run .*)").matcher(refused.output());
    assertTrue(remedy.find(), refused.output());

    docker(remedy.group(1).replace("VOLUME", "old"));
    docker("run --rm -v old:/data stator local --check-config");
  }

  @ParameterizedTest
  @CsvSource({
    "-jar DynamoDBLocal.jar -sharedDb -dbPath ./data, /home/dynamodblocal/data, /home/dynamodblocal/data",
    "-jar DynamoDBLocal.jar -sharedDb -dbPath ./data, /data, /data/data",
    "storage-node --az A --control-plane 127.0.0.1:7100, /data, /data/storage-node",
    "control-plane, /data, /data/control-plane"
  })
  void dataGoesToAVolume(String command, String mountPoint, String data) {
    var output =
        docker("run --rm --read-only -v " + mountPoint + " stator " + command + " --check-config");
    assertTrue(output.replace("/./", "/").contains("data = " + data + " "), output);
  }

  @Test
  void aRouterWithoutAClusterIsUnhealthy() {
    docker(
        START
            + "--health-start-period 1ms --health-retries 1 stator "
            + "router --control-plane 127.0.0.1:7100 --metrics-port 7002");
    var output = shell("stator health --wait 2m");
    assertTrue(output.contains(":7002 is alive"), output);
    Await.until("a check reaches the router", () -> state("Health.Log").contains("not ready"));
    assertEquals("unhealthy", state("Health.Status"));
  }

  @Test
  void aServiceWrittenForDynamoDbLocalStartsItsDependents(@TempDir Path directory)
      throws IOException {
    var file =
        Files.writeString(
            directory.resolve("compose.yaml"),
            """
            name: application
            services:
              dynamodb:
                image: stator
                command: -jar DynamoDBLocal.jar -sharedDb -inMemory -port 9000
                working_dir: /home/dynamodblocal
                healthcheck: {test: "curl -f http://localhost:9000/shell/", interval: 1s, retries: 300}
              application:
                image: stator
                command: [sql, --endpoint, "http://dynamodb:9000", -e, "SELECT * FROM absent"]
                environment: {AWS_ACCESS_KEY_ID: test, AWS_SECRET_ACCESS_KEY: test, AWS_EC2_METADATA_DISABLED: "true"}
                depends_on:
                  dynamodb: {condition: service_healthy}
            """);
    var compose = new ComposeProject(engine, file, Map.of());
    var output = TestProcess.run(compose.command("run --rm -T application")).output();
    assertTrue(output.contains("ResourceNotFoundException"), output);
    compose.run("exec -T dynamodb stator cluster status");
  }

  @Test
  void theOneProcessComposeFileKeepsSecureDataWhenItsContainerIsKilledAndReplaced(
      @TempDir Path directory) throws IOException {
    var file = ComposeService.DIRECTORY.resolve("local.yaml");
    var compose = new ComposeProject(engine, file, Map.of("SECURE", "true", "API_PORT", "8443"));
    compose.run("up --wait");
    compose.run("cp stator:/data/security/admin " + directory);
    var admin = directory.resolve("admin");
    var keys = new Properties();
    keys.load(new StringReader(Files.readString(admin.resolve("credentials"))));
    var user = keys.get("aws_access_key_id") + ":" + keys.get("aws_secret_access_key");
    var ca = admin.resolve("ca.crt").toString();

    var writes =
        new AcknowledgedWrites(engine, "https://127.0.0.1:8443", "--cacert", ca, "-u", user);
    writes.writeUntil(() -> compose.run("kill"));
    compose.run("up --wait --force-recreate");
    writes.assertNoneLost();
    compose.run("exec -T stator stator cluster status");
  }

  @Test
  void theComposeFileOfTheTestingGuideBecomesHealthyAndResetsANamespace() {
    var file = Checkout.ROOT.resolve("deploy/examples/testing/compose.yaml");
    var compose = new ComposeProject(engine, file, Map.of());
    compose.run("up --wait");
    assertTrue(callInNamespace("Stator.ResetNamespace").contains("111122223333"));
    assertTrue(callInNamespace("DynamoDB_20120810.ListTables").contains("Orders"));
  }

  /** Uses the published port, so the server sees a remote client, as it does in a user's tests. */
  private static String callInNamespace(String target) {
    var curl = engine.command("curl", "-sS", "--fail-with-body", "-d", "{}", ENDPOINT);
    curl.command().addAll(List.of("--aws-sigv4", "aws:amz:us-east-1:dynamodb"));
    curl.command().addAll(List.of("-u", "111122223333:test", "-H", "X-Amz-Target: " + target));
    curl.command().addAll(List.of("-H", "Content-Type: application/x-amz-json-1.0"));
    return DockerEngine.run(curl);
  }

  private static String docker(String arguments) {
    return engine.docker(arguments.split(" "));
  }

  private static TestProcess.Result attempt(String arguments) {
    return TestProcess.run(engine.command("docker", arguments.split(" ")));
  }

  private static String shell(String script) {
    return engine.docker("exec", "stator", "bash", "-ec", script);
  }

  private static String state(String field) {
    return engine
        .docker("inspect", "-f", "{{json .State." + field + "}}", "stator")
        .strip()
        .replace("\"", "");
  }

  private static void awaitHealthy() {
    Await.until(
        "the health check passes",
        Await.TIMEOUT,
        Duration.ofMillis(250),
        () -> {
          assertEquals("true", state("Running"), () -> docker("logs stator"));
          return state("Health.Status").equals("healthy");
        });
  }
}
