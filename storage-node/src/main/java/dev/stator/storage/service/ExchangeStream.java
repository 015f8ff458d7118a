package dev.stator.storage.service;

import dev.stator.proto.item.CallBatchCodec;
import dev.stator.proto.item.MessageSizes;
import dev.stator.proto.item.NumberedCall;
import dev.stator.proto.item.NumberedReply;
import dev.stator.proto.item.ReplyBatchCodec;
import dev.stator.proto.item.StorageCall;
import dev.stator.proto.item.StorageReply;
import dev.stator.proto.wire.CallBatch;
import dev.stator.proto.wire.ReplyBatch;
import dev.stator.rpc.node.ItemExchange;
import dev.stator.rpc.node.NodeTimer;
import dev.stator.runtime.concurrent.FlushScope;
import dev.stator.runtime.health.UnexpectedExceptions;
import dev.stator.runtime.memory.MemoryAccount;
import dev.stator.runtime.memory.SmallFirstQueue;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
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
 * sent. A call or a read's reply that does not fit becomes Overloaded. A write's reply is always
 * sent; admission has already bounded its size. A stream with too many unanswered calls is not
 * read.
 */
final class ExchangeStream implements StreamObserver<CallBatch> {
  private static final Logger LOG = LoggerFactory.getLogger(ExchangeStream.class);
  private static final int UNANSWERED_MAX = 4_096;

  /** Messages up to this size are bounded by {@link #UNANSWERED_MAX} and are not counted. */
  private static final long UNCOUNTED_BYTES_MAX = 256;

  /** Messages that gRPC may deliver before it is asked for more. */
  private static final int READ_AHEAD = 16;

  private static final int READ_AHEAD_AFTER_LARGE_MESSAGE = 4;
  private static final int BATCH_REPLIES_MAX = 512;
  private static final int BATCH_BYTES_MAX = 1 << 20;
  private static final long READY_POLL_NANOS = 200_000;

  /** A call, and the bytes that are reserved for it. */
  private record Admitted(long number, StorageCall call, long bytes, long receivedNanos) {}

  private record Queued(NumberedReply reply, long bytes) {}

  private final ItemExchange node;
  private final MemoryAccount memory;
  private final ServerCallStreamObserver<ReplyBatch> replies;
  private final SmallFirstQueue<Queued> queue = new SmallFirstQueue<>();
  private final AtomicBoolean sending = new AtomicBoolean();

  /** One object, so that {@link FlushScope} runs it once. */
  private final Runnable deferredFlush = this::flushHere;

  private final AtomicLong queuedBytes = new AtomicLong();
  private final AtomicInteger unanswered = new AtomicInteger();
  private final AtomicInteger requested = new AtomicInteger();
  private final AtomicBoolean completed = new AtomicBoolean();
  private volatile int readAhead = READ_AHEAD;
  private volatile boolean callerIsDone;
  private volatile boolean sendFailed;

  private ExchangeStream(
      ItemExchange node, MemoryAccount memory, ServerCallStreamObserver<ReplyBatch> replies) {
    this.node = node;
    this.memory = memory;
    this.replies = replies;
  }

  static ExchangeStream open(
      ItemExchange node, MemoryAccount memory, ServerCallStreamObserver<ReplyBatch> replies) {
    var stream = new ExchangeStream(node, memory, replies);
    replies.disableAutoRequest();
    replies.setOnCancelHandler(() -> {}); // makes onNext discard replies instead of throwing
    stream.requestMore();
    return stream;
  }

  @Override
  public void onNext(CallBatch batch) {
    var calls = CallBatchCodec.fromMessage(batch);
    unanswered.addAndGet(calls.size());
    FlushScope.run(() -> dispatch(calls), this::flushWithoutBlocking);
    requested.decrementAndGet();
    requestMore();
  }

