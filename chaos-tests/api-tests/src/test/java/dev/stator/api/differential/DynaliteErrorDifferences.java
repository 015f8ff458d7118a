package dev.stator.api.differential;

import static dev.stator.api.differential.KnownDifference.because;

import java.util.List;

/**
 * Invalid requests for which dynalite's response differs from Stator's. The conformance and golden
 * expression tests specify Stator's errors.
 */
final class DynaliteErrorDifferences {
  private static final String PREFIXES =
      "1 validation error detected: |ExpressionAttributeValues contains invalid value: | for key :\\w+|One or more parameter values (were invalid:|are not valid.) |Invalid KeyConditionExpression: ";
  private static final String UPDATE_FAILURE =
      "attribute that does not exist in the item|has an incorrect data type|is invalid for update";
  private static final String CONSTRAINT = "ailed to satisfy constraint";

  static final List<KnownDifference> WORDING =
      List.of(
          because("dynalite has other prefixes for the same message").equalWithout(PREFIXES),
          wording("a missing tagged table", ": Resource?Arn: .* not found"),
          wording(
              "the order of undefined key attributes",
              "(?<=not defined in AttributeDefinitions. Keys: ).*]"),
          because("dynalite has another message for a start key in another partition")
              .messages("starting key does not match the range key", "cannot be restarted"),
          because("dynalite has another message for an index key computed with the wrong type")
              .messages(
                  "update the secondary index key to unsupported type",
                  "Type mismatch for Index Key"),
          wording(
              "the order of unused placeholders",
              "(?<=unused in expressions: keys: )\\{[^}]*,[^}]*}"),
          wording("the caller", "user/test|dynalite"),
          wording("the options of UpdateTable", "(?<=GlobalSecondaryIndexUpdates).* is required"),
          wording("the legacy parameters in use", ", ConditionalOperator"),
          wording("the absent expressions", "(?<=when using expressions): .* null"),
          wording("the valid types", "valid types: \\S+|(?<=operator: ADD, operand type: ).*"),
          wording("a key condition's operator", "(?<=used in KeyConditionExpression): \\S+"),
          wording("the duplicates in a set", "(?<=Input collection ).*duplicates\\.?"),
          wording("the segment number", ": Segment: .* TotalSegments: \\d+"),
          wording("an empty number", "(?<=numeric value): (?= )"),
          wording("the member that violates a constraint", "Value .*?(?=failed to satisfy)"),
          because("dynalite's parser has its own messages, and resolves names as it parses")
              .messages("Syntax error; token", "Invalid \\w+Expression: "),
          because("dynalite has other messages for malformed JSON values")
              .messages("^SerializationException", ""),
          because("dynalite has other messages for the length of a table name")
              .messages("(?i)'tableName'|TableName must be", "(?i)'tableName'|TableName must be"),
          because("dynalite has other messages for unknown enum values")
              .messages(
                  "enum value set|Invalid comparison operator",
                  "enum value set|comparisonOperator"),
          because("dynalite reports missing RequestItems as a constraint")
              .messages("requestItems parameter is required", "'requestItems' f" + CONSTRAINT),
          because("dynalite has no message for a table that already exists")
              .messages("Table already exists", "^ResourceInUseException: $"),
          because("dynalite does not know size in an update")
              .messages("not allowed in an update expression", "Invalid function name"),
          because("dynalite allows two key conditions at most")
              .messages(
                  "number of query conditions|not an indexable operation", "length 1 or 2 only"),
          because("dynalite answers a malformed ARN with AccessDenied")
              .outcomes("ARNs must start with", "^AccessDenied"));

