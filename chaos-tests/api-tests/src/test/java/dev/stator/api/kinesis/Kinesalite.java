package dev.stator.api.kinesis;

import dev.stator.testing.Await;
import dev.stator.testing.NodeProject;
import dev.stator.testing.TestProcess;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.http.apache5.Apache5HttpClient;
import software.amazon.awssdk.protocols.jsoncore.JsonNode;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.kinesis.KinesisClient;
import software.amazon.awssdk.services.kinesis.model.GetRecordsRequest;
import software.amazon.awssdk.services.kinesis.model.StreamDescription;
import software.amazon.awssdk.services.kinesis.model.StreamStatus;

/** An in-memory kinesalite on a free loopback port, with faults that a test can select. */
public final class Kinesalite implements AutoCloseable {
  private final TestProcess process;
  private final URI endpoint;
  private final KinesisClient client;

  public Kinesalite() throws IOException {
    var command = NodeProject.command("chaos-tests/api-tests", "kinesalite", "serve.js");
    command.environment().put("AWS_REGION", "us-east-1");
    process = TestProcess.start(command);
    endpoint = URI.create(process.awaitOutput("listening at (\\S+)\\n").group(1));
    System.setProperty("aws.cborEnabled", "false");
    client =
        KinesisClient.builder()
            .httpClientBuilder(Apache5HttpClient.builder())
            .endpointOverride(endpoint)
            .region(Region.US_EAST_1)
            .credentialsProvider(() -> AwsBasicCredentials.create("test", "test"))
            .build();
  }

  /** Returns the flags with which a router delivers to this server. */
  public List<String> flags(Path directory) throws IOException {
    var credentials =
        Files.writeString(
            directory.resolve("kinesis-credentials"),
            "[default]\naws_access_key_id = test\naws_secret_access_key = test\n");
    return List.of("--kinesis-endpoint=" + endpoint, "--kinesis-credentials=" + credentials);
  }

  /** Creates a stream with two shards, and returns its ARN. */
  public String createStream(String name) {
    client.createStream(request -> request.streamName(name).shardCount(2));
    Await.until(name + " is active", () -> describe(name).streamStatus() == StreamStatus.ACTIVE);
    return describe(name).streamARN();
  }

  /** Selects the faults of PutRecords: none, outage or partial. */
  public void faults(String mode) throws IOException {
    endpoint.resolve("/faults/" + mode).toURL().openStream().close();
  }

  /** Whether a stream has a change of this table. */
  public boolean hasChange(String stream, String table) {
    return records(stream).stream().anyMatch(each -> text(each, "tableName").equals(table));
  }

  /** Returns all records of a stream, shard by shard. */
  List<JsonNode> records(String name) {
    var records = new ArrayList<JsonNode>();
    for (var shard : describe(name).shards()) {
      String iterator =
          client
              .getShardIterator(request ->
                  request
                      .streamName(name)
                      .shardId(shard.shardId())
                      .shardIteratorType("TRIM_HORIZON"))
              .shardIterator();
      while (true) {
        var page = client.getRecords(GetRecordsRequest.builder().shardIterator(iterator).build());
        if (page.records().isEmpty()) {
          break;
        }
        page.records()
            .forEach(each -> records.add(JsonNode.parser().parse(each.data().asByteArray())));
        iterator = page.nextShardIterator();
      }
    }
    return records;
  }

  /** Returns the text of the member at a path such as {@code dynamodb/Keys/k/S}, or "". */
  static String text(JsonNode record, String path) {
    var node = Optional.of(record);
    for (var name : path.split("/", -1)) {
      node = node.flatMap(parent -> parent.field(name));
    }
    return node.map(JsonNode::text).orElse("");
  }

  private StreamDescription describe(String name) {
    return client.describeStream(request -> request.streamName(name)).streamDescription();
  }

  @Override
  public void close() {
    client.close();
    System.out.print(process.output());
    process.close();
  }
}
