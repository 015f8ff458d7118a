package dev.stator.chaos.fuzz.growth;

import dev.stator.model.capacity.Limits;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.stream.Stream;

/** The ways in which expressions, PartiQL statements, policies and trigger filters grow. */
final class LanguageGrowths {
  private static final int EXPRESSION_BYTES = Limits.EXPRESSION_BYTES_MAX - 96;
  private static final int STATEMENT_BYTES = 8_000;
  private static final int POLICY_BYTES = 15_000;
  private static final String SELECT = "SELECT * FROM Items WHERE ";
  private static final String KEY = "p = 'kept' AND s = 1";

  private static final String ALLOW = Json.of("'Effect':'Allow'");

  private LanguageGrowths() {}

  /** Returns the plain texts for a member or parameter, or none if it has no language. */
  static List<Growth> of(String member) {
    return switch (member) {
      case "ConditionExpression",
          "FilterExpression",
          "KeyConditionExpression",
          "SearchConditionExpression" ->
          upTo(EXPRESSION_BYTES, conditions());
      case "UpdateExpression" -> upTo(EXPRESSION_BYTES, updates());
      case "ProjectionExpression" -> upTo(EXPRESSION_BYTES, projections());
      case "Statement" -> upTo(STATEMENT_BYTES, statements());
      case "Policy", "ResourcePolicy" ->
          policiesAtTwoLimits().stream()
              .map(each ->
                  each.map(json ->
                      json.replace(ALLOW, Json.of("'Principal':{'AWS':'000000000000'},") + ALLOW)))
              .toList();
      case "PolicyDocument",
          "AssumeRolePolicyDocument",
          "ExpectedDocument",
          "PolicyInputList[]",
          "document" ->
          policiesAtTwoLimits();
      case "filters" -> filters();
      default -> List.of();
    };
  }

  private static List<Growth> upTo(int bytes, List<Growth> growths) {
    return growths.stream().map(growth -> growth.upTo(bytes)).toList();
  }

  private static Growth joined(String name, String separator, IntFunction<String> element) {
    return new Growth(name, size -> size.join(separator, element));
  }

  private static Growth nested(String name, String open, String core, String close) {
    return new Growth(name, size -> size.nest(open, core, close));
  }

  /** Makes each text unique, so that it is parsed again. */
  private static List<Growth> unique(String prefix, String suffix, Growth... growths) {
    return Stream.of(growths)
        .map(growth ->
            new Growth(growth.name(), size -> prefix + size.name(0) + suffix + growth.at(size)))
        .toList();
  }

  private static List<Growth> conditions() {
    return unique(
        "",
        "<>:v AND ",
        joined("and", " AND ", i -> "a" + i + "<>:v"),
        joined("or", " OR ", i -> "a" + i + " BETWEEN :v AND :v"),
        joined("placeholders", " OR ", i -> "#a" + i + "=:v" + i),
        joined("groups", "OR", _ -> "((a)=(:v))"),
        joined("in", ",", _ -> ":v").map(list -> "a IN(" + list + ")"),
        joined("path", ".", _ -> "a").map(path -> path + "=:v"),
        nested("not", "NOT ", "a=:v", ""),
        nested("parentheses", "(     ", "a=:v", "      )"),
        nested("operand-parentheses", "(     ", "a", "      )").map(operand -> operand + "=:v"),
        nested("unclosed", "(           ", "a", ""),
        nested("left-groups", "(", "a=:v", " AND a=:v)  "),
        nested("right-groups", "(a=:v AND   ", "a=:v", ")"),
        nested("negated-groups", "(NOT        ", "a=:v", ")"),
        nested("calls", "size(       ", "a", ")").map(call -> call + "=:v"),
        nested("grouped-calls", "(contains(a,            ", "a", "))"),
        new Growth("varied-nesting", LanguageGrowths::variedNesting),
        new Growth(
            "parenthesized-list",
            size ->
                size.divide(2)
                    .nest("(    ", "f(" + size.divide(2).join(",", _ -> "a") + ")", "   )")));
  }

