package dev.stator.chaos.fuzz.growth;

import static dev.stator.chaos.fuzz.growth.Json.member;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.UnaryOperator;

/**
 * Requests whose cost depends on a stored item. The item and the request grow together, so work in
 * proportion to their product grows a hundredfold when they grow tenfold.
 */
final class StoredDataRequests {
  private static final int ITEM_BYTES = 390_000;

  /** The stored size of an attribute or element, which allows 30,000 of them. */
  private static final int ELEMENT_BYTES = 13;

  /** An expression grows with the item, and reaches its limit of 4 KB with the largest one. */
  private static final int EXPRESSION_RATIO = 100;

  private static final List<Integer> REUSING_BYTES = List.of(180, 2_600);

  private static final String KEY = Json.of("'p':{'S':'a'},'s':{'N':'1'}");
  private static final String TABLE = Json.of("'TableName':'Stored'");
  private static final String KEYED = TABLE + ",\"Key\":{" + KEY + "}";
  private static final String ONE = Json.of("{'N':'1'}");

  /**
   * The attributes of an item with many parts.
   *
   * @param path returns the path of the part with an index
   */
  private record Wide(String name, Function<Size, String> attributes, IntFunction<String> path) {
    /** Joins terms with the paths of the last parts, which a search from the start finds last. */
    String terms(Size size, String separator, UnaryOperator<String> term) {
      int last = size.count(ELEMENT_BYTES) - 1;
      return size.divide(EXPRESSION_RATIO).join(separator, i -> term.apply(path.apply(last - i)));
    }
  }

  private static final Wide ATTRIBUTES =
      new Wide("attributes", StoredDataRequests::entries, StoredDataRequests::name);
  private static final List<Wide> WIDE_ITEMS =
      List.of(
          ATTRIBUTES,
          new Wide("map", size -> Json.of("'m':{'M':{%s}}", entries(size)), i -> "m." + name(i)),
          new Wide(
              "list",
              size -> Json.of("'l':{'L':[%s]}", size.join(ELEMENT_BYTES, ",", _ -> ONE)),
              i -> "l[" + i + "]"));

  private final List<GrowingRequest> all = new ArrayList<>();

  private StoredDataRequests() {}

  static List<GrowingRequest> all() {
    var requests = new StoredDataRequests();
    WIDE_ITEMS.forEach(requests::paths);
    requests.comparisons();
    requests.updates();
    requests.legacyMembers();
    requests.reusedPlaceholders();
    return requests.all;
  }

  private static String name(int index) {
    return "a" + (100_000 + index);
  }

  private static String entries(Size size) {
    return size.join(ELEMENT_BYTES, ",", i -> member(name(i), ONE));
  }

  private void paths(Wide item) {
    var name = item.name() + "-paths";
    condition(name, item.attributes(), size -> item.terms(size, " OR ", path -> path + "=x"));
    Function<Size, String> paths = size -> item.terms(size, ",", path -> path);
    add("GetItem", name, item.attributes(), keyed("ProjectionExpression", paths));
    statement(
        name + "-select",
        item.attributes(),
        size -> "SELECT " + paths.apply(size) + " FROM Stored");
    update(name + "-remove", item.attributes(), size -> "REMOVE " + paths.apply(size));
    update(
        name + "-set", item.attributes(), size -> "SET " + item.terms(size, ",", at -> at + "=s"));
  }

  private void comparisons() {
    Function<Size, String> strings =
        size ->
            Json.of(
                "'a':{'S':'%s'},'b':{'S':'%s1'}",
                "00".repeat(size.count(3)), "0".repeat(size.count(3)));
    Function<Size, String> binaries =
        size ->
            Json.of(
                "'a':{'B':'%s'},'b':{'B':'%sAAAB'}",
                "AAAAAAAA".repeat(size.count(9)), "AAAA".repeat(size.count(9)));
    condition("contains-string", strings, _ -> "contains(a,b)");
    condition("contains-binary", binaries, _ -> "contains(a,b)");
    condition("long-comparisons", strings, _ -> "a=b OR ".repeat(140) + "a=b");
    condition("equal-maps", mirrored("{'M':{%s}}", i -> member(name(i), ONE)), _ -> "a<>b");
    condition("equal-sets", mirrored("{'SS':[%s]}", i -> Json.quote(name(i))), _ -> "a<>b");
    condition(
        "contains-element",
        size ->
            Json.of(
                "'a':{'L':[%s]},'b':{'M':{%s}}",
                size.join(2 * ELEMENT_BYTES, ",", _ -> Json.of("{'M':{'a':%s}}", ONE)),
                entries(size.divide(2))),
        _ -> "contains(a,b)");
  }

  /** Returns the attributes a and b, which have the same elements in opposite orders. */
  private static Function<Size, String> mirrored(String holder, IntFunction<String> element) {
    return size -> {
      int unit = 2 * ELEMENT_BYTES;
      int last = size.count(unit) - 1;
      return member("a", Json.of(holder, size.join(unit, ",", element)))
          + ","
          + member("b", Json.of(holder, size.join(unit, ",", i -> element.apply(last - i))));
    };
  }

