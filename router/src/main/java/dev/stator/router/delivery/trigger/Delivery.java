package dev.stator.router.delivery.trigger;

import dev.stator.model.error.RequestException;
import dev.stator.model.stream.SequenceNumber;
import dev.stator.model.stream.ShardId;
import dev.stator.model.trigger.ShardCheckpoint;
import dev.stator.model.trigger.TriggerOptions;
import dev.stator.model.trigger.TriggerRecord;
import dev.stator.router.delivery.trigger.Destination.Refused;
import dev.stator.router.delivery.trigger.Destination.Taken;
import dev.stator.router.delivery.trigger.Destination.Unreachable;
import dev.stator.router.delivery.trigger.TriggerLease.LeaseEndedException;
import dev.stator.router.delivery.trigger.TriggerMetrics.Reason;
import dev.stator.router.support.memory.FairMemory;
import dev.stator.runtime.retry.Backoff;
import dev.stator.runtime.text.Shareable;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Delivers the batches of one shard in order. Each batch is retried until it is accepted or
 * discarded. Not thread-safe.
 *
 * <p>An unreachable destination is retried without limit, because the batch is not at fault. A
 * rejected batch is retried as often as the trigger allows, and is split in halves if the trigger
 * bisects. A split does not count as a retry, so only the change that keeps failing is discarded.
 * Changes that the stream has trimmed are always discarded.
 *
 * <p>If other shards need memory while a batch waits for a retry, or the trigger loses its permit,
 * the delivery is suspended: the records are dropped and read again later. Only the retry counts
 * and bisection are remembered.
 */
final class Delivery {
  private static final Logger LOG = LoggerFactory.getLogger(Delivery.class);

  /** Once the backoff is this long, each retry checks whether the stream still has the batch. */
  private static final long LONG_PAUSE_MILLIS = 1_000;

  private static final Duration CONTENTION_CHECK = Duration.ofMillis(100);

  private final TriggerRecord trigger;
  private final TriggerOptions options;
  private final ShardId shard;
  private final Destination destination;
  private final @Nullable DeadLetters deadLetters;
  private final StreamSource source;
  private final BooleanSupplier mayDeliver;
  private final TriggerLease lease;
  private final TriggerProgressTracker tracker;
  private final TriggerMetrics metrics;
  private final FairMemory.Share memory;
  private final Backoff backoff;

  /** The pieces of the current batch that are not being attempted, in order. */
  private final ArrayDeque<Piece> left = new ArrayDeque<>();

  /** The pieces of suspended batches that have not been read again, in order. */
  private final ArrayDeque<SuspendedPiece> suspended = new ArrayDeque<>();

  /** Everything before this position was delivered or given up. */
  private SequenceNumber undelivered = SequenceNumber.FIRST;

  /** The caller must free the batch, pause, and read again from {@link #resumeAt}. */
  static final class SuspendedException extends Exception {
    private static final long serialVersionUID = 1L;

    final SequenceNumber resumeAt;
    final Duration remainingPause;

    SuspendedException(SequenceNumber resumeAt, Duration remainingPause) {
      super(null, null, false, false);
      this.resumeAt = resumeAt;
      this.remainingPause = remainingPause;
    }
  }

  private record SuspendedPiece(SequenceNumber first, SequenceNumber last, int refusals) {}

  Delivery(TriggerParts parts, ShardId shard) {
    this.trigger = parts.trigger();
    this.options = trigger.spec().options();
    this.shard = shard;
    this.destination = parts.destination();
    this.deadLetters = parts.deadLetters();
    this.source = parts.source();
    this.mayDeliver = parts::mayDeliver;
    this.lease = parts.lease();
    this.tracker = parts.tracker();
    this.metrics = parts.metrics();
    this.memory = parts.memory();
    this.backoff = new Backoff(parts.pace().firstRetry(), parts.pace().longestRetry());
  }

  /**
   * The undelivered part of a batch.
   *
   * @param refusals how often these changes, or the batch that contained them, were rejected
   */
  private record Piece(List<PlacedEvent> events, int refusals) {
    Piece from(int first) {
      return new Piece(events.subList(first, events.size()), refusals);
    }

    Piece to(int end) {
      return new Piece(events.subList(0, end), refusals);
    }

    Piece refused() {
      return new Piece(events, refusals + 1);
    }

    Piece anew() {
      return new Piece(events, 0);
    }

