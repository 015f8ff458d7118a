package dev.stator.router.dax.codec;

import dev.stator.model.Bytes;
import dev.stator.model.capacity.Limits;
import dev.stator.model.error.ErrorCode;
import dev.stator.model.error.RequestException;
import dev.stator.model.item.AttributeNames;
import dev.stator.model.item.InvalidValue;
import dev.stator.model.item.ItemWriter;
import dev.stator.model.item.ValueType;
import dev.stator.model.table.KeyType;
import dev.stator.model.table.TableSchema;
import dev.stator.router.dax.attributes.AttributeLists;
import dev.stator.router.dax.cbor.CborReader;
import dev.stator.router.dax.cbor.CborTags;
import dev.stator.router.request.json.LegacyErrorMessages;
import dev.stator.router.support.memory.RequestMemory;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Decodes the keys, items and values of one call, and charges them to its memory.
 *
 * <p>As in a JSON request, a well-formed value that DynamoDB rejects becomes an {@link
 * InvalidValue}, so that the operation reports it in the right order. Otherwise the result is an
 * encoded {@link Bytes}.
 *
 * <p>A key without a sort key is its string or binary, or its number in CBOR. Any other key is the
 * partition key in CBOR, followed by the bare sort key. The rest of an item is the ID of an
 * attribute list, followed by the values.
 */
public final class ItemDecoder {
  /** One byte of CBOR can become a string, and several bytes in a buffer that doubles. */
  private static final int VALUE_BYTES = 64;

  /** A few bytes of CBOR can become a placeholder, a path and a node of a projection. */
  private static final int EXPRESSION_TERM_BYTES = 512;

  private static final int UNCHARGED_BYTES_MAX = 16 << 10;

  /** Larger than a legal key, so that the table's schema can decide the error for most keys. */
  private static final int KEY_BYTES_MAX = Limits.PLACEHOLDER_BYTES_MAX;

  private final ItemWriter writer = new ItemWriter(64);
  private final AttributeLists lists;
  private final RequestMemory memory;
  private int unchargedBytes;
  private boolean olderRules;

  public ItemDecoder(AttributeLists lists, RequestMemory memory) {
    this.lists = lists;
    this.memory = memory;
  }

  /** Selects DynamoDB's older wording of errors. */
  public void useOlderRules() {
    olderRules = true;
  }

  public Object key(Bytes key, TableSchema schema) {
    return decode(
        KEY_BYTES_MAX,
        () -> {
          writer.beginItem();
          keyAttributes(key, schema);
          writer.endItem();
        });
  }

  public Object item(Bytes key, Bytes values, TableSchema schema) {
    var in = new CborReader(values);
    var list = lists.forWrite(in.integer());
    memory.use((long) list.encoded().length() + values.length());
    return decode(
        Limits.ITEM_BYTES_MAX,
        () -> {
          writer.beginItem();
          keyAttributes(key, schema);
          for (var name : list.names()) {
            if (name.isEmpty()) {
              AttributeNames.check("");
            }
            writer.name(name);
            transcode(in);
          }
          in.end();
          writer.endItem();
        });
  }

  /** Decodes the start key of an index, which is a map with the names of its attributes. */
  public Object namedKey(Bytes key) {
    var in = new CborReader(key);
    return decode(
        KEY_BYTES_MAX,
        () -> {
          writer.beginItem();
          entries(in);
          writer.endItem();
        });
  }

  /** Decodes the next value. After an {@link InvalidValue} one, the reader is unusable. */
  Object value(CborReader in) {
    return decode(Limits.PLACEHOLDER_BYTES_MAX, () -> transcode(in));
  }

  private Object decode(int sizeMax, Runnable write) {
    writer.reset().limitSize(sizeMax);
    try {
      write.run();
      return writer.take();
    } catch (RequestException e) {
      if (e.code() != ErrorCode.VALIDATION) {
        throw e;
      }
      return new InvalidValue(e.text());
    }
  }

