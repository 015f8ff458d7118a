package dev.stator.api.smoke;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.ObjectMapper;
import dev.stator.api.harness.PrivateNetwork;
import dev.stator.testing.Await;
import dev.stator.testing.Checkout;
import dev.stator.testing.LocalStator;
import dev.stator.testing.Prerequisites;
import dev.stator.testing.Soak;
import dev.stator.testing.TestProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Applies the configurations in the docs, in a network that has only loopback. */
@Soak
class OpenTofuTest {
  /** Where .ci/run installs the provider. In a container, HOME can differ from user.home. */
  private static final Path PLUGINS =
      Path.of(
          System.getenv().getOrDefault("XDG_CACHE_HOME", System.getenv("HOME") + "/.cache"),
          "stator/terraform-provider-aws-6.46.0/plugins");

  /** The provider sleeps for 90 seconds after it creates a replica, and is slow to start. */
  private static final Duration COMMAND_TIMEOUT = Duration.ofMinutes(6);

  private static final Pattern HCL_BLOCK = Pattern.compile("(?s)```hcl\n(.*?)```");
  private static final Pattern NGINX_BLOCK = Pattern.compile("(?s)```nginx\n(.*?)```");
  private static final String NGINX_CONFIG =
      """
      daemon off; master_process off; user root; pid nginx.pid; error_log stderr;
      events {}
      http {
        access_log off; client_body_temp_path body; proxy_temp_path proxy;
        fastcgi_temp_path fastcgi; uwsgi_temp_path uwsgi; scgi_temp_path scgi;
        $SERVER
      }
      """;

  @TempDir Path directory;

  @Test
  void theSecondPlanIsEmptyAndDestroyRemovesEverything() throws IOException {
    writeConfiguration("docs/develop/terraform.md");
    try (var network = new PrivateNetwork(directory);
        var stator =
            LocalStator.start(
                network.enter(
                    TestProcess.stator(
                        "local",
                        "--port=0",
                        "--secure",
                        "--data=" + directory.resolve("stator"))))) {
      tofu(network, stator, "init", "-plugin-dir=" + PLUGINS);
      assertContains(tofu(network, stator, "apply", "-auto-approve"), "5 added");
      assertContains(tofu(network, stator, "plan", "-detailed-exitcode"), "No changes.");

      var table =
          new ObjectMapper()
              .readTree(directory.resolve("terraform.tfstate").toFile())
              .get("resources")
              .valueStream()
              .filter(resource -> resource.get("type").asText().equals("aws_dynamodb_table"))
              .findFirst()
              .orElseThrow()
              .at("/instances/0/attributes");
      assertEquals(7, table.at("/point_in_time_recovery/0/recovery_period_in_days").asInt());
      assertTrue(table.at("/server_side_encryption/0/enabled").asBoolean());

      assertContains(tofu(network, stator, "destroy", "-auto-approve"), "5 destroyed");
    }
  }

  @Test
  void aReplicaBlockCreatesAndDeletesTheReplica() throws IOException {
    var page = writeConfiguration("docs/develop/global-tables/README.md");
    var proxyConfig =
        Files.writeString(
            directory.resolve("nginx.conf"),
            NGINX_CONFIG.replace(
                "$SERVER", NGINX_BLOCK.matcher(page).results().findFirst().orElseThrow().group(1)));
    var nginx = Prerequisites.program("nginx").toString();
    var proxy =
        TestProcess.command(
            new ArrayList<>(
                List.of(nginx, "-p", directory.toString(), "-c", proxyConfig.toString())));
    var regions = TestProcess.stator("local", "--in-memory", "--regions=us-east-1,eu-west-1");
    try (var network = new PrivateNetwork(directory);
        var _ = TestProcess.start(network.enter(proxy));
        var stator = LocalStator.start(network.enter(regions))) {
      Await.until("nginx listens", () -> network.get("127.0.0.1", 8080, "/").status() == 200);
      tofu(network, stator, "init", "-plugin-dir=" + PLUGINS);
      assertContains(tofu(network, stator, "apply", "-auto-approve"), "1 added");
      assertContains(tofu(network, stator, "plan", "-detailed-exitcode"), "No changes.");
      var replica = "{\"ResourceArn\":\"arn:aws:dynamodb:eu-west-1:000000000000:table/orders\"}";
      assertContains(
          network.call("127.0.0.1", 8001, "eu", "ListTagsOfResource", replica).text(), "shop");

      assertContains(tofu(network, stator, "destroy", "-auto-approve"), "1 destroyed");
      assertContains(network.call("127.0.0.1", 8001, "eu", "ListTables", "{}").text(), "[]");
    }
  }

