package dev.stator.api.differential;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.api.dax.DaxClient;
import dev.stator.api.dax.DaxClient.Answer;
import dev.stator.api.differential.generator.Dice;
import dev.stator.api.differential.generator.ItemRequests;
import dev.stator.api.differential.generator.RangeRequests;
import dev.stator.api.differential.generator.Step;
import dev.stator.api.differential.generator.TableShape;
import dev.stator.api.differential.generator.TransactionRequests;
import dev.stator.api.harness.Json;
import dev.stator.api.harness.RawClient;
import dev.stator.testing.Await;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Sends generated requests over HTTP to one set of tables, and through a DAX client to a copy of
 * it. The results and the errors must be equal.
 */
public final class DaxComparison {
  /** Clients translate these members into expressions, so the server never sees them. */
  private static final Pattern LEGACY_MEMBERS =
      Pattern.compile(
          "\"(Expected|AttributeUpdates|AttributesToGet|KeyConditions|QueryFilter|ScanFilter|ConditionalOperator)\"");

  /** Values that the JSON API accepts in some way, and that a client's model cannot express. */
  private static final Pattern UNTYPED_VALUES = Pattern.compile("\"BOOL\":\"|not base64|\"X\"");

  /** Faults in what clients parse, normalize or drop before they send a request. */
  private static final Pattern LOST_IN_CLIENT =
      Pattern.compile(
          String.join(
              "|",
              "reserved keyword",
              "Syntax error",
              "redundant parentheses",
              "section can only be used once",
              "ExpressionAttribute(Names|Values) (must not be empty|can only be|contains invalid|unused)",
              "does not match the schema",
              "starting key is invalid",
              "Supplied AttributeValue",
              "Null attribute value types",
              "cannot be converted to a numeric value"));

  /** Clients ask for the key schema first, so a bad table is reported before any other fault. */
  private static final Pattern BAD_TABLE =
      Pattern.compile("\"TableName\":\"(nowhere|a|no!|)\"|\"(nowhere|a|no!|)\":(\\[|\\{\"Keys)");

  private final RawClient http;
  private final String httpPrefix;
  private final String daxPrefix;
  private final Dice dice;
  private final List<Supplier<Step>> generators;
  private final List<String> differences = new ArrayList<>();
  private final Map<String, Integer> equalByOutcome = new TreeMap<>();

  /** Creates the tables, whose names start with {@code name}. */
  public DaxComparison(RawClient http, String name, long seed) {
    this.http = http;
    this.httpPrefix = name + "_http_";
    this.daxPrefix = name + "_dax_";
    var tables =
        TableShape.all().stream()
            .map(table -> new TableShape(httpPrefix + table.name(), table.keys(), table.indexes()))
            .toList();
    for (var table : tables) {
      var create = Json.write(table.createRequest());
      http.call("CreateTable", create).ok();
      http.call("CreateTable", forDax(create)).ok();
    }
    for (var table : tables) {
      var scan = Json.write(Json.object("TableName", table.name()));
      Await.until(
          table.name() + " is active",
          () ->
              Stream.of(scan, forDax(scan))
                  .allMatch(each -> http.call("Scan", each).status() == 200));
    }
    dice = new Dice(seed);
    var items = new ItemRequests(dice, tables);
    var ranges = new RangeRequests(dice, tables);
    var transactions = new TransactionRequests(dice, items);
    generators =
        List.of(
            items::put,
            items::put,
            items::update,
            items::update,
            items::delete,
            items::get,
            items::get,
            items::batchGet,
            items::batchWrite,
            ranges::query,
            ranges::query,
            ranges::scan,
            transactions::get,
            transactions::write);
  }

  /** Compares the next requests. Queries and scans are followed through all of their pages. */
  public void run(DaxClient client, int requests) {
    for (int i = 0; i < requests; i++) {
      dice.beginRequest();
      var step = dice.one(generators).get();
      step.request()
          .remove("ReturnValuesOnConditionCheckFailure"); // DAX has it only in transactions.
      var json = step.json();
      if (LEGACY_MEMBERS.matcher(json).find() || UNTYPED_VALUES.matcher(json).find()) {
        continue;
      }
      for (var lastKey = compare(client, step); lastKey != null; lastKey = compare(client, step)) {
        step.request().put("ExclusiveStartKey", lastKey);
      }
    }
  }

