package dev.stator.router.request.operation.table;

import dev.stator.model.cluster.TableRecord;
import dev.stator.model.error.ErrorCode;
import dev.stator.model.error.RequestException;
import dev.stator.proto.cluster.NewTable;
import dev.stator.proto.cluster.TableChange;
import dev.stator.router.request.definition.rules.TableCreation;
import dev.stator.router.request.definition.rules.TagRules;
import dev.stator.router.request.definition.rules.ThroughputRules;
import dev.stator.router.request.definition.rules.VectorIndexRules;
import dev.stator.router.request.definition.update.TableInUseErrors;
import dev.stator.router.request.operation.Call;
import dev.stator.router.request.operation.OperationHandler;
import dev.stator.router.request.operation.Reply;
import dev.stator.router.request.operation.policy.PolicyDocuments;
import dev.stator.router.request.operation.strict.StrictStatusRules;
import dev.stator.router.request.operation.strict.StrictTableRules;
import dev.stator.router.request.table.TableArn;

/** CreateTable: records a new table, which is CREATING until every partition has its schema. */
public final class CreateTable implements OperationHandler {
  @Override
  public Reply handle(Call call) {
    var arn = call.tableArn();
    var creation = TableCreation.of(call.members(), arn.account(), arn.region(), call.nowMillis());
    call.tables().keys().requireUsable(arn, creation.definition().keyArn());
    int clusterVersion = call.services().properties().image().clusterVersion();
    TagRules.checkSupported(creation.definition().tags(), clusterVersion);
    VectorIndexRules.checkSupported(creation.definition(), arn.region(), clusterVersion);
    StrictTableRules.checkCreation(call, call.members(), creation.definition());
    var table =
        NewTable.of(
                arn.account(),
                arn.region(),
                arn.name(),
                creation.partitionKey(),
                creation.sortKey(),
                creation.definition(),
                ThroughputRules.partitions(creation.definition(), call.members()))
            .withProperties(PolicyDocuments.ofNewTable(call, arn));
    var known = call.tables().find(arn);
    if (known != null && StrictStatusRules.isInUse(call, known)) {
      throw exists(arn, known);
    }
    var changes = call.services().changes();
    return switch (StrictStatusRules.change(call, arn, () -> changes.create(table))) {
      case TableChange.Accepted(var created, _) -> TableReplies.description(call, created);
      case TableChange.Exists(var existing) -> throw exists(arn, existing);
      case TableChange.InUse other -> throw new IllegalStateException(other.toString());
      case TableChange.NotFound other -> throw new IllegalStateException(other.toString());
      case TableChange.Changed other -> throw new IllegalStateException(other.toString());
    };
  }

  private static RequestException exists(TableArn arn, TableRecord existing) {
    return existing.status() == TableRecord.Status.CREATING
        ? TableInUseErrors.creatingOrDeleting(existing)
        : new RequestException(ErrorCode.RESOURCE_IN_USE, "Table already exists: " + arn.name());
  }
}
