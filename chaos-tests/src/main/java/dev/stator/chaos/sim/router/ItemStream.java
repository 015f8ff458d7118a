package dev.stator.chaos.sim.router;

import dev.stator.chaos.sim.node.SimulatedNode;
import dev.stator.proto.item.CallBatchCodec;
import dev.stator.proto.item.ReplyBatchCodec;
import dev.stator.proto.item.StorageCall;
import dev.stator.proto.item.StorageReply;
import dev.stator.proto.wire.CallBatch;
import dev.stator.proto.wire.ItemServiceGrpc;
import dev.stator.proto.wire.ReplyBatch;
import dev.stator.replication.simulation.Simulation;
import dev.stator.rpc.node.CallContext;
import dev.stator.rpc.node.ItemExchange;
import dev.stator.runtime.concurrent.Scheduler;
import dev.stator.runtime.memory.MemoryAccount;
import dev.stator.storage.service.ItemService;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.grpc.stub.ServerCalls;
import java.net.ConnectException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Map;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One stream from a router to the production {@link ItemService} of a node. Messages keep their
 * order. A node that is down refuses the connection. When the stream breaks, calls that were sent
 * before can still arrive, and their replies are lost.
 */
final class ItemStream extends ClientCall<CallBatch, ReplyBatch> {
  private static final long CRASH_CHECK_NANOS = 20_000_000;
  private static final long START_NANOS_MAX = 20_000_000;
  private static final long RESET_NOTICE_NANOS_MAX = 500_000_000;

  private final Simulation simulation;
  private final Scheduler router;
  private final SimulatedNode node;
  private final CallFaults faults;
  private final Consumer<StorageCall> onLost;
  private final Map<Long, StorageCall> unanswered = new TreeMap<>();
  private final Queue<CallBatch> calls = new ArrayDeque<>();
  private final Queue<ReplyBatch> replies = new ArrayDeque<>();
  private Listener<ReplyBatch> listener = new Listener<>() {};
  private @Nullable NodeEnd nodeEnd;
  private boolean closed;

  /**
   * @param onLost receives each call that was written to an accepted connection, and will get no
   *     reply
   */
  ItemStream(
      Simulation simulation,
      Scheduler router,
      SimulatedNode node,
      CallFaults faults,
      Consumer<StorageCall> onLost) {
    this.simulation = simulation;
    this.router = router;
    this.node = node;
    this.faults = faults;
    this.onLost = onLost;
  }

  @Override
  public void start(Listener<ReplyBatch> responses, Metadata headers) {
    listener = responses;
    if (node.alive()) {
      nodeEnd = new NodeEnd();
      closeAfterCrash(nodeEnd);
    } else {
      simulation.later(
          faults.latencyNanos(),
          () -> close(Status.UNAVAILABLE.withCause(new ConnectException("Connection refused"))));
    }
    // The caller's thread can be preempted here, so that the stream fails before its first message.
    if (simulation.random().nextBoolean()) {
      try {
        router.sleep(Duration.ofNanos(simulation.random().nextLong(START_NANOS_MAX)));
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
    }
  }

  private void closeAfterCrash(NodeEnd end) {
    if (!node.alive() || !node.scheduler().equals(end.scheduler)) {
      close(Status.UNAVAILABLE);
    } else if (!closed) {
      simulation.later(CRASH_CHECK_NANOS, () -> closeAfterCrash(end));
    }
  }

  @Override
  public void sendMessage(CallBatch batch) {
    var end = nodeEnd;
    if (end == null) {
      return;
    }
    var numbered = CallBatchCodec.fromMessage(batch);
    if (closed) {
      numbered.forEach(each -> onLost.accept(each.call()));
      return;
    }
    numbered.forEach(each -> unanswered.put(each.number(), each.call()));
    calls.add(batch);
    end.scheduler.schedule(Duration.ofNanos(faults.latencyNanos()), end::receive);
    if (faults.resets()) {
      simulation.later(faults.latencyNanos(), () -> close(Status.UNAVAILABLE));
    }
  }

  private void receive() {
    var batch = replies.remove();
    if (!closed) {
      ReplyBatchCodec.fromMessage(batch).forEach(reply -> unanswered.remove(reply.number()));
      listener.onMessage(batch);
    }
  }

  private void close(Status status) {
    if (closed) {
      return;
    }
    closed = true;
    unanswered.values().forEach(onLost);
    if (nodeEnd != null) {
      nodeEnd.scheduler.schedule(
          Duration.ofNanos(simulation.random().nextLong(RESET_NOTICE_NANOS_MAX)), nodeEnd::cancel);
    }
    listener.onClose(status, new Metadata());
  }

  @Override
  public void cancel(@Nullable String message, @Nullable Throwable cause) {
    throw new IllegalStateException("The router could not send its calls", cause);
  }

  @Override
  public void halfClose() {
    throw new UnsupportedOperationException();
  }

  @Override
  public void request(int messages) {}

  /** Belongs to the run of the node's process that accepted the connection. */
  private final class NodeEnd extends ServerCall<CallBatch, ReplyBatch> implements ItemExchange {
    private final Scheduler scheduler = node.scheduler();
    private final ItemExchange replicas = node.replicas();
    private final ServerCall.Listener<CallBatch> service;
    private boolean cancelled;

    NodeEnd() {
      var items = new ItemService(this, new MemoryAccount(64 << 20), scheduler);
      service = ServerCalls.asyncBidiStreamingCall(items::exchange).startCall(this, new Metadata());
    }

    void receive() {
      var batch = calls.remove();
      if (!cancelled) {
        service.onMessage(batch);
      }
    }

    void cancel() {
      cancelled = true;
      service.onCancel();
    }

    @Override
    public CompletableFuture<StorageReply> call(StorageCall call) {
      return call(call, CallContext.NONE);
    }

    @Override
    public CompletableFuture<StorageReply> call(StorageCall call, CallContext context) {
      return faults.call(replicas, scheduler, call, context);
    }

    @Override
    public void sendMessage(ReplyBatch batch) {
      replies.add(batch);
      simulation.later(faults.latencyNanos(), ItemStream.this::receive);
    }

    @Override
    public void close(Status status, Metadata trailers) {
      ItemStream.this.close(status);
    }

    @Override
    public boolean isCancelled() {
      return cancelled;
    }

    @Override
    public MethodDescriptor<CallBatch, ReplyBatch> getMethodDescriptor() {
      return ItemServiceGrpc.getExchangeMethod();
    }

    @Override
    public void request(int messages) {}

    @Override
    public void sendHeaders(Metadata headers) {}
  }
}
