package dev.stator.api.aging;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.JsonNode;
import dev.stator.model.cluster.JobSpec;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Creates and uses one of everything, and deletes it on the next day, after the schedules have
 * backed it up. Each day uses new names, so that whatever is kept by name accumulates.
 */
record ScriptedDay(AgingCluster cluster, int number, int recoveryDays, Destinations destinations) {
  static final Pattern TABLE_NAME = Pattern.compile("(Day|Global|Imported|Restored)\\d");
  static final String KEY =
      "`KeySchema`:[{`AttributeName`:`k`,`KeyType`:`HASH`}],`BillingMode`:`PAY_PER_REQUEST`,"
          + "`AttributeDefinitions`:[{`AttributeName`:`k`,`AttributeType`:`S`}]";
  static final String STREAM =
      "`StreamSpecification`:{`StreamEnabled`:true,`StreamViewType`:`NEW_AND_OLD_IMAGES`}";

  /** The throughput causes a pre-split. */
  private static final String TABLE =
      """
      {`TableName`:`%s`,`ProvisionedThroughput`:{`ReadCapacityUnits`:100,`WriteCapacityUnits`:2000},
       `KeySchema`:[{`AttributeName`:`k`,`KeyType`:`HASH`},{`AttributeName`:`s`,`KeyType`:`RANGE`}],
       `AttributeDefinitions`:[{`AttributeName`:`k`,`AttributeType`:`S`},{`AttributeName`:`s`,`AttributeType`:`S`},
         {`AttributeName`:`g`,`AttributeType`:`S`}],
       `GlobalSecondaryIndexes`:[{`IndexName`:`global`,`KeySchema`:[{`AttributeName`:`g`,`KeyType`:`HASH`}],
         `Projection`:{`ProjectionType`:`ALL`},`ProvisionedThroughput`:{`ReadCapacityUnits`:100,`WriteCapacityUnits`:100}}],
       `LocalSecondaryIndexes`:[{`IndexName`:`local`,`Projection`:{`ProjectionType`:`ALL`},
         `KeySchema`:[{`AttributeName`:`k`,`KeyType`:`HASH`},{`AttributeName`:`g`,`KeyType`:`RANGE`}]}],
       `Tags`:[{`Key`:`team`,`Value`:`a`}],%s}
      """;

  private static final String VECTOR_INDEX =
      """
      `VectorIndexes`:[{`IndexName`:`near`,`VectorAttribute`:{`AttributeName`:`e`},`Dimensions`:1,
        `DistanceFunction`:`EUCLIDEAN`,`Projection`:{`ProjectionType`:`ALL`}}]
      """;

  String table() {
    return "Day" + number;
  }

  private String arn() {
    return "arn:aws:dynamodb:us-east-1:000000000000:table/" + table();
  }

  private String policy() {
    return """
    {\\`Version\\`:\\`2012-10-17\\`,\\`Statement\\`:[{\\`Effect\\`:\\`Allow\\`,\\`Action\\`:\\`dynamodb:GetItem\\`,\
    \\`Principal\\`:{\\`AWS\\`:\\`arn:aws:iam::000000000000:root\\`},\\`Resource\\`:\\`%s\\`}]}\
    """
        .formatted(arn());
  }

  private String imported() {
    return "Imported" + number;
  }

  private String restored() {
    return "Restored" + number;
  }

  private GlobalTable global() {
    return new GlobalTable(cluster, "Global" + number);
  }

  private DailyIdentities identities() {
    return new DailyIdentities(cluster.east, table());
  }

  private String customerKey() {
    return "key" + number;
  }

  void run() throws IOException {
    cluster.call("CreateTable", TABLE, table(), STREAM);
    cluster.call("CreateTable", "{`TableName`:`%s`,%s}", global().name(), KEY);
    cluster.awaitActive(table());
    cluster.awaitActive(global().name());
    enableFeatures();
    sendRequests();
    identities().createAndUse(table());
    global().addReplica();
    global().exchangeItems("item");
    changeKeys();
    runDataJobs();
    changeLeader();
  }

  static void enableTtlAndPitr(AgingCluster cluster, String table, int recoveryDays) {
    cluster.call(
        "UpdateTimeToLive",
        "{`TableName`:`%s`,`TimeToLiveSpecification`:{`Enabled`:true,`AttributeName`:`expiry`}}",
        table);
    cluster.awaitActive(table);
    cluster.call(
        "UpdateContinuousBackups",
        "{`TableName`:`%s`,`PointInTimeRecoverySpecification`:{`PointInTimeRecoveryEnabled`:true,`RecoveryPeriodInDays`:%d}}",
        table,
        recoveryDays);
  }

