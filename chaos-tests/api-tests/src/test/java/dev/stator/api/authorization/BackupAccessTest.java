package dev.stator.api.authorization;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.testing.Await;
import dev.stator.testing.Slow;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Backups, restores, imports and Kinesis destinations must not reveal items to a caller who may not
 * read them.
 */
@Slow
@ExtendWith(SecureServer.Resolver.class)
class BackupAccessTest {
  private static final String ALLOW_ALL = User.allow("*", "*");

  private final SecureServer server;
  private final User user;

  BackupAccessTest(SecureServer server) {
    this.server = server;
    this.user = server.newUser();
  }

  @Test
  void aDenyInTheTablesPolicyStopsEveryWayToCopyIt() {
    String table = server.newTable();
    String arn = SecureServer.arn(table);
    user.setPolicy(ALLOW_ALL);
    String policy =
        User.policy(
            "{'Effect':'Deny','Principal':{'AWS':'%s'},'Action':'dynamodb:*','Resource':'%s'}"
                .formatted(user.arn(), arn));
    server
        .admin()
        .dynamo(
            "PutResourcePolicy",
            "{'ResourceArn':'%s','Policy':'%s'}".formatted(arn, policy.replace("'", "\\'")))
        .ok();

    assertDenied("CreateBackup", "'TableName':'" + table + "','BackupName':'copy'");
    assertDenied("ExportTableToPointInTime", "'TableArn':'" + arn + "','S3Bucket':'exports'");
    String restore = "'TargetTableName':'Copy','UseLatestRestorableTime':true,";
    assertDenied("RestoreTableToPointInTime", restore + "'SourceTableName':'" + table + "'");
    assertDenied("RestoreTableToPointInTime", restore + "'SourceTableArn':'" + arn + "'");
  }

  @Test
  void theDeletionOfATableEndsNoDeny() {
    String table = server.newTable();
    String arn = SecureServer.arn(table);
    String stream = server.streamArn(table);
    String read = "{'ShardIterator':'" + server.iterator(stream) + "'}";
    var admin = server.admin();
    for (String resource : List.of(arn, stream)) {
      admin
          .dynamo(
              "TagResource",
              "{'ResourceArn':'" + resource + "','Tags':[{'Key':'class','Value':'secret'}]}")
          .ok();
    }
    var other = server.newUser();
    other.setPolicy(ALLOW_ALL);
    for (String resource : List.of(arn, stream)) {
      String policy =
          User.policy(
              "{'Effect':'Deny','Principal':{'AWS':'%s'},'Action':'dynamodb:*','Resource':'%s'}"
                  .formatted(other.arn(), resource));
      admin
          .dynamo(
              "PutResourcePolicy",
              "{'ResourceArn':'%s','Policy':'%s'}".formatted(resource, policy.replace("'", "\\'")))
          .ok();
    }
    user.setPolicy(
        ALLOW_ALL,
        "{'Effect':'Deny','Action':'*','Resource':'*','Condition':{'StringEquals':{'aws:ResourceTag/class':'secret'}}}");
    String backup = deleteWithRecovery(table);

    String restore =
        "{'TargetTableName':'%s','UseLatestRestorableTime':true,'SourceTableName':'%s'}"
            .formatted(server.newTableName(), table);
    for (var denied : List.of(user, other)) {
      denied.caller().call(Caller.STREAMS + "GetRecords", read).denied("dynamodb:GetRecords");
      denied
          .caller()
          .dynamo("RestoreTableToPointInTime", restore)
          .denied("dynamodb:RestoreTableToPointInTime");
    }
    assertDenied("RestoreTableFromBackup", "'TargetTableName':'Copy','BackupArn':'" + backup + "'");

    admin.call(Caller.STREAMS + "GetRecords", read).ok();
    admin.dynamo("RestoreTableToPointInTime", restore).ok();
  }

