package dev.stator.router.request.routing.exchange;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.model.Bytes;
import dev.stator.model.cluster.PartitionRecord;
import dev.stator.proto.item.CallBatchCodec;
import dev.stator.proto.item.NumberedReply;
import dev.stator.proto.item.ReplyBatchCodec;
import dev.stator.proto.item.StorageCall;
import dev.stator.proto.item.StorageReply;
import dev.stator.proto.wire.CallBatch;
import dev.stator.proto.wire.ItemServiceGrpc;
import dev.stator.proto.wire.ReplyBatch;
import dev.stator.rpc.node.CallContext;
import dev.stator.runtime.concurrent.Scheduler;
import dev.stator.runtime.grpc.GrpcChannels;
import dev.stator.runtime.grpc.GrpcServer;
import dev.stator.runtime.memory.MemoryAccount;
import dev.stator.testing.Await;
import dev.stator.testing.TestPorts;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ManagedChannelBuilder;
import io.grpc.MethodDescriptor;
import io.grpc.stub.StreamObserver;
import io.prometheus.client.Counter;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The stream to a node, over real gRPC. */
class ItemExchangeClientTest {
  private static final RoutingLimits LIMITS = RoutingLimits.of(Duration.ofSeconds(1));

  private static final PartitionRecord CHILD =
      new PartitionRecord(8, Bytes.utf8("m"), null, 2, List.of("n1", "n2", "n3"), "n2", true);

  private final ItemExchangeClient.ByteCounters counters =
      new ItemExchangeClient.ByteCounters(new Counter.Child(), new Counter.Child());
  private final EchoNode node = new EchoNode();
  private GrpcServer server;
  private GrpcChannels channels;
  private ItemExchangeClient client;

  @BeforeEach
  void start() throws IOException {
    server = GrpcServer.start("127.0.0.1", TestPorts.reserve(), node);
    channels = new GrpcChannels();
    client = connect(LIMITS);
  }

  private ItemExchangeClient connect(RoutingLimits limits) {
    var address = "127.0.0.1:" + server.port();
    return new ItemExchangeClient(
        address,
        channels.to(address),
        limits,
        new MemoryAccount(1 << 20),
        counters,
        Scheduler.SYSTEM);
  }

  @AfterEach
  void stop() {
    client.close();
    channels.close();
    server.close();
  }

  private static StorageCall get(int i) {
    return new StorageCall.Get(1, i, Bytes.utf8("row"), true);
  }

  @Test
  void everyCallGetsItsOwnReply() throws Exception {
    var threads = new ArrayList<Thread>();
    List<Throwable> failures = Collections.synchronizedList(new ArrayList<>());
    for (int t = 0; t < 50; t++) {
      int from = t * 100;
      threads.add(
          Thread.startVirtualThread(() -> {
            try {
              for (int i = from; i < from + 100; i++) {
                assertEquals(new StorageReply.Found(null, i, 0), client.call(get(i)).get());
              }
            } catch (Throwable e) {
              failures.add(e);
            }
          }));
    }
    for (var thread : threads) {
      thread.join();
    }
    assertEquals(List.of(), failures);
  }

  @Test
  void aRefusedConnectionIsRecognised() throws IOException {
    var address = "127.0.0.1:" + TestPorts.reserve();
    try (var refused =
        new ItemExchangeClient(
            address,
            channels.to(address),
            LIMITS,
            new MemoryAccount(1 << 20),
            counters,
            Scheduler.SYSTEM)) {
      assertRefused(refused.call(get(1)));
    }
  }

  @Test
  void aCallThatJoinsAStreamAsItIsRefusedGetsThatCause() throws IOException {
    var lateReply = new CompletableFuture<CompletableFuture<StorageReply>>();
    var refuseBeforeSending =
        new ClientInterceptor() {
          @Override
          public <Q, R> ClientCall<Q, R> interceptCall(
              MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
            return new SimpleForwardingClientCall<>(next.newCall(method, options)) {
              @Override
              public boolean isReady() {
                // The first call fails, and the second is queued, after the stream was chosen.
                lateReply.join();
                return true;
              }
            };
          }
        };
    var channel =
        ManagedChannelBuilder.forAddress("127.0.0.1", TestPorts.reserve())
            .usePlaintext()
            .intercept(refuseBeforeSending)
            .build();
    try (var refused =
        new ItemExchangeClient(
            "node", channel, LIMITS, new MemoryAccount(1 << 20), counters, Scheduler.SYSTEM)) {
      assertRefused(refused.call(get(1)));
      lateReply.complete(refused.call(get(2)));
      assertRefused(lateReply.join());
    } finally {
      lateReply.cancel(false);
      channel.shutdownNow();
    }
  }

  private static void assertRefused(CompletableFuture<StorageReply> reply) {
    var failure = assertThrows(ExecutionException.class, reply::get).getCause();
    assertTrue(
        assertInstanceOf(ExchangeFailedException.class, failure).connectionRefused(),
        failure.toString());
  }

