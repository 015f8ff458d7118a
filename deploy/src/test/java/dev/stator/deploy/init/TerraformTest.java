package dev.stator.deploy.init;

import static java.nio.charset.StandardCharsets.UTF_16LE;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Reads the recorded output of OpenTofu. The sample's main.tf says how to record it again. */
class TerraformTest extends PlanFixture {
  private static final String EVENTS = "module.events[\"audit\"].aws_dynamodb_table.this";

  @BeforeEach
  void copySample() throws IOException {
    copyProject("terraform", ".project");
    parameters = Map.of(EVENTS, "events");
  }

  private void use(String name) throws IOException {
    Files.copy(directory.resolve(".project/" + name), directory.resolve(name));
  }

  @ParameterizedTest
  @ValueSource(strings = {"plan.json", "state.json"})
  void aPlanAndItsStateDefineTheSameTables(String file) throws Exception {
    use(file);
    write("orders.csv", "customer,id\na,1\n");
    // Only the state has the default class.
    replace(file, "\"table_class\":\"STANDARD\"", "\"table_class\":null");
    var tables = read("");
    assertRequest(
        tables.get(0),
        """
        'TableName': 'shop-orders', 'BillingMode': 'PROVISIONED', 'TableClass': 'STANDARD_INFREQUENT_ACCESS',
        'KeySchema': [{'AttributeName': 'customer', 'KeyType': 'HASH'}, {'AttributeName': 'id', 'KeyType': 'RANGE'}],
        'AttributeDefinitions': [{'AttributeName': 'customer', 'AttributeType': 'S'}, {'AttributeName': 'id', 'AttributeType': 'N'},
          {'AttributeName': 'placed', 'AttributeType': 'N'}, {'AttributeName': 'state', 'AttributeType': 'S'}],
        'ProvisionedThroughput': {'ReadCapacityUnits': 5, 'WriteCapacityUnits': 6},
        'GlobalSecondaryIndexes': [{'IndexName': 'by-state',
          'KeySchema': [{'AttributeName': 'state', 'KeyType': 'HASH'}, {'AttributeName': 'placed', 'KeyType': 'RANGE'}],
          'Projection': {'ProjectionType': 'INCLUDE', 'NonKeyAttributes': ['total']},
          'ProvisionedThroughput': {'ReadCapacityUnits': 2, 'WriteCapacityUnits': 3}}],
        'LocalSecondaryIndexes': [{'IndexName': 'by-time', 'Projection': {'ProjectionType': 'KEYS_ONLY'},
          'KeySchema': [{'AttributeName': 'customer', 'KeyType': 'HASH'}, {'AttributeName': 'placed', 'KeyType': 'RANGE'}]}],
        'StreamSpecification': {'StreamEnabled': true, 'StreamViewType': 'NEW_IMAGE'},
        'Tags': [{'Key': 'team', 'Value': 'shop'}, {'Key': 'tier', 'Value': 'gold'}]
        """);
    assertEquals("expires", tables.get(0).spec().timeToLiveAttribute());
    assertFiles(tables.get(0), "orders.csv");
    assertRequest(
        tables.get(1),
        """
        'TableName': 'shop-users', 'BillingMode': 'PAY_PER_REQUEST', 'OnDemandThroughput': {'MaxWriteRequestUnits': 50},
        'KeySchema': [{'AttributeName': 'id', 'KeyType': 'HASH'}],
        'AttributeDefinitions': [{'AttributeName': 'id', 'AttributeType': 'S'}, {'AttributeName': 'email', 'AttributeType': 'S'}],
        'GlobalSecondaryIndexes': [{'IndexName': 'by-email', 'KeySchema': [{'AttributeName': 'email', 'KeyType': 'HASH'}],
          'Projection': {'ProjectionType': 'ALL'}}],
        'SSESpecification': {'Enabled': true}, 'Tags': [{'Key': 'team', 'Value': 'shop'}]
        """);
    assertEquals("events", tables.get(2).name());
    assertEquals(
        "time",
        tables
            .get(2)
            .spec()
            .request()
            .at("/GlobalSecondaryIndexes/0/KeySchema/1/AttributeName")
            .asText());
    assertNoted("Ignored in aws_dynamodb_table.orders: point_in_time_recovery.");
    assertNoted("aws_dynamodb_table_item.administrator is ignored");
    assertNoted(file.equals("plan.json") ? "known only after apply" : "KMSMasterKeyId is ignored");
    assertEquals(3, notes.size(), notes::toString);
  }

