package dev.stator.testing;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A real S3 server on loopback. It keeps its ports and data when it is stopped and restarted.
 *
 * <p>Each start takes about 20 seconds, because SeaweedFS 4.18 delays writes for 15 seconds once it
 * has a volume.
 */
public final class SeaweedFs implements AutoCloseable {
  public static final String ACCESS_KEY = "seaweed-test-key";
  public static final String SECRET_KEY = "seaweed-test-secret";

  private final Path directory;
  private final List<String> command;
  private final int s3Port;
  private final int filerPort;
  private final HttpClient http =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private @Nullable TestProcess process;

  private SeaweedFs(Path program, Path directory) throws IOException {
    this.directory = directory;
    this.s3Port = TestPorts.reserve();
    this.filerPort = TestPorts.reserve();
    this.command =
        new ArrayList<>(
            List.of(
                program.toString(),
                "server",
                "-dir=" + Files.createDirectories(directory.resolve("data")),
                "-ip=127.0.0.1",
                "-ip.bind=127.0.0.1",
                "-master.telemetry=false",
                "-master.volumeSizeLimitMB=256",
                "-volume.max=1000",
                "-volume.minFreeSpace=0",
                "-volume.preStopSeconds=0",
                "-filer.port=" + filerPort,
                "-s3",
                "-s3.port=" + s3Port,
                "-s3.port.iceberg=0"));
    for (String port :
        List.of(
            "master.port",
            "master.port.grpc",
            "volume.port",
            "volume.port.grpc",
            "filer.port.grpc",
            "s3.port.grpc")) {
      command.add("-" + port + "=" + TestPorts.reserve());
    }
    Files.writeString(
        credentialsFile(),
        "[default]\naws_access_key_id = %s\naws_secret_access_key = %s\n"
            .formatted(ACCESS_KEY, SECRET_KEY));
  }

  /** Starts the server with some buckets, or skips the test if {@code weed} is not installed. */
  public static SeaweedFs start(Path directory, String... buckets) throws IOException {
    var server = new SeaweedFs(Prerequisites.program("weed"), directory);
    try {
      server.restart();
      for (String bucket : buckets) {
        server.createBucket(bucket);
      }
      return server;
    } catch (RuntimeException | AssertionError e) {
      server.close();
      throw e;
    }
  }

  public String endpoint() {
    return "http://127.0.0.1:" + s3Port;
  }

  /** Returns an AWS credentials file with the server's only key. */
  public Path credentialsFile() {
    return directory.resolve("credentials");
  }

  /** Returns the flags that make a Stator server use a location such as {@code s3://b/prefix}. */
  public List<String> flags(String location) {
    return List.of(
        "--object-store=" + location,
        "--object-store-endpoint=" + endpoint(),
        "--object-store-credentials=" + credentialsFile());
  }

  public void createBucket(String name) {
    Await.until(
        "SeaweedFS has the bucket " + name,
        () -> status("POST", filerPort, "/buckets/" + name + "/", "") / 100 == 2);
  }

  /** Creates a versioned bucket that locks every version for a day. It needs the AWS CLI. */
  public void createLockedBucket(String name) {
    s3api("create-bucket", "--bucket=" + name, "--object-lock-enabled-for-bucket");
    s3api(
        "put-object-lock-configuration",
        "--bucket=" + name,
        "--object-lock-configuration=ObjectLockEnabled=Enabled,Rule={DefaultRetention={Mode=COMPLIANCE,Days=1}}");
  }

  /** Runs {@code aws s3api} against this server, and returns its output. */
  public String s3api(String... arguments) {
    var line =
        new ArrayList<>(
            List.of(
                Prerequisites.program("aws").toString(),
                "--endpoint-url=" + endpoint(),
                "--region=us-east-1",
                "s3api"));
    line.addAll(List.of(arguments));
    try (var cli = TestProcess.start(withCredentials(TestProcess.command(line)))) {
      var result = cli.awaitExit(Duration.ofMinutes(1));
      if (result.exitCode() != 0) {
        throw new AssertionError(result.output());
      }
      return result.output();
    }
  }

  private static ProcessBuilder withCredentials(ProcessBuilder builder) {
    builder.environment().put("AWS_ACCESS_KEY_ID", ACCESS_KEY);
    builder.environment().put("AWS_SECRET_ACCESS_KEY", SECRET_KEY);
    builder.environment().put("AWS_EC2_METADATA_DISABLED", "true");
    return builder;
  }

  /** Stops the server, so that connections are refused. */
  public void stop() {
    if (process != null) {
      process.close();
      process = null;
    }
  }

  /** Starts a stopped server, and waits until it accepts writes. */
  public void restart() {
    stop();
    var builder = TestProcess.command(command).directory(directory.toFile());
    process = TestProcess.start(withCredentials(builder));
    process.awaitOutput("Start Seaweed S3 API Server");
    awaitWrite();
    awaitWrite(); // The first write of a new server creates the volume that starts the delay.
  }

  private void awaitWrite() {
    Await.until(
        "SeaweedFS accepts writes",
        () ->
            status("GET", s3Port, "/status", "") == 200
                && status("PUT", filerPort, "/ready", "x".repeat(4096)) / 100 == 2);
  }

  /** Returns 0 if the server does not answer. */
  private int status(String method, int port, String path, String body)
      throws InterruptedException {
    var request =
        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
            .timeout(Duration.ofSeconds(2))
            .method(method, HttpRequest.BodyPublishers.ofString(body))
            .build();
    try {
      return http.send(request, HttpResponse.BodyHandlers.discarding()).statusCode();
    } catch (IOException e) {
      return 0;
    }
  }

  @Override
  public void close() {
    http.shutdownNow();
    if (process != null) {
      process.kill();
    }
    stop();
  }
}
