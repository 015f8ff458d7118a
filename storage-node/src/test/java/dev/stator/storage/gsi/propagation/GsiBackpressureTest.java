package dev.stator.storage.gsi.propagation;

import static dev.stator.storage.fixture.Commands.command;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.model.Bytes;
import dev.stator.model.error.OverloadCause;
import dev.stator.model.write.Outcome;
import dev.stator.proto.item.StorageCall;
import dev.stator.proto.item.StorageReply;
import dev.stator.proto.log.LogCommand;
import dev.stator.runtime.memory.MemoryAccount;
import dev.stator.storage.Features;
import dev.stator.storage.fixture.Commands;
import dev.stator.storage.fixture.GlobalSongs;
import dev.stator.storage.fixture.TestLog;
import dev.stator.storage.fixture.TestReplica;
import dev.stator.storage.gsi.GsiFeature;
import dev.stator.storage.serving.CallResources;
import dev.stator.storage.serving.LagBackpressure;
import dev.stator.storage.serving.Partition;
import dev.stator.storage.store.StoreResources;
import dev.stator.testing.Await;
import dev.stator.testing.Seeds;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests which writes a partition delays while it cannot propagate their global index changes. */
@NullMarked
class GsiBackpressureTest {
  private static final int PLAIN_TABLE_ID = 0x01000000;

  @TempDir Path root;
  private final StoreResources resources = StoreResources.open(32 << 20, 16 << 20);
  private final GlobalSongs songs = new GlobalSongs(new Random(Seeds.get()));
  private TestReplica replica;
  private Partition partition;

  @SuppressWarnings("NullAway.Init")
  GsiBackpressureTest() {}

  @BeforeEach
  void open() throws Exception {
    replica = TestReplica.make(root, resources);
    replica.apply(command(new LogCommand.SetTable(GlobalSongs.table(1))));
    replica.apply(command(new LogCommand.SetTable(Commands.table(PLAIN_TABLE_ID, 1))));
    partition =
        Features.STANDARD.partition(
            TestReplica.ID,
            new TestLog(replica),
            replica.current(),
            CallResources.on(Runnable::run, new MemoryAccount(64 << 20)),
            _ -> null);
  }

  @AfterEach
  void close() {
    replica.close();
    resources.close();
  }

  private CompletableFuture<StorageReply> call(ByteBuffer command) {
    return partition.call(new StorageCall.Write(TestReplica.ID, Bytes.wrap(bytes(command))));
  }

  private static byte[] bytes(ByteBuffer command) {
    byte[] bytes = new byte[command.remaining()];
    command.duplicate().get(bytes);
    return bytes;
  }

  private CompletableFuture<StorageReply> writeOfIndexedTable() {
    return call(songs.someWrite(GlobalSongs.table(1)));
  }

  private CompletableFuture<StorageReply> writeOfPlainTable() {
    var table = Commands.table(PLAIN_TABLE_ID, 1);
    return call(command(Commands.write(table, "a", Commands.put("a", 1).operation(), null)));
  }

  private void lag(long millis) {
    GsiFeature.progress(replica.current()).pendingFor(GlobalSongs.TABLE_ID, millis);
  }

  private static void assertTaken(CompletableFuture<StorageReply> reply) throws Exception {
    assertInstanceOf(
        StorageReply.Written.class, reply.get(Await.TIMEOUT.toSeconds(), TimeUnit.SECONDS));
  }

  @Test
  void farBehindOnlyTablesWithGlobalIndexesAreRefused() throws Exception {
    lag(LagBackpressure.LAG_MAX_MILLIS + 2_000);
    assertEquals(
        new StorageReply.Overloaded("", OverloadCause.INDEX_LAG),
        writeOfIndexedTable().get(Await.TIMEOUT.toSeconds(), TimeUnit.SECONDS));
    assertTaken(writeOfPlainTable());
  }

  @Test
  void whatIsShippedHereIsTakenHoweverFarBehind() throws Exception {
    for (int i = 0; i < 20; i++) {
      replica.apply(songs.someWrite(GlobalSongs.table(1)));
    }
    lag(LagBackpressure.LAG_MAX_MILLIS + 2_000);
    var sender = new GlobalSongs.Sender(replica, TestReplica.EVERYTHING, 1);
    sender.targetEpoch = TestReplica.EVERYTHING.rangeEpoch();
    var rows = sender.next(10);
    assertTrue(rows != null, "something was changed");
    assertTaken(partition.proposeDerived(Bytes.wrap(bytes(rows))));
  }

  @Test
  void aLittleBehindWritesWaitAndAreTaken() throws Exception {
    lag(LagBackpressure.LAG_THRESHOLD_MILLIS + 500);
    var slowed = writeOfIndexedTable();
    assertTrue(writeOfPlainTable().isDone(), "tables without indexes do not wait");
    assertTaken(slowed);
  }

  @Test
  void aHeldWriteStartsAfterTheDelayForItsLag() {
    var timers = new HashMap<Long, Runnable>();
    var backpressure = new LagBackpressure("", millis -> task -> timers.put(millis, task));
    var written = new StorageReply.Written(new Outcome.Done());
    var reply =
        backpressure.admit(
            5_000, false, Bytes.EMPTY, () -> CompletableFuture.completedFuture(written));
    assertFalse(reply.isDone());
    timers.get(LagBackpressure.waitMillis(5_000)).run();
    assertEquals(written, reply.getNow(null));
  }

  @Test
  void twoLaggingKindsOfIndexDelayAWriteByTheLongerWait() {
    var timers = new HashMap<Long, Runnable>();
    var backpressure = new LagBackpressure("", millis -> task -> timers.put(millis, task));
    var written = new StorageReply.Written(new Outcome.Done());
    var reply =
        backpressure.admit(
            7_000,
            false,
            Bytes.EMPTY,
            () ->
                backpressure.admit(
                    9_000, false, Bytes.EMPTY, () -> CompletableFuture.completedFuture(written)));
    long first = LagBackpressure.waitMillis(7_000);
    timers.get(first).run();
    timers.get(LagBackpressure.waitMillis(9_000) - first).run();
    assertEquals(written, reply.getNow(null));
  }

  @Test
  void nobodyWaitsForAnUsualLag() {
    assertFalse(LagBackpressure.delaysWrites(LagBackpressure.LAG_THRESHOLD_MILLIS));
    assertTrue(LagBackpressure.delaysWrites(LagBackpressure.LAG_THRESHOLD_MILLIS + 1));
    assertTrue(writeOfIndexedTable().isDone());
  }

  @Test
  void theFurtherBehindTheLongerTheWait() {
    assertEquals(0, LagBackpressure.waitMillis(LagBackpressure.LAG_THRESHOLD_MILLIS));
    long before = 0;
    for (long lag = 2_000; lag <= LagBackpressure.LAG_MAX_MILLIS; lag += 1_000) {
      assertFalse(LagBackpressure.waitMillis(lag) <= before);
      before = LagBackpressure.waitMillis(lag);
    }
    assertEquals(1_000, before);
  }
}
