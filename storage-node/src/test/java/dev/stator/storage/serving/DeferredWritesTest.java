package dev.stator.storage.serving;

import static dev.stator.storage.fixture.Commands.add;
import static dev.stator.storage.fixture.Commands.command;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.model.Bytes;
import dev.stator.model.expression.AttributePath;
import dev.stator.model.expression.UpdateExpression;
import dev.stator.model.expression.UpdateExpression.Action;
import dev.stator.model.item.ItemWriter;
import dev.stator.model.version.ClusterVersion;
import dev.stator.model.write.ItemWrite;
import dev.stator.model.write.ItemWrite.Operation;
import dev.stator.model.write.Outcome;
import dev.stator.model.write.SdkAttempt;
import dev.stator.proto.log.LogCommand;
import dev.stator.replication.LogPosition;
import dev.stator.replication.Proposal;
import dev.stator.runtime.memory.MemoryAccount;
import dev.stator.storage.dedup.DedupFeature;
import dev.stator.storage.fixture.Commands;
import dev.stator.storage.fixture.TestReplica;
import dev.stator.storage.partition.Refusals;
import dev.stator.storage.store.StoreResources;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Entries of small commands that touch large items. */
@NullMarked
class DeferredWritesTest {
  private static final int ITEMS = 20;
  private static final long NOT_AFTER = TestReplica.START_MILLIS + 10_000;

  private record Queued(ByteBuffer command, CompletableFuture<Proposal<Outcome>> result) {}

  @TempDir Path folder;
  private final StoreResources resources = StoreResources.open(64 << 20, 32 << 20);
  private final List<Queued> queue = new ArrayList<>();
  private TestReplica leader;

  @BeforeEach
  void open() throws Exception {
    leader = TestReplica.make(folder.resolve("leader"), resources);
    leader.apply(Commands.setTable());
    for (int i = 0; i < ITEMS; i++) {
      var item = new ItemWriter().beginItem().name("id").string("k" + i);
      var put = new Operation.Put(item.name("v").string("x".repeat(400_000)).endItem().take());
      leader.apply(command(Commands.write(Commands.TABLE, "k" + i, put, null)));
    }
  }

  @AfterEach
  void close() {
    leader.close();
    resources.close();
  }

  private static ByteBuffer increment(int request) {
    return command(add("k" + request % ITEMS, 1), request, NOT_AFTER, new SdkAttempt.First(1));
  }

  @Test
  void anEntryOf512UpdatesStoresAFewMegabytesOnEveryReplica() throws Exception {
    var commands = IntStream.range(0, 512).mapToObj(i -> increment(i)).toArray(ByteBuffer[]::new);
    for (int delivery = 0; delivery < 2; delivery++) {
      var outcomes = leader.apply(commands);
      outcomes.subList(0, 6).forEach(each -> assertInstanceOf(Outcome.Applied.class, each));
      outcomes.subList(6, 512).forEach(each -> assertEquals(Refusals.ENTRY_FULL, each));
    }
    assertTrue(
        leader.store().get(Bytes.wrap(DedupFeature.OUTCOMES.key(leader.nextIndex() - 2))).length
            < 5 << 20);

    try (var follower = TestReplica.make(folder.resolve("follower"), resources)) {
      follower.deduplicationMemory = new MemoryAccount(0);
      follower.reopen();
      follower.follow(leader);
      assertEquals(leader.current().applied(), follower.current().applied());
      assertEquals(0, follower.deduplicationMemory.usedBytes());
    }
  }

  @Test
  void skippedWritesAreProposedAgainAndAppliedOnce() {
    var results = new ArrayList<CompletableFuture<Proposal<Outcome>>>();
    for (int i = 0; i < 2 * ITEMS; i++) {
      var command = increment(i);
      results.add(DeferredWrites.propose(_ -> enqueue(command), () -> 1));
    }
    while (!queue.isEmpty()) {
      var entry = List.copyOf(queue);
      queue.clear();
      var position = new LogPosition(leader.term, leader.nextIndex());
      var outcomes = leader.apply(entry.stream().map(Queued::command).toArray(ByteBuffer[]::new));
      for (int i = 0; i < entry.size(); i++) {
        entry.get(i).result().complete(new Proposal.Committed<>(position, outcomes.get(i)));
      }
    }
    for (int i = 0; i < ITEMS; i++) {
      var first = applied(results.get(i));
      var second = applied(results.get(ITEMS + i));
      assertEquals(first.after(), second.before());
      assertEquals(second.after(), leader.item("k" + i));
    }
  }

