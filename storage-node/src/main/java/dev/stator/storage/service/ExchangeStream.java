package dev.stator.storage.service;

import dev.stator.proto.item.CallBatchCodec;
import dev.stator.proto.item.MessageSizes;
import dev.stator.proto.item.NumberedCall;
import dev.stator.proto.item.NumberedReply;
import dev.stator.proto.item.ReplyBatchCodec;
import dev.stator.proto.item.StorageCall;
import dev.stator.proto.item.StorageReply;
import dev.stator.proto.item.VoterTerm;
import dev.stator.proto.log.CommandCodec;
import dev.stator.proto.log.UnreadableMessageException;
import dev.stator.proto.wire.CallBatch;
import dev.stator.proto.wire.ReplyBatch;
import dev.stator.rpc.node.CallContext;
import dev.stator.rpc.node.ItemExchange;
import dev.stator.rpc.node.NodeTimer;
import dev.stator.runtime.admission.AdmissionQueue;
import dev.stator.runtime.admission.Priority;
import dev.stator.runtime.admission.SendQueue;
import dev.stator.runtime.concurrent.FlushScope;
import dev.stator.runtime.concurrent.Scheduler;
import dev.stator.runtime.health.UnexpectedExceptions;
import dev.stator.runtime.memory.MemoryAccount;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One router's stream of calls.
 *
 * <p>Messages arrive on an event loop, which must not block. Reads start there, because they are
 * answered from memory or queued for a thread pool. Other calls can wait for a partition's log, so
 * those of each partition start on a thread of their own. Calls are therefore not ordered.
 *
 * <p>One thread at a time sends the queued replies, small ones first. A thread that starts calls,
 * or completes the writes of a log entry, sends their replies in one message when it has finished
 * ({@link FlushScope}). The reply to the only unanswered call is also sent by the thread that
 * completed it. These threads never wait for the router. All other replies start a sender thread,
 * which batches those that are queued when it runs.
 *
 * <p>Calls count against the node's memory until they are answered, and replies until they are
 * sent. A call or a read's reply that does not fit becomes Overloaded, unless the call completes a
 * transaction. A write's reply is always sent; admission has already bounded its size. The stream
 * stops being read only if the router does not read its replies, so calls do not queue in it.
 *
 * <p>A call is abandoned when its timeout passes, the router cancels it or the stream breaks. The
 * queue in which it waits then refuses it.
 */
final class ExchangeStream implements StreamObserver<CallBatch> {
  private static final Logger LOG = LoggerFactory.getLogger(ExchangeStream.class);

  /** Up to this many small calls, and as many small replies, are not counted against memory. */
  private static final int UNCOUNTED_MESSAGES_MAX = 4_096;

  private static final long UNCOUNTED_BYTES_MAX = 256;

  /** About the size of the objects that track one call. */
  private static final long CALL_BYTES_MIN = 512;

  /** Messages that gRPC may deliver before it is asked for more. */
  private static final int READ_AHEAD = 16;

  private static final int READ_AHEAD_AFTER_LARGE_MESSAGE = 4;

  /** A call until it is answered. */
  private final class Admitted implements CallContext {
    final long number;
    final StorageCall call;
    final long bytes;
    final long receivedNanos;
    private final long timeoutNanos;
    private final boolean urgent;
    private final @Nullable VoterTerm voterTerm;
    volatile boolean cancelled;

    Admitted(NumberedCall numbered, long bytes, long receivedNanos) {
      this.number = numbered.number();
      this.call = numbered.call();
      this.bytes = bytes;
      this.receivedNanos = receivedNanos;
      this.timeoutNanos = TimeUnit.MILLISECONDS.toNanos(numbered.timeoutMillis());
      this.urgent = numbered.urgent();
      this.voterTerm = numbered.voterTerm();
    }

    @Override
    public @Nullable VoterTerm voterTerm() {
      return voterTerm;
    }

    @Override
    public boolean isAbandoned() {
      return cancelled
          || broken
          || (timeoutNanos > 0 && scheduler.nanoTime() - receivedNanos >= timeoutNanos);
    }

    @Override
    public boolean isUrgent() {
      return urgent;
    }

    @Override
    public boolean hasRoomForLargeReply() {
      return queuedBytes.get() <= memory.limitBytes() / 6;
    }
  }

  /** A reply is finished work, so it has the priority that is never refused for waiting. */
  private static final class Queued extends AdmissionQueue.Entry {
    final NumberedReply reply;
    final long bytes;

    Queued(StorageCall call, NumberedReply reply, long bytes) {
      super(call.tenant(), Priority.BACKGROUND, bytes);
      this.reply = reply;
      this.bytes = bytes;
    }
  }

  private final Scheduler scheduler;
  private final ItemExchange node;
  private final MemoryAccount memory;
  private final ServerCallStreamObserver<ReplyBatch> replies;
  private final SendQueue<Queued> queue = new SendQueue<>(_ -> {});
  private final Map<Long, Admitted> cancellable = new ConcurrentHashMap<>();
  private final AtomicBoolean sending = new AtomicBoolean();

