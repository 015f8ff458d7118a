package dev.stator.router.request.dispatch;

import static dev.stator.router.request.dispatch.SampleRunner.PEER;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.model.datajob.DataJob;
import dev.stator.model.stream.SequenceNumber;
import dev.stator.model.stream.Shard;
import dev.stator.model.stream.ShardId;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Requests that together lead the handlers to every member that they read. A handler reads most
 * optional members whether or not they are present, so the samples leave those out.
 */
final class SampleRequests {
  private static final String ARN = "arn:aws:dynamodb:us-east-1:000000000000:table/";

  /** A table with provisioned capacity and both kinds of index. */
  private static final String ORDERS = "'TableName':'Orders'";

  /** A table with on-demand capacity and a global index. */
  private static final String EVENTS = "'TableName':'Events'";

  private static final String UNITS = "{'ReadCapacityUnits':5,'WriteCapacityUnits':5}";
  private static final String MORE_UNITS = "{'ReadCapacityUnits':6,'WriteCapacityUnits':6}";
  private static final String THROUGHPUT =
      "'ProvisionedThroughput':" + UNITS + ",'OnDemandThroughput':{},'WarmThroughput':{}";
  private static final String ATTRIBUTES =
      "'AttributeDefinitions':[{'AttributeName':'p','AttributeType':'S'},"
          + "{'AttributeName':'s','AttributeType':'N'},{'AttributeName':'i','AttributeType':'S'}]";
  private static final String SCHEMA = ATTRIBUTES + "," + keySchema("s");
  private static final String GLOBAL_INDEX = index("global");
  private static final String VECTOR_INDEX =
      "{'IndexName':'similar','VectorAttribute':{'AttributeName':'v'},'Dimensions':1,'DistanceFunction':'COSINE',"
          + "'Projection':{'ProjectionType':'ALL'},'SearchSchema':[{'AttributeName':'i','SearchSchemaElementType':'HASH'}]}";
  private static final String ON_DEMAND_VECTORS =
      SCHEMA + ",'BillingMode':'PAY_PER_REQUEST','VectorIndexes':[" + VECTOR_INDEX + "]";
  private static final String KEY = "{'p':{'S':'a'},'s':{'N':'1'}}";
  private static final String CONDITION = "'ConditionExpression':'attribute_not_exists(absent)'";
  private static final String COMPARISON =
      "{'ComparisonOperator':'NE','AttributeValueList':[{'S':'a'}]}";
  private static final String EXPECTED = "'Expected':{'a':" + COMPARISON + ",'b':{'Exists':false}}";
  private static final String SCALING =
      "{'MinimumUnits':1,'MaximumUnits':9,"
          + "'ScalingPolicyUpdate':{'TargetTrackingScalingPolicyConfiguration':{'TargetValue':50}}}";
  private static final String TARGET =
      "'ServiceNamespace':'dynamodb','ResourceId':'table/Orders',"
          + "'ScalableDimension':'dynamodb:table:ReadCapacityUnits'";

  private final SampleRunner run;
  private final long nowSeconds;

  SampleRequests(SampleRunner run) {
    this.run = run;
    this.nowSeconds = run.router.nowMillis / 1000;
  }

  void runAll() {
    streams(createTables());
    items();
    faults();
    transactions();
    backups();
    exportsAndImports();
    bulkPuts();
    tableSettings();
    scaling();
    replicas();
    globalTables();
    updateTable();
    statorOperations();
  }

  private static String keySchema(String sortKey) {
    return "'KeySchema':[{'AttributeName':'p','KeyType':'HASH'},{'AttributeName':'%s','KeyType':'RANGE'}]"
        .formatted(sortKey);
  }

  private static String index(String name) {
    return "'IndexName':'%s',%s,'Projection':{'ProjectionType':'ALL'}"
        .formatted(name, keySchema("i"));
  }

  private static String text(String response, String member) {
    var found = Pattern.compile("\"" + member + "\":\"([^\"]*)\"").matcher(response);
    assertTrue(found.find(), response);
    return found.group(1);
  }