  @Test
  void callsThatQueueWhileTheSenderIsBusyShareABatch() throws Exception {
    var queued = new CompletableFuture<Boolean>();
    var blockSender =
        new ClientInterceptor() {
          @Override
          public <Q, R> ClientCall<Q, R> interceptCall(
              MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
            queued.join();
            return next.newCall(method, options);
          }
        };
    var channel =
        ManagedChannelBuilder.forAddress("127.0.0.1", server.port())
            .usePlaintext()
            .intercept(blockSender)
            .build();
    try (var blocked =
        new ItemExchangeClient(
            "node", channel, LIMITS, new MemoryAccount(1 << 20), counters, Scheduler.SYSTEM)) {
      var replies = List.of(blocked.call(get(1)), blocked.call(get(2)), blocked.call(get(3)));
      queued.complete(true);
      for (var reply : replies) {
        assertInstanceOf(StorageReply.Found.class, reply.get());
      }
      assertEquals(1, node.batches.get());
    } finally {
      channel.shutdownNow();
    }
  }

  @Test
  void whereAKeyMovedAndWhatWasCountedComeThrough() throws Exception {
    assertEquals(
        new StorageReply.Moved(List.of(CHILD)),
        client.call(new StorageCall.Count(1, 5, CHILD.start())).get());
    assertEquals(
        new StorageReply.Counted(3, 30, CHILD.range()),
        client.call(new StorageCall.Count(CHILD.partitionId(), 5, CHILD.start())).get());
  }

  @Test
  void aNodeThatDiesFailsItsCallsAtOnceAndIsFoundAgainWhenItIsBack() throws Exception {
    assertInstanceOf(StorageReply.Found.class, client.call(get(1)).get());
    node.mute = true;
    var stuck = client.call(get(2));
    int port = server.port();
    server.close();
    assertInstanceOf(
        ExchangeFailedException.class,
        assertThrows(
                ExecutionException.class,
                () -> stuck.get(Await.TIMEOUT.toSeconds(), TimeUnit.SECONDS))
            .getCause());
    assertThrows(
        ExecutionException.class,
        () -> client.call(get(3)).get(Await.TIMEOUT.toSeconds(), TimeUnit.SECONDS));
    node.mute = false;
    server = GrpcServer.start("127.0.0.1", port, node);
    Await.until(
        "the client reconnects",
        () -> client.call(get(4)).handle((reply, _) -> reply instanceof StorageReply.Found).get());
  }

  @Test
  void aSilentNodeGetsABoundedNumberOfCalls() throws Exception {
    node.mute = true;
    client.close();
    client = connect(new RoutingLimits(10_000, 0, 1, 10, 3, 3));
    for (int i = 0; i < 3; i++) {
      assertFalse(client.call(get(i)).isDone());
    }
    assertInstanceOf(StorageReply.Unavailable.class, client.call(get(3)).getNow(null));
  }

  @Test
  void aSentCallThatIsCancelledStillWaitsForTheNodesReply() {
    node.mute = true;
    var cancel = new CompletableFuture<Runnable>();
    var reply =
        client.call(
            get(1),
            new CallContext() {
              @Override
              public void onCancel(Runnable action) {
                cancel.complete(action);
              }
            });
    Await.until("the call arrives", () -> node.batches.get() == 1);
    cancel.join().run();
    Await.until("the cancellation arrives", () -> node.cancelled.equals(List.of(1L)));
    assertFalse(reply.isDone());
  }

  /** Answers a Get with its table id as the size of what it found, and has given away CHILD. */
  private static final class EchoNode extends ItemServiceGrpc.ItemServiceImplBase {
    final AtomicInteger batches = new AtomicInteger();
    final List<Long> cancelled = new CopyOnWriteArrayList<>();
    volatile boolean mute;

    @Override
    public StreamObserver<CallBatch> exchange(StreamObserver<ReplyBatch> replies) {
      return new StreamObserver<>() {
        private StorageReply counted(StorageCall.Count count) {
          return count.partitionId() == CHILD.partitionId()
              ? new StorageReply.Counted(3, 30, CHILD.range())
              : new StorageReply.Moved(List.of(CHILD));
        }

        @Override
        public void onNext(CallBatch batch) {
          cancelled.addAll(batch.getCancelledList());
          batches.incrementAndGet();
          var answers = new ArrayList<NumberedReply>();
          for (var call : CallBatchCodec.fromMessage(batch)) {
            if (call.call() instanceof StorageCall.Get get && !mute) {
              answers.add(
                  new NumberedReply(call.number(), new StorageReply.Found(null, get.tableId(), 0)));
            }
            if (call.call() instanceof StorageCall.Count count) {
              answers.add(new NumberedReply(call.number(), counted(count)));
            }
          }
          replies.onNext(ReplyBatchCodec.toMessage(answers));
        }

        @Override
        public void onError(Throwable error) {}

        @Override
        public void onCompleted() {
          replies.onCompleted();
        }
      };
    }
  }
}
