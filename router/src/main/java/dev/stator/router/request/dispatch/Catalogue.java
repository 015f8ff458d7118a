package dev.stator.router.request.dispatch;

import dev.stator.router.request.operation.AccessRule;
import dev.stator.router.request.operation.AccessRule.OnPlans;
import dev.stator.router.request.operation.AuthorizedHandler;
import dev.stator.router.request.operation.OperationHandler;
import dev.stator.router.request.operation.batch.BatchGetItem;
import dev.stator.router.request.operation.batch.BatchWriteItem;
import dev.stator.router.request.operation.bulkput.BulkPutAccess;
import dev.stator.router.request.operation.bulkput.CancelBulkOperation;
import dev.stator.router.request.operation.bulkput.DescribeBulkOperation;
import dev.stator.router.request.operation.bulkput.ListBulkOperations;
import dev.stator.router.request.operation.bulkput.StartBulkPutItems;
import dev.stator.router.request.operation.explain.ExplainAccess;
import dev.stator.router.request.operation.export.DescribeExport;
import dev.stator.router.request.operation.export.ExportTableToPointInTime;
import dev.stator.router.request.operation.export.ListExports;
import dev.stator.router.request.operation.fault.FaultOperations;
import dev.stator.router.request.operation.global.CreateGlobalTable;
import dev.stator.router.request.operation.global.DescribeGlobalTable;
import dev.stator.router.request.operation.global.DescribeGlobalTableSettings;
import dev.stator.router.request.operation.global.DescribeTableReplicaAutoScaling;
import dev.stator.router.request.operation.global.GlobalTableAccess;
import dev.stator.router.request.operation.global.ListGlobalTables;
import dev.stator.router.request.operation.global.UpdateGlobalTable;
import dev.stator.router.request.operation.global.UpdateGlobalTableSettings;
import dev.stator.router.request.operation.global.UpdateTableReplicaAutoScaling;
import dev.stator.router.request.operation.insights.DescribeContributorInsights;
import dev.stator.router.request.operation.insights.ListContributorInsights;
import dev.stator.router.request.operation.insights.UpdateContributorInsights;
import dev.stator.router.request.operation.item.DeleteItem;
import dev.stator.router.request.operation.item.GetItem;
import dev.stator.router.request.operation.item.PutItem;
import dev.stator.router.request.operation.item.ReplaceItem;
import dev.stator.router.request.operation.item.UpdateItem;
import dev.stator.router.request.operation.kinesis.DescribeKinesisStreamingDestination;
import dev.stator.router.request.operation.kinesis.DisableKinesisStreamingDestination;
import dev.stator.router.request.operation.kinesis.EnableKinesisStreamingDestination;
import dev.stator.router.request.operation.kinesis.UpdateKinesisStreamingDestination;
import dev.stator.router.request.operation.partiql.BatchExecuteStatement;
import dev.stator.router.request.operation.partiql.ExecuteStatement;
import dev.stator.router.request.operation.partiql.ExecuteTransaction;
import dev.stator.router.request.operation.pitr.DescribeContinuousBackups;
import dev.stator.router.request.operation.pitr.UpdateContinuousBackups;
import dev.stator.router.request.operation.policy.DeleteResourcePolicy;
import dev.stator.router.request.operation.policy.GetResourcePolicy;
import dev.stator.router.request.operation.policy.PutResourcePolicy;
import dev.stator.router.request.operation.query.Query;
import dev.stator.router.request.operation.query.Scan;
import dev.stator.router.request.operation.region.RegionOperations;
import dev.stator.router.request.operation.restore.RestoreAccess;
import dev.stator.router.request.operation.restore.RestoreTableFromBackup;
import dev.stator.router.request.operation.restore.RestoreTableToPointInTime;
import dev.stator.router.request.operation.scaling.AutoScalingCatalogue;
import dev.stator.router.request.operation.stream.DescribeStream;
import dev.stator.router.request.operation.stream.GetRecords;
import dev.stator.router.request.operation.stream.GetShardIterator;
import dev.stator.router.request.operation.stream.ListStreams;
import dev.stator.router.request.operation.stream.StreamAccess;
import dev.stator.router.request.operation.strict.DeleteExpiredItems;
import dev.stator.router.request.operation.strict.EndDelays;
import dev.stator.router.request.operation.table.CreateTable;
import dev.stator.router.request.operation.table.DeleteTable;
import dev.stator.router.request.operation.table.DescribeEndpoints;
import dev.stator.router.request.operation.table.DescribeLimits;
import dev.stator.router.request.operation.table.DescribeTable;
import dev.stator.router.request.operation.table.DescribeTimeToLive;
import dev.stator.router.request.operation.table.ListTables;
import dev.stator.router.request.operation.table.TableAccess;
import dev.stator.router.request.operation.table.UpdateTable;
import dev.stator.router.request.operation.table.UpdateTimeToLive;
import dev.stator.router.request.operation.tablebackup.BackupAccess;
import dev.stator.router.request.operation.tablebackup.CreateBackup;
import dev.stator.router.request.operation.tablebackup.DeleteBackup;
import dev.stator.router.request.operation.tablebackup.DescribeBackup;
import dev.stator.router.request.operation.tablebackup.ListBackups;
import dev.stator.router.request.operation.tableimport.DescribeImport;
import dev.stator.router.request.operation.tableimport.ImportTable;
import dev.stator.router.request.operation.tableimport.ListImports;
import dev.stator.router.request.operation.tags.ListTagsOfResource;
import dev.stator.router.request.operation.tags.TagAccess;
import dev.stator.router.request.operation.tags.TagResource;
import dev.stator.router.request.operation.tags.UntagResource;
import dev.stator.router.request.operation.transaction.TransactGetItems;
import dev.stator.router.request.operation.transaction.TransactWriteItems;
import dev.stator.router.request.operation.vector.SearchVectors;
import dev.stator.router.request.validation.ApiModel;
import dev.stator.router.request.validation.Shape;
import dev.stator.router.security.audit.AuditedOperation;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Lists every operation that the endpoint serves, with the permissions that it needs. */
public final class Catalogue {
  private final ApiModel model;
  private final Map<String, Entry> entries = new LinkedHashMap<>();
  private final Map<String, Entry> consoleEntries = new LinkedHashMap<>();