    /** Counts the leading events whose positions pass the test. */
    int count(Predicate<SequenceNumber> test) {
      return (int) events.stream().map(PlacedEvent::at).takeWhile(test).count();
    }
  }

  /** Returns when all events have been accepted or discarded. */
  void deliver(List<PlacedEvent> events, FairMemory.Reservation reservation)
      throws InterruptedException, LeaseEndedException, SuspendedException {
    undelivered = events.getFirst().at();
    divide(events);
    while (!left.isEmpty()) {
      var piece = withoutOld(left.pop());
      if (!piece.events().isEmpty()) {
        lease.await();
        if (!mayDeliver.getAsBoolean()) {
          left.push(piece);
          throw suspend(Duration.ZERO);
        }
        attempt(piece, reservation);
      }
    }
    backoff.reset();
  }

  /** Divides a batch into the pieces that its records had before a suspension. */
  private void divide(List<PlacedEvent> events) {
    var rest = new Piece(events, 0);
    while (!rest.events().isEmpty() && !suspended.isEmpty()) {
      var saved = suspended.getFirst();
      int start = rest.count(at -> at.compareTo(saved.first()) < 0);
      int end = rest.count(at -> at.compareTo(saved.last()) <= 0);
      enqueue(rest.to(start));
      enqueue(new Piece(rest.events().subList(start, end), saved.refusals()));
      rest = rest.from(end);
      if (events.getLast().at().compareTo(saved.last()) >= 0) {
        suspended.removeFirst();
      }
    }
    enqueue(rest);
  }

  private void enqueue(Piece piece) {
    if (!piece.events().isEmpty()) {
      left.addLast(piece);
    }
  }

  private SuspendedException suspend(Duration remainingPause) {
    while (!left.isEmpty()) {
      var piece = left.removeLast();
      if (!piece.events().isEmpty()) {
        var first = piece.events().getFirst().at();
        suspended.push(new SuspendedPiece(first, piece.events().getLast().at(), piece.refusals()));
      }
    }
    return new SuspendedException(undelivered, remainingPause);
  }

  private void attempt(Piece piece, FairMemory.Reservation reservation)
      throws InterruptedException, LeaseEndedException, SuspendedException {
    int size = piece.events().size();
    Destination.Verdict verdict;
    int done = size;
    try (var response = new ResponseBuffer(reservation, size, options.reportFailures())) {
      verdict = destination.deliver(batch(piece), response, lease::current);
      if (verdict instanceof Taken) {
        switch (response.state()) {
          case IGNORED -> {}
          case COMPLETE -> done = FailedChanges.first(piece.events(), response.content());
          case TRUNCATED -> done = 0;
          case OUT_OF_MEMORY -> verdict = new Unreachable("no memory is free for its response");
        }
      }
    }
    switch (verdict) {
      case Taken _ -> {
        took(piece.to(done));
        if (done == size) {
          backoff.reset();
        } else {
          var rest = done == 0 ? piece : piece.from(done).anew();
          refused(rest, "its response reports failed changes", 1);
        }
      }
      case Refused(var why) -> refused(piece, why, size);
      case Unreachable(var why) -> {
        failed(why);
        left.push(piece);
        pauseLong();
      }
    }
  }

  private EventBatch batch(Piece piece) {
    return new EventBatch(trigger, shard, piece.events());
  }

  private void took(Piece piece) {
    int count = piece.events().size();
    if (count > 0) {
      tracker.delivered(count);
      metrics.taken(trigger, count);
      passed(piece.events());
    }
  }

  /** Advances the checkpoint past these events. */
  private void passed(List<PlacedEvent> events) {
    undelivered = events.getLast().behind();
    tracker.moved(shard, new ShardCheckpoint(undelivered, false));
  }

  /**
   * @param toBlame how many leading changes to discard when the retries are exhausted; all of them
   *     if it is unknown which one failed
   */
  private void refused(Piece piece, String why, int toBlame)
      throws InterruptedException, LeaseEndedException, SuspendedException {
    failed(why);
    int size = piece.events().size();
    if (options.bisect() && size > 1 && toBlame == size) {
      left.push(piece.from(size / 2));
      left.push(piece.to(size / 2));
      pause();
    } else if (options.retriesMax() >= 0 && piece.refusals() >= options.retriesMax()) {
      if (toBlame < size) {
        left.push(piece.from(toBlame).anew());
      }
      giveUp(piece.to(toBlame), Reason.RETRIES, why);
    } else {
      left.push(piece.refused());
      pauseLong();
    }
  }

