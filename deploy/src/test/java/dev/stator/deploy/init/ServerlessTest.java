package dev.stator.deploy.init;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.stator.client.support.http.DynamoReply;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ServerlessTest extends PlanFixture {
  private static final String SERVICE =
      """
      service: shop
      provider:
        name: aws
      params:
        default: {size: small, colour: red}
      stages:
        dev: {params: {size: large}}
      custom:
        names: {dev: first, list: [one, two]}
        included: ${file(config.json)}
        loop: ${self:custom.loop}
        tree: ["${self:custom.tree}", "${self:custom.tree}"]
      resources:
        Resources:
          Orders:
            Type: AWS::Serverless::SimpleTable
            Properties:
              TableName: %s
      """;

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          ${self:service}-${opt:stage, self:provider.stage}        | shop-dev
          ${self:custom.names.${sls:stage}}                        | first
          ${self:custom.names.prod, self:custom.names.list.1}      | two
          ${opt:a, "${opt:b, 'x'}-y"}                              | x-y
          ${opt:a, ${self:service.name}}                           | shop
          ${self:service, 'a,}'}${opt:a, ''}${opt:b, 5}            | shop5
          ${opt:a, null}                                           | Orders
          ${param:size}-${param:colour}                            | large-red
          ${self:custom.included.name}                             | shop-included
          ${file(./${sls:stage}.yml):name, file(config.json):name} | shop-included
          ${env:OWNER}-${env:A}-${env:B}                           | process-staged-shared
          ${aws:region}-${aws:accountId}-${strToBool(0)}           | us-east-1-012345678901-false
          !Sub ${AWS::StackName}-${self:service}                   | shop-dev-shop
          """)
  void variablesAreResolved(String expression, String name) throws Exception {
    write("serverless.yml", SERVICE.formatted(expression));
    write("config.json", "{\"name\": \"${self:service}-included\"}");
    write(".env", "OWNER=file\r\nA=shared\r\nexport B = 'shared' # comment\r\n");
    write(".env.dev", "A=staged # comment");
    assertTables("", name);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          ${env:NAME}                 | serverless.yml:18: Cannot resolve env:NAME: it has no value
          ${ssm:/shop/name}           | --init-parameters ssm:/shop/name=VALUE
          ${file(name.js):get, 'abc'} | does not run code
          ${self:custom.loop}         | refers to itself
          ${self:custom.tree}         | refers to itself
          x-${self:custom.names}      | Expected a single value
          ${self:service              | is not closed
          ${opt:stage, dev}           | Put a default value in quotes
          x-#{AWS::Region}            | has an unresolved variable
          """)
  void anUnresolvedVariableIsAnError(String expression, String message) throws IOException {
    write("serverless.yml", SERVICE.formatted(expression));
    assertRejected(message);
  }

  @Test
  void theUserCanSetAVariableOrNameTheTable() throws Exception {
    write("other.yml", SERVICE.formatted("${ssm:/name}-${cf:base.Suffix, 'x'}-${param:size}"));
    parameters = Map.of("ssm:/name", "given", "opt:stage", "test");
    assertTables("other.yml", "given-x-small");
    assertNoted("cf:base.Suffix has no value, so its default is used");
    parameters = Map.of("Orders", "sales");
    assertTables("other.yml", "sales");
  }

  @Test
  void aTablesOwnTagsOverrideStackTags() throws Exception {
    write("serverless.yml", SERVICE.formatted("orders\n        Tags: {b: own}"));
    replace(
        "serverless.yml",
        "provider:",
        "provider:\n  stackTags: {a: '${sls:stage}', b: stack, c: '${git:sha1}'}");
    assertTags(read("").getFirst(), Map.of("a", "dev", "b", "own"));
    assertNoted("The stack tag \"c\" is ignored");
  }

  @Test
  void version3ReadsDotenvOnlyOnRequest() throws Exception {
    write(".env", "NAME=file");
    write(
        "serverless.yml", "frameworkVersion: '3'\n" + SERVICE.formatted("${env:NAME, 'default'}"));
    assertTables("", "default");
    replace("serverless.yml", "provider:", "useDotenv: true\nprovider:");
    assertTables("", "file");
  }

  @Test
  void seedFilesFollowARenamedTableAndKeepTheirTypes() throws Exception {
    copyProject("serverless", ".");
    parameters = Map.of("shop-dev", "sales");
    var table = read("").getFirst();
    assertEquals("sales", table.name());
    assertEquals("expires", table.spec().timeToLiveAttribute());
    var sent = new ArrayList<String>();
    for (var files : table.items()) {
      files.write(
          table.spec().schema(),
          body -> {
            sent.add(new DynamoReply(200, body).json().findValue("size").toString());
            return new DynamoReply(200, "{}");
          },
          new ItemProgress("Loading", new Problems(), _ -> {}, _ -> {}));
    }
    assertEquals(List.of("{\"M\":{\"S\":{\"S\":\"small\"}}}", "{\"S\":\"small\"}"), sent);
  }

  @Test
  void aSerializedBufferIsNoted() throws Exception {
    copyProject("serverless", ".");
    write("seeds/plain.json", "[{\"id\": \"1\", \"b\": {\"type\": \"Buffer\", \"data\": [1]}}]");
    read("");
    assertNoted("In 1 item, a Node.js Buffer is stored as a map");
  }

  @Test
  void seedCategoriesCanBeSelected() throws Exception {
    copyProject("serverless", ".");
    replace("serverless.yml", "    seed:", "    start: {seed: typed}\n    seed:");
    assertFiles(read("").getFirst(), "typed.json");
    assertNoted("The seed category sample is not selected");
    parameters = Map.of("opt:seed", "false");
    assertFiles(read("").getFirst());
    parameters = Map.of("opt:seed", "other");
    assertRejected("There is no seed category \"other\"");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          plain.json | gone.json | serverless.yml:14: There is no file
          plain.json | items.js  | does not run code
          rawsources | rawSource | Unknown property "rawSource"
          table: $   | table: x$ | No file defines the table "xshop-dev"
          tables.yml | gone.yml  | the file or its value is missing
          """)
  void aWrongReferenceIsAnError(String text, String replacement, String message)
      throws IOException {
    copyProject("serverless", ".");
    write("seeds/items.js", "module.exports = [];");
    replace("serverless.yml", text, replacement);
    assertRejected(message);
  }

  @Test
  void anotherRegionOfTheServiceRenamesNoTableAndIsNoted() throws Exception {
    write("serverless.yml", SERVICE.formatted("!Sub orders-${AWS::Region}"));
    assertTables("", "orders-us-east-1");
    assertEquals(List.of(), notes);
    replace("serverless.yml", "provider:", "provider:\n  region: eu-west-1");
    assertTables("", "orders-us-east-1");
    assertNoted("add --region eu-west-1");
    parameters = Map.of("AWS::Region", "eu-west-1");
    assertTables("", "orders-eu-west-1");
  }

  @Test
  void theSeedPluginIsReadAndOtherPluginsAreNoted() throws Exception {
    write("serverless.yml", SERVICE.formatted("orders"));
    write("a.json", "[{\"id\": \"1\"}]");
    replace(
        "serverless.yml",
        "custom:\n",
        """
        custom:
          seed:
            first: {table: orders, sources: [a.json]}
            shared: {table: elsewhere, sources: [a.json]}
            missing: {table: orders, sources: [gone.json]}
        """);
    assertFiles(read("").getFirst());
    replace(
        "serverless.yml",
        "provider:",
        "plugins: [serverless-dynamodb-seed, '${env:NONE}', serverless-dynamodb-ttl]\nprovider:");
    assertFiles(read("").getFirst(), "a.json");
    assertNoted("no file defines \"elsewhere\"");
    assertNoted("The seed is ignored");
    assertNoted("The plugin \"serverless-dynamodb-ttl\" is not run");
    parameters = Map.of("opt:seed", "shared");
    assertFiles(read("").getFirst());
    assertNoted("The seed first is not selected");
  }

  @Test
  void aConfigurationInCodeIsNotRun() throws IOException {
    write("serverless.ts", "export default {};");
    assertRejected("serverless print");
  }
}