  /** Returns operands that nest differently in each request, which defeats a parser's caches. */
  private static String variedNesting(Size size) {
    var random = new SplittableRandom(size.serial());
    return size.join(
        " OR ",
        _ -> {
          var opening = size.join(32, "", _ -> random.nextBoolean() ? "f(" : "(f(");
          return opening + "a" + opening.replace("f", "").replace('(', ')') + "=a";
        });
  }

  private static List<Growth> updates() {
    return unique(
        "SET ",
        "=:v",
        joined("assignments", "", i -> ",a" + i + "=:v"),
        joined("overlaps", "", _ -> ",a=:v"),
        joined("sums", "", i -> ",a" + i + "=(:n)+(:n)"),
        joined("removals", ",", i -> "a[" + i + "]").map(paths -> " REMOVE " + paths),
        joined("additions", ",", i -> "a" + i + " :n").map(changes -> " ADD " + changes),
        joined("clauses", "", i -> " REMOVE a" + i),
        joined("path", ".", _ -> "a").map(path -> "," + path + "=:v"),
        nested("appends", "list_append(:l,", ":l", ")").map(value -> ",a=" + value),
        nested("defaults", "if_not_exists(a,", ":v", ")").map(value -> ",a=" + value),
        nested("parentheses", "(     ", ":n+:n", "      )").map(value -> ",a=" + value),
        nested("grouped-calls", "(list_append(            ", ":l", ",:l))").map(v -> ",a=" + v));
  }

  private static List<Growth> projections() {
    return unique(
        "",
        ",",
        joined("paths", ",", i -> "a" + i),
        joined("overlaps", ",", _ -> "a"),
        joined("placeholders", ",", i -> "#a" + i),
        joined("indexes", ",", i -> "a[" + i + "]"),
        joined("path", ".", _ -> "a"),
        new Growth("long-index", size -> "a[" + size.repeat("9") + "]"));
  }

  private static List<Growth> statements() {
    var all = new ArrayList<Growth>();
    for (var condition : predicates()) {
      all.add(condition.prefixed("where-").map(text -> SELECT + KEY + " AND " + text));
    }
    for (var value : literals()) {
      all.add(value.map(text -> "UPDATE Items SET a = " + text + " WHERE " + KEY));
    }
    var update = "UPDATE Items %s WHERE " + KEY;
    all.add(joined("assignments", " ", i -> "SET a" + i + "=1").map(update::formatted));
    all.add(joined("removals", " ", i -> "REMOVE a[" + i + "]").map(update::formatted));
    all.add(
        joined("columns", ",", i -> "a.b" + i)
            .map(paths -> "SELECT " + paths + " FROM Items WHERE " + KEY));
    all.add(joined("keys", " OR ", i -> "p='" + i + "'").map(keys -> SELECT + keys));
    all.add(joined("key-list", ",", i -> "'" + i + "'").map(k -> SELECT + "p IN [" + k + "]"));
    all.add(
        joined("ranges", " OR ", i -> "s BETWEEN " + i + " AND " + i)
            .map(ranges -> SELECT + "p='a' AND (" + ranges + ")"));
    all.add(
        new Growth(
            "key-product",
            size ->
                SELECT
                    + "p IN [%s] AND %s"
                        .formatted(
                            size.join(16, ",", i -> "'" + i + "'"),
                            size.divide(3).join(" AND ", i -> "s>" + i))));
    all.add(joined("ordering", ",", _ -> "s").map(by -> SELECT + "p='a' ORDER BY " + by));
    all.add(joined("comments", "", _ -> "/* "));
    all.add(joined("quotes", "", _ -> "'\""));
    return all.stream()
        .map(each -> new Growth(each.name(), size -> each.at(size) + " --" + size.name(0)))
        .toList();
  }

  private static List<Growth> predicates() {
    return List.of(
        joined("and", " AND ", i -> "a" + i + "=1"),
        joined("or", " AND ", i -> "(s=" + i + " OR a=1)"),
        joined("in", ",", Integer::toString).map(list -> "a IN [" + list + "]"),
        joined("path", ".", _ -> "a").map(path -> path + "=1"),
        joined("parameters", " OR ", _ -> "a=?"),
        nested("not", "NOT ", "a=1", ""),
        nested("groups", "(a=1 AND ", "a=1", ")"),
        nested("calls", "size(", "a", ")").map(call -> call + "=1"));
  }

