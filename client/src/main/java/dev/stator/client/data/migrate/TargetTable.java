package dev.stator.client.data.migrate;

import dev.stator.client.CommandFailure;
import dev.stator.client.data.migrate.table.ItemKeys;
import dev.stator.client.data.migrate.table.RemoteTable;
import dev.stator.client.data.migrate.table.VectorIndexes;
import dev.stator.client.support.progress.Progress;
import dev.stator.runtime.retry.Poll;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.model.BillingMode;
import software.amazon.awssdk.services.dynamodb.model.CreateTableRequest;
import software.amazon.awssdk.services.dynamodb.model.DynamoDbException;
import software.amazon.awssdk.services.dynamodb.model.GlobalSecondaryIndex;
import software.amazon.awssdk.services.dynamodb.model.IndexStatus;
import software.amazon.awssdk.services.dynamodb.model.LocalSecondaryIndex;
import software.amazon.awssdk.services.dynamodb.model.OnDemandThroughput;
import software.amazon.awssdk.services.dynamodb.model.ProvisionedThroughput;
import software.amazon.awssdk.services.dynamodb.model.ProvisionedThroughputDescription;
import software.amazon.awssdk.services.dynamodb.model.ResourceInUseException;
import software.amazon.awssdk.services.dynamodb.model.ScanRequest;
import software.amazon.awssdk.services.dynamodb.model.TableDescription;
import software.amazon.awssdk.services.dynamodb.model.Tag;

/** Creates the target table from the source's definition, or checks an existing one. */
final class TargetTable {
  private TargetTable() {}

  /** Returns the description of an empty target that can receive the source's items. */
  static TableDescription prepare(
      RemoteTable source, TableDescription definition, RemoteTable target, Progress progress)
      throws InterruptedException {
    var vectors = source.vectorIndexes();
    boolean creates = target.find() == null;
    if (creates) {
      var tags = source.tags(definition.tableArn());
      var request = vectors.addTo(createRequest(definition, vectors, target.name(), tags));
      progress.say("Creating the " + target + ".");
      create(target, request);
    } else {
      progress.say("The " + target + " exists. Its definition is not changed.");
    }
    var existing = target.awaitCreated();
    checkSameKeys(definition, existing);
    checkVectorIndexes(vectors, target, creates, progress);
    if (target.endpoints().call(client -> hasItems(client, target.name()))) {
      throw new CommandFailure(
          "The " + target + " is not empty.",
          "To resume a migration, give its state file with --state. Otherwise delete the table or choose another with --target-table.");
    }
    if (target.ttlAttribute() != null) {
      throw new CommandFailure(
          "The " + target + " has TTL enabled, and would delete items during the copy.",
          "Disable TTL. The cut-over enables it if the source has it.");
    }
    return existing;
  }

  private static void create(RemoteTable target, CreateTableRequest request)
      throws InterruptedException {
    try {
      target.endpoints().call(client -> client.createTable(request));
    } catch (DynamoDbException e) {
      // After a lost response, the retry finds the table that the first attempt created.
      if (!(e instanceof ResourceInUseException)) {
        throw new CommandFailure(
            "Cannot create the " + target + ": " + e.getMessage() + ".",
            "Correct the cause, or create an empty table with the same keys, then repeat the command.");
      }
    }
    // DynamoDB's DescribeTable is eventually consistent, and can miss a new table.
    var poll = Poll.of(Duration.ofSeconds(30), Duration.ofMillis(200));
    var found = target.find();
    while (found == null && poll.pause()) {
      found = target.find();
    }
  }

  /** A server without vector indexes may ignore them in CreateTable. */
  private static void checkVectorIndexes(
      VectorIndexes wanted, RemoteTable target, boolean created, Progress progress)
      throws InterruptedException {
    var missing = new ArrayList<>(wanted.names());
    missing.removeAll(target.vectorIndexes().names());
    if (missing.isEmpty()) {
      return;
    }
    String problem =
        "The %s lacks these vector indexes of the source: %s."
            .formatted(target, String.join(", ", missing));
    if (created) {
      throw new CommandFailure(
          problem,
          "Upgrade the target and delete the table, or repeat the command to copy the items without these indexes.");
    }
    progress.say(problem);
  }

  private static boolean hasItems(DynamoDbClient client, String table) {
    var request = ScanRequest.builder().tableName(table).consistentRead(true).limit(1);
    while (true) {
      var page = client.scan(request.build());
      if (!page.items().isEmpty() || page.lastEvaluatedKey().isEmpty()) {
        return !page.items().isEmpty();
      }
      request.exclusiveStartKey(page.lastEvaluatedKey());
    }
  }