  static final List<KnownDifference> MISSING_CHECKS =
      List.of(
          unchecked("Select", "ALL_PROJECTED_ATTRIBUTES can be used only|when choosing to get"),
          unchecked("ConditionalOperator", "ConditionalOperator can(not| only) be used"),
          unchecked("ReturnValues", "ReturnValues can only be ALL_OLD or NONE").in("DeleteItem"),
          unchecked("for empty keys", "key attribute cannot contain an empty")
              .in("Query")
              .request("'[SB]':''"),
          unchecked("an index's throughput", "ProvisionedThroughput is not specified for index")
              .in("CreateTable"),
          unchecked("for unused attribute definitions", "Some AttributeDefinitions are not used")
              .in("CreateTable")
              .request("SecondaryIndexes'"),
          unchecked("the enum of an index's KeyType", "SecondaryIndexes.*keyType' f" + CONSTRAINT)
              .in("CreateTable"),
          unchecked(
                  "that the fallback of if_not_exists exists",
                  "attribute that does not exist in the item")
              .request("if_not_exists\\([^,]*, [^:]"),
          unchecked("the operands in Expected", "Supplied AttributeValue|set +may not be empty")
              .request("'Expected'.*'AttributeValueList'"),
          unchecked("Action", "member.action' f" + CONSTRAINT).in("UpdateItem"),
          unchecked("for a start key at the end of the range", "does not match the range key")
              .in("Query")
              .when(Difference::hasEmptyPage),
          unchecked("for empty attribute names", "Empty attribute name"),
          unchecked("what an index projects", "index (ofB|byN) does not project"),
          unchecked(
              "the operand types of comparisons",
              "function: ([<>]=?|BETWEEN), operand type: (BOOL|NULL|L|M|.S)"),
          unchecked(
              "for repeated operands", "must be distinct .* operator: (BETWEEN|IN|if_not_exists)"),
          unchecked("operand types in Expected", "ComparisonOperator \\w+ is not valid for")
              .request("'Expected'"),
          unchecked("paths into keys in a condition", "Key attributes must be scalars")
              .request("'ConditionExpression'"),
          unchecked(
                  "the range of computed numbers", "Number (over|under)flow|38 significant digits")
              .in("UpdateItem")
              .request("ADD| [+-] "),
          unchecked("for empty index keys", "secondary index key.*empty").request("'[SB]':''"),
          unchecked("for mixed parameter styles across tables", "Can not use both")
              .in("BatchGetItem"),
          unchecked(
                  "ConsistentRead of a Scan",
                  "Consistent reads are not supported|converted to Boolean")
              .in("Scan"),
          unchecked(
                  "TotalSegments",
                  "TotalSegments parameter is required|(?i)'(total)?segments?' f" + CONSTRAINT)
              .in("Scan"),
          unchecked(
                  "for a start key in a Query for one whole key", "exclusive start key is invalid")
              .in("Query")
              .request("'ExclusiveStartKey'"));

  /** Requests with two faults, of which each server reports a different one. */
  static final List<KnownDifference> PRECEDENCE =
      List.of(
          because("dynalite looks for an expression before it checks placeholders")
              .messages(
                  "ExpressionAttribute(Names|Values) (contains invalid|must not be empty)",
                  "can only be specified when using expressions"),
          because("dynalite parses an update before its condition")
              .messages("Invalid ConditionExpression", "Invalid UpdateExpression"),
          because("dynalite compares the types of legacy operands before it validates them")
              .messages("Supplied AttributeValue|IN is not valid for", "must be of same type"),
          because("dynalite checks Select before it parses expressions")
              .messages("Invalid \\w+Expression: ", "'select' f" + CONSTRAINT),
          because("dynalite parses a read's expressions in another order")
              .messages("Invalid (Filter|Projection)Expression", "Invalid KeyConditionExpression"),
          because("dynalite checks a key condition's attributes before its operators")
              .messages(
                  "not an indexable operation",
                  "Query key condition not supported|missed key schema element"),
          because("dynalite evaluates an update's operands in another order")
              .messages(UPDATE_FAILURE, UPDATE_FAILURE));

  private DynaliteErrorDifferences() {}

  /** The errors are equal except for their prefixes and the part that matches the pattern. */
  private static KnownDifference wording(String subject, String part) {
    return because("dynalite describes " + subject + " differently")
        .messages("", "")
        .equalWithout(PREFIXES + "|" + part);
  }

  /** Stator rejects the request. dynalite continues, and succeeds or fails at a later check. */
  private static KnownDifference unchecked(String subject, String statorError) {
    return because("dynalite does not check " + subject).outcomes(statorError, "");
  }
}
