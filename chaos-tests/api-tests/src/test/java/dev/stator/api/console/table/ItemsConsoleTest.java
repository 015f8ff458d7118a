package dev.stator.api.console.table;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static software.amazon.awssdk.services.dynamodb.model.AttributeValue.fromB;
import static software.amazon.awssdk.services.dynamodb.model.AttributeValue.fromM;
import static software.amazon.awssdk.services.dynamodb.model.AttributeValue.fromN;
import static software.amazon.awssdk.services.dynamodb.model.AttributeValue.fromNs;
import static software.amazon.awssdk.services.dynamodb.model.AttributeValue.fromS;

import com.microsoft.playwright.Locator;
import com.microsoft.playwright.options.AriaRole;
import dev.stator.api.console.ConsolePage;
import dev.stator.api.console.InBrowser;
import dev.stator.api.harness.Tables;
import dev.stator.testing.Soak;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.core.SdkBytes;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.model.AttributeValue;
import software.amazon.awssdk.services.dynamodb.model.LocalSecondaryIndex;
import software.amazon.awssdk.services.dynamodb.model.ProjectionType;

/** The Items tab: searching, and writing items while another client changes them. */
@InBrowser
class ItemsConsoleTest {
  private static final String MARKUP = "<img src=x onerror=alert(1)>";
  private static final String DIGITS = "12345678901234567890123456789012345678";

  private ConsolePage console;
  private DynamoDbClient dynamo;
  private String table;

  @BeforeEach
  void createTable(ConsolePage console, Tables tables, DynamoDbClient dynamo) {
    this.console = console;
    this.dynamo = dynamo;
    var index =
        LocalSecondaryIndex.builder()
            .indexName("byRank")
            .keySchema(Tables.keySchema("pk", "rank"))
            .projection(projection -> projection.projectionType(ProjectionType.KEYS_ONLY))
            .build();
    table =
        tables.create(request ->
            request
                .keySchema(Tables.keySchema("pk", "sk"))
                .attributeDefinitions(
                    Tables.attribute("pk:S"), Tables.attribute("sk:N"), Tables.attribute("rank:N"))
                .localSecondaryIndexes(index));
  }

  @Test
  void anEditKeepsExactValuesAndAnAttributeThatAnotherClientAdded() {
    open("");
    assertThat(text("This table has no items")).isVisible();
    console.screenshot("items-empty");
    console.link("Create item").click();
    var json =
        """
        {"pk": "%s", "sk": %s, "rank": 1, "__proto__": {"e": ""}, "a.b": {"$numberSet": [0.%2$s]},
         "<b>bytes</b>": {"$binary": "/wA="}}\
        """
            .formatted(MARKUP, DIGITS);
    editor().fill(json);
    console.role(AriaRole.RADIO, "DynamoDB JSON").check();
    assertThat(editor()).containsText("{\"N\": \"" + DIGITS + "\"}");
    console.role(AriaRole.RADIO, "Plain JSON").check();
    console.button("Create item").click();
    assertThat(console.row(MARKUP)).containsText(DIGITS);

    var item = new HashMap<>(key(MARKUP, DIGITS));
    item.put("rank", fromN("1"));
    item.put("__proto__", fromM(Map.of("e", fromS(""))));
    item.put("a.b", fromNs(List.of("0." + DIGITS)));
    item.put("<b>bytes</b>", fromB(SdkBytes.fromByteArray(new byte[] {-1, 0})));
    assertEquals(List.of(item), items());

    open("&index=byRank");
    assertThat(console.role(AriaRole.COLUMNHEADER, "a.b")).isHidden();
    console.row(MARKUP).getByRole(AriaRole.LINK).click();
    assertThat(editor()).containsText("__proto__");
    editor().fill(json.replace("\"rank\": 1", "\"rank\": 2"));
    item.put("added", fromS("<script>alert(2)</script>"));
    put(item);
    console.button("Save item").click();
    assertThat(console.row("added")).containsText("<script>alert(2)</script>");
    assertThat(editor()).containsText("\"rank\": 2");
    assertEquals(List.of(item), items());
    console.checkAccessibility();
    console.screenshot("items-conflict");

    console.link("Cancel").click();
    assertThat(console.dialog()).containsText("Discard unsaved changes?");
    console.button("Cancel").click();
    console.button("Merge into my text").click();
    assertThat(editor()).containsText("added");
    console.button("Save item").click();
    assertThat(console.row(MARKUP)).isVisible();
    item.put("rank", fromN("2"));
    assertEquals(List.of(item), items());
  }