  /** Returns the ARN of a stream. */
  private String createTables() {
    run.ok(
        "CreateTable",
        "%s,%s,'BillingMode':'PAY_PER_REQUEST','GlobalSecondaryIndexes':[{%s}]"
            .formatted(EVENTS, SCHEMA, GLOBAL_INDEX));
    var created =
        run.ok(
            "CreateTable",
            """
            %s,%s,%s,'GlobalSecondaryIndexes':[{%s,%3$s}],'LocalSecondaryIndexes':[{%s}],
            'StreamSpecification':{'StreamEnabled':true,'StreamViewType':'NEW_AND_OLD_IMAGES'},
            'SSESpecification':{'Enabled':true},'Tags':[{'Key':'k','Value':'v'}]
            """
                .formatted(ORDERS, SCHEMA, THROUGHPUT, GLOBAL_INDEX, index("local")));
    run.ok("CreateTable", "'TableName':'Embeddings'," + ON_DEMAND_VECTORS);
    run.ok(
        "SearchVectors",
        "'TableName':'Embeddings','IndexName':'similar','TopK':1,'SearchVector':[{'N':'1'}],'ProjectionExpression':'p',"
            + "'SearchConditionExpression':'i = :i','ExpressionAttributeValues':{':i':{'S':'a'}}");
    for (var action : List.of("'Delete':{'IndexName':'similar'}", "'Create':" + VECTOR_INDEX)) {
      run.ok(
          "UpdateTable",
          "'TableName':'Embeddings',%s,'VectorIndexUpdates':[{%s}]".formatted(ATTRIBUTES, action));
    }
    run.ok("DescribeTable", ORDERS);
    run.ok("ListTables", "");
    return text(created, "LatestStreamArn");
  }

  private void streams(String arn) {
    var shard = new Shard(new ShardId(0x70000, 1), null, SequenceNumber.of(7), null);
    run.router.cluster.shard(shard);
    var stream = "'StreamArn':'" + arn + "'";
    var shardId = "'ShardId':'" + shard.id() + "'";
    run.ok("ListStreams", "");
    run.ok("DescribeStream", stream + ",'ShardFilter':{'Type':'CHILD_SHARDS'," + shardId + "}");
    var start = stream + "," + shardId + ",'ShardIteratorType':";
    run.ok("GetShardIterator", start + "'AT_TIMESTAMP','Timestamp':" + nowSeconds);
    var iterator =
        run.ok(
            "GetShardIterator",
            start + "'AT_SEQUENCE_NUMBER','SequenceNumber':'" + shard.start().text() + "'");
    run.ok("GetRecords", "'ShardIterator':'" + text(iterator, "ShardIterator") + "'");
  }

  private void items() {
    var keyed = ORDERS + ",'Key':" + KEY;
    for (var condition : List.of(CONDITION, EXPECTED)) {
      run.ok("DeleteItem", keyed + "," + condition);
      run.ok("PutItem", ORDERS + ",'Item':" + KEY + "," + condition);
      run.ok("UpdateItem", keyed + "," + condition);
    }
    run.ok("UpdateItem", keyed + ",'AttributeUpdates':{'c':{'Value':{'S':'a'}}}");
    run.ok("GetItem", keyed + ",'ProjectionExpression':'p'");
    run.ok(
        "BatchGetItem",
        "'RequestItems':{'Orders':{'Keys':[" + KEY + "],'ProjectionExpression':'p'}}");
    run.ok(
        "BatchWriteItem",
        "'RequestItems':{'Orders':[{'DeleteRequest':{'Key':%s}}],'Events':[{'PutRequest':{'Item':%1$s}}]}"
            .formatted(KEY));
    run.fails(
        "ReplaceItem",
        EVENTS + ",'Key':%s,'ExpectedItem':%1$s,'Item':%1$s".formatted(KEY),
        "The conditional request failed");
    run.ok(
        "Query",
        ORDERS
            + ",'ScanIndexForward':false,'KeyConditionExpression':'p = :p','ExpressionAttributeValues':{':p':{'S':'a'}}");
    run.ok(
        "Query",
        "%s,'KeyConditions':{'p':%s},'QueryFilter':{'a':%s},'ExclusiveStartKey':%s"
            .formatted(ORDERS, COMPARISON.replace("NE", "EQ"), COMPARISON, KEY));
    run.ok("Scan", ORDERS + ",'FilterExpression':'attribute_exists(a)'");
    run.ok("Scan", ORDERS + ",'ScanFilter':{'a':" + COMPARISON + "},'ExclusiveStartKey':" + KEY);
  }

