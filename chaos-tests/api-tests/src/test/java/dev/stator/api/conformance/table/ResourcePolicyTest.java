package dev.stator.api.conformance.table;

import static dev.stator.api.harness.Refusals.invalid;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.stator.api.harness.Conformance;
import dev.stator.api.harness.Tables;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.model.PolicyNotFoundException;
import software.amazon.awssdk.services.dynamodb.model.ResourceNotFoundException;
import software.amazon.awssdk.services.dynamodb.model.StreamViewType;

/** Resource-based policies are stored and returned. Enforcement is tested on secure clusters. */
@Conformance
class ResourcePolicyTest {
  private static final String INVALID =
      "One or more parameter values were invalid: Invalid policy document: ";

  private final DynamoDbClient dynamo;
  private final Tables tables;

  ResourcePolicyTest(DynamoDbClient dynamo, Tables tables) {
    this.dynamo = dynamo;
    this.tables = tables;
  }

  @Test
  void revisionsChangeOnlyWithThePolicyAndGuardUpdates() {
    var name = tables.create("p:S");
    var arn = arn(name);
    assertThrows(PolicyNotFoundException.class, () -> get(arn));
    assertThrows(PolicyNotFoundException.class, () -> put(arn, policy("Scan"), "1"));
    var first = put(arn, policy("Scan"), "NO_POLICY");
    assertEquals(first, put(arn, policy("Scan"), null));
    var present =
        assertThrows(PolicyNotFoundException.class, () -> put(arn, policy("Query"), "NO_POLICY"));
    assertEquals(
        "Resource-based policy not found for the provided ResourceArn: Requested policy update expecting none to be present for table %s, but a policy exists with revision id %s."
            .formatted(name, first),
        present.awsErrorDetails().errorMessage());

    var second = put(arn, policy("Query"), first);
    assertNotEquals(first, second);
    assertThrows(PolicyNotFoundException.class, () -> put(arn, policy("Scan"), first));
    var outdated = assertThrows(PolicyNotFoundException.class, () -> delete(arn, first));
    assertEquals(
        "Resource-based policy not found for the provided ResourceArn: Requested update for policy with revision id %s, but the policy associated to target table %s has revision id %s."
            .formatted(first, name, second),
        outdated.awsErrorDetails().errorMessage());
    assertEquals(policy("Query"), get(arn));
    assertEquals(second, dynamo.getResourcePolicy(r -> r.resourceArn(arn)).revisionId());

    assertEquals(second, delete(arn, second));
    assertNull(delete(arn, null));
    assertThrows(PolicyNotFoundException.class, () -> delete(arn, second));
    assertThrows(PolicyNotFoundException.class, () -> get(arn));
  }

  @Test
  void aPolicyIsCreatedAndDeletedWithItsTable() {
    var name = tables.create(r -> Tables.keys(r.resourcePolicy(policy("Scan")), "p:S"));
    var arn = arn(name);
    assertEquals(policy("Scan"), get(arn));
    dynamo.deleteTable(r -> r.tableName(name));
    tables.awaitGone(name);
    assertThrows(ResourceNotFoundException.class, () -> get(arn));
    assertThrows(ResourceNotFoundException.class, () -> put(arn, policy("Scan"), null));

    dynamo.createTable(r -> Tables.keys(r.tableName(name).billingMode("PAY_PER_REQUEST"), "p:S"));
    assertThrows(PolicyNotFoundException.class, () -> get(arn));
  }

  @Test
  void anInvalidPolicyCreatesNoTable() {
    var name = tables.newName();
    invalid(
        INVALID + "The policy must have at least one Statement.",
        () -> tables.create(r -> Tables.keys(r.tableName(name).resourcePolicy("{}"), "p:S")));
    assertThrows(ResourceNotFoundException.class, () -> arn(name));
  }

  @Test
  void aStreamHasItsOwnPolicyForAsLongAsItIsReadable() {
    var name =
        tables.create(r ->
            Tables.keys(
                r.streamSpecification(
                    s -> s.streamEnabled(true).streamViewType(StreamViewType.KEYS_ONLY)),
                "p:S"));
    var table = dynamo.describeTable(r -> r.tableName(name)).table();
    var stream = table.latestStreamArn();
    invalid(
        INVALID + "The following action names are invalid: \"dynamodb:Scan\"",
        () -> put(stream, policy("Scan"), null));
    invalid(
        INVALID + "The following action names are invalid: \"dynamodb:GetRecords\"",
        () -> put(table.tableArn(), policy("GetRecords"), null));
    put(stream, policy("GetRecords"), null);
    assertThrows(PolicyNotFoundException.class, () -> get(table.tableArn()));
    assertThrows(
        ResourceNotFoundException.class,
        () -> get(table.tableArn() + "/stream/2001-01-01T00:00:00.000"));

    dynamo.deleteTable(r -> r.tableName(name));
    tables.awaitGone(name);
    assertEquals(policy("GetRecords"), get(stream));
    assertNotNull(delete(stream, null));
  }

  @Test
  void theLimitIs20KilobytesIncludingWhitespace() {
    var arn = arn(tables.create("p:S"));
    var largest = policy("Scan") + " ".repeat(20_480 - policy("Scan").length());
    put(arn, largest, null);
    invalid(
        INVALID + "The maximum policy size of 20480 bytes is exceeded.",
        () -> put(arn, largest + " ", null));
    assertEquals(policy("Scan"), get(arn));
  }

  @Test
  void anEquivalentPolicyKeepsItsRevisionAndReadsBackInCanonicalForm() {
    var arn = arn(tables.create("p:S"));
    var revision =
        put(
            arn,
            """
            {"Statement": {"Resource": ["*"], "Action": ["dynamodb:Scan"], "Principal": "*", "Effect": "Allow"},
             "Version": "2012-10-17"}
            """,
            null);
    assertEquals(policy("Scan"), get(arn));
    assertEquals(revision, put(arn, policy("Scan"), null));
  }

  @Test
  void aPolicyWhoseCanonicalFormExceedsTheLimitCanBeReadAndPutAgain() {
    var arn = arn(tables.create("p:S"));
    var accounts = IntStream.range(1000, 2000).mapToObj(i -> "\"11112222" + i + "\"").toList();
    var policy = policy("Scan").replaceFirst("\"\\*\"", "{\"AWS\":" + accounts + "}");
    assertEquals(put(arn, policy, null), put(arn, get(arn), null));
  }

  private static String policy(String action) {
    return """
    {"Version":"2012-10-17","Statement":[{"Effect":"Allow","Principal":"*","Action":"dynamodb:%s","Resource":"*"}]}\
    """
        .formatted(action);
  }

  private String arn(String name) {
    return dynamo.describeTable(r -> r.tableName(name)).table().tableArn();
  }

  private String put(String arn, String policy, String expected) {
    return dynamo
        .putResourcePolicy(r -> r.resourceArn(arn).policy(policy).expectedRevisionId(expected))
        .revisionId();
  }

  private String get(String arn) {
    return dynamo.getResourcePolicy(r -> r.resourceArn(arn)).policy();
  }

  private String delete(String arn, String expected) {
    return dynamo
        .deleteResourcePolicy(r -> r.resourceArn(arn).expectedRevisionId(expected))
        .revisionId();
  }
}