  private void enableFeatures() {
    enableTtlAndPitr(cluster, table(), recoveryDays);
    cluster.call("PutResourcePolicy", "{`ResourceArn`:`%s`,`Policy`:`%s`}", arn(), policy());
    cluster.call(
        "UpdateContributorInsights",
        "{`TableName`:`%s`,`ContributorInsightsAction`:`ENABLE`}",
        table());
    cluster.east.callAutoScaling(
        "RegisterScalableTarget",
        """
        {`ServiceNamespace`:`dynamodb`,`ResourceId`:`table/%s`,`MinCapacity`:100,`MaxCapacity`:200,
         `ScalableDimension`:`dynamodb:table:ReadCapacityUnits`}
        """
            .formatted(table()));
    cluster.east.callAutoScaling(
        "PutScalingPolicy",
        """
        {`ServiceNamespace`:`dynamodb`,`ResourceId`:`table/%s`,`PolicyName`:`reads`,`PolicyType`:`TargetTrackingScaling`,
         `ScalableDimension`:`dynamodb:table:ReadCapacityUnits`,`TargetTrackingScalingPolicyConfiguration`:
           {`TargetValue`:70,`PredefinedMetricSpecification`:{`PredefinedMetricType`:`DynamoDBReadCapacityUtilization`}}}
        """
            .formatted(table()));
    String cache =
        "{`ResourceArn`:`%s`,`Tags`:[{`Key`:`stator:cache`,`Value`:`true`}]}".formatted(arn());
    cluster.east.attempt("TagResource", cache).require("TagResource");
    destinations.attach(cluster, table());
  }

  private void sendRequests() {
    long expiry = cluster.clock.instant().plus(Duration.ofHours(1)).getEpochSecond();
    String put =
        "{`TableName`:`%s`,`Item`:{`k`:{`S`:`%s`},`s`:{`S`:`s`},`g`:{`S`:`g`},`expiry`:{`N`:`%d`}}}";
    cluster.call("PutItem", put, table(), "a", expiry);
    cluster.call(
        "TransactWriteItems",
        "{`ClientRequestToken`:`%s`,`TransactItems`:[{`Put`:%s},{`Put`:%s}]}",
        table(),
        put.formatted(table(), "b", expiry),
        put.formatted(table(), "c", expiry));
    cluster.call("GetItem", "{`TableName`:`%s`,`Key`:{`k`:{`S`:`a`},`s`:{`S`:`s`}}}", table());
    cluster.call("ExecuteStatement", "{`Statement`:`SELECT * FROM %s WHERE k = 'a'`}", table());
    for (String index : List.of("global", "local")) {
      cluster.await(
          "the " + index + " index has the items",
          () ->
              cluster
                      .call("Scan", "{`TableName`:`%s`,`IndexName`:`%s`}", table(), index)
                      .get("Count")
                      .asInt()
                  == 3);
    }
  }

  /** The rotations continue beside the rest of the day. */
  private void changeKeys() throws IOException {
    var file = cluster.data.resolveSibling(customerKey());
    Files.writeString(file, Base64.getEncoder().encodeToString(SecureRandom.getSeed(32)));
    cluster.runKeys("add", customerKey(), "--file=" + file);
    cluster.runKeys("rotate", "--table=" + AgingRun.TABLE, "--no-wait");
    cluster.runKeys("rotate", "--cluster-key", "--no-wait");
  }

