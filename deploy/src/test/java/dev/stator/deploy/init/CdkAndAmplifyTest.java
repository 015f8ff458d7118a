package dev.stator.deploy.init;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class CdkAndAmplifyTest extends PlanFixture {
  @ParameterizedTest
  @ValueSource(strings = {"", "app", "app/cdk.out"})
  void theManifestDecidesWhichStacksAreRead(String path) throws Exception {
    copyProject("cdk", "app");
    write("app/cdk.out/asset.0a1b/index.js", "exports.handler = () => 1;");
    assertTables(path, "StoreOrders1A2B3C4D", "Todo-local-NONE", "Test-Logs");
    assertEquals(List.of("eu-west-1"), read(path).getFirst().spec().replicaRegions());
    assertNoted("The custom resource Seeder is not run");
  }

  @ParameterizedTest
  @ValueSource(strings = {"StoreOrders1A2B3C4D", "StoreOrders", "Orders", "Shop/Orders"})
  void aRenamedTableKeepsItsItems(String reference) throws Exception {
    copyProject("cdk", "app");
    write("Orders.csv", "id\n1\n");
    parameters =
        Map.of(reference, "sales", "Shop/Data/TodoTable", "todos", "Test/Logs/Log", "logs");
    assertTables("", "sales", "todos", "logs");
    assertFiles(read("").getFirst(), "Orders.csv");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", ".amplify"})
  void aGen2TableKeepsItsSettings(String path) throws Exception {
    copyProject("cdk/cdk.out", ".amplify/artifacts/cdk.out");
    var table = read(path).get(1).spec();
    assertEquals("_ttl", table.timeToLiveAttribute());
    assertEquals(
        "owner",
        table.request().at("/GlobalSecondaryIndexes/0/KeySchema/0/AttributeName").asText());
    assertEquals("NEW_IMAGE", table.request().at("/StreamSpecification/StreamViewType").asText());
    assertTrue(table.request().at("/SSESpecification/Enabled").asBoolean());
  }

  @Test
  void gen1TablesGetTheProjectsParametersAndEnvironment() throws Exception {
    copyProject("gen1", ".");
    assertTables("", "Post-local-test", "likes-test");
    assertNoted("The imported table legacy is not created");
    write("amplify/.config/local-env-info.json", "{\"envName\": \"mine\"}");
    assertTables("amplify/backend/api/blog", "Post-local-mine");
    assertTables("amplify/backend/storage/likes/likes-cloudformation-template.json", "likes-mine");
    parameters = Map.of("env", "prod", "GraphQLAPI.ApiId", "abc");
    assertTables("amplify", "Post-abc-prod", "likes-prod");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          cdk  | cdk.out/manifest.json                                       | Run `cdk synth` first
          cdk  | cdk.out/Data.nested.template.json                           | There is no file
          cdk  | cdk.out/assembly-Test/manifest.json                         | There is no file
          gen1 | amplify/backend/api/blog/build/cloudformation-template.json | Run `amplify api gql-compile` first
          gen1 | amplify/backend/api/blog/build/stacks/Post.json             | There is no file
          """)
  void missingOutputIsAnError(String project, String file, String message) throws IOException {
    copyProject(project, ".");
    Files.delete(directory.resolve(file));
    assertRejected(message);
  }

  @Test
  void stackTagsReachTheTablesOfNestedStacks() throws Exception {
    copyProject("cdk/cdk.out", ".");
    replace(
        "manifest.json",
        "\"templateFile",
        "\"tags\": {\"a\": \"1\", \"b\": \"1\"}, \"templateFile");
    replace(
        "Shop.template.json",
        "\"TemplateURL",
        "\"Tags\": [{\"Key\": \"b\", \"Value\": \"2\"}], \"TemplateURL");
    var tables = read("");
    assertTags(tables.get(0), Map.of("a", "1", "b", "1"));
    assertTags(tables.get(1), Map.of("a", "1", "b", "2"));
    assertTags(tables.get(2), Map.of());
  }

  @Test
  void gen1TablesGetTheProjectsTags() throws Exception {
    copyProject("gen1/amplify", ".");
    write(".config/project-config.json", "{\"projectName\": \"blog\"}");
    write("backend/tags.json", "[{\"Key\": \"app\", \"Value\": \"{project-name}-{project-env}\"}]");
    assertTags(read("").getFirst(), Map.of("app", "blog-test"));
  }

  @Test
  void onlyAnAmplifyTemplateReadsTheParametersBesideIt() throws Exception {
    write(
        "cloudformation-template.yaml",
        """
        Parameters: {Name: {Default: orders}}
        Resources: {A: {Type: 'AWS::Serverless::SimpleTable', Properties: {TableName: !Ref Name}}}
        """);
    write("parameters.json", "{\"Name\": \"other\"}");
    assertTables("cloudformation-template.yaml", "orders");
  }

  @Test
  void aStackCannotContainItself() throws IOException {
    copyProject("cdk", ".");
    replace("cdk.out/Shop.assets.json", "Data.nested", "Shop");
    assertRejected("The stack contains itself");
  }
}
