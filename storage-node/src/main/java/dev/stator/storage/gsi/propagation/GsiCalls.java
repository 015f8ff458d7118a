package dev.stator.storage.gsi.propagation;

import dev.stator.proto.item.StorageCall;
import dev.stator.proto.item.StorageReply;
import dev.stator.proto.log.CommandCodec;
import dev.stator.proto.log.LoadRows;
import dev.stator.proto.log.PutItems;
import dev.stator.proto.log.RepairIndex;
import dev.stator.rpc.node.CallContext;
import dev.stator.storage.gsi.GsiFeature;
import dev.stator.storage.gsi.GsiProgress;
import dev.stator.storage.read.PartitionReader;
import dev.stator.storage.serving.CallHandler;
import dev.stator.storage.serving.LagBackpressure;
import dev.stator.storage.serving.Partition;
import dev.stator.storage.serving.WriteGate;
import java.util.concurrent.CompletableFuture;

/**
 * Applies backpressure to writes while propagation lags, and answers calls that wait for
 * propagation.
 */
public final class GsiCalls implements CallHandler {
  private final Partition partition;
  private final CallHandler next;
  private final GsiProgress progress;
  private final LagBackpressure backpressure;

  public GsiCalls(Partition partition, CallHandler next) {
    this.partition = partition;
    this.next = next;
    this.backpressure = new LagBackpressure("", partition.state().scheduler());
    this.progress = GsiFeature.progress(partition.state());

    partition.writeGate().waitFor(new QueueBacklog(partition.state().reader(), progress));
  }

  private record QueueBacklog(PartitionReader reader, GsiProgress progress)
      implements WriteGate.Backlog {
    @Override
    public boolean canGrow() {
      return reader.hasGlobalIndexes();
    }

    @Override
    public long lagMillis() {
      return progress.lagMillis();
    }

    @Override
    public void drain() {
      progress.requestPropagation();
    }
  }

  @Override
  public CompletableFuture<StorageReply> call(StorageCall call, CallContext context) {
    return switch (call) {
      case StorageCall.AwaitShipped await -> awaitPropagation(await, context);
      case StorageCall.Write write when mayLag() -> write(write, context);
      default -> next.call(call, context);
    };
  }

  /** Avoids decoding commands while no table lags. */
  private boolean mayLag() {
    return progress.hasDeferred() || LagBackpressure.rejectsLoads(progress.sharedLagMillis());
  }

  private CompletableFuture<StorageReply> write(StorageCall.Write call, CallContext context) {
    var body = CommandCodec.decode(call.command()).body();
    long lagMillis = body.writtenTables().mapToLong(this::lagMillis).max().orElse(0);
    boolean bulk =
        body instanceof LoadRows || body instanceof PutItems || body instanceof RepairIndex;
    return backpressure.admit(lagMillis, bulk, call.command(), () -> next.call(call, context));
  }

  private long lagMillis(int tableId) {
    return isIndexed(tableId) ? progress.lagMillis(tableId) : 0;
  }

  private boolean isIndexed(int tableId) {
    var table = partition.state().reader().table(tableId);
    return table != null && table.hasGlobalIndexes();
  }

  private CompletableFuture<StorageReply> awaitPropagation(
      StorageCall.AwaitShipped call, CallContext context) {
    var status = partition.log().status();
    if (!status.serving()) {
      return CompletableFuture.completedFuture(new StorageReply.NotLeader(status.leader()));
    }
    return progress
        .awaitPropagated(call.range(), call.version())
        .thenCompose(_ ->
            partition
                .reads()
                .readHere(
                    partition.reads().sourceOf(call.range().start(), context),
                    true,
                    () -> confirmRange(call)))
        .exceptionally(
            _ -> new StorageReply.Unavailable("index changes have not been propagated yet"));
  }

  private StorageReply confirmRange(StorageCall.AwaitShipped call) {
    var range = partition.state().range();
    return range != null && call.range().equals(range.reach(call.range(), false))
        ? new StorageReply.Shipped()
        : partition.reads().moved();
  }
}
