package dev.stator.router.delivery.trigger;

import dev.stator.model.error.ErrorCode;
import dev.stator.model.error.RequestException;
import dev.stator.model.stream.SequenceNumber;
import dev.stator.model.stream.Shard;
import dev.stator.model.stream.ShardId;
import dev.stator.model.trigger.ShardCheckpoint;
import dev.stator.model.trigger.TriggerRecord;
import dev.stator.proto.item.ChangePage;
import dev.stator.router.delivery.trigger.TriggerLease.LeaseEndedException;
import dev.stator.runtime.health.UnexpectedExceptions;
import dev.stator.runtime.text.Shareable;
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
 *
 * <p>The starting positions are after all records that had expired by then, so any expired record
 * after a checkpoint, or in a shard without one, is a gap. A shard gets a checkpoint when it
 * becomes ready, before its parent's is removed. It is therefore read, and reported, even if it
 * expires completely.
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
        boolean runs = parts.tracker().begun() && !parts.tracker().isStopped();
        var interval = runs ? parts.pace().shards() : parts.pace().recheck();
        if (looks.tryAcquire(interval.toMillis(), TimeUnit.MILLISECONDS)) {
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
      // A stopped trigger still gets its starting positions, so that it misses nothing.
      if (!parts.mayDeliver() && parts.tracker().begun()) {
        return;
      }
      var shards = listShards();
      if (!parts.tracker().begun()) {
        parts.tracker().begin(start(shards));
        wakeOwner.run();
        parts.tracker().awaitBegun(parts.lease());
      }
      var listed = shards.stream().map(Shard::id).collect(Collectors.toSet());
      addExpiredParents(shards, listed);
      // With one snapshot, a parent is removed only after its children have checkpoints.
      var places = parts.tracker().checkpoints();
      ready(shards, listed, places).forEach(this::startReader);
      forgetGone(listed, places);
      parts.tracker().note(note(shards));
    } catch (RequestException e) {
      parts.tracker().note("its stream cannot be read: " + e.getMessage());
    } catch (RuntimeException | Error e) {
      failed("while listing shards", e);
    }
  }

  /** Lists the shards. If the whole stream has expired, its unfinished shards are reported. */
  private List<Shard> listShards() throws InterruptedException, LeaseEndedException {
    try {
      return parts.source().shards();
    } catch (RequestException e) {
      if (e.code() == ErrorCode.RESOURCE_NOT_FOUND) {
        for (var place : parts.tracker().checkpoints().entrySet()) {
          var shard = place.getKey();
          // The router's map may be outdated, so the partition must confirm the expiry.
          if (!place.getValue().done()
              && !reading.containsKey(shard)
              && readEnd(shard).shard() == null) {
            new ShardRun(parts, shard, reading::size).run();
          }
        }
      }
      throw e;
    }
  }

  /** Returns the empty page after a shard's last record. */
  private ChangePage readEnd(ShardId shard) {
    return parts.source().read(shard, SequenceNumber.LAST, 0, 0);
  }

  /** Returns the trigger's starting positions in the existing shards. */
  private Map<ShardId, ShardCheckpoint> start(List<Shard> shards) {
    if (parts.trigger().spec().options().fromStart()) {
      return trimHorizon(shards);
    }
    var places = new HashMap<ShardId, ShardCheckpoint>();
    for (var shard : shards) {
      places.put(
          shard.id(),
          shard.end() != null
              ? ShardCheckpoint.DONE
              : new ShardCheckpoint(readEnd(shard.id()).next(), false));
    }
    return places;
  }

  /**
   * Returns the positions after the expired records. An intact shard that waits for its parent gets
   * none, because earlier releases read every shard with a checkpoint at once.
   */
  private Map<ShardId, ShardCheckpoint> trimHorizon(List<Shard> shards) {
    var places = new HashMap<ShardId, ShardCheckpoint>();
    var unfinished = new HashSet<ShardId>();
    for (var shard : shards) {
      // A listing can show an outdated copy from a partition that does not hold the records.
      var page = parts.source().read(shard.id(), SequenceNumber.FIRST, 0, 0);
      var held = page.shard();
      boolean ready = !unfinished.contains(shard.parent());
      if (ready && (held == null || (held.end() != null && !page.more()))) {
        places.put(shard.id(), ShardCheckpoint.DONE);
        continue;
      }
      unfinished.add(shard.id());
      if (held != null && (ready || held.isTrimmedFrom(SequenceNumber.FIRST))) {
        places.put(shard.id(), new ShardCheckpoint(held.intactFrom(), false));
      }
    }
    return places;
  }

  /**
   * Adds a checkpoint for each parent that expired before the trigger reached it. Such a parent has
   * an expired ancestor with a checkpoint. Without one, the parent was delivered by an earlier
   * release, which stored no checkpoint for an idle child.
   */
  private void addExpiredParents(List<Shard> shards, Set<ShardId> listed) {
    var reached = parts.tracker().checkpoints().keySet();
    var oldestExpired = reached.stream().filter(id -> !listed.contains(id)).min(ShardId::compareTo);
    if (oldestExpired.isEmpty()) {
      return;
    }
    for (var shard : shards) {
      var parent = shard.parent();
      if (parent != null
          && !listed.contains(parent)
          && !reached.contains(shard.id())
          && oldestExpired.get().compareTo(parent) < 0) {
        parts.tracker().reached(parent);
      }
    }
  }

  private Set<ShardId> ready(
      List<Shard> shards, Set<ShardId> listed, Map<ShardId, ShardCheckpoint> places) {
    // A shard with a checkpoint is finished even if the stream no longer lists it.
    var ready = new HashSet<>(places.keySet());
    ready.addAll(listed);
    for (var shard : shards) {
      var parent = shard.parent();
      var parentPlace = parent == null ? null : places.get(parent);
      if (parent != null && (parentPlace == null ? listed.contains(parent) : !parentPlace.done())) {
        ready.remove(shard.id());
      }
    }
    ready.removeIf(shard -> {
      var place = places.get(shard);
      return reading.containsKey(shard) || (place != null && place.done());
    });
    return ready;
  }

  private void startReader(ShardId shard) {
    parts.tracker().reached(shard);
    var reader =
        Thread.ofVirtual().name(parts.trigger().name() + "-" + shard).unstarted(() -> read(shard));
    reading.put(shard, reader);
    reader.start();
  }

  private void forgetGone(Set<ShardId> listed, Map<ShardId, ShardCheckpoint> places) {
    places.forEach((shard, place) -> {
      if (place.done() && !listed.contains(shard)) {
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
      new ShardRun(parts, shard, reading::size).run();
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
    LOG.error("Trigger {} failed {}", new Shareable(parts.trigger().name()), where, defect);
    parts.tracker().failed("it failed " + where + ": " + defect);
    try {
      parts.lease().pause(parts.pace().longestRetry());
    } catch (InterruptedException | LeaseEndedException e) {
      LOG.debug("Trigger {} stopped", parts.trigger().name());
    }
  }
}
