package dev.stator.deploy.init;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Each part of the input takes effect, or is named in a note or an error. */
class IgnoredInputTest extends PlanFixture {
  private static final String TABLE =
      "TableName: Orders, BillingMode: PAY_PER_REQUEST, KeySchema: [{AttributeName: id, KeyType: HASH}], AttributeDefinitions: [{AttributeName: id, AttributeType: S}]";
  private static final String TTL =
      "TimeToLiveSpecification: {AttributeName: expires, Enabled: true}";

  private void define(String text) throws IOException {
    write(
        "t.yaml",
        text.replace("TABLE", TABLE)
            .replace("TTL", TTL)
            .replace("TYPE", "Type: 'AWS::DynamoDB::Table'"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "a.json.bak",
        "b.json.orig",
        "a.json~",
        "#a.json#",
        "a.bak",
        "a.bak.json",
        "a.json.save.1",
        "a_BASE_12.json",
        "a.json___jb_old___"
      })
  void backupCopiesAreSkipped(String name) throws Exception {
    define("{TABLE}");
    for (String file : List.of("a.json", "a.2.json", name)) {
      write("Orders/" + file, "{\"id\": \"1\"}");
    }
    assertFiles(read("").getFirst(), "a.2.json", "a.json");
    assertNoted(name + ": note: Skipped as a backup copy");
  }

  @ParameterizedTest
  @ValueSource(strings = {"a.old.json", "a copy 2.json", "a - Copy.json", "a.json.2", "b.backup"})
  void aFileThatMayBeACopyIsLoadedWithANote(String name) throws Exception {
    define("{TABLE}");
    write("Orders/a.json", "{\"id\": \"1\"}");
    write("Orders/" + name, "{\"id\": \"2\"}");
    assertEquals(2, read("").getFirst().items().size());
    assertNoted(name + ": note: Loaded, although");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "cdk.json",
        "serverless.json",
        "backend-config.json",
        "manifest.json",
        "serverless-compose.json"
      })
  void anItemFileCanHaveTheNameOfAProjectFile(String name) throws Exception {
    define("{TABLE}");
    String item = "{\"id\": \"1\", \"service\": \"shop\"}\n";
    for (String items : List.of(item, item + item, "[" + item + "]")) {
      write("Orders/" + name, items);
      assertFiles(read("").getFirst(), name);
    }
  }

