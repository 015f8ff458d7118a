package dev.stator.storage.snapshot;

import static dev.stator.storage.fixture.Commands.command;
import static dev.stator.storage.fixture.Commands.put;
import static dev.stator.storage.fixture.Commands.putRandom;
import static dev.stator.storage.fixture.Commands.row;
import static dev.stator.storage.fixture.Commands.setTable;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import dev.stator.proto.node.SnapshotProgress;
import dev.stator.proto.wire.SnapshotChunk;
import dev.stator.proto.wire.SnapshotChunk.SnapshotManifest;
import dev.stator.storage.fixture.Commands;
import dev.stator.storage.fixture.TestReplica;
import dev.stator.testing.Await;
import dev.stator.testing.Seeds;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Transfers that break, stall, carry corrupt data or are abandoned. */
@NullMarked
class InterruptedTransferTest {
  /** 12 MB in one SST file, which is more than a gRPC flow control window can grow to. */
  private static final int ROWS = 40;

  private static final int ROW_BYTES = 300_000;
  private static final long BREAK_AFTER_BYTES = 16L * TransferLimits.CHUNK_BYTES;

  private TransferFixture transfer;

  @SuppressWarnings("NullAway.Init")
  InterruptedTransferTest() {}

  /**
   * Leaves level 0 empty, so that one more flush starts no compaction. The store then has a small
   * SST file with the metadata, which is sent first, and the large one.
   */
  @BeforeEach
  void open(@TempDir Path root) throws IOException {
    transfer = new TransferFixture(root);
    var source = transfer.source;
    source.apply(setTable());
    var random = new Random(Seeds.get());
    for (int i = 0; i < ROWS; i++) {
      source.apply(command(putRandom("k" + i, ROW_BYTES, random)));
    }
    source.current().flush();
    source.awaitCompactions();
  }

  @AfterEach
  void close() {
    transfer.close();
  }

  @Test
  void resumesTheSameCheckpointInTheMiddleOfAFile() throws IOException {
    var first = breakInsideTheSstFile();
    transfer.source.apply(command(put("later", 1)));
    transfer.restartFetcher();
    assertEquals(ROWS, transfer.fetch().index());
    assertEquals(first, transfer.manifest());
    assertEquals(bytes(first) - metadataBytes(first) - BREAK_AFTER_BYTES, transfer.sentDataBytes());
    assertInstalled();
  }

  @Test
  void reusesSstFilesAfterTheSenderRestarts() throws IOException {
    var first = breakAfterTheSstFile();
    transfer.restartSender();
    transfer.fetch();
    assertNotEquals(first.getSnapshot(), transfer.manifest().getSnapshot());
    assertSstFileWasNotSentAgain(first);
    assertInstalled();
  }

  @Test
  void replacesACheckpointThatTheLogNoLongerReaches() throws IOException {
    var first = breakAfterTheSstFile();
    purgeLog();
    assertEquals(ROWS + 1, transfer.fetch().index());
    assertSstFileWasNotSentAgain(first);
    assertInstalled();
    Await.until("both checkpoints are removed", () -> checkpoints().isEmpty());
  }

  @Test
  void stopsSendingACheckpointOnceTheLogIsPurgedPastIt() throws IOException {
    transfer.wire =
        chunk -> {
          if (transfer.sentDataBytes() >= BREAK_AFTER_BYTES && transfer.firstLogIndex == 0) {
            purgeLog();
          }
          return chunk;
        };
    assertFetchFails("older than the Raft log");
    var first = transfer.manifest();
    assertEquals(ROWS + 1, transfer.fetch().index());
    assertSstFileWasNotSentAgain(first);
  }

  @Test
  void fetchesAFileAgainThatWasCorruptedInTransit() throws IOException {
    transfer.wire =
        chunk -> {
          if (!chunk.hasData() || transfer.sentDataBytes() > 0) {
            return chunk;
          }
          byte[] data = chunk.getData().toByteArray();
          data[data.length / 2] ^= 1;
          return chunk.toBuilder().setData(ByteString.copyFrom(data)).build();
        };
    assertFetchFails("does not match the sender's length and checksum");
    transfer.fetch();
    assertInstalled();
  }

  @Test
  void fetchesAPartialFileAgainThatACrashCorrupted() throws IOException {
    var first = breakInsideTheSstFile();
    var partial = transfer.target.folder().incoming().resolve(sstFile(first).getName());
    byte[] data = Files.readAllBytes(partial);
    data[data.length - 1] ^= 1;
    Files.write(partial, data);
    transfer.fetch();
    assertEquals(bytes(first) - metadataBytes(first), transfer.sentDataBytes());
    assertInstalled();
  }

