package dev.stator.storage.stream.feed;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.coordination.transaction.Recovery;
import dev.stator.coordination.transaction.Request;
import dev.stator.coordination.transaction.SinglePartitionCoordinator;
import dev.stator.coordination.transaction.Step;
import dev.stator.coordination.transaction.StepFunction;
import dev.stator.coordination.transaction.TransactionResult;
import dev.stator.coordination.transaction.WriteCoordinator;
import dev.stator.coordination.transaction.WriteTransaction;
import dev.stator.model.Bytes;
import dev.stator.model.feed.FeedRecord;
import dev.stator.model.feed.FeedRound;
import dev.stator.model.feed.FeedSubscription;
import dev.stator.model.key.Keyspace;
import dev.stator.model.table.StreamView;
import dev.stator.model.transaction.TransactionId;
import dev.stator.model.version.ClusterVersion;
import dev.stator.model.write.ItemWrite;
import dev.stator.model.write.Outcome;
import dev.stator.proto.log.FeedCommand;
import dev.stator.proto.log.LogCommand;
import dev.stator.proto.log.TransactionCommand;
import dev.stator.storage.fixture.Commands;
import dev.stator.storage.fixture.PartitionHistory;
import dev.stator.storage.fixture.TestReplica;
import dev.stator.storage.read.RowResult;
import dev.stator.storage.stream.FeedRows;
import dev.stator.storage.stream.ShardRollover;
import dev.stator.storage.stream.StreamRows;
import dev.stator.storage.stream.StreamTrimPlanner;
import dev.stator.storage.transaction.TransactionFeature;
import dev.stator.testing.Seeds;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Interleaves the rounds of two consumers with writes, transactions, splits, merges, stream
 * changes, rollovers, trims and restarts, on partitions whose clocks differ.
 */
class RandomFeedTest {
  private static final int STEPS = Integer.getInteger("stator.test.feedSteps", 2_500);
  private static final int KEYS = 24;
  private static final int PARTITIONS_MAX = 4;

  /** A consumer and its round in progress. */
  private static final class Reader {
    final FeedSubscription subscription;
    final boolean beforeImages;
    final Set<FeedRecord> delivered = new HashSet<>();
    final List<FeedRecord> unconfirmed = new ArrayList<>();
    FeedRound round;

    Reader(FeedSubscription subscription, boolean beforeImages) {
      this.subscription = subscription;
      this.beforeImages = beforeImages;
    }
  }

  /** A transaction that sends one request per step. */
  private static final class Transaction {
    final StepFunction<TransactionResult> coordinator;
    final List<Outcome> outcomes = new ArrayList<>();
    Step<TransactionResult> step;

    Transaction(StepFunction<TransactionResult> coordinator) {
      this.coordinator = coordinator;
      this.step = coordinator.start();
    }
  }

  private final Random random = new Random(Seeds.get());
  private final List<FeedRecord> changes = new ArrayList<>();
  private final Map<Bytes, Bytes> items = new HashMap<>();
  private final Map<TransactionId, Long> commitVersions = new HashMap<>();
  private final List<Transaction> transactions = new ArrayList<>();
  private final List<Reader> readers = new ArrayList<>();
  private FeedPartitions partitions;
  private long counter = 1;
  private long closed;
  private int completeRounds;
  private int executed;

  @Test
  void everyChangeIsDeliveredAndNoneFollowsItsClosedVersion(@TempDir Path root) throws Exception {
    try (var opened = new FeedPartitions(root)) {
      partitions = opened;
      readers.add(register(false));
      readers.add(register(true));
      for (int i = 0; i < STEPS; i++) {
        if (i == STEPS / 3) {
          partitions.applyToAll(new LogCommand.RaiseSemanticsVersion(ClusterVersion.LATEST));
        }
        step();
      }
      partitions.all().forEach(this::recover);
      for (var reader : readers) {
        reader.delivered.addAll(partitions.drain(reader.subscription));
        assertDelivered(reader, Long.MAX_VALUE);
        assertEquals(List.of(), partitions.drain(reader.subscription));
      }
      assertTrue(completeRounds > 20, "rounds: " + completeRounds);
      assertTrue(executed > 0, "no transaction committed without locks");
      assertTrue(changes.stream().anyMatch(change -> change.commitVersion() < change.version()));
      partitions.applyToAll(
          new LogCommand.SetTable(Commands.table(FeedPartitions.TABLE_ID, ++counter)));
      partitions.applyToAll(new LogCommand.TrimStreams(Long.MAX_VALUE, List.of()));
      assertEquals(0, partitions.rows(StreamRows.RECORD), "acknowledged records are deleted");
      readers.forEach(this::remove);
      for (var family : List.of(StreamRows.SHARD, FeedRows.CONSUMER, FeedRows.CURSORS)) {
        assertEquals(0, partitions.rows(family), family.name());
      }
    }
  }