  private void transactions() {
    var keyed = ORDERS + ",'Key':" + KEY;
    run.ok(
        "TransactGetItems", "'TransactItems':[{'Get':{" + keyed + ",'ProjectionExpression':'p'}}]");
    for (var action :
        List.of(
            "'Put':{" + ORDERS + ",'Item':" + KEY,
            "'Update':{'UpdateExpression':'REMOVE a'," + keyed,
            "'Delete':{" + keyed,
            "'ConditionCheck':{" + keyed)) {
      run.ok("TransactWriteItems", "'TransactItems':[{" + action + "," + CONDITION + "}}]");
    }
    for (var verb : List.of("SELECT *", "DELETE")) {
      var statement =
          "'Statement':'" + verb + " FROM Orders WHERE p = ? AND s = 1','Parameters':[{'S':'a'}]";
      run.ok("ExecuteStatement", statement);
      run.ok("BatchExecuteStatement", "'Statements':[{" + statement + "}]");
      run.ok("ExecuteTransaction", "'TransactStatements':[{" + statement + "}]");
    }
  }

  private void backups() {
    var backup = "'BackupArn':'" + run.addBackup("Orders") + "'";
    run.addContinuousBackups("Orders");
    run.fails("CreateBackup", "'TableName':'Absent','BackupName':'backup'", "Table not found");
    run.ok("DescribeBackup", backup);
    run.ok("ListBackups", ORDERS + ",'TimeRangeLowerBound':1,'TimeRangeUpperBound':2");
    run.ok("DescribeContinuousBackups", ORDERS);
    run.ok(
        "UpdateContinuousBackups",
        ORDERS + ",'PointInTimeRecoverySpecification':{'PointInTimeRecoveryEnabled':true}");
    restore("RestoreTableFromBackup", backup);
    restore(
        "RestoreTableToPointInTime",
        "'SourceTableName':'Orders','RestoreDateTime':" + (nowSeconds - 60));
    run.fails("DeleteBackup", backup.replace("Orders", "Absent"), "Backup not found");
  }

  private void restore(String operation, String source) {
    run.ok(
        operation,
        """
        %s,'TargetTableName':'%s1','ProvisionedThroughputOverride':%s,
        'GlobalSecondaryIndexOverride':[{%s,%s}],'LocalSecondaryIndexOverride':[{%s}],
        'SSESpecificationOverride':{'Enabled':true},'VectorIndexOverride':[]
        """
            .formatted(source, operation, UNITS, GLOBAL_INDEX, THROUGHPUT, index("local")));
    run.ok(
        operation,
        "%s,'TargetTableName':'%s2','BillingModeOverride':'PAY_PER_REQUEST','OnDemandThroughputOverride':{}"
            .formatted(source, operation));
    run.fails(
        operation,
        "%s,'TargetTableName':'Other','VectorIndexOverride':[%s]".formatted(source, VECTOR_INDEX),
        "does not match a vector index");
  }

  private void exportsAndImports() {
    var table = "'TableArn':'" + ARN + "Orders'";
    var export =
        table
            + ",'S3Bucket':'bucket','FilterSpecification':{'FilterExpression':'#a = :a',"
            + "'ExpressionAttributeNames':{'#a':'a'},'ExpressionAttributeValues':{':a':{'N':'1'}}},";
    var started = run.ok("ExportTableToPointInTime", export + "'ExportTime':" + (nowSeconds - 60));
    run.ok(
        "ExportTableToPointInTime",
        export
            + "'ExportType':'INCREMENTAL_EXPORT','IncrementalExportSpecification':{'ExportFromTime':%d,'ExportToTime':%d}"
                .formatted(nowSeconds - 1800, nowSeconds - 60));
    run.ok("DescribeExport", "'ExportArn':'" + text(started, "ExportArn") + "'");
    run.ok("ListExports", table);
    run.ok(
        "ImportTable",
        """
        'ClientToken':'token','S3BucketSource':{'S3Bucket':'bucket'},'InputFormat':'CSV',
        'InputFormatOptions':{'Csv':{}},'TableCreationParameters':{'TableName':'Imported',%s,
        'ProvisionedThroughput':%s,'OnDemandThroughput':{},'SSESpecification':{'Enabled':true},
        'GlobalSecondaryIndexes':[{%s,%s}],'VectorIndexes':[]}
        """
            .formatted(SCHEMA, UNITS, GLOBAL_INDEX, THROUGHPUT));
    run.ok(
        "ImportTable",
        "'S3BucketSource':{'S3Bucket':'bucket'},'InputFormat':'ION','TableCreationParameters':{'TableName':'Loaded',%s}"
            .formatted(ON_DEMAND_VECTORS));
    run.fails(
        "DescribeImport",
        "'ImportArn':'" + ARN + "Absent/import/01700000000000-0123abcd'",
        "ImportNotFoundException");
    run.ok("ListImports", "");
  }

