package dev.stator.api.global;

import dev.stator.runtime.net.SimulatedLink;
import dev.stator.runtime.security.AesGcm;
import dev.stator.testing.LocalStator;
import dev.stator.testing.TestPorts;
import dev.stator.testing.TestProcess;
import dev.stator.testing.cluster.TestClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.Base64;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.core.waiters.WaiterOverrideConfiguration;
import software.amazon.awssdk.http.apache5.Apache5HttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.retries.api.BackoffStrategy;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.model.DescribeTableRequest;

/** A secure region in its own process, with its own CA, keys and data directory. */
final class SecureRegion implements AutoCloseable {
  private static final WaiterOverrideConfiguration WAITER =
      WaiterOverrideConfiguration.builder()
          .backoffStrategyV2(BackoffStrategy.fixedDelayWithoutJitter(Duration.ofMillis(100)))
          .maxAttempts(1_200)
          .build();

  /** Carries the calls of other regions to this one. */
  final SimulatedLink inbound;

  private final String name;
  private final ProcessBuilder command;
  private LocalStator server;
  private DynamoDbClient client;

  SecureRegion(Path data, String name) throws IOException {
    int regionPort = TestPorts.reserve();
    this.name = name;
    this.command =
        TestProcess.stator(
            "local",
            "--secure",
            "--set=encryption.key-check-interval=300ms",
            "--data=" + data.resolve(name),
            "--port=" + TestPorts.reserve(),
            "--region=" + name,
            "--region-port=" + regionPort);
    start();
    this.inbound = SimulatedLink.to("127.0.0.1:" + regionPort);
  }

  private void start() {
    server = LocalStator.start(command);
    var credentials = AwsBasicCredentials.create(server.accessKeyId(), server.secretAccessKey());
    client =
        TestClient.configure(DynamoDbClient.builder(), server.endpoint())
            .region(Region.of(name))
            .credentialsProvider(StaticCredentialsProvider.create(credentials))
            .httpClientBuilder(
                Apache5HttpClient.builder().tlsTrustManagersProvider(server::trustManagers))
            .build();
  }

  DynamoDbClient client() {
    return client;
  }

  TestProcess.Result pairWith(SecureRegion peer) {
    return TestProcess.run(
        server.asAdministrator(
            TestProcess.stator(
                "region",
                "add",
                "--address=" + inbound.address(),
                "--peer=" + peer.server.endpoint(),
                "--peer-address=" + peer.inbound.address(),
                "--peer-security-dir=" + peer.server.securityDirectory())));
  }

  /** Adds a customer key, which is revoked when the returned file is deleted. */
  Path addKey(String alias, Path directory) throws IOException {
    var file = directory.resolve(name + ".key");
    Files.createFile(
        file, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
    Files.writeString(file, Base64.getEncoder().encodeToString(AesGcm.newKey().getEncoded()));
    TestClient.expect(
        server.asAdministrator(
            TestProcess.stator(
                "keys", "add", alias, "--file=" + file, "--dir=" + directory.resolve(name))),
        0);
    return file;
  }

  void killAndRestart() {
    stop();
    start();
  }

  void waitUntilTableExists(String table) {
    try (var waiter = client.waiter()) {
      waiter.waitUntilTableExists(DescribeTableRequest.builder().tableName(table).build(), WAITER);
    }
  }

  void waitUntilTableNotExists(String table) {
    try (var waiter = client.waiter()) {
      waiter.waitUntilTableNotExists(
          DescribeTableRequest.builder().tableName(table).build(), WAITER);
    }
  }

  private void stop() {
    server.kill();
    client.close();
  }

  @Override
  public void close() throws IOException {
    stop();
    inbound.close();
  }
}
