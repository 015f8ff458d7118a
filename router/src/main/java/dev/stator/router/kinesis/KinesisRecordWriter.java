package dev.stator.router.kinesis;

import dev.stator.model.Bytes;
import dev.stator.model.cluster.TableRecord;
import dev.stator.model.feed.FeedRecord;
import dev.stator.model.item.ItemWriter;
import dev.stator.model.item.Items;
import dev.stator.model.key.KeyItems;
import dev.stator.model.stream.ItemChange;
import dev.stator.router.json.JsonOutput;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Renders changes in the format that DynamoDB writes to Kinesis. Used by one thread. */
final class KinesisRecordWriter {
  /** The limit of Kinesis for a record's data and partition key together. */
  static final int RECORD_BYTES_MAX = 1 << 20;

  private static final int MICROS_PER_MILLI = 1_000;

  private final TableRecord table;
  private final KinesisDestination.Precision precision;
  private final Runnable onTruncated;
  private final ItemWriter keyWriter = new ItemWriter();

  /**
   * @param onTruncated runs for each record from which an image is omitted
   */
  KinesisRecordWriter(
      TableRecord table, KinesisDestination.Precision precision, Runnable onTruncated) {
    this.table = table;
    this.precision = precision;
    this.onTruncated = onTruncated;
  }

  /** Returns null for a write that changed nothing. */
  KinesisStreams.@Nullable Entry write(FeedRecord change) {
    var before = change.before();
    var after = change.after();
    if (!change.changesItem()) {
      return null;
    }
    var keys =
        KeyItems.of(
            table.schema(), Objects.requireNonNull(after == null ? before : after), keyWriter);
    var partitionKey = digest(keys.toArray()).toString().replace("-", "");
    int limit = RECORD_BYTES_MAX - partitionKey.length();
    var data = within(limit, json(change, keys, before, after));
    if (data == null) {
      onTruncated.run();
      data = within(limit, json(change, keys, null, after));
    }
    if (data == null) {
      data = Objects.requireNonNull(within(limit, json(change, keys, null, null)));
    }
    return new KinesisStreams.Entry(partitionKey, data);
  }

  private JsonOutput json(
      FeedRecord change, Bytes keys, @Nullable Bytes oldImage, @Nullable Bytes newImage) {
    var out = JsonOutput.forItems(0).beginObject();
    out.name("awsRegion").text(table.region());
    out.name("eventID").text(eventId(change));
    out.name("eventName")
        .text(change.after() == null ? "REMOVE" : change.before() == null ? "INSERT" : "MODIFY");
    out.name("userIdentity");
    if (change.cause() == FeedRecord.Cause.EXPIRY) {
      out.beginObject().name("principalId").text("dynamodb.amazonaws.com");
      out.name("type").text("Service").endObject();
    } else {
      out.json("null");
    }
    out.name("recordFormat").text("application/json");
    out.name("tableName").text(table.name());
    out.name("dynamodb").beginObject();
    out.name("ApproximateCreationDateTime").number(time(change.version()));
    out.name("ApproximateCreationDateTimePrecision").text(precision.name());
    out.name("Keys").item(Base64Binaries.of(keys));
    if (newImage != null) {
      out.name("NewImage").item(Base64Binaries.of(newImage));
    }
    if (oldImage != null) {
      out.name("OldImage").item(Base64Binaries.of(oldImage));
    }
    boolean omitsNew = newImage == null && change.after() != null;
    boolean omitsOld = oldImage == null && change.before() != null;
    if (omitsNew || omitsOld) {
      out.name("OmittedImages").beginArray();
      if (omitsNew) {
        out.text("NewImage");
      }
      if (omitsOld) {
        out.text("OldImage");
      }
      out.endArray();
    }
    out.name("SizeBytes").number((long) size(keys) + size(change.before()) + size(change.after()));
    return out.endObject().name("eventSource").text("aws:dynamodb").endObject();
  }

  /** Returns null if the text is too long. An item's JSON can be 45 times its size. */
  private static @Nullable Bytes within(int limit, JsonOutput json) {
    var text =
        new ByteArrayOutputStream() {
          @Override
          public synchronized void write(byte[] bytes, int offset, int length) {
            super.write(bytes, offset, Math.min(length, limit + 1 - size()));
          }
        };
    json.writeTo(text);
    return text.size() > limit ? null : Bytes.wrap(text.toByteArray());
  }

  /** The version's counter stands in for microseconds, so an item's changes stay in order. */
  private long time(long version) {
    long millis = ItemChange.millisOf(version);
    return switch (precision) {
      case MILLISECOND -> millis;
      case MICROSECOND ->
          millis * MICROS_PER_MILLI + Math.min(ItemChange.counterOf(version), MICROS_PER_MILLI - 1);
    };
  }

  /** Returns an ID that is the same each time that the change is delivered. */
  private String eventId(FeedRecord change) {
    byte[] tableId = table.tableUuid().getBytes(StandardCharsets.UTF_8);
    var name = ByteBuffer.allocate(tableId.length + Long.BYTES + change.rowKey().length());
    name.put(tableId).putLong(change.version()).put(change.rowKey().buffer());
    return digest(name.array()).toString();
  }

  private static UUID digest(byte[] bytes) {
    return UUID.nameUUIDFromBytes(bytes);
  }

  private static int size(@Nullable Bytes item) {
    return item == null ? 0 : Items.size(item);
  }
}
