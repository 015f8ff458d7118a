package dev.stator.api.conformance.item;

import dev.stator.api.conformance.ItemCalls;
import dev.stator.api.harness.Conformance;
import dev.stator.api.harness.RawAnswer;
import dev.stator.api.harness.RawClient;
import dev.stator.api.harness.Tables;
import java.util.List;
import java.util.StringJoiner;
import org.junit.jupiter.api.Test;

/** The limits of items and expressions, from both sides. */
@Conformance
class LimitsTest {
  private static final int ITEM_BYTES_MAX = 400 * 1024;

  private final ItemCalls items;

  LimitsTest(RawClient raw, Tables tables) {
    items = new ItemCalls(raw, tables.create("pk:S"));
  }

  @Test
  void itemsHaveFourHundredKilobytes() {
    put("'a':{'S':'" + "x".repeat(ITEM_BYTES_MAX - 4) + "'}").is("{}");
    put("'a':{'S':'" + "x".repeat(ITEM_BYTES_MAX - 3) + "'}")
        .invalid("Item size has exceeded the maximum allowed size");
  }

  @Test
  void inputFarBeyondTheLimitGetsTheSameErrors() {
    put("'a':{'L':[" + "{'L':[]},".repeat(ITEM_BYTES_MAX) + "{'L':[]}]}")
        .invalid("Item size has exceeded the maximum allowed size");
    put("'a':{'NS':[" + "'1',".repeat(2 * ITEM_BYTES_MAX) + "'1']}")
        .invalidAtOnce(
            "One or more parameter values were invalid: Input collection contains duplicates.");
  }

  @Test
  void updatesMakeItemsNoLarger() {
    put("'a':{'S':'" + "x".repeat(ITEM_BYTES_MAX - 20) + "'}").is("{}");
    set("b", "x".repeat(15)).is("{}");
    set("b", "x".repeat(16)).invalid("Item size to update has exceeded the maximum allowed size");
  }

  @Test
  void anUpdateSetsNoMoreWhateverTheItemHolds() {
    put("'a':{'S':'small'}").is("{}");
    keepOrSet(ITEM_BYTES_MAX - 1, "a").is("{}");
    for (var name : List.of("a", "nowhere")) {
      keepOrSet(ITEM_BYTES_MAX, name)
          .invalid("Item size to update has exceeded the maximum allowed size");
    }
  }

  private RawAnswer keepOrSet(int bytes, String mustExist) {
    return items.update(
        "k",
        ",'UpdateExpression':'SET a = if_not_exists(a, :v)','ConditionExpression':'attribute_exists("
            + mustExist
            + ")','ExpressionAttributeValues':{':v':{'S':'"
            + "x".repeat(bytes)
            + "'}}");
  }

  @Test
  void aTransactionMayRepeatACostlySearchInLargeItems() {
    var values = "'a':{'S':'" + "0".repeat(266_000) + "'},'b':{'S':'" + "0".repeat(133_000) + "1'}";
    var condition = "contains(a,b) OR ".repeat(149) + "attribute_exists(pk)";
    var checks = new StringJoiner(",", "{'TransactItems':[", "]}");
    for (int i = 0; i < 3; i++) {
      var key = "'pk':{'S':'large" + i + "'}";
      items.put("{" + key + "," + values + "}").is("{}");
      checks.add(
          "{'ConditionCheck':{'TableName':'%s','Key':{%s},'ConditionExpression':'%s'}}"
              .formatted(items.table(), key, condition));
    }
    items.raw().call("TransactWriteItems", ItemCalls.json(checks.toString())).is("{}");
  }

  @Test
  void valuesNestThirtyTwoLevels() {
    var tooDeep =
        "Nesting Levels have exceeded supported limits: Attributes in the item have nested levels beyond supported limit";
    put("'a':" + "{'L':[".repeat(30) + "{'L':[]}" + "]}".repeat(30)).is("{}");
    put("'a':" + "{'L':[".repeat(31) + "{'L':[]}" + "]}".repeat(31)).invalidAtOnce(tooDeep);
    put("'a':" + "{'M':{'a':".repeat(1500) + "{'L':[]}" + "}}".repeat(1500)).invalid(tooDeep);
  }

  /** It is no attribute, which would be a level of its own. */
  @Test
  void aValueOfAnExpressionNestsOneLevelMore() {
    var most = "{'L':[".repeat(31) + "{'L':[]}" + "]}".repeat(31);
    compare(most).refused("ConditionalCheckFailedException", "The conditional request failed");
    compare("{'L':[" + most + "]}")
        .invalidAtOnce(
            "Nesting Levels have exceeded supported limits: Attributes in the item have nested levels beyond supported limit");
  }

  @Test
  void namesHaveSixtyFourKilobytes() {
    put("'" + "n".repeat(65535) + "':{'N':'1'}").is("{}");
    put("'" + "n".repeat(65536) + "':{'N':'1'}")
        .invalidAtOnce("Attribute name is too large, must be less than 65536 bytes");
  }

  @Test
  void conditionsHaveFourKilobytes() {
    var condition = "attribute_exists(pk)";
    check(" ".repeat(4096 - condition.length()) + condition).is("{}");
    check(" ".repeat(4097 - condition.length()) + condition)
        .invalidAtOnce(
            "Invalid ConditionExpression: Expression size has exceeded the maximum allowed size;");
  }

  @Test
  void conditionsHaveThreeHundredOperators() {
    check("a<b" + " OR pk<>b".repeat(150)).invalidAtOnce(operators(301));
    check("pk<>b" + " OR pk<>b".repeat(149)).is("{}");
  }

  private static String operators(int count) {
    return "Invalid ConditionExpression: The expression contains too many operators; operator count: "
        + count;
  }

  @Test
  void inTakesAHundredOperands() {
    check("pk IN (pk" + ",a".repeat(100) + ")")
        .invalidAtOnce(
            "Invalid ConditionExpression: The IN operator is provided with too many operands; number of operands: 101");
  }

  @Test
  void pathsHaveThirtyTwoLevels() {
    check("attribute_not_exists(a" + ".a".repeat(31) + ")").is("{}");
    check("attribute_not_exists(a" + ".a".repeat(32) + ")")
        .invalidAtOnce(
            "Invalid ConditionExpression: The document path has too many nesting levels; nesting levels: 33");
  }

  private RawAnswer put(String attribute) {
    return items.put("{'pk':{'S':'k'}," + attribute + "}");
  }

  private RawAnswer set(String name, String value) {
    return items.update(
        "k",
        ",'UpdateExpression':'SET "
            + name
            + " = :v','ExpressionAttributeValues':{':v':{'S':'"
            + value
            + "'}}");
  }

  private RawAnswer compare(String value) {
    items.put("{'pk':{'S':'checked'}}");
    return items.update(
        "checked",
        ",'UpdateExpression':'SET t = :t','ConditionExpression':'d = :v',"
            + "'ExpressionAttributeValues':{':t':{'S':'x'},':v':"
            + value
            + "}");
  }

  private RawAnswer check(String condition) {
    items.put("{'pk':{'S':'checked'}}").is("{}");
    return items.delete("checked", ",'ConditionExpression':'" + condition + "'");
  }
}
