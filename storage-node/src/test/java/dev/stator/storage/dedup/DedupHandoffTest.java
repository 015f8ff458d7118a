package dev.stator.storage.dedup;

import static dev.stator.storage.fixture.Commands.add;
import static dev.stator.storage.fixture.Commands.command;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.model.Bytes;
import dev.stator.model.write.Outcome;
import dev.stator.model.write.SdkAttempt;
import dev.stator.proto.log.LogCommand;
import dev.stator.storage.fixture.Commands;
import dev.stator.storage.fixture.TestReplica;
import dev.stator.storage.merge.MergeSource;
import dev.stator.storage.store.StoreResources;
import dev.stator.testing.Await;
import dev.stator.testing.Seeds;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The optimizations that shorten splits and merges of a busy partition do not change results. */
@NullMarked
@Execution(ExecutionMode.CONCURRENT)
class DedupHandoffTest {
  private static final int KEYS = 20;
  private static final List<Bytes> ROWS =
      IntStream.range(0, KEYS)
          .mapToObj(i -> Commands.row(Commands.TABLE, "k" + i))
          .sorted()
          .toList();

  @TempDir Path folder;
  private final StoreResources resources = StoreResources.open(64 << 20, 32 << 20);
  private final List<TestReplica> replicas = new ArrayList<>();
  private TestReplica parent;

  @BeforeEach
  void open() throws Exception {
    parent = keep(TestReplica.make(nextFolder(), resources));
    parent.configure("n1", "n2", "n3");
    parent.apply(Commands.setTable());
  }

  @AfterEach
  void close() {
    replicas.forEach(TestReplica::close);
    resources.close();
  }

  private Path nextFolder() {
    return folder.resolve("r" + replicas.size());
  }

  private TestReplica keep(TestReplica replica) {
    replicas.add(replica);
    return replica;
  }

  private static ByteBuffer increment(int request, long nowMillis) {
    return command(add("k" + request % KEYS, 1), request + 1, nowMillis + 10_000);
  }

  /** Retries arrive on both sides, before and after their records expire. */
  @Test
  void aChildThatInheritsAnswersAsOneThatReadsItsBase() throws Exception {
    var random = new Random(Seeds.get());
    for (int generation = 1; generation <= 8; generation++) {
      var child = parent.split(ROWS.get(generation), 10 + generation);
      var heir = keep(TestReplica.found(nextFolder(), resources, parent, child));
      var reader = keep(TestReplica.found(nextFolder(), resources, parent, child));
      heir.configure("n1", "n2", "n3");
      reader.configure("n1", "n2", "n3");
      for (int i = 0; i < 100; i++) {
        parent.nowMillis += random.nextInt(300);
        heir.nowMillis = parent.nowMillis;
        reader.nowMillis = parent.nowMillis;
        var write = increment(random.nextInt(150), parent.nowMillis);
        parent.apply(write.duplicate());
        assertEquals(reader.applyOne(write.duplicate()), heir.applyOne(write));
      }
      assertEquals(reader.current().applied(), heir.current().applied());
      parent = heir;
    }
  }

  @Test
  void aMergeCopiesEveryOutcomeAndKeepsNoneTwice() throws Exception {
    int writes = 20_000;
    for (int first = 0; first < writes; first += 500) {
      parent.apply(
          IntStream.range(first, first + 500)
              .mapToObj(request -> increment(request, parent.nowMillis))
              .toArray(ByteBuffer[]::new));
    }
    var child = parent.split(ROWS.getFirst(), 11);
    var right = keep(TestReplica.found(nextFolder(), resources, parent, child));
    var answer = right.applyOne(increment(writes, right.nowMillis));
    parent.apply(command(new LogCommand.SplitDone(11)));
    parent.apply(Commands.ranged(new LogCommand.MergeBegin(12, child.record("n1"), List.of()), 2));

    var source = new MergeSource(right.current());
    var copied = new ArrayList<OutcomeRow.Remembered>();
    int n = 0;
    for (var row = source.page(0); !source.isEmpty(row); row = source.page(copied.size())) {
      copied.addAll(OutcomeRow.decode(row.toArray()));
      var adopt = command(new LogCommand.MergeOutcomes(12, n++, row));
      assertEquals(new Outcome.Done(), parent.applyOne(adopt));
    }
    assertTrue(n > 1);
    assertEquals(writes + 1, copied.stream().distinct().count());
    assertEquals(answer, copied.getLast().outcome());
    assertEquals(writes + 1, new MergeSource(parent.current()).facts().outcomes());
  }