  /** An operation, as named in X-Amz-Target. */
  record Entry(
      String name,
      Api api,
      Shape.Structure input,
      AuthorizedHandler operation,
      UnsupportedMembers unsupported) {
    Entry(String name, Api api, Shape.Structure input, AuthorizedHandler operation) {
      this(name, api, input, operation, new UnsupportedMembers(api, name));
    }

    /** Returns the Operation label of its metrics. Two APIs have a TagResource, for example. */
    String metricName() {
      return api == Api.AUTO_SCALING ? "AutoScaling." + name : name;
    }

    /** Whether it reads or writes items or stream records. */
    boolean isData() {
      return operation.isAuthorizedOnPlans()
          || name.equals("GetRecords")
          || name.equals("GetShardIterator");
    }

    /** Whether it changes tables or backups, or starts a job. The pipeline detects item writes. */
    boolean changesTables() {
      return (api == Api.DYNAMODB || api == Api.AUTO_SCALING)
          && !isData()
          && !name.equals("CancelBulkOperation")
          && AuditedOperation.control(api.signingName(), name).kind()
              == AuditedOperation.Kind.CONTROL_WRITE;
    }
  }

  Catalogue(ApiModel model) {
    this.model = model;
    supported("BatchExecuteStatement", OnPlans.PARTIQL, new BatchExecuteStatement());
    supported("BatchGetItem", OnPlans.ITEMS, new BatchGetItem());
    supported("BatchWriteItem", OnPlans.ITEMS, new BatchWriteItem());
    supported("CancelBulkOperation", BulkPutAccess::one, new CancelBulkOperation());
    supported("CreateBackup", TableAccess::table, new CreateBackup());
    supported(
        "CreateGlobalTable", GlobalTableAccess::globalTableAndReplicas, new CreateGlobalTable());
    supported("CreateTable", TableAccess::create, new CreateTable());
    supported("DeleteBackup", BackupAccess::backup, new DeleteBackup());
    supported("DeleteItem", OnPlans.ITEMS, new CountedValidationErrors(new DeleteItem()));
    supported("DeleteResourcePolicy", TagAccess::list, new DeleteResourcePolicy());
    supported("DeleteTable", TableAccess::table, new DeleteTable());
    supported("DescribeBackup", BackupAccess::backup, new DescribeBackup());
    supported("DescribeBulkOperation", BulkPutAccess::one, new DescribeBulkOperation());
    supported("DescribeContinuousBackups", TableAccess::table, new DescribeContinuousBackups());
    supported(
        "DescribeContributorInsights",
        TableAccess::tableOrIndex,
        new DescribeContributorInsights());
    supported("DescribeEndpoints", AccessRule.ANY_RESOURCE, new DescribeEndpoints());
    supported("DescribeExport", DescribeExport::checks, new DescribeExport());
    supported("DescribeGlobalTable", GlobalTableAccess::globalTable, new DescribeGlobalTable());
    supported(
        "DescribeGlobalTableSettings",
        GlobalTableAccess::globalTable,
        new DescribeGlobalTableSettings());
    supported("DescribeImport", DescribeImport::access, new DescribeImport());
    supported(
        "DescribeKinesisStreamingDestination",
        TableAccess::table,
        new DescribeKinesisStreamingDestination());
    supported("DescribeLimits", AccessRule.ANY_RESOURCE, new DescribeLimits());
    ofStreams("DescribeStream", StreamAccess::stream, new DescribeStream());
    supported("DescribeTable", TableAccess::table, new DescribeTable());
    supported(
        "DescribeTableReplicaAutoScaling",
        TableAccess::table,
        new DescribeTableReplicaAutoScaling());
    supported("DescribeTimeToLive", TableAccess::table, new DescribeTimeToLive());
    supported(
        "DisableKinesisStreamingDestination",
        TableAccess::table,
        new DisableKinesisStreamingDestination());
    supported(
        "EnableKinesisStreamingDestination",
        EnableKinesisStreamingDestination::access,
        new EnableKinesisStreamingDestination());
    supported("ExecuteStatement", OnPlans.PARTIQL, new ExecuteStatement());
    supported("ExecuteTransaction", OnPlans.PARTIQL, new ExecuteTransaction());
    supported(
        "ExportTableToPointInTime",
        ExportTableToPointInTime::checks,
        new ExportTableToPointInTime());
    supported("GetItem", OnPlans.ITEMS, new GetItem());
    ofStreams("GetRecords", StreamAccess::iterator, new GetRecords());
    supported("GetResourcePolicy", TagAccess::list, new GetResourcePolicy());
    ofStreams("GetShardIterator", StreamAccess::stream, new GetShardIterator());
    supported("ImportTable", ImportTable::access, new ImportTable());
    supported("ListBackups", AccessRule.ANY_RESOURCE, new ListBackups());
    supported("ListBulkOperations", BulkPutAccess::all, new ListBulkOperations());
    supported("ListContributorInsights", AccessRule.ANY_RESOURCE, new ListContributorInsights());
    supported("ListExports", AccessRule.ANY_RESOURCE, new ListExports());
    supported("ListGlobalTables", AccessRule.ANY_RESOURCE, new ListGlobalTables());
    supported("ListImports", AccessRule.ANY_RESOURCE, new ListImports());
    ofStreams("ListStreams", StreamAccess::list, new ListStreams());
    supported("ListTables", TableAccess::allTables, new ListTables());
    supported("ListTagsOfResource", TagAccess::list, new ListTagsOfResource());
    supported("PutItem", OnPlans.ITEMS, new CountedValidationErrors(new PutItem()));
    supported("PutResourcePolicy", TagAccess::list, new PutResourcePolicy());
    supported("Query", OnPlans.ITEMS, new Query());
    supported("RestoreTableFromBackup", RestoreAccess::fromBackup, new RestoreTableFromBackup());
    supported(
        "RestoreTableToPointInTime", RestoreAccess::toPointInTime, new RestoreTableToPointInTime());
    supported("Scan", OnPlans.ITEMS, new Scan());
    supported("SearchVectors", OnPlans.ITEMS, new SearchVectors());
    supported("StartBulkPutItems", (call, _) -> BulkPutAccess.start(call), new StartBulkPutItems());
    supported("TagResource", TagAccess::tag, new TagResource());
    supported("TransactGetItems", OnPlans.ITEMS, new TransactGetItems());
    supported("TransactWriteItems", OnPlans.ITEMS, new TransactWriteItems());
    supported("UntagResource", TagAccess::untag, new UntagResource());
    supported("UpdateContinuousBackups", TableAccess::table, new UpdateContinuousBackups());
    supported(
        "UpdateContributorInsights", TableAccess::tableOrIndex, new UpdateContributorInsights());
    supported(
        "UpdateGlobalTable", GlobalTableAccess::globalTableAndReplicas, new UpdateGlobalTable());
    supported(
        "UpdateGlobalTableSettings",
        GlobalTableAccess::globalTableAndReplicas,
        new UpdateGlobalTableSettings());
    supported("UpdateItem", OnPlans.ITEMS, new CountedValidationErrors(new UpdateItem()));
    supported(
        "UpdateKinesisStreamingDestination",
        TableAccess::table,
        new UpdateKinesisStreamingDestination());
    supported("UpdateTable", GlobalTableAccess::updateTable, new UpdateTable());
    supported(
        "UpdateTableReplicaAutoScaling",
        GlobalTableAccess::updateAutoScaling,
        new UpdateTableReplicaAutoScaling());
    supported("UpdateTimeToLive", GlobalTableAccess::everyReplica, new UpdateTimeToLive());

    for (var entry : AutoScalingCatalogue.entries()) {
      add(new Entry(entry.name(), Api.AUTO_SCALING, entry.input(), entry.operation()));
    }
    var stator = ApiModel.loadStator();
    var explain = new ExplainAccess(this::explained);
    add(
        new Entry(
            "ExplainAccess",
            Api.STATOR,
            stator.input("ExplainAccess"),
            new AuthorizedHandler(ExplainAccess.ACTION, ExplainAccess::checks, explain)));
    RegionOperations.all()
        .forEach((name, handler) -> add(new Entry(name, Api.STATOR, stator.input(name), handler)));
    for (var api : List.of(Api.STATOR, Api.CONSOLE)) {
      FaultOperations.all()
          .forEach((name, handler) -> add(new Entry(name, api, stator.input(name), handler)));
    }
    var expire =
        new AuthorizedHandler("stator:UseLab", AccessRule.ANY_RESOURCE, new DeleteExpiredItems());
    add(new Entry("DeleteExpiredItems", Api.STATOR, stator.input("DeleteExpiredItems"), expire));
    var end = new AuthorizedHandler("stator:UseLab", AccessRule.ANY_RESOURCE, new EndDelays());
    add(new Entry("EndDelays", Api.STATOR, stator.input("EndDelays"), end));
    var replace = authorized("ReplaceItem", OnPlans.ITEMS, new ReplaceItem());
    add(new Entry("ReplaceItem", Api.CONSOLE, stator.input("ReplaceItem"), replace));
  }

