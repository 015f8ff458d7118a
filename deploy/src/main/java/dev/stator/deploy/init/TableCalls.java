package dev.stator.deploy.init;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.stator.client.support.http.DynamoReply;
import dev.stator.client.support.http.ErrorKind;
import dev.stator.deploy.init.document.InitException;
import dev.stator.runtime.retry.Backoff;
import dev.stator.runtime.retry.Poll;
import java.time.Duration;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The API calls for one table, with retries. They throw {@link InitException}. Thread-safe. */
final class TableCalls {
  /**
   * Limits the retries of a request that fails. A table that is only slow to change has no limit.
   */
  static final Duration TIMEOUT = Duration.ofMinutes(2);

  static final Duration REPORT_INTERVAL = Duration.ofSeconds(30);

  private static final Logger LOG = LoggerFactory.getLogger(TableCalls.class);

  private final InitApi api;
  private final String table;
  private final Duration faultTimeout;

  TableCalls(InitApi api, String table) {
    this(api, table, TIMEOUT);
  }

  /**
   * @param faultTimeout how long an awaited table may be missing or lack its key
   */
  TableCalls(InitApi api, String table, Duration faultTimeout) {
    this.faultTimeout = faultTimeout;
    this.api = api;
    this.table = table;
  }

  ObjectNode request() {
    return JsonNodeFactory.instance.objectNode().put("TableName", table);
  }

  /** Retries throttling and server errors, and returns the last reply. */
  DynamoReply send(String operation, String body) throws InterruptedException {
    return poll(TIMEOUT)
        .until(
            () -> api.call(operation, body),
            reply ->
                reply.ok() || ErrorKind.of(reply.status(), reply.body()) != ErrorKind.RETRYABLE);
  }

  /**
   * @param accepted the errors that a repeated request gets if its first attempt took effect
   */
  DynamoReply require(String operation, ObjectNode request, String... accepted)
      throws InterruptedException {
    var reply = send(operation, request.toString());
    check(operation, reply, accepted);
    return reply;
  }

  private void check(String operation, DynamoReply reply, String... accepted) {
    if (!reply.ok() && !List.of(accepted).contains(reply.errorCode())) {
      throw new InitException(
          "%s for %s failed with %s: %s"
              .formatted(operation, table, reply.errorCode(), reply.errorMessage()));
    }
  }

  /** Returns a missing node if the table does not exist. */
  JsonNode describe() throws InterruptedException {
    return require("DescribeTable", request(), "ResourceNotFoundException").json().path("Table");
  }

  boolean exists() throws InterruptedException {
    return !describe().isMissingNode();
  }

  /** Waits for the table and its global indexes. */
  JsonNode awaitActive() throws InterruptedException {
    return await("active", Poll.NO_TIMEOUT, TableCalls::isActive);
  }

  static boolean isActive(JsonNode description) {
    return description.path("TableStatus").asText().equals("ACTIVE")
        && description.findValuesAsText("IndexStatus").stream().allMatch("ACTIVE"::equals);
  }

  JsonNode await(String state, Duration timeout, Predicate<JsonNode> reached)
      throws InterruptedException {
    var poll = poll(timeout);
    var faultLimit = poll(faultTimeout);
    do {
      var description = describe();
      if (reached.test(description)) {
        return description;
      }
      String fault = fault(description);
      if (fault == null) {
        faultLimit.restart();
      } else if (faultLimit.expired()) {
        throw new InitException("The table %s is not %s: %s".formatted(table, state, fault));
      }
      if (poll.isReportDue(REPORT_INTERVAL)) {
        LOG.warn("Waiting for the table {}, which is not {} yet", table, state);
      }
    } while (poll.pause());
    throw new InitException(
        "The table %s is not %s after %d s.".formatted(table, state, timeout.toSeconds()));
  }

  private static @Nullable String fault(JsonNode description) {
    if (description.isMissingNode()) {
      return "it does not exist. Check the log, and start again.";
    }
    return description.path("TableStatus").asText().equals("INACCESSIBLE_ENCRYPTION_CREDENTIALS")
        ? "its encryption key is inaccessible. Restore the key, or start without --init."
        : null;
  }

  /** Whether the table exists, is neither a replica nor a restored table, and has no items. */
  boolean isUnused() throws InterruptedException {
    var description = describe();
    if (description.has("GlobalTableVersion")
        || description.has("RestoreSummary")
        || awaitActiveOrDeleted().isMissingNode()) {
      return false;
    }
    var scan = request().put("Limit", 1).put("ConsistentRead", true);
    while (true) {
      var page = require("Scan", scan).json();
      if (!page.path("Items").isEmpty() || !page.has("LastEvaluatedKey")) {
        return page.path("Items").isEmpty();
      }
      scan.set("ExclusiveStartKey", page.get("LastEvaluatedKey"));
    }
  }

  private JsonNode awaitActiveOrDeleted() throws InterruptedException {
    return await(
        "active or deleted",
        Poll.NO_TIMEOUT,
        found -> found.isMissingNode() || found.path("TableStatus").asText().equals("ACTIVE"));
  }

  /** Deletes the table if it exists, even if it is protected. */
  void delete() throws InterruptedException {
    var description = awaitActiveOrDeleted();
    if (description.path("DeletionProtectionEnabled").asBoolean()) {
      requireWhenIdle("UpdateTable", request().put("DeletionProtectionEnabled", false));
      awaitActive();
    }
    requireWhenIdle("DeleteTable", request());
    await("deleted", Poll.NO_TIMEOUT, JsonNode::isMissingNode);
  }

  /** An active table refuses changes during a backup or an index's backfill. It may be missing. */
  private void requireWhenIdle(String operation, ObjectNode request) throws InterruptedException {
    var poll = poll(TIMEOUT);
    DynamoReply reply;
    do {
      reply = send(operation, request.toString());
    } while (!reply.ok() && reply.errorCode().equals("ResourceInUseException") && poll.pause());
    check(operation, reply, "ResourceNotFoundException");
  }

  private static Poll poll(Duration timeout) {
    var backoff = Backoff.ofMillis(5, 250);
    return Poll.of(timeout, _ -> backoff.next());
  }
}
