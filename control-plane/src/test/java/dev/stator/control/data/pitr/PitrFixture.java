package dev.stator.control.data.pitr;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.stator.archive.cut.SnapshotReader;
import dev.stator.archive.file.ChangeFileReader;
import dev.stator.archive.file.RowFileReader;
import dev.stator.archive.tablebackup.FileVerifier;
import dev.stator.archive.tablebackup.VerifyFiles;
import dev.stator.control.data.datajob.MapChanges;
import dev.stator.model.Bytes;
import dev.stator.model.cluster.TableRecord;
import dev.stator.model.datajob.DataJob;
import dev.stator.model.datajob.SnapshotSource;
import dev.stator.model.pitr.PitrArchive;
import dev.stator.model.pitr.PitrSettings;
import dev.stator.model.pitr.Window;
import dev.stator.model.settings.BackupSettings;
import dev.stator.proto.pitr.PitrProperties;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** A fake cluster with the real loop, collector, lookups and resolver of one leader. */
final class PitrFixture {
  final FakeCluster cluster;
  final MemoryStore store;
  private final Path scratch;
  Leader leader;

  /** What one term of a control plane leader holds in memory. */
  record Leader(
      TableDeletions deletions, ArchiveLoop loop, ArchiveCollector collector, FailureLog failures) {
    static Leader of(FakeCluster cluster) {
      var records = new ArchiveRecords(cluster);
      var failures = new FailureLog();
      var loop = new ArchiveLoop(cluster, records, failures);
      return new Leader(
          new TableDeletions(cluster, failures),
          loop,
          new ArchiveCollector(cluster, records, loop, failures),
          failures);
    }

    void step() throws InterruptedException {
      try {
        deletions.step();
        loop.step();
        collector.step();
      } catch (IOException e) {
        failures.add("The step failed", e);
      }
    }
  }

  PitrFixture(String clusterId, MemoryStore store, Path scratch) {
    this.cluster = new FakeCluster(clusterId, store);
    this.store = store;
    this.scratch = scratch;
    this.leader = Leader.of(cluster);
  }

  void mergeEvery(int rounds) {
    var change = BackupSettings.MERGE_ROUNDS.set(Integer.toString(rounds));
    cluster.set(change.key(), change.value());
  }

  void failOver() {
    leader = Leader.of(cluster);
  }

  /** Creates a table with one item, and runs until it is restorable. */
  TableRecord archivedTable(String name, int recoveryDays) throws InterruptedException {
    var table = cluster.createTable(name);
    cluster.write(table, "in the base", name);
    enable(table, recoveryDays);
    leader.step();
    advance(Duration.ofSeconds(1));
    return table;
  }

  void enable(TableRecord table, int recoveryDays) {
    cluster.set(
        PitrSettings.key(table),
        new PitrSettings(table.tableUuid() + "-" + cluster.nowMillis, recoveryDays).encode());
  }

  void advance(Duration time) throws InterruptedException {
    cluster.nowMillis += time.toMillis();
    leader.step();
  }

  void rounds(int count) throws InterruptedException {
    for (int i = 0; i < count; i++) {
      advance(Duration.ofMillis(ArchiveLoop.ROUND_INTERVAL_MILLIS));
    }
  }

  /**
   * Writes a new value, and runs one round after the given time. Returns the first instant that has
   * the value.
   */
  long writeAndAdvance(TableRecord table, Duration time) throws InterruptedException {
    long after = cluster.nowMillis + 1;
    cluster.write(table, "the counter", "at " + after);
    advance(time);
    return after;
  }

  long writeAndRound(TableRecord table) throws InterruptedException {
    return writeAndAdvance(table, Duration.ofMillis(ArchiveLoop.ROUND_INTERVAL_MILLIS));
  }

  List<PitrArchive> archives(TableRecord table) {
    return PitrProperties.all(cluster.image()).stream()
        .filter(archive -> archive.table().tableUuid().equals(table.tableUuid()))
        .toList();
  }

  /** Returns the windows that a router would accept. */
  List<Window> windows(TableRecord table) {
    long watermark = PitrProperties.watermarkMillis(cluster.image());
    return archives(table).stream()
        .flatMap(archive -> archive.restorable(watermark, cluster.nowMillis).stream())
        .toList();
  }

  long latest(TableRecord table) {
    return windows(table).getLast().toMillis();
  }

  /** Records a running job that reads the table, and returns its property's key. */
  String startJob(DataJob.Kind kind, TableRecord table, long millis) {
    var source = new SnapshotSource.PointInTime(table.tableUuid(), millis);
    var job =
        DataJob.start(
            kind,
            table.account(),
            table.region(),
            "target",
            cluster.nowMillis,
            source.attributes());
    cluster.set(job.property(), job.encode());
    return job.property();
  }

  /** Verifies a table's archive, with real readers in place of the storage nodes. */
  void verify(TableRecord table) throws IOException, InterruptedException {
    new ArchiveVerifier(cluster)
        .verify(
            archives(table).getFirst(),
            new FileVerifier(FileVerifier.Selection.ALL, (_, task) -> read(task), 1),
            /* complete= */ true);
  }

  void read(VerifyFiles task) throws IOException {
    var key = cluster.keys.open(task.key());
    for (var file : task.rowFiles()) {
      try (var rows = new RowFileReader(store, file, key)) {
        while (rows.next() != null) {}
      }
    }
    for (var file : task.changeFiles()) {
      try (var changes = new ChangeFileReader(store, file, key)) {
        while (changes.next() != null) {}
      }
    }
  }

  PitrResolver resolver() {
    return new PitrResolver(
        new MapChanges(cluster::image), store, cluster.keys, cluster::time, "work/", null);
  }

  Map<Bytes, Bytes> restore(TableRecord table, long millis)
      throws IOException, InterruptedException {
    var items = new TreeMap<Bytes, Bytes>();
    var snapshot = resolver().resolve(table.tableUuid(), millis);
    for (var part : snapshot.parts(store, cluster.keys, "work/")) {
      try (var reader = SnapshotReader.open(part, store, cluster.keys, scratch)) {
        for (var row = reader.next(); row != null; row = reader.next()) {
          items.put(Bytes.wrap(row.key().toArray()), Bytes.wrap(row.item().toArray()));
        }
      }
    }
    store.deleteAll("work/");
    return items;
  }

  void assertRestores(TableRecord table, long millis) throws IOException, InterruptedException {
    assertEquals(
        cluster.itemsBefore(table, millis),
        restore(table, millis),
        "at " + millis + " of " + windows(table));
  }
}
