package dev.stator.storage.service;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.model.Bytes;
import dev.stator.model.transaction.LockRef;
import dev.stator.model.transaction.TransactionId;
import dev.stator.model.write.Outcome;
import dev.stator.proto.item.CallBatchCodec;
import dev.stator.proto.item.NumberedCall;
import dev.stator.proto.item.NumberedReply;
import dev.stator.proto.item.ReplyBatchCodec;
import dev.stator.proto.item.StorageCall;
import dev.stator.proto.item.StorageReply;
import dev.stator.proto.item.VoterTerm;
import dev.stator.proto.log.CommandCodec;
import dev.stator.proto.log.LogCommand;
import dev.stator.proto.log.TransactionCommand;
import dev.stator.proto.wire.ItemServiceGrpc;
import dev.stator.proto.wire.ReplyBatch;
import dev.stator.rpc.node.CallContext;
import dev.stator.rpc.node.ItemExchange;
import dev.stator.runtime.concurrent.FlushScope;
import dev.stator.runtime.concurrent.Scheduler;
import dev.stator.runtime.grpc.GrpcChannels;
import dev.stator.runtime.grpc.GrpcServer;
import dev.stator.runtime.memory.MemoryAccount;
import dev.stator.runtime.security.Security;
import dev.stator.testing.Await;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** The memory and the messages of a router's stream, over real gRPC. */
class ExchangeStreamTest {
  private static final Bytes ITEM = Bytes.wrap(new byte[400_000]);
  private static final StorageReply DONE = new StorageReply.Written(new Outcome.Done());

  private final MemoryAccount memory = new MemoryAccount(64 << 20);

  /** A stream on which one message of calls was sent. */
  private final class Exchange implements StreamObserver<ReplyBatch>, AutoCloseable {
    final BlockingQueue<List<NumberedReply>> messages = new LinkedBlockingQueue<>();
    private final CompletableFuture<Void> ended = new CompletableFuture<>();
    private final GrpcChannels channels = new GrpcChannels();
    private final GrpcServer server;

    Exchange(List<StorageCall> calls, ItemExchange node) throws IOException {
      server =
          GrpcServer.start(
              "127.0.0.1",
              0,
              Security.NONE,
              ItemService.NON_BLOCKING_METHODS,
              new ItemService(node, memory));
      var stream =
          ItemServiceGrpc.newStub(channels.to("127.0.0.1:" + server.port())).exchange(this);
      stream.onNext(
          CallBatchCodec.toMessage(
              IntStream.range(0, calls.size())
                  .mapToObj(i -> new NumberedCall(i, calls.get(i)))
                  .toList()));
      stream.onCompleted();
    }

    @Override
    public void onNext(ReplyBatch batch) {
      messages.add(ReplyBatchCodec.fromMessage(batch));
    }

    @Override
    public void onError(Throwable failure) {
      ended.completeExceptionally(failure);
    }

    @Override
    public void onCompleted() {
      ended.complete(null);
    }

    /** Waits for the end of the stream, and returns all replies. */
    List<NumberedReply> replies() throws Exception {
      ended.get(Await.TIMEOUT.toSeconds(), TimeUnit.SECONDS);
      return messages.stream().flatMap(List::stream).toList();
    }

    @Override
    public void close() {
      channels.close();
      server.close();
    }
  }

  /** Sends the calls in one message, and returns their replies. */
  private List<StorageReply> exchange(
      List<StorageCall> calls, Function<StorageCall, StorageReply> node) throws Exception {
    try (var exchange =
        new Exchange(calls, call -> CompletableFuture.completedFuture(node.apply(call)))) {
      return exchange.replies().stream().map(NumberedReply::reply).toList();
    }
  }

  /**
   * Sends writes, and returns when the node has started all of them. Adds their futures to {@code
   * pending}.
   */
  private Exchange startWrites(int count, List<CompletableFuture<StorageReply>> pending)
      throws Exception {
    var started = new LinkedBlockingQueue<CompletableFuture<StorageReply>>();
    var exchange =
        new Exchange(
            Collections.nCopies(count, new StorageCall.Write(1, Bytes.utf8("w"))),
            _ -> {
              var reply = new CompletableFuture<StorageReply>();
              started.add(reply);
              return reply;
            });
    // A future has a dependent once the stream waits for it.
    Await.until(
        "the writes start",
        () -> started.stream().filter(reply -> reply.getNumberOfDependents() > 0).count() == count);
    pending.addAll(started);
    return exchange;
  }

  @Test
  void theRepliesOfOneEntryShareAMessage() throws Exception {
    var pending = new ArrayList<CompletableFuture<StorageReply>>();
    try (var exchange = startWrites(500, pending)) {
      FlushScope.run(() -> pending.forEach(reply -> reply.complete(DONE)));
      assertEquals(500, exchange.replies().size());
      assertEquals(1, exchange.messages.size());
    }
  }

