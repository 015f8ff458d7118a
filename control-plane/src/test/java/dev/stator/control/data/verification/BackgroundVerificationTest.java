package dev.stator.control.data.verification;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.stator.archive.cut.Base;
import dev.stator.archive.cut.BaseBuilder;
import dev.stator.archive.file.ArchiveKey;
import dev.stator.archive.file.ArchiveKeys;
import dev.stator.archive.file.FileKey;
import dev.stator.archive.file.FileRef;
import dev.stator.archive.store.DirectoryStore;
import dev.stator.archive.tablebackup.FileBatches;
import dev.stator.archive.tablebackup.FileVerifier;
import dev.stator.archive.tablebackup.VerifyFiles;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.ClusterProperties;
import dev.stator.model.cluster.TableDescriptor;
import dev.stator.model.key.KeyRange;
import dev.stator.model.key.RelativeKeys;
import dev.stator.model.pitr.Damage;
import dev.stator.model.pitr.Integrity;
import dev.stator.model.pitr.PitrArchive;
import dev.stator.model.pitr.Window;
import dev.stator.model.settings.BackupSettings;
import dev.stator.model.table.KeyAttribute;
import dev.stator.model.table.KeyType;
import dev.stator.model.tablebackup.BackupArn;
import dev.stator.model.tablebackup.BackupRecord;
import dev.stator.proto.pitr.PitrProperties;
import dev.stator.proto.tablebackup.BackupCodec;
import dev.stator.runtime.security.Security;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The order, pace and position of the background verification, and its findings. */
class BackgroundVerificationTest {
  private static final long HOUR = Duration.ofHours(1).toMillis();
  private static final long DAY = 24 * HOUR;
  private static final long NOW = 100 * DAY;
  private static final TableDescriptor TABLE =
      new TableDescriptor(
          "orders", "000000000000", "r", "uuid", 0, new KeyAttribute("k", KeyType.S), null, "{}");

  private final Leader leader = new Leader();
  @TempDir Path directory;

  /** Its time passes only in pauses. */
  private static final class Leader implements PacedReader.Environment {
    final List<String> read = new ArrayList<>();
    ClusterProperties properties = ClusterProperties.EMPTY;
    long millis;
    int tasksLeft = Integer.MAX_VALUE;

    @Override
    public ClusterImage image() {
      return ClusterImage.EMPTY.withProperties(properties);
    }

    @Override
    public void run(VerifyFiles task) throws IOException {
      if (tasksLeft-- == 0) {
        throw new IOException("deposed");
      }
      task.files().forEach(file -> read.add(file.name()));
    }

    @Override
    public void save(@Nullable String position) {
      properties = properties.with(BackupSettings.VERIFY_POSITION, position);
    }

    @Override
    public void pause(Duration time) {
      millis += time.toMillis();
    }

    @Override
    public long monotonicMillis() {
      return millis;
    }
  }

  @Test
  void readsArePacedAndTheNextLeaderContinuesAtThePosition() throws Exception {
    leader.tasksLeft = 5;
    assertThrows(IOException.class, () -> verify("item", true));
    assertEquals(6 * 32_000, leader.millis, "256 MiB take 32 seconds at the default rate");

    assertEquals(List.of("2/2", "3/0", "3/1", "3/2"), verify("item", true));
    assertNull(PacedReader.Position.of(leader.image()));
  }

  @Test
  void theNextLeaderContinuesInALaterBatchOfALargeBase() throws Exception {
    var base = base(1, 9_000);
    assertEquals(3, batches(base).count());
    leader.tasksLeft = 5_000;
    var first = new PacedReader(leader, "item", true);
    assertThrows(
        IOException.class, () -> new FileVerifier(first, first, 1).firstDamaged(1, batches(base)));
    var next = new PacedReader(leader, "item", true);
    assertNull(new FileVerifier(next, next, 1).firstDamaged(1, batches(base)));
    assertEquals(IntStream.range(0, 9_000).mapToObj(i -> "1/" + i).toList(), leader.read);
  }

  @Test
  void anotherItemAndADamagedOneAreReadCompletely() throws Exception {
    for (String item : List.of("other", "item")) {
      leader.save(new PacedReader.Position("item", 2, 0, "2/1").encode());
      assertEquals(9, verify(item, /* resume= */ item.equals("other")).size());
    }
  }