  /** Returns the X-Amz-Target of every operation. */
  public static Set<String> allTargets() {
    return new Catalogue(ApiModel.load()).targets();
  }

  /** Finds an AWS operation by a name such as GetItem, get-item or dynamodb:GetItem. */
  private ExplainAccess.@Nullable Explained explained(String name) {
    var wanted = name.replace("-", "");
    for (var entry : entries.values()) {
      var operation = entry.operation;
      if (entry.api != Api.STATOR
          && (entry.name.equalsIgnoreCase(wanted)
              || operation.action().replace("-", "").equalsIgnoreCase(wanted))) {
        return new ExplainAccess.Explained(entry.input, operation);
      }
    }
    return null;
  }

  private void ofStreams(String name, AccessRule rule, OperationHandler operation) {
    add(new Entry(name, Api.STREAMS, model.input(name), authorized(name, rule, operation)));
  }

  private void supported(String name, AccessRule rule, OperationHandler operation) {
    add(new Entry(name, Api.DYNAMODB, model.input(name), authorized(name, rule, operation)));
  }

  private static AuthorizedHandler authorized(
      String name, AccessRule rule, OperationHandler operation) {
    return new AuthorizedHandler("dynamodb:" + name, rule, operation);
  }

  private void add(Entry entry) {
    entriesOf(entry.api()).put(entry.api().targetPrefix() + entry.name(), entry);
  }

  /** The operation that a request's X-Amz-Target names, or null when there is none. */
  @Nullable Entry find(@Nullable String target) {
    return target == null ? null : entries.get(target);
  }

  /**
   * Returns the message for a target that has no entry. As in DynamoDB, it is empty unless the
   * operation exists in the API.
   */
  String unknownTargetMessage(@Nullable String target) {
    for (var name : model.operations()) {
      if ((Api.DYNAMODB.targetPrefix() + name).equals(target) && find(Api.STREAMS, name) == null) {
        return "Stator does not support the operation "
            + name
            + ". See docs/reference/api-support.md.";
      }
    }
    return "";
  }

  /** Finds an operation of an API, which may be the console's. No X-Amz-Target names those. */
  @Nullable Entry find(Api api, String operation) {
    return entriesOf(api).get(api.targetPrefix() + operation);
  }

  private Map<String, Entry> entriesOf(Api api) {
    return api == Api.CONSOLE ? consoleEntries : entries;
  }

  List<Entry> entries() {
    return List.copyOf(entries.values());
  }

  List<Entry> entriesWithConsole() {
    return Stream.concat(entries.values().stream(), consoleEntries.values().stream()).toList();
  }

  Set<String> targets() {
    return entries.keySet();
  }
}
