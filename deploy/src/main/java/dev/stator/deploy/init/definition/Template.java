package dev.stator.deploy.init.definition;

import static dev.stator.archive.text.ItemBuilder.quote;

import dev.stator.deploy.init.document.InitException;
import dev.stator.deploy.init.document.Node;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Evaluates the intrinsic functions of a CloudFormation template. It evaluates only what is asked
 * for, so other resources, and the branch of an Fn::If that is not taken, may refer to anything.
 */
final class Template {
  static final Set<String> PSEUDO_PARAMETERS =
      Set.of(
          "AWS::StackName",
          "AWS::StackId",
          "AWS::Partition",
          "AWS::URLSuffix",
          "AWS::Region",
          "AWS::AccountId");

  static final Set<String> TABLE_TYPES =
      Set.of(
          "AWS::DynamoDB::Table",
          "AWS::DynamoDB::GlobalTable",
          "AWS::Serverless::SimpleTable",
          "Custom::AmplifyDynamoDBTable",
          "Custom::ImportedAmplifyDynamoDBTable");

  private static final int TEXT_CHARS_MAX = 1 << 16;
  private static final int REFERENCE_DEPTH_MAX = 50;
  private static final Pattern VARIABLE = Pattern.compile("\\$\\{([^}]*)}");

  private final StackSource source;
  private final Node root;
  private final Set<String> inherited;
  private final UserParameters parameters;
  private final Predicate<String> isSharedId;
  private final Deployment deployment;
  private final Map<String, Boolean> conditions = new HashMap<>();
  private final Map<String, Node> tableNames = new HashMap<>();

  /** The conditions and table names being evaluated, to detect cycles. */
  private final Set<String> evaluating = new HashSet<>();

  /**
   * @param inherited the parameters that the parent stack declares and passes on; a value that the
   *     user sets for all stacks reaches them through the parent
   * @param isSharedId whether several stacks have a table without a name under this logical ID
   */
  Template(
      StackSource source,
      Set<String> inherited,
      Deployment deployment,
      UserParameters parameters,
      Predicate<String> isSharedId) {
    this.source = source;
    this.root = source.template();
    this.inherited = inherited;
    this.deployment = deployment;
    this.parameters = parameters;
    this.isSharedId = isSharedId;
  }

  StackSource source() {
    return source;
  }

  Node section(String name) {
    return root.get(name);
  }

  /** Returns the stack's region, which can differ from the server's. */
  String region() {
    return source.region().apply(deployment.region());
  }

  static boolean hasType(Node resource, String type) {
    return resource.isMap() && resource.get("Type").is(type);
  }

  static boolean isTable(Node resource) {
    return TABLE_TYPES.stream().anyMatch(type -> hasType(resource, type));
  }

  boolean creates(Node resource) {
    return !resource.has("Condition") || isTrue(resource.get("Condition"));
  }

  Node nameProperty(Node resource) {
    var properties = branch(resource.get("Properties"));
    return properties.get(
        AmplifyTables.isCustomTable(resource) && properties.has("tableName")
            ? "tableName"
            : "TableName");
  }

  /** Whether a value is known to be absent or AWS::NoValue. It evaluates only conditions. */
  boolean isNoValue(Node value) {
    try {
      var chosen = branch(value);
      return !chosen.isPresent() || (chosen.isMap() && chosen.get("Ref").is("AWS::NoValue"));
    } catch (InitException _) {
      return false; // It is reported if the value is needed.
    }
  }

  /** Returns the user's name for a table, or else the template's. */
  Node tableName(String logicalId) {
    var place = root.get("Resources").get(logicalId).place();
    return parameters.tableName(aliases(logicalId), place).or(declaredName(logicalId));
  }

