package dev.stator.client.experiment.bench.driver;

import dev.stator.client.HostPort;
import dev.stator.client.support.http.RequestHead;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * An encoded HTTP request with fixed-width placeholders for the invocation ID, the key and the
 * sequence number. Sending a request only fills them in and copies the bytes, which saves CPU in
 * the generator. Not thread-safe.
 */
public final class RequestTemplate {
  static final int KEY_DIGITS = 15;
  static final int SEQUENCE_DIGITS = 12;

  /**
   * DynamoDB's size of an item without its padding: the names pk, s and v, and the values of pk and
   * s.
   */
  static final int ITEM_OVERHEAD_BYTES = 2 + 1 + KEY_DIGITS + 1 + SEQUENCE_DIGITS + 1;

  private static final int LENGTH_DIGITS = Integer.toString(Integer.MAX_VALUE).length();
  private static final String REQUEST_LINE = "POST / HTTP/1.1\r\n";
  private static final String ID_GAP = "00000000-0000-4000-8000-000000000000";
  private static final String KEY_GAP = "~".repeat(KEY_DIGITS);
  private static final String SEQUENCE_GAP = "^".repeat(SEQUENCE_DIGITS);
  private static final String SORT_GAP = "|".repeat(KEY_DIGITS);
  private static final String FIELD_GAP = "`";
  private static final String LIMIT_GAP = "<<<";
  private static final String PARTITION_KEY = "{\"S\":\"k" + KEY_GAP + "\"}";
  private static final String SEQUENCE = "{\"S\":\"" + SEQUENCE_GAP + "\"}";
  private static final int FIELD_NAME_BYTES = "field0".length();

  private final byte[] bytes;
  private final int[] idAt;
  private final int[] keyAt;
  private final int[] sequenceAt;
  private final int bodyAt;
  private final int[] sortAt;
  private final int consecutiveItems;
  private final int fieldAt;
  private final int limitAt;
  private final ItemKeys keys;

  private RequestTemplate(Op op, String request, ItemKeys keys) {
    this.bytes = request.getBytes(StandardCharsets.US_ASCII);
    this.idAt = offsets(request, ID_GAP);
    this.keyAt = offsets(request, KEY_GAP);
    this.sequenceAt = offsets(request, SEQUENCE_GAP);
    this.bodyAt = request.indexOf("\r\n\r\n") + 4;
    this.sortAt = offsets(request, SORT_GAP);
    this.consecutiveItems = op.namesConsecutiveItems() ? keyAt.length : 1;
    this.fieldAt = request.indexOf(FIELD_GAP);
    this.limitAt = request.indexOf(LIMIT_GAP);
    this.keys = keys;
  }

  private static int[] offsets(String request, String gap) {
    return IntStream.iterate(
            request.indexOf(gap), at -> at >= 0, at -> request.indexOf(gap, at + gap.length()))
        .toArray();
  }

  /** Returns the partition key of an item of a table without a sort key. */
  public static String partitionKey(long key) {
    String digits = Long.toString(key);
    return "k" + "0".repeat(KEY_DIGITS - digits.length()) + digits;
  }

  static RequestTemplate of(Op op, TemplateSettings settings) {
    String body = body(op, settings);
    if (settings.returnsUnits()) {
      body = "{\"ReturnConsumedCapacity\":\"INDEXES\"," + body.substring(1);
    }
    String request = RequestHead.of(settings.host(), op.operation(), ID_GAP, body.length()) + body;
    return new RequestTemplate(op, request, settings.keys());
  }

  /** Returns only the lines before the body, for requests whose JSON is written elsewhere. */
  static RequestTemplate head(Op op, HostPort router) {
    String head = RequestHead.of(router.toString(), op.operation(), ID_GAP, Integer.MAX_VALUE);
    return new RequestTemplate(op, head, TemplateSettings.NONE.keys());
  }

  /**
   * The settings that all requests of a run share.
   *
   * @param itemBytes DynamoDB's size of the items
   * @param insertOnly whether a conditional put requires the item to be absent instead of present
   * @param consistent reads are strongly consistent
   * @param fields attributes that share the size of an item, from 1 to 10; an update writes one
   * @param requestItems items per transaction, batch or query; 0 for the default
   * @param transactionUpdates a transaction increments a counter in its items instead of putting
   *     them
   * @param expiryEpochSeconds the attribute {@code ttl} of the items that are put; 0 for none
   * @param returnsUnits requests ask for their consumed capacity
   */
  public record TemplateSettings(
      String host,
      String table,
      int itemBytes,
      boolean insertOnly,
      boolean consistent,
      ItemKeys keys,
      int fields,
      int requestItems,
      boolean transactionUpdates,
      long expiryEpochSeconds,
      boolean returnsUnits) {
    /** For a load whose operations bring their own JSON. */
    public static final TemplateSettings NONE =
        new TemplateSettings("", "", 0, false, false, new ItemKeys(1, 1), 1, 0, false, 0, false);

    long rows() {
      return keys.rows();
    }

    /** The size of each field's value. */
    int fillerBytes() {
      return Math.max(1, (itemBytes - overheadBytes(rows(), fields)) / fields);
    }
  }