  private void bulkPuts() {
    var started =
        run.ok(
            "StartBulkPutItems",
            EVENTS
                + ",'InputS3Configuration':{'S3Bucket':'bucket','InputFormat':'ION'},"
                + "'OutputS3Configuration':{'S3Bucket':'bucket','OutputType':['ERROR']}");
    var arn = "'BulkOperationArn':'" + text(started, "BulkOperationArn") + "'";
    run.ok("DescribeBulkOperation", arn);
    run.ok("CancelBulkOperation", arn);
    run.ok("ListBulkOperations", "");
    // The table can get a replica only after the job has ended.
    var router = run.router;
    for (var job : DataJob.active(router.services.properties().image())) {
      if (job.kind() == DataJob.Kind.BULK_PUT) {
        var ended = job.end(job.failure(), router.nowMillis);
        router.properties = router.properties.with(job.property(), ended.encode());
      }
    }
  }

  private void tableSettings() {
    var resource = "'ResourceArn':'" + ARN + "Orders'";
    run.ok("TagResource", resource + ",'Tags':[{'Key':'k','Value':'w'}]");
    run.ok("ListTagsOfResource", resource);
    run.ok("UntagResource", resource + ",'TagKeys':['k']");
    var policy =
        "{'Version':'2012-10-17','Statement':{'Effect':'Deny','Principal':'*','Action':'dynamodb:BulkPutItems','Resource':'*'}}";
    run.ok("PutResourcePolicy", resource + ",'Policy':'" + policy.replace("'", "\\'") + "'");
    run.ok("GetResourcePolicy", resource);
    run.ok("DeleteResourcePolicy", resource);
    run.ok("UpdateContributorInsights", ORDERS + ",'ContributorInsightsAction':'ENABLE'");
    run.ok("DescribeContributorInsights", ORDERS);
    run.ok("ListContributorInsights", ORDERS);
    run.ok(
        "UpdateTimeToLive",
        ORDERS + ",'TimeToLiveSpecification':{'AttributeName':'t','Enabled':true}");
    run.ok("DescribeTimeToLive", ORDERS);
    var kinesis = ORDERS + ",'StreamArn':'arn:aws:kinesis:us-east-1:000000000000:stream/s'";
    run.ok(
        "EnableKinesisStreamingDestination", kinesis + ",'EnableKinesisStreamingConfiguration':{}");
    run.ok("DescribeKinesisStreamingDestination", ORDERS);
    run.fails(
        "UpdateKinesisStreamingDestination",
        kinesis
            + ",'UpdateKinesisStreamingConfiguration':{'ApproximateCreationDateTimePrecision':'MICROSECOND'}",
        "must be ACTIVE");
    run.fails("DisableKinesisStreamingDestination", kinesis, "must be ACTIVE");
  }