  private void dispatch(List<NumberedCall> calls) {
    var byPartition = new HashMap<Long, List<Admitted>>();
    long receivedNanos = System.nanoTime();
    long messageBytes = 0;
    for (var each : calls) {
      var call = each.call();
      var admitted =
          new Admitted(each.number(), call, counted(MessageSizes.of(call)), receivedNanos);
      messageBytes += admitted.bytes;
      if (admitted.bytes > 0 && !memory.tryReserve(admitted.bytes)) {
        enqueue(each.number(), new StorageReply.Overloaded(), receivedNanos);
      } else if (isRead(call) && hasFewQueuedBytes()) { // large items would occupy the event loop
        start(admitted);
      } else {
        byPartition.computeIfAbsent(call.partitionId(), _ -> new ArrayList<>()).add(admitted);
      }
    }
    for (var ofPartition : byPartition.values()) {
      Thread.startVirtualThread(() -> FlushScope.run(() -> ofPartition.forEach(this::start)));
    }
    readAhead =
        messageBytes > MemoryAccount.SMALL_BYTES_MAX ? READ_AHEAD_AFTER_LARGE_MESSAGE : READ_AHEAD;
  }

  private static boolean isRead(StorageCall call) {
    return switch (call) {
      case StorageCall.Get _, StorageCall.Range _, StorageCall.Observe _ -> true;
      case StorageCall.Limited(var inner) -> isRead(inner);
      default -> false;
    };
  }

  /** A read can renew a lease, which appends to a log. */
  private void flushWithoutBlocking(Runnable deferred) {
    if (deferred.equals(deferredFlush)) {
      deferred.run();
    } else {
      Thread.startVirtualThread(deferred);
    }
  }

  private void start(Admitted admitted) {
    CompletableFuture<StorageReply> answer;
    try {
      answer = node.call(admitted.call);
    } catch (RuntimeException | Error e) {
      LOG.error("A call to partition {} failed", admitted.call.partitionId(), e);
      answer = CompletableFuture.failedFuture(e);
    }
    long number = admitted.number;
    long bytes = admitted.bytes;
    long receivedNanos = admitted.receivedNanos;
    answer.whenComplete((reply, failure) -> {
      if (failure != null) {
        UnexpectedExceptions.check("partition-call", failure);
      }
      if (bytes > 0) {
        memory.release(bytes);
      }
      enqueue(number, reply != null ? reply : new StorageReply.Unknown(null), receivedNanos);
    });
  }

  private static long counted(long bytes) {
    return bytes > UNCOUNTED_BYTES_MAX ? bytes : 0;
  }

  private void enqueue(long number, StorageReply reply, long receivedNanos) {
    long bytes = counted(MessageSizes.of(reply));
    if (bytes > 0 && !admit(reply, bytes)) {
      enqueue(number, new StorageReply.Overloaded(), receivedNanos);
      return;
    }
    var times = NodeTimer.measure(receivedNanos, System.nanoTime(), reply);
    queue.add(new Queued(new NumberedReply(number, reply, times), bytes), bytes);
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
   * @param here whether the calling thread may send one small message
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
    Thread.startVirtualThread(this::sendQueued);
  }

  private boolean hasFewQueuedBytes() {
    return queuedBytes.get() <= MemoryAccount.SMALL_BYTES_MAX;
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
      while (!replies.isReady() && isOpen()) {
        LockSupport.parkNanos(READY_POLL_NANOS);
      }
      sendBatch();
    } while (continueSending());
  }

  private void sendBatch() {
    var batch = new ArrayList<NumberedReply>();
    long bytes = 0;
    Queued next;
    while (batch.size() < BATCH_REPLIES_MAX
        && bytes < BATCH_BYTES_MAX
        && (next = queue.poll()) != null) {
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
      sendFailed = true;
      UnexpectedExceptions.check("partition-reply", e);
      LOG.error("A router's stream was closed because replies could not be sent", e);
    }
    queuedBytes.addAndGet(-bytes);
    memory.release(bytes);
    unanswered.addAndGet(-batch.size());
    requestMore();
    completeWhenDone();
  }

  private boolean isOpen() {
    return !sendFailed && !replies.isCancelled();
  }

  private void completeWhenDone() {
    if (callerIsDone && unanswered.get() == 0 && isOpen() && completed.compareAndSet(false, true)) {
      replies.onCompleted();
    }
  }

  private void requestMore() {
    int target = readAhead;
    int now;
    while ((now = requested.get()) <= target / 2 && unanswered.get() < UNANSWERED_MAX) {
      if (requested.compareAndSet(now, target)) {
        replies.request(target - now);
      }
    }
  }

  @Override
  public void onError(Throwable failure) {
    // The router is gone. Its writes continue, and their replies are discarded.
  }

  @Override
  public void onCompleted() {
    callerIsDone = true;
    completeWhenDone();
  }
}