  /** One object, so that {@link FlushScope} runs it once. */
  private final Runnable deferredFlush = this::flushHere;

  private final AtomicLong queuedBytes = new AtomicLong();
  private final AtomicInteger queuedReplies = new AtomicInteger();
  private final AtomicInteger unanswered = new AtomicInteger();
  private final AtomicInteger requested = new AtomicInteger();
  private final AtomicBoolean completed = new AtomicBoolean();
  private volatile int readAhead = READ_AHEAD;
  private volatile boolean callerIsDone;
  private volatile boolean broken;
  private volatile @Nullable Thread sender;

  private ExchangeStream(
      ItemExchange node,
      MemoryAccount memory,
      ServerCallStreamObserver<ReplyBatch> replies,
      Scheduler scheduler) {
    this.scheduler = scheduler;
    this.node = node;
    this.memory = memory;
    this.replies = replies;
  }

  static ExchangeStream open(
      ItemExchange node,
      MemoryAccount memory,
      ServerCallStreamObserver<ReplyBatch> replies,
      Scheduler scheduler) {
    var stream = new ExchangeStream(node, memory, replies, scheduler);
    replies.disableAutoRequest();
    replies.setOnCancelHandler(stream::markBroken); // also keeps onNext from throwing
    replies.setOnCloseHandler(stream::markBroken);
    replies.setOnReadyHandler(stream::wakeSender);
    stream.requestMore();
    return stream;
  }

  @Override
  public void onNext(CallBatch batch) {
    for (int i = 0; i < batch.getCancelledCount(); i++) {
      var admitted = cancellable.get(batch.getCancelled(i));
      if (admitted != null) {
        admitted.cancelled = true;
      }
    }
    var calls = CallBatchCodec.fromMessage(batch);
    unanswered.addAndGet(calls.size());
    FlushScope.run(() -> dispatch(calls), this::flushWithoutBlocking);
    requested.decrementAndGet();
    requestMore();
  }

  private void dispatch(List<NumberedCall> calls) {
    var byPartition = new HashMap<Long, List<Admitted>>();
    long receivedNanos = scheduler.nanoTime();
    long messageBytes = 0;
    for (var each : calls) {
      var call = each.call();
      long bytes = MessageSizes.of(call);
      var admitted =
          new Admitted(
              each,
              unanswered.get() > UNCOUNTED_MESSAGES_MAX
                  ? Math.max(bytes, CALL_BYTES_MIN)
                  : counted(bytes),
              receivedNanos);
      messageBytes += admitted.bytes;
      if (admitted.bytes > 0 && !reserve(admitted)) {
        enqueue(admitted, new StorageReply.Overloaded());
      } else if (call.readsItems()
          && hasFewQueuedBytes()) { // large items would occupy the event loop
        start(admitted);
      } else {
        byPartition.computeIfAbsent(call.partitionId(), _ -> new ArrayList<>()).add(admitted);
      }
    }
    for (var ofPartition : byPartition.values()) {
      scheduler.execute(() -> FlushScope.run(() -> ofPartition.forEach(this::start)));
    }
    readAhead =
        messageBytes > MemoryAccount.SMALL_BYTES_MAX ? READ_AHEAD_AFTER_LARGE_MESSAGE : READ_AHEAD;
  }

  private boolean reserve(Admitted admitted) {
    if (memory.tryReserve(admitted.bytes)) {
      return true;
    }
    boolean required = completesTransaction(admitted.call);
    if (required) {
      memory.charge(admitted.bytes);
    }
    return required;
  }

  private static boolean completesTransaction(StorageCall call) {
    try {
      return switch (call) {
        case StorageCall.Write(_, var command) ->
            CommandCodec.decode(command).body().completesTransaction();
        case StorageCall.Limited(var inner) -> completesTransaction(inner);
        default -> false;
      };
    } catch (UnreadableMessageException e) {
      return false;
    }
  }

  /** A read can renew a lease, which appends to a log. */
  private void flushWithoutBlocking(Runnable deferred) {
    if (deferred.equals(deferredFlush)) {
      deferred.run();
    } else {
      scheduler.execute(deferred);
    }
  }

  private void start(Admitted admitted) {
    if (queuedBytes.get() > memory.limitBytes() / 2 && admitted.call.readsItems()) {
      finish(admitted, new StorageReply.Overloaded()); // its reply would be dropped
      return;
    }
    CompletableFuture<StorageReply> answer;
    try {
      answer = node.call(admitted.call, admitted);
    } catch (RuntimeException | Error e) {
      LOG.error("A call to partition {} failed", admitted.call.partitionId(), e);
      answer = CompletableFuture.failedFuture(e);
    }
    boolean waits = !answer.isDone();
    if (waits) {
      cancellable.put(admitted.number, admitted);
    }
    answer.whenComplete((reply, failure) -> {
      if (failure != null) {
        UnexpectedExceptions.check("partition-call", failure);
      }
      if (waits) {
        cancellable.remove(admitted.number);
      }
      finish(admitted, reply != null ? reply : new StorageReply.Unknown(null));
    });
  }