  @Test
  void manyTablesShareOneLimitBesideThatOfTheFirstTable() {
    leader.apply(command(new LogCommand.RaiseSemanticsVersion(ClusterVersion.LATEST)));
    var commands = new ArrayList<ByteBuffer>();
    IntStream.range(0, ITEMS).forEach(i -> commands.add(increment(i)));
    for (int i = 1; i <= 8; i++) {
      var table = Commands.table(Commands.TABLE.tableId() + i, 1);
      var large = Commands.putRandom("large", 300_000, new Random(i)).operation();
      leader.apply(Commands.set(table), command(Commands.write(table, "large", large, null)));
      for (var id : List.of("small", "large")) {
        var update = Commands.write(table, id, add(id, 1).operation(), null);
        commands.add(command(update, commands.size(), NOT_AFTER, new SdkAttempt.First(1)));
      }
    }
    var outcomes = leader.apply(commands.toArray(ByteBuffer[]::new));
    for (int i = 0; i < outcomes.size(); i++) {
      // An update of a large item takes 600 KB, and the share of each later table is 512 KiB.
      boolean fits = i < ITEMS ? i < 6 : i % 2 == 0;
      assertEquals(fits, !outcomes.get(i).equals(Refusals.ENTRY_FULL), "command " + i);
    }
  }

  @Test
  void writesWithoutALimitAreNeverSkipped() {
    var commands =
        IntStream.range(0, 2 * ITEMS).mapToObj(i -> command(add("k" + i % ITEMS, 1))).toList();
    var outcomes = leader.apply(commands.toArray(ByteBuffer[]::new));
    for (int i = 0; i < ITEMS; i++) {
      var first = (Outcome.Applied) outcomes.get(i);
      assertTrue(first.sizeBefore() > 400_000);
      assertEquals(first.after(), ((Outcome.Applied) outcomes.get(ITEMS + i)).before());
    }
  }

  @ParameterizedTest
  @CsvSource({"5, 8, 11", "5, 150, 11", "6, 8, 11", "6, 9, 6", "6, 150, 2"})
  void longConditionsCountFromVersion6(int version, int paths, int evaluated) {
    leader.apply(command(new LogCommand.RaiseSemanticsVersion(version)));

    assertEquals(evaluated, evaluatedOf(key -> Commands.failingCheck(key, paths)));
  }

  @ParameterizedTest
  @CsvSource({"5, 1, 20", "6, 1, 11", "6, 100, 2"})
  void rejectedUpdatesCountFromVersion6(int version, int copies, int evaluated) {
    leader.apply(command(new LogCommand.RaiseSemanticsVersion(version)));
    var large = new UpdateExpression.Value.Attribute(AttributePath.of("v"));
    var actions =
        IntStream.range(0, copies)
            .<Action>mapToObj(i -> new Action.Set(AttributePath.of("copy" + i), large))
            .toList();

    assertEquals(
        evaluated,
        evaluatedOf(key -> {
          var update = new Operation.Update(Commands.key(key), new UpdateExpression(actions));
          return Commands.write(Commands.TABLE, key, update, null);
        }));
  }

  /** Applies one entry with a write of each item, and returns how many were not skipped. */
  private long evaluatedOf(Function<String, ItemWrite> write) {
    var commands =
        IntStream.range(0, ITEMS)
            .mapToObj(i -> command(write.apply("k" + i), i, NOT_AFTER, new SdkAttempt.First(1)));
    return leader.apply(commands.toArray(ByteBuffer[]::new)).stream()
        .filter(outcome -> !outcome.equals(Refusals.ENTRY_FULL))
        .count();
  }

  @Test
  void aLongConditionMustFitTheShareOfALaterTable() {
    leader.apply(command(new LogCommand.RaiseSemanticsVersion(ClusterVersion.LATEST)));
    var commands = new ArrayList<ByteBuffer>();
    for (int i = 1; i <= 2; i++) {
      var table = Commands.table(Commands.TABLE.tableId() + i, 1);
      leader.apply(Commands.set(table));
      var update = Commands.write(table, "a", add("a", 1).operation(), null);
      commands.add(command(update, i, NOT_AFTER, new SdkAttempt.First(1)));
    }
    commands.add(command(Commands.failingCheck("k0", 150), 3, NOT_AFTER, new SdkAttempt.First(1)));

    assertEquals(Refusals.ENTRY_FULL, leader.apply(commands.toArray(ByteBuffer[]::new)).getLast());
  }

  private CompletableFuture<Proposal<Outcome>> enqueue(ByteBuffer command) {
    queue.add(new Queued(command, new CompletableFuture<>()));
    return queue.getLast().result();
  }

  private static Outcome.Applied applied(CompletableFuture<Proposal<Outcome>> result) {
    return (Outcome.Applied) ((Proposal.Committed<Outcome>) result.resultNow()).result();
  }
}