  @Test
  void doesNotTrustAVerifiedFileOfAnotherStoreWithTheSameNameAndLength() throws IOException {
    var file = sstFile(breakAfterTheSstFile());
    var verified = largestIncomingFile();
    Files.delete(verified);
    Files.write(
        verified.resolveSibling(file.getName() + "~0123456789abcdef"),
        new byte[(int) file.getLength()]);
    var stray = Files.createFile(verified.resolveSibling("999999.sst"));
    transfer.fetch();
    assertFalse(Files.exists(transfer.target.folder().fetched().resolve(stray.getFileName())));
    assertInstalled();
  }

  @Test
  void rejectsAManifestThatIsInvalidOrDoesNotFitOnTheDisk() {
    addToManifest("../CURRENT", 1);
    assertFetchFails("invalid file name");
    addToManifest("999999.sst", 1L << 60);
    assertFetchFails("more bytes, but the disk of");
    addToManifest("999999.sst", 1);
    assertFetchFails("ended before 999999.sst");
  }

  @Test
  void reportsOnlyNewBytesAsProgress() throws IOException {
    var first = breakInsideTheSstFile();
    var before = progress();
    assertEquals(metadataBytes(first) + BREAK_AFTER_BYTES, before.receivedBytes());
    assertEquals(bytes(first), before.totalBytes());
    assertTrue(before.failure().contains("connection lost"), before.failure());
    Files.delete(largestIncomingFile());
    breakWhen(_ -> transfer.sentDataBytes() > 0);
    assertEquals(before, progress());
    transfer.fetch();
    assertEquals(SnapshotProgress.NONE, progress());
  }

  @Test
  void bothSidesRemoveAnAbandonedTransfer() throws IOException {
    breakInsideTheSstFile();
    var incoming = transfer.target.folder().incoming();
    transfer.fetcher.removeAbandoned(Map.of(TestReplica.ID, incoming), _ -> false);
    assertTrue(Files.exists(incoming));
    assertEquals(1, checkpoints().size());

    Await.until(
        "the sender forgets the transfer",
        () -> {
          advance(TransferLimits.PARTIAL_FILES_RETENTION);
          return checkpoints().isEmpty();
        });
    assertNull(transfer.sender.progress(TestReplica.ID, "n2"));
    transfer.fetcher.removeAbandoned(Map.of(TestReplica.ID, incoming), _ -> false);
    assertFalse(Files.exists(incoming));
  }

  /** Another leader may still have the entries, and the files would delay key rotations. */
  @Test
  void partialFilesAreRemovedSoonIfTheLeaderAsksForNoSnapshot() throws IOException {
    breakInsideTheSstFile();
    var folders = Map.of(TestReplica.ID, transfer.target.folder().incoming());
    for (boolean hearsLeader : List.of(true, false, false, true)) {
      transfer.fetcher.removeAbandoned(folders, _ -> hearsLeader);
      assertTrue(transfer.target.folder().hasCopies());
      advance(TransferLimits.UNREQUESTED_FILES_RETENTION);
    }
    transfer.fetcher.removeAbandoned(folders, _ -> true);
    assertFalse(transfer.target.folder().hasCopies());
    assertEquals(SnapshotProgress.NONE, progress());
  }

  @Test
  void partialFilesAreKeptWhileTheLeaderWaitsForDiskSpace() throws IOException {
    breakInsideTheSstFile();
    transfer.diskExhausted = true;
    var folders = Map.of(TestReplica.ID, transfer.target.folder().incoming());
    transfer.fetcher.removeAbandoned(folders, _ -> true);
    advance(TransferLimits.UNREQUESTED_FILES_RETENTION);
    transfer.fetcher.removeAbandoned(folders, _ -> true);
    assertTrue(transfer.target.folder().hasCopies());
  }

  @Test
  void stalledFetchersGetBoundedDataAndLoseTheirSlots() throws Exception {
    for (var nodeId : List.of("n3", "n4")) {
      transfer.stalledFetch(nodeId);
      Await.until("it has a slot", () -> transfer.sender.progress(TestReplica.ID, nodeId) != null);
    }
    transfer.stopFetcherClock();
    var waiting = fetchInBackground();
    Await.until("the third transfer is queued", () -> progress().queued());
    var stalled = Objects.requireNonNull(transfer.sender.progress(TestReplica.ID, "n3"));
    assertTrue(stalled.sentBytes() < stalled.bytes(), stalled.toString());

    // The third transfer waits at its manifest until the clock has stopped, or it could time out.
    var clockStopped = new CompletableFuture<Boolean>();
    transfer.wire =
        chunk -> {
          if (chunk.hasManifest() && transfer.sender.progress(TestReplica.ID, "n2") != null) {
            clockStopped.join();
          }
          return chunk;
        };
    Await.until(
        "the third transfer gets a slot",
        () -> {
          advance(TransferLimits.IDLE_TIMEOUT);
          return transfer.sender.progress(TestReplica.ID, "n2") != null;
        });
    clockStopped.complete(true);
    waiting.get();
    assertInstalled();
  }

