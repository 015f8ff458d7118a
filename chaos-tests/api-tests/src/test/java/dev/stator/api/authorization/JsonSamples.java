package dev.stator.api.authorization;

import dev.stator.testing.Await;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;

/** A request for each operation of the JSON APIs, in an order in which all of them succeed. */
final class JsonSamples {
  private static final String TABLE = "'TableName':'$TABLE'";
  private static final String KEY = "{'p':{'S':'a'},'s':{'N':'1'}}";
  private static final String SELECT =
      "{'Statement':'SELECT * FROM $TABLE WHERE p = ? AND s = 1','Parameters':[{'S':'a'}]}";
  private static final String RESOURCE = "'ResourceArn':'$ARN'";
  private static final String NAMESPACE = "'ServiceNamespace':'dynamodb'";
  private static final String TARGET =
      NAMESPACE
          + ",'ResourceId':'table/$TABLE','ScalableDimension':'dynamodb:table:ReadCapacityUnits'";

  private final SecureServer server;
  private final String table;
  private final List<SampleRequest> samples = new ArrayList<>();

  private JsonSamples(SecureServer server) {
    this.server = server;
    this.table = server.newTableName();
  }

  static List<SampleRequest> all(SecureServer server) {
    var json = new JsonSamples(server);
    json.addTableCreation();
    json.addItems();
    json.addStreams();
    json.addScaling();
    json.addImports();
    json.addBulkPuts();
    json.addBackups();
    json.addRestores();
    json.addTableSettings();
    json.addExports();
    json.addRegions();
    json.addFaults();
    json.addGlobalTables();
    json.add(
        "Stator.ExplainAccess",
        "stator:ExplainAccess",
        () -> "{'UserName':'admin','Operation':'ListTables'}");
    json.dynamoWhenActive("DeleteTable", TABLE);
    return json.samples;
  }

  private void addTableCreation() {
    dynamo(
        "CreateTable",
        TABLE
            + """
            ,'AttributeDefinitions':[{'AttributeName':'p','AttributeType':'S'},{'AttributeName':'s','AttributeType':'N'}],
            'KeySchema':[{'AttributeName':'p','KeyType':'HASH'},{'AttributeName':'s','KeyType':'RANGE'}],
            'ProvisionedThroughput':{'ReadCapacityUnits':100,'WriteCapacityUnits':100},
            'StreamSpecification':{'StreamEnabled':true,'StreamViewType':'KEYS_ONLY'}\
            """);
    dynamoWhenActive("DescribeTable", TABLE);
    dynamo("ListTables", "");
    dynamo("DescribeEndpoints", "");
    dynamo("DescribeLimits", "");
  }

  private void addImports() {
    dynamo(
        "ImportTable",
        """
        'InputFormat':'CSV','S3BucketSource':{'S3Bucket':'absent'},'TableCreationParameters':{'TableName':'$TABLE-import',
        'AttributeDefinitions':[{'AttributeName':'p','AttributeType':'S'}],'KeySchema':[{'AttributeName':'p','KeyType':'HASH'}],
        'BillingMode':'PAY_PER_REQUEST'}\
        """);
    dynamo("ListImports", "");
    add(
        "DynamoDB_20120810.DescribeImport",
        "dynamodb:DescribeImport",
        () -> {
          var imports = server.admin().call("DynamoDB_20120810.ListImports", "{}");
          return "{'ImportArn':'" + imports.text("/ImportSummaryList/0/ImportArn") + "'}";
        });
  }

  private void addBulkPuts() {
    dynamo(
        "StartBulkPutItems",
        "StartBulkOperation",
        TABLE
            + ",'InputS3Configuration':{'S3Bucket':'absent','InputFormat':'ION'},"
            + "'OutputS3Configuration':{'S3Bucket':'absent','OutputType':['ERROR']}");
    dynamo("ListBulkOperations", "");
    for (var operation : List.of("DescribeBulkOperation", "CancelBulkOperation")) {
      dynamo(
          operation,
          "'BulkOperationArn':'arn:aws:dynamodb:us-east-1:000000000000:bulk-operation/01700000000000-0123abcd'");
      expectFromLast("ResourceNotFoundException");
    }
  }