  /** Returns the size of an item without the values of its fields. */
  public static int overheadBytes(long rows, int fields) {
    int sortKeyBytes = rows > 1 ? 2 + KEY_DIGITS : 0;
    return ITEM_OVERHEAD_BYTES + sortKeyBytes + (fields == 1 ? 0 : fields * FIELD_NAME_BYTES - 1);
  }

  private static String fields(int count, String value) {
    return IntStream.range(0, count)
        .mapToObj(field -> ",\"" + (count == 1 ? "v" : "field" + field) + "\":" + value)
        .collect(Collectors.joining());
  }

  private static String key(TemplateSettings settings) {
    String sortKey = settings.rows() > 1 ? ",\"sk\":{\"S\":\"" + SORT_GAP + "\"}" : "";
    return "\"pk\":" + PARTITION_KEY + sortKey;
  }

  private static String filler(TemplateSettings settings) {
    return "{\"S\":\"" + "x".repeat(settings.fillerBytes()) + "\"}";
  }

  private static String item(TemplateSettings settings) {
    long expiry = settings.expiryEpochSeconds();
    return "\"Item\":{"
        + key(settings)
        + ",\"s\":"
        + SEQUENCE
        + fields(settings.fields(), filler(settings))
        + (expiry == 0 ? "}" : ",\"ttl\":{\"N\":\"" + expiry + "\"}}");
  }

  static String body(Op op, TemplateSettings settings) {
    String table = "{\"TableName\":\"" + settings.table() + "\",";
    String key = key(settings);
    String consistent = "\"ConsistentRead\":" + settings.consistent() + ",";
    String item = item(settings);
    return switch (op) {
      case PUT, INSERT -> table + item + "}";
      case CONDITIONAL_PUT ->
          table
              + item
              + ",\"ConditionExpression\":\""
              + (settings.insertOnly() ? "attribute_not_exists(pk)" : "attribute_exists(pk)")
              + "\"}";
      case UPDATE ->
          table
              + "\"Key\":{"
              + key
              + "},\"UpdateExpression\":\"SET s = :s, "
              + (settings.fields() == 1 ? "v" : "field" + FIELD_GAP)
              + " = :v ADD c :one\","
              + "\"ExpressionAttributeValues\":{\":s\":"
              + SEQUENCE
              + ",\":v\":"
              + filler(settings)
              + ",\":one\":{\"N\":\"1\"}}}";
      case DELETE -> table + "\"Key\":{" + key + "}}";
      case GET, READ_MODIFY_WRITE -> table + consistent + "\"Key\":{" + key + "}}";
      case TRANSACT -> transaction(settings);
      case TRANSACT_GET -> readTransaction(settings);
      case BATCH_PUT, BATCH_GET -> batch(op, settings);
      case SELECT ->
          "{\"Statement\":\"SELECT * FROM \\\""
              + settings.table()
              + "\\\" WHERE pk = ?"
              + (settings.rows() > 1 ? " AND sk = ?\"," : "\",")
              + consistent
              + "\"Parameters\":["
              + PARTITION_KEY
              + (settings.rows() > 1 ? ",{\"S\":\"" + SORT_GAP + "\"}]}" : "]}");
      case QUERY ->
          table
              + consistent
              + "\"KeyConditionExpression\":\"pk = :pk\",\"Limit\":"
              + op.items(settings.requestItems())
              + ",\"ExpressionAttributeValues\":{\":pk\":"
              + PARTITION_KEY
              + "}}";
      case RANGE_QUERY ->
          table
              + consistent
              + "\"KeyConditionExpression\":\"pk = :pk AND sk >= :sk\",\"Limit\":"
              + LIMIT_GAP
              + ",\"ExpressionAttributeValues\":{\":pk\":"
              + PARTITION_KEY
              + ",\":sk\":{\"S\":\""
              + SORT_GAP
              + "\"}}}";
      case SCAN -> table + consistent + "\"ExclusiveStartKey\":{" + key + "}}";
      case GET_SHARD_ITERATOR, GET_RECORDS, SEARCH_VECTORS ->
          throw new IllegalArgumentException(op + " has no template");
    };
  }

  /** The token is the invocation ID, so it stays the same in retries. */
  private static String transaction(TemplateSettings settings) {
    String action =
        settings.transactionUpdates()
            ? "{\"Update\":" + body(Op.UPDATE, settings) + "}"
            : "{\"Put\":" + body(Op.PUT, settings) + "}";
    return "{\"ClientRequestToken\":\""
        + ID_GAP
        + "\",\"TransactItems\":"
        + array(Op.TRANSACT, settings, action)
        + "}";
  }