  @Test
  void aThreadThatBlocksInItsBatchDelaysNoOtherReply() throws Exception {
    var pending = new ArrayList<CompletableFuture<StorageReply>>();
    try (var exchange = startWrites(2, pending)) {
      FlushScope.run(() -> {
        pending.getFirst().complete(DONE);
        Thread.startVirtualThread(() -> pending.getLast().complete(DONE));
        Await.until("the other thread's reply arrives", () -> !exchange.messages.isEmpty());
      });
      assertEquals(2, exchange.replies().size());
    }
  }

  @Test
  void aBlockedLogDelaysNoReadAndNoOtherPartition() throws Exception {
    var unblocked = new CompletableFuture<Void>();
    Runnable append = unblocked::join;
    var calls =
        List.<StorageCall>of(
            new StorageCall.Write(1, Bytes.utf8("blocks")),
            new StorageCall.Get(1, 1, Bytes.utf8("renews the lease"), true),
            new StorageCall.Write(2, Bytes.utf8("w")),
            new StorageCall.Get(2, 1, Bytes.EMPTY, true));
    ItemExchange node =
        call -> {
          if (call.partitionId() == 1
              && (call instanceof StorageCall.Write || !FlushScope.defer(append))) {
            append.run();
          }
          return CompletableFuture.completedFuture(DONE);
        };
    try (var exchange = new Exchange(calls, node)) {
      try {
        Await.until(
            "three calls are answered",
            () -> exchange.messages.stream().mapToInt(List::size).sum() == 3);
      } finally {
        unblocked.complete(null);
      }
      assertEquals(0, exchange.replies().getLast().number());
    }
  }

  @Test
  void readsLeaveTheReceivingThreadOnceTheirRepliesAreLarge() throws Exception {
    Set<Thread> threads = ConcurrentHashMap.newKeySet();
    var calls = Collections.<StorageCall>nCopies(10, new StorageCall.Get(1, 1, Bytes.EMPTY, true));
    for (var item : List.of(Bytes.utf8("small"), ITEM)) {
      threads.clear();
      exchange(
          calls,
          _ -> {
            threads.add(Thread.currentThread());
            return new StorageReply.Found(item, item.length(), 1);
          });
      assertEquals(item.equals(ITEM) ? 2 : 1, threads.size());
    }
  }

  @Test
  void aCallThatThrowsHasAnUnknownOutcomeAndTheStreamContinues() throws Exception {
    var replies =
        exchange(
            List.of(new StorageCall.Write(1, ITEM), new StorageCall.Write(1, Bytes.utf8("w"))),
            call -> {
              if (call instanceof StorageCall.Write write && write.command().equals(ITEM)) {
                throw new IllegalArgumentException("not a command");
              }
              return DONE;
            });
    assertEquals(List.of(new StorageReply.Unknown(null), DONE), replies);
    assertEquals(0, memory.usedBytes());
  }

  @Test
  void aCallIsAbandonedByItsTimeoutItsCancellationOrTheEndOfItsStream() {
    var contexts = new ArrayList<CallContext>();
    var node =
        new ItemExchange() {
          @Override
          public CompletableFuture<StorageReply> call(StorageCall call) {
            return new CompletableFuture<>();
          }

          @Override
          public CompletableFuture<StorageReply> call(StorageCall call, CallContext context) {
            contexts.add(context);
            return call(call);
          }
        };
    var stream = ExchangeStream.open(node, memory, new OutOfDirectMemory(), Scheduler.SYSTEM);
    var get = new StorageCall.Get(1, 1, Bytes.EMPTY, true);
    stream.onNext(
        CallBatchCodec.toMessage(
            List.of(
                new NumberedCall(0, get, 1, false, null),
                new NumberedCall(1, get),
                new NumberedCall(2, get, 0, true, new VoterTerm("n2", 7)))));
    Await.until("the timeout passes", contexts.getFirst()::isAbandoned);
    stream.onNext(CallBatchCodec.toMessage(List.of(), List.of(1L, 99L)));
    assertEquals(
        List.of(true, true, false), contexts.stream().map(CallContext::isAbandoned).toList());
    assertTrue(contexts.getLast().isUrgent());
    assertEquals(new VoterTerm("n2", 7), contexts.getLast().voterTerm());
    stream.onError(new IOException("reset"));
    assertTrue(contexts.getLast().isAbandoned());
  }