  /** Returns the ARN of the backup that the deletion creates. */
  private String deleteWithRecovery(String table) {
    var admin = server.admin();
    String name = "{'TableName':'" + table + "'";
    admin
        .dynamo(
            "UpdateContinuousBackups",
            name + ",'PointInTimeRecoverySpecification':{'PointInTimeRecoveryEnabled':true}}")
        .ok();
    Await.until(
        "the table can be restored",
        () ->
            admin
                .dynamo("DescribeContinuousBackups", name + "}")
                .body()
                .contains("LatestRestorable"));
    admin.dynamo("DeleteTable", name + "}").ok();
    String list = name + ",'BackupType':'SYSTEM'}";
    Await.until(
        "the backup exists", () -> admin.dynamo("ListBackups", list).body().contains("AVAILABLE"));
    return admin.dynamo("ListBackups", list).text("/BackupSummaries/0/BackupArn");
  }

  @Test
  void aKinesisDestinationNeedsPermissionForItsStream() {
    String stream = "arn:aws:kinesis:us-east-1:000000000000:stream/";
    String request = "{'TableName':'" + server.newTable() + "','StreamArn':'" + stream + "%s'}";
    user.setPolicy(User.allow("dynamodb:*", "*"), User.allow("kinesis:Put*", stream + "mine"));

    user.caller()
        .dynamo("EnableKinesisStreamingDestination", request.formatted("other"))
        .denied("kinesis:PutRecords");
    user.caller().dynamo("EnableKinesisStreamingDestination", request.formatted("mine")).ok();
  }

  @Test
  void aRestoreNeedsPermissionForTheBackupAndForTheItemsOfTheNewTable() {
    String source = SecureServer.arn("Absent");
    String request =
        "'TargetTableName':'Copy','BackupArn':'" + source + "/backup/01700000000000-0123abcd'";

    user.setPolicy(ALLOW_ALL, deny("dynamodb:*", source + "/backup/*"));
    assertDenied("RestoreTableFromBackup", request);

    user.setPolicy(ALLOW_ALL, deny("dynamodb:Scan", SecureServer.arn("Copy")));
    user.caller().dynamo("RestoreTableFromBackup", "{" + request + "}").denied("dynamodb:Scan");
  }

  @Test
  void anImportNeedsPermissionForItsObjectsAndReportsNoValues() throws IOException {
    var bucket =
        Files.createDirectories(
            server.stator().securityDirectory().resolveSibling("object-store/buckets/incoming"));
    Files.writeString(
        bucket.resolve("rows.json"),
        """
        {"Item": {"p": {"S": "a"}, "card": {"N": "confidential"}}}
        {"Item": {"p": {"S": "b"}, "card": {"B": "confidential!"}}}
        {"Item": {"card": {"S": "confidential"}}}
        """);
    String request =
        """
        {'InputFormat':'DYNAMODB_JSON','S3BucketSource':{'S3Bucket':'incoming'},
        'TableCreationParameters':{'TableName':'%s','BillingMode':'PAY_PER_REQUEST',
        'AttributeDefinitions':[{'AttributeName':'p','AttributeType':'S'}],'KeySchema':[{'AttributeName':'p','KeyType':'HASH'}]}}
        """
            .formatted(server.newTableName());

    user.setPolicy(ALLOW_ALL, deny("s3:GetObject", "arn:aws:s3:::incoming/rows.json"));
    user.caller().dynamo("ImportTable", request).denied("s3:GetObject");

    String arn =
        server.admin().dynamo("ImportTable", request).text("/ImportTableDescription/ImportArn");
    Await.until("the import has ended", () -> !describeImport(arn).body().contains("IN_PROGRESS"));
    var ended = describeImport(arn);
    assertEquals("3", ended.text("/ImportTableDescription/ErrorCount"));
    assertTrue(
        ended.body().contains("rows.json, line 2: A binary value is not valid base64"),
        ended.body());
    assertTrue(ended.body().contains("Missing the key p"), ended.body());
    assertFalse(ended.body().contains("confidential"), ended.body());
  }

  private Response describeImport(String arn) {
    return server.admin().dynamo("DescribeImport", "{'ImportArn':'" + arn + "'}");
  }

  private void assertDenied(String operation, String members) {
    user.caller().dynamo(operation, "{" + members + "}").denied("dynamodb:" + operation);
  }

  private static String deny(String action, String resource) {
    return "{'Effect':'Deny','Action':'%s','Resource':'%s'}".formatted(action, resource);
  }
}