  private static String readTransaction(TemplateSettings settings) {
    String get =
        "{\"Get\":{\"TableName\":\"%s\",\"Key\":{%s}}}".formatted(settings.table(), key(settings));
    return "{\"TransactItems\":" + array(Op.TRANSACT_GET, settings, get) + "}";
  }

  private static String batch(Op op, TemplateSettings settings) {
    String requests =
        op.isWrite()
            ? array(op, settings, "{\"PutRequest\":{" + item(settings) + "}}")
            : "{\"ConsistentRead\":%s,\"Keys\":%s}"
                .formatted(settings.consistent(), array(op, settings, "{" + key(settings) + "}"));
    return "{\"RequestItems\":{\"" + settings.table() + "\":" + requests + "}}";
  }

  /** Returns a JSON array with one element for each item of the request. */
  private static String array(Op op, TemplateSettings settings, String element) {
    return "["
        + String.join(",", Collections.nCopies(op.items(settings.requestItems()), element))
        + "]";
  }

  /** Sets the keys of a transaction's items after the first, for the next {@link #write}. */
  void setFurtherKeys(long[] keys) {
    for (int item = 1; item < keys.length; item++) {
      decimal(keys[item], keyAt[item], KEY_DIGITS);
    }
  }

  /** Sets the field of an update and the limit of a range query, for the next {@link #write}. */
  void setFieldAndLimit(int field, int limit) {
    if (fieldAt >= 0) {
      decimal(field, fieldAt, FIELD_GAP.length());
    }
    if (limitAt >= 0) {
      decimal(limit, limitAt, LIMIT_GAP.length());
      for (int at = limitAt; bytes[at] == '0'; at++) {
        bytes[at] = ' '; // JSON allows no leading zeros.
      }
    }
  }

  int length() {
    return bytes.length;
  }

  /**
   * Writes the request of one operation; the same arguments give the same bytes, as a retry needs.
   */
  void write(ByteBuffer out, long idHigh, long idLow, long key, long sequence) {
    setId(idHigh, idLow);
    for (int i = 0; i < consecutiveItems; i++) {
      long item = i == 0 ? key : (key + i) % keys.initialItems();
      decimal(keys.partition(item), keyAt[i], KEY_DIGITS);
      if (sortAt.length > 0) {
        decimal(keys.sort(item), sortAt[i], KEY_DIGITS);
      }
    }
    for (int at : sequenceAt) {
      decimal(sequence, at, SEQUENCE_DIGITS);
    }
    out.put(bytes);
  }

  /** Writes the lines of a {@link #head}. Content-Length is the last one, padded with spaces. */
  void writeHead(ByteBuffer out, long idHigh, long idLow, int bodyBytes) {
    setId(idHigh, idLow);
    int lengthAt = bodyAt - "\r\n\r\n".length() - LENGTH_DIGITS;
    decimal(bodyBytes, lengthAt, LENGTH_DIGITS);
    for (int at = lengthAt; at < lengthAt + LENGTH_DIGITS - 1 && bytes[at] == '0'; at++) {
      bytes[at] = ' ';
    }
    out.put(bytes);
  }

  private void setId(long idHigh, long idLow) {
    for (int at : idAt) {
      hex(idHigh >>> 32, at, 8);
      hex(idHigh >>> 16, at + 9, 4);
      hex(idHigh, at + 14, 4);
      hex(idLow >>> 48, at + 19, 4);
      hex(idLow, at + 24, 12);
    }
  }

  /** Returns the request of the last {@link #write} with a real signature. */
  ByteBuffer signed(LoadSigner signer, HostPort router, Op op) {
    var id = new String(bytes, idAt[0], ID_GAP.length(), StandardCharsets.US_ASCII);
    return signer.request(
        router, op.operation(), id, ByteBuffer.wrap(bytes, bodyAt, bytes.length - bodyAt));
  }

  /** Returns a copy of a request with the header in which SDKs number their attempts, from 1. */
  static ByteBuffer withAttempt(ByteBuffer request, int attempt) {
    byte[] start =
        (REQUEST_LINE + "amz-sdk-request: attempt=" + attempt + "\r\n")
            .getBytes(StandardCharsets.US_ASCII);
    var rest = request.position(request.position() + REQUEST_LINE.length());
    return ByteBuffer.allocate(start.length + rest.remaining()).put(start).put(rest).flip();
  }

  private void hex(long value, int at, int digits) {
    long rest = value;
    for (int i = at + digits - 1; i >= at; i--) {
      bytes[i] = (byte) Character.forDigit((int) (rest & 15), 16);
      rest >>>= 4;
    }
  }

  private void decimal(long value, int at, int digits) {
    long rest = value;
    for (int i = at + digits - 1; i >= at; i--) {
      bytes[i] = (byte) ('0' + rest % 10);
      rest /= 10;
    }
  }
}
