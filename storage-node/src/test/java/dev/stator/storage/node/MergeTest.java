package dev.stator.storage.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.model.Bytes;
import dev.stator.model.item.ItemWriter;
import dev.stator.model.table.Derived;
import dev.stator.model.table.IndexProjection;
import dev.stator.model.table.IndexSchema;
import dev.stator.model.table.KeyAttribute;
import dev.stator.model.table.KeyType;
import dev.stator.model.table.StreamSchema;
import dev.stator.model.table.StreamView;
import dev.stator.model.version.ClusterVersion;
import dev.stator.model.write.ItemWrite;
import dev.stator.model.write.ItemWrite.Operation;
import dev.stator.model.write.Outcome;
import dev.stator.proto.item.StorageReply;
import dev.stator.proto.log.CommandCodec;
import dev.stator.proto.log.LogCommand;
import dev.stator.proto.node.FencingToken;
import dev.stator.proto.node.OrderResult;
import dev.stator.proto.node.ReplicaReport;
import dev.stator.storage.fixture.Commands;
import dev.stator.testing.Await;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Tests merges on real nodes, with and without leader failures. */
@NullMarked
class MergeTest extends MergeFixture {
  private static final int PAD = 20_000;

  @Test
  void theSurvivorHoldsWhatBothHeldAndNothingElse() throws Exception {
    cutInTwo(i -> Commands.put("k" + i, i));
    int deleted = 0;
    for (int i = 0; i < ITEMS; i += 3) {
      if (isRight(i)) {
        write(RIGHT, requestId(), Commands.delete("k" + i));
        deleted++;
      }
    }
    int first = firstRight();
    var retried = requestId();
    var answer = write(RIGHT, retried, Commands.add("k" + first, 1_000));

    assertEquals(new OrderResult.Done(), merge(FIRST_JOB, 2, 2));

    for (int i = 0; i < ITEMS; i++) {
      long n = i == first ? i % 3 == 0 ? 1_000 : i + 1_000 : i;
      boolean gone = isRight(i) && i % 3 == 0 && i != first;
      var found = find(1, i);
      assertEquals(gone ? null : Commands.item("k" + i, n), found, "k" + i);
    }
    assertEquals(ITEMS - deleted + (first % 3 == 0 ? 1 : 0), count(1, Bytes.EMPTY).items());
    assertEquals(answer, write(1, retried, Commands.add("k" + first, 1_000)));
    var moved = assertInstanceOf(StorageReply.Moved.class, ask(RIGHT, at));
    var survivor = moved.known().getLast();
    assertEquals(List.of(1L, 3L), List.of(survivor.partitionId(), survivor.rangeEpoch()));
    assertNull(survivor.end());

    assertVerifiedEqual(1, 11, 3);
    restartAll();
    assertVerifiedEqual(1, 12, 3);
    assertEquals(answer, write(1, retried, Commands.add("k" + first, 1_000)));
    split(1, 3, at, 3);
    assertEquals(
        Commands.item("k" + first, first % 3 == 0 ? 1_000 : first + 1_000), find(3, first));
  }

