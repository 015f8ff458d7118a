package dev.stator.router.delivery.trigger;

import dev.stator.model.error.RequestException;
import dev.stator.model.stream.SequenceNumber;
import dev.stator.model.stream.Shard;
import dev.stator.model.stream.ShardId;
import dev.stator.model.trigger.ShardCheckpoint;
import dev.stator.model.trigger.TriggerRecord;
import dev.stator.router.delivery.trigger.TriggerLease.LeaseEndedException;
import dev.stator.runtime.health.UnexpectedExceptions;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs one trigger while this router holds it. One thread lists the shards, and one thread reads
 * each shard that is ready. A shard is ready when its parent has been read to the end, so an item's
 * changes arrive in order across splits.
 */
final class TriggerRun {
  private static final Logger LOG = LoggerFactory.getLogger(TriggerRun.class);

  private final TriggerParts parts;
  private final Runnable wakeOwner;
  private final Semaphore looks = new Semaphore(0);
  private final Map<ShardId, Thread> reading = new ConcurrentHashMap<>();
  private final Thread thread;

  /**
   * @param wakeOwner requests an early report to the control plane
   */
  TriggerRun(TriggerParts parts, Runnable wakeOwner) {
    this.parts = parts;
    this.wakeOwner = wakeOwner;
    this.thread = Thread.ofVirtual().name(parts.trigger().name()).unstarted(this::run);
  }

  TriggerRun start() {
    parts.metrics().runs(parts.trigger(), parts.tracker());
    thread.start();
    return this;
  }

  TriggerRecord trigger() {
    return parts.trigger();
  }

  TriggerProgressTracker tracker() {
    return parts.tracker();
  }

  TriggerLease lease() {
    return parts.lease();
  }

  /** Starts no further deliveries, and lets the current ones finish. */
  void stop() {
    parts.lease().end();
    looks.release();
  }

  /** Stops, and also interrupts the current deliveries. */
  void interrupt() {
    stop();
    thread.interrupt();
    reading.values().forEach(Thread::interrupt);
  }

  /** Whether all of the trigger's threads have ended. */
  boolean finished() {
    return !thread.isAlive();
  }

  private void run() {
    try {
      while (!parts.lease().over()) {
        look();
        if (looks.tryAcquire(parts.pace().shards().toMillis(), TimeUnit.MILLISECONDS)) {
          looks.drainPermits();
        }
      }
    } catch (InterruptedException | LeaseEndedException e) {
      LOG.debug("Trigger {} stopped on this router", parts.trigger().name());
    } finally {
      parts.lease().end();
      awaitReaders();
      parts.metrics().ended(parts.trigger());
      wakeOwner.run();
    }
  }

  private void awaitReaders() {
    for (var reader : List.copyOf(reading.values())) {
      while (reader.isAlive()) {
        try {
          reader.join();
        } catch (InterruptedException e) {
          reading.values().forEach(Thread::interrupt);
        }
      }
    }
  }

  /** Starts reading the shards that are ready. */
  private void look() throws InterruptedException, LeaseEndedException {
    parts.lease().await();
    try {
      var shards = parts.source().shards();
      if (!parts.tracker().begun()) {
        parts.tracker().begin(start(shards));
        wakeOwner.run();
        parts.tracker().awaitBegun(parts.lease());
      }
      for (var shard : ready(shards)) {
        var reader =
            Thread.ofVirtual()
                .name(parts.trigger().name() + "-" + shard)
                .unstarted(() -> read(shard));
        reading.put(shard, reader);
        reader.start();
      }
      forgetGone(shards);
      parts.tracker().note(note(shards));
    } catch (RequestException e) {
      parts.tracker().note("its stream cannot be read: " + e.getMessage());
    } catch (RuntimeException | Error e) {
      failed("while listing shards", e);
    }
  }

  /** Returns the trigger's starting positions in the existing shards. */
  private Map<ShardId, ShardCheckpoint> start(List<Shard> shards) {
    var places = new HashMap<ShardId, ShardCheckpoint>();
    if (!parts.trigger().spec().options().fromStart()) {
      for (var shard : shards) {
        places.put(
            shard.id(),
            shard.end() != null
                ? ShardCheckpoint.DONE
                : new ShardCheckpoint(
                    parts.source().read(shard.id(), SequenceNumber.LAST, 0, 0).next(), false));
      }
    }
    return places;
  }

  private Set<ShardId> ready(List<Shard> shards) {
    var places = parts.tracker().checkpoints();
    var known = shards.stream().map(Shard::id).collect(Collectors.toSet());
    var ready = new HashSet<ShardId>();
    for (var shard : shards) {
      var parent = shard.parent();
      var parentPlace = parent == null ? null : places.get(parent);
      boolean parentDone =
          parent == null || (parentPlace == null ? !known.contains(parent) : parentPlace.done());
      if (parentDone) {
        ready.add(shard.id());
      }
    }
    // finish the shards in progress, even if the stream no longer lists them
    ready.addAll(places.keySet());
    ready.removeIf(shard -> {
      var place = places.get(shard);
      return reading.containsKey(shard) || (place != null && place.done());
    });
    return ready;
  }

  private void forgetGone(List<Shard> shards) {
    var known = shards.stream().map(Shard::id).collect(Collectors.toSet());
    parts
        .tracker()
        .checkpoints()
        .forEach((shard, place) -> {
          if (place.done() && !known.contains(shard)) {
            parts.tracker().forget(shard);
          }
        });
  }

  private String note(List<Shard> shards) {
    if (parts.source().enabled()) {
      return "";
    }
    var places = parts.tracker().checkpoints();
    boolean all =
        shards.stream()
            .allMatch(shard -> {
              var place = places.get(shard.id());
              return place != null && place.done();
            });
    return all
        ? "its stream was disabled, and everything is delivered: remove it"
        : "its stream was disabled; the remaining changes are being delivered";
  }

  private void read(ShardId shard) {
    try {
      new ShardRun(parts, shard).run();
    } catch (InterruptedException | LeaseEndedException e) {
      LOG.debug("Trigger {} stopped reading shard {}", parts.trigger().name(), shard);
    } catch (RuntimeException | Error e) {
      failed("at " + shard, e);
    } finally {
      reading.remove(shard);
      looks.release();
    }
  }

  /** Handles an unexpected exception. The work is retried after a delay. */
  private void failed(String where, Throwable defect) {
    UnexpectedExceptions.check("trigger", defect);
    LOG.error("Trigger {} failed {}", parts.trigger().name(), where, defect);
    parts.tracker().failed("it failed " + where + ": " + defect);
    try {
      parts.lease().pause(parts.pace().longestRetry());
    } catch (InterruptedException | LeaseEndedException e) {
      LOG.debug("Trigger {} stopped", parts.trigger().name());
    }
  }
}