  private void updates() {
    Function<Size, String> list =
        size -> Json.of("'a':{'L':[{'S':'%s'}]}", size.divide(2).letters());
    update(
        "copies",
        list,
        size -> "SET " + size.divide(EXPRESSION_RATIO + 1).join(",", i -> "b" + i + "=a"));
    update(
        "appends",
        list,
        size -> "SET a=" + size.divide(EXPRESSION_RATIO).nest("list_append(a,", "a", ")"));
    for (var type : List.of("SS", "NS")) {
      var holder = "{'" + type + "':[%s]}";
      var sets = mirrored(holder, i -> Json.quote(Integer.toString(2 * i)));
      for (var action : List.of("ADD", "DELETE")) {
        add(
            "UpdateItem",
            action + "-" + type,
            sets,
            size ->
                Json.of(
                    "{%s,'UpdateExpression':'%s a :v','ExpressionAttributeValues':{':v':%s}}",
                    KEYED, action, Json.of(holder, size.join(40, ",", i -> "\"" + 3 * i + '"'))));
      }
    }
  }

  /**
   * One growing name or value is used many times. Each use is copied, up to the limits of a write
   * and a read, so the number of uses stays the same.
   */
  private void reusedPlaceholders() {
    Function<Size, String> value =
        size -> Json.of("'ExpressionAttributeValues':{':v':{'S':'%s'}}", size.letters());
    Function<Size, String> name =
        size -> Json.of("'ExpressionAttributeNames':{'#n':'%s'}", size.divide(6).letters());
    reused("UpdateItem", "value", value, "UpdateExpression", "SET ", ",", i -> "b" + i + "=:v");
    reused("DeleteItem", "value", value, "ConditionExpression", "", " OR ", _ -> "a IN(:v,:v,:v)");
    reused("Scan", "value", value, "FilterExpression", "", " OR ", _ -> "a IN(:v,:v,:v)");
    reused("UpdateItem", "name", name, "UpdateExpression", "REMOVE ", ",", i -> "#n.#n[" + i + "]");
    reused("DeleteItem", "name", name, "ConditionExpression", "", " OR ", _ -> "#n.#n.#n=#n.#n");
    reused("GetItem", "name", name, "ProjectionExpression", "", ",", i -> "#n.#n[" + i + "]");
  }

  private void reused(
      String operation,
      String kind,
      Function<Size, String> definition,
      String member,
      String start,
      String separator,
      IntFunction<String> term) {
    add(
        operation,
        "reused-" + kind,
        _ -> member("a", ONE),
        size ->
            Json.of(
                "{%s,%s,'%s':'%s'}",
                operation.equals("Scan") ? TABLE : KEYED,
                definition.apply(size),
                member,
                start + new Size(size.choose(REUSING_BYTES), 0, 0).join(separator, term)));
  }

  private void legacyMembers() {
    var equal = Json.of("{'ComparisonOperator':'EQ','AttributeValueList':[%s]}", ONE);
    legacy("DeleteItem", KEYED, "Expected", Json.of("{'Value':%s}", ONE));
    legacy("UpdateItem", KEYED, "AttributeUpdates", Json.of("{'Value':%s}", ONE));
    legacy("Scan", TABLE, "ScanFilter", equal);
    add(
        "GetItem",
        "AttributesToGet",
        ATTRIBUTES.attributes(),
        size ->
            Json.of(
                "{%s,'AttributesToGet':[%s]}",
                KEYED, size.join(2 * ELEMENT_BYTES, ",", i -> Json.quote(name(2 * i)))));
    add(
        "Scan",
        "ScanFilter-in",
        size -> Json.of("'a':{'S':'%s'}", size.letters()),
        size ->
            Json.of(
                "{%s,'ScanFilter':{'a':{'ComparisonOperator':'IN','AttributeValueList':[%s]}}}",
                TABLE, size.join(",", i -> Json.of("{'S':'%s'}", i))));
  }

  private void legacy(String operation, String members, String name, String entry) {
    add(
        operation,
        name,
        ATTRIBUTES.attributes(),
        size ->
            Json.of(
                "{%s,'%s':{%s}}",
                members, name, size.join(2 * ELEMENT_BYTES, ",", i -> member(name(2 * i), entry))));
  }

  /** Adds a condition to a write, a transaction, a filter and a statement. */
  private void condition(String name, Function<Size, String> item, Function<Size, String> text) {
    var keyed = keyed("ConditionExpression", text);
    add("DeleteItem", name, item, keyed);
    add(
        "TransactWriteItems",
        name,
        item,
        keyed.andThen(json -> Json.of("{'TransactItems':[{'ConditionCheck':%s}]}", json)));
    add(
        "Scan",
        name,
        item,
        text.andThen(each -> Json.of("{%s,'FilterExpression':'%s'}", TABLE, each)));
    statement(name, item, text.andThen(each -> "SELECT s FROM Stored WHERE " + each));
  }

  private void update(String name, Function<Size, String> item, Function<Size, String> text) {
    add("UpdateItem", name, item, keyed("UpdateExpression", text));
  }

  private void statement(String name, Function<Size, String> item, Function<Size, String> text) {
    add("ExecuteStatement", name, item, text.andThen(each -> Json.of("{'Statement':'%s'}", each)));
  }

  private static Function<Size, String> keyed(String member, Function<Size, String> text) {
    return text.andThen(each -> Json.of("{%s,'%s':'%s'}", KEYED, member, each));
  }

  private void add(
      String operation, String name, Function<Size, String> item, Function<Size, String> json) {
    all.add(
        new GrowingRequest(
            operation,
            "stored:" + name,
            ITEM_BYTES,
            size ->
                List.of(
                    Request.Api.dynamoDb(
                        "PutItem", Json.of("{%s,'Item':{%s,%s}}", TABLE, KEY, item.apply(size)))),
            size -> Request.Api.dynamoDb(operation, json.apply(size))));
  }
}