  static void checkSameKeys(TableDescription source, TableDescription target) {
    if (!keys(source).equals(keys(target))) {
      throw new CommandFailure(
          "The source's primary key is %s, but the target's is %s."
              .formatted(keys(source), keys(target)),
          "Choose another table with --target-table.");
    }
  }

  private static List<String> keys(TableDescription table) {
    return table.keySchema().stream()
        .flatMap(key ->
            table.attributeDefinitions().stream()
                .filter(each -> each.attributeName().equals(key.attributeName())))
        .map(
            attribute -> attribute.attributeName() + " (" + attribute.attributeTypeAsString() + ")")
        .toList();
  }

  static boolean isProvisioned(TableDescription table) {
    var billing = table.billingModeSummary();
    return (billing == null || billing.billingMode() != BillingMode.PAY_PER_REQUEST)
        && table.provisionedThroughput() != null
        && table.provisionedThroughput().readCapacityUnits() > 0;
  }

  private static CreateTableRequest createRequest(
      TableDescription source, VectorIndexes vectors, String name, List<Tag> tags) {
    boolean provisioned = isProvisioned(source);
    var globals =
        source.globalSecondaryIndexes().stream()
            .filter(index -> index.indexStatus() != IndexStatus.DELETING)
            .map(index ->
                GlobalSecondaryIndex.builder()
                    .indexName(index.indexName())
                    .keySchema(index.keySchema())
                    .projection(index.projection())
                    .provisionedThroughput(
                        provisioned ? throughput(index.provisionedThroughput()) : null)
                    .onDemandThroughput(provisioned ? null : limits(index.onDemandThroughput()))
                    .build())
            .toList();
    var locals =
        source.localSecondaryIndexes().stream()
            .map(index ->
                LocalSecondaryIndex.builder()
                    .indexName(index.indexName())
                    .keySchema(index.keySchema())
                    .projection(index.projection())
                    .build())
            .toList();
    // CreateTable rejects the definition of an attribute that no key or search schema uses.
    var keyAttributes = new HashSet<>(ItemKeys.of(source).names());
    globals.forEach(
        index -> index.keySchema().forEach(key -> keyAttributes.add(key.attributeName())));
    locals.forEach(
        index -> index.keySchema().forEach(key -> keyAttributes.add(key.attributeName())));
    vectors.searchAttributes().forEach(keyAttributes::add);
    return CreateTableRequest.builder()
        .tableName(name)
        .keySchema(source.keySchema())
        .attributeDefinitions(
            source.attributeDefinitions().stream()
                .filter(each -> keyAttributes.contains(each.attributeName()))
                .toList())
        .billingMode(provisioned ? BillingMode.PROVISIONED : BillingMode.PAY_PER_REQUEST)
        .provisionedThroughput(provisioned ? throughput(source.provisionedThroughput()) : null)
        .onDemandThroughput(provisioned ? null : limits(source.onDemandThroughput()))
        .globalSecondaryIndexes(globals.isEmpty() ? null : globals)
        .localSecondaryIndexes(locals.isEmpty() ? null : locals)
        .streamSpecification(
            RemoteTable.streamArn(source) == null ? null : source.streamSpecification())
        .tableClass(
            source.tableClassSummary() == null
                ? null
                : source.tableClassSummary().tableClassAsString())
        .tags(tags.isEmpty() ? null : tags)
        .build();
  }

  private static ProvisionedThroughput throughput(ProvisionedThroughputDescription source) {
    return ProvisionedThroughput.builder()
        .readCapacityUnits(source.readCapacityUnits())
        .writeCapacityUnits(source.writeCapacityUnits())
        .build();
  }

  /** DescribeTable shows a removed limit as -1. */
  private static @Nullable OnDemandThroughput limits(@Nullable OnDemandThroughput source) {
    if (source == null) {
      return null;
    }
    Long reads = positive(source.maxReadRequestUnits());
    Long writes = positive(source.maxWriteRequestUnits());
    return reads == null && writes == null
        ? null
        : OnDemandThroughput.builder()
            .maxReadRequestUnits(reads)
            .maxWriteRequestUnits(writes)
            .build();
  }

  private static @Nullable Long positive(@Nullable Long limit) {
    return limit != null && limit > 0 ? limit : null;
  }
}
