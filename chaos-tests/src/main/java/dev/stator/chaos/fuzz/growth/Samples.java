package dev.stator.chaos.fuzz.growth;

import dev.stator.chaos.fuzz.growth.Request.Variable;
import dev.stator.router.request.validation.Shape;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/**
 * Valid values for the members that do not grow, so that a request reaches its handler.
 *
 * @param table the table that the operation uses
 */
record Samples(String table) {
  static final String TABLE_ARN = "arn:aws:dynamodb:us-east-1:000000000000:table/";

  private static final Pattern PLACEHOLDER = Pattern.compile("[:#][a-z][0-9]*\\b");
  private static final int PLACEHOLDER_SEARCH_CHARS = 8_192;

  /** Optional members without which most operations fail early. */
  private static final Set<String> USUAL =
      Set.of(
          "AttributeValueList",
          "ComparisonOperator",
          "DelayMillis",
          "KeyConditionExpression",
          "MaxCapacity",
          "MinCapacity",
          "PolicyType",
          "PredefinedMetricSpecification",
          "ProjectionType",
          "RequestItems",
          "ResourceArn",
          "ScalableTargetAction",
          "Schedule",
          "SourceTableName",
          "TableName",
          "TagKeys",
          "TargetTrackingScalingPolicyConfiguration",
          "UpdateExpression",
          "UseLatestRestorableTime",
          "UserName");

  private static final Set<String> LEGACY =
      Set.of(
          "AttributeUpdates",
          "AttributesToGet",
          "ConditionalOperator",
          "Expected",
          "KeyConditions",
          "QueryFilter",
          "ScanFilter");

  /** Returns a member's value as JSON. Values with different indexes differ where they can. */
  String value(String name, Shape shape, int index) {
    return switch (shape) {
      case Shape.Text text -> Json.quote(text(name, text, index));
      case Shape.Numeric number ->
          name.equals("TargetValue")
              ? "50"
              : Long.toString(Math.max(1, Objects.requireNonNullElse(number.range().min(), 1L)));
      case Shape.Flag _ -> "true";
      case Shape.Blob _ -> Json.quote("AAAA");
      case Shape.AttributeValue _ ->
          Json.of(name.equals("SearchVector") ? "{'N':'%s'}" : "{'S':'a%s'}", index);
      case Shape.Item _ -> Json.of("{'p':{'S':'a'},'s':{'N':'%s'}}", index + 1);
      case Shape.Sequence list -> "[" + value(name, list.element(), index) + "]";
      case Shape.Dictionary map ->
          "{" + Json.member(key(name), value(name, map.value(), index)) + "}";
      case Shape.Structure structure -> object(structure, usualMembers(structure, index));
    };
  }

  /** Returns the key of a map's entry. */
  String key(String member) {
    return switch (member) {
      case "RequestItems" -> table;
      case "ExpressionAttributeNames" -> "#a";
      case "ExpressionAttributeValues" -> ":v";
      case "KeyConditions" -> "p";
      default -> "a";
    };
  }

  String text(String name, Shape.Text shape, int index) {
    var values = shape.values();
    return switch (name) {
      case "TableName", "GlobalTableName", "SourceTableName" -> table;
      case "TargetTableName" -> "Restored";
      case "ResourceArn", "TableArn", "SourceTableArn" -> TABLE_ARN + table;
      case "ExportArn" -> TABLE_ARN + table + "/export/01700000000000-0123abcd";
      case "ImportArn" -> TABLE_ARN + table + "/import/01700000000000-0123abcd";
      case "BackupArn", "ExclusiveStartBackupArn" -> Variable.BACKUP.marker();
      case "StreamArn", "ExclusiveStartStreamArn" -> Variable.STREAM.marker();
      case "ShardId", "ExclusiveStartShardId" -> Variable.SHARD.marker();
      case "ShardIterator" -> Variable.ITERATOR.marker();
      case "ShardIteratorType" -> "LATEST";
      case "AttributeName" -> index == 0 ? "p" : "p" + index;
      case "AttributeType" -> "S";
      case "KeyType" -> "HASH";
      case "BillingMode" -> "PAY_PER_REQUEST";
      case "ComparisonOperator" -> "EQ";
      case "ProjectionType" -> "ALL";
      case "IndexName" -> "index" + index;
      case "KeyConditionExpression" -> "p = :k";
      case "ConditionExpression" -> "attribute_not_exists(absent)";
      case "UpdateExpression" -> "REMOVE absent";
      case "Statement" -> "SELECT * FROM Items WHERE p = 'a' AND s = " + index;
      case "ServiceNamespace" -> "dynamodb";
      case "ResourceId" -> "table/" + table;
      case "ScalableDimension" -> "dynamodb:table:ReadCapacityUnits";
      case "PolicyType" -> "TargetTrackingScaling";
      case "PredefinedMetricType" -> "DynamoDBReadCapacityUtilization";
      case "Schedule" -> "rate(1 day)";
      case "Kind" -> "latency";
      case "Operation" -> "ListTables";
      case "UserName" -> "sample";
      case "RegionName" -> "eu-west-" + (index + 1);
      default -> values == null ? "sample" + index : values.getFirst();
    };
  }

