package dev.stator.storage.vector;

import dev.stator.model.Bytes;
import dev.stator.model.encryption.KeyUnavailableException;
import dev.stator.model.key.KeyRange;
import dev.stator.proto.item.StorageCall;
import dev.stator.proto.item.StorageReply;
import dev.stator.proto.log.CommandCodec;
import dev.stator.proto.log.LoadRows;
import dev.stator.proto.log.PutItems;
import dev.stator.proto.log.RepairIndex;
import dev.stator.proto.vector.VectorIndexStatus;
import dev.stator.proto.vector.VectorMatches;
import dev.stator.proto.vector.VectorSearch;
import dev.stator.rpc.node.CallContext;
import dev.stator.storage.row.StoreException;
import dev.stator.storage.row.StoredRange;
import dev.stator.storage.serving.CallHandler;
import dev.stator.storage.serving.LagBackpressure;
import dev.stator.storage.serving.Partition;
import dev.stator.storage.serving.ReadPool;
import dev.stator.storage.store.StoreClosedException;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Answers the searches and status calls of one replica, on the node's search threads, and applies
 * backpressure to its writes while indexing lags.
 */
public final class VectorCalls implements CallHandler {
  static final String LAG_MESSAGE =
      "A vector index of the table is not keeping up with its writes. Try again later, or reduce the write rate.";

  private static final StorageReply INCOMPLETE = new StorageReply.IndexIncomplete();

  /** Never sent. It is the result of an empty strongly consistent read that has succeeded. */
  private static final StorageReply LEADER_CONFIRMED =
      new StorageReply.Unavailable("the search has not started");

  private final Partition partition;
  private final CallHandler next;
  private final VectorFeature feature;
  private final LagBackpressure backpressure = new LagBackpressure(LAG_MESSAGE);

  public VectorCalls(Partition partition, CallHandler next) {
    this.partition = partition;
    this.next = next;
    this.feature = partition.state().features().get(VectorFeature.class);
  }

  @Override
  public CompletableFuture<StorageReply> call(StorageCall call, CallContext context) {
    return switch (call) {
      case StorageCall.SearchVectors(_, var search) ->
          read(
              new ReadPool.Source(search.tableId(), ReadPool.Kind.SCAN, context),
              () -> search(search),
              search.consistent());
      case StorageCall.VectorStatus status ->
          read(
              new ReadPool.Source(status.tableId(), ReadPool.Kind.ITEM, context),
              () -> status(status),
              false);
      case StorageCall.Write write when mayLag() -> write(write, context);
      default -> next.call(call, context);
    };
  }

  /** Avoids decoding commands while no index lags. A follower must redirect the router at once. */
  private boolean mayLag() {
    return LagBackpressure.rejectsLoads(feature.backpressureMillis(_ -> true))
        && partition.log().servingTerm() != 0;
  }

  /**
   * Restores, imports and refills are exempt: their index cannot be searched anyway, and the table
   * should be available early. The commands that end a transaction name no tables.
   */
  private CompletableFuture<StorageReply> write(StorageCall.Write call, CallContext context) {
    var body = CommandCodec.decode(call.command()).body();
    if (body instanceof LoadRows || body instanceof RepairIndex) {
      return next.call(call, context);
    }
    long lagMillis =
        feature.backpressureMillis(tableId -> body.writtenTables().anyMatch(id -> id == tableId));
    if (LagBackpressure.delaysWrites(lagMillis)) {
      resources().slowedWrites.increment();
    }
    return backpressure.admit(
        lagMillis, body instanceof PutItems, call.command(), () -> next.call(call, context));
  }

  /**
   * A consistent search starts after an empty consistent read, which proves that the replica has
   * every acknowledged write. As part of that read, it would be repeated whenever it outlasted a
   * lease.
   */
  private CompletableFuture<StorageReply> read(
      ReadPool.Source source, Supplier<StorageReply> local, boolean consistent) {
    var reads = partition.reads();
    if (feature.resources() == null) {
      return CompletableFuture.completedFuture(INCOMPLETE);
    }
    var searches = resources().searchers;
    if (!consistent) {
      return searches.submit(source, () -> reads.readHere(source, false, local));
    }
    var confirmation = reads.readInMemory(source, true, () -> LEADER_CONFIRMED);
    return confirmation.thenCompose(reply ->
        reply.equals(LEADER_CONFIRMED)
            ? searches.submit(source, () -> CompletableFuture.completedFuture(reads.guarded(local)))
            : confirmation);
  }

  private VectorResources resources() {
    return Objects.requireNonNull(feature.resources());
  }

  /** Returns the partition's range if it serves a key, and otherwise null. */
  private @Nullable StoredRange rangeWith(Bytes key, boolean consistent) {
    var range = partition.state().reader().servedRange(consistent);
    return range.contains(key) ? range : null;
  }

  private boolean lags(Backlog backlog) {
    return feature.isReplaying()
        || backlog.lagNanos() > Backlog.LAG_NANOS_MAX
        || backlog.hasLoadedKeys();
  }

  private StorageReply search(VectorSearch search) {
    var first = search.ranges().getFirst().start();
    var range = rangeWith(first, search.consistent());
    if (range == null) {
      return partition.reads().moved();
    }
    if (!partition.state().reader().canReadItems(search.tableId())) {
      return new StorageReply.Unavailable("the key of the table is not available");
    }
    var index = feature.index(search.tableId(), search.indexId());
    if (index == null || (search.consistent() ? !index.catchUp() : lags(index.backlog()))) {
      return INCOMPLETE;
    }
    if (search.vector().length() != index.source().definition().dimensions() * Float.BYTES) {
      return new StorageReply.Unavailable("the search vector has the wrong number of dimensions");
    }
    var found = search(index, search, range.keys());
    // The index learns of a new range first, and rows that have left the range are deleted last.
    if (!range.equals(rangeWith(first, search.consistent()))
        || !Ranges.without(List.of(range.keys()), index.backlog().range()).isEmpty()) {
      return new StorageReply.Unavailable("the partition's range changed during the search");
    }
    if (found == null
        || index.isClosed()
        || !index.equals(feature.index(search.tableId(), search.indexId()))) {
      return INCOMPLETE;
    }
    partition.reads().countServed();
    resources().searches.increment();
    return new StorageReply.Matched(found);
  }

  private @Nullable VectorMatches search(LocalIndex index, VectorSearch search, KeyRange range) {
    var wanted = Ranges.within(search.ranges(), range);
    try (var view = index.view(wanted)) {
      return view == null
          ? null
          : new PartitionSearch(index.source(), search, wanted, resources().largeScans)
              .run(view, range);
    } catch (StoreException | StoreClosedException | KeyUnavailableException e) {
      throw e;
    } catch (IOException | RuntimeException | InternalError e) {
      index.readFailed(e);
      return null;
    }
  }

  private StorageReply status(StorageCall.VectorStatus call) {
    var range = rangeWith(call.from(), false);
    if (range == null) {
      return partition.reads().moved();
    }
    var index = feature.index(call.tableId(), call.indexId());
    var status =
        index == null || !partition.state().reader().canReadItems(call.tableId())
            ? null
            : status(index, range.keys());
    return new StorageReply.VectorStatus(
        status == null ? new VectorIndexStatus(false, 0, 0, range.keys()) : status);
  }

  private static @Nullable VectorIndexStatus status(LocalIndex index, KeyRange range) {
    try {
      return index.status(range);
    } catch (IOException | RuntimeException | InternalError e) {
      index.readFailed(e);
      return null;
    }
  }
}