  private void addItems() {
    dynamo("PutItem", TABLE + ",'Item':" + KEY);
    for (var operation : List.of("GetItem", "UpdateItem", "DeleteItem")) {
      dynamo(operation, TABLE + ",'Key':" + KEY);
    }
    dynamo(
        "Query",
        TABLE + ",'KeyConditionExpression':'p = :p','ExpressionAttributeValues':{':p':{'S':'a'}}");
    dynamo("Scan", TABLE);
    dynamoFailing(
        "SearchVectors",
        TABLE + ",'IndexName':'absent','TopK':1,'SearchVector':[{'N':'1'}]",
        "ValidationException");
    dynamo("BatchGetItem", "'RequestItems':{'$TABLE':{'Keys':[" + KEY + "]}}");
    dynamo("BatchWriteItem", "'RequestItems':{'$TABLE':[{'PutRequest':{'Item':" + KEY + "}}]}");
    dynamo(
        "TransactGetItems",
        "GetItem",
        "'TransactItems':[{'Get':{" + TABLE + ",'Key':" + KEY + "}}]");
    dynamo(
        "TransactWriteItems",
        "PutItem",
        "'TransactItems':[{'Put':{" + TABLE + ",'Item':" + KEY + "}}]");
    dynamo("ExecuteStatement", "PartiQLSelect", "'Statement':'SELECT * FROM $TABLE'");
    dynamo("BatchExecuteStatement", "PartiQLSelect", "'Statements':[" + SELECT + "]");
    dynamo("ExecuteTransaction", "PartiQLSelect", "'TransactStatements':[" + SELECT + "]");
  }

  private void addStreams() {
    streams("ListStreams", () -> "{}");
    streams("DescribeStream", () -> "{'StreamArn':'" + server.streamArn(table) + "'}");
    streams("GetShardIterator", () -> server.iteratorRequest(server.streamArn(table)));
    streams(
        "GetRecords", () -> "{'ShardIterator':'" + server.iterator(server.streamArn(table)) + "'}");
  }

  private void addScaling() {
    scaling("RegisterScalableTarget", () -> TARGET + ",'MinCapacity':100,'MaxCapacity':200");
    scaling(
        "PutScalingPolicy",
        () ->
            TARGET
                + ",'PolicyName':'p','PolicyType':'TargetTrackingScaling','TargetTrackingScalingPolicyConfiguration':"
                + "{'TargetValue':50,'PredefinedMetricSpecification':{'PredefinedMetricType':'DynamoDBReadCapacityUtilization'}}");
    for (var what :
        List.of("ScalableTargets", "ScalingActivities", "ScalingPolicies", "ScheduledActions")) {
      scaling("Describe" + what, () -> NAMESPACE);
    }
    scaling(
        "PutScheduledAction",
        () ->
            TARGET
                + ",'ScheduledActionName':'a','Schedule':'at(2199-01-01T00:00:00)','ScalableTargetAction':{'MinCapacity':1}");
    scaling("DeleteScheduledAction", () -> TARGET + ",'ScheduledActionName':'a'");
    scaling(
        "GetPredictiveScalingForecast",
        () -> TARGET + ",'PolicyName':'p','StartTime':1,'EndTime':2");
    expectFromLast("ValidationException");
    scaling("TagResource", () -> targetArn() + ",'Tags':{'k':'v'}");
    scaling("ListTagsForResource", this::targetArn);
    scaling("UntagResource", () -> targetArn() + ",'TagKeys':['k']");
    scaling("DeleteScalingPolicy", () -> TARGET + ",'PolicyName':'p'");
    scaling("DeregisterScalableTarget", () -> TARGET);
  }

  /** The table has no continuous backups, so two requests fail after they are authorized. */
  private void addExports() {
    dynamoFailing(
        "ExportTableToPointInTime",
        "'TableArn':'$ARN','S3Bucket':'exports'",
        "PointInTimeRecoveryUnavailableException");
    dynamoFailing(
        "DescribeExport",
        "'ExportArn':'$ARN/export/01234567890123-a1b2c3d4'",
        "ExportNotFoundException");
    dynamo("ListExports", "");
  }