  /** Returns a structure that is valid apart from the given value of one member. */
  String objectWith(Shape.Structure structure, String name, String json) {
    var members =
        isUnion(structure) ? new LinkedHashMap<String, String>() : usualMembers(structure, 0);
    if (LEGACY.contains(name)) {
      if (members.remove("KeyConditionExpression") != null) {
        add(structure, members, "KeyConditions", 0);
      }
      members.remove("UpdateExpression");
    }
    if (name.startsWith("ExpressionAttribute")) {
      usePlaceholder(structure, members, name.endsWith("Names"));
    }
    if (name.equals("Parameters")) {
      members.put("Statement", Json.quote("UPDATE Items SET a = ? WHERE p = 'kept' AND s = 1"));
    }
    if (name.equals("AttributeValueList")) {
      members.put("ComparisonOperator", Json.quote("IN"));
    }
    if (name.equals("NonKeyAttributes")) {
      members.put("ProjectionType", Json.quote("INCLUDE"));
    }
    members.put(name, json);
    return object(structure, members);
  }

  private static void usePlaceholder(
      Shape.Structure structure, Map<String, String> members, boolean isName) {
    if (members.remove("KeyConditionExpression") != null) {
      members.put("KeyConditionExpression", Json.quote(isName ? "#a = :k" : "p = :v"));
      return;
    }
    for (var name : List.of("ConditionExpression", "FilterExpression")) {
      if (structure.member(name) != null) {
        members.put(name, Json.quote(isName ? "attribute_not_exists(#a)" : "a <> :v"));
        return;
      }
    }
    members.put("ProjectionExpression", Json.quote("#a"));
  }

  private Map<String, String> usualMembers(Shape.Structure structure, int index) {
    var members = new LinkedHashMap<String, String>();
    for (var member : structure.members()) {
      var name = member.name();
      if (member.required()
          || USUAL.contains(name)
          || structure.name().equals("Tag")
          || (name.equals("BillingMode") && structure.member("KeySchema") != null)
          || (name.equals("Tags") && structure.member("ResourceArn") != null)
          || (members.isEmpty() && isUnion(structure))) {
        // Each index has the same key attribute.
        add(structure, members, name, name.equals("KeySchema") ? 0 : index);
      }
    }
    return members;
  }

  private void add(Shape.Structure structure, Map<String, String> members, String name, int index) {
    members.put(name, value(name, Objects.requireNonNull(structure.member(name)).shape(), index));
  }

  /** Whether a request must have exactly one of the members, as in an action of a transaction. */
  private static boolean isUnion(Shape.Structure structure) {
    return structure.members().stream().allMatch(each -> each.shape() instanceof Shape.Structure);
  }

  private static String object(Shape.Structure structure, Map<String, String> members) {
    if (structure.member("ExpressionAttributeNames") != null) {
      definePlaceholders(members);
    }
    return Json.object(members);
  }

  /** Defines the placeholders in the expressions, unless the members already have definitions. */
  private static void definePlaceholders(Map<String, String> members) {
    var names = new LinkedHashMap<String, String>();
    var values = new LinkedHashMap<String, String>();
    members.entrySet().stream()
        .filter(member -> member.getKey().endsWith("Expression"))
        .map(Map.Entry::getValue)
        .filter(text -> text.length() <= PLACEHOLDER_SEARCH_CHARS)
        .flatMap(text -> PLACEHOLDER.matcher(text).results().map(MatchResult::group))
        .forEach(found -> (found.startsWith("#") ? names : values).put(found, definition(found)));
    if (!names.isEmpty()) {
      members.putIfAbsent("ExpressionAttributeNames", Json.object(names));
    }
    if (!values.isEmpty()) {
      members.putIfAbsent("ExpressionAttributeValues", Json.object(values));
    }
  }

  private static String definition(String placeholder) {
    return switch (placeholder) {
      case ":n" -> Json.of("{'N':'1'}");
      case ":l" -> Json.of("{'L':[{'N':'1'}]}");
      case String name when name.startsWith("#") -> Json.quote(name.substring(1));
      default -> Json.of("{'S':'a'}");
    };
  }
}
