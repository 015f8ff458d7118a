package dev.stator.api.aging;

/** A table of an {@link AgingCluster} with a replica in the second region. */
record GlobalTable(AgingCluster cluster, String name) {
  /** Adds the replica to an existing table. */
  void addReplica() {
    updateReplica("Create");
    cluster.await(name + " has its replica", () -> status(cluster.west()).equals("ACTIVE"));
    cluster.awaitActive(name);
  }

  /** Writes an item in each region, and deletes it in the other, which leaves tombstones. */
  void exchangeItems(String key) {
    replicate(cluster.east, cluster.west(), key + "-east");
    replicate(cluster.west(), cluster.east, key + "-west");
  }

  private void replicate(AgingClient from, AgingClient to, String key) {
    String item = "{`k`:{`S`:`%s`}}".formatted(key);
    String get = "{`TableName`:`%s`,`Key`:%s,`ConsistentRead`:true}".formatted(name, item);
    from.call("PutItem", "{`TableName`:`%s`,`Item`:%s}", name, item);
    cluster.await(key + " is replicated", () -> to.call("GetItem", "%s", get).has("Item"));
    to.call("DeleteItem", "{`TableName`:`%s`,`Key`:%s}", name, item);
    cluster.await(key + " is deleted", () -> !from.call("GetItem", "%s", get).has("Item"));
  }

  void removeReplica() {
    updateReplica("Delete");
    cluster.await(name + " has lost its replica", () -> status(cluster.west()).isEmpty());
    cluster.await(
        name + " is regional",
        () ->
            !cluster
                .call("DescribeTable", "{`TableName`:`%s`}", name)
                .toString()
                .contains("Replicas"));
  }

  private void updateReplica(String action) {
    cluster.call(
        "UpdateTable",
        "{`TableName`:`%s`,`ReplicaUpdates`:[{`%s`:{`RegionName`:`%s`}}]}",
        name,
        action,
        AgingCluster.WEST);
  }

  /** Returns "" if the region has no such table. */
  private String status(AgingClient region) {
    var reply = region.attempt("DescribeTable", "{`TableName`:`%s`}".formatted(name));
    return reply.errorCode().equals("ResourceNotFoundException")
        ? ""
        : reply.require("DescribeTable").json().findPath("TableStatus").asText();
  }
}
