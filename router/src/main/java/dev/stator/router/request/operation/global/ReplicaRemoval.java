package dev.stator.router.request.operation.global;

import dev.stator.model.cluster.TableRecord;
import dev.stator.model.global.GlobalTable;
import dev.stator.model.global.Replica;
import dev.stator.model.global.Replica.Removal;
import dev.stator.model.global.Replica.Status;
import dev.stator.router.delivery.global.change.GlobalTableChanges;
import dev.stator.router.delivery.global.settings.Disassociation;
import dev.stator.router.delivery.global.settings.RecordEditor;
import dev.stator.router.request.operation.Call;
import dev.stator.router.request.operation.strict.StrictReplicaRules;
import dev.stator.router.request.table.TableArn;
import org.jspecify.annotations.Nullable;

/** Starts the removal of a replica. */
public final class ReplicaRemoval {
  private ReplicaRemoval() {}

  /**
   * Handles DeleteTable for a replica that has peers, which must receive its writes first.
   *
   * @return the resulting record, or null if the table can be deleted like a regional one
   */
  public static @Nullable GlobalTable deleteTable(Call call, TableRecord table) {
    if (table.schema().replica() != null && isNewerThanMap(call, table)) {
      throw GlobalTableChanges.inUse(table);
    }
    var known = GlobalTableLookup.find(call, table);
    var changes = call.services().globalTables().changes();
    if (known == null || known.peersOf(table.region()).isEmpty()) {
      // The last replica is UPDATING for a moment while it becomes a regional table.
      changes.awaitSettled(table);
      return null;
    }
    return changes.editExisting(
        table,
        editor -> {
          if (editor.self().status() == Status.DELETING || isNeededByPeers(editor)) {
            throw GlobalTableChanges.inUse(table);
          }
          ReplicaDisassociation.requireNoneInProgress(editor.record());
          StrictReplicaRules.checkRemoval(call, editor.record(), table.region());
          editor.put(editor.self().leaving(Removal.DELETE_TABLE));
        });
  }

  /** Whether the table came from the control plane, so that the map may lack its peers. */
  private static boolean isNewerThanMap(Call call, TableRecord table) {
    var mapped = call.services().tables().find(TableArn.of(table));
    return mapped == null
        || !mapped.tableUuid().equals(table.tableUuid())
        || mapped.revision() < table.revision();
  }

  /**
   * Whether a replica that is being added or removed has no other active peer. A new replica has
   * nothing that they need.
   */
  private static boolean isNeededByPeers(RecordEditor editor) {
    var peers = editor.record().peersOf(editor.self().region());
    return editor.self().status() != Status.CREATING
        && peers.stream().noneMatch(peer -> peer.status() == Status.ACTIVE)
        && peers.stream()
            .anyMatch(
                peer -> peer.status() == Status.CREATING || peer.removal() == Removal.BY_PEER);
  }

  /**
   * Removes a listed replica. A repeated request evicts it if its region is unreachable. During a
   * disassociation, only the replica of an unreachable region can be removed.
   */
  static void remove(
      Call call, TableRecord table, RecordEditor editor, Replica replica, Removal removal) {
    var region = replica.region();
    boolean reachable =
        region.equals(table.region()) || call.services().regions().regions().isReachable(region);
    if (replica.status().isStaying()) {
      if (reachable) {
        ReplicaDisassociation.requireNoneInProgress(editor.record());
        StrictReplicaRules.checkRemoval(call, editor.record(), region);
      }
      // It must keep its table even if its request times out before it learns of the removal.
      var request = Disassociation.isInProgress(replica) ? Removal.DETACH : removal;
      editor.put(replica.leaving(request));
    } else if (replica.status() == Status.CREATION_FAILED || !reachable) {
      editor.put(replica.advancedTo(Status.EVICTED));
    } else {
      throw GlobalTableChanges.inUse(table);
    }
  }
}