  @Test
  void aModelsAutoScalingAndUntypedValuesAreNoted() throws Exception {
    write(
        "model.json",
        """
        {"ModelName": "Shop", "DataModel": [{"TableName": "Orders",
          "KeyAttributes": {"PartitionKey": {"AttributeName": "id", "AttributeType": "S"}},
          "ProvisionedCapacitySettings": {"AutoScalingRead": {},
            "ProvisionedThroughput": {"ReadCapacityUnits": 1, "WriteCapacityUnits": 1}},
          "TableData": [{"id": {"S": "1"}, "box": {"M": {"width": 3}}}]}]}
        """);
    read("");
    assertNoted("Auto scaling is ignored in Orders");
    assertNoted("read as plain JSON: \"box\"");
    assertEquals(2, notes.size(), notes::toString);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "Table: {TABLE, TTL}",
        "{Table: {TABLE}, TTL}",
        "{Table: {TABLE}, TimeToLiveDescription: {AttributeName: expires, TimeToLiveStatus: ENABLED}}"
      })
  void aDescriptionKeepsItsTimeToLive(String text) throws Exception {
    define(text);
    assertEquals("expires", read("").getFirst().spec().timeToLiveAttribute());
    assertEquals(List.of(), notes);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          Table: {TABLE, Tagz: []}                                                      | "Tagz" is ignored
          Resources: {A: {TYPE, Properties: {TABLE}, TTL}}                              | "TimeToLiveSpecification" is ignored
          Resources: {A: {TYPE, Properties: {TABLE, SSESpecification: {Enabled: true}}}} | "Enabled" is ignored
          Resources: {A: {Type: 'AWS::Dynamo::Table', Properties: {TABLE}}}             | The table in A is ignored
          {Resources: {}, A: {TYPE}}                                                    | A table outside Resources
          Resources: {A: {Type: 'AWS::CloudFormation::Stack'}}                          | The nested stack A
          Resources: {A: {Type: 'AWS::ApplicationAutoScaling::ScalableTarget', Properties: {ServiceNamespace: dynamodb}}} | Auto scaling is ignored in A
          {Transform: [AWS::LanguageExtensions, Count], Resources: {}}                  | The macro "Count" is not run
          Table: {TABLE, SSEDescription: {SSEType: KMS, KMSMasterKeyArn: k}}            | "KMSMasterKeyArn" is ignored
          Resources: {A: {Type: 'AWS::DynamoDB::GlobalTable', Properties: {TABLE, Replicas: [{Region: us-east-1, TTL}]}}} | "TimeToLiveSpecification" is ignored
          """)
  void whatHasNoEffectIsNoted(String text, String note) throws Exception {
    define(text);
    read("");
    assertNoted(note);
  }

  @ParameterizedTest
  @ValueSource(strings = {"${self:custom.ttl}", "${file(a.yml):ttl}", "#{AWS::Region}"})
  void aVariableIsNotAnAttributeName(String variable) throws IOException {
    define("Resources: {A: {TYPE, Properties: {TABLE, TTL}}}");
    replace("t.yaml", "expires", "'" + variable + "'");
    assertRejected("has an unresolved variable");
  }

  @ParameterizedTest
  @ValueSource(strings = {"USER#{id}", "${Name}", "{{ name }}"})
  void aNameThatMayBeAVariableIsKeptWithANote(String name) throws Exception {
    define("{TABLE, TTL}");
    replace("t.yaml", "expires", "'" + name + "'");
    assertEquals(name, read("").getFirst().spec().timeToLiveAttribute());
    assertNoted("is used literally");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "TYPE, Properties: {TABLE, Tags: [{Key: a, Value: b}, {Key: c, Value: !ImportValue c}]}",
        "Type: 'AWS::Serverless::SimpleTable', Properties: {Tags: {a: b, c: !Ref Unset}}",
        "Type: 'AWS::DynamoDB::GlobalTable', Properties: {TABLE, Replicas: [{Region: us-east-1, Tags: [{Key: a, Value: b}, {Key: !Ref Unset}]}]}"
      })
  void aTagThatCannotBeResolvedIsSkipped(String resource) throws Exception {
    define("{Parameters: {Unset: {Type: String}}, Resources: {Orders: {" + resource + "}}}");
    assertTags(read("").getFirst(), Map.of("a", "b"));
    assertNoted("The tag is ignored");
  }

  @Test
  void aStreamsTagsAreChecked() throws Exception {
    define(
        "Resources: {A: {TYPE, Properties: {TABLE, StreamSpecification: {StreamViewType: KEYS_ONLY, Tags: [{Key: own, Value: b}, !Ref Unset]}}}}");
    var table = read("").getFirst();
    assertTags(table, Map.of());
    assertEquals("[{\"Key\":\"own\",\"Value\":\"b\"}]", String.valueOf(table.spec().streamTags()));
    replace("t.yaml", "own", "'aws:own'");
    assertRejected("Tag Key cannot be prefixed");
  }

  @Test
  void aRepeatedKeyIsAnErrorOnlyIfItChangesATable() throws Exception {
    define(
        "Resources: {A: {TYPE, Properties: {TABLE, TABLE}}, B: {Properties: {a: 1, a: 2, a: 3}}}");
    assertTables("", "Orders");
    define("Resources: {A: {TYPE, Properties: {TABLE, TableName: Other}}}");
    assertRejected("\"TableName\" is already set");
  }

  @Test
  void aColumnTypeThatIsReadAsPartOfTheNameIsNoted() throws Exception {
    define("{TABLE}");
    write("Orders.csv", "id,total (N)\na,1\n");
    read("");
    assertNoted("keep their whole names: \"total (N)\"");
  }

  @Test
  void expiredItemsAreCounted() throws Exception {
    define("{TABLE, TTL}");
    long now = Instant.now().getEpochSecond();
    write("Orders.csv", "id (S),expires (N)\na,%d\nb,%d\n".formatted(now - 86_400, now + 86_400));
    read("");
    assertNoted("The time to live of 1 item has expired");
  }
}
