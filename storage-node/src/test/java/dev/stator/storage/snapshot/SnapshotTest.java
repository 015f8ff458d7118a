package dev.stator.storage.snapshot;

import static dev.stator.storage.fixture.Commands.command;
import static dev.stator.storage.fixture.Commands.put;
import static dev.stator.storage.fixture.Commands.ranged;
import static dev.stator.storage.fixture.Commands.row;
import static dev.stator.storage.fixture.Commands.setTable;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.model.version.ClusterVersion;
import dev.stator.model.write.Outcome;
import dev.stator.proto.log.LogCommand;
import dev.stator.proto.wire.SnapshotChunk.SnapshotManifest;
import dev.stator.replication.LogPosition;
import dev.stator.replication.Peer;
import dev.stator.storage.fixture.Commands;
import dev.stator.storage.fixture.TestReplica;
import dev.stator.storage.read.RowResult;
import dev.stator.storage.replica.ReplicaFaults;
import dev.stator.storage.split.SplitFeature;
import dev.stator.testing.Await;
import dev.stator.testing.FileDamage;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A real store sent over real gRPC and put into use. See also {@link InterruptedTransferTest}. */
@NullMarked
class SnapshotTest {
  private static final int ROWS = 300;

  @TempDir Path root;
  private TransferFixture transfer;
  private TestReplica source;
  private TestReplica target;
  private Peer peer;

  @SuppressWarnings("NullAway.Init")
  SnapshotTest() {}

  @BeforeEach
  void open() throws Exception {
    transfer = new TransferFixture(root);
    source = transfer.source;
    target = transfer.target;
    peer = transfer.peer;
    source.apply(setTable());
    for (int i = 0; i < ROWS; i++) {
      source.apply(command(put("k" + i, i)));
    }
  }

  @AfterEach
  void close() {
    transfer.close();
  }

  @Test
  void aFetchedStoreHoldsWhatItSays() throws Exception {
    assertEquals(new LogPosition(1, ROWS), target.current().fetch(peer));
    assertEquals(-1, target.current().applied().index(), "the own state serves until the swap");
    assertEquals(new LogPosition(1, ROWS), target.current().swap());
    assertRows();
    assertEquals(source.current().applied(), target.current().applied());
  }

  /** I3: two replicas that installed such a snapshot may be needed to bootstrap the child. */
  @Test
  void aCopyOfAPartitionThatIsBeingSplitBringsTheBase() throws Exception {
    source.configure("n1", "n2");
    var at = row(Commands.TABLE, "k7");
    var counting = SplitFeature.statsScanner(source.current()).expect(1);
    source.apply(ranged(new LogCommand.PrepareSplit(1, at), 1));
    long tally = source.current().applied().index();
    var split =
        new LogCommand.Split(
            1,
            at,
            9,
            List.of("n1", "n2"),
            1,
            tally,
            counting.get(Await.TIMEOUT.toSeconds(), SECONDS).tables());
    assertEquals(new Outcome.Done(), source.applyOne(ranged(split, 1)));
    target.current().fetch(peer);
    target.current().swap();
    var child = source.current().reader().children().getFirst();
    assertEquals(List.of(child), target.current().reader().children());
    try (var one = TestReplica.found(root.resolve("one"), transfer.resources, source, child);
        var two = TestReplica.found(root.resolve("two"), transfer.resources, target, child)) {
      assertEquals(one.current().applied(), two.current().applied());
      assertEquals(one.current().reader().read(at, true), two.current().reader().read(at, true));
    }
    source.apply(command(new LogCommand.SplitDone(9)));
    source.folder().deleteBase(9);
    target.current().fetch(peer);
    target.current().swap();
    assertTrue(!target.current().reader().children().getFirst().open());
  }

  /** By then, the log may start after the fetched store's position. */
  @Test
  void aFetchedStoreThatACrashKeptFromUseIsPutInPlace() throws Exception {
    target.current().fetch(peer);
    target.crash();
    assertEquals(source.current().applied(), target.current().applied());
    assertRows();
  }