  @Test
  void withoutMemoryOnlyTheCompletionOfATransactionIsStarted() throws Exception {
    memory.charge(memory.limitBytes());
    var id = new TransactionId(TransactionId.ledgerKey("a", "r", "token"), 1);
    var finish = new TransactionCommand.Finish(id, List.of(LockRef.discard(ITEM.slice(0, 1_000))));
    var calls =
        List.<StorageCall>of(
            new StorageCall.Write(1, ITEM),
            new StorageCall.Write(1, CommandCodec.encode(LogCommand.of(finish))));
    assertEquals(List.of(new StorageReply.Overloaded(), DONE), exchange(calls, _ -> DONE));
    assertEquals(memory.limitBytes(), memory.usedBytes());
  }

  @Test
  void anErrorWhileSendingDoesNotReachTheApplyThread() {
    var first = new CompletableFuture<StorageReply>();
    var second = new CompletableFuture<StorageReply>();
    var stream =
        ExchangeStream.open(
            call -> call.partitionId() == 1 ? first : second,
            memory,
            new OutOfDirectMemory(),
            Scheduler.SYSTEM);
    stream.onNext(
        CallBatchCodec.toMessage(
            List.of(
                new NumberedCall(0, new StorageCall.Get(1, 1, Bytes.EMPTY, true)),
                new NumberedCall(1, new StorageCall.Get(2, 1, Bytes.EMPTY, true)))));
    stream.onCompleted();
    var reply = new StorageReply.Found(ITEM.slice(0, 1_000), 1_000, 1);
    assertDoesNotThrow(() -> FlushScope.run(() -> first.complete(reply)));
    second.complete(reply);
    Await.until("the replies are discarded", () -> memory.usedBytes() == 0);
  }

  /** Like gRPC, ends the call when it cannot allocate a message, and does not cancel it. */
  private static final class OutOfDirectMemory extends ServerCallStreamObserver<ReplyBatch> {
    private volatile boolean closed;

    @Override
    public void onNext(ReplyBatch batch) {
      closed = true;
      throw new InternalError("Cannot reserve direct buffer memory");
    }

    @Override
    public boolean isReady() {
      return !closed;
    }

    @Override
    public boolean isCancelled() {
      return false;
    }

    @Override
    public void onCompleted() {
      throw new IllegalStateException("call already closed");
    }

    @Override
    public void onError(Throwable failure) {}

    @Override
    public void setOnCancelHandler(Runnable handler) {}

    @Override
    public void setOnCloseHandler(Runnable handler) {}

    @Override
    public void setOnReadyHandler(Runnable handler) {}

    @Override
    public void setCompression(String compression) {}

    @Override
    public void setMessageCompression(boolean enable) {}

    @Override
    public void disableAutoRequest() {}

    @Override
    public void disableAutoInboundFlowControl() {}

    @Override
    public void request(int count) {}
  }

  @Test
  void repliesOfConcurrentThreadsAreEachSentOnce() throws Exception {
    var pending = new ArrayList<CompletableFuture<StorageReply>>();
    try (var exchange = startWrites(3_000, pending);
        var threads = Executors.newFixedThreadPool(4)) {
      for (int i = 0; i < pending.size(); i += 3) {
        var three = pending.subList(i, i + 3);
        Runnable complete = () -> three.forEach(reply -> reply.complete(DONE));
        threads.execute(i % 2 == 0 ? complete : () -> FlushScope.run(complete));
      }
      assertEquals(
          LongStream.range(0, pending.size()).boxed().toList(),
          exchange.replies().stream().map(NumberedReply::number).sorted().toList());
    }
  }

  @Test
  void manyWritesThatReturnLargeItemsStayBelowTheMessageLimit() throws Exception {
    var reply = new StorageReply.Written(new Outcome.ConditionFailed(ITEM, ITEM.length()));
    var replies =
        exchange(Collections.nCopies(200, new StorageCall.Write(1, Bytes.utf8("w"))), _ -> reply);
    assertEquals(200, replies.stream().filter(reply::equals).count());
    assertEquals(0, memory.usedBytes());
  }

  @Test
  void withoutMemoryLargeReadsAreRefusedAndSmallOnesAnswered() throws Exception {
    long taken = memory.limitBytes() - (1 << 20);
    memory.charge(taken);
    var small = new StorageReply.Found(ITEM.slice(0, 1_000), 1_000, 1);
    var replies =
        exchange(
            List.of(
                new StorageCall.Get(1, 1, Bytes.EMPTY, true),
                new StorageCall.Get(2, 1, Bytes.EMPTY, true)),
            call ->
                call.partitionId() == 1 ? new StorageReply.Found(ITEM, ITEM.length(), 1) : small);
    assertEquals(List.of(new StorageReply.Overloaded(), small), replies);
    assertEquals(taken, memory.usedBytes());
  }
}