  /**
   * Returns a table's logical ID, CDK construct ID and declared name, with and without the stack.
   */
  List<String> aliases(String logicalId) {
    var names =
        new LinkedHashSet<>(List.of(logicalId, logicalId.replaceFirst("(?<=.)[0-9A-F]{8}$", "")));
    var metadata = root.get("Resources").get(logicalId).get("Metadata");
    if (metadata.has("aws:cdk:path")) {
      names.add(
          metadata
              .get("aws:cdk:path")
              .text()
              .replaceAll("/(Resource|Default)(?=/|$)", "")
              .replaceFirst(".*/", ""));
    }
    try {
      names.add(declaredName(logicalId).text());
    } catch (InitException _) {
      // The name need not be resolvable if the table is renamed or not created.
    }
    return UserParameters.qualified(source.label(), names);
  }

  /** Returns the TableName, or else the logical ID. A failure is thrown when the result is read. */
  private Node declaredName(String logicalId) {
    var known = tableNames.get(logicalId);
    if (known == null) {
      var resource = root.get("Resources").get(logicalId);
      String prefix =
          isSharedId.test(logicalId) ? source.label().replaceAll("[^\\w.-]", "-") + "-" : "";
      enter("Resource " + logicalId, resource);
      try {
        known = evaluate(nameProperty(resource)).or(Node.of(resource.place(), prefix + logicalId));
      } catch (InitException e) {
        known =
            Node.deferred(
                resource.place(),
                () -> {
                  throw e;
                });
      } finally {
        evaluating.remove("Resource " + logicalId);
      }
      tableNames.put(logicalId, known);
    }
    return known;
  }

  private void enter(String name, Node use) {
    if (evaluating.size() == REFERENCE_DEPTH_MAX || !evaluating.add(name)) {
      throw use.error(name + " refers to itself, or through too many others");
    }
  }

  Node evaluate(Node value) {
    return evaluate(value, _ -> false);
  }

  /**
   * Returns the value without functions. AWS::NoValue removes its field or element.
   *
   * @param skips tests the fields of maps; those that it accepts are left out unevaluated
   */
  Node evaluate(Node original, Predicate<Map.Entry<String, Node>> skips) {
    var value = branch(original);
    if (value.isList()) {
      return Node.of(
          value.place(),
          value.list().stream()
              .map(each -> evaluate(each, skips))
              .filter(Node::isPresent)
              .toList());
    }
    if (!value.isMap()) {
      return withoutDynamicReference(value);
    }
    var fields = new LinkedHashMap<String, Node>();
    for (var field : value.fields().entrySet()) {
      String name = field.getKey();
      if (name.startsWith("Fn::") || (name.equals("Ref") && value.fields().size() == 1)) {
        if (value.fields().size() > 1) {
          throw field.getValue().error("Cannot resolve " + name + " next to other properties");
        }
        var result = call(name, field.getValue());
        return withoutDynamicReference(result.at(field.getValue().place()));
      }
      if (!skips.test(field)) {
        fields.put(name, evaluate(field.getValue(), skips));
      }
    }
    fields.values().removeIf(field -> !field.isPresent());
    return Node.of(value.place(), fields);
  }

  /** Returns the chosen branch of an Fn::If without evaluating it, or else the value itself. */
  Node branch(Node value) {
    if (!value.has("Fn::If") || value.fields().size() > 1) {
      return value;
    }
    var arguments = arguments("Fn::If", value.get("Fn::If"), 3, 3);
    return branch(arguments.get(isTrue(arguments.getFirst()) ? 1 : 2));
  }

  private static Node withoutDynamicReference(Node value) {
    if (value.isText() && value.text().contains("{{resolve:")) {
      throw value.error(
          "Cannot resolve " + quote(value.text()) + " without AWS. Use a parameter instead");
    }
    return value;
  }

  private Node call(String function, Node argument) {
    return switch (function) {
      case "Ref" -> reference(evaluate(argument).text(), argument);
      case "Fn::GetAtt" -> {
        var name = evaluate(argument);
        yield reference(name.isList() ? joined(name, ".").text() : name.text(), argument);
      }
      case "Fn::Sub" -> substitute(argument);
      case "Fn::Join" -> {
        var arguments = arguments(function, argument, 2, 2);
        yield joined(evaluate(arguments.get(1)), evaluate(arguments.getFirst()).text());
      }
      case "Fn::Split" -> {
        var arguments = arguments(function, argument, 2, 2);
        String delimiter = Pattern.quote(evaluate(arguments.getFirst()).text());
        yield split(evaluate(arguments.get(1)), delimiter);
      }
      case "Fn::Select" -> select(arguments(function, argument, 2, 2));
      case "Fn::FindInMap" -> findInMap(arguments(function, argument, 3, 4));
      default ->
          throw argument.error(
              "Cannot resolve " + function + ". Use a parameter or a literal value instead");
    };
  }

