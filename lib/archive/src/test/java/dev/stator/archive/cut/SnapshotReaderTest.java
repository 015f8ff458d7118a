package dev.stator.archive.cut;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.archive.cut.ChangedItemReader.ChangedItem;
import dev.stator.archive.file.CorruptObjectException;
import dev.stator.archive.file.FileKey;
import dev.stator.archive.file.FileRef;
import dev.stator.archive.json.ArchiveJson;
import dev.stator.archive.store.MissingObjectException;
import dev.stator.archive.store.ObjectStore;
import dev.stator.model.Bytes;
import dev.stator.model.key.KeyRange;
import dev.stator.runtime.security.AesGcm;
import dev.stator.testing.Seeds;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SnapshotReaderTest {
  private static final int ROUNDS = 150;

  @TempDir Path scratch;
  private final Random random = new Random(Seeds.get());
  private final ObjectStore store = new MemoryStore();
  private final FileKey key = FileKey.of(AesGcm.newKey());

  @Test
  void rowsAtACutMatchTheModelWithChunksOnBothSidesOfIt() throws IOException {
    for (int round = 0; round < ROUNDS; round++) {
      var history = new History(random, 1 + random.nextInt(40), 1 + random.nextInt(200));
      long registered = random.nextLong(history.clock());
      long cut = random.nextLong(registered, history.clock() + 1);
      long latestAsOf = random.nextBoolean() ? cut : history.clock();
      var snapshot = history.archive(store, key, registered, latestAsOf, cut);

      assertEquals(
          List.copyOf(history.stateAt(cut).entrySet()),
          rows(snapshot, round % 50 == 0 ? 1_500 : ChangeSorter.BUFFER_BYTES),
          "round " + round);
    }
  }

  @Test
  void theRowsOfARangeMatchTheModel() throws IOException {
    for (int round = 0; round < ROUNDS; round++) {
      int keys = 2 + random.nextInt(40);
      var history = new History(random, keys, 1 + random.nextInt(200));
      long registered = random.nextLong(history.clock());
      long cut = random.nextLong(registered, history.clock() + 1);
      var snapshot = history.archive(store, key, registered, history.clock(), cut);
      int first = random.nextInt(keys);
      var range = new KeyRange(History.key(first), History.key(random.nextInt(first, keys) + 1));

      assertEquals(
          history.stateAt(cut).entrySet().stream()
              .filter(row -> range.contains(row.getKey()))
              .toList(),
          rows(parts(snapshot, range), ChangeSorter.BUFFER_BYTES),
          "round " + round);
    }
  }

  @Test
  void changedItemsMatchTheModel() throws IOException {
    for (int round = 0; round < ROUNDS; round++) {
      var history = new History(random, 1 + random.nextInt(40), 1 + random.nextInt(200));
      long registered = random.nextLong(history.clock());
      long from = random.nextLong(registered, history.clock() + 1);
      long to = random.nextLong(from, history.clock() + 1);
      var found = new ArrayList<ChangedItem>();
      for (var part : parts(history.archive(store, key, registered, from, to))) {
        try (var reader =
            ChangedItemReader.open(
                part,
                from,
                store,
                key,
                scratch,
                round % 50 == 0 ? 1_500 : ChangeSorter.BUFFER_BYTES)) {
          for (var item = reader.next(); item != null; item = reader.next()) {
            found.add(item);
          }
        }
      }
      assertEquals(history.changedItems(from, to), found, "round " + round);
    }
  }

  @Test
  void aSortOfSeveralLevelsKeepsFewEncryptedRunsAndDeletesThem() throws IOException {
    var history = new History(random, 400, 1_000);
    long cut = history.clock() / 2;
    var snapshot = history.archive(store, key, 0, history.clock(), cut);
    var part = snapshot.parts(KeyRange.ALL, store, key, "work/", Long.MAX_VALUE).getFirst();
    var found = new TreeMap<Bytes, Bytes>();
    try (var reader = SnapshotReader.open(part, store, key, scratch, 1_500);
        var paths = Files.walk(scratch)) {
      var runs = paths.filter(Files::isRegularFile).toList();
      assertTrue(!runs.isEmpty() && runs.size() <= 8, runs::toString);
      for (var run : runs) {
        assertFalse(Files.readString(run, StandardCharsets.ISO_8859_1).contains("secret"));
      }
      for (var row = reader.next(); row != null; row = reader.next()) {
        found.put(row.key(), row.item());
      }
    }
    assertEquals(history.stateAt(cut), found);
    assertEquals(0, scratch.toFile().list().length);
  }

  @Test
  void everyMissingOrDamagedFileFailsByName() throws IOException {
    var history = new History(random, 40, 100);
    var snapshot = history.archive(store, key, 10, 50, 80);
    var files =
        Stream.concat(
            snapshot.changes().stream(), snapshot.base().chunks().stream().map(Base.Chunk::file));
    for (var name : files.map(FileRef::name).toList()) {
      byte[] intact = store.read(name, 1 << 20);
      store.delete(name);
      assertFails(MissingObjectException.class, snapshot, name);
      byte[] damaged = intact.clone();
      damaged[damaged.length - 1] ^= 1;
      store.put(name, damaged);
      assertFails(CorruptObjectException.class, snapshot, name);
      store.put(name, intact);
    }
  }

  @Test
  void anInterruptStopsTheSortAndLeavesNoFiles() throws IOException {
    var history = new History(random, 400, 1_000);
    var part =
        history
            .archive(store, key, 0, 0, history.clock())
            .parts(KeyRange.ALL, store, key, "work/", Long.MAX_VALUE)
            .getFirst();
    Thread.currentThread().interrupt();
    try {
      assertThrows(
          InterruptedIOException.class,
          () -> SnapshotReader.open(part, store, key, scratch, 1_500));
    } finally {
      assertTrue(Thread.interrupted());
    }
    assertEquals(0, scratch.toFile().list().length);
  }

  private void assertFails(Class<? extends IOException> type, Snapshot snapshot, String name) {
    var failure = assertThrows(type, () -> rows(snapshot, ChangeSorter.BUFFER_BYTES));
    assertTrue(failure.getMessage().contains(name), failure::getMessage);
  }

  private List<SnapshotPart> parts(Snapshot snapshot) throws IOException {
    return parts(snapshot, KeyRange.ALL);
  }

  private List<SnapshotPart> parts(Snapshot snapshot, KeyRange range) throws IOException {
    long partCost = PartPlanner.OPEN_COST << random.nextInt(6);
    // Pages of two entries, or no pages.
    var builder =
        new BaseBuilder(store, key, "base/", random.nextBoolean() ? 1_100 : Long.MAX_VALUE);
    for (var chunk : snapshot.base().chunks()) {
      builder.add(chunk, 0);
      builder.writePages();
    }
    var changes =
        new ChangeListBuilder(store, key, "work/", random.nextBoolean() ? 1_100 : Long.MAX_VALUE);
    changes.addAll(snapshot.changes());
    return changes
        .finish(snapshot.table(), snapshot.key(), builder.base(), snapshot.cut())
        .parts(range, store, key, "work/", partCost)
        .stream()
        .map(part -> ArchiveJson.read(ArchiveJson.write(part), SnapshotPart.class))
        .toList();
  }

  private List<Map.Entry<Bytes, Bytes>> rows(Snapshot snapshot, long bufferBytes)
      throws IOException {
    return rows(parts(snapshot), bufferBytes);
  }

  private List<Map.Entry<Bytes, Bytes>> rows(List<SnapshotPart> parts, long bufferBytes)
      throws IOException {
    var rows = new ArrayList<Map.Entry<Bytes, Bytes>>();
    for (var part : parts) {
      try (var reader = SnapshotReader.open(part, store, key, scratch, bufferBytes)) {
        for (var row = reader.next(); row != null; row = reader.next()) {
          rows.add(Map.entry(row.key(), row.item()));
        }
      }
    }
    return rows;
  }
}
