package dev.stator.router.request.routing.exchange;

import dev.stator.proto.item.CallBatchCodec;
import dev.stator.proto.item.MessageSizes;
import dev.stator.proto.item.NumberedCall;
import dev.stator.proto.item.NumberedReply;
import dev.stator.proto.item.ReplyBatchCodec;
import dev.stator.proto.item.StorageCall;
import dev.stator.proto.item.StorageReply;
import dev.stator.proto.wire.CallBatch;
import dev.stator.proto.wire.ItemServiceGrpc;
import dev.stator.proto.wire.ReplyBatch;
import dev.stator.rpc.node.CallContext;
import dev.stator.rpc.node.ItemExchange;
import dev.stator.runtime.admission.AdmissionQueue;
import dev.stator.runtime.admission.Priority;
import dev.stator.runtime.admission.SendQueue;
import dev.stator.runtime.concurrent.Scheduler;
import dev.stator.runtime.lifecycle.EssentialTask;
import dev.stator.runtime.memory.MemoryAccount;
import io.grpc.ManagedChannel;
import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.ClientResponseObserver;
import io.prometheus.client.Counter;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One stream to a node. Thread-safe.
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
 * <p><b>Bounds.</b> A node that replies bounds its own calls, and does so for each table. So the
 * number in flight is limited only while the node is silent. Large calls count against the router's
 * memory while they are in the {@link SendQueue}.
 *
 * <p><b>Cancellation.</b> A cancelled call gets Overloaded at once if it has not been sent.
 * Otherwise the node is told, and its reply shows whether the call had an effect.
 */
