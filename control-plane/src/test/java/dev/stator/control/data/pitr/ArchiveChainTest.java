package dev.stator.control.data.pitr;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.archive.file.ArchiveKeys;
import dev.stator.archive.file.RotatingDocument;
import dev.stator.archive.store.ObjectStoreException;
import dev.stator.archive.task.DataJobException;
import dev.stator.control.data.pitr.chain.ArchiveLayout;
import dev.stator.control.data.pitr.chain.ChainHead;
import dev.stator.control.data.pitr.chain.Span;
import dev.stator.model.cluster.TableDescriptor;
import dev.stator.model.cluster.TableRecord;
import dev.stator.model.definition.TableDefinitionBuilder;
import dev.stator.model.encryption.CustomerKey;
import dev.stator.model.encryption.KeyAccess;
import dev.stator.model.encryption.KeyRing;
import dev.stator.model.encryption.KeySource;
import dev.stator.model.settings.BackupSettings;
import dev.stator.proto.definition.TableDefinitionCodec;
import dev.stator.proto.pitr.PitrProperties;
import dev.stator.runtime.pki.SecurityDirectory;
import dev.stator.runtime.security.ProcessRole;
import dev.stator.runtime.security.Security;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a restore reads, and how it fails. */
class ArchiveChainTest {
  private final MemoryStore store = new MemoryStore();
  private final Path directory;
  private final PitrFixture pitr;
  private final FakeCluster cluster;

  ArchiveChainTest(@TempDir Path directory) {
    this.directory = directory;
    pitr = new PitrFixture("c1", store, directory);
    cluster = pitr.cluster;
  }

  @Test
  void everyMissingOrCorruptObjectFailsTheRestoreByName() throws Exception {
    var table = pitr.archivedTable("orders", 35);
    long early = pitr.writeAndRound(table);
    pitr.writeAndRound(table);
    pitr.writeAndRound(table);
    pitr.rounds(2);
    var needed = new ArrayList<>(store.names("/log/"));
    needed.addAll(store.names("/changes/"));
    needed.addAll(store.names("/bases/"));
    assertEquals(10, needed.size(), needed::toString);
    for (String name : needed) {
      byte[] content = Objects.requireNonNull(store.objects.remove(name));
      assertFailsNaming(name, table);
      byte[] damaged = content.clone();
      damaged[damaged.length / 2] ^= 1;
      store.objects.put(name, damaged);
      assertFailsNaming(name, table);
      store.objects.put(name, content);
    }
    store.delete(store.names("/log/").getLast());
    pitr.assertRestores(table, early);
  }

  @Test
  void withoutTheHeadIndexOnlyTheManifestsOwnTimesRestore() throws Exception {
    var table = pitr.archivedTable("orders", 35);
    long early = pitr.writeAndRound(table);
    pitr.writeAndRound(table);
    store.deleteAll(ArchiveLayout.heads("c1"));
    store.delete(store.names("/log/").getLast());
    pitr.assertRestores(table, early);
    var error = assertThrows(DataJobException.class, () -> pitr.restore(table, cluster.nowMillis));
    assertTrue(error.failure().message().contains("c1/heads/"), error::getMessage);
  }

  @Test
  void aNewLeaderDoesNotWriteOverALostManifest() throws Exception {
    var table = pitr.archivedTable("orders", 35);
    pitr.writeAndRound(table);
    pitr.rounds(1);
    String lost = store.names("/log/").getLast();
    store.delete(lost);
    pitr.failOver();
    pitr.writeAndRound(table);
    assertFailsNaming(lost, table);
  }

  @Test
  void aRestoreReadsSegmentsInsteadOfTheirManifests() throws Exception {
    var table = pitr.archivedTable("orders", 35);
    long early = pitr.writeAndRound(table);
    for (int round = 0; round < 1_030; round++) {
      pitr.writeAndRound(table);
    }
    assertEquals(4, store.names("/segments/").size());
    for (long millis : List.of(early, cluster.nowMillis)) {
      store.reads.set(0);
      pitr.resolver().resolve(table.tableUuid(), millis);
      assertTrue(store.reads.get() < 25, store.reads::toString);
      pitr.assertRestores(table, millis);
    }
  }

  @Test
  void theHeadIndexChangesItsNameAndTheLatestNameSortsFirst() throws Exception {
    var table = pitr.archivedTable("orders", 35);
    var writes = new TreeMap<String, Integer>();
    for (int round = 0; round < 2 * RotatingDocument.WRITES_PER_NAME + 10; round++) {
      pitr.writeAndRound(table);
      writes.merge(store.names("/heads/").getFirst(), 1, Integer::sum);
    }
    assertEquals(RotatingDocument.WRITES_PER_NAME, Collections.max(writes.values()));
    assertEquals(List.of(writes.firstKey()), store.names("/heads/"));

    pitr.failOver();
    pitr.writeAndRound(table);
    pitr.assertRestores(table, pitr.writeAndRound(table));
    assertTrue(store.names("/heads/").getLast().compareTo(writes.firstKey()) < 0);
    assertEquals(1, pitr.windows(table).size());
  }

  @Test
  void aLargeBaseAllowsChangesOfItsOwnSize() {
    var base = new Span.StoredBase(1, 0, 1, 100L << 40);
    long day = Duration.ofDays(1).toMillis();
    var head = new ChainHead(9, "", 1, 0, 90L << 40, 0);
    assertFalse(BasePolicy.isDue(base, head, 3_000_000, 35 * day, day));
    assertTrue(BasePolicy.isDue(base, head, 4_000_000, 35 * day, day));
  }