  private static List<Growth> literals() {
    return List.of(
        joined("list", ",", Integer::toString).map(list -> "[" + list + "]"),
        joined("set", ",", Integer::toString).map(list -> "<<" + list + ">>"),
        joined("map", ",", i -> "'" + i + "':1").map(list -> "{" + list + "}"),
        joined("sum", "+", _ -> "1"),
        JsonGrowths.number(),
        new Growth("zeros", size -> "1" + size.repeat("0")),
        nested("nested-lists", "[", "", "]"),
        nested("appends", "list_append([1],", "[1]", ")"));
  }

  /** Short policies are parsed completely, and long ones may be refused for their length. */
  private static List<Growth> policiesAtTwoLimits() {
    var shortOnes = upTo(POLICY_BYTES, policies()).stream().map(each -> each.prefixed("short-"));
    return Stream.concat(policies().stream(), shortOnes).toList();
  }

  private static List<Growth> policies() {
    var condition = "'Resource':'*','Condition':{%s}";
    return List.of(
        new Growth(
            "statements",
            size -> policy(size.join(",", i -> statement("'Sid':'s%s','Resource':'*'", i)))),
        policy("resources", "'Resource':[%s]", size -> size.join(",", i -> arn("t" + i))),
        policy("wildcards", "'Resource':%s", size -> arn(size.repeat("*a"))),
        policy("variables", "'Resource':%s", size -> arn(size.repeat("${aws:username}"))),
        policy("open-variables", "'Resource':%s", size -> arn(size.repeat("${"))),
        policy("unknown-names", "%s", size -> size.join(",", i -> Json.of("'%s':1", size.name(i)))),
        policy("long-name", "'%s':1", Size::letters),
        policy("nesting", "'Resource':%s", size -> size.nest("[", "", "]")),
        policy(
            "condition-keys",
            condition.formatted("'StringEquals':{%s}"),
            size -> size.join(",", i -> Json.of("'aws:ResourceTag/%s':'a'", size.name(i)))),
        policy(
            "condition-number",
            condition.formatted("'NumericEquals':{'aws:EpochTime':'1%s'}"),
            size -> size.repeat("0")),
        policy(
            "condition-date",
            condition.formatted("'DateEquals':{'aws:CurrentTime':'1%s'}"),
            size -> size.repeat("0")));
  }

  private static String arn(String table) {
    return Json.quote(Samples.TABLE_ARN + table);
  }

  private static Growth policy(String name, String members, Function<Size, String> part) {
    return new Growth(name, size -> policy(statement(members, part.apply(size))));
  }

  static String policy(String statements) {
    return Json.of("{'Version':'2012-10-17','Statement':[%s]}", statements);
  }

  static String statement(String members, Object... arguments) {
    return Json.of("{" + ALLOW + ",'Action':'dynamodb:Scan'," + members + "}", arguments);
  }

  private static List<Growth> filters() {
    return List.of(
        joined("values", ",", Integer::toString).map(list -> Json.of("{'a':[%s]}", list)),
        joined("fields", ",", i -> Json.of("'a%s':[1]", i)).map(fields -> "{" + fields + "}"),
        joined("alternatives", ",", i -> Json.of("{'a%s':[1]}", i))
            .map(list -> Json.of("{'$or':[%s]}", list)),
        joined("products", ",", i -> Json.of("'a%s':{'$or':[{'a':[1]},{'b':[1]}]}", i))
            .map(fields -> "{" + fields + "}"),
        nested("nesting", "{\"a\":", "[1]", "}"),
        JsonGrowths.number().map(number -> Json.of("{'a':[{'numeric':['=',%s]}]}", number)),
        joined("wildcards", "", _ -> "*a").map(text -> Json.of("{'a':[{'wildcard':'%s'}]}", text)));
  }
}
