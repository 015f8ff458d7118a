package dev.stator.deploy.init;

import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;

class TableNamingTest extends PlanFixture {
  private static final String STACK =
      "Resources: {Table: {Type: 'AWS::Serverless::SimpleTable', Properties: {%s}}}\n";

  @Test
  void stacksCanShareALogicalId() throws Exception {
    write("orders/template.yaml", STACK.formatted(""));
    write("users.yaml", STACK.formatted(""));
    assertTables("", "orders-Table", "users-Table");
    parameters = Map.of("users/Table", "people");
    assertTables("", "orders-Table", "people");
  }

  @Test
  void onlyEqualResourcesCanShareAName() throws Exception {
    write("dev.yaml", STACK.formatted("TableName: orders"));
    write("prod.yaml", STACK.formatted("TableName: orders"));
    assertTables("", "orders");
    assertNoted("it is created once");
    write("prod.yaml", STACK.formatted("TableName: orders, Tags: {a: b}"));
    assertRejected("--init-parameters prod/Table=NAME");
  }

  @Test
  void aTemplatesParameterRenamesNoTable() throws Exception {
    write("a.yaml", STACK.formatted("TableName: orders"));
    write("b.yaml", "Parameters: {Table: {Type: String}}\nResources: {}");
    parameters = Map.of("Table", "other");
    assertTables("", "orders");
    assertNoted("\"Table\" affects no table");
  }

  @Test
  void theValueOfAnotherResourceRenamesNoTable() throws Exception {
    write("a.yaml", STACK.formatted("TableName: Orders"));
    write("b.yaml", "Resources: {Orders: {Type: 'AWS::SQS::Queue'}}");
    parameters = Map.of("Orders", "queue");
    assertTables("", "Orders");
  }

  @Test
  void aTablesNameTakesPrecedenceOverAConstructId() throws Exception {
    write("a.yaml", STACK.formatted("TableName: Orders"));
    write("b.yaml", "Resources: {Data0A1B2C3D: {Type: 'AWS::Serverless::SimpleTable'}}");
    write("Orders/data.csv", "id\n1\n");
    write("Orders.json", "{\"data\": [{\"id\": \"2\"}]}");
    assertFiles(read("").getFirst(), "data.csv", "Orders.json");
  }

  @Test
  void tablesOfOtherFormatsCanBeRenamed() throws Exception {
    parameters = Map.of("Songs", "tracks", "Carts", "baskets", "Users", "people");
    var tables = new HashMap<String, InitPlan.Table>();
    read(InitPlanTest.SAMPLE.toString()).forEach(table -> tables.put(table.name(), table));
    assertFiles(tables.get("tracks"), "model.json");
    assertFiles(tables.get("baskets"), "batch.json");
    assertFiles(tables.get("people"), "first.jsonl");
  }
}