  private void failed(String why) {
    tracker.failed(why);
    metrics.failed(trigger);
    LOG.info(
        "Trigger {} at {} of {}: {}",
        new Shareable(trigger.name()),
        shard,
        trigger.spec().table(),
        why);
  }

  private void pause() throws InterruptedException, LeaseEndedException, SuspendedException {
    pause(backoff.nextWithJitter());
  }

  private void pause(Duration length)
      throws InterruptedException, LeaseEndedException, SuspendedException {
    var remaining = length;
    do {
      if (memory.contended()) {
        throw suspend(remaining);
      }
      var step = remaining.compareTo(CONTENTION_CHECK) < 0 ? remaining : CONTENTION_CHECK;
      lease.pause(step);
      remaining = remaining.minus(step);
    } while (remaining.isPositive());
  }

  /** Waits, and then discards the changes that the stream has trimmed meanwhile. */
  private void pauseLong() throws InterruptedException, LeaseEndedException, SuspendedException {
    var length = backoff.nextWithJitter();
    pause(length);
    if (length.toMillis() >= LONG_PAUSE_MILLIS) {
      left.push(withoutTrimmed(left.pop()));
    }
  }

  // ----------------------------------------------------------------------------------------------
  // giving up

  private Piece withoutOld(Piece piece)
      throws InterruptedException, LeaseEndedException, SuspendedException {
    if (options.recordAgeMaxSeconds() < 0) {
      return piece;
    }
    int old = countOld(piece, System.currentTimeMillis());
    if (old > 0) {
      old = Math.min(old, countOldAtStorage(piece));
    }
    return giveUp(
        piece, old, Reason.AGE, "older than " + options.recordAgeMaxSeconds() + " seconds");
  }

  private int countOld(Piece piece, long nowMillis) {
    long oldest = nowMillis - options.recordAgeMaxSeconds() * 1_000L;
    return (int) piece.events().stream().takeWhile(event -> event.millis() < oldest).count();
  }

  /** The router's clock alone must not discard records, because it may be wrong. */
  private int countOldAtStorage(Piece piece) {
    try {
      long nowMillis = source.read(shard, piece.events().getFirst().at(), 0, 0).deletionMillis();
      return nowMillis == 0 ? piece.events().size() : countOld(piece, nowMillis);
    } catch (RequestException e) {
      LOG.debug("Cannot check the age of records in shard {}: {}", shard, e.getMessage());
      return 0;
    }
  }

  private Piece withoutTrimmed(Piece piece)
      throws InterruptedException, LeaseEndedException, SuspendedException {
    int gone = 0;
    try {
      var page = source.read(shard, piece.events().getFirst().at(), 0, 0);
      var kept = page.shard();
      while (gone < piece.events().size()
          && (kept == null || piece.events().get(gone).at().compareTo(kept.start()) < 0)) {
        gone++;
      }
    } catch (RequestException e) {
      LOG.debug("Cannot check whether shard {} was trimmed: {}", shard, e.getMessage());
    }
    return giveUp(piece, gone, Reason.TRIMMED, "trimmed from the stream before delivery");
  }

  private Piece giveUp(Piece piece, int count, Reason reason, String why)
      throws InterruptedException, LeaseEndedException, SuspendedException {
    if (count == 0) {
      return piece;
    }
    giveUp(piece.to(count), reason, why);
    return piece.from(count);
  }

  private void giveUp(Piece piece, Reason reason, String why)
      throws InterruptedException, LeaseEndedException, SuspendedException {
    var batch = batch(piece);
    int count = piece.events().size();
    var letters = deadLetters;
    while (letters != null) {
      lease.await();
      try {
        letters.write(batch, why, piece.refusals() + (reason == Reason.RETRIES ? 1 : 0));
        break;
      } catch (IOException e) {
        failed("dead letters cannot be written: " + e.getMessage());
        pause();
      }
    }
    LOG.warn(
        "Trigger {} discards {} changes of {}, starting at {}: {}",
        new Shareable(trigger.name()),
        count,
        shard,
        piece.events().getFirst().at().text(),
        why);
    tracker.discarded(count);
    metrics.gaveUp(trigger, reason, count);
    passed(piece.events());
  }
}
