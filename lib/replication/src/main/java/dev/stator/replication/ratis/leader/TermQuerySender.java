package dev.stator.replication.ratis.leader;

import dev.stator.runtime.concurrent.FlushScope;
import dev.stator.runtime.health.UnexpectedExceptions;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Asks peers for their terms, for all groups of a process. Each peer has at most one query
 * outstanding, and the groups that ask meanwhile share the next. Only a group's latest question
 * waits, so a silent peer holds one entry for each group. Thread-safe; never blocks.
 */
public final class TermQuerySender {
  /** An older measurement is discarded, so that a peer that was slow is asked again. */
  private static final long MEASUREMENT_NANOS = TimeUnit.SECONDS.toNanos(10);

  private static final long FAILURE_DELAY_NANOS = TimeUnit.SECONDS.toNanos(5);
  private static final int SMOOTHING = 8;

  /** Returns a peer's term in each group. Must not block, and must complete. */
  public interface Transport {
    CompletableFuture<long[]> send(String peerId, List<UUID> groups);
  }

  private final Transport transport;
  private final LongSupplier nanoTime;
  private final Map<String, PeerQueue> peers = new ConcurrentHashMap<>();

  public TermQuerySender(Transport transport, LongSupplier nanoTime) {
    this.transport = transport;
    this.nanoTime = nanoTime;
  }

  /**
   * @param answer receives a term that the peer had after this call, or 0. It is not called if the
   *     group asks again before this question is sent
   */
  public void ask(String peerId, UUID group, LongConsumer answer) {
    peers.computeIfAbsent(peerId, PeerQueue::new).ask(group, answer);
  }

  /** Returns how long the peer is expected to take, or 0 if that should be measured. */
  public long expectedNanos(String peerId) {
    var peer = peers.get(peerId);
    return peer == null ? 0 : peer.expectedNanos();
  }

  private final class PeerQueue {
    private final String peerId;
    private Map<UUID, LongConsumer> waiting = new LinkedHashMap<>();
    private boolean outstanding;
    private long sentNanos;
    private long delayNanos;

    PeerQueue(String peerId) {
      this.peerId = peerId;
    }

    synchronized long expectedNanos() {
      long elapsed = nanoTime.getAsLong() - sentNanos;
      if (!outstanding && elapsed > MEASUREMENT_NANOS) {
        delayNanos = 0;
      }
      return outstanding ? Math.max(delayNanos, elapsed) : delayNanos;
    }

    void ask(UUID group, LongConsumer answer) {
      synchronized (this) {
        waiting.put(group, answer);
      }
      sendWaiting();
    }

    private void sendWaiting() {
      Map<UUID, LongConsumer> batch;
      synchronized (this) {
        if (outstanding || waiting.isEmpty()) {
          return;
        }
        batch = waiting;
        waiting = new LinkedHashMap<>();
        outstanding = true;
        sentNanos = nanoTime.getAsLong();
      }
      CompletableFuture.completedFuture(List.copyOf(batch.keySet()))
          .thenCompose(groups -> transport.send(peerId, groups))
          .whenComplete((terms, _) -> FlushScope.run(() -> replied(batch, terms)));
    }

    private void replied(Map<UUID, LongConsumer> batch, long @Nullable [] terms) {
      boolean failed = terms == null || terms.length != batch.size();
      synchronized (this) {
        long nanos = nanoTime.getAsLong() - sentNanos;
        // One short delay shows that a peer is fast again.
        delayNanos =
            failed
                ? FAILURE_DELAY_NANOS
                : delayNanos == 0
                    ? nanos
                    : Math.min(2 * nanos, delayNanos + (nanos - delayNanos) / SMOOTHING);
        outstanding = false;
      }
      sendWaiting();
      int position = 0;
      for (var answer : batch.values()) {
        long term = terms == null || failed ? 0 : terms[position++];
        try {
          answer.accept(term);
        } catch (RuntimeException failure) {
          UnexpectedExceptions.check("term-query", failure);
        }
      }
    }
  }
}
