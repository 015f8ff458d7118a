package dev.stator.api.kinesis;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.api.harness.Refusals;
import dev.stator.api.harness.Tables;
import dev.stator.client.HostPort;
import dev.stator.client.support.discovery.Routers;
import dev.stator.router.delivery.kinesis.KinesisDestination;
import dev.stator.rpc.control.PropertiesClient;
import dev.stator.testing.Await;
import dev.stator.testing.LocalStator;
import dev.stator.testing.Slow;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.protocols.jsoncore.JsonNode;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.model.AttributeValue;
import software.amazon.awssdk.services.dynamodb.model.DestinationStatus;
import software.amazon.awssdk.services.dynamodb.model.UpdateKinesisStreamingDestinationResponse;

@Slow
class KinesisDestinationTest {
  private static final String INVALID_STATE =
      "Table is not in a valid state to enable Kinesis Streaming Destination: ";

  @AutoClose private static DynamoDbClient dynamo;
  @AutoClose private static LocalStator stator;
  @AutoClose private static Kinesalite kinesis;

  @BeforeAll
  static void start(@TempDir Path directory) throws IOException {
    kinesis = new Kinesalite();
    var flags = new ArrayList<>(kinesis.flags(directory));
    flags.add("--split-new-tables=4");
    stator = LocalStator.inMemory(flags.toArray(String[]::new));
    dynamo = StreamedTable.connect(stator.endpoint().toString());
  }

  @Test
  void deliversEachChangeBetweenEnablingAndDisabling() throws IOException {
    var table = StreamedTable.create(dynamo, "Orders");
    var arn = kinesis.createStream("orders");
    table.put("a", "0");
    table.enable(arn, DestinationStatus.ACTIVE);
    kinesis.faults("partial");

    table.put("a", "1");
    table.put("a", "1");
    table.put("b", "x".repeat(400_000));
    table.put("b", "y".repeat(400_000));
    dynamo.deleteItem(
        request -> request.tableName("Orders").key(Map.of("k", AttributeValue.fromS("a"))));
    table.disable(arn);
    table.put("c", "after disabling");

    assertEquals(
        List.of("INSERT b >x", "MODIFY a 0>1", "MODIFY b x>y", "REMOVE a 1>"),
        kinesis.records("orders").stream()
            .map(KinesisDestinationTest::summary)
            .distinct()
            .sorted()
            .toList());
  }

  @Test
  void deliversTheLastChangesOfADeletedTableWithTheUpdatedPrecision() throws IOException {
    var table = StreamedTable.create(dynamo, "Deleted");
    var arn = kinesis.createStream("deleted");
    table.enable(arn, DestinationStatus.ACTIVE);
    var reply = update("Deleted", arn, "MICROSECOND");
    assertEquals(DestinationStatus.UPDATING, reply.destinationStatus());
    assertEquals("MICROSECOND", table.describe().approximateCreationDateTimePrecisionAsString());

    kinesis.faults("outage");
    table.put("a", "1");
    dynamo.deleteTable(request -> request.tableName("Deleted"));
    new Tables(dynamo, () -> "").awaitGone("Deleted");
    kinesis.faults("none");

    Await.until("the change arrives", () -> !kinesis.records("deleted").isEmpty());
    var record = kinesis.records("deleted").getFirst();
    assertEquals("INSERT a >1", summary(record));
    assertEquals(16, Kinesalite.text(record, "dynamodb/ApproximateCreationDateTime").length());
  }

  @Test
  void anActiveDestinationWithoutAConsumerGetsOne() throws IOException {
    var table = StreamedTable.create(dynamo, "Unregistered");
    var active =
        KinesisDestination.enabling(
                kinesis.createStream("unregistered"), KinesisDestination.Precision.MILLISECOND)
            .withStatus(KinesisDestination.Status.ACTIVE);
    try (var admin =
        Routers.of(List.of(HostPort.parse(stator.endpoint().toString()))).connectAdmin()) {
      var stored =
          admin.image().tables().values().stream()
              .filter(each -> each.name().equals(table.name()))
              .findAny()
              .orElseThrow();
      var changes = List.of(active.replacing(null, stored));
      long version =
          admin
              .ask(client -> new PropertiesClient(client).change(changes, Await.TIMEOUT))
              .orElseThrow();
      Await.until(
          "the consumer is registered",
          () -> KinesisDestination.of(admin.imageAtLeast(version), stored).feedVersion() != 0);
    }

    table.put("a", "1");

    Await.until("the change arrives", () -> !kinesis.records("unregistered").isEmpty());
  }

  @Test
  void explainsFailuresAndRefusesChangesInTheWrongState() {
    var table = StreamedTable.create(dynamo, "States");
    var arn = kinesis.createStream("states");
    Refusals.invalid(
        INVALID_STATE + "KinesisStreamingDestination must be ACTIVE to perform DISABLE operation.",
        () -> table.disable(arn));
    Refusals.invalid(
        "Invalid StreamArn. It must have the form arn:aws:kinesis:REGION:ACCOUNT:stream/NAME.",
        () -> table.enable(arn + " x", DestinationStatus.ACTIVE));

    table.enable(arn + "-absent", DestinationStatus.ENABLE_FAILED);
    assertTrue(table.describe().destinationStatusDescription().contains("states-absent"));
    table.enable(arn.replace("us-east-1", "eu-west-1"), DestinationStatus.ENABLE_FAILED);
    assertTrue(table.describe().destinationStatusDescription().contains("has the ARN " + arn));

    table.enable(arn, DestinationStatus.ACTIVE);
    assertNull(table.describe().destinationStatusDescription());
    Refusals.invalid(
        INVALID_STATE
            + "EnableKinesisStreamingDestination must be DISABLED or ENABLE_FAILED to perform ENABLE operation.",
        () -> table.enable(arn, DestinationStatus.ACTIVE));
    Refusals.invalid(
        INVALID_STATE + "KinesisStreamingDestination must be ACTIVE to perform UPDATE operation.",
        () -> update("States", arn + "-other", "MICROSECOND"));
  }

  private static UpdateKinesisStreamingDestinationResponse update(
      String table, String arn, String precision) {
    return dynamo.updateKinesisStreamingDestination(request ->
        request
            .tableName(table)
            .streamArn(arn)
            .updateKinesisStreamingConfiguration(
                change -> change.approximateCreationDateTimePrecision(precision)));
  }

  /** Returns the event, the key, and the first characters of the old and new values. */
  private static String summary(JsonNode record) {
    return "%s %s %.1s>%.1s"
        .formatted(
            Kinesalite.text(record, "eventName"),
            Kinesalite.text(record, "dynamodb/Keys/k/S"),
            Kinesalite.text(record, "dynamodb/OldImage/v/S"),
            Kinesalite.text(record, "dynamodb/NewImage/v/S"));
  }
}
