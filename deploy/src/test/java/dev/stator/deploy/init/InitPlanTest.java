package dev.stator.deploy.init;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.ObjectMapper;
import dev.stator.deploy.init.definition.Deployment;
import dev.stator.deploy.init.definition.TableSpec;
import dev.stator.deploy.init.document.InitException;
import dev.stator.testing.Checkout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class InitPlanTest {
  static final Path SAMPLE = Checkout.ROOT.resolve("deploy/src/test/resources/init");

  /** The first property of the table is on line 15. */
  private static final String TEMPLATE =
      """
      Parameters:
        Stage: {Type: String}
        Stored: {Type: "AWS::SSM::Parameter::Value<String>", Default: /shop/name}
        Names: {Type: CommaDelimitedList, Default: "one, two"}
      Mappings: {Map: {a: {b: found}}}
      Conditions:
        Loop: !Not [!Condition Loop]
        Both: !And [!Equals [1, "1"], !Or [!Equals [a, b], !Equals [True, "true"]]]
      Resources:
        Queue: {Type: "AWS::SQS::Queue"}
        Orders:
          Type: AWS::Serverless::SimpleTable
          Properties:
            PrimaryKey: {Name: id, Type: Number}
            %s
      """;

  @TempDir Path directory;
  private final List<String> notes = new ArrayList<>();
  private Map<String, String> parameters = Map.of();

  @Test
  void aTemplateBecomesCreateTableRequests() throws Exception {
    var plan = read(SAMPLE);
    assertRequest(
        plan,
        "dev-orders",
        """
        "AttributeDefinitions": [{"AttributeName": "id", "AttributeType": "S"}, {"AttributeName": "placed", "AttributeType": "N"}],
        "KeySchema": [{"AttributeName": "id", "KeyType": "HASH"}],
        "ProvisionedThroughput": {"ReadCapacityUnits": 3, "WriteCapacityUnits": 1},
        "GlobalSecondaryIndexes": [{"IndexName": "by-time", "KeySchema": [{"AttributeName": "placed", "KeyType": "HASH"}],
          "Projection": {"ProjectionType": "ALL"}, "ProvisionedThroughput": {"ReadCapacityUnits": 3, "WriteCapacityUnits": 2}}],
        "StreamSpecification": {"StreamEnabled": true, "StreamViewType": "NEW_IMAGE"},
        "SSESpecification": {"Enabled": true}, "DeletionProtectionEnabled": true,
        "Tags": [{"Key": "where", "Value": "us-east-1/local/café"}]\
        """);
    assertEquals("expires", spec(plan, "dev-orders").timeToLiveAttribute());
    assertRequest(
        plan,
        "Sessions",
        """
        "AttributeDefinitions": [{"AttributeName": "token", "AttributeType": "B"}],
        "KeySchema": [{"AttributeName": "token", "KeyType": "HASH"}],
        "BillingMode": "PAY_PER_REQUEST", "Tags": [{"Key": "orders", "Value": "dev-orders"}]\
        """);
    assertRequest(
        plan,
        "Prices",
        """
        "AttributeDefinitions": [{"AttributeName": "id", "AttributeType": "S"}],
        "KeySchema": [{"AttributeName": "id", "KeyType": "HASH"}],
        "StreamSpecification": {"StreamEnabled": true, "StreamViewType": "NEW_AND_OLD_IMAGES"},
        "ProvisionedThroughput": {"ReadCapacityUnits": 7, "WriteCapacityUnits": 4}\
        """);
    assertEquals(
        List.of(
            "template.yaml:26: note: Ignored in Orders: KMSMasterKeyId.",
            "template.yaml:61: note: Audit is not created, because IsProd is false.",
            "template.yaml:62: note: Auto scaling is ignored in Prices. The capacity stays fixed.",
            "template.yaml:72: note: The settings of the replica in eu-west-1 are ignored.",
            "template.yaml:71: note: Prices gets no replica in \"eu-west-1\". Add --regions to run more regions.",
            "batch.json:3: note: Skipped, because its table's Condition is false."),
        notes.stream().map(note -> note.replace(SAMPLE + "/", "")).toList());
  }

  @Test
  void descriptionsAndModelsBecomeCreateTableRequests() throws Exception {
    var plan = read(SAMPLE);
    assertRequest(
        plan,
        "Carts",
        """
        "AttributeDefinitions": [{"AttributeName": "id", "AttributeType": "S"}, {"AttributeName": "owner", "AttributeType": "S"}],
        "KeySchema": [{"AttributeName": "id", "KeyType": "HASH"}],
        "BillingMode": "PAY_PER_REQUEST", "OnDemandThroughput": {"MaxWriteRequestUnits": 50},
        "GlobalSecondaryIndexes": [{"IndexName": "by-owner", "KeySchema": [{"AttributeName": "owner", "KeyType": "HASH"}],
          "Projection": {"ProjectionType": "KEYS_ONLY"}}],
        "VectorIndexes": [{"IndexName": "similar", "VectorAttribute": {"AttributeName": "embedding"}, "Dimensions": 3,
          "DistanceFunction": "COSINE", "Projection": {"ProjectionType": "ALL"},
          "SearchSchema": [{"AttributeName": "owner", "SearchSchemaElementType": "HASH"}]}]\
        """);
    assertRequest(
        plan,
        "Songs",
        """
        "AttributeDefinitions": [{"AttributeName": "artist", "AttributeType": "S"},
          {"AttributeName": "track", "AttributeType": "N"}, {"AttributeName": "genre", "AttributeType": "S"}],
        "KeySchema": [{"AttributeName": "artist", "KeyType": "HASH"}, {"AttributeName": "track", "KeyType": "RANGE"}],
        "BillingMode": "PROVISIONED", "ProvisionedThroughput": {"ReadCapacityUnits": 5, "WriteCapacityUnits": 6},
        "GlobalSecondaryIndexes": [{"IndexName": "by-genre", "KeySchema": [{"AttributeName": "genre", "KeyType": "HASH"}],
          "Projection": {"ProjectionType": "ALL"}, "ProvisionedThroughput": {"ReadCapacityUnits": 5, "WriteCapacityUnits": 6}}]\
        """);
  }

  @Test
  void filesBelongToTablesByContentNameLogicalIdOrDirectory() throws Exception {
    assertEquals(
        Map.of(
            "Carts", "[batch.json]",
            "Prices", "[batch.json]",
            "Songs", "[model.json]",
            "Labels", "[model.json]",
            "dev-orders", "[Orders.csv]",
            "Sessions", "[]",
            "Users", "[first.jsonl]"),
        read(SAMPLE).tables().stream()
            .collect(
                Collectors.toMap(
                    InitPlan.Table::name,
                    table ->
                        table.items().stream()
                            .map(files -> files.path().getFileName())
                            .toList()
                            .toString())));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          !Select [1, !Ref Names]                                   | two
          !Select [0, [first, !ImportValue unused]]                 | first
          !Join [_, !Split [., a.b.c]]                              | a_b_c
          !Sub ["${x}.${AWS::AccountId}", {x: !FindInMap [Map, a, b]}] | found.012345678901
          !FindInMap [Map, a, c, {DefaultValue: other}]             | other
          !If [Both, yes, !Ref Stage]                               | yes
          {"Fn::Sub": "${Queue.Arn}-${AWS::StackName}"}             | q-shop
          !Ref AWS::NoValue                                         | Orders
          """)
  void functionsAreEvaluated(String expression, String name) throws Exception {
    parameters = Map.of("Queue.Arn", "q", "AWS::StackName", "shop");
    write("t.yaml", TEMPLATE.formatted("TableName: " + expression));
    assertEquals(name, read(directory).tables().getFirst().name());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          TableName: !Sub ${Stage}-x             | 15: Cannot resolve Stage: the parameter has no default
          TableName: !Ref Stored                 | 15: Cannot resolve Stored: its value is in the SSM
          TableName: !GetAtt Queue.Arn           | 15: Cannot resolve Queue.Arn
          TableName: !ImportValue name           | 15: Cannot resolve Fn::ImportValue
          TableName: "{{resolve:ssm:name}}"      | 15: Cannot resolve "{{resolve:ssm:name}}"
          TableName: !Ref Stagee                 | 15: The template has no parameter or resource "Stagee"
          TableName: !FindInMap [Map, b, b]      | 15: Mappings.Map has no key "b"
          TableName: !If [Loop, a, b]            | 7: Condition Loop refers to itself
          TableName: !Ref Orders                 | 11: Resource Orders refers to itself
          TableName: !Select [2, !Ref Names]     | 15: Fn::Select has the index 2
          TableName: my table                    | 15: The table name "my table" must have
          TableName: &a [*a]                     | 15: The value contains itself
          TableNmae: abc                         | 15: Unknown property "TableNmae"
          PrimaryKey: {}                         | 15: "PrimaryKey" is already set on line 14
          TableName: a: b                        | 15: Invalid YAML
          ProvisionedThroughput: {ReadCapacityUnits: x} | 15: Expected a whole number, but found "x"
          Tags: {"aws:x": y}                     | 11: The table Orders is invalid: Tag Key cannot be prefixed
          """)
  void aMistakeInATemplateNamesItsLine(String property, String message) throws IOException {
    write("t.yaml", TEMPLATE.formatted(property));
    assertRejected("t.yaml:" + message);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          Users.csv         | id~1~x                              | Users.csv:3:
          Users.2.json      | {"id": 1}~{"name": "Bo"}            | Users.2.json:2:
          People.csv        | id~1                                | People.csv: The file defines no table
          all.json          | {"Users": [{"id": 1}],~"Pets": []}  | all.json:2: No file defines the table "Pets"
          t.json            | {~"TableName" "x"}                  | t.json:2: Invalid JSON
          t.json            | {"Resources": {"A": {"Type": "AWS::DynamoDB::Table",~"Properties": {"TableName": {"Ref": "B"}}}}} | t.json:2: The template has no parameter
          t.yml             | services: {}                        | t.yml:1: Expected a template
          t.yml             | Resources:~  A: {Type: "AWS::DynamoDb::Table"} | t.yml:2: Unknown type
          t.yml             | Resources:~  Fn::ForEach::T: [N, [a], {T: {Type: "AWS::DynamoDB::Table"}}] | t.yml:2: Cannot resolve Fn::ForEach::T
          z.yml             | Resources:~  Users: {Type: "AWS::Serverless::SimpleTable"} | z.yml:2: The table Users is already defined at
          t.yml             | Resources:~\u00A0\u00A0A: {}      | t.yml:2: Invalid YAML: the line has a no-break space
          t.yml             | a:\u00A0b~c: d                     | t.yml:1: Invalid YAML: the line has a no-break space
          t.yml             | ~                                   | t.yml:1: The file is empty
          t.json            | ~                                   | t.json:1: The file is empty
          Users.options     | --type a=N                          | Users.options: There is no file Users.
          """)
  void aMistakeInAnotherFileIsReported(String name, String lines, String message)
      throws IOException {
    Files.copy(SAMPLE.resolve("users.json"), directory.resolve("users.json"));
    write(name, lines.replace('~', '\n'));
    assertRejected(message);
  }

  @Test
  void aCodeFenceIsNamed() throws IOException {
    write("t.json", "```json\n{}\n```");
    write("t.yaml", "```yaml\n{}\n```");
    assertRejected("t.yaml:1: The file starts with a Markdown code fence");
    Files.delete(directory.resolve("t.yaml"));
    assertRejected("t.json:1: The file starts with a Markdown code fence");
  }

  @Test
  void anUnknownParameterIsAnError() throws IOException {
    parameters = Map.of("stage", "prod");
    write("t.yaml", TEMPLATE.formatted(""));
    assertRejected("No template has a parameter or resource \"stage\"");
  }

  @Test
  void aliasesCannotExhaustTheMemory() throws IOException {
    var text = new StringBuilder("a0: &a0 [x, x]\n");
    for (int i = 1; i < 40; i++) {
      text.append("a%d: &a%d [*a%d, *a%d]\n".formatted(i, i, i - 1, i - 1));
    }
    write("t.yaml", text.toString());
    assertRejected("too large");
  }

  @Test
  void textInAnotherEncodingIsNotGuessed() throws IOException {
    Files.writeString(directory.resolve("t.yaml"), TEMPLATE.formatted("Tags: {a: é}"), ISO_8859_1);
    assertRejected("t.yaml:15: The line has a control character or is not valid UTF-8");
  }

  private void assertRejected(String message) {
    var error = assertThrows(InitException.class, () -> read(directory));
    assertTrue(error.text().contains(message), error.text());
  }

  private InitPlan read(Path path) throws InterruptedException {
    var deployment = new Deployment("012345678901", List.of("us-east-1"), parameters);
    var plan = InitPlan.read(path, deployment, notes::add);
    plan.checkItems(_ -> true, notes::add);
    return plan;
  }

  private void write(String name, String text) throws IOException {
    Files.writeString(directory.resolve(name), text);
  }

  private static TableSpec spec(InitPlan plan, String name) {
    return plan.tables().stream()
        .filter(table -> table.name().equals(name))
        .findFirst()
        .orElseThrow()
        .spec();
  }

  private static void assertRequest(InitPlan plan, String name, String members) throws IOException {
    var json = new ObjectMapper();
    assertEquals(
        json.readTree("{\"TableName\": \"" + name + "\", " + members + "}"),
        json.readTree(spec(plan, name).request().toString()));
  }
}