  private void step() throws Exception {
    var replica = pick(partitions.all());
    replica.nowMillis += random.nextInt(20);
    int choice = random.nextInt(1_000);
    if (choice < 300) {
      write();
    } else if (choice < 700) {
      advanceTransaction();
    } else if (choice < 920) {
      advanceRound(pick(readers));
    } else if (choice < 945) {
      changeStream();
    } else if (choice < 955) {
      var roll = ShardRollover.plan(replica.store(), replica.nowMillis, random.nextInt(50));
      if (roll != null) {
        PartitionHistory.done(replica, roll);
      }
    } else if (choice < 970) {
      var trim =
          new StreamTrimPlanner(replica.store()).trim(replica.nowMillis - random.nextInt(300), 0);
      if (trim != null) {
        PartitionHistory.done(replica, trim);
      }
    } else if (choice < 982) {
      recover(replica);
    } else if (choice < 985) {
      remove(readers.getLast());
      readers.set(1, register(random.nextBoolean()));
    } else if (choice < 988) {
      replica.crash();
    } else {
      reshape();
    }
  }

  private <T> T pick(List<T> options) {
    return options.get(random.nextInt(options.size()));
  }

  private Reader register(boolean beforeImages) {
    var subscription = partitions.register("consumer" + ++counter, beforeImages);
    return new Reader(subscription, beforeImages);
  }

  private void remove(Reader reader) {
    partitions.applyToAll(
        new FeedCommand.RemoveConsumer(FeedPartitions.TABLE_ID, reader.subscription.name()));
  }

  private void reshape() throws Exception {
    var starts = partitions.image().partitions().keySet();
    // A split at the table's start leaves a parent without any of its keys.
    var at =
        random.nextInt(4) == 0
            ? Keyspace.tableStart(FeedPartitions.TABLE_ID)
            : FeedPartitions.row("k" + random.nextInt(KEYS));
    if (starts.size() == 1
        || (starts.size() < PARTITIONS_MAX && !starts.contains(at) && random.nextInt(3) > 0)) {
      long now = partitions.owner(at).nowMillis;
      partitions.split(at).nowMillis = now + random.nextInt(1_000) - 500;
    } else {
      partitions.merge(pick(starts.stream().skip(1).toList()));
    }
  }

  /** Changes the stream in some partitions only, as while an update is being distributed. */
  private void changeStream() {
    long version = ++counter;
    var schema =
        random.nextBoolean()
            ? Commands.table(FeedPartitions.TABLE_ID, version)
            : Commands.streamed(pick(List.of(StreamView.values())), version, "stream" + version);
    for (var replica : partitions.all()) {
      if (random.nextInt(4) > 0) {
        PartitionHistory.done(replica, new LogCommand.SetTable(schema));
      }
    }
  }

  private ItemWrite randomWrite(int key) {
    return random.nextInt(4) == 0 ? Commands.delete("k" + key) : Commands.put("k" + key, ++counter);
  }

  private void write() {
    var write = randomWrite(random.nextInt(KEYS));
    if (partitions.write(write) instanceof Outcome.Applied applied) {
      observe(write.rowKey(), applied.version(), applied.version());
    }
  }

  /** Adds the change of a key, if there was one, to the expected changes. */
  private void observe(Bytes key, long version, long commitVersion) {
    var row = ((RowResult.Found) partitions.owner(key).current().reader().read(key, false)).row();
    var after = row == null ? null : row.item();
    var before = items.put(key, after);
    if (!Objects.equals(before, after)) {
      assertTrue(commitVersion > closed, "a change follows its closed version");
      assertTrue(commitVersion <= version);
      changes.add(new FeedRecord(key, version, commitVersion, before, after));
    }
  }

