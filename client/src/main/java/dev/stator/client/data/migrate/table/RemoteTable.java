package dev.stator.client.data.migrate.table;

import dev.stator.client.CommandFailure;
import dev.stator.client.support.table.Endpoints;
import dev.stator.runtime.retry.Backoff;
import dev.stator.runtime.retry.Poll;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.model.DynamoDbException;
import software.amazon.awssdk.services.dynamodb.model.ListTagsOfResourceRequest;
import software.amazon.awssdk.services.dynamodb.model.ResourceNotFoundException;
import software.amazon.awssdk.services.dynamodb.model.TableDescription;
import software.amazon.awssdk.services.dynamodb.model.TableStatus;
import software.amazon.awssdk.services.dynamodb.model.Tag;
import software.amazon.awssdk.services.dynamodb.model.TimeToLiveStatus;

/** A table at a DynamoDB endpoint, and the operations on its definition. */
public record RemoteTable(Endpoints<DynamoDbClient> endpoints, String name) {
  /** Returns the table's description, or null if the table does not exist. */
  public @Nullable TableDescription find() throws InterruptedException {
    try {
      return endpoints.call(client -> client.describeTable(r -> r.tableName(name))).table();
    } catch (ResourceNotFoundException e) {
      return null;
    } catch (SdkException e) {
      throw new CommandFailure(
          "Cannot describe the " + this + ": " + e.getMessage() + ".",
          "Check the address, region and credentials of the " + endpoints.role() + ".");
    }
  }

  public TableDescription describe() throws InterruptedException {
    var description = find();
    if (description == null) {
      throw new CommandFailure(
          "The " + this + " does not exist.", "Check the table name, the address and the region.");
    }
    return description;
  }

  /** Returns a value that differs between tables, also between successive tables of one name. */
  public static String identity(TableDescription table) {
    // Not every implementation returns a table ID.
    return table.tableId() != null
        ? table.tableId()
        : table.tableArn() + "@" + table.creationDateTime();
  }

  /** Returns the ARN of the table's stream, or null if no stream is enabled. */
  public static @Nullable String streamArn(TableDescription table) {
    var stream = table.streamSpecification();
    return stream != null && Boolean.TRUE.equals(stream.streamEnabled())
        ? table.latestStreamArn()
        : null;
  }

  /** Waits until the table is no longer being created. */
  public TableDescription awaitCreated() throws InterruptedException {
    var backoff = Backoff.ofMillis(20, 2_000);
    var poll = Poll.of(Poll.NO_TIMEOUT, _ -> backoff.next());
    var description = describe();
    while (description.tableStatus() == TableStatus.CREATING && poll.pause()) {
      description = describe();
    }
    return description;
  }

  public VectorIndexes vectorIndexes() throws InterruptedException {
    return endpoints.call(client -> VectorIndexes.describe(client, name));
  }

  /** Returns the TTL attribute, or null if TTL is off or the endpoint has no TTL. */
  public @Nullable String ttlAttribute() throws InterruptedException {
    var response = callIfSupported(client -> client.describeTimeToLive(r -> r.tableName(name)));
    var ttl = response == null ? null : response.timeToLiveDescription();
    boolean enabled =
        ttl != null
            && (ttl.timeToLiveStatus() == TimeToLiveStatus.ENABLED
                || ttl.timeToLiveStatus() == TimeToLiveStatus.ENABLING);
    return ttl != null && enabled ? ttl.attributeName() : null;
  }

  /** Enables TTL, unless it is already enabled for this attribute. */
  public void enableTtl(String attribute) throws InterruptedException {
    try {
      endpoints.call(client ->
          client.updateTimeToLive(r ->
              r.tableName(name)
                  .timeToLiveSpecification(s -> s.enabled(true).attributeName(attribute))));
    } catch (DynamoDbException e) {
      if (!attribute.equals(ttlAttribute())) {
        throw e;
      }
    }
  }

  /** Returns the tags, except for those that only AWS may set. */
  public List<Tag> tags(String arn) throws InterruptedException {
    var tags =
        callIfSupported(client -> {
          var all = new ArrayList<Tag>();
          var request = ListTagsOfResourceRequest.builder().resourceArn(arn);
          while (true) {
            var page = client.listTagsOfResource(request.build());
            all.addAll(page.tags());
            if (page.nextToken() == null) {
              return all;
            }
            request.nextToken(page.nextToken());
          }
        });
    return tags == null
        ? List.of()
        : tags.stream().filter(tag -> !tag.key().startsWith("aws:")).toList();
  }

  private <T> @Nullable T callIfSupported(Function<DynamoDbClient, T> operation)
      throws InterruptedException {
    try {
      return endpoints.call(operation);
    } catch (DynamoDbException e) {
      if (hasCode(e, "UnknownOperationException")) {
        return null;
      }
      throw e;
    }
  }

  static boolean hasCode(DynamoDbException e, String code) {
    return e.awsErrorDetails() != null && code.equals(e.awsErrorDetails().errorCode());
  }

  @Override
  public String toString() {
    return endpoints.role() + " table " + name + " at " + endpoints.url();
  }
}