  private void keyAttributes(Bytes key, TableSchema schema) {
    var partitionKey = schema.partitionKey();
    var sortKey = schema.sortKey();
    writer.name(partitionKey.name());
    if (sortKey == null && partitionKey.type() != KeyType.N) {
      bare(key, partitionKey.type());
      return;
    }
    int length = sortKey == null ? key.length() : CborReader.lengthOfFirst(key);
    var in = new CborReader(key.slice(0, length));
    transcode(in);
    in.end();
    if (sortKey != null) {
      writer.name(sortKey.name());
      bare(key.slice(length, key.length() - length), sortKey.type());
    }
  }

  private void bare(Bytes content, KeyType type) {
    var _ =
        switch (type) {
          case S -> writer.string(validUtf8(content));
          case N -> writer.number(SortKeyNumbers.decode(content));
          case B -> writer.binary(content);
        };
  }

  private static String validUtf8(Bytes content) {
    var text = content.utf8();
    if (text.indexOf('\ufffd') >= 0 && !Bytes.utf8(text).equals(content)) {
      throw CborReader.malformed("a string key is not valid UTF-8");
    }
    return text;
  }

  /** The writer limits the depth of the recursion. */
  private void transcode(CborReader in) {
    countValue();
    var _ =
        switch (in.kind()) {
          case TEXT -> writer.string(in.text());
          case NUMBER -> writer.number(in.number());
          case BYTES -> writer.binary(in.bytes());
          case BOOLEAN -> writer.bool(in.flag());
          case NULL -> {
            in.skipNull();
            yield writer.nothing();
          }
          case MAP -> {
            writer.beginMap();
            entries(in);
            yield writer.endMap();
          }
          case ARRAY ->
              switch (in.tag()) {
                case CborTags.STRING_SET -> set(in, ValueType.SS);
                case CborTags.NUMBER_SET -> set(in, ValueType.NS);
                case CborTags.BINARY_SET -> set(in, ValueType.BS);
                default -> list(in);
              };
        };
  }

  private void entries(CborReader in) {
    in.beginMap();
    while (in.hasNext()) {
      var name = in.key();
      AttributeNames.check(name);
      writer.name(name);
      transcode(in);
    }
  }

  private ItemWriter list(CborReader in) {
    writer.beginList();
    in.beginArray();
    while (in.hasNext()) {
      transcode(in);
    }
    return writer.endList();
  }

  private ItemWriter set(CborReader in, ValueType type) {
    var given = new ArrayList<String>();
    writer.beginSet(type);
    in.beginArray();
    try {
      while (in.hasNext()) {
        element(in, type, olderRules && LegacyErrorMessages.showsMore(given) ? given : null);
      }
      return writer.endSet();
    } catch (RequestException e) {
      throw olderRules && e.code() == ErrorCode.VALIDATION
          ? RequestException.validation(LegacyErrorMessages.set(type, given, e.text()))
          : e;
    }
  }

  /**
   * @param given receives a string or binary as text, unless it is null
   */
  private void element(CborReader in, ValueType type, @Nullable List<String> given) {
    countValue();
    if (type == ValueType.BS) {
      var bytes = in.bytes();
      writer.binary(bytes);
      if (given != null) {
        given.add(Base64.getEncoder().encodeToString(bytes.toArray()));
      }
    } else if (type == ValueType.SS) {
      var text = in.text();
      writer.string(text);
      if (given != null) {
        given.add(text);
      }
    } else {
      writer.number(in.number());
    }
  }

  /** Charges the memory of one more decoded value. */
  private void countValue() {
    charge(VALUE_BYTES);
  }

  /** Charges the memory of one more path step or value in an expression. */
  void countExpressionTerm() {
    charge(EXPRESSION_TERM_BYTES);
  }

  private void charge(int bytes) {
    unchargedBytes += bytes;
    if (unchargedBytes >= UNCHARGED_BYTES_MAX) {
      memory.use(unchargedBytes);
      unchargedBytes = 0;
    }
  }
}
