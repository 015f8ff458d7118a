package dev.stator.router.request.operation.global;

import dev.stator.model.cluster.TableRecord;
import dev.stator.model.error.ErrorCode;
import dev.stator.model.error.RequestException;
import dev.stator.model.fault.StrictRule;
import dev.stator.model.global.GlobalTable;
import dev.stator.router.delivery.global.Binding;
import dev.stator.router.delivery.global.LocalReplica;
import dev.stator.router.delivery.global.settings.SettingKeys;
import dev.stator.router.request.operation.Call;
import dev.stator.router.request.table.TableArn;
import org.jspecify.annotations.Nullable;

/** Finds the global table that a request names. A region knows those of which it is a member. */
final class GlobalTableLookup {
  private GlobalTableLookup() {}

  /** Returns the record of the global table of which a table is a member, or null. */
  static @Nullable GlobalTable find(Call call, TableRecord table) {
    var image = call.services().properties().image();
    return Binding.of(image, table) == null
        ? null
        : call.services().globalTables().records().memberRecordOf(image, table);
  }

  static @Nullable LocalReplica find(Call call, TableArn arn) {
    var table = call.tables().find(arn);
    var global = table == null ? null : find(call, table);
    return table == null || global == null ? null : new LocalReplica(table, global);
  }

  /** Returns the ARN of the local table for the request's GlobalTableName. */
  static TableArn arn(Call call) {
    return TableArn.of(call.principal(), call.members().requiredText("GlobalTableName"));
  }

  static LocalReplica byGlobalTableName(Call call) {
    var arn = arn(call);
    var replica = find(call, arn);
    if (replica == null || !isVisibleToOlderOperations(call, replica.global())) {
      throw notFound(arn, ErrorCode.GLOBAL_TABLE_NOT_FOUND, "Global table not found: ");
    }
    return replica;
  }

  /** In DynamoDB and in strict mode, the operations of 2017 see only tables of that version. */
  static boolean isVisibleToOlderOperations(Call call, GlobalTable global) {
    return !call.context().isStrict(StrictRule.REFUSALS) || SettingKeys.isLegacy(global);
  }

  static LocalReplica byTableName(Call call) {
    var arn = call.tableArn();
    var replica = find(call, arn);
    if (replica == null) {
      throw notFound(arn, ErrorCode.RESOURCE_NOT_FOUND, "");
    }
    return replica;
  }

  private static RequestException notFound(TableArn arn, ErrorCode code, String prefix) {
    return new RequestException(
        code, prefix + "Global table with name: '" + arn.name() + "' does not exist.");
  }

  static String globalTableArn(String account, String name) {
    return "arn:aws:dynamodb::" + account + ":global-table/" + name;
  }
}