  private static List<Node> arguments(String function, Node argument, int min, int max) {
    if (!argument.isList() || argument.list().size() < min || argument.list().size() > max) {
      throw argument.error(
          "%s needs a list of %s values"
              .formatted(function, min == max ? min : min + " to " + max));
    }
    return argument.list();
  }

  /** Resolves the name of a parameter, a resource, or a resource's attribute. */
  private Node reference(String name, Node use) {
    if (root.get("Parameters").has(name)) {
      return parameter(name, use);
    }
    if (isTable(root.get("Resources").get(name))) {
      return tableName(name);
    }
    String given = parameters.get(source.label(), name);
    if (given != null) {
      return Node.of(use.place(), given);
    }
    if (name.startsWith("AWS::")) {
      return pseudoParameter(name, use);
    }
    var resource = root.get("Resources").get(name.replaceFirst("\\..*", ""));
    if (name.endsWith(".ApiId") && hasType(resource, "AWS::AppSync::GraphQLApi")) {
      return Node.of(use.place(), AmplifyTables.API_ID);
    }
    if (resource.isPresent()) {
      throw UserParameters.unresolved(name, "it is known only after a deployment", use);
    }
    throw use.error("The template has no parameter or resource " + quote(name));
  }

  private Node parameter(String name, Node use) {
    var declared = root.get("Parameters").get(name);
    String type = declared.has("Type") ? declared.get("Type").text() : "String";
    boolean stored = type.startsWith("AWS::SSM::Parameter::Value");
    String given =
        inherited.contains(name) && !stored
            ? parameters.get(source.label() + "/" + name)
            : parameters.get(source.label(), name);
    if (given == null && stored) {
      throw UserParameters.unresolved(name, "its value is in the SSM Parameter Store", use);
    }
    var value =
        given != null
            ? Node.of(declared.place(), given)
            : source
                .arguments()
                .get(name)
                .or(declared.get("Default"))
                .or(AmplifyTables.defaultArgument(name, declared.place()));
    if (!value.isPresent() || value.isMap()) {
      throw UserParameters.unresolved(
          name,
          value.isMap()
              ? "its value is computed during a deployment"
              : "the parameter has no default",
          use);
    }
    boolean list = type.contains("List");
    if (list && value.isText()) {
      value = split(value, "\\s*,\\s*");
    }
    var allowed = declared.get("AllowedValues").list().stream().map(Node::text).toList();
    for (var each : list ? value.list() : List.of(value)) {
      if (!allowed.isEmpty() && !allowed.contains(each.text())) {
        throw each.error(
            "%s must be one of %s, not %s"
                .formatted(name, String.join(", ", allowed), quote(each.text())));
      }
    }
    return value;
  }

  private Node pseudoParameter(String name, Node use) {
    if (name.equals("AWS::NoValue")) {
      return Node.absent(use.place());
    }
    if (name.equals("AWS::NotificationARNs")) {
      return Node.of(use.place(), List.of());
    }
    String value =
        switch (name) {
          case "AWS::Region" -> region();
          case "AWS::AccountId" -> deployment.account();
          case "AWS::Partition" -> "aws";
          case "AWS::URLSuffix" -> "amazonaws.com";
          case "AWS::StackName" -> source.name().text();
          case "AWS::StackId" ->
              "arn:aws:cloudformation:%s:%s:stack/%s/00000000-0000-0000-0000-000000000000"
                  .formatted(
                      region(), deployment.account(), reference("AWS::StackName", use).text());
          default -> throw use.error("There is no pseudo parameter " + quote(name));
        };
    return Node.of(use.place(), value);
  }