  /** The table is regional, which only an authorized caller learns. */
  private void addGlobalTables() {
    String name = "'GlobalTableName':'$TABLE'";
    String absent = "GlobalTableNotFoundException";
    dynamo("ListGlobalTables", "");
    dynamoFailing("CreateGlobalTable", name + ",'ReplicationGroup':[]", "ValidationException");
    dynamoFailing("DescribeGlobalTable", name, absent);
    dynamoFailing("DescribeGlobalTableSettings", name, absent);
    dynamoFailing(
        "UpdateGlobalTable", name + ",'ReplicaUpdates':[{'Delete':{'RegionName':'a'}}]", absent);
    dynamoFailing(
        "UpdateGlobalTableSettings", name + ",'GlobalTableBillingMode':'PAY_PER_REQUEST'", absent);
    dynamoFailing("DescribeTableReplicaAutoScaling", TABLE, "ResourceNotFoundException");
    dynamoFailing(
        "UpdateTableReplicaAutoScaling",
        TABLE + ",'ReplicaUpdates':[{'RegionName':'a'}]",
        "ResourceNotFoundException");
  }

  private void dynamoFailing(String operation, String members, String error) {
    dynamo(operation, members);
    expectFromLast(error);
  }

  private void expectFromLast(String error) {
    var sample = samples.removeLast();
    samples.add(new SampleRequest(sample.operation(), sample.action(), error, sample.send()));
  }

  private void addTableSettings() {
    dynamo("TagResource", RESOURCE + ",'Tags':[{'Key':'k','Value':'v'}]");
    dynamo("ListTagsOfResource", RESOURCE);
    dynamo("UntagResource", RESOURCE + ",'TagKeys':['k']");
    var policy =
        User.policy(
            "{'Effect':'Allow','Principal':{'AWS':'000000000000'},'Action':'dynamodb:Scan','Resource':'$ARN'}");
    dynamoWhenActive(
        "PutResourcePolicy", RESOURCE + ",'Policy':'" + policy.replace("'", "\\'") + "'");
    dynamo("GetResourcePolicy", RESOURCE);
    dynamo("DeleteResourcePolicy", RESOURCE);
    dynamo("UpdateContributorInsights", TABLE + ",'ContributorInsightsAction':'ENABLE'");
    dynamo("DescribeContributorInsights", TABLE);
    dynamo("ListContributorInsights", "");
    String kinesis = TABLE + ",'StreamArn':'arn:aws:kinesis:us-east-1:000000000000:stream/s'";
    dynamoFailing("UpdateKinesisStreamingDestination", kinesis, "ValidationException");
    dynamoFailing("DisableKinesisStreamingDestination", kinesis, "ValidationException");
    dynamo("EnableKinesisStreamingDestination", kinesis);
    dynamo("DescribeKinesisStreamingDestination", TABLE);
    dynamo("DescribeContinuousBackups", TABLE);
    dynamo(
        "UpdateContinuousBackups",
        TABLE + ",'PointInTimeRecoverySpecification':{'PointInTimeRecoveryEnabled':false}");
    dynamo(
        "UpdateTimeToLive",
        TABLE + ",'TimeToLiveSpecification':{'AttributeName':'t','Enabled':true}");
    dynamo("DescribeTimeToLive", TABLE);
    dynamoWhenActive("UpdateTable", TABLE + ",'DeletionProtectionEnabled':false");
  }

  private void addBackups() {
    dynamoWhenActive("CreateBackup", TABLE + ",'BackupName':'sample'");
    dynamo("ListBackups", "");
    for (var operation : List.of("DescribeBackup", "DeleteBackup")) {
      add(Caller.DYNAMODB + operation, "dynamodb:" + operation, this::availableBackup);
    }
  }

  private String availableBackup() {
    Supplier<Response> list =
        () -> server.admin().call(Caller.DYNAMODB + "ListBackups", "{'TableName':'" + table + "'}");
    Await.until("the backup is available", () -> list.get().body().contains("AVAILABLE"));
    return "{'BackupArn':'" + list.get().text("/BackupSummaries/0/BackupArn") + "'}";
  }

