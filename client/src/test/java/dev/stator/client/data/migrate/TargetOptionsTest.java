package dev.stator.client.data.migrate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.stator.client.CommandFailure;
import dev.stator.client.HostPort;
import dev.stator.testing.Slow;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.dynamodb.endpoints.DynamoDbEndpointProvider;

/** AWS names are only parsed. Clients are created only for loopback servers. */
class TargetOptionsTest {
  private static final String CREDENTIALS_FILE = "aws.sharedCredentialsFile";

  @TempDir private Path directory;

  @ParameterizedTest
  @ValueSource(strings = {"eu-west-1", "ap-southeast-7", "us-gov-west-1", "cn-north-1"})
  void findsTheRegionInEachEndpointOfTheSdksRules(String name) {
    var region = Region.of(name);
    for (boolean fips : List.of(false, true)) {
      for (boolean dualStack : List.of(false, true)) {
        String url =
            DynamoDbEndpointProvider.defaultProvider()
                .resolveEndpoint(p -> p.region(region).useFips(fips).useDualStack(dualStack))
                .join()
                .endpointUrl()
                .toUri()
                .toString();
        assertEquals(region, AwsEndpoint.signingRegion(null, HostPort.parse(url)), url);
      }
    }
  }

  @ParameterizedTest
  @CsvSource({
    "111122223333.ddb.eu-west-2.amazonaws.com, eu-west-2",
    "vpce-1a2b-3c4d.dynamodb.sa-east-1.vpce.amazonaws.com, sa-east-1",
    "streams.dynamodb.eu-west-1.amazonaws.com, eu-west-1",
    "DynamoDB.eusc-de-east-1.amazonaws.eu, eusc-de-east-1",
    "dynamodb.prod.example.com, us-east-1"
  })
  void findsTheRegionInOtherNames(String host, String region) {
    var address = new HostPort(host, 443, true);
    assertEquals(Region.of(region), AwsEndpoint.signingRegion(null, address));
    assertEquals(Region.CA_WEST_1, AwsEndpoint.signingRegion("ca-west-1", address));
  }

  @Test
  void aSecurityDirectoryIsNotUsedForAws() {
    String option = "--security-dir=" + directory;
    assertNull(
        parse(option, "--endpoint=https://dynamodb.eu-west-1.amazonaws.com")
            .routers()
            .security()
            .directory());
    assertEquals(
        directory,
        parse(option, "--endpoint=https://127.0.0.1:1").routers().security().directory());
  }

  @Test
  void aRegionDoesNotSelectALocalCluster() {
    var options = parse("--target-region=eu-west-1");
    assertEquals(2, assertThrows(CommandFailure.class, options::routers).exitCode());
  }

  @Slow
  @Test
  void eachServerGetsItsOwnRegionAndCredentialsInBothDirections() throws IOException {
    var credentials =
        Files.writeString(
            directory.resolve("credentials"),
            """
            [old]
            aws_access_key_id = oldKey
            aws_secret_access_key = test
            [new]
            aws_access_key_id = newKey
            aws_secret_access_key = test
            """);
    var oldTable = new FakeTable(true, InstantSource.system());
    var newTable = new FakeTable(true, InstantSource.system());
    oldTable.put("a", 1);
    String previous = System.setProperty(CREDENTIALS_FILE, credentials.toString());
    try (var from = new FakeServer(oldTable);
        var to = new FakeServer(newTable)) {
      migrate(from, to, "--keep-way-back");
      newTable.put("b", 2);
      migrate(from, to, "--reverse");

      assertEquals(Set.of("a", "b"), oldTable.items.keySet());
      assertEquals(Set.of("oldKey eu-west-1"), from.signers);
      assertEquals(Set.of("newKey ap-south-1"), to.signers);
    } finally {
      System.getProperties().compute(CREDENTIALS_FILE, (_, _) -> previous);
    }
  }

  private void migrate(FakeServer from, FakeServer to, String option) {
    var output = new StringWriter();
    var writer = new PrintWriter(output);
    int exitCode =
        new CommandLine(new MigrateCommand())
            .setOut(writer)
            .setErr(writer)
            .execute(
                "table",
                "--source-endpoint=" + from.url(),
                "--source-region=eu-west-1",
                "--source-profile=old",
                "--endpoint=" + to.url(),
                "--target-region=ap-south-1",
                "--target-profile=new",
                "--state=" + directory.resolve("state"),
                "--quiet-period=0",
                "--workers=1",
                "--cut-over",
                option);
    assertEquals(0, exitCode, output::toString);
  }

  private static TargetOptions parse(String... arguments) {
    return CommandLine.populateCommand(new TargetOptions(), arguments);
  }
}
