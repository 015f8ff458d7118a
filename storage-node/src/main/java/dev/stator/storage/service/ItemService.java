package dev.stator.storage.service;

import dev.stator.proto.wire.CallBatch;
import dev.stator.proto.wire.ItemServiceGrpc;
import dev.stator.proto.wire.ReplyBatch;
import dev.stator.rpc.node.ItemExchange;
import dev.stator.runtime.concurrent.Scheduler;
import dev.stator.runtime.memory.MemoryAccount;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.Set;

/** The data path over gRPC: one stream carries the calls of many clients of a router. */
public final class ItemService extends ItemServiceGrpc.ItemServiceImplBase {
  /** The methods that the server should run on its event loops. */
  public static final Set<String> NON_BLOCKING_METHODS =
      Set.of(ItemServiceGrpc.getExchangeMethod().getFullMethodName());

  private final Scheduler scheduler;
  private final ItemExchange node;
  private final MemoryAccount memory;

  public ItemService(ItemExchange node, MemoryAccount memory) {
    this(node, memory, Scheduler.SYSTEM);
  }

  public ItemService(ItemExchange node, MemoryAccount memory, Scheduler scheduler) {
    this.scheduler = scheduler;

    this.memory = memory;
    this.node = node;
  }

  @Override
  public StreamObserver<CallBatch> exchange(StreamObserver<ReplyBatch> replies) {
    return ExchangeStream.open(
        node, memory, (ServerCallStreamObserver<ReplyBatch>) replies, scheduler);
  }
}