  @Test
  void aMergeKeepsBothCallsThatUsedOneId() throws Exception {
    long notAfter = parent.nowMillis + 10_000;
    var beforeSplit = command(add("k0", 1), 1, notAfter, new SdkAttempt.First(1));
    var afterSplit = command(add("k0", 1), 1, notAfter, new SdkAttempt.First(2));
    var first = parent.applyOne(beforeSplit);
    var child = parent.split(ROWS.getFirst(), 11);
    var right = keep(TestReplica.found(nextFolder(), resources, parent, child));
    var second = right.applyOne(afterSplit);
    parent.apply(command(new LogCommand.SplitDone(11)));
    parent.apply(Commands.ranged(new LogCommand.MergeBegin(12, child.record("n1"), List.of()), 2));
    var row = new MergeSource(right.current()).page(0);
    parent.apply(command(new LogCommand.MergeOutcomes(12, 0, row)));

    var adopted =
        OutcomeRow.decode(
            parent.store().get(Bytes.wrap(DedupFeature.OUTCOMES.key(parent.nextIndex() - 1))));
    assertEquals(List.of(first, second), adopted.stream().map(each -> each.outcome()).toList());
  }

  @ParameterizedTest
  @CsvSource({"true,true", "true,false", "false,true", "false,false"})
  void aMergeKeepsTheLaterCallOfAnIdIfItChangedNothing(boolean deletes, boolean onRight)
      throws Exception {
    parent.apply(command(new LogCommand.RaiseSemanticsVersion(4)));
    String key =
        IntStream.range(0, KEYS)
            .mapToObj(i -> "k" + i)
            .filter(each -> Commands.row(Commands.TABLE, each).equals(ROWS.get(onRight ? 1 : 0)))
            .findAny()
            .orElseThrow();
    parent.apply(command(Commands.put(key, 1)));
    var write = deletes ? Commands.delete(key) : Commands.put(key, 2);
    long notAfter = parent.nowMillis + 10_000;
    parent.apply(command(write, 1, notAfter, new SdkAttempt.First(1)));
    var child = parent.split(ROWS.get(1), 11);
    var right = keep(TestReplica.found(nextFolder(), resources, parent, child));
    (onRight ? right : parent).apply(command(write, 1, notAfter, new SdkAttempt.First(2)));

    parent.apply(command(new LogCommand.SplitDone(11)));
    parent.apply(Commands.ranged(new LogCommand.MergeBegin(12, child.record("n1"), List.of()), 2));
    parent.apply(
        command(new LogCommand.MergeOutcomes(12, 0, new MergeSource(right.current()).page(0))));

    var kept = OutcomeRow.decode(new MergeSource(parent.current()).page(0).toArray());
    assertEquals(new SdkAttempt.First(2), kept.getLast().attempt());
  }

  @Test
  void aSplitSharesTheIndexAndClosingBothSidesFreesIt() throws Exception {
    parent.apply(increment(1, parent.nowMillis));
    var account = parent.deduplicationMemory;
    long used = account.usedBytes();
    assertTrue(used > 0);
    var heir =
        TestReplica.found(nextFolder(), resources, parent, parent.split(ROWS.getFirst(), 11));
    parent.close();
    assertEquals(used, account.usedBytes() + heir.deduplicationMemory.usedBytes());
    heir.close();
    assertEquals(0, account.usedBytes());
  }

  /** Each flush adds a version of the item and of the position; only a compaction drops them. */
  @Test
  void compactionsGoOnThoughTheSplitNeverComes() throws Exception {
    var store = parent.store();
    store.prepareSplit();
    for (int request = 0; request < 10; request++) {
      parent.apply(command(add("k", 1)));
      store.flush();
    }
    long rowsWithOldVersions = 20;
    Await.until(
        "old versions are compacted",
        () -> store.property("rocksdb.estimate-num-keys") < rowsWithOldVersions);
  }
}