  @Test
  void aLogThatOutgrowsItsBaseNeedsANewOne() {
    var base = new Span.StoredBase(1, 0, 1, 100 << 20);
    var outgrown = new ChainHead(9, "", 1, 0, 101 << 20, 25);
    long day = Duration.ofDays(1).toMillis();

    assertFalse(BasePolicy.isDue(base, new ChainHead(9, "", 1, 0, 100 << 20, 25), 25, day, day));
    assertTrue(BasePolicy.isDue(base, outgrown, outgrown.logFiles(), day, day));
    assertFalse(
        BasePolicy.isDue(base, outgrown, outgrown.logFiles(), day, 60_000), "a recent base");
    assertTrue(BasePolicy.isDue(base, new ChainHead(9, "", 1, 0, 0, 50_001), 50_001, day, 60_000));
    assertFalse(
        BasePolicy.isDue(base, new ChainHead(9, "", 1, 0, 0, 0), 0, day, 9 * day),
        "an old base of an idle table");
  }

  @Test
  void anotherClusterRestoresByArnFromTheStoreAlone() throws Exception {
    var table = pitr.archivedTable("orders", 35);
    long written = pitr.writeAndRound(table);
    var other = new PitrFixture("c2", store, directory);
    other.cluster.nowMillis = cluster.nowMillis + Duration.ofDays(100).toMillis();
    String lookup = PitrProperties.LOOKUP_PREFIX + FakeCluster.key(table);
    other.cluster.set(lookup, "request");
    new ArchiveLookups(other.cluster).step();
    assertNull(other.cluster.image().properties().get(lookup));
    assertEquals(pitr.windows(table), other.windows(table));
    assertEquals(TableDescriptor.of(table), other.archives(table).getFirst().table());
    assertEquals(cluster.itemsBefore(table, written), other.restore(table, written));

    var objects = store.names("");
    other.archivedTable("orders", 1);
    other.advance(Duration.ofDays(100));
    assertEquals(List.of(), other.archives(table));
    assertTrue(store.names("").containsAll(objects), "nothing of the first cluster is collected");

    store.down = true;
    other.cluster.set(lookup, "request");
    new ArchiveLookups(other.cluster).step();
    assertEquals("failed: the store is down", other.cluster.image().properties().get(lookup));
  }

  @Test
  void aSecureClusterRestoresAnUnencryptedTimeOnlyWithTheSetting() throws Exception {
    var table = pitr.archivedTable("orders", 35);
    long unencrypted = pitr.writeAndRound(table);
    var security = SecurityDirectory.create(directory.resolve("security"));
    cluster.keys =
        new ArchiveKeys(Security.open(security.path(), ProcessRole.CONTROL_PLANE), cluster::image);
    pitr.rounds(4);
    pitr.assertRestores(table, pitr.writeAndRound(table));
    assertThrows(ObjectStoreException.class, () -> pitr.assertRestores(table, unencrypted));

    var setting = BackupSettings.RESTORE_UNENCRYPTED.set("true");
    cluster.set(setting.key(), setting.value());
    pitr.assertRestores(table, unencrypted);
  }

  @Test
  void aKeyChangeLeavesNoGapAndTheOldKeyIsNoLongerNeeded() throws Exception {
    var security = SecurityDirectory.create(directory.resolve("security"));
    cluster.keys =
        new ArchiveKeys(Security.open(security.path(), ProcessRole.CONTROL_PLANE), cluster::image);
    var file = Files.writeString(directory.resolve("payments.key"), "11".repeat(32));
    var key =
        new CustomerKey(
            "payments",
            new KeySource.Local(file.toString()),
            KeyAccess.ACCESSIBLE,
            0,
            "",
            KeyRing.EMPTY);
    cluster.set(key.property(), key.encode());
    var plain = cluster.createTable("orders");
    var definition = new TableDefinitionBuilder();
    definition.keyArn = "arn:aws:kms:r:000000000000:key/payments";
    var table =
        cluster.store(
            new TableRecord(
                plain.account(),
                plain.region(),
                plain.schema(),
                plain.status(),
                0,
                plain.tableUuid(),
                TableDefinitionCodec.encode(definition.build())));
    pitr.enable(table, 35);
    pitr.rounds(2);
    long withOldKey = pitr.writeAndRound(table);
    assertEquals("payments", pitr.resolver().resolve(table.tableUuid(), withOldKey).key().name());

    cluster.store(plain);
    pitr.writeAndRound(table);
    cluster.set(key.property(), null);
    pitr.assertRestores(table, withOldKey);
    pitr.assertRestores(table, cluster.nowMillis);
    assertEquals(1, pitr.windows(table).size());
    for (byte[] object : store.objects.values()) {
      String text = new String(object, StandardCharsets.ISO_8859_1);
      assertFalse(text.contains("firstKey") || text.contains("the counter"), text);
    }
  }

  private void assertFailsNaming(String name, TableRecord table) {
    var error =
        assertThrows(
            ObjectStoreException.class, () -> pitr.restore(table, cluster.nowMillis), name);
    assertTrue(error.getMessage().contains(name), error::getMessage);
  }
}
