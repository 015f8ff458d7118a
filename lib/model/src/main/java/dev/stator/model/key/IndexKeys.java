package dev.stator.model.key;

import dev.stator.model.Bytes;
import dev.stator.model.capacity.Limits;
import dev.stator.model.error.RequestException;
import dev.stator.model.expression.UpdateExpression;
import dev.stator.model.item.Items;
import dev.stator.model.item.ValueType;
import dev.stator.model.table.IndexSchema;
import dev.stator.model.table.KeyAttribute;
import dev.stator.model.table.TableSchema;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Rejects attribute values that are invalid as keys of a secondary index: of the wrong type, empty
 * or too long. An item that lacks such an attribute is stored in the table but not in the index.
 *
 * <p>If several indexes reject an item, the error names the first by name, as in DynamoDB.
 */
public final class IndexKeys {
  private static final String INVALID = "One or more parameter values were invalid: ";
  private static final String NOT_VALID = "One or more parameter values are not valid. ";
  private static final String EMPTY =
      "The AttributeValue for a key attribute cannot contain an empty ";

  private IndexKeys() {}

  /** An attribute value that is invalid as a key of an index. */
  private record Misfit(
      String indexName, KeyAttribute attribute, boolean partitionKey, Bytes value) {
    boolean wrongType() {
      return !Items.type(value).name().equals(attribute.type().name());
    }

    boolean empty() {
      return Items.scalarLength(value) == 0;
    }

    String emptyValue() {
      return EMPTY + (Items.type(value) == ValueType.S ? "string" : "binary") + " value.";
    }
  }

  /**
   * Checks the index keys of a whole item.
   *
   * @throws RequestException with DynamoDB's message
   */
  public static void checkItem(TableSchema schema, Bytes item) {
    var misfit = firstMisfit(schema, item, null);
    if (misfit != null) {
      throw refusal(misfit);
    }
  }

  /**
   * Checks a scan's start key against the index that is read, or else against all indexes of the
   * table. The table's own keys count as index keys here.
   *
   * @throws RequestException with DynamoDB's message
   */
  public static void checkPlace(ItemOrder order, Bytes place) {
    var read = order.index();
    var indexes = read == null ? order.table().indexes() : List.of(read);
    indexes.stream()
        .sorted(Comparator.comparing(IndexSchema::name))
        .flatMap(index -> misfits(order.table(), index, place))
        .findFirst()
        .ifPresent(misfit -> {
          throw refusal(misfit);
        });
  }

  private static Stream<Misfit> misfits(TableSchema schema, IndexSchema index, Bytes place) {
    var misfits = new ArrayList<Misfit>();
    for (var key : ItemOrder.of(schema, index).position()) {
      var value = Items.attribute(place, key.name());
      if (value != null) {
        misfits.add(new Misfit(index.name(), key, false, value));
      }
    }
    return misfits.stream().filter(misfit -> misfit.wrongType() || misfit.empty());
  }

  /**
   * Checks the new values of the attributes that an update names.
   *
   * @throws RequestException with DynamoDB's message
   */
  public static void checkUpdated(TableSchema schema, UpdateExpression update, Bytes after) {
    var misfit = firstMisfit(schema, after, update);
    if (misfit != null) {
      throw switch (update.form()) {
        case EXPRESSION -> refusalOfUpdate(misfit);
        case ATTRIBUTE_UPDATES -> refusal(misfit);
      };
    }
  }

  /**
   * Rejects an empty or too long value that an update expression assigns to an index key.
   *
   * @throws RequestException with DynamoDB's message
   */
  public static void checkGiven(TableSchema schema, String name, Bytes value) {
    Misfit first = null;
    for (var index : schema.indexes()) {
      if (first == null || index.name().compareTo(first.indexName) < 0) {
        var misfit = misfit(index, name, value);
        first = misfit == null ? first : misfit;
      }
    }
    if (first != null) {
      throw first.empty() ? refusalOfUpdate(first) : refusal(first);
    }
  }

  private static @Nullable Misfit misfit(IndexSchema index, String name, Bytes value) {
    for (int place = 0; place < index.keys().size(); place++) {
      var key = index.keys().get(place);
      boolean partitionKey = place < index.hashKeys();
      if (key.name().equals(name) && !fits(key, partitionKey, value)) {
        return new Misfit(index.name(), key, partitionKey, value);
      }
    }
    return null;
  }

  /** Returns the error for a value that does not {@linkplain #fits fit} a partition key. */
  public static RequestException invalidPartitionKey(
      String indexName, KeyAttribute attribute, Bytes value) {
    return refusal(new Misfit(indexName, attribute, true, value));
  }

