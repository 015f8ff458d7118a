package dev.stator.client.data.stream;

import dev.stator.client.CommandFailure;
import dev.stator.model.stream.SequenceNumber;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.dynamodb.model.ExpiredIteratorException;
import software.amazon.awssdk.services.dynamodb.model.GetRecordsResponse;
import software.amazon.awssdk.services.dynamodb.model.Record;
import software.amazon.awssdk.services.dynamodb.model.Shard;
import software.amazon.awssdk.services.dynamodb.model.ShardIteratorType;
import software.amazon.awssdk.services.dynamodb.model.TrimmedDataAccessException;

/**
 * Follows a stream across its shards. A shard is read only after its parent, so each item's changes
 * stay in order. Reading continues from the position returned with the last printed records, so a
 * leader change causes no gaps or duplicates.
 */
final class StreamFollower {
  private static final Duration PAUSE = Duration.ofMillis(50);

  /** The shards are listed at least once in this many rounds. */
  private static final int ROUNDS_PER_LISTING = 100;

  private final StreamService service;
  private final String arn;
  private final boolean fromStart;
  private final Predicate<Record> shown;
  private final Map<String, Reading> readings = new HashMap<>();
  private final Set<String> ended = new HashSet<>();

  /** The shards of the first listing. Only these may have trimmed records when reading begins. */
  private final Set<String> initial = new HashSet<>();

  /** Where the initial shards began at that time. Omits closed shards with nothing to print. */
  private final Map<String, String> starts = new HashMap<>();

  private boolean begun;
  private boolean stopped;

  /** A shard that is being read. */
  private static final class Reading {
    private final String shardId;
    private String iterator;
    private @Nullable String last;

    /** When reading started at LATEST, in whole seconds like the time of a record. */
    private final Instant begun;

    /** Records created before this time are skipped. */
    private Instant shownFrom = Instant.EPOCH;

    Reading(String shardId, String iterator, Instant begun) {
      this.shardId = shardId;
      this.iterator = iterator;
      this.begun = begun;
    }

    boolean shows(Record change) {
      return !change.dynamodb().approximateCreationDateTime().isBefore(shownFrom);
    }
  }

  /**
   * @param shown receives each record, and returns false to stop
   */
  StreamFollower(StreamService service, String arn, boolean fromStart, Predicate<Record> shown) {
    this.service = service;
    this.arn = arn;
    this.fromStart = fromStart;
    this.shown = shown;
  }

  /** Returns true when the stream has ended, or false when the consumer has stopped. */
  boolean run() throws InterruptedException {
    try {
      return follow();
    } catch (TrimmedDataAccessException e) {
      throw recordsLost();
    }
  }

  private boolean follow() throws InterruptedException {
    boolean anyEnded = false;
    for (int round = 0; !stopped; round++) {
      if ((anyEnded || readings.isEmpty() || round % ROUNDS_PER_LISTING == 0)
          && !startReadyShards()) {
        return true;
      }
      boolean any = false;
      anyEnded = false;
      for (var reading : new ArrayList<>(readings.values())) {
        any |= read(reading);
        anyEnded |= ended.contains(reading.shardId);
      }
      if (!any && !anyEnded) {
        Thread.sleep(PAUSE);
      }
    }
    return false;
  }

  /** Starts reading the shards that are ready. Returns false if the stream has ended. */
  private boolean startReadyShards() throws InterruptedException {
    var stream = service.describe(arn);
    var shards = stream.shards();
    if (!begun && !fromStart) {
      // Show only new records: read the open shards from their ends.
      for (var shard : shards) {
        if (shard.sequenceNumberRange().endingSequenceNumber() == null) {
          beginAtLatest(shard.shardId());
        } else {
          ended.add(shard.shardId());
        }
      }
    }
    var known = shards.stream().map(Shard::shardId).collect(Collectors.toSet());
    if (!begun) {
      initial.addAll(known);
      for (var shard : shards) {
        recordStart(shard);
      }
    }
    if (starts.keySet().stream()
        .anyMatch(id -> !known.contains(id) && !ended.contains(id) && !readings.containsKey(id))) {
      throw recordsLost();
    }
    begun = true;
    for (var shard : ready(shards, known)) {
      var id = shard.shardId();
      var parent = shard.parentShardId();
      if (parent != null && !initial.contains(id) && !ended.contains(parent)) {
        throw recordsLost();
      }
      readings.put(id, new Reading(id, firstIterator(id), Instant.EPOCH));
    }
    return stream.enabled() || !readings.isEmpty();
  }