  /** Also records the files that {@code TerraformTest} reads. */
  @Test
  void initReadsThePlanAndTheState() throws IOException {
    var sample = Checkout.ROOT.resolve("deploy/src/test/resources/init-projects/terraform");
    for (String module : List.of("", "events")) {
      var copy = Files.createDirectories(directory.resolve(module));
      Files.copy(sample.resolve(module).resolve("main.tf"), copy.resolve("main.tf"));
      writeVersions(copy);
    }
    var output = Files.createDirectories(Path.of("target/terraform").toAbsolutePath());
    var server = TestProcess.stator("local", "--single-node", "--in-memory");
    try (var network = new PrivateNetwork(directory)) {
      try (var stator = LocalStator.start(network.enter(server))) {
        tofu(network, stator, "init", "-plugin-dir=" + PLUGINS);
        tofu(network, stator, "plan", "-out=plan");
        Files.writeString(output.resolve("plan.json"), tofu(network, stator, "show", "plan"));
        tofu(network, stator, "apply", "plan");
        Files.writeString(output.resolve("state.json"), tofu(network, stator, "show"));
      }
      for (String file : List.of("plan.json", "state.json")) {
        var command =
            TestProcess.stator(
                "local",
                "--single-node",
                "--in-memory",
                "--init=" + output.resolve(file),
                "--init-parameters=users=people,module.events[\"audit\"].aws_dynamodb_table.this=events");
        try (var _ = LocalStator.start(network.enter(command))) {
          assertContains(
              network.call("127.0.0.1", 8000, "test", "ListTables", "{}").text(),
              "[\"events\",\"people\",\"shop-orders\"]");
        }
      }
    }
  }

  /** Returns the page. */
  private String writeConfiguration(String path) throws IOException {
    var page = Files.readString(Checkout.ROOT.resolve(path));
    Files.write(
        directory.resolve("main.tf"),
        HCL_BLOCK.matcher(page).results().map(block -> block.group(1)).toList());
    writeVersions(directory);
    return page;
  }

  /** The mirror's first directory is the host in the provider's source address. */
  private static void writeVersions(Path module) throws IOException {
    Prerequisites.program("tofu");
    Prerequisites.require(Files.isDirectory(PLUGINS), PLUGINS + " does not exist");
    try (var hosts = Files.list(PLUGINS)) {
      Files.writeString(
          module.resolve("versions.tf"),
          """
          terraform {
            required_providers {
              aws = { source = "%s/hashicorp/aws" }
            }
          }
          """
              .formatted(hosts.findFirst().orElseThrow().getFileName()));
    }
  }

  private String tofu(PrivateNetwork network, LocalStator stator, String... arguments)
      throws IOException {
    var command = TestProcess.command(new ArrayList<>(List.of("tofu")));
    command.command().addAll(List.of(arguments));
    boolean show = arguments[0].equals("show");
    command.command().addAll(2, List.of("-no-color", show ? "-json" : "-input=false"));
    var environment = command.directory(directory.toFile()).environment();
    if (stator.endpoint().getScheme().equals("https")) {
      stator.asAdministrator(command);
    }
    // Only the documented provider block may select the endpoints.
    environment.keySet().removeIf(name -> name.matches("AWS_ENDPOINT_URL|TF_.*|(?i:.*_proxy)"));
    environment.put("HOME", directory.toString());
    var settings = Files.writeString(directory.resolve("tofurc"), "");
    environment.put("TF_CLI_CONFIG_FILE", settings.toString());
    environment.put("TF_VAR_stator_endpoint", stator.endpoint().toString());
    try (var process = TestProcess.start(network.enter(command))) {
      var result = process.awaitExit(COMMAND_TIMEOUT);
      System.out.print(result.output());
      assertEquals(0, result.exitCode(), result.output());
      return result.output();
    }
  }

  private static void assertContains(String output, String expected) {
    assertTrue(output.contains(expected), output);
  }
}
