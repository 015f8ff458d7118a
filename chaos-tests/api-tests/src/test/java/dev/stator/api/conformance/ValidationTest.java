package dev.stator.api.conformance;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.api.harness.Conformance;
import dev.stator.api.harness.RawClient;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Members that fail to satisfy a constraint of the API model. Quotes are single here for
 * legibility; in messages, {@code ~} stands for "failed to satisfy constraint: Member must" and
 * {@code ^} for "satisfy regular expression pattern: [a-zA-Z0-9_.-]+".
 */
@Conformance
class ValidationTest {
  private final RawClient raw;

  ValidationTest(RawClient raw) {
    this.raw = raw;
  }

  private static String full(String message) {
    return message
        .replace("~", "failed to satisfy constraint: Member must")
        .replace("^", "satisfy regular expression pattern: [a-zA-Z0-9_.-]+");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "GetItem|{}|2 validation errors detected: Value null at 'tableName' ~ not be null; Value null at 'key' ~ not be null",
        "GetItem|{'TableName':'abc;','ReturnConsumedCapacity':'hi','AttributesToGet':[]}|3 validation errors detected: Value 'hi' at 'returnConsumedCapacity' ~ satisfy enum value set: [INDEXES, TOTAL, NONE]; Value '[]' at 'attributesToGet' ~ have length greater than or equal to 1; Value null at 'key' ~ not be null",
        "PutItem|{'Item':{}}|1 validation error detected: Value null at 'tableName' ~ not be null",
        "PutItem|{'TableName':'','Item':{},'ReturnValues':'x'}|1 validation error detected: Value at 'TableName' ~ have length greater than or equal to 1",
        "UpdateItem|{'TableName':'abc','ConditionalOperator':'XOR'}|2 validation errors detected: Value 'XOR' at 'conditionalOperator' ~ satisfy enum value set: [OR, AND]; Value null at 'key' ~ not be null",
        "UpdateItem|{'TableName':'','ReturnConsumedCapacity':'x'}|3 validation errors detected: Value 'x' at 'returnConsumedCapacity' ~ satisfy enum value set: [INDEXES, TOTAL, NONE]; Value '' at 'tableName' ~ have length greater than or equal to 1; Value null at 'key' ~ not be null",
        "PutItem|{'TableName':'bad table!@#','Item':{'pk':{'S':'a'}}}|1 validation error detected: Value 'bad table!@#' at 'tableName' ~ ^",
        "PutItem|{'TableName':'a;'}|1 validation error detected: Value null at 'item' ~ not be null",
        "DeleteItem|{'TableName':'abc','Key':{},'ReturnValues':'x','ReturnConsumedCapacity':'x'}|2 validation errors detected: Value 'x' at 'returnConsumedCapacity' ~ satisfy enum value set: [INDEXES, TOTAL, NONE]; Failed to satisfy constraint: Member must satisfy enum value set: [ALL_OLD, UPDATED_OLD, ALL_NEW, UPDATE_NEW, NONE]",
        "UpdateItem|{'TableName':'abc','Key':{},'AttributeUpdates':{'a':{'Action':'x'}}}|1 validation error detected: Value 'x' at 'attributeUpdates.a.member.action' ~ satisfy enum value set: [ADD, PUT, DELETE]",
        "Scan|{'TableName':'abc;','Segment':-1,'TotalSegments':-1,'Limit':-1,'ConditionalOperator':'AN'}|3 validation errors detected: Value at 'Limit' ~ have value greater than or equal to 1; Value at 'Segment' ~ have value greater than or equal to 0; Value at 'TotalSegments' ~ have value greater than or equal to 1",
        "Query|{'TableName':'abc','Limit':0}|1 validation error detected: Value at 'Limit' ~ have value greater than or equal to 1",
        "BatchGetItem|{'ReturnConsumedCapacity':'x'}|1 validation error detected: Value 'x' at 'returnConsumedCapacity' ~ satisfy enum value set: [INDEXES, TOTAL, NONE]",
        "BatchGetItem|{}|The requestItems parameter is required for BatchGetItem",
        "BatchGetItem|{'RequestItems':{'abc':null}}|The list of keys in RequestItems for BatchGetItem is required: abc has empty list",
        "BatchGetItem|{'RequestItems':{'abc':{'Keys':[null]}}}|The list of keys in RequestItems for BatchGetItem may not contain null or empty values: abc has one or more empty keys",
        "BatchGetItem|{'RequestItems':{'abc':{}},'ReturnConsumedCapacity':'x'}|2 validation errors detected: Value null at 'requestItems.abc.member.keys' ~ not be null; Value 'x' at 'returnConsumedCapacity' ~ satisfy enum value set: [INDEXES, TOTAL, NONE]",
        "BatchWriteItem|{'RequestItems':{'abc':null}}|The batch write request list for a table cannot be null or empty: abc",
        "BatchWriteItem|{'RequestItems':{'abc':[null]}}|The batch write request list for a table cannot be null or empty",
        "Scan|{'TableName':'abc','ScanFilter':{'a':{'AttributeValueList':[null],'ComparisonOperator':'EQ'}}}|The supplied Item contains a null AttributeValue",
        "GetItem|{'TableName':'abc','Key':{'a':{'S':'a'}},'ProjectionExpression':'#u','ExpressionAttributeNames':{'#u':'','x':'y'}}|ExpressionAttributeNames contains invalid value: Empty attribute name for key #u",
        "DeleteItem|{'TableName':'abc','Key':{'a':{'S':'a'}},'ConditionExpression':'#n=#n','ExpressionAttributeNames':{'#n':null}}|ExpressionAttributeNames contains invalid value: Empty attribute name for key #n",
        "BatchGetItem|{'RequestItems':{'abc':{'Keys':[]}}}|1 validation error detected: Value at 'RequestItems.abc.member.Keys' ~ have length greater than or equal to 1",
        "ListTables|{'Limit':101}|1 validation error detected: Value '101' at 'limit' ~ have value less than or equal to 100",
        "ListTables|{'ExclusiveStartTableName':''}|2 validation errors detected: Value '' at 'exclusiveStartTableName' ~ ^; Value '' at 'exclusiveStartTableName' ~ have length greater than or equal to 3",
        "DescribeTable|{}|The parameter 'TableName' is required but was not present in the request",
        "DeleteTable|{}|The parameter 'TableName' is required but was not present in the request",
        "DescribeTable|{'TableName':''}|2 validation errors detected: Value '' at 'tableName' ~ have length greater than or equal to 3; Value '' at 'tableName' ~ ^",
        "CreateTable|{'TableName':'ab','AttributeDefinitions':[],'KeySchema':[{'AttributeName':'a','KeyType':'HASH'}]}|1 validation error detected: Value 'ab' at 'tableName' ~ have length greater than or equal to 3",
        "CreateTable|{'TableName':'abc;'}|3 validation errors detected: Value null at 'attributeDefinitions' ~ not be null; Value 'abc;' at 'tableName' ~ ^; Value null at 'keySchema' ~ not be null",
        "CreateTable|{'TableName':'abc','AttributeDefinitions':[],'KeySchema':[{'AttributeName':'a','KeyType':'HASH'}],'LocalSecondaryIndexes':[],'GlobalSecondaryIndexes':[{}]}|3 validation errors detected: Value null at 'globalSecondaryIndexes.1.member.indexName' ~ not be null; Value null at 'globalSecondaryIndexes.1.member.keySchema' ~ not be null; Value null at 'globalSecondaryIndexes.1.member.projection' ~ not be null",
        "CreateTable|{'TableName':'abc','AttributeDefinitions':[],'ProvisionedThroughput':{}}|3 validation errors detected: Value null at 'provisionedThroughput.writeCapacityUnits' ~ not be null; Value null at 'provisionedThroughput.readCapacityUnits' ~ not be null; Value null at 'keySchema' ~ not be null",
        "CreateTable|{'TableName':'abc','AttributeDefinitions':[],'KeySchema':[{'AttributeName':'a','KeyType':'x'}]}|1 validation error detected: Value 'x' at 'keySchema.1.member.keyType' ~ satisfy enum value set: [HASH, RANGE]",
        "CreateTable|{'TableName':'abc','AttributeDefinitions':[],'KeySchema':[{'AttributeName':'a','KeyType':'HASH'}],'StreamSpecification':{'StreamEnabled':true,'StreamViewType':'x'}}|1 validation error detected: Value 'x' at 'streamSpecification.streamViewType' ~ satisfy enum value set: [OLD_IMAGE, KEYS_ONLY, NEW_AND_OLD_IMAGES, NEW_IMAGE]",
      })
  void whatFailsIsTold(String operation, String json, String message) {
    raw.call(operation, json.replace('\'', '"')).invalid(full(message));
  }

  @Test
  void aNameHas255Characters() {
    var name = "a".repeat(256);
    raw.call("PutItem", "{\"TableName\":\"" + name + "\",\"Item\":{\"pk\":{\"S\":\"a\"}}}")
        .invalid(
            full(
                "1 validation error detected: Value '"
                    + name
                    + "' at 'tableName' ~ have length less than or equal to 255"));
    raw.call(
            "PutItem",
            "{\"TableName\":\"" + name.substring(1) + "\",\"Item\":{\"pk\":{\"S\":\"a\"}}}")
        .refused("ResourceNotFoundException", "Requested resource not found");
  }

  @Test
  void aBatchHas25Writes() {
    var requests = "{\"PutRequest\":{\"Item\":{\"pk\":{\"S\":\"a\"}}}},".repeat(26);
    var message =
        raw.call(
                "BatchWriteItem",
                "{\"RequestItems\":{\"abc\":["
                    + requests.substring(0, requests.length() - 1)
                    + "]}}")
            .message();
    assertTrue(
        message.matches(
            "1 validation error detected: Value '\\{abc=\\[.+\\.{3}' at 'requestItems' failed to satisfy constraint: Map"
                + " value must satisfy constraint: \\[Member must have length less than or equal to 25, Member must"
                + " have length greater than or equal to 1]"),
        message);
  }

  @Test
  void tenErrorsAreTold() {
    var message =
        raw.call(
                "CreateTable",
                "{\"TableName\":\"abc\",\"AttributeDefinitions\":["
                    + "{},".repeat(11)
                    + "{}],\"KeySchema\":[]}")
            .message();
    assertTrue(message.startsWith("10 validation errors detected: "), message);
  }
}
