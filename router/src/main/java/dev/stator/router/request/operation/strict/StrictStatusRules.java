package dev.stator.router.request.operation.strict;

import dev.stator.model.cluster.TableRecord;
import dev.stator.model.fault.StrictRule;
import dev.stator.proto.cluster.TableChange;
import dev.stator.router.request.operation.Call;
import dev.stator.router.request.table.TableArn;
import java.util.function.Supplier;

/** The transitional statuses of tables. The methods have no effect without that strict rule. */
public final class StrictStatusRules {
  private StrictStatusRules() {}

  /** Runs a change, after which the table appears to be CREATING, UPDATING or DELETING. */
  public static TableChange change(Call call, TableArn arn, Supplier<TableChange> request) {
    return isOn(call) ? call.delays().statuses().change(arn, request) : request.get();
  }

  /** Returns the table as it is described. No change may be based on the result. */
  public static TableRecord described(Call call, TableRecord table) {
    return isOn(call) ? call.delays().statuses().duringUpdate(table) : table;
  }

  /** Whether a table appears to be changing because of this rule. */
  public static boolean isInUse(Call call, TableRecord described) {
    return isOn(call)
        && (described.status() != TableRecord.Status.ACTIVE || !described.settling().isEmpty())
        && !described.equals(call.services().tables().find(TableArn.of(described)));
  }

  private static boolean isOn(Call call) {
    return call.context().isStrict(StrictRule.TABLE_STATUS);
  }
}
