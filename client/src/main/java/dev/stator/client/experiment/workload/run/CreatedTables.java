package dev.stator.client.experiment.workload.run;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.stator.client.CommandFailure;
import dev.stator.client.support.discovery.Routers;
import dev.stator.client.support.table.TableClient;
import dev.stator.model.throughput.TableLimits;
import dev.stator.proto.json.JsonMappers;
import dev.stator.runtime.retry.Poll;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/**
 * The tables that a run has created. Only these lose their limits for the initial data, and only
 * these are deleted. A table is identified by its TableId, because another can take its name.
 * Thread-safe.
 */
public final class CreatedTables {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

  private final Routers routers;
  private final Consumer<String> progress;
  private final Map<String, JsonNode> descriptions = new ConcurrentHashMap<>();

  private final Map<String, String> tagsToRestore = new HashMap<>();
  private final Set<String> deleted = new HashSet<>();

  public CreatedTables(Routers routers, Consumer<String> progress) {
    this.routers = routers;
    this.progress = progress;
  }

  /**
   * @param description from the response to CreateTable
   */
  public void add(JsonNode description) {
    descriptions.put(description.path("TableName").asText(), description);
  }

  public Set<String> names() {
    return new TreeSet<>(descriptions.keySet());
  }

  interface Task {
    void run() throws InterruptedException;
  }

  /** Runs a task without the capacity limits of those tables that the run has created. */
  void withoutLimits(List<String> tables, Task task) throws InterruptedException {
    try {
      for (String table : tables) {
        if (descriptions.containsKey(table)) {
          liftLimits(table);
        }
      }
      task.run();
    } finally {
      restoreLimits();
    }
  }

  /** Another DynamoDB-compatible server may have no tags, or the caller no permission for them. */
  private synchronized void liftLimits(String table) throws InterruptedException {
    String before;
    try {
      before = enforceTag(routers, resource(table));
      requestEnforceTag(table, "false");
    } catch (CommandFailure e) {
      progress.accept(
          "warning: " + table + " is loaded within its capacity limits. " + e.getMessage());
      return;
    }
    tagsToRestore.put(table, before);
    awaitEnforceTag(table, "false");
  }

  private synchronized void restoreLimits() throws InterruptedException {
    for (var table : Map.copyOf(tagsToRestore).entrySet()) {
      requestEnforceTag(table.getKey(), table.getValue());
      tagsToRestore.remove(table.getKey());
      awaitEnforceTag(table.getKey(), table.getValue());
    }
  }

  /** Restores the limits of tables that outlive a run that is interrupted while it loads data. */
  public synchronized void restoreLimitsAtExit() {
    try {
      restoreLimits();
    } catch (CommandFailure | InterruptedException e) {
      progress.accept(
          "warning: remove the tag "
              + TableLimits.ENFORCE_TAG
              + " from "
              + String.join(", ", tagsToRestore.keySet())
              + " yourself.");
    }
  }

  /** Warns of tables that cannot throttle, as after a run that was killed while it loaded data. */
  public void warnOfExemptTables(Set<String> tables) {
    for (String table : tables) {
      try {
        var client = new TableClient(routers, table, TIMEOUT, TIMEOUT);
        var description =
            client.require("DescribeTable", client.request().toString()).path("Table");
        if (enforceTag(routers, resource(description)).equals("false")) {
          progress.accept(
              "warning: "
                  + table
                  + " is never throttled, because it has the tag "
                  + TableLimits.ENFORCE_TAG
                  + "=false");
        }
      } catch (CommandFailure withoutTags) {
        return;
      }
    }
  }

  private ObjectNode resource(String table) {
    return resource(Objects.requireNonNull(descriptions.get(table)));
  }

  private static ObjectNode resource(JsonNode description) {
    return JsonMappers.items()
        .createObjectNode()
        .put("ResourceArn", description.path("TableArn").asText());
  }

  /** Returns the value of the tag, or an empty string. */
  private static String enforceTag(Routers from, ObjectNode resource) {
    return from.client(TIMEOUT, TIMEOUT)
        .call("ListTagsOfResource", resource.toString())
        .require("ListTagsOfResource")
        .json()
        .path("Tags")
        .valueStream()
        .filter(tag -> tag.path("Key").asText().equals(TableLimits.ENFORCE_TAG))
        .map(tag -> tag.path("Value").asText())
        .findFirst()
        .orElse("");
  }

  /** An empty value removes the tag. */
  private void requestEnforceTag(String table, String value) throws InterruptedException {
    var request = resource(table);
    if (value.isEmpty()) {
      request.putArray("TagKeys").add(TableLimits.ENFORCE_TAG);
    } else {
      request.putArray("Tags").addObject().put("Key", TableLimits.ENFORCE_TAG).put("Value", value);
    }
    new TableClient(routers, table).awaitActive();
    String operation = value.isEmpty() ? "UntagResource" : "TagResource";
    routers.client(TIMEOUT, TIMEOUT).call(operation, request.toString()).require(operation);
  }

  /** Waits until every router has the change. */
  private void awaitEnforceTag(String table, String value) throws InterruptedException {
    var resource = resource(table);
    for (var endpoint : routers.endpoints()) {
      var router = new Routers(List.of(endpoint), routers.security());
      var seen =
          Poll.of(TIMEOUT, POLL_INTERVAL).until(() -> enforceTag(router, resource), value::equals);
      if (!seen.equals(value)) {
        throw new CommandFailure(
            endpoint + " does not show the changed tags of " + table + ".",
            "Check the cluster with: stator cluster status");
      }
    }
    new TableClient(routers, table).awaitActive();
  }

  /** Deletes the tables. It only warns if that fails, so that the results are still reported. */
  public synchronized void delete() {
    for (String table : names()) {
      try {
        if (deleted.add(table)) {
          delete(table, Objects.requireNonNull(descriptions.get(table)).path("TableId").asText());
        }
      } catch (CommandFailure e) {
        progress.accept("warning: delete the table " + table + " yourself. " + e.getMessage());
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        progress.accept("warning: delete the table " + table + " yourself.");
      }
    }
  }

  private void delete(String table, String id) throws InterruptedException {
    var client = new TableClient(routers, table, TIMEOUT, TIMEOUT);
    if (client.describe() == null) {
      return;
    }
    client.awaitActive();
    var current = client.require("DescribeTable", client.request().toString()).path("Table");
    if (!current.path("TableId").asText().equals(id)) {
      progress.accept(
          "warning: " + table + " is kept, because it was created again during the run");
      return;
    }
    if (current.path("DeletionProtectionEnabled").asBoolean()) {
      client.require(
          "UpdateTable", client.request().put("DeletionProtectionEnabled", false).toString());
      client.awaitActive();
    }
    client.require("DeleteTable", client.request().toString());
    // A run that follows at once must not find the table.
    var _ = Poll.of(TIMEOUT, POLL_INTERVAL).until(() -> client.describe() == null, gone -> gone);
    progress.accept("deleted the table " + table);
  }
}
