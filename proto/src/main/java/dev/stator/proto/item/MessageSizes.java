package dev.stator.proto.item;

import dev.stator.model.Bytes;
import dev.stator.model.write.Outcome;
import dev.stator.proto.log.ReplicaCommand.StampedRow;
import dev.stator.proto.vector.VectorCallCodec;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Estimates the memory that calls and replies take, which is also about their size on the wire. */
public final class MessageSizes {
  /** The largest call. With the rest of its batch, it stays below gRPC's message limit of 16 MB. */
  public static final int CALL_BYTES_MAX = 14 << 20;

  private static final int OVERHEAD_BYTES = 64;

  /** The objects around each item, change or shard of a reply. */
  private static final int ELEMENT_BYTES = 48;

  private MessageSizes() {}

  public static long of(StorageCall call) {
    return OVERHEAD_BYTES
        + switch (call) {
          case StorageCall.Limited(var inner) -> of(inner) - OVERHEAD_BYTES;
          case StorageCall.Write write -> write.command().length();
          case StorageCall.Observe observe -> observe.rowKey().length();
          case StorageCall.Get get -> get.rowKey().length();
          case StorageCall.GetMany get ->
              elements(get.rowKeys()) + get.rowKeys().stream().mapToLong(Bytes::length).sum();
          case StorageCall.Range(_, var read, _) -> of(read);
          case StorageCall.SearchVectors(_, var search) -> VectorCallCodec.encodedBytes(search);
          case StorageCall.Count _, StorageCall.AwaitShipped _, StorageCall.VectorStatus _ -> 0;
          case StorageCall.Shards _, StorageCall.Changes _, StorageCall.ReplicaScan _ -> 0;
        };
  }

  /** Counts a name or value once for each time that an expression of the read uses it. */
  public static long of(RangeRead read) {
    return read.filter() == null && read.projection() == null
        ? read.range().start().length()
        : Integer.toUnsignedLong(RangeCodec.encodedBytes(read));
  }

  public static long of(StorageReply reply) {
    return OVERHEAD_BYTES
        + switch (reply) {
          case StorageReply.Written(var outcome) -> of(outcome);
          case StorageReply.Observed(var seen) -> length(seen.item());
          case StorageReply.Found found -> length(found.item());
          case StorageReply.FoundMany(var results) ->
              results.stream()
                  .mapToLong(each -> OVERHEAD_BYTES + length(each.found().item()))
                  .sum();
          case StorageReply.Ranged(var page) ->
              page.itemBytes() + elements(page.items()) + length(page.lastKey());
          case StorageReply.Changes(var page) -> page.bytes() + 2 * elements(page.changes());
          case StorageReply.ReplicaRows page ->
              2 * elements(page.rows()) + page.rows().stream().mapToLong(StampedRow::bytes).sum();
          case StorageReply.Matched(var found) ->
              2 * elements(found.matches())
                  + found.matches().stream()
                      .mapToLong(match -> match.rowKey().length() + length(match.item()))
                      .sum();
          case StorageReply.VectorStatus _, StorageReply.IndexIncomplete _ -> 0;
          case StorageReply.Unchanged _ -> 0;
          case StorageReply.Shards shards -> 4 * elements(shards.shards());
          case StorageReply.Moved(var known) -> 8 * elements(known);
          case StorageReply.Counted _, StorageReply.Shipped _, StorageReply.NotLeader _ -> 0;
          case StorageReply.Overloaded _, StorageReply.Unknown _, StorageReply.Throttled _ -> 0;
          case StorageReply.NoPartition _, StorageReply.Unavailable _ -> 0;
        };
  }

  private static long of(Outcome outcome) {
    return switch (outcome) {
      case Outcome.Applied applied -> length(applied.before()) + length(applied.after());
      case Outcome.ConditionFailed failed -> length(failed.existing());
      case Outcome.Each(var outcomes) ->
          elements(outcomes) + outcomes.stream().mapToLong(MessageSizes::of).sum();
      case Outcome.Decided(var commit) ->
          commit == null
              ? 0
              : elements(commit.locks())
                  + commit.locks().stream().mapToLong(lock -> lock.rowKey().length()).sum();
      case Outcome.Claimed(var claim) -> claim.decision().ledgerKey().length();
      case Outcome.Rejected rejected -> rejected.message().length();
      case Outcome.ItemsPut _,
          Outcome.Moved _,
          Outcome.Expired _,
          Outcome.Stale _,
          Outcome.Done _ ->
          0;
    };
  }

  private static long length(@Nullable Bytes bytes) {
    return bytes == null ? 0 : bytes.length();
  }

  private static long elements(List<?> list) {
    return (long) ELEMENT_BYTES * list.size();
  }
}