public final class ItemExchangeClient implements ItemExchange, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ItemExchangeClient.class);
  private static final int UNCOUNTED_BYTES_MAX = 1 << 10;
  private static final StorageReply SILENT =
      new StorageReply.Unavailable("the node does not reply");

  private final Scheduler scheduler;
  private final String address;
  private final ManagedChannel channel;
  private final RoutingLimits limits;
  private final MemoryAccount memory;
  private final ByteCounters counters;
  private final SendQueue<Pending> queue = new SendQueue<>(this::refuseUnsent);
  private final Queue<Long> cancelled = new ConcurrentLinkedQueue<>();

  /** How often the sender was called since it last found nothing to do. */
  private final AtomicInteger signals = new AtomicInteger();

  private final Thread sender;
  private final ReentrantLock sending = new ReentrantLock();
  private final AtomicLong numbers = new AtomicLong();
  private final AtomicInteger callsInFlight = new AtomicInteger();

  /** When a reply last arrived, or the stream stopped being idle. */
  private volatile long activeNanos;

  private volatile @Nullable Stream stream;
  private volatile boolean closed;

  private final class Pending extends AdmissionQueue.Entry {
    final long number = numbers.incrementAndGet();
    final CompletableFuture<StorageReply> reply = new CompletableFuture<>();
    final CallContext context;
    private final long bytes;
    private @Nullable StorageCall unsent;

    Pending(StorageCall call, long bytes, CallContext context) {
      super(call.tenant(), context.isUrgent() ? Priority.CONTROL : Priority.REQUEST, bytes);
      this.unsent = call;
      this.bytes = bytes;
      this.context = context;
    }

    /** Returns the call to the first caller, which must send it or complete its reply. */
    synchronized @Nullable StorageCall take() {
      var call = unsent;
      unsent = null;
      if (call != null && bytes > UNCOUNTED_BYTES_MAX) {
        memory.release(bytes);
      }
      return call;
    }
  }

  public record ByteCounters(Counter.Child sent, Counter.Child received) {}

  public ItemExchangeClient(
      String address,
      ManagedChannel channel,
      RoutingLimits limits,
      MemoryAccount memory,
      ByteCounters counters,
      Scheduler scheduler) {
    this.scheduler = scheduler;
    this.activeNanos = scheduler.nanoTime();
    this.counters = counters;
    this.memory = memory;
    this.address = address;
    this.channel = channel;
    this.limits = limits;
    this.sender = scheduler.start("send-" + address, new EssentialTask(this::send));
  }

  @Override
  public CompletableFuture<StorageReply> call(StorageCall call) {
    return call(call, CallContext.NONE);
  }

  @Override
  public boolean isInProcess() {
    return false;
  }

  @Override
  public CompletableFuture<StorageReply> call(StorageCall call, CallContext context) {
    int inFlight = callsInFlight.incrementAndGet();
    if (inFlight == 1) {
      activeNanos = scheduler.nanoTime();
    } else if (inFlight > limits.callsInFlightMax() && isSilent()) {
      callsInFlight.decrementAndGet();
      return CompletableFuture.completedFuture(SILENT);
    }
    long bytes = MessageSizes.of(call);
    if (bytes > UNCOUNTED_BYTES_MAX) {
      memory.charge(bytes);
    }
    var pending = new Pending(call, bytes, context);
    context.onCancel(() -> cancel(pending));
    queue.add(pending);
    if (bytes > UNCOUNTED_BYTES_MAX || callsInFlight.get() > 1 || !trySendHere()) {
      signal();
    }
    if (closed) {
      failQueued(new ExchangeFailedException(address, "closed"));
    }
    return pending.reply;
  }

  boolean isChannelClosed() {
    return channel.isShutdown();
  }

  private boolean isSilent() {
    return scheduler.nanoTime() - activeNanos
        >= Math.min(
            AdmissionQueue.WAIT_NANOS_MAX / 2,
            TimeUnit.MILLISECONDS.toNanos(limits.attemptMillis()));
  }

  /** An unsent call counts as in flight until it has left the queue, which bounds the queue. */
  private void cancel(Pending pending) {
    if (pending.take() != null) {
      pending.reply.complete(new StorageReply.Overloaded());
    } else {
      cancelled.add(pending.number);
      signal();
    }
  }

  private void refuseUnsent(Pending pending) {
    var _ = pending.take();
    callsInFlight.decrementAndGet();
    pending.reply.complete(isSilent() ? SILENT : new StorageReply.Overloaded());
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
    while (!(queue.isEmpty() && cancelled.isEmpty()) && !closed) {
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
    for (var pending : queue.nextBatch()) {
      var call = pending.take();
      if (call == null) {
        callsInFlight.decrementAndGet();
      } else {
        to.pending.put(pending.number, pending);
        calls.add(
            new NumberedCall(
                pending.number,
                call,
                pending.context.timeoutMillis(),
                pending.context.isUrgent(),
                pending.context.voterTerm()));
      }
    }
    var cancellations = new ArrayList<Long>();
    Long number;
    while ((number = cancelled.poll()) != null) {
      cancellations.add(number);
    }
    if (!calls.isEmpty() || !cancellations.isEmpty()) {
      to.send(CallBatchCodec.toMessage(calls, cancellations));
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
    cancelled.clear();
    while (!queue.isEmpty()) {
      for (var pending : queue.nextBatch()) {
        var _ = pending.take();
        finish(pending, failure);
      }
    }
  }

  private void finish(Pending pending, Throwable failure) {
    callsInFlight.decrementAndGet();
    pending.reply.completeExceptionally(failure);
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
      activeNanos = scheduler.nanoTime();
      for (NumberedReply reply : ReplyBatchCodec.fromMessage(batch)) {
        var answered = pending.remove(reply.number());
        if (answered != null) {
          callsInFlight.decrementAndGet();
          if (reply.times() != null) {
            answered.context.accept(reply.times());
          }
          answered.reply.complete(reply.reply());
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
      // The queued calls waited for this stream. Their callers will choose another node.
      failQueued(failure.beforeSending());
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
        if (pending.remove(failed.number, failed)) {
          finish(failed, failure);
        }
      }
    }
  }
}
