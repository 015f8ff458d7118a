package dev.stator.router.request.table;

import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.TableRecord;
import dev.stator.model.table.IndexSchema;
import dev.stator.proto.cluster.ChangedTable;
import dev.stator.proto.cluster.NewTable;
import dev.stator.proto.cluster.TableChange;
import dev.stator.rpc.control.ControlPlaneClient;
import dev.stator.rpc.map.MapWatch;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Creates, changes and deletes tables through the control plane.
 *
 * <p>The control plane answers as soon as it has recorded a change, and the response reports that
 * state. The response is delayed until this router's map shows the change, and then for at most two
 * seconds until the change is complete: programs written for a local emulator do not wait for their
 * tables, and small tables are ready in milliseconds. Creating or deleting an index is not awaited,
 * because the emulator also rejects conflicting requests during that time.
 */
public final class ControlPlaneTables implements TableChanges {
  private static final Duration COMPLETION_TIMEOUT = Duration.ofSeconds(2);

  private final ControlPlaneClient controlPlane;
  private final MapWatch map;

  public ControlPlaneTables(ControlPlaneClient controlPlane, MapWatch map) {
    this.controlPlane = controlPlane;
    this.map = map;
  }

  @Override
  public TableChange create(NewTable table) {
    var change = controlPlane.createTable(table);
    if (change instanceof TableChange.Accepted(_, var version) && map.awaitOwnChange(version)) {
      await(image -> {
        var now = image.table(table.account(), table.region(), table.name());
        return now == null || now.status() != TableRecord.Status.CREATING;
      });
    } else if (change instanceof TableChange.Exists) {
      // The caller's next step is usually DescribeTable.
      await(image -> image.table(table.account(), table.region(), table.name()) != null);
    }
    return change;
  }

  @Override
  public TableChange update(ChangedTable table) {
    var change = controlPlane.updateTable(table);
    if (change instanceof TableChange.Accepted(var changed, var version)
        && map.awaitOwnChange(version)) {
      boolean indexes = !globalIndexes(changed).equals(globalIndexes(table.before()));
      await(image -> {
        var now = image.table(changed.account(), changed.region(), changed.name());
        return indexes || now == null || now.status() != TableRecord.Status.UPDATING;
      });
    }
    return change;
  }

  private static List<Integer> globalIndexes(TableRecord table) {
    return table.schema().globalIndexes().stream().map(IndexSchema::id).toList();
  }

  @Override
  public @Nullable TableRecord settled(TableRecord table) {
    await(image -> {
      var now = image.table(table.account(), table.region(), table.name());
      return now == null
          || !now.tableUuid().equals(table.tableUuid())
          || now.revision() > table.revision();
    });
    return map.image().table(table.account(), table.region(), table.name());
  }

  @Override
  public TableChange delete(TableArn table, long revision, int tableId) {
    var change =
        controlPlane.deleteTable(table.account(), table.region(), table.name(), revision, tableId);
    if (change instanceof TableChange.Accepted(_, var version) && map.awaitOwnChange(version)) {
      await(image -> image.table(table.account(), table.region(), table.name()) == null);
    }
    return change;
  }

  private void await(Predicate<ClusterImage> done) {
    try {
      map.await(done, COMPLETION_TIMEOUT);
    } catch (TimeoutException e) {
      // The caller polls DescribeTable, as it must with DynamoDB.
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
