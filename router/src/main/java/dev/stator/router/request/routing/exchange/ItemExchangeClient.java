package dev.stator.router.request.routing.exchange;

import dev.stator.proto.item.CallBatchCodec;
import dev.stator.proto.item.MessageSizes;
import dev.stator.proto.item.NodeTimes;
import dev.stator.proto.item.NumberedCall;
import dev.stator.proto.item.NumberedReply;
import dev.stator.proto.item.ReplyBatchCodec;
import dev.stator.proto.item.StorageCall;
import dev.stator.proto.item.StorageReply;
import dev.stator.proto.wire.CallBatch;
import dev.stator.proto.wire.ItemServiceGrpc;
import dev.stator.proto.wire.ReplyBatch;
import dev.stator.rpc.node.ItemExchange;
import dev.stator.runtime.lifecycle.EssentialTask;
import dev.stator.runtime.memory.MemoryAccount;
import dev.stator.runtime.memory.SmallFirstQueue;
import io.grpc.ManagedChannel;
import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.ClientResponseObserver;
import io.prometheus.client.Counter;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The stream to one node. Thread-safe.
 *
 * <p><b>Batching.</b> A call goes into a queue and wakes the sender, a virtual thread, which sends
 * all that is queued in one message. A small call that is the only one in flight is sent by its
 * caller, which saves a thread hand-off. When the processors are busy the sender takes its turn
 * behind the requests that are ready to run, so that their calls leave together: the busier, the
 * larger the batches. No call waits for others.
 *
 * <p><b>Failure.</b> When the stream breaks, every call on it fails at once, and the next call
 * opens another stream. This class does not detect a silent node; callers have their own timeouts.
 *
 * <p><b>Bounds.</b> The number and size of calls in flight are limited; further calls get
 * Overloaded. Small calls are sent before large ones. Large calls count against the router's memory
 * while they are queued, because they can outlive their request if the node is silent.
 */