  /** Returns the LastEvaluatedKey, or null. */
  private @Nullable Object compare(DaxClient client, Step step) {
    var raw = http.call(step.operation(), step.json());
    boolean failed = raw.status() != 200;
    if (failed && LOST_IN_CLIENT.matcher(raw.text()).find()) {
      return null;
    }
    if (failed
        && client.dropsEmptyExpressions()
        && raw.text().contains("The expression can not be empty")) {
      return null;
    }
    var expected =
        new Answer(failed ? raw.errorType() : "", failed ? raw.message() : "", false, raw.json());
    var actual = client.call(step.operation(), forDax(step.json()));
    if (actual.local() && failed && raw.text().matches(".*Validation(Exception|Error).*")) {
      return null; // The client has its own wording.
    }
    // Clients reject ARNs in some requests, and placeholders without an expression in transactions.
    if (actual.local()
        && (step.json().contains(Step.ARN)
            || (step.operation().startsWith("Transact")
                && actual.message().contains("can only be specified when using expressions")))) {
      http.call(step.operation(), forDax(step.json()));
      return null;
    }
    if (namesATableInTwoWays(step) && actual.message().contains("one table in two ways")) {
      return null; // A documented difference.
    }
    var expectedText = describe(step, expected);
    var actualText = describe(step, actual).replace(daxPrefix, httpPrefix);
    if (expectedText.equals(actualText)) {
      equalByOutcome.merge(failed ? expected.error() : step.operation(), 1, Integer::sum);
    } else if (!failed || actual.error().isEmpty() || !BAD_TABLE.matcher(step.json()).find()) {
      differences.add(step + "\n  HTTP " + expectedText + "\n  DAX  " + actualText);
      if (actual.local()) {
        http.call(step.operation(), forDax(step.json())); // Keeps the tables equal.
      }
    }
    return raw.json().get("LastEvaluatedKey");
  }

  private static boolean namesATableInTwoWays(Step step) {
    return step.operation().equals("BatchGetItem")
        && step.request().get("RequestItems") instanceof Map<?, ?> tables
        && tables.keySet().stream().anyMatch(name -> tables.containsKey(Step.ARN + name));
  }

  private String forDax(String json) {
    return json.replace(httpPrefix, daxPrefix);
  }

  private static String describe(Step step, Answer answer) {
    var body = new TreeMap<Object, Object>(answer.body());
    body.keySet().removeAll(Set.of("__type", "message", "Message"));
    boolean mayBeCached =
        Set.of("GetItem", "BatchGetItem", "Query", "Scan").contains(step.operation())
            && !Boolean.TRUE.equals(step.request().get("ConsistentRead"));
    if (mayBeCached) {
      body.remove("ConsumedCapacity");
    }
    // Clients differ in whether they omit an empty member or return it.
    body.values().removeIf(value -> value.equals(Map.of()) || value.equals(List.of()));
    boolean batch = step.operation().startsWith("Batch");
    body.replaceAll((name, value) -> normal((String) name, value, batch));
    var message = answer.message().replaceAll("([#:])[a-z]\\w*", "$1x");
    return answer.error() + " " + message + " " + body;
  }

  /** Clients format numbers in their own ways, and do not keep the order of a batch's tables. */
  private static @Nullable Object normal(String name, @Nullable Object value, boolean batch) {
    return switch (value) {
      case String number when name.equals("N") || name.equals("NS") ->
          new BigDecimal(number).stripTrailingZeros().toPlainString();
      case Number number -> number.doubleValue();
      case Map<?, ?> map -> {
        var sorted = new TreeMap<String, Object>();
        map.forEach((key, each) -> sorted.put((String) key, normal((String) key, each, batch)));
        yield sorted;
      }
      case List<?> list -> {
        var elements = list.stream().map(each -> String.valueOf(normal(name, each, batch)));
        // The Java client moves a reason to the end if it must first fetch an attribute list.
        boolean unordered = (batch && !name.equals("L")) || name.equals("CancellationReasons");
        yield (unordered ? elements.sorted() : elements).toList();
      }
      case null, default -> value;
    };
  }

  /** Requires that nothing differed, and that every method and the common errors were compared. */
  public void assertEqual() {
    System.out.println("equal outcomes: " + equalByOutcome);
    assertTrue(
        differences.isEmpty(),
        () ->
            differences.size()
                + " differences:\n"
                + String.join("\n", differences.subList(0, Math.min(100, differences.size()))));
    var required =
        Set.of(
            "GetItem",
            "PutItem",
            "UpdateItem",
            "DeleteItem",
            "Query",
            "Scan",
            "BatchGetItem",
            "BatchWriteItem",
            "TransactGetItems",
            "TransactWriteItems",
            "ValidationException",
            "ConditionalCheckFailedException",
            "TransactionCanceledException");
    assertTrue(equalByOutcome.keySet().containsAll(required), equalByOutcome::toString);
  }
}
