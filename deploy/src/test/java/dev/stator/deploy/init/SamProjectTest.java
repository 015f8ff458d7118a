package dev.stator.deploy.init;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.deploy.init.document.InitException;
import dev.stator.testing.Await;
import dev.stator.testing.Slow;
import dev.stator.testing.TestProcess;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SamProjectTest extends PlanFixture {
  private static final String CONFIG =
      """
      version = 0.1 # written by sam deploy --guided

      [default]
      [default.global.parameters]
      stack_name = "shop"
      region = 'ap-south-1'

      [default.deploy.parameters]
      region = "eu-north-1"
      confirm_changeset = true
      image_repositories = []
      tags = "team=\\"the shop\\" \\"cost centre\\"=\\"caf\\u00e9\\""
      parameter_overrides = OVERRIDES

      ["prod".deploy]
      parameters.stack_name = "live"
      """;

  @BeforeEach
  void writeTemplate() throws IOException {
    write(
        "template.yaml",
        """
        Transform: AWS::Serverless-2016-10-31
        Parameters: {Stage: {Type: String, Default: dev}}
        Resources:
          Orders:
            Type: AWS::Serverless::SimpleTable
            Properties: {TableName: !Sub "${AWS::StackName}-${Stage}-${AWS::Region}"}
        """);
  }

  private void configure(String overrides) throws IOException {
    write("samconfig.toml", CONFIG.replace("OVERRIDES", overrides.replace('~', '\n')));
  }

  @Test
  void sourceCodeMakesADirectoryAProject() throws Exception {
    write("Orders.json", "{\"id\": \"1\"}");
    assertFiles(read("").getFirst(), "Orders.json");
    write("src/orders/app.py", "def handle(event, context): pass");
    assertTables("", "local-dev-us-east-1");
    assertFiles(read("").getFirst());
    assertNoted("Only the files that this project refers to are read");
  }

  @Test
  void theCodeOfAnotherProjectDoesNotCount() throws Exception {
    copyProject("serverless", "service");
    write("service/handler.js", "");
    assertTables("", "shop-dev", "local-dev-us-east-1");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          "Stage=test"
          "Other=\\"a Stage=b\\" Stage=\\"test\\" Last='Stage=c'"
          'ParameterKey=Stage,ParameterValue=test'
          [~  "Stage=first", # replaced~  'Stage=test',~]
          \"""~Other=a\\\\ b Stage=te\\~  st\"""
          '''Stage='test''''
          [{Stage = "test"}]
          "file://parameters.json"
          """)
  void theConfigurationNamesTheStackAndSetsParameters(String overrides) throws Exception {
    configure(overrides);
    write("parameters.json", "[{\"ParameterKey\": \"Stage\", \"ParameterValue\": \"test\"}]");
    assertTables("", "shop-test-eu-north-1");
    assertTags(read("").getFirst(), Map.of("team", "the shop", "cost centre", "café"));
    assertFalse(notes.toString().contains("NAME=VALUE"), notes::toString);
  }

  @Test
  void theUserOverridesTheProject() throws Exception {
    configure("'Stage=test secret'");
    parameters = Map.of("Stage", "own", "AWS::StackName", "mine");
    choseRegion = true;
    assertTables("", "mine-own-us-east-1");
    assertNoted("To use prod, add --init-parameters opt:config-env=NAME");
    assertNoted("samconfig.toml:13: note: Text that is not NAME=VALUE is ignored");
    assertFalse(notes.toString().contains("secret"));
    parameters = Map.of("opt:config-env", "prod");
    assertTables("", "live-dev-us-east-1");
    parameters = Map.of("opt:config-env", "test");
    assertRejected("There is no environment \"test\"");
  }

  @Test
  void aFileFromWindowsIsReadAndAnEmptyOptionIsUnset() throws Exception {
    write(
        "samconfig.toml",
        "\uFEFF[default.deploy.parameters]\r\nstack_name = ''\r\nregion = 'eu-north-1'\r\n");
    assertTables("", "local-dev-eu-north-1");
  }

  @Test
  void aTemplateAloneKeepsItsNamesWithANote() throws Exception {
    configure("'Stage=test'");
    assertTables("template.yaml", "local-dev-us-east-1");
    assertNoted("The samconfig file beside it is ignored");
  }

  @Test
  void theOutputOfSamBuildIsNotRead() throws Exception {
    write("samconfig.toml", "default.deploy.parameters.template = '.aws-sam/build/template.yaml'");
    assertTables("", "local-dev-us-east-1");
  }

  @Slow
  @Test
  void theServersRegionFlagOverridesTheProject() throws IOException {
    configure("'Stage=in/valid'"); // The error has the table's name.
    var command =
        TestProcess.stator(
            "local", "--in-memory", "--check-config", "--init=" + directory, "--region=us-east-1");
    try (var process = TestProcess.start(command)) {
      String output = process.awaitExit(Await.TIMEOUT).output();
      assertTrue(output.contains("shop-in/valid-us-east-1"), output);
    }
  }

  @Test
  void aGlobalTableGetsTheSettingsOfTheProjectsRegion() throws Exception {
    configure("''");
    write(
        "template.yaml",
        """
        Resources:
          Orders:
            Type: AWS::DynamoDB::GlobalTable
            Properties:
              BillingMode: PAY_PER_REQUEST
              KeySchema: [{AttributeName: id, KeyType: HASH}]
              AttributeDefinitions: [{AttributeName: id, AttributeType: S}]
              Replicas:
                - {Region: us-east-1, TableClass: STANDARD}
                - {Region: eu-north-1, TableClass: STANDARD_INFREQUENT_ACCESS}
        """);
    assertEquals("STANDARD_INFREQUENT_ACCESS", tableClass());
    choseRegion = true;
    assertEquals("STANDARD", tableClass());
  }

  private String tableClass() throws InterruptedException {
    return read("").getFirst().spec().request().path("TableClass").asText();
  }

  @Test
  void theConfigurationAloneIsAnErrorThatNamesTheDirectory() throws IOException {
    configure("''");
    var error = assertThrows(InitException.class, () -> read("samconfig.toml"));
    assertTrue(error.text().contains("Give --init the directory"), error.text());
  }

  @Test
  void aConfigurationInYamlCanNameATemplateWithNestedStacks() throws Exception {
    write(
        "samconfig.yaml",
        "default: {deploy: {parameters: {template_file: stacks/root.yaml, stack_name: shop, region: eu-north-1}}}");
    write(
        "stacks/root.yaml",
        "Resources: {Data: {Type: 'AWS::Serverless::Application', Properties: {Location: ../template.yaml, Parameters: {Stage: inner}}}}");
    assertEquals(
        List.of("shop-Data-inner-eu-north-1"),
        read("").stream().map(InitPlan.Table::name).toList());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          "Stage=test            | 13: Invalid TOML: expected a closing quote
          Stage=test             | 13: Invalid TOML: expected a value
          "Stage="test""         | 13: Invalid TOML: expected the end of the line
          `\u00a0"Stage=test"`    | 13: Invalid TOML: the line has a no-break space
          "C:\\data"             | 13: Invalid TOML: expected an escape
          ["a=1" "b=2"]          | 13: Invalid TOML: expected a comma or ]
          ""~region = "other"    | 14: "region" is already set
          """)
  void aMistakeNamesItsLine(String overrides, String message) throws IOException {
    configure(overrides);
    assertRejected("samconfig.toml:" + message);
  }

  @Test
  void deepNestingIsAnError() throws IOException {
    configure("[".repeat(100_000));
    assertRejected("nested too deeply");
  }
}
