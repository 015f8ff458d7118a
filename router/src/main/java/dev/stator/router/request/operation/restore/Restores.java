package dev.stator.router.request.operation.restore;

import dev.stator.model.cluster.TableDescriptor;
import dev.stator.model.cluster.TableRecord;
import dev.stator.model.datajob.DataJob;
import dev.stator.model.error.ErrorCode;
import dev.stator.model.error.RequestException;
import dev.stator.model.load.RestoreSummary;
import dev.stator.proto.cluster.TableChange;
import dev.stator.proto.definition.TableDefinitionCodec;
import dev.stator.router.request.datajob.DataJobs;
import dev.stator.router.request.definition.rules.RestoreOverrides;
import dev.stator.router.request.operation.Call;
import dev.stator.router.request.operation.Reply;
import dev.stator.router.request.operation.strict.StrictTableRules;
import dev.stator.router.request.operation.table.LoadedTables;
import dev.stator.router.request.table.TableArn;
import java.util.Map;

/** The steps that both restore operations share. */
final class Restores {
  /** DynamoDB's quota for an account and region. */
  private static final int CONCURRENT_MAX = 50;

  private Restores() {}

  static TableArn target(Call call) {
    return TableArn.of(call.principal(), call.members().requiredText("TargetTableName"));
  }

  /**
   * Creates the table and its job.
   *
   * @param attributes of the job; they name its source
   */
  static Reply start(
      Call call,
      TableDescriptor source,
      RestoreSummary summary,
      Map<String, String> attributes,
      long expectedBytes) {
    var target = target(call);
    var creation =
        RestoreOverrides.apply(
            call.members(),
            source,
            TableDefinitionCodec.decode(source.definition()),
            target.region());
    StrictTableRules.checkQuotas(call, target.name(), creation.definition());
    var image = call.services().properties().image();
    if (DataJobs.countActive(image, DataJob.Kind.RESTORE, target.account(), target.region())
        >= CONCURRENT_MAX) {
      throw new RequestException(
          ErrorCode.LIMIT_EXCEEDED,
          "Subscriber limit exceeded: Only "
              + CONCURRENT_MAX
              + " restore operations can be done simultaneously");
    }
    var job =
        DataJob.start(
            DataJob.Kind.RESTORE,
            target.account(),
            target.region(),
            target.name(),
            call.nowMillis(),
            attributes);
    var change =
        LoadedTables.create(
            call, creation, job, expectedBytes, Map.of(RestoreSummary.PROPERTY, summary.encode()));
    return switch (change) {
      case TableChange.Accepted(var created, _) ->
          LoadedTables.restoreReply(call, created, summary);
      case TableChange.Exists(var existing) -> throw exists(existing);
      case TableChange.InUse _, TableChange.NotFound _, TableChange.Changed _ ->
          throw new IllegalStateException(change.toString());
    };
  }

  private static RequestException exists(TableRecord table) {
    return switch (table.status()) {
      case ACTIVE, UPDATING ->
          new RequestException(
              ErrorCode.TABLE_ALREADY_EXISTS, "Table already exists: " + table.name());
      case CREATING ->
          new RequestException(ErrorCode.TABLE_IN_USE, "Table is being created: " + table.name());
      case DELETING ->
          new RequestException(ErrorCode.TABLE_IN_USE, "Table is being deleted: " + table.name());
    };
  }
}
