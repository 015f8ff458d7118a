package dev.stator.router.delivery.trigger;

import dev.stator.model.Bytes;
import dev.stator.model.error.RequestException;
import dev.stator.model.stream.ItemChange;
import dev.stator.model.stream.SequenceNumber;
import dev.stator.model.stream.Shard;
import dev.stator.model.stream.ShardId;
import dev.stator.model.trigger.ShardCheckpoint;
import dev.stator.proto.item.ChangePage;
import dev.stator.router.delivery.trigger.TriggerLease.LeaseEndedException;
import dev.stator.router.support.memory.FairMemory;
import dev.stator.runtime.text.Shareable;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads one shard page by page and turns the records that match a filter into events.
 *
 * <p>Memory is reserved before each read, and only what the events need is kept. Records that do
 * not fit are read again. An idle or unavailable shard is polled without records, and holds none.
 */
final class EventReader {
  private static final Logger LOG = LoggerFactory.getLogger(EventReader.class);
  private static final int PAGE_RECORDS_MAX = 1_000;

  /** A page exceeds this only if it is a single record. */
  private static final long PAGE_BYTES_MAX = 256 << 10;

  /** Holds a page and its JSON, also for a typical record with two 400 KB images. */
  private static final long READ_BYTES = 2 << 20;

  /** The objects around an event's JSON, and its part of the response. */
  private static final int EVENT_OVERHEAD_BYTES = 256 + ResponseBuffer.RESERVED_BYTES_PER_RECORD;

  /** Connection or pipe buffers and the response, which a batch's first event pays for. */
  private static final int BATCH_OVERHEAD_BYTES = (48 << 10) + ResponseBuffer.RESERVED_BYTES;

  /** What to do after a read. */
  enum Next {
    READ_MORE,
    WAIT_FOR_RECORDS,
    /** The batch cannot get more memory. */
    DELIVER
  }

  private final TriggerParts parts;
  private final ShardId shard;
  private SequenceNumber next;
  private boolean drained;
  private boolean expectsRecords;

  /** What the next record needs if it did not fit into a normal read, or 0. */
  private long largeRecordBytes;

  /** Filtered records before this one have been counted. */
  private SequenceNumber counted = SequenceNumber.FIRST;

  EventReader(TriggerParts parts, ShardId shard) {
    this.parts = parts;
    this.shard = shard;
    var place = parts.tracker().checkpoint(shard);
    this.next = place == null ? SequenceNumber.FIRST : place.next();
    this.drained = place != null && place.done();
  }

  /** Returns the position after everything that was read. */
  ShardCheckpoint place() {
    return new ShardCheckpoint(next, drained);
  }

  void rewind(SequenceNumber to) {
    next = to;
    drained = false;
    largeRecordBytes = 0;
  }

  /** Appends at most {@code recordsMax} events to the batch, and their memory to {@code memory}. */
  Next read(List<PlacedEvent> batch, int recordsMax, FairMemory.Reservation memory)
      throws InterruptedException, LeaseEndedException {
    int records = largeRecordBytes > 0 ? 1 : Math.min(PAGE_RECORDS_MAX, recordsMax);
    long reserved = expectsRecords ? Math.max(READ_BYTES, largeRecordBytes) : 0;
    if (reserved > 0 && !memory.grow(reserved, parts.lease())) {
      return Next.DELIVER;
    }
    long kept = 0;
    try {
      var page = parts.source().read(shard, next, reserved > 0 ? records : 0, PAGE_BYTES_MAX);
      reportGap(page.shard(), batch.isEmpty());
      var taken = take(page, reserved - page.bytes(), batch.isEmpty());
      batch.addAll(taken.events);
      kept = taken.bytes;
      boolean more = page.more() || taken.records < page.changes().size();
      advance(page, taken.records);
      expectsRecords = more || taken.records > 0;
      if (batch.isEmpty() && !more) {
        parts.tracker().waits(shard, 0);
      }
      return more ? Next.READ_MORE : Next.WAIT_FOR_RECORDS;
    } catch (RequestException e) {
      parts.tracker().failed("the shard cannot be read: " + e.getMessage());
      expectsRecords = false;
      return Next.WAIT_FOR_RECORDS;
    } finally {
      memory.shrink(reserved - kept);
    }
  }

  /**
   * @param records how many records of the page were consumed, including filtered ones
   */
  private record Taken(List<PlacedEvent> events, int records, long bytes) {}

  private Taken take(ChangePage page, long availableBytes, boolean startsBatch) {
    var changes = page.changes();
    var events = new ArrayList<PlacedEvent>();
    long bytes = 0;
    int filtered = 0;
    int records = 0;
    for (; records < changes.size(); records++) {
      var placed = changes.get(records);
      var change = ItemChange.decode(placed.change());
      int jsonBytesMax = RecordJsonSize.of(change);
      long needed = (long) jsonBytesMax + EVENT_OVERHEAD_BYTES + BATCH_OVERHEAD_BYTES;
      if (bytes + needed > availableBytes) {
        largeRecordBytes = records == 0 ? needed + placed.change().length() : 0;
        break;
      }
      largeRecordBytes = 0;
      var json = parts.source().json(shard, placed, jsonBytesMax);
      if (matches(json)) {
        bytes += json.array().length + EVENT_OVERHEAD_BYTES;
        bytes += startsBatch && events.isEmpty() ? BATCH_OVERHEAD_BYTES : 0;
        events.add(new PlacedEvent(placed.at(), after(page, records + 1), change.millis(), json));
      } else if (placed.at().compareTo(counted) >= 0) {
        filtered++;
        counted = after(page, records + 1);
      }
    }
    if (filtered > 0 || !events.isEmpty()) {
      parts.metrics().filtered(parts.trigger(), filtered);
    }
    return new Taken(events, records, bytes);
  }

  /** Returns the position after the first {@code records} records of a page. */
  private static SequenceNumber after(ChangePage page, int records) {
    return records < page.changes().size() ? page.changes().get(records).at() : page.next();
  }

  private boolean matches(Bytes json) {
    return parts.filters().isEmpty()
        || parts.filters().stream().anyMatch(filter -> filter.matches(json));
  }

  private void advance(ChangePage page, int records) {
    Shard read = page.shard();
    if (read == null) {
      drained = true;
      return;
    }
    next = after(page, records);
    drained = read.end() != null && next.compareTo(read.end()) >= 0;
  }

  /**
   * Reports the records that expired unread, and skips them.
   *
   * @param read null if the shard has expired, so that its last position is unknown
   * @param allDelivered whether the checkpoint may pass the gap, so that it is reported only once
   */
  private void reportGap(@Nullable Shard read, boolean allDelivered) {
    if (read == null) {
      report(
          "the stream has trimmed "
              + shard
              + " before it was read to its end; any records after the checkpoint are lost");
    } else if (read.isTrimmedFrom(next)) {
      report("the stream has trimmed undelivered records before " + read.start().text());
      next = read.intactFrom();
      if (allDelivered) {
        parts.tracker().moved(shard, place());
      }
    }
  }

  private void report(String gap) {
    parts.tracker().failed(gap);
    parts.metrics().trimmed(parts.trigger());
    LOG.warn("Trigger {} at {}: {}", new Shareable(parts.trigger().name()), shard, gap);
  }
}