  /** The jobs run at the same time. */
  private void runDataJobs() throws IOException {
    cluster.store.put("files", "import/items.json", item("`k`:{`S`:`a`},`e`:{`L`:[{`N`:`1`}]}"));
    cluster.store.put("files", "bulk/items.json", item("`k`:{`S`:`bulk`},`s`:{`S`:`s`}"));
    var backup = cluster.call("CreateBackup", "{`TableName`:`%s`,`BackupName`:`manual`}", table());
    var imports =
        cluster.call(
            "ImportTable",
            """
            {`S3BucketSource`:{`S3Bucket`:`files`,`S3KeyPrefix`:`import/`},`InputFormat`:`DYNAMODB_JSON`,
             `TableCreationParameters`:{`TableName`:`%s`,
               `SSESpecification`:{`Enabled`:true,`SSEType`:`KMS`,`KMSMasterKeyId`:`%s`},%s,%s}}
            """,
            imported(),
            customerKey(),
            KEY,
            VECTOR_INDEX);
    var bulkPut =
        cluster.call(
            "StartBulkPutItems",
            """
            {`TableName`:`%s`,`OutputS3Configuration`:{`S3Bucket`:`files`,`S3KeyPrefix`:`reports`,`OutputType`:[`ERROR`]},
             `InputS3Configuration`:{`S3Bucket`:`files`,`S3KeyPrefix`:`bulk/`,`InputFormat`:`DYNAMODB_JSON`}}
            """,
            table());
    awaitJob("Backup", backup, "AVAILABLE");
    String backupArn = backup.findPath("BackupArn").asText();
    cluster.call(
        "RestoreTableFromBackup",
        "{`TargetTableName`:`%s`,`BackupArn`:`%s`,`BillingModeOverride`:`PAY_PER_REQUEST`,`GlobalSecondaryIndexOverride`:[]}",
        restored(),
        backupArn);
    cluster.await(
        table() + " can be restored",
        () ->
            cluster
                .call("DescribeContinuousBackups", "{`TableName`:`%s`}", table())
                .toString()
                .contains("LatestRestorableDateTime"));
    var export =
        cluster.call("ExportTableToPointInTime", "{`TableArn`:`%s`,`S3Bucket`:`files`}", arn());
    awaitJob("Import", imports, "COMPLETED");
    awaitJob("BulkOperation", bulkPut, "COMPLETED");
    awaitJob("Export", export, "COMPLETED");
    cluster.awaitActive(restored());
    cluster.awaitActive(imported());
    String search = "{`TableName`:`%s`,`IndexName`:`near`,`TopK`:1,`SearchVector`:[{`N`:`1`}]}";
    cluster.await(
        "the vector index has the item",
        () -> cluster.call("SearchVectors", search, imported()).path("SearchResults").size() == 1);
    callWhenUnused("DeleteBackup", "{`BackupArn`:`%s`}".formatted(backupArn));
    deleteTable(restored());
    deleteTable(imported());
  }

  private static byte[] item(String attributes) {
    return ("{`Item`:{" + attributes + "}}\n").replace('`', '"').getBytes(StandardCharsets.UTF_8);
  }

  private void awaitJob(String kind, JsonNode started, String status) {
    String request = "{`%sArn`:%s}".formatted(kind, started.findPath(kind + "Arn"));
    cluster.await(
        "the " + kind + " has ended",
        () ->
            !cluster
                .call("Describe" + kind, "%s", request)
                .findPath(kind + "Status")
                .asText()
                .matches("CREATING|IN_PROGRESS|PENDING|STARTING"));
    var ended = cluster.call("Describe" + kind, "%s", request);
    assertEquals(status, ended.findPath(kind + "Status").asText(), ended::toString);
  }

  /** The balancer's jobs and elections can make a transfer fail. */
  private void changeLeader() {
    cluster.await(
        "the first partition has another leader",
        () -> {
          var snapshot = cluster.admin.snapshot();
          var partition = snapshot.image().partitions().firstEntry().getValue();
          String leader = snapshot.servingLeader(partition.partitionId());
          if (leader == null) {
            return false;
          }
          var replicas = partition.replicas();
          String next = replicas.get((replicas.indexOf(leader) + 1) % replicas.size());
          return cluster.tryJob(new JobSpec.Transfer(partition.partitionId(), next));
        });
  }

  /** The control plane has one member, which steps down and is elected again. */
  void endTerms() {
    double term = controlPlaneTerm();
    cluster.clock.pause();
    cluster.await("the control plane has a new term", () -> controlPlaneTerm() > term);
  }

  private double controlPlaneTerm() {
    return AgingCluster.total(cluster.series(), "stator_control_plane_raft_term");
  }

  /** Deletes what {@link #run} has left. Policies and destinations go with their table. */
  void delete() {
    cluster.await("the changes are delivered", () -> destinations.haveChangesOf(table()));
    cluster.run("trigger", "remove", "t" + number);
    identities().delete();
    cluster.runKeys("remove", customerKey());
    deleteTable(table());
    global().removeReplica();
    deleteTable(global().name());
  }

  private void deleteTable(String table) {
    callWhenUnused("DeleteTable", "{`TableName`:`%s`}".formatted(table));
  }

  private void callWhenUnused(String operation, String request) {
    cluster.await(
        operation + " is accepted",
        () -> {
          var reply = cluster.east.attempt(operation, request);
          return reply.errorCode().endsWith("NotFoundException") // after a retry
              || (!reply.errorCode().endsWith("InUseException") && reply.require(operation).ok());
        });
  }
}