  @Test
  void itemsAreDueAnHourAfterTheirCreationAndThenWeekly() {
    put(backup(NOW - HOUR + 1, 0));
    put(backup(1, NOW - 6 * DAY));
    var fresh = put(backup(NOW - HOUR, 0));
    var old = put(backup(2, NOW - 9 * DAY));
    var future = put(backup(3, NOW + DAY));
    put(archive(new Integrity(NOW - 8 * DAY, List.of())));

    assertEquals(
        List.of(old, "archive", future, fresh),
        DueItem.all(leader.image(), NOW).stream().map(DueItem::id).toList());
  }

  @Test
  void damageIsAFailureUntilTheNewBaseAndThenAWarningForADay() {
    assertEquals(new DamageReport(0, 0, List.of()), DamageReport.of(leader.image(), NOW));
    var damage = new Damage(new Window(NOW - HOUR, Damage.OPEN), "X is missing.", NOW, 1);
    put(archive(Integrity.UNKNOWN.plus(damage)));
    assertEquals(List.of("FAILURE [table orders]"), findings(NOW + 2 * DAY));

    put(archive(Integrity.UNKNOWN.plus(damage).endedAt(NOW - 1)));
    assertEquals(List.of("WARNING [table orders]"), findings(NOW + HOUR));
    String id = put(backup(1, 0).damaged("Y is missing.", NOW));

    assertEquals(List.of("WARNING [backup " + id + " of table orders]"), findings(NOW + DAY));
    var report = DamageReport.of(leader.image(), NOW + DAY);
    assertEquals(List.of(1, 1), List.of(report.backups(), report.archives()));
  }

  private List<String> findings(long nowMillis) {
    return DamageReport.of(leader.image(), nowMillis).findings().stream()
        .map(finding -> finding.level() + " " + finding.subjects())
        .toList();
  }

  /** Verifies three parts of three large files, and returns those that were read. */
  private List<String> verify(String item, boolean resume) throws Exception {
    leader.read.clear();
    var reader = new PacedReader(leader, item, resume);
    for (int part = 1; part <= 3; part++) {
      assertNull(new FileVerifier(reader, reader, 1).firstDamaged(part, batches(base(part, 3))));
    }
    reader.finish();
    return leader.read;
  }

  private Base base(int part, int chunks) throws IOException {
    var builder =
        new BaseBuilder(
            new DirectoryStore(directory), FileKey.NONE, "base/", BaseBuilder.PAGE_BYTES);
    for (int i = 0; i < chunks; i++) {
      var range = new KeyRange(RelativeKeys.tokenStart(i), RelativeKeys.tokenStart(i + 1L));
      builder.add(
          new Base.Chunk(
              range,
              1,
              new FileRef(part + "/" + i, 256 << 20, "", 1, range.start(), range.start())),
          1);
      builder.writePages();
    }
    return builder.base();
  }

  private FileBatches batches(Base base) throws IOException {
    return new FileBatches(
        ArchiveKey.NONE,
        base,
        List.of(),
        new DirectoryStore(directory),
        new ArchiveKeys(Security.NONE, leader::image));
  }

  private static BackupRecord backup(long createdMillis, long verifiedMillis) {
    return new BackupRecord(
        BackupArn.id(createdMillis, 0),
        "name",
        BackupRecord.Type.USER,
        TABLE,
        createdMillis,
        0,
        ClusterImage.EMPTY.clusterId(),
        "",
        BackupRecord.Status.AVAILABLE,
        BackupRecord.Size.NONE,
        BackupRecord.Pins.NONE,
        new BackupRecord.Check(verifiedMillis, "", 0),
        false);
  }

  private static PitrArchive archive(Integrity integrity) {
    return new PitrArchive(
            "archive",
            "c",
            TABLE,
            PitrArchive.State.ACTIVE,
            35,
            List.of(new Window(1, NOW)),
            true,
            0)
        .with(integrity);
  }

  private String put(BackupRecord backup) {
    leader.properties = leader.properties.with(backup.key(), BackupCodec.encode(backup));
    return backup.id();
  }

  private void put(PitrArchive archive) {
    leader.properties =
        leader.properties.with(PitrProperties.key(archive), PitrProperties.encode(archive));
  }
}