final class ItemExchangeClient implements ItemExchange, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ItemExchangeClient.class);
  private static final int BATCH_CALLS_MAX = 256;
  private static final int BATCH_BYTES_MAX = 1 << 20;
  private static final int UNCOUNTED_BYTES_MAX = 1 << 10;

  private final String address;
  private final ManagedChannel channel;
  private final RoutingLimits limits;
  private final MemoryAccount memory;
  private final ByteCounters counters;
  private final SmallFirstQueue<Queued> queue = new SmallFirstQueue<>();

  /** How often the sender was called since it last found nothing to do. */
  private final AtomicInteger signals = new AtomicInteger();

  private final Thread sender;
  private final ReentrantLock sending = new ReentrantLock();
  private final AtomicLong numbers = new AtomicLong();
  private final AtomicInteger callsInFlight = new AtomicInteger();
  private final MemoryAccount bytesInFlight;
  private volatile @Nullable Stream stream;
  private volatile boolean closed;

  private record Pending(
      long number, long bytes, CompletableFuture<StorageReply> reply, NodeTimes.Listener times) {}

  private record Queued(StorageCall call, Pending pending) {}

  record ByteCounters(Counter.Child sent, Counter.Child received) {}

  ItemExchangeClient(
      String address,
      ManagedChannel channel,
      RoutingLimits limits,
      MemoryAccount memory,
      ByteCounters counters) {
    this.counters = counters;
    this.memory = memory;
    this.bytesInFlight = new MemoryAccount(limits.bytesInFlightMax());
    this.address = address;
    this.channel = channel;
    this.limits = limits;
    this.sender = Thread.ofVirtual().name("send-" + address).start(new EssentialTask(this::send));
  }

  @Override
  public CompletableFuture<StorageReply> call(StorageCall call) {
    return call(call, _ -> {});
  }

  @Override
  public boolean isInProcess() {
    return false;
  }

  @Override
  public CompletableFuture<StorageReply> call(StorageCall call, NodeTimes.Listener times) {
    long bytes = MessageSizes.of(call);
    if (callsInFlight.incrementAndGet() > limits.callsInFlightMax()
        || !bytesInFlight.tryReserve(bytes)) {
      callsInFlight.decrementAndGet();
      return CompletableFuture.completedFuture(new StorageReply.Overloaded());
    }
    if (bytes > UNCOUNTED_BYTES_MAX) {
      memory.charge(bytes);
    }
    var pending = new Pending(numbers.incrementAndGet(), bytes, new CompletableFuture<>(), times);
    queue.add(new Queued(call, pending), bytes);
    if (bytes > UNCOUNTED_BYTES_MAX || callsInFlight.get() > 1 || !trySendHere()) {
      signal();
    }
    if (closed) {
      failQueued(new ExchangeFailedException(address, "closed"));
    }
    return pending.reply();
  }

  boolean isChannelClosed() {
    return channel.isShutdown();
  }

  private @Nullable Queued dequeue() {
    var next = queue.poll();
    if (next != null && next.pending.bytes > UNCOUNTED_BYTES_MAX) {
      memory.release(next.pending.bytes);
    }
    return next;
  }

  private void release(long bytes) {
    callsInFlight.decrementAndGet();
    bytesInFlight.release(bytes);
  }

  // ------------------------------------------------------------------------------------------------ sending

  /** Sends one message on the caller's thread, if the stream is open and nobody else is sending. */
  private boolean trySendHere() {
    var open = stream;
    if (open == null || open.isBroken() || sending.isHeldByCurrentThread() || !sending.tryLock()) {
      return false;
    }
    try {
      if (open.isReady()) {
        sendBatch(open);
      }
    } catch (RuntimeException e) {
      open.fail(e);
    } finally {
      sending.unlock();
    }
    return queue.isEmpty();
  }

  private void signal() {
    if (signals.getAndIncrement() == 0) {
      LockSupport.unpark(sender);
    }
  }

  private void send() {
    while (!closed) {
      int seen = signals.get();
      if (seen == 0) {
        LockSupport.park(this);
        continue;
      }
      sending.lock();
      try {
        sendQueued();
      } finally {
        sending.unlock();
      }
      signals.addAndGet(-seen);
    }
  }

  /** Sends queued calls while the stream is ready. A full stream signals when it is ready again. */
  private void sendQueued() {
    while (!queue.isEmpty() && !closed) {
      Stream to = null;
      try {
        to = openStream();
        if (!to.isReady()) {
          return;
        }
        sendBatch(to);
      } catch (RuntimeException e) {
        if (to != null) {
          to.fail(e);
        } else {
          failQueued(e);
        }
      }
    }
  }

  private void sendBatch(Stream to) {
    var calls = new ArrayList<NumberedCall>();
    long bytes = 0;
    Queued next;
    while (calls.size() < BATCH_CALLS_MAX
        && bytes < BATCH_BYTES_MAX
        && (next = dequeue()) != null) {
      var pending = next.pending;
      to.pending.put(pending.number(), pending);
      calls.add(new NumberedCall(pending.number(), next.call));
      bytes += pending.bytes();
    }
    if (!calls.isEmpty()) {
      to.send(CallBatchCodec.toMessage(calls));
    }
  }

  private Stream openStream() {
    var open = stream;
    if (open != null && !open.isBroken()) {
      return open;
    }
    if (closed) {
      throw new ExchangeFailedException(address, "closed");
    }
    channel.resetConnectBackoff();
    var opened = new Stream();
    stream = opened;
    ItemServiceGrpc.newStub(channel).exchange(opened);
    return opened;
  }

  private void failQueued(RuntimeException failure) {
    Queued next;
    while ((next = dequeue()) != null) {
      finish(next.pending, failure);
    }
  }

  private void finish(Pending pending, Throwable failure) {
    release(pending.bytes());
    pending.reply().completeExceptionally(failure);
  }

  @Override
  public void close() {
    closed = true;
    LockSupport.unpark(sender);
    failQueued(new ExchangeFailedException(address, "closed"));
    var open = stream;
    if (open != null) {
      open.fail(new ExchangeFailedException(address, "closed"));
    }
  }

  /** One stream, from its first call until it fails. */
  private final class Stream implements ClientResponseObserver<CallBatch, ReplyBatch> {
    private final Map<Long, Pending> pending = new ConcurrentHashMap<>();
    private @Nullable ClientCallStreamObserver<CallBatch> requests;

    /** The first failure, which all calls on the stream get. It tells whether they were sent. */
    private final AtomicReference<@Nullable ExchangeFailedException> endedBy =
        new AtomicReference<>();

    @Override
    public void beforeStart(ClientCallStreamObserver<CallBatch> requests) {
      this.requests = requests;
      requests.setOnReadyHandler(ItemExchangeClient.this::signal);
    }

    boolean isBroken() {
      return endedBy.get() != null;
    }

    /** A stream that is still connecting accepts calls, but a full stream does not. */
    boolean isReady() {
      return requests != null && (requests.isReady() || pending.isEmpty());
    }

    void send(CallBatch batch) {
      if (requests != null) {
        counters.sent.inc(batch.getSerializedSize());
        requests.onNext(batch);
      }
      failPendingIfEnded();
    }

    @Override
    public void onNext(ReplyBatch batch) {
      for (NumberedReply reply : ReplyBatchCodec.fromMessage(batch)) {
        var answered = pending.remove(reply.number());
        if (answered != null) {
          release(answered.bytes());
          if (reply.times() != null) {
            answered.times().accept(reply.times());
          }
          answered.reply().complete(reply.reply());
        }
      }
      counters.received.inc(batch.getSerializedSize());
    }

    @Override
    public void onError(Throwable error) {
      LOG.debug("The stream to {} broke: {}", address, error.toString());
      end(ExchangeFailedException.of(address, error));
    }

    @Override
    public void onCompleted() {
      end(new ExchangeFailedException(address, "the node ended the stream"));
    }

    private void end(ExchangeFailedException failure) {
      endedBy.compareAndSet(null, failure);
      failPendingIfEnded();
      failQueued(failure); // they waited for this stream; their callers will choose another node
    }

    void fail(RuntimeException failure) {
      end(new ExchangeFailedException(address, String.valueOf(failure.getMessage())));
      if (requests != null) {
        requests.cancel("failed", failure);
      }
    }

    private void failPendingIfEnded() {
      var failure = endedBy.get();
      if (failure == null) {
        return;
      }
      for (var failed : List.copyOf(pending.values())) {
        if (pending.remove(failed.number(), failed)) {
          finish(failed, failure);
        }
      }
    }
  }
}