  /** Merges a few megabytes under continuous writes. Each acknowledged write is applied once. */
  @Test
  void writesThatGoOnAreNeitherLostNorDoubled() throws Exception {
    cutInTwo(i -> padded("k" + i, i));
    var counter = "k" + firstRight();
    var writing = new CounterWriter(counter);
    var written = CompletableFuture.supplyAsync(writing::run, Thread::startVirtualThread);
    assertEquals(new OrderResult.Done(), merge(FIRST_JOB, 2, 2));
    writing.stop = true;
    long acknowledged = written.get(Await.TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    var answer =
        assertInstanceOf(Outcome.Applied.class, write(1, requestId(), Commands.add(counter, 0)));
    assertTrue(acknowledged > 0);
    assertEquals(padded(counter, firstRight() + acknowledged).operation(), put(answer.after()));
  }

  @Test
  void theNextLeaderOfTheSurvivorGoesOn() throws Exception {
    cutInTwo(i -> padded("k" + i, i));
    haveChangesToShip(); // keeps the merge from finishing before the leader stops
    await(() -> {
      var told = order(FIRST_JOB, 2, 2, false);
      return (told instanceof OrderResult.Working(var progress)
              && (progress.startsWith("has copied")
                  || progress.startsWith("waits for the neighbour")))
          ? true
          : null;
    });
    stopNode(leader(1));
    define(RIGHT, with(3, Derived.NOTHING));
    assertEquals(new OrderResult.Done(), merge(FIRST_JOB, 2, 2));
    assertAllAre(1);
  }

  @Test
  void theNextLeaderOfTheFrozenNeighbourAnswers() throws Exception {
    cutInTwo(i -> Commands.put("k" + i, i));
    assertEquals(new OrderResult.Done(), freeze(FIRST_JOB));
    stopNode(leader(RIGHT));
    assertInstanceOf(StorageReply.Moved.class, ask(RIGHT, at));
    assertEquals(new OrderResult.Done(), merge(FIRST_JOB, 2, 2));
    assertAllAre(1);
  }

  @Test
  void whatHoldsTooMuchIsNotAdopted() {
    cutInTwo(i -> padded("k" + i, i, 60_000));
    assertEquals(
        new OrderResult.Impossible(
            "Partition 2 holds 5.72 MiB: a merge copies what the right partition holds, and at most"
                + " 4 MiB can be copied."),
        merge(FIRST_JOB, 2, 2));
    put(RIGHT, "k" + firstRight(), 77);
    assertAllAre(RIGHT);
  }

  /**
   * An item of one-digit numbers is stored in twice its DynamoDB size. Its stream record has two
   * such images, and so exceeds the command limit.
   */
  @Test
  void aNeighbourWithARecordThatNoCommandCanCarryGoesOn() {
    cutInTwo(i -> Commands.put("k" + i, i));
    var stream = new StreamSchema(StreamView.NEW_AND_OLD_IMAGES, "2026-12-18T00:00:00.000");
    define(RIGHT, with(2, new Derived(List.of(), stream, null)));
    for (var digit : List.of("1", "2")) {
      var large = put(manyNumbers("k" + firstRight(), digit));
      write(RIGHT, requestId(), Commands.write(Commands.TABLE, "k" + firstRight(), large, null));
    }
    var ended = assertInstanceOf(OrderResult.Impossible.class, merge(FIRST_JOB, 2, 2));
    assertTrue(ended.why().contains("too large to be copied"), ended.why());
    put(RIGHT, "k" + firstRight(), firstRight());
    assertAllAre(RIGHT);
  }

  private static Bytes manyNumbers(String id, String digit) {
    var item = new ItemWriter().beginItem().name("id").string(id).name("numbers").beginList();
    for (int i = 0; i < 130_000; i++) {
      item.number(digit);
    }
    return item.endList().endItem().take();
  }

  /**
   * No partition in this cluster's map holds the index's rows, so its changes are pending until it
   * is deleted.
   */
  @Test
  void aNeighbourThatHasIndexChangesToShipIsNotFrozen() throws Exception {
    cutInTwo(i -> Commands.put("k" + i, i));
    haveChangesToShip();
    var waiting =
        new OrderResult.Working(
            "waits for the neighbour, which propagates its changes to global indexes");
    for (int times = 0; times < 3; times++) {
      await(() -> waiting.equals(order(FIRST_JOB, 2, 2, false)) ? true : null);
      assertRightAcceptsWrites();
    }
    define(RIGHT, with(3, Derived.NOTHING));
    assertEquals(new OrderResult.Done(), merge(FIRST_JOB, 2, 2));
    assertAllAre(1);
  }

  /**
   * Queues changes for a global index that no partition holds. They block merges until the index is
   * deleted.
   */
  private void haveChangesToShip() throws Exception {
    var index =
        IndexSchema.global(
            "byN", 0x05000000, List.of(new KeyAttribute("n", KeyType.N)), 1, IndexProjection.ALL);
    define(RIGHT, with(2, Derived.of(List.of(index))));
    put(RIGHT, "k" + firstRight(), 77);
  }

  /** Uses another table, because one whose index has lagged for ten seconds rejects writes. */
  private void assertRightAcceptsWrites() {
    var table = Commands.table(0x03000000, 1);
    define(RIGHT, table);
    var write = Commands.write(table, "k", put(Commands.item("k", 1)), null);
    assertInstanceOf(Outcome.Applied.class, write(RIGHT, requestId(), write));
  }

  @Test
  void afterACancellationBothGoOn() throws Exception {
    cutInTwo(i -> Commands.put("k" + i, i));
    haveChangesToShip();
    var right = right(2);
    assertEquals(
        new OrderResult.Done(),
        proposed(new LogCommand.MergeBegin(FIRST_JOB, right, List.of()), 2));
    freezeWithChangesToShip();
    assertInstanceOf(StorageReply.Moved.class, ask(RIGHT, at));
    var ended =
        await(() ->
            order(FIRST_JOB, 2, 2, true) instanceof OrderResult.Impossible impossible
                ? impossible
                : null);
    // The leader cancels the merge itself if the order arrives over two seconds after the freeze.
    var reasons =
        List.of(
            "The merge was cancelled.",
            "The neighbour could not propagate its changes to global indexes.");
    assertTrue(reasons.contains(ended.why()), ended.why());
    assertAllAre(RIGHT);
    assertRightAcceptsWrites();
    define(RIGHT, with(3, Derived.NOTHING));
    await(() ->
        client(leader(RIGHT)).freezePartition(FIRST_JOB, RIGHT, 2, 1) instanceof OrderResult.Refused
            ? true
            : null);
    put(RIGHT, "k" + firstRight(), firstRight());
    assertEquals(new OrderResult.Done(), merge(FIRST_JOB + 1, 2, 2));
    assertAllAre(1);
    assertEquals(new OrderResult.Done(), merge(FIRST_JOB + 1, 2, 2));
  }

  /** The job has failed, so the cluster map would never show a merge that still took place. */
  @Test
  void aMergeThatWasCancelledBeforeItBeganCannotBeginLater() {
    cutInTwo(i -> Commands.put("k" + i, i));
    var upgrade = new LogCommand.RaiseSemanticsVersion(ClusterVersion.LATEST);
    assertEquals(new OrderResult.Done(), propose(upgrade));
    await(() ->
        client(leader(RIGHT))
                    .proposeCommand(
                        FencingToken.NONE, RIGHT, CommandCodec.encode(LogCommand.of(upgrade)))
                instanceof OrderResult.Done
            ? true
            : null);
    var cancelled = new OrderResult.Impossible("The merge was cancelled.");
    await(() -> cancelled.equals(order(FIRST_JOB, 2, 2, true)) ? true : null);

    assertEquals(cancelled, merge(FIRST_JOB, 2, 2));

    assertAllAre(RIGHT);
    assertEquals(new OrderResult.Done(), merge(FIRST_JOB + 1, 2, 2));
    assertAllAre(1);
  }

  /** A leader proposes this only if a change arrives just before the freeze. */
  private void freezeWithChangesToShip() {
    await(() -> {
      var leader = client(leader(RIGHT));
      long term =
          leader.status().replicas().stream()
              .filter(replica -> replica.partitionId() == RIGHT)
              .mapToLong(ReplicaReport::term)
              .sum();
      var freeze = new LogCommand(Bytes.EMPTY, 0, 2, new LogCommand.Freeze(FIRST_JOB, 1, term));
      return leader.proposeCommand(FencingToken.NONE, RIGHT, CommandCodec.encode(freeze))
              instanceof OrderResult.Done
          ? true
          : null;
    });
  }

  // ---------------------------------------------------------------------------------------------

  private static ItemWrite padded(String id, long n) {
    return padded(id, n, PAD);
  }

  private static ItemWrite padded(String id, long n, int bytes) {
    var item =
        new ItemWriter()
            .beginItem()
            .name("id")
            .string(id)
            .name("n")
            .number(Long.toString(n))
            .name("pad")
            .string("x".repeat(bytes))
            .endItem()
            .take();
    return Commands.write(Commands.TABLE, id, put(item), null);
  }

  private static Operation put(@Nullable Bytes item) {
    return new Operation.Put(item == null ? Bytes.EMPTY : item);
  }

  private void assertAllAre(long rightId) {
    for (int i = 0; i < ITEMS; i++) {
      assertNotNull(find(isRight(i) ? rightId : 1, i), "k" + i);
    }
  }

  private OrderResult freeze(long jobId) {
    Supplier<@Nullable OrderResult> frozen =
        () ->
            client(leader(RIGHT)).freezePartition(jobId, RIGHT, 2, 1)
                    instanceof OrderResult.Done done
                ? done
                : null;
    return await(frozen);
  }

  private OrderResult proposed(LogCommand.Body body, long rangeEpoch) {
    var command = CommandCodec.encode(new LogCommand(Bytes.EMPTY, 0, rangeEpoch, body));
    return await(() ->
        client(leader(1)).proposeCommand(FencingToken.NONE, 1, command)
                instanceof OrderResult.Done done
            ? done
            : null);
  }

  /**
   * Increments a counter in the right partition, and follows it through the merge as a router
   * would.
   */
  private final class CounterWriter {
    private final String id;
    private volatile boolean stop;

    CounterWriter(String id) {
      this.id = id;
    }

    long run() {
      long acknowledged = 0;
      while (!stop || acknowledged == 0) {
        var requestId = requestId();
        await(() -> {
          var outcome = tryWrite(RIGHT, requestId, Commands.add(id, 1));
          return outcome != null ? outcome : tryWrite(1, requestId, Commands.add(id, 1));
        });
        acknowledged++;
      }
      return acknowledged;
    }
  }
}
