package dev.stator.router.request.operation.table;

import dev.stator.model.cluster.TableRecord;
import dev.stator.proto.cluster.ChangedTable;
import dev.stator.proto.cluster.TableChange;
import dev.stator.router.request.definition.rules.ThroughputRules;
import dev.stator.router.request.definition.rules.VectorIndexRules;
import dev.stator.router.request.definition.update.TableTransition;
import dev.stator.router.request.definition.update.TableUpdate;
import dev.stator.router.request.operation.Call;
import dev.stator.router.request.operation.OperationHandler;
import dev.stator.router.request.operation.Reply;
import dev.stator.router.request.operation.global.ReplicaActions;
import dev.stator.router.request.operation.global.ReplicaDisassociation;
import dev.stator.router.request.operation.global.ReplicaRules;
import dev.stator.router.request.operation.global.ReplicaUpdates;
import dev.stator.router.request.operation.strict.StrictStatusRules;
import dev.stator.router.request.operation.strict.StrictTableRules;
import dev.stator.router.request.table.TableArn;
import dev.stator.router.request.table.Tables;

/**
 * UpdateTable: changes a table's settings, indexes or replicas. The table is UPDATING until every
 * partition has the new schema. After a concurrent change, the request is evaluated again.
 */
public final class UpdateTable implements OperationHandler {
  @Override
  public Reply handle(Call call) {
    var update = TableUpdate.of(call.members());
    if (call.members().has("ReplicaUpdates")) {
      return updateReplicas(call);
    }
    var arn = call.tableArn();
    var table = call.tables().named(arn);
    if (call.members().has("DisassociationProtectionEnabled")) {
      boolean enabled = call.members().flag("DisassociationProtectionEnabled");
      return TableReplies.description(
          call, table, ReplicaDisassociation.setProtection(call, table, enabled));
    }
    while (true) {
      if (TableTransition.of(table).onlyActivatesIndex()) {
        table = call.services().changes().settled(table);
      }
      if (table == null) {
        throw Tables.absent(arn);
      }
      call.reauthorize(table, "");
      long nowMillis = call.nowMillis();
      var described = StrictStatusRules.described(call, table);
      if (StrictStatusRules.isInUse(call, described)) {
        var _ = update.applyTo(described, nowMillis); // Throws if the two updates conflict.
      }
      var result = update.applyTo(table, nowMillis);
      if (!result.effective()) {
        return TableReplies.description(call, table, result.reported());
      }
      VectorIndexRules.checkSupported(
          result.last(), table.region(), call.services().properties().image().clusterVersion());
      StrictTableRules.checkUpdate(call, table, result.last());
      ReplicaRules.checkUpdate(call, table, result.last());
      checkKeys(call, table, result.reported());
      var change =
          ChangedTable.of(
              table,
              result.last().derived(),
              result.now(),
              result.next(),
              ThroughputRules.partitions(result.last(), call.members()));
      switch (send(call, change, result.reported())) {
        case TableChange.Accepted(var changed, _) -> {
          return TableReplies.description(call, changed, result.reported());
        }
        case TableChange.Changed(var now) -> table = now;
        case TableChange.InUse(var now) -> table = now;
        case TableChange.NotFound _ -> throw Tables.absent(arn);
        case TableChange.Exists(var other) -> throw new IllegalStateException(other.toString());
      }
    }
  }

  /** A waiter cannot see an update that leaves the table ACTIVE, so strict mode adds no delay. */
  private static TableChange send(Call call, ChangedTable change, TableTransition reported) {
    var changes = call.services().changes();
    return reported.tableStatus().equals(TableRecord.Status.ACTIVE.name())
        ? changes.update(change)
        : StrictStatusRules.change(
            call, TableArn.of(change.before()), () -> changes.update(change));
  }

  private static Reply updateReplicas(Call call) {
    var actions = ReplicaActions.of(call.members());
    var table = call.tables().named(call.tableArn());
    if (!actions.creates().isEmpty()) {
      call.tables().keys().requireAccessible(table);
    }
    return TableReplies.description(call, table, ReplicaUpdates.apply(call, table, actions));
  }

  /** Changes that need no key stay possible, so that an inaccessible table can still be deleted. */
  private static void checkKeys(Call call, TableRecord table, TableTransition transition) {
    var keys = call.tables().keys();
    if (transition.encryptionChanges() || transition.indexAdded() != null) {
      keys.requireAccessible(table);
    }
    if (transition.encryptionChanges()) {
      keys.requireUsable(TableArn.of(table), transition.after().keyArn());
    }
  }
}