  private void scaling() {
    var registered =
        run.ok(
            "AutoScaling.RegisterScalableTarget",
            """
            %s,'MinCapacity':1,'MaxCapacity':9,'SuspendedState':{'DynamicScalingInSuspended':true,
            'DynamicScalingOutSuspended':true,'ScheduledScalingSuspended':true}
            """
                .formatted(TARGET));
    scalingPolicies();
    var action = TARGET + ",'ScheduledActionName':'a'";
    run.ok(
        "AutoScaling.PutScheduledAction",
        action
            + ",'Schedule':'rate(1 day)','StartTime':%d,'EndTime':%d,'ScalableTargetAction':{'MinCapacity':1}"
                .formatted(nowSeconds, nowSeconds + 60));
    for (var what :
        List.of("ScalableTargets", "ScalingActivities", "ScalingPolicies", "ScheduledActions")) {
      run.ok("AutoScaling.Describe" + what, "'ServiceNamespace':'dynamodb'");
    }
    var arn = "'ResourceARN':'" + text(registered, "ScalableTargetARN") + "'";
    run.ok("AutoScaling.TagResource", arn + ",'Tags':{'k':'v'}");
    run.ok("AutoScaling.ListTagsForResource", arn);
    run.ok("AutoScaling.UntagResource", arn + ",'TagKeys':['k']");
    run.ok("AutoScaling.DeleteScheduledAction", action);
    run.ok("AutoScaling.DeleteScalingPolicy", TARGET + ",'PolicyName':'p'");
    run.ok("AutoScaling.DeregisterScalableTarget", TARGET);
  }

  private void scalingPolicies() {
    var put = "AutoScaling.PutScalingPolicy";
    var tracking = "TargetTrackingScalingPolicyConfiguration";
    // The two structures are left open for more members.
    var policy =
        """
        %s,'PolicyName':'p','PolicyType':'TargetTrackingScaling','%s':{'TargetValue':50,
        'PredefinedMetricSpecification':{'PredefinedMetricType':'DynamoDBReadCapacityUtilization'
        """
            .formatted(TARGET, tracking);
    run.ok(put, policy + "}}");
    run.refuses(
        put,
        tracking + ".PredefinedMetricSpecification.ResourceLabel",
        policy + ",'ResourceLabel':'a'}}",
        "A resource label cannot be specified");
    run.refuses(
        put,
        tracking + ".CustomizedMetricSpecification",
        policy + "},'CustomizedMetricSpecification':{}}",
        "supports only the predefined metric type");
    for (var other :
        List.of("StepScalingPolicyConfiguration", "PredictiveScalingPolicyConfiguration")) {
      run.refuses(put, other, policy + "}},'" + other + "':{}", "Only TargetTrackingScaling");
    }
    run.refuses(
        "AutoScaling.GetPredictiveScalingForecast",
        "",
        TARGET + ",'PolicyName':'p','StartTime':1,'EndTime':2",
        "Predictive scaling is not supported");
  }

  private void replicas() {
    for (var action : List.of("Create", "Update")) {
      replica(ORDERS, action, "'ProvisionedThroughputOverride':{'ReadCapacityUnits':7}");
      replica(EVENTS, action, "'OnDemandThroughputOverride':{'MaxReadRequestUnits':7}");
    }
    run.ok("UpdateTable", EVENTS + ",'DisassociationProtectionEnabled':true");
    run.fails(
        "UpdateTable",
        EVENTS
            + ",'ReplicaUpdates':[{'Disassociate':{'RegionName':'us-east-1','DisassociationMode':'WAIT_FOR_REPLICATION'}}]",
        "is protected against disassociation");
    run.ok("UpdateTable", EVENTS + ",'ReplicaUpdates':[{'Delete':{'RegionName':'" + PEER + "'}}]");
    run.refuses(
        "UpdateTable",
        "GlobalTableWitnessUpdates",
        ORDERS + ",'GlobalTableWitnessUpdates':[{'Create':{'RegionName':'" + PEER + "'}}]",
        "witnesses are not supported");
    run.ok("DescribeTableReplicaAutoScaling", ORDERS);
    run.ok(
        "UpdateTableReplicaAutoScaling",
        """
        %s,'ProvisionedWriteCapacityAutoScalingUpdate':%s,
        'GlobalSecondaryIndexUpdates':[{'IndexName':'global','ProvisionedWriteCapacityAutoScalingUpdate':%2$s}],
        'ReplicaUpdates':[{'RegionName':'%s','ReplicaProvisionedReadCapacityAutoScalingUpdate':%2$s,
        'ReplicaGlobalSecondaryIndexUpdates':[{'IndexName':'global','ProvisionedReadCapacityAutoScalingUpdate':%2$s}]}]
        """
            .formatted(ORDERS, SCALING, PEER));
  }

  private void replica(String table, String action, String override) {
    run.ok(
        "UpdateTable",
        "%s,'ReplicaUpdates':[{'%s':{'RegionName':'%s',%s,'GlobalSecondaryIndexes':[{'IndexName':'global',%4$s}]}}]"
            .formatted(table, action, PEER, override));
  }

