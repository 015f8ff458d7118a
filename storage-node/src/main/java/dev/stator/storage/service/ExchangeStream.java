package dev.stator.storage.service;

import dev.stator.proto.item.CallBatchCodec;
import dev.stator.proto.item.MessageSizes;
import dev.stator.proto.item.NumberedReply;
import dev.stator.proto.item.ReplyBatchCodec;
import dev.stator.proto.item.StorageCall;
import dev.stator.proto.item.StorageReply;
import dev.stator.proto.wire.CallBatch;
import dev.stator.proto.wire.ReplyBatch;
import dev.stator.rpc.node.ItemExchange;
import dev.stator.runtime.memory.MemoryAccount;
import dev.stator.runtime.memory.SmallFirstQueue;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.ArrayList;
import java.util.concurrent.CompletableFuture;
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
 * <p>The first queued reply starts the stream's sender, which batches all replies that are queued
 * when it runs. Small replies are sent before large ones. Two cases need no sender thread: the
 * thread that handles a message sends the replies that it got at once, and the reply to the only
 * unanswered call is sent by the thread that completed it. That can be an apply thread, so it never
 * blocks.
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

  /**
   * Messages that gRPC may buffer before they are handled. Requesting each one would cost a round
   * trip to the event loop, and writes would reach the log one by one.
   */
  private static final int READ_AHEAD = 16;

  private static final int READ_AHEAD_AFTER_LARGE_MESSAGE = 4;
  private static final int BATCH_REPLIES_MAX = 512;
  private static final int BATCH_BYTES_MAX = 1 << 20;
  private static final long READY_POLL_NANOS = 200_000;

  private record Queued(NumberedReply reply, long bytes) {}

  private final ItemExchange node;
  private final MemoryAccount memory;
  private final ServerCallStreamObserver<ReplyBatch> replies;
  private final SmallFirstQueue<Queued> queue = new SmallFirstQueue<>();
  private final AtomicInteger queuedCount = new AtomicInteger();
  private final AtomicLong queuedBytes = new AtomicLong();
  private final AtomicInteger unanswered = new AtomicInteger();
  private final AtomicInteger requested = new AtomicInteger();
  private final AtomicBoolean completed = new AtomicBoolean();
  private volatile int readAhead = READ_AHEAD;
  private volatile boolean callerIsDone;

  /** The thread that is starting the calls of a message. */
  private volatile @Nullable Thread handler;

  /** Whether that thread queued the first reply, and so must start the sending. */
  private boolean handlerSends;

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
    long bytes = 0;
    handler = Thread.currentThread();
    try {
      for (var call : calls) {
        bytes += start(call.number(), call.call());
      }
    } finally {
      handler = null;
      if (handlerSends) {
        handlerSends = false;
        sendHere();
      }
    }
    readAhead = bytes > MemoryAccount.SMALL_BYTES_MAX ? READ_AHEAD_AFTER_LARGE_MESSAGE : READ_AHEAD;
    requested.decrementAndGet();
    requestMore();
  }

  /** Starts a call and returns its counted bytes. */
  private long start(long number, StorageCall call) {
    long bytes = counted(MessageSizes.of(call));
    if (bytes > 0 && !memory.tryReserve(bytes)) {
      enqueue(number, new StorageReply.Overloaded());
      return bytes;
    }
    CompletableFuture<StorageReply> answer;
    try {
      answer = node.call(call);
    } catch (RuntimeException e) {
      memory.release(bytes);
      throw e;
    }
    answer.whenComplete((reply, _) -> {
      if (bytes > 0) {
        memory.release(bytes);
      }
      enqueue(number, reply != null ? reply : new StorageReply.Unknown(null));
    });
    return bytes;
  }

  private static long counted(long bytes) {
    return bytes > UNCOUNTED_BYTES_MAX ? bytes : 0;
  }

  private void enqueue(long number, StorageReply reply) {
    long bytes = counted(MessageSizes.of(reply));
    if (bytes > 0 && !admit(reply, bytes)) {
      enqueue(number, new StorageReply.Overloaded());
      return;
    }
    queue.add(new Queued(new NumberedReply(number, reply), bytes), bytes);
    if (queuedCount.getAndIncrement() == 0) {
      if (Thread.currentThread().equals(handler)) {
        handlerSends = true;
      } else if (unanswered.get() == 1) {
        sendHere();
      } else {
        Thread.startVirtualThread(this::sendQueued);
      }
    }
  }

  /** Sends one small message without blocking, and leaves everything else to a sender thread. */
  private void sendHere() {
    boolean quick = queuedBytes.get() <= MemoryAccount.SMALL_BYTES_MAX && replies.isReady();
    if (!quick || queuedCount.addAndGet(-sendBatch()) > 0) {
      Thread.startVirtualThread(this::sendQueued);
    }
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
    int sent;
    do {
      while (!replies.isReady() && !replies.isCancelled()) {
        LockSupport.parkNanos(READY_POLL_NANOS);
      }
      sent = sendBatch();
    } while (queuedCount.addAndGet(-sent) > 0);
  }

  /** Sends only replies that are counted in {@link #queuedCount}, so that it stays positive. */
  private int sendBatch() {
    int repliesMax = Math.min(queuedCount.get(), BATCH_REPLIES_MAX);
    var batch = new ArrayList<NumberedReply>(repliesMax);
    long bytes = 0;
    Queued next;
    while (batch.size() < repliesMax && bytes < BATCH_BYTES_MAX && (next = queue.poll()) != null) {
      batch.add(next.reply);
      bytes += next.bytes;
    }
    try {
      if (!replies.isCancelled()) {
        replies.onNext(ReplyBatchCodec.toMessage(batch));
      }
    } catch (RuntimeException e) {
      LOG.debug("Replies were dropped because their stream has ended", e);
    }
    queuedBytes.addAndGet(-bytes);
    memory.release(bytes);
    unanswered.addAndGet(-batch.size());
    requestMore();
    completeWhenDone();
    return batch.size();
  }

  private void completeWhenDone() {
    if (callerIsDone
        && unanswered.get() == 0
        && !replies.isCancelled()
        && completed.compareAndSet(false, true)) {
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