  @Test
  void valuesThatAPlanDoesNotKnowAreReported() throws Exception {
    use("plan.json");
    read("");
    assertNoted(EVENTS + " are known only after apply, and are ignored: tags.");
    parameters = Map.of();
    assertRejected("--init-parameters '" + EVENTS + "=NAME'");
  }

  @Test
  void otherResourcesDoNotCountTowardsTheSizeLimit() throws Exception {
    use("state.json");
    String other =
        "{\"address\": \"aws_s3_object.a\", \"mode\": \"managed\", \"values\": {\"content\": \"%s\"}},"
            .formatted("x".repeat(5 << 20));
    replace(
        "state.json",
        "\"root_module\":{\"resources\":[",
        "\"root_module\":{\"resources\":[" + other);
    assertTables("", "shop-orders", "shop-users", "events");
  }

  @Test
  void aTagCanHaveTheNameOfAResourcesField() throws Exception {
    use("plan.json");
    replace("plan.json", "\"team\":", "\"address\":");
    assertTags(read("").getFirst(), Map.of("address", "shop", "tier", "gold"));
  }

  @Test
  void theOutputOfPowerShellIsRead() throws Exception {
    String plan = Files.readString(directory.resolve(".project/plan.json"));
    Files.writeString(directory.resolve("plan.json"), "\uFEFF" + plan, UTF_16LE);
    assertTables("", "shop-orders", "shop-users", "events");
  }

  @Test
  void deletionProtectionIsKept() throws Exception {
    use("plan.json");
    replace("plan.json", "protection_enabled\":null", "protection_enabled\":true");
    assertEquals(
        "true", read("").getFirst().spec().request().path("DeletionProtectionEnabled").asText());
  }

  @Test
  void aSeparateIndexOfAProvisionedTableGetsItsCapacity() throws Exception {
    use("state.json");
    replace("state.json", "\"table_name\":\"shop-users\"", "\"table_name\":\"shop-orders\"");
    replace(
        "state.json",
        "\"provisioned_throughput\":[]",
        "\"provisioned_throughput\":[{\"read_capacity_units\":7,\"write_capacity_units\":8}]");
    var index = read("").getFirst().spec().request().at("/GlobalSecondaryIndexes/1");
    assertEquals(
        "{\"ReadCapacityUnits\":7,\"WriteCapacityUnits\":8}",
        index.path("ProvisionedThroughput").toString());
  }

  @Test
  void aReplacedTableThatAwaitsItsDeletionIsSkipped() throws Exception {
    use("state.json");
    String address = "\"address\":\"aws_dynamodb_table.orders\",";
    replace("state.json", address, address + "\"deposed_key\":\"5f1a09c2\",");
    assertTables("", "shop-users", "events");
  }

  @Test
  void aDataSourceCreatesNoTable() throws Exception {
    use("state.json");
    replace("state.json", "\"managed\"", "\"data\"");
    parameters = Map.of();
    assertTables("");
    assertNoted("The plan or state has no tables");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          "errored":false    | "errored":true     | The plan is incomplete
          "format_version":"1 | "format_version":"2 | only version 1
          "hash_key":"customer" | "hash_key":null | hash_key is missing. The resource is aws_dynamodb_table.orders.
          """)
  void anUnusablePlanIsAnError(String text, String replacement, String message) throws IOException {
    use("plan.json");
    replace("plan.json", text, replacement);
    assertRejected(message);
  }

  @Test
  void aConfigurationIsAnErrorThatNamesTheCommand() throws IOException {
    use("main.tf");
    assertRejected("terraform show -json plan > plan.json");
  }
}
