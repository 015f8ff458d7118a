package dev.stator.client.data.migrate.stream;

import dev.stator.client.data.migrate.table.TableReader;
import dev.stator.client.data.migrate.table.TableWriter;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import software.amazon.awssdk.services.dynamodb.model.AttributeValue;
import software.amazon.awssdk.services.dynamodb.model.OperationType;
import software.amazon.awssdk.services.dynamodb.model.Record;
import software.amazon.awssdk.services.dynamodb.model.WriteRequest;

/**
 * Writes one page of stream records to the target. Thread-safe.
 *
 * @param scanStart by the source's clock
 */
public record ChangeApplier(TableReader source, TableWriter target, Instant scanStart) {
  /**
   * Applies the last record of each key. If the record has no new image, or may be older than the
   * scanned item, the item is read from the source. That read may be newer than the record, but
   * then a later record follows.
   */
  void apply(List<Record> records) throws InterruptedException {
    var lastByKey = new LinkedHashMap<Map<String, AttributeValue>, Record>();
    records.forEach(record -> lastByKey.put(record.dynamodb().keys(), record));
    var writes = new ArrayList<WriteRequest>();
    var toRead = new ArrayList<Map<String, AttributeValue>>();
    lastByKey.forEach((key, record) -> {
      var time = record.dynamodb().approximateCreationDateTime();
      if (time == null || time.isBefore(scanStart)) {
        toRead.add(key);
      } else if (record.eventName() == OperationType.REMOVE) {
        writes.add(TableWriter.delete(key));
      } else if (record.dynamodb().newImage().isEmpty()) {
        toRead.add(key);
      } else {
        writes.add(TableWriter.put(record.dynamodb().newImage()));
      }
    });
    // A record cannot be corrected, but the item in the source can.
    target.write(writes, (key, _) -> toRead.add(key));
    for (var keys : TableReader.batches(toRead)) {
      copy(keys);
    }
  }

  private void copy(List<Map<String, AttributeValue>> keys) throws InterruptedException {
    var items = source.get(keys);
    var writes = new ArrayList<WriteRequest>();
    for (int i = 0; i < keys.size(); i++) {
      writes.add(items.get(i).map(TableWriter::put).orElse(TableWriter.delete(keys.get(i))));
    }
    target.write(writes);
  }
}