  private void globalTables() {
    var name = "'GlobalTableName':'Orders'";
    run.fails(
        "CreateGlobalTable",
        name + ",'ReplicationGroup':[{'RegionName':'us-east-1'}]",
        "already exists");
    run.fails(
        "UpdateGlobalTable",
        name
            + ",'ReplicaUpdates':[{'Create':{'RegionName':'us-east-1'},'Delete':{'RegionName':'a'}}]",
        "already has a replica");
    run.ok("DescribeGlobalTable", name);
    run.ok("DescribeGlobalTableSettings", name);
    run.ok("ListGlobalTables", "");
    run.ok(
        "UpdateGlobalTableSettings",
        """
        %s,'GlobalTableProvisionedWriteCapacityAutoScalingSettingsUpdate':%s,
        'GlobalTableGlobalSecondaryIndexSettingsUpdate':[{'IndexName':'global',
          'ProvisionedWriteCapacityAutoScalingSettingsUpdate':%2$s}],
        'ReplicaSettingsUpdate':[{'RegionName':'%s',
          'ReplicaProvisionedReadCapacityAutoScalingSettingsUpdate':%2$s,
          'ReplicaGlobalSecondaryIndexSettingsUpdate':[{'IndexName':'global',
            'ProvisionedReadCapacityAutoScalingSettingsUpdate':%2$s}]}]
        """
            .formatted(name, SCALING, PEER));
  }

  private void updateTable() {
    var table = "'TableName':'Imported'";
    var indexes = "'GlobalSecondaryIndexUpdates':[{'%s':{%s}}]";
    var throughput = THROUGHPUT.replace(UNITS, MORE_UNITS);
    for (var change :
        List.of(
            throughput,
            indexes.formatted(
                "Update",
                "'IndexName':'global','OnDemandThroughput':{},'ProvisionedThroughput':"
                    + MORE_UNITS),
            indexes.formatted(
                "Update", "'IndexName':'global','WarmThroughput':{'ReadUnitsPerSecond':20000}"),
            indexes.formatted("Delete", "'IndexName':'global'"),
            "'StreamSpecification':{'StreamEnabled':true,'StreamViewType':'KEYS_ONLY'}",
            "'SSESpecification':{'Enabled':true}",
            "'DeletionProtectionEnabled':false,'VectorIndexUpdates':[]",
            ATTRIBUTES + "," + indexes.formatted("Create", index("added") + "," + THROUGHPUT))) {
      run.ok("UpdateTable", table + "," + change);
    }
    run.ok("DeleteTable", "'TableName':'RestoreTableFromBackup1'");
  }

  private void statorOperations() {
    run.okAsAdmin(
        "ExplainAccess", "'UserName':'admin','Operation':'ListTables','SecureTransport':true");
    run.okAsAdmin("ExplainAccess", "'RoleName':'sample','Operation':'ListTables'");
    run.convertToReplica("Orders");
    run.ok("CompareReplicas", ORDERS);
    var certificate = text(run.ok("CreateRegionKey", ""), "Certificate");
    run.fails(
        "AddRegion",
        "'RegionName':'%s','ClusterId':'other','Certificate':'%s','Addresses':['peer.invalid:1']"
            .formatted(PEER, certificate),
        "are the same cluster");
    run.fails(
        "ExportIdentities", "'RegionName':'" + PEER + "','Exclude':['user/a']", "is not paired");
    run.fails("ImportIdentities", "'RegionName':'" + PEER + "','Export':'AA=='", "is not paired");
    run.ok("RemoveRegion", "'RegionName':'" + PEER + "'");
  }

  private void faults() {
    run.fails(
        "PutFault",
        "'Kind':'latency','TableName':'Orders','Operations':['Scan'],'Probability':0.5,'Seed':1,"
            + "'DelayMillis':1,'DurationMillis':1,'AccessKeyId':'a','Count':1",
        "need a lab");
    run.fails(
        "ClearFaults",
        "'Id':'a','Kind':'latency','AccessKeyId':'a','TableName':'Orders'",
        "need a lab");
    run.fails("DeleteExpiredItems", "'TableName':'Orders'", "--strict");
  }
}
