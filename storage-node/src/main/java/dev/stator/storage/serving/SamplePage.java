package dev.stator.storage.serving;

import dev.stator.model.Bytes;
import dev.stator.model.capacity.Limits;
import dev.stator.model.key.Keyspace;
import dev.stator.proto.item.RangePage;
import dev.stator.proto.item.RangeRead;
import dev.stator.proto.item.StorageReply;
import dev.stator.storage.read.PartitionReader;
import dev.stator.storage.read.RangeReader;
import java.util.List;

/** Reads the first items of a table in one replica, without the handlers that count its load. */
public final class SamplePage {
  private static final int ITEMS_MAX = 100;

  private SamplePage() {}

  /**
   * @param number chooses the table
   */
  public static List<Bytes> read(Partition partition, long number) {
    var reply =
        partition
            .reads()
            .guarded(() -> new StorageReply.Ranged(read(partition.state().reader(), number)));
    return reply instanceof StorageReply.Ranged(var page) ? page.items() : List.of();
  }

  private static RangePage read(PartitionReader reader, long number) {
    var tables = reader.tables();
    if (tables.isEmpty()) {
      return RangePage.EMPTY;
    }
    var table = tables.get((int) (number % tables.size()));
    var served = reader.servedRange(false).keys();
    for (var slice : Keyspace.tableRanges(table)) {
      var range = slice.intersection(served);
      if (range != null && reader.canReadItems(table.tableId())) {
        var read =
            new RangeRead(
                table.tableId(),
                range,
                false,
                ITEMS_MAX,
                Limits.PAGE_BYTES_MAX,
                false,
                null,
                null,
                false);
        try (var rows = reader.open(read, /* brief= */ true)) {
          return rows == null
              ? RangePage.EMPTY
              : new RangeReader(read, rows, RangeReader.StepLimits.LONG).page();
        }
      }
    }
    return RangePage.EMPTY;
  }
}