  @Test
  void theFetcherGivesUpOnASilentSender() throws IOException {
    var released = new CompletableFuture<Boolean>();
    transfer.wire =
        chunk -> {
          released.join();
          return chunk;
        };
    var fetch = fetchInBackground();
    Await.until(
        "the fetch times out",
        () -> {
          advance(TransferLimits.IDLE_TIMEOUT);
          return fetch.isDone();
        });
    released.complete(true);
    var failure = assertThrows(ExecutionException.class, fetch::get);
    assertTrue(String.valueOf(failure.getMessage()).contains("sent nothing"), failure.toString());
    transfer.fetch();
    assertInstalled();
  }

  private Future<?> fetchInBackground() {
    var task = new FutureTask<>(transfer::fetch);
    Thread.startVirtualThread(task);
    return task;
  }

  private void advance(Duration time) {
    transfer.nanos.addAndGet(time.toNanos());
  }

  private SnapshotProgress progress() {
    return transfer.fetcher.progress(TestReplica.ID);
  }

  private void purgeLog() {
    transfer.source.apply(command(put("later", 1)));
    transfer.firstLogIndex = transfer.source.nextIndex();
  }

  private void addToManifest(String name, long length) {
    var file = SnapshotManifest.File.newBuilder().setName(name).setLength(length);
    transfer.wire =
        chunk ->
            chunk.hasManifest()
                ? chunk.toBuilder()
                    .setManifest(chunk.getManifest().toBuilder().addFiles(file))
                    .build()
                : chunk;
  }

  private SnapshotManifest breakInsideTheSstFile() {
    return breakWhen(_ -> transfer.sentDataBytes() >= BREAK_AFTER_BYTES);
  }

  private SnapshotManifest breakAfterTheSstFile() {
    return breakWhen(
        chunk -> chunk.hasFileOffset() && transfer.sentDataBytes() > BREAK_AFTER_BYTES);
  }

  private SnapshotManifest breakWhen(Predicate<SnapshotChunk> condition) {
    transfer.wire =
        chunk -> {
          if (condition.test(chunk)) {
            throw new IllegalStateException("connection lost");
          }
          return chunk;
        };
    assertFetchFails("connection lost");
    return transfer.manifest();
  }

  private void assertFetchFails(String message) {
    var failure = assertThrows(IOException.class, transfer::fetch);
    assertTrue(String.valueOf(failure.getMessage()).contains(message), failure.getMessage());
    transfer.wire = chunk -> chunk;
  }

  private void assertSstFileWasNotSentAgain(SnapshotManifest first) {
    long reused = metadataBytes(first) + sstFile(first).getLength();
    assertTrue(reused > (long) ROWS * ROW_BYTES, first.toString());
    assertEquals(bytes(transfer.manifest()) - reused, transfer.sentDataBytes());
  }

  private void assertInstalled() throws IOException {
    transfer.target.current().swap();
    for (int i = 0; i < ROWS; i++) {
      var key = row(Commands.TABLE, "k" + i);
      assertEquals(
          transfer.source.current().reader().read(key, false),
          transfer.target.current().reader().read(key, false));
    }
  }

  private Path largestIncomingFile() throws IOException {
    return list(transfer.target.folder().incoming()).stream()
        .max(Comparator.comparingLong(file -> file.toFile().length()))
        .orElseThrow();
  }

  private List<Path> checkpoints() throws IOException {
    return list(transfer.source.folder().outgoing());
  }

  private static List<Path> list(Path folder) throws IOException {
    try (var entries = Files.list(folder)) {
      return entries.toList();
    }
  }

  private static SnapshotManifest.File sstFile(SnapshotManifest manifest) {
    return manifest.getFilesList().stream()
        .filter(file -> file.getName().endsWith(".sst"))
        .max(Comparator.comparingLong(SnapshotManifest.File::getLength))
        .orElseThrow();
  }

  private static long metadataBytes(SnapshotManifest manifest) {
    return manifest.getFiles(0).getLength();
  }

  private static long bytes(SnapshotManifest manifest) {
    return manifest.getFilesList().stream().mapToLong(SnapshotManifest.File::getLength).sum();
  }
}