  private void advanceTransaction() {
    if (transactions.size() < 3) {
      var id = new TransactionId(TransactionId.ledgerKey("a", "r", "token" + ++counter), counter);
      var writes = random.ints(0, KEYS).distinct().limit(3).mapToObj(this::randomWrite).toList();
      var write = new WriteTransaction(id, Bytes.utf8("f"), Long.MAX_VALUE / 2, writes);
      Function<WriteTransaction, WriteCoordinator> twoPhase =
          attempt -> WriteCoordinator.of(attempt, _ -> attempt.notAfterMillis(), partitions::idOf);
      var single =
          SinglePartitionCoordinator.of(
              write, write.notAfterMillis(), random.nextBoolean(), partitions::idOf, twoPhase);
      transactions.add(
          new Transaction(single != null && random.nextBoolean() ? single : twoPhase.apply(write)));
    }
    var transaction = pick(transactions);
    switch (transaction.step) {
      case Step.Send<TransactionResult>(var requests) -> {
        transaction.outcomes.add(send(requests.get(transaction.outcomes.size())));
        if (transaction.outcomes.size() == requests.size()) {
          transaction.step = transaction.coordinator.next(List.copyOf(transaction.outcomes));
          transaction.outcomes.clear();
        }
      }
      case Step.Return<TransactionResult> end -> {
        end.followUp().forEach(this::send);
        transactions.remove(transaction);
      }
    }
  }

  private void recover(TestReplica replica) {
    for (var open : TransactionFeature.of(replica.current()).openTransactions()) {
      new Recovery(open, partitions::idOf)
          .run(requests -> requests.stream().map(this::send).toList())
          .followUp()
          .forEach(this::send);
    }
  }

  private Outcome send(Request request) {
    var outcome = partitions.owner(request.routingKey()).applyOne(request.encode().buffer());
    var each = outcome instanceof Outcome.Each(var outcomes) ? outcomes : List.<Outcome>of();
    if (request.command() instanceof TransactionCommand.Execute execute
        && !each.isEmpty()
        && each.stream().allMatch(Outcome.Applied.class::isInstance)) {
      observe(execute, each.stream().map(Outcome.Applied.class::cast).toList());
    }
    for (int i = 0; i < each.size(); i++) {
      if (each.get(i) instanceof Outcome.Applied applied) {
        if (request.command() instanceof TransactionCommand.Prepare prepare) {
          commitVersions.merge(prepare.id(), applied.version(), Math::max);
        } else if (request.command() instanceof TransactionCommand.Finish finish) {
          observe(
              finish.locks().get(i).rowKey(), applied.version(), commitVersions.get(finish.id()));
        }
      }
    }
    return outcome;
  }

  /** The commit version is that of the first change. Deleting an absent item has no version. */
  private void observe(TransactionCommand.Execute execute, List<Outcome.Applied> outcomes) {
    long commitVersion =
        outcomes.stream().mapToLong(Outcome.Applied::version).filter(v -> v != 0).min().orElse(0);
    for (int i = 0; i < outcomes.size(); i++) {
      observe(execute.writes().get(i).rowKey(), outcomes.get(i).version(), commitVersion);
    }
    executed++;
  }

  private void advanceRound(Reader reader) throws InterruptedException {
    try {
      if (reader.round == null) {
        reader.round = new FeedRound(partitions.image(), reader.subscription);
        reader.unconfirmed.clear();
      } else if (!reader.round.pending().isEmpty()) {
        partitions.readNext(reader.round, reader.unconfirmed);
      } else {
        long version = reader.round.closedVersion();
        closed = Math.max(closed, version);
        reader.delivered.addAll(reader.unconfirmed);
        assertDelivered(reader, version);
        partitions.acknowledge(reader.round, () -> random.nextInt(4) > 0);
        reader.round = null;
        completeRounds++;
      }
    } catch (IOException e) {
      reader.round = null; // A split or merge has made the round's map outdated.
    }
  }

  private void assertDelivered(Reader reader, long closedVersion) {
    var unexpected = new HashSet<>(reader.delivered);
    for (var change : changes) {
      var expected =
          reader.beforeImages
              ? change
              : new FeedRecord(
                  change.rowKey(), change.version(), change.commitVersion(), null, change.after());
      boolean due =
          change.version() > reader.subscription.version()
              && change.commitVersion() <= closedVersion;
      assertTrue(unexpected.remove(expected) || !due, () -> "missing: " + expected);
    }
    assertEquals(Set.of(), unexpected);
  }
}