  private void finish(Admitted admitted, StorageReply reply) {
    if (admitted.bytes > 0) {
      memory.release(admitted.bytes);
    }
    enqueue(
        admitted,
        admitted.cancelled && admitted.call.readsItems() ? new StorageReply.Overloaded() : reply);
  }

  private static long counted(long bytes) {
    return bytes > UNCOUNTED_BYTES_MAX ? bytes : 0;
  }

  private void enqueue(Admitted admitted, StorageReply reply) {
    long bytes = counted(MessageSizes.of(reply));
    if (bytes > 0 && !admit(reply, bytes)) {
      enqueue(admitted, new StorageReply.Overloaded());
      return;
    }
    var times = NodeTimer.measure(admitted.receivedNanos, scheduler.nanoTime(), reply);
    queuedReplies.incrementAndGet();
    queue.add(new Queued(admitted.call, new NumberedReply(admitted.number, reply, times), bytes));
    if (!FlushScope.defer(deferredFlush)) {
      flush(unanswered.get() == 1);
    }
  }

  private void flushHere() {
    flush(true);
  }

  /**
   * Ensures that the queued replies are sent. Never blocks.
   *
   * @param here whether the calling thread may send one message
   */
  private void flush(boolean here) {
    if (!startSending()) {
      return;
    }
    if (here && hasFewQueuedBytes() && replies.isReady()) {
      sendBatch();
      if (!continueSending()) {
        return;
      }
    }
    scheduler.execute(this::sendQueued);
  }

  /** Whether the queued replies fit into one message, as those for a few batch reads do. */
  private boolean hasFewQueuedBytes() {
    return queuedBytes.get() <= SendQueue.BATCH_BYTES;
  }

  /** Returns whether there are replies and the calling thread must send them. */
  private boolean startSending() {
    return !queue.isEmpty() && sending.compareAndSet(false, true);
  }

  /** Checks the queue after it releases the flag, because others do not send while that is set. */
  private boolean continueSending() {
    sending.set(false);
    return startSending();
  }

  /** A router that stops reading gets at most half of the memory, so that others can continue. */
  private boolean admit(StorageReply reply, long bytes) {
    long shareBytes = memory.limitBytes() / (bytes > MemoryAccount.SMALL_BYTES_MAX ? 3 : 2);
    if (reply instanceof StorageReply.Written) {
      memory.charge(bytes);
    } else if (queuedBytes.get() > shareBytes || !memory.tryReserve(bytes)) {
      return false;
    }
    queuedBytes.addAndGet(bytes);
    return true;
  }

  /** Runs on one thread at a time, until the queue is empty. */
  private void sendQueued() {
    do {
      sender = Thread.currentThread();
      while (!replies.isReady() && isOpen()) {
        LockSupport.park(this);
      }
      sendBatch();
    } while (continueSending());
  }

  private void wakeSender() {
    var thread = sender;
    if (thread != null) {
      LockSupport.unpark(thread);
    }
  }

  private void markBroken() {
    broken = true;
    wakeSender();
  }

  private void sendBatch() {
    var batch = new ArrayList<NumberedReply>();
    long bytes = 0;
    for (var next : queue.nextBatch()) {
      batch.add(next.reply);
      bytes += next.bytes;
    }
    try {
      if (!batch.isEmpty() && isOpen()) {
        replies.onNext(ReplyBatchCodec.toMessage(batch));
      }
    } catch (RuntimeException e) {
      LOG.debug("Replies were dropped because their stream has ended", e);
    } catch (Error e) {
      // For example, direct memory is exhausted. gRPC has ended the call, so the router retries.
      // This can be a partition's apply thread, where the error would stop the replica.
      broken = true;
      UnexpectedExceptions.check("partition-reply", e);
      LOG.error("A router's stream was closed because replies could not be sent", e);
    }
    queuedBytes.addAndGet(-bytes);
    memory.release(bytes);
    queuedReplies.addAndGet(-batch.size());
    unanswered.addAndGet(-batch.size());
    requestMore();
    completeWhenDone();
  }

  private boolean isOpen() {
    return !broken && !replies.isCancelled();
  }

  private void completeWhenDone() {
    if (callerIsDone && unanswered.get() == 0 && isOpen() && completed.compareAndSet(false, true)) {
      replies.onCompleted();
    }
  }

  private void requestMore() {
    int target = readAhead;
    int now;
    while ((now = requested.get()) <= target / 2 && queuedReplies.get() < UNCOUNTED_MESSAGES_MAX) {
      if (requested.compareAndSet(now, target)) {
        replies.request(target - now);
      }
    }
  }

  @Override
  public void onError(Throwable failure) {
    markBroken();
  }

  @Override
  public void onCompleted() {
    callerIsDone = true;
    completeWhenDone();
  }
}