  @Test
  void aMergeKeepsNestedChangesOfBothSidesAndShowsAConflict() {
    var bio = "x".repeat(200);
    put(profile(bio + "0", "Rome", "1"));
    open("");
    console.link("Edit pk = \"a\", sk = 1").click();
    var json =
        "{\"pk\": \"a\", \"sk\": 1, \"p\": {\"bio\": \"%s\", \"city\": \"%s\", \"phone\": \"1\"}}";
    editor().fill(json.formatted(bio, "\\ud800"));
    console.button("Save item").click();
    assertThat(text("half of a surrogate pair")).isVisible();

    editor().fill(json.formatted(bio + "mine", "Oslo"));
    put(profile(bio + "theirs", "Rome", "2"));
    console.button("Save item").click();
    assertThat(console.row("p.phone")).hasText("p.phone12");
    console.button("Merge into my text").click();
    assertThat(text("Some changes conflict")).isVisible();
    assertThat(console.row("p.")).hasText("p.bio…xxxxxxxxxxtheirs…xxxxxxxxxxmine");
    console.screenshot("items-merge-conflict");
    console.button("Save item").click();
    assertThat(console.link("Edit pk = \"a\", sk = 1")).isVisible();
    assertEquals(List.of(profile(bio + "mine", "Oslo", "2")), items());
  }

  private static Map<String, AttributeValue> profile(String bio, String city, String phone) {
    return item(
        "a", 1, "p", fromM(Map.of("bio", fromS(bio), "city", fromS(city), "phone", fromS(phone))));
  }

  @Test
  void aFilteredQueryPagesBothWaysAndItsUrlRestoresIt() {
    IntStream.range(0, 40)
        .forEach(i -> put(item("a", i, "state", fromS(i < 14 ? "open" : "closed " + MARKUP))));
    open("&size=10");
    console.role(AriaRole.RADIO, "Query").check();
    console.field("Partition key pk (String)").fill("a");
    console.field("Condition").selectOption("ge");
    console.field("Sort key sk (Number), optional").fill("2");
    console.field("Sort descending").check();
    console.button("Add filter").click();
    console.field("Filter attribute").fill("state");
    console.field("Value").fill("open");
    console.button("Run").click();
    assertThat(text("10 shown · 12 returned · 38 scanned")).isVisible();
    console.checkAccessibility();
    console.screenshot("items-query");

    console.button("Next page").click();
    assertThat(text("2 returned · 2 scanned")).isVisible();
    console.page().reload();
    assertThat(console.link("Edit pk = \"a\", sk = 2")).isVisible();
    assertThat(console.field("Filter attribute")).hasValue("state");
    console.button("Previous page").click();
    assertThat(console.link("Edit pk = \"a\", sk = 13")).isVisible();
  }

