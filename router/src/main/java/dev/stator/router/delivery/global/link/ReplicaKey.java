package dev.stator.router.delivery.global.link;

import dev.stator.model.global.link.ReplicationState;
import dev.stator.router.delivery.global.LocalReplica;

/**
 * Identifies a local replica, and names the cluster property with its {@link ReplicationState}. The
 * property outlives the table, until the table's feed consumers are removed.
 */
record ReplicaKey(String globalId, long incarnation, int tableId) {
  static ReplicaKey of(LocalReplica replica) {
    return new ReplicaKey(
        replica.global().id(), replica.self().incarnation(), replica.table().schema().tableId());
  }

  static ReplicaKey ofProperty(String key) {
    var parts = key.substring(ReplicationState.PROPERTY_PREFIX.length()).split("/", -1);
    return new ReplicaKey(parts[0], Long.parseLong(parts[1]), ReplicationState.tableIdOf(key));
  }

  String property() {
    return ReplicationState.PROPERTY_PREFIX
        + String.join("/", globalId, Long.toString(incarnation), Integer.toUnsignedString(tableId));
  }

  /** Returns the key that assigns the replica's coordination to one router. */
  String assignment() {
    return "global-table/" + globalId;
  }
}