  private Node substitute(Node argument) {
    var arguments =
        argument.isList()
            ? arguments("Fn::Sub", argument, 1, 2)
            : List.of(argument, argument.newMap());
    var variables = arguments.size() == 2 ? arguments.get(1) : argument.newMap();
    var result = new StringBuilder();
    var matcher = VARIABLE.matcher(arguments.getFirst().text());
    while (matcher.find()) {
      String name = matcher.group(1).strip();
      Node value;
      if (name.startsWith("!")) {
        value = Node.of(argument.place(), "${" + matcher.group(1).replaceFirst("!", "") + "}");
      } else {
        value = variables.has(name) ? evaluate(variables.get(name)) : reference(name, argument);
      }
      matcher.appendReplacement(
          result, Matcher.quoteReplacement(value.at(argument.place()).text()));
      requireShort(result, argument);
    }
    return Node.of(argument.place(), matcher.appendTail(result).toString());
  }

  private static Node joined(Node list, String delimiter) {
    var result = new StringBuilder();
    String separator = "";
    for (var element : list.list()) {
      requireShort(result.append(separator).append(element.text()), list);
      separator = delimiter;
    }
    return Node.of(list.place(), result.toString());
  }

  private static void requireShort(CharSequence result, Node use) {
    if (result.length() > TEXT_CHARS_MAX) {
      throw use.error("The result has more than " + TEXT_CHARS_MAX + " characters");
    }
  }

  private static Node split(Node text, String delimiterPattern) {
    requireShort(text.text(), text);
    return Node.of(
        text.place(),
        Stream.of(text.text().split(delimiterPattern, -1))
            .map(part -> Node.of(text.place(), part))
            .toList());
  }

  private Node select(List<Node> arguments) {
    long index = evaluate(arguments.getFirst()).number();
    var source = branch(arguments.get(1));
    var elements = (source.isList() ? source : evaluate(source)).list();
    if (index < 0 || index >= elements.size()) {
      throw source.error(
          "Fn::Select has the index %d, but the list has %d values"
              .formatted(index, elements.size()));
    }
    return evaluate(elements.get((int) index));
  }

  private Node findInMap(List<Node> arguments) {
    var found = root.get("Mappings");
    String path = "Mappings";
    for (var argument : arguments.subList(0, 3)) {
      String key = evaluate(argument).text();
      if (!found.has(key)) {
        if (arguments.size() == 4) {
          return evaluate(arguments.get(3).require("DefaultValue"));
        }
        throw argument.error(path + " has no key " + quote(key));
      }
      found = found.get(key);
      path += "." + key;
    }
    return found;
  }

  /** Evaluates the condition that has this name. */
  boolean isTrue(Node use) {
    String name = use.text();
    var known = conditions.get(name);
    if (known == null) {
      if (!root.get("Conditions").has(name)) {
        throw use.error("The template has no condition " + quote(name));
      }
      enter("Condition " + name, use);
      try {
        known = test(root.get("Conditions").get(name));
      } finally {
        evaluating.remove("Condition " + name);
      }
      conditions.put(name, known);
    }
    return known;
  }

  private boolean test(Node original) {
    var condition = branch(original);
    if (!condition.isMap() || condition.fields().size() != 1) {
      return condition.or(condition.newMap()).flag();
    }
    String function = condition.fields().keySet().iterator().next();
    var argument = condition.get(function);
    return switch (function) {
      case "Condition" -> isTrue(argument);
      case "Fn::Not" -> !test(arguments(function, argument, 1, 1).getFirst());
      case "Fn::And" -> arguments(function, argument, 2, 10).stream().allMatch(this::test);
      case "Fn::Or" -> arguments(function, argument, 2, 10).stream().anyMatch(this::test);
      case "Fn::Equals" -> {
        var arguments = arguments(function, argument, 2, 2);
        yield comparable(arguments.getFirst()).equals(comparable(arguments.get(1)));
      }
      default -> evaluate(condition).flag();
    };
  }

  private List<String> comparable(Node argument) {
    var value = evaluate(argument);
    return value.isText() ? List.of(value.text()) : value.list().stream().map(Node::text).toList();
  }
}