  @Test
  @Soak
  void noWriteReplacesAnotherItem() {
    var first = item("a", 1, "name", fromS("first"));
    var second = item("a", 2, "name", fromS("second"));
    put(first);
    put(second);
    open("");
    console.field("Select row 1").check();
    console.button("Duplicate").click();
    editor().fill("{\"pk\": \"a\", \"sk\": 2}");
    console.button("Create item").click();
    assertThat(text("sk = 2 already exists")).isVisible();
    console.link("Cancel").click();
    console.button("Discard changes").click();

    console.link("Edit pk = \"a\", sk = 1").click();
    editor().fill("{\"pk\": \"a\", \"sk\": 2}");
    console.button("Save item").click();
    console.button("Change key").click();
    assertThat(text("sk = 2 already exists")).isVisible();
    assertEquals(List.of(first, second), items());

    editor().fill("{\"pk\": \"a\", \"sk\": 3}");
    console.button("Save item").click();
    console.button("Change key").click();
    assertThat(console.link("Edit pk = \"a\", sk = 3")).isVisible();
    assertEquals(List.of(second, key("a", "3")), items());

    console.field("Select all rows on this page").check();
    console.button("Delete").click();
    console.checkAccessibility();
    console.screenshot("items-delete");
    var changed = item("a", 3, "added", fromN("1"));
    put(changed);
    console.dialog().locator("[type=submit]").click();
    assertThat(console.heading("Deleted 1 of 2 items")).isVisible();
    assertEquals(List.of(changed), items());
  }

  @Test
  @Soak
  void anItemOf400KbWithThousandsOfAttributesIsComparedAsAWhole() {
    var item = item("large", 1, "text", fromS("x".repeat(370_000)));
    IntStream.range(0, 4000).forEach(i -> item.put("a" + i, fromN("7")));
    put(item);
    open("&attribute=text");
    assertTrue(console.row("large").innerText().length() < 200);
    open("");
    assertThat(text("The grid omits 3,963 attributes")).isVisible();
    console.screenshot("items-large");
    console.row("large").getByRole(AriaRole.LINK).click();
    editor().press("Control+Home");
    editor().press("ArrowRight");
    console.page().keyboard().insertText("\"mine\": true,");
    item.put("theirs", fromN("1"));
    put(item);

    console.button("Save item").click();
    assertThat(console.row("theirs")).isVisible();
    console.button("Merge into my text").click();
    assertThat(text("Changes merged")).isVisible();
    console.button("Save item").click();
    assertThat(console.row("large")).isVisible();
    item.put("mine", AttributeValue.fromBool(true));
    assertEquals(List.of(item), items());
  }

  @Test
  @Soak
  void aConflictCanBeOverwrittenAndADeletedItemCreatedAgain() {
    put(key("a", "1"));
    open("");
    console.link("Edit pk = \"a\", sk = 1").click();
    editor().fill("{\"pk\": \"a\", \"sk\": 1, \"mine\": 1}");
    put(item("a", 1, "theirs", fromN("1")));
    console.button("Save item").click();
    console.button("Overwrite with my text").click();
    dynamo.deleteItem(request -> request.tableName(table).key(key("a", "1")));
    console.button("Overwrite item").click();
    console.button("Create it again").click();
    assertThat(console.link("Edit pk = \"a\", sk = 1")).isVisible();
    assertEquals(List.of(item("a", 1, "mine", fromN("1"))), items());
  }

  private void open(String parameters) {
    console.open("#/tables/" + table + "/items?consistent=1" + parameters);
  }

  private Locator editor() {
    return console.role(AriaRole.TEXTBOX, "Item JSON");
  }

  private Locator text(String text) {
    return console.page().getByText(text);
  }

  private static Map<String, AttributeValue> key(String pk, String sk) {
    return Map.of("pk", fromS(pk), "sk", fromN(sk));
  }

  private static Map<String, AttributeValue> item(
      String pk, int sk, String name, AttributeValue value) {
    var item = new HashMap<>(key(pk, Integer.toString(sk)));
    item.put(name, value);
    return item;
  }

  private void put(Map<String, AttributeValue> item) {
    dynamo.putItem(request -> request.tableName(table).item(item));
  }

  private List<Map<String, AttributeValue>> items() {
    return dynamo.scan(request -> request.tableName(table).consistentRead(true)).items();
  }
}
