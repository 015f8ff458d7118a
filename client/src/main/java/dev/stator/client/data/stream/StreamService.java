package dev.stator.client.data.stream;

import dev.stator.client.HostPort;
import dev.stator.client.support.discovery.Routers;
import dev.stator.client.support.http.ClientSecurity;
import dev.stator.client.support.http.SdkConnection;
import dev.stator.client.support.table.Endpoints;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.dynamodb.model.GetRecordsResponse;
import software.amazon.awssdk.services.dynamodb.model.Shard;
import software.amazon.awssdk.services.dynamodb.model.ShardIteratorType;
import software.amazon.awssdk.services.dynamodb.model.StreamDescription;
import software.amazon.awssdk.services.dynamodb.model.StreamRecord;
import software.amazon.awssdk.services.dynamodb.model.StreamStatus;
import software.amazon.awssdk.services.dynamodb.streams.DynamoDbStreamsClient;

/** Calls DynamoDB Streams, failing over between routers. */
final class StreamService implements AutoCloseable {
  private static final int CONNECTIONS = 50;

  private final Endpoints<DynamoDbStreamsClient> routers;

  /**
   * @param onOutage runs when no router responds to a call, which is then retried
   */
  StreamService(Routers cluster, Runnable onOutage) {
    routers =
        Endpoints.withoutTimeout(
            cluster.endpoints(), endpoint -> client(endpoint, cluster.security()), onOutage);
  }

  private static DynamoDbStreamsClient client(HostPort endpoint, ClientSecurity security) {
    return SdkConnection.configure(DynamoDbStreamsClient.builder(), endpoint, security, CONNECTIONS)
        .build();
  }

  /** Returns the ARN of the table's latest stream, or null if it never had one. */
  @Nullable String latestStream(String table) throws InterruptedException {
    var streams = routers.call(router -> router.listStreams(r -> r.tableName(table))).streams();
    return streams.stream()
        .map(stream -> stream.streamArn())
        .max(Comparator.naturalOrder()) // An ARN ends with the stream's creation time.
        .orElse(null);
  }

  /**
   * A stream with all its shards.
   *
   * @param enabled whether the stream was ENABLED or ENABLING before its shards were listed
   */
  record Described(boolean enabled, List<Shard> shards) {}

  Described describe(String arn) throws InterruptedException {
    var first = page(arn, null);
    var shards = new ArrayList<>(first.shards());
    for (var last = first.lastEvaluatedShardId(); last != null; ) {
      var page = page(arn, last);
      shards.addAll(page.shards());
      last = page.lastEvaluatedShardId();
    }
    var status = first.streamStatus();
    return new Described(status == StreamStatus.ENABLED || status == StreamStatus.ENABLING, shards);
  }

  private StreamDescription page(String arn, @Nullable String after) throws InterruptedException {
    return routers
        .call(router -> router.describeStream(r -> r.streamArn(arn).exclusiveStartShardId(after)))
        .streamDescription();
  }

  String iterator(String arn, String shardId, ShardIteratorType type, @Nullable String number)
      throws InterruptedException {
    return routers
        .call(router ->
            router.getShardIterator(r ->
                r.streamArn(arn).shardId(shardId).shardIteratorType(type).sequenceNumber(number)))
        .shardIterator();
  }

  /** Returns a shard's oldest record, or null if its first page is empty. */
  @Nullable StreamRecord oldest(String arn, String shardId) throws InterruptedException {
    var iterator = iterator(arn, shardId, ShardIteratorType.TRIM_HORIZON, null);
    var page = routers.call(router -> router.getRecords(r -> r.shardIterator(iterator).limit(1)));
    return page.records().isEmpty() ? null : page.records().getFirst().dynamodb();
  }

  GetRecordsResponse records(String iterator) throws InterruptedException {
    return routers.call(router -> router.getRecords(r -> r.shardIterator(iterator)));
  }

  @Override
  public void close() {
    routers.close();
  }
}
