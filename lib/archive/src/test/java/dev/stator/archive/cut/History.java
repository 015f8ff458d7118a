package dev.stator.archive.cut;

import dev.stator.archive.cut.ChangedItemReader.ChangedItem;
import dev.stator.archive.file.ArchiveKey;
import dev.stator.archive.file.Change;
import dev.stator.archive.file.ChangeFileWriter;
import dev.stator.archive.file.FileKey;
import dev.stator.archive.file.FileRef;
import dev.stator.archive.file.RowFileWriter;
import dev.stator.archive.store.ObjectStore;
import dev.stator.model.Bytes;
import dev.stator.model.cluster.TableDescriptor;
import dev.stator.model.key.KeyRange;
import dev.stator.model.table.KeyAttribute;
import dev.stator.model.table.KeyType;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Random;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** A random history of writes to a table, which it archives as chunks and change files. */
final class History {
  static final TableDescriptor TABLE =
      new TableDescriptor(
          "orders",
          "000000000000",
          "us-east-1",
          "uuid",
          0,
          new KeyAttribute("id", KeyType.S),
          null,
          "{}");

  private final Random random;
  private final int keys;
  private final List<Change> changes = new ArrayList<>();
  private final Map<Bytes, Bytes> current = new HashMap<>();
  private long clock;

  History(Random random, int keys, int writes) {
    this.random = random;
    this.keys = keys;
    while (changes.size() < writes) {
      if (random.nextInt(5) == 0) {
        transaction();
      } else {
        write(randomKey(), ++clock);
      }
    }
  }

  static Bytes key(int number) {
    return Bytes.wrap(ByteBuffer.allocate(Integer.BYTES).putInt(number).array());
  }

  static Snapshot snapshot(List<Base.Chunk> chunks, List<FileRef> changes, long cut) {
    return snapshot(new Base(chunks), changes, cut);
  }

  static Snapshot snapshot(Base base, List<FileRef> changes, long cut) {
    return new Snapshot(TABLE, ArchiveKey.NONE, base, changes, cut);
  }

  long clock() {
    return clock;
  }

  private Bytes randomKey() {
    return key(random.nextInt(keys));
  }

  /** Its items share a commit version. Other writes come between their own versions. */
  private void transaction() {
    var locked = new TreeSet<>(List.of(randomKey(), randomKey(), randomKey()));
    long commitVersion = ++clock;
    for (var key : locked) {
      var other = randomKey();
      if (!locked.contains(other)) {
        write(other, ++clock);
      }
      clock++;
      write(key, commitVersion);
    }
  }

  private void write(Bytes key, long commitVersion) {
    // Few values, so that items are often changed back.
    var after = random.nextInt(3) == 0 ? null : Bytes.utf8("secret-" + random.nextInt(4));
    var before = after == null ? current.remove(key) : current.put(key, after);
    changes.add(new Change(key, clock, commitVersion, before, after));
  }

  /** The model: replays the changes that pass a test. */
  NavigableMap<Bytes, Bytes> state(Predicate<Change> applied) {
    var state = new TreeMap<Bytes, Bytes>();
    changes.stream()
        .filter(applied)
        .forEach(change -> state.compute(change.key(), (_, _) -> change.after()));
    return state;
  }

  NavigableMap<Bytes, Bytes> stateAt(long cut) {
    return state(change -> change.commitVersion() <= cut);
  }

  List<ChangedItem> changedItems(long fromCut, long toCut) {
    var lastWrites = new TreeMap<Bytes, Long>();
    changes.stream()
        .filter(change -> change.commitVersion() > fromCut && change.commitVersion() <= toCut)
        .forEach(change -> lastWrites.put(change.key(), change.commitVersion()));
    var from = stateAt(fromCut);
    var to = stateAt(toCut);
    return lastWrites.entrySet().stream()
        .map(each ->
            new ChangedItem(
                each.getKey(), each.getValue(), from.get(each.getKey()), to.get(each.getKey())))
        .filter(item -> item.oldImage() != null || item.newImage() != null)
        .toList();
  }

  /**
   * Archives the history, with a consumer that was registered at one version and chunks that were
   * read at random versions from then up to another.
   */
  Snapshot archive(ObjectStore store, FileKey key, long registered, long latestAsOf, long cut)
      throws IOException {
    var chunks = new ArrayList<Base.Chunk>();
    for (var range : randomRanges(6)) {
      long asOf = random.nextLong(registered, latestAsOf + 1);
      try (var writer = new RowFileWriter(store, "base/", key)) {
        for (var row :
            state(change -> change.version() <= asOf && range.contains(change.key())).entrySet()) {
          writer.add(row.getKey(), asOf, row.getValue());
        }
        chunks.add(new Base.Chunk(range, asOf, writer.finish()));
      }
    }
    var files = new ArrayList<FileRef>();
    for (long start = registered; start < clock; ) {
      long repeatedFrom = Math.max(registered, start - random.nextInt(20));
      long end = start + 1 + random.nextLong(clock / 4 + 1);
      for (var shard : randomRanges(5)) {
        files.add(
            writeChanges(
                store,
                key,
                latestAsOf > cut,
                change ->
                    change.version() > repeatedFrom
                        && change.version() <= end
                        && shard.contains(change.key())));
      }
      start = end;
    }
    Collections.shuffle(chunks, random);
    Collections.shuffle(files, random);
    return snapshot(chunks, files, cut);
  }

  private FileRef writeChanges(
      ObjectStore store, FileKey key, boolean beforeImages, Predicate<Change> included)
      throws IOException {
    try (var writer = new ChangeFileWriter(store, "changes/", key)) {
      for (var change :
          changes.stream().filter(included).sorted(Comparator.comparing(Change::key)).toList()) {
        writer.add(
            new Change(
                change.key(),
                change.version(),
                change.commitVersion(),
                beforeImages ? change.before() : null,
                change.after()));
      }
      return writer.finish();
    }
  }

  private List<KeyRange> randomRanges(int countMax) {
    var bounds =
        new TreeSet<>(Stream.generate(this::randomKey).limit(random.nextInt(countMax)).toList());
    var ranges = new ArrayList<KeyRange>();
    var start = Bytes.EMPTY;
    for (var bound : bounds) {
      ranges.add(new KeyRange(start, bound));
      start = bound;
    }
    ranges.add(new KeyRange(start, null));
    return ranges;
  }
}
