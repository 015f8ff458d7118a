package dev.stator.router.request.operation.strict;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.model.cluster.ClusterProperties;
import dev.stator.model.cluster.ResourcePolicyKeys;
import dev.stator.model.error.RequestException;
import dev.stator.model.fault.StrictMode;
import dev.stator.model.version.ClusterVersion;
import dev.stator.router.request.operation.TestRouter;
import dev.stator.router.request.table.StoredResourcePolicy;
import dev.stator.router.request.table.TableArn;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Strict mode refuses these requests, and the default mode accepts them. */
class StrictRefusalsTest {
  private static final String FILTER =
      "'SearchSchema':[{'AttributeName':'p','SearchSchemaElementType':'INLINE_FILTER'}]";
  private static final String ALL = "'Projection':{'ProjectionType':'ALL'}";

  private final TestRouter strict = new TestRouter().withMusic();
  private final TestRouter lenient = new TestRouter().withMusic();

  StrictRefusalsTest() {
    strict.properties = ClusterProperties.EMPTY.with(StrictMode.KEY, "refusals");
    strict.cluster.clusterVersion(ClusterVersion.LATEST);
    lenient.cluster.clusterVersion(ClusterVersion.LATEST);
  }

  private static void assertAccepted(String reply) {
    assertTrue(reply.startsWith("{"), reply);
  }

  private void accepted(String operation, String request) {
    assertAccepted(lenient.call(operation, request));
    assertAccepted(strict.call(operation, request));
  }

  private void refused(String operation, String request, String message) {
    assertAccepted(lenient.call(operation, request));
    String reply = strict.call(operation, request);
    assertTrue(reply.startsWith("400") && reply.contains(message), reply);
  }

  private static String table(String name, String members) {
    return "{'TableName':'%s','AttributeDefinitions':[{'AttributeName':'p','AttributeType':'S'}],'KeySchema':[{'AttributeName':'p','KeyType':'HASH'}],%s}"
        .formatted(name, members);
  }

  private static String index(String members) {
    return "{'IndexName':'near','VectorAttribute':{'AttributeName':'v'},'Dimensions':1,'DistanceFunction':'COSINE',%s}"
        .formatted(members);
  }

  private static String vectorTable(String name, String members) {
    return table(name, "'BillingMode':'PAY_PER_REQUEST','VectorIndexes':[" + index(members) + "]");
  }

  private static String including(int attributes) {
    return "'Projection':{'ProjectionType':'INCLUDE','NonKeyAttributes':%s}"
        .formatted(IntStream.range(0, attributes).mapToObj(i -> "'a" + i + "'").toList());
  }

  private static String units(int write) {
    return "'ProvisionedThroughput':{'ReadCapacityUnits':1,'WriteCapacityUnits':" + write + "}";
  }

  @Test
  void vectorIndexDefinitions() {
    accepted("CreateTable", vectorTable("Fits", including(19)));
    refused("CreateTable", vectorTable("Wide", including(20)), "at most 19");
    refused("CreateTable", vectorTable("Empty", ALL + ",'SearchSchema':[]"), "must not be empty");
    refused(
        "UpdateTable",
        "{'TableName':'Music','VectorIndexUpdates':[{'Create':" + index(including(20)) + "}]}",
        "at most 19");
  }

  @Test
  void searchesThatOrderStrings() {
    accepted("CreateTable", vectorTable("Texts", ALL + "," + FILTER));
    accepted("SearchVectors", search("p = :x OR p <> :x"));
    for (String condition : List.of("p >= :x", "p = :x OR NOT :x < p", "p BETWEEN :x AND :x")) {
      refused("SearchVectors", search(condition), "attribute: p, attribute type: S");
    }
  }

  private static String search(String condition) {
    return "{'TableName':'Texts','IndexName':'near','TopK':1,'SearchVector':[{'N':'1'}],'SearchConditionExpression':'%s','ExpressionAttributeValues':{':x':{'S':'a'}}}"
        .formatted(condition);
  }

  @Test
  void partiqlExtensions() {
    refused("ExecuteStatement", "{'Statement':'EXPLAIN SELECT * FROM Music'}", "EXPLAIN");
    refused("ExecuteStatement", "{'Statement':'SELECT a.Size FROM Music'}", "reserved word Size");
    accepted(
        "ExecuteStatement", "{'Statement':'SELECT a.\\'Size\\' FROM Music WHERE size(a) > 1'}");
  }