  @Test
  void aDiscardedStoreLeavesNoFiles() throws Exception {
    var before = target.current().applied();
    target.current().fetch(peer);
    assertTrue(target.folder().hasCopies());
    target.current().discardFetched();
    assertFalse(target.folder().hasCopies());
    target.crash();
    assertEquals(before, target.current().applied());
  }

  @Test
  void aFetchedStoreThatWasPutInPlaceHalfWayIsNotLost() throws Exception {
    target.current().fetch(peer);
    var obstacle = Files.createDirectory(target.folder().root().resolve("CURRENT.new"));
    assertThrows(IOException.class, () -> target.current().swap());
    Files.delete(obstacle);
    assertEquals(new LogPosition(1, ROWS), target.current().open());
    assertRows();
  }

  @Test
  void aDamagedSstFileIsNotSentAndStopsItsReplica() throws Exception {
    damageNextCheckpoint("*.sst", FileDamage.FLIP_BIT);
    assertThrows(IOException.class, transfer::fetch);
    assertEquals(0, transfer.sentDataBytes());
    assertEquals(1, source.faults.size());
  }

  @ParameterizedTest
  @EnumSource
  void aDamagedOutgoingCheckpointIsReplaced(FileDamage damage) throws Exception {
    damageNextCheckpoint("MANIFEST-*", damage);
    assertThrows(IOException.class, transfer::fetch);
    target.crash();
    transfer.fetch();
    target.current().swap();
    assertRows();
  }

  @Test
  void theSenderKnowsHowMuchIsCopied() throws Exception {
    var seen = new CopyOnWriteArrayList<SnapshotSender.Progress>();
    transfer.wire =
        chunk -> {
          seen.add(Objects.requireNonNull(transfer.sender.progress(TestReplica.ID, "n2")));
          return chunk;
        };
    transfer.fetch();
    long before = 0;
    for (int i = 0; i < seen.size(); i++) {
      assertEquals(new SnapshotSender.Progress(before, transfer.sentDataBytes()), seen.get(i));
      before += transfer.sent.get(i).getData().size();
    }
  }

  @Test
  void aSnapshotOfANewerVersionIsRefusedBeforeAnyFileIsStored() throws Exception {
    var before = target.current().applied();
    List<UnaryOperator<SnapshotManifest.Builder>> newer =
        List.of(
            manifest -> manifest.setSemanticsVersion(ClusterVersion.LATEST + 1),
            manifest -> manifest.setFormat(SnapshotSender.FORMAT.newest() + 1));
    for (var change : newer) {
      transfer.wire =
          chunk ->
              chunk.hasManifest()
                  ? chunk.toBuilder()
                      .setManifest(change.apply(chunk.getManifest().toBuilder()))
                      .build()
                  : chunk;
      var failure = assertThrows(IOException.class, transfer::fetch);
      assertTrue(ReplicaFaults.causeOf(failure).needsNewerRelease(), failure::toString);
      try (var files = Files.list(target.folder().incoming())) {
        assertEquals(List.of(), files.toList());
      }
      assertEquals(before, target.current().applied());
    }
  }

  @Test
  void theManifestHasThePartitionsVersion() throws Exception {
    source.apply(command(new LogCommand.RaiseSemanticsVersion(2)));
    transfer.fetch();
    assertEquals(2, transfer.manifest().getSemanticsVersion());
  }

  private void damageNextCheckpoint(String glob, FileDamage damage) {
    transfer.wire =
        chunk -> {
          var checkpoint = source.folder().outgoing().resolve(chunk.getManifest().getSnapshot());
          transfer.wire = later -> later;
          try (var files = Files.newDirectoryStream(checkpoint, glob)) {
            for (Path file : files) {
              damage.applyAt(file, 10);
            }
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          }
          return chunk;
        };
  }

  private void assertRows() {
    for (int i = 0; i < ROWS; i++) {
      var key = row(Commands.TABLE, "k" + i);
      assertEquals(
          source.current().reader().read(key, false), target.current().reader().read(key, false));
      assertTrue(
          target.current().reader().read(key, false) instanceof RowResult.Found(var found)
              && found != null);
    }
  }
}
