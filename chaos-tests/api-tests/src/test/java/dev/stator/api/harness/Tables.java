package dev.stator.api.harness;

import dev.stator.testing.Await;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.model.AttributeDefinition;
import software.amazon.awssdk.services.dynamodb.model.BackupStatus;
import software.amazon.awssdk.services.dynamodb.model.BillingMode;
import software.amazon.awssdk.services.dynamodb.model.CreateTableRequest;
import software.amazon.awssdk.services.dynamodb.model.KeySchemaElement;
import software.amazon.awssdk.services.dynamodb.model.KeyType;
import software.amazon.awssdk.services.dynamodb.model.ResourceInUseException;
import software.amazon.awssdk.services.dynamodb.model.ResourceNotFoundException;
import software.amazon.awssdk.services.dynamodb.model.TableStatus;

/** The tables of one test class: names that nobody else has, deleted after the class. */
public final class Tables implements AutoCloseable {

  private final DynamoDbClient dynamo;
  private final Supplier<String> names;
  private final List<String> given = new ArrayList<>();

  public Tables(DynamoDbClient dynamo, Supplier<String> names) {
    this.dynamo = dynamo;
    this.names = names;
  }

  /** A name for a table that the test creates itself; the table, if any, is deleted at the end. */
  public String newName() {
    var name = names.get();
    given.add(name);
    return name;
  }

  /**
   * Creates an on-demand table and waits until it is active.
   *
   * @param keys the partition key and, if any, the sort key: {@code create("pk:S", "sk:N")}
   * @return the table's name
   */
  public String create(String... keys) {
    return create(request -> keys(request, keys));
  }

  /**
   * Creates a table and waits until it is active.
   *
   * @param how completes the request, which already has a name and is on demand
   * @return the table's name
   */
  public String create(Consumer<CreateTableRequest.Builder> how) {
    var name = newName();
    dynamo.createTable(
        request -> how.accept(request.tableName(name).billingMode(BillingMode.PAY_PER_REQUEST)));
    awaitActive(name);
    return name;
  }

  /** Sets the key schema and the definitions of its attributes, given as {@code "name:TYPE"}. */
  public static void keys(CreateTableRequest.Builder request, String... keys) {
    var definitions = new ArrayList<AttributeDefinition>();
    for (String key : keys) {
      definitions.add(attribute(key));
    }
    request.attributeDefinitions(definitions).keySchema(keySchema(keys));
  }

  /** The partition key and, if any, the sort key; a type after a colon is passed over. */
  public static List<KeySchemaElement> keySchema(String... keys) {
    var schema = new ArrayList<KeySchemaElement>();
    for (String key : keys) {
      schema.add(
          KeySchemaElement.builder()
              .attributeName(nameOf(key))
              .keyType(schema.isEmpty() ? KeyType.HASH : KeyType.RANGE)
              .build());
    }
    return schema;
  }

  /** The definition of a key attribute, given as {@code "name:TYPE"}. */
  public static AttributeDefinition attribute(String key) {
    return AttributeDefinition.builder()
        .attributeName(nameOf(key))
        .attributeType(key.substring(key.lastIndexOf(':') + 1))
        .build();
  }

  private static String nameOf(String key) {
    int colon = key.lastIndexOf(':');
    return colon < 0 ? key : key.substring(0, colon);
  }

  public void awaitActive(String name) {
    Await.until(name + " is active", () -> status(name) == TableStatus.ACTIVE);
  }

  /** Creates a backup, waits until it is available, and returns its ARN. */
  public String backUp(String name) {
    String arn =
        dynamo.createBackup(r -> r.tableName(name).backupName("test")).backupDetails().backupArn();
    Await.until(
        "the backup is available",
        () ->
            dynamo
                    .describeBackup(r -> r.backupArn(arn))
                    .backupDescription()
                    .backupDetails()
                    .backupStatus()
                == BackupStatus.AVAILABLE);
    return arn;
  }

  public void awaitGone(String name) {
    Await.until(name + " is gone", () -> status(name) == TableStatus.UNKNOWN_TO_SDK_VERSION);
  }

  /** {@code UNKNOWN_TO_SDK_VERSION}: there is no such table. */
  private TableStatus status(String name) {
    try {
      return dynamo.describeTable(request -> request.tableName(name)).table().tableStatus();
    } catch (ResourceNotFoundException e) {
      return TableStatus.UNKNOWN_TO_SDK_VERSION;
    }
  }

  /** Deletes what is left, without waiting until it is gone. */
  @Override
  public void close() {
    for (String name : given) {
      Await.until("a test's table can be deleted: " + name, () -> deletedOrGone(name));
    }
  }

  private boolean deletedOrGone(String name) {
    try {
      dynamo.deleteTable(request -> request.tableName(name));
      return true;
    } catch (ResourceNotFoundException e) {
      return true;
    } catch (ResourceInUseException e) {
      return status(name) == TableStatus.DELETING;
    }
  }
}
