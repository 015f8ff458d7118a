package dev.stator.deploy.init;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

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

  @ParameterizedTest
  @CsvSource({
    "Orders.archive.json, true",
    "orders.2.csv.json, true",
    "Orders.archive, true",
    "Orders.JSON, false",
    "Orders.csv.txt, false",
    "Orders/Orders.archive.json, false"
  })
  void aFileWhoseNameOnlyBeginsWithATablesGetsANote(String name, boolean noted) throws Exception {
    write("a.yaml", STACK.formatted("TableName: Orders"));
    write(name, "{\"id\": \"1\"}");
    write(name + ".options", "--format json");
    assertEquals(1, read("").getFirst().items().size());
    assertEquals(noted, notes.toString().contains("Loaded into Orders, although"), notes::toString);
  }

  @Test
  void theItemsOfARenamedOrOmittedTableDoNotGoToItsPrefix() throws Exception {
    write("a.yaml", STACK.formatted("TableName: Orders"));
    write("b.yaml", STACK.formatted("TableName: Orders.archive"));
    write("Orders.archive.json", "{\"id\": \"1\"}");
    parameters = Map.of("Orders.archive", "history");
    assertFiles(read("").getFirst());
    assertFiles(read("").getLast(), "Orders.archive.json");
    parameters = Map.of();
    replace("b.yaml", "Properties", "Condition: Never, Properties");
    replace("b.yaml", "Resources", "Conditions: {Never: !Equals [a, b]}\nResources");
    assertFiles(read("").getFirst());
    assertNoted("Table is not created, because Never is false");
    assertNoted("Orders.archive.json:1: note: Skipped");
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
