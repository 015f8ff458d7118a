package dev.stator.deploy.damage;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.stator.testing.Await;
import dev.stator.testing.LocalStator;
import java.io.IOException;
import java.net.URI;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.model.AttributeDefinition;
import software.amazon.awssdk.services.dynamodb.model.AttributeValue;
import software.amazon.awssdk.services.dynamodb.model.BillingMode;
import software.amazon.awssdk.services.dynamodb.model.KeySchemaElement;
import software.amazon.awssdk.services.dynamodb.model.KeyType;
import software.amazon.awssdk.services.dynamodb.model.ScalarAttributeType;
import software.amazon.awssdk.services.dynamodb.model.TableStatus;
import software.amazon.awssdk.services.dynamodb.model.Tag;
import software.amazon.awssdk.services.dynamodb.model.WriteRequest;

/** Changes items and metadata through the API, and checks that the latest changes remain. */
final class AcknowledgedWrites implements AutoCloseable {
  private static final String TABLE = "Damage";
  private static final int BATCH_ITEMS = 25;
  private static final int BATCHES = 4;

  private final DynamoDbClient dynamo;
  private final String arn;
  private final Set<Map<String, AttributeValue>> items = new HashSet<>();
  private int tagChanges;

  AcknowledgedWrites(DamageCluster cluster) throws IOException {
    var key = cluster.security.adminCredentials();
    dynamo =
        DynamoDbClient.builder()
            .endpointOverride(URI.create("https://127.0.0.1:" + cluster.apiPort))
            .region(Region.US_EAST_1)
            .credentialsProvider(
                StaticCredentialsProvider.create(
                    AwsBasicCredentials.create(key.accessKeyId(), key.secret())))
            .httpClientBuilder(
                UrlConnectionHttpClient.builder()
                    .tlsTrustManagersProvider(
                        () -> LocalStator.trustManagers(cluster.security.caCertificate())))
            .build();
    arn =
        dynamo
            .createTable(r ->
                r.tableName(TABLE)
                    .attributeDefinitions(
                        AttributeDefinition.builder()
                            .attributeName("id")
                            .attributeType(ScalarAttributeType.N)
                            .build())
                    .keySchema(
                        KeySchemaElement.builder()
                            .attributeName("id")
                            .keyType(KeyType.HASH)
                            .build())
                    .billingMode(BillingMode.PAY_PER_REQUEST))
            .tableDescription()
            .tableArn();
    Await.until(
        "the table is active",
        () ->
            dynamo.describeTable(r -> r.tableName(TABLE)).table().tableStatus()
                == TableStatus.ACTIVE);
  }

  void addItems() {
    for (int batch = 0; batch < BATCHES; batch++) {
      var puts = new ArrayList<WriteRequest>();
      for (int i = 0; i < BATCH_ITEMS; i++) {
        var item = Map.of("id", AttributeValue.fromN(Integer.toString(items.size())));
        items.add(item);
        puts.add(WriteRequest.builder().putRequest(put -> put.item(item)).build());
      }
      Await.until(
          "the batch is written",
          () ->
              dynamo
                  .batchWriteItem(r -> r.requestItems(Map.of(TABLE, puts)))
                  .unprocessedItems()
                  .isEmpty());
    }
  }

  /** Changes a tag, and returns its new value. */
  String changeMetadata() {
    String value = "change-" + ++tagChanges + "-end";
    dynamo.tagResource(
        r -> r.resourceArn(arn).tags(Tag.builder().key("latest").value(value).build()));
    return value;
  }

  void assertItemsRemain() {
    var found =
        dynamo.scanPaginator(r -> r.tableName(TABLE).consistentRead(true)).items().stream()
            .toList();
    assertEquals(items.size(), found.size(), "the number of items");
    assertEquals(items, Set.copyOf(found));
  }

  @Override
  public void close() {
    dynamo.close();
  }
}
