package dev.stator.control.core.metadata.apply;

import dev.stator.control.core.metadata.MetadataCommand.EndLoad;
import dev.stator.control.core.metadata.MetadataCommand.SplitLoad;
import dev.stator.control.core.metadata.MetadataResult;
import dev.stator.model.cluster.ClusterProperties;
import dev.stator.model.cluster.TableRecord;
import dev.stator.model.cluster.TableRecord.Status;
import dev.stator.model.load.TableLoad;
import dev.stator.model.table.TableSchema;
import org.jspecify.annotations.Nullable;

/** Applies the steps of a {@link TableLoad}. */
final class LoadRules {
  private LoadRules() {}

  /**
   * Activates a CREATING table whose partitions have its schema, unless it must be loaded first.
   */
  static void schemaDistributed(MetadataDraft draft, TableRecord table) {
    if (TableLoad.isUnfinished(draft.properties(), table)) {
      draft.setProperty(ClusterProperties.tableKey(table, TableLoad.READY), "true");
    } else {
      draft.put(table.withStatus(Status.ACTIVE));
    }
  }

  /** The table accepts rows again when it has been split. */
  static MetadataResult split(MetadataDraft draft, SplitLoad command) {
    var table = unfinished(draft, command.tableKey(), command.tableId());
    int partitions = TableRules.room(draft, command.partitions());
    if (table != null && partitions > table.partitions()) {
      draft.setProperty(ClusterProperties.tableKey(table, TableLoad.READY), null);
      draft.put(changed(table, table.schema(), partitions));
    }
    return new MetadataResult.Done();
  }

  static MetadataResult end(MetadataDraft draft, EndLoad command) {
    var table = unfinished(draft, command.tableKey(), command.tableId());
    if (table != null) {
      draft.setProperty(ClusterProperties.tableKey(table, TableLoad.READY), null);
      // Replicas index the loaded vectors in the background.
      var derived = table.schema().derived().mapVectorIndexes(each -> each.withBackfilling(true));
      VectorIndexRules.recordLoaded(draft, table);
      draft.put(
          command.complete()
              ? changed(table, table.schema().changed(derived), table.partitions())
              : table.withStatus(Status.DELETING));
    }
    return new MetadataResult.Done();
  }

  private static @Nullable TableRecord unfinished(
      MetadataDraft draft, String tableKey, int tableId) {
    var table = draft.table(tableKey);
    return table != null
            && table.schema().tableId() == tableId
            && TableLoad.isUnfinished(draft.properties(), table)
        ? table
        : null;
  }

  private static TableRecord changed(TableRecord table, TableSchema schema, int partitions) {
    return new TableRecord(
        table.account(),
        table.region(),
        schema,
        table.status(),
        table.createdMillis(),
        table.tableUuid(),
        table.definition(),
        table.revision() + 1,
        table.nextDefinition(),
        partitions);
  }
}