  /** The sources do not exist, which only an authorized caller learns. */
  private void addRestores() {
    var source = SecureServer.arn(table + "-absent");
    restore(
        "RestoreTableFromBackup",
        "'BackupArn':'" + source + "/backup/01700000000000-0123abcd'",
        "BackupNotFoundException");
    restore(
        "RestoreTableToPointInTime",
        "'SourceTableName':'" + table + "-absent','UseLatestRestorableTime':true",
        "TableNotFoundException");
  }

  private void restore(String operation, String source, String expected) {
    var target = Caller.DYNAMODB + operation;
    var body = "{'TargetTableName':'" + table + "-restored'," + source + "}";
    samples.add(
        new SampleRequest(
            target, "dynamodb:" + operation, expected, caller -> caller.call(target, body)));
  }

  private String targetArn() {
    var request = "{" + NAMESPACE + ",'ResourceIds':['table/" + table + "']}";
    var targets = server.admin().call(Caller.SCALING + "DescribeScalableTargets", request);
    return "'ResourceARN':'" + targets.text("/ScalableTargets/0/ScalableTargetARN") + "'";
  }

  private void dynamo(String operation, String members) {
    dynamo(operation, operation, members);
  }

  private void dynamo(String operation, String action, String members) {
    add(Caller.DYNAMODB + operation, "dynamodb:" + action, () -> "{" + members + "}");
  }

  private void dynamoWhenActive(String operation, String members) {
    add(
        Caller.DYNAMODB + operation,
        "dynamodb:" + operation,
        () -> {
          server.awaitActive(table);
          return "{" + members + "}";
        });
  }

  private void streams(String operation, Supplier<String> body) {
    add(Caller.STREAMS + operation, "dynamodb:" + operation, body);
  }

  private void scaling(String operation, Supplier<String> members) {
    add(
        Caller.SCALING + operation,
        "application-autoscaling:" + operation,
        () -> "{" + members.get() + "}");
  }

  /** The server has no lab, which the administrator is told after the permission check. */
  private void addFaults() {
    for (String target :
        List.of(
            "Stator.PutFault",
            "Stator.ListFaults",
            "Stator.ClearFaults",
            "Stator.DeleteExpiredItems",
            "Stator.ResetNamespace")) {
      String body = target.equals("Stator.PutFault") ? "{'Kind':'throttle'}" : "{}";
      samples.add(
          new SampleRequest(
              target, "stator:UseLab", "ValidationException", caller -> caller.call(target, body)));
    }
    add("Stator.EndDelays", "stator:UseLab", () -> "{}");
  }

  /** The certificate is invalid, so that the server does not connect to a peer. */
  private void addRegions() {
    String manage = "stator:ManageRegions";
    add("Stator.ListRegions", "stator:ViewStatus", () -> "{}");
    add("Stator.CreateRegionKey", manage, () -> "{}");
    add("Stator.RemoveRegion", manage, () -> "{'RegionName':'eu-west-1'}");
    for (String operation : List.of("ExportIdentities", "ImportIdentities")) {
      String body =
          "{'RegionName':'unpaired'" + (operation.startsWith("Import") ? ",'Export':'AA=='}" : "}");
      samples.add(
          new SampleRequest(
              "Stator." + operation,
              "stator:" + operation,
              "ValidationException",
              caller -> caller.call("Stator." + operation, body)));
    }
    add("Stator.ListComparableTables", "stator:VerifyRegions", () -> "{}");
    samples.add(
        new SampleRequest(
            "Stator.CompareReplicas",
            "stator:VerifyRegions",
            "ResourceNotFoundException",
            caller -> caller.call("Stator.CompareReplicas", "{'TableName':'Regional'}")));
    String peer =
        "{'RegionName':'eu-west-1','ClusterId':'c','Certificate':'AA==','Addresses':['a.invalid:1']}";
    samples.add(
        new SampleRequest(
            "Stator.AddRegion",
            manage,
            "ValidationException",
            caller -> caller.call("Stator.AddRegion", peer)));
  }

  private void add(String target, String action, Supplier<String> body) {
    Function<Caller, Response> send =
        caller ->
            caller.call(
                target,
                body.get().replace("$TABLE", table).replace("$ARN", SecureServer.arn(table)));
    samples.add(new SampleRequest(target, action, "OK", send));
  }
}