  private static RequestException refusal(Misfit misfit) {
    if (misfit.wrongType()) {
      return mismatch(misfit.indexName, misfit.attribute, Items.type(misfit.value));
    }
    if (misfit.empty()) {
      return RequestException.emptyKeyValue(
          NOT_VALID
              + "A value specified for a secondary index key is not supported. "
              + misfit.emptyValue()
              + " IndexName: "
              + misfit.indexName
              + ", IndexKey: "
              + misfit.attribute.name());
    }
    return RequestException.validation(
        INVALID
            + "Size limit exceeded for Index Key "
            + misfit.attribute.name()
            + " Actual Size: "
            + Items.scalarLength(misfit.value)
            + " bytes Max Size: "
            + bytesMax(misfit.partitionKey)
            + " bytes IndexName: "
            + misfit.indexName);
  }

  private static RequestException refusalOfUpdate(Misfit misfit) {
    if (misfit.wrongType()) {
      return RequestException.validation(
          "The update expression attempted to update the secondary index key to unsupported type");
    }
    if (misfit.empty()) {
      return RequestException.emptyKeyValue(
          NOT_VALID
              + "The update expression attempted to update a secondary index key to a value that is not supported. "
              + misfit.emptyValue());
    }
    return RequestException.validation(
        "The update expression attempted to update the secondary index key beyond allowed size limits");
  }

  /**
   * Returns the error for an attribute whose type differs from that of an index key with its name,
   * or null.
   */
  public static @Nullable RequestException mismatch(
      TableSchema schema, String name, ValueType type) {
    IndexSchema first = null;
    KeyAttribute key = null;
    for (var index : schema.indexes()) {
      for (var attribute : index.keys()) {
        if (attribute.name().equals(name)
            && !attribute.type().name().equals(type.name())
            && (first == null || index.name().compareTo(first.name()) < 0)) {
          first = index;
          key = attribute;
        }
      }
    }
    return first == null || key == null ? null : mismatch(first.name(), key, type);
  }

  private static RequestException mismatch(String indexName, KeyAttribute key, ValueType type) {
    return RequestException.validation(
        INVALID
            + "Type mismatch for Index Key "
            + key.name()
            + " Expected: "
            + key.type()
            + " Actual: "
            + type
            + " IndexName: "
            + indexName);
  }

  /**
   * @param update if not null, only the attributes that it sets are checked. Values from before an
   *     index was added must not block changes to other attributes
   */
  private static @Nullable Misfit firstMisfit(
      TableSchema schema, Bytes item, @Nullable UpdateExpression update) {
    Misfit first = null;
    for (var index : schema.indexes()) {
      if (first == null || index.name().compareTo(first.indexName) < 0) {
        var misfit = misfit(index, item, update);
        first = misfit == null ? first : misfit;
      }
    }
    return first;
  }

  private static @Nullable Misfit misfit(
      IndexSchema index, Bytes item, @Nullable UpdateExpression update) {
    for (int place = 0; place < index.keys().size(); place++) {
      var attribute = index.keys().get(place);
      if (update == null || names(update, attribute.name())) {
        var value = Items.attribute(item, attribute.name());
        if (value != null && !fits(attribute, place < index.hashKeys(), value)) {
          return new Misfit(index.name(), attribute, place < index.hashKeys(), value);
        }
      }
    }
    return null;
  }

  private static boolean names(UpdateExpression update, String attribute) {
    for (var action : update.actions()) {
      if (action.path().root().equals(attribute)) {
        return true;
      }
    }
    return false;
  }

  /** Whether an item belongs in an index: it has all key attributes, and they are valid. */
  public static boolean fits(IndexSchema index, Bytes item) {
    for (int place = 0; place < index.keys().size(); place++) {
      var attribute = index.keys().get(place);
      var value = Items.attribute(item, attribute.name());
      if (value == null || !fits(attribute, place < index.hashKeys(), value)) {
        return false;
      }
    }
    return true;
  }

  /** Whether a value has the type of a key attribute, and is neither empty nor too long. */
  public static boolean fits(KeyAttribute attribute, boolean partitionKey, Bytes value) {
    if (!Items.type(value).name().equals(attribute.type().name())) {
      return false;
    }
    if (Items.type(value) == ValueType.N) {
      return true;
    }
    int length = Items.scalarLength(value);
    return length > 0 && length <= bytesMax(partitionKey);
  }

  /**
   * The limit for each attribute. DynamoDB documents no combined limit for the attributes of one
   * key.
   */
  private static int bytesMax(boolean partitionKey) {
    return partitionKey ? Limits.PARTITION_KEY_BYTES_MAX : Limits.SORT_KEY_BYTES_MAX;
  }
}