  @Test
  void throughputAboveTheQuotas() {
    refused("CreateTable", table("Huge", units(40_001)), "quota of a table");
    accepted("CreateTable", table("First", units(40_000)));
    accepted("CreateTable", table("Second", units(39_000)));
    accepted("UpdateTable", "{'TableName':'Second'," + units(40_000) + "}");
    refused("CreateTable", table("Third", units(1)), "quota of an account");
    refused("UpdateTable", "{'TableName':'First'," + units(40_001) + "}", "quota of a table");
  }

  @Test
  void aFifthDecreaseWithinAnHour() {
    accepted("CreateTable", table("Items", units(10)));
    for (int write : List.of(9, 8, 7, 6, 20)) {
      accepted("UpdateTable", "{'TableName':'Items'," + units(write) + "}");
    }
    String decrease = "{'TableName':'Items'," + units(5) + "}";
    refused("UpdateTable", decrease, "once an hour");
    strict.nowMillis += Duration.ofHours(1).toMillis();
    assertAccepted(strict.call("UpdateTable", decrease));
    refused("UpdateTable", "{'TableName':'Items'," + units(4) + "}", "once an hour");
    assertAccepted(strict.callStator("EndDelays", "{}"));
    assertAccepted(strict.call("UpdateTable", "{'TableName':'Items'," + units(4) + "}"));
  }

  @Test
  void publicPolicies() {
    String account = ",'Condition':{'%s':{'aws:PrincipalAccount':'%s'}}";
    refused("CreateTable", withPolicy("Open", "Allow", ""), "unbounded access");
    refused(
        "CreateTable",
        withPolicy("Others", "Allow", account.formatted("StringNotEquals", "1")),
        "unbounded access");
    refused(
        "CreateTable",
        withPolicy("Pattern", "Allow", account.formatted("StringLike", "*")),
        "unbounded access");
    accepted("CreateTable", withPolicy("Own", "Allow", account.formatted("StringEquals", "1")));
    accepted("CreateTable", withPolicy("Closed", "Deny", ""));
  }

  private static String policy(String effect, String condition) {
    return "{'Statement':{'Effect':'%s','Principal':'*','Action':'dynamodb:GetItem','Resource':'*'%s}}"
        .formatted(effect, condition);
  }

  private static String withPolicy(String name, String effect, String condition) {
    return table(
        name,
        units(1) + ",'ResourcePolicy':'" + policy(effect, condition).replace("'", "\\'") + "'");
  }

  @Test
  void aPublicStatementUnlessAnotherDeniesOtherCallers() {
    refused(
        "CreateTable",
        withDenial("Tls", "'Bool':{'aws:SecureTransport':'false'}"),
        "unbounded access");
    accepted(
        "CreateTable",
        withDenial("Own", "'StringNotEquals':{'aws:PrincipalAccount':'000000000000'}"));
  }

  private static String withDenial(String name, String condition) {
    String everyone = "'Principal':'*','Action':'dynamodb:GetItem','Resource':'*'";
    String policy =
        "{'Statement':[{'Effect':'Allow',%s},{'Effect':'Deny',%s,'Condition':{%s}}]}"
            .formatted(everyone, everyone, condition);
    return table(name, units(1) + ",'ResourcePolicy':'" + policy.replace("'", "\\'") + "'");
  }

  @Test
  void aPolicyChangeWithinFifteenSecondsOfAPut() {
    assertTrue(deletePolicy(1, 14_999).contains("ThrottlingException"));
    assertTrue(deletePolicy(1, 15_000).contains("reached the control plane"));
    assertTrue(deletePolicy(0, 1).contains("reached the control plane"), "set by CreateTable");
    assertAccepted(strict.callStator("EndDelays", "{}"));
    assertTrue(deletePolicy(1, 1).contains("reached the control plane"), "delays have ended");
  }

  private String deletePolicy(long setAfterCreationMillis, long ageMillis) {
    var table =
        strict
            .cluster
            .image()
            .tables()
            .after("000000000000", "us-east-1", "")
            .findFirst()
            .orElseThrow();
    strict.nowMillis = table.createdMillis() + setAfterCreationMillis;
    var stored =
        new StoredResourcePolicy(
            "" + strict.nowMillis, Map.of(), policy("Deny", "").replace('\'', '"'));
    strict.properties = strict.properties.with(ResourcePolicyKeys.of(table, ""), stored.encode());
    strict.duringPropertyWrite =
        () -> {
          throw RequestException.validation("reached the control plane");
        };
    strict.nowMillis += ageMillis;
    return strict.call("DeleteResourcePolicy", "{'ResourceArn':'" + TableArn.of(table) + "'}");
  }
}