  /** Returns the unread shards whose parent is finished or trimmed. */
  private List<Shard> ready(List<Shard> shards, Set<String> known) {
    return shards.stream()
        .filter(shard -> !ended.contains(shard.shardId()) && !readings.containsKey(shard.shardId()))
        .filter(shard -> {
          var parent = shard.parentShardId();
          return parent == null
              || ended.contains(parent)
              || (!known.contains(parent) && !readings.containsKey(parent));
        })
        .toList();
  }

  private void beginAtLatest(String id) throws InterruptedException {
    var now = Instant.now().truncatedTo(ChronoUnit.SECONDS);
    readings.put(
        id, new Reading(id, service.iterator(arn, id, ShardIteratorType.LATEST, null), now));
  }

  /** The listed start of a shard that a split has closed can precede its trim position. */
  private void recordStart(Shard shard) throws InterruptedException {
    var oldest = fromStart ? service.oldest(arn, shard.shardId()) : null;
    if (oldest != null) {
      starts.put(shard.shardId(), oldest.sequenceNumber());
    } else if (shard.sequenceNumberRange().endingSequenceNumber() == null) {
      starts.put(shard.shardId(), shard.sequenceNumberRange().startingSequenceNumber());
    }
  }

  private String firstIterator(String id) throws InterruptedException {
    var start = initial.contains(id) ? starts.get(id) : SequenceNumber.SHARD_START.text();
    var type =
        start == null ? ShardIteratorType.TRIM_HORIZON : ShardIteratorType.AT_SEQUENCE_NUMBER;
    return service.iterator(arn, id, type, start);
  }

  /** Replaces the expired iterator of a shard that has returned no record. */
  private String restart(Reading reading) throws InterruptedException {
    reading.shownFrom = reading.begun;
    var oldest = service.oldest(arn, reading.shardId);
    if (oldest != null && oldest.approximateCreationDateTime().isBefore(reading.begun)) {
      // Any trimmed records are older still, so they would not have been printed.
      starts.put(reading.shardId, oldest.sequenceNumber());
    }
    return firstIterator(reading.shardId);
  }

  private static CommandFailure recordsLost() {
    return new CommandFailure(
        "The stream has trimmed records before they were printed.",
        "Run the command with --from-start to print the remaining records.");
  }

  /** Passes the shard's next records to the consumer. Returns false if there were none. */
  private boolean read(Reading reading) throws InterruptedException {
    var page = records(reading);
    for (var record : page.records()) {
      if (stopped || (reading.shows(record) && !shown.test(record))) {
        stopped = true;
        return true;
      }
      reading.last = record.dynamodb().sequenceNumber();
    }
    if (page.nextShardIterator() == null) {
      readings.remove(reading.shardId);
      ended.add(reading.shardId);
    } else {
      reading.iterator = page.nextShardIterator();
    }
    return !page.records().isEmpty();
  }

  private GetRecordsResponse records(Reading reading) throws InterruptedException {
    while (true) {
      try {
        return service.records(reading.iterator);
      } catch (ExpiredIteratorException e) {
        var last = reading.last;
        reading.iterator =
            last == null
                ? restart(reading)
                : service.iterator(
                    arn, reading.shardId, ShardIteratorType.AFTER_SEQUENCE_NUMBER, last);
      }
    }
  }
}
