package dev.stator.control.service;

import static dev.stator.model.cluster.PropertyChange.put;
import static dev.stator.model.cluster.PropertyChange.remove;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.control.core.clock.ClusterTime;
import dev.stator.control.core.metadata.MapHistory;
import dev.stator.control.core.metadata.MetadataCodec;
import dev.stator.control.core.metadata.MetadataCommand;
import dev.stator.control.core.metadata.MetadataCommand.ChangeProperties;
import dev.stator.control.core.metadata.MetadataCommand.ChangeReplicas;
import dev.stator.control.core.metadata.MetadataCommand.CreateTable;
import dev.stator.control.core.metadata.MetadataCommand.FormCluster;
import dev.stator.control.core.metadata.MetadataCommand.RaiseClusterVersion;
import dev.stator.control.core.metadata.MetadataResult;
import dev.stator.control.core.metadata.TestMetadata;
import dev.stator.control.core.metadata.apply.MetadataState;
import dev.stator.control.core.metadata.apply.PropertyRules;
import dev.stator.control.core.reconcile.LargeCluster;
import dev.stator.coordination.tablebackup.ClusterBackupRequests;
import dev.stator.model.Bytes;
import dev.stator.model.cluster.ClusterProperties;
import dev.stator.model.cluster.PropertyChange;
import dev.stator.model.cluster.PropertyFamily;
import dev.stator.model.clusterbackup.RestoreRequest;
import dev.stator.model.table.KeyAttribute;
import dev.stator.model.table.KeyType;
import dev.stator.model.table.TableSchema;
import dev.stator.replication.LogPosition;
import dev.stator.rpc.map.MapFindings;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The quotas of property families, in front of the real apply rules. */
class PropertyQuotasTest {
  private static final MetadataResult DONE = new MetadataResult.Done();
  private static final MetadataResult NO_ROOM_FOR_POLICIES =
      new MetadataResult.Refused(
          "There is a limit of 16 MB for the metadata family 'resource-policies'. Delete or shorten resource-based policies.");

  /** The heap size of the properties that fill a family. */
  private static final int UNIT_BYTES = 64 << 10;

  @TempDir Path folder;
  private MetadataState state;
  private PropertyQuotas quotas;
  private long index;

  @BeforeEach
  void open() throws IOException {
    state =
        new MetadataState(
            folder, false, () -> ClusterTime.exact(0), (_, _) -> {}, new MapHistory());
    state.open();
    quotas = new PropertyQuotas(() -> state.metadata());
  }

  @Test
  void everyFamilyHasItsWholeQuotaWhileAllOthersAreFull() throws InterruptedException {
    form(3);
    assertInstanceOf(MetadataResult.Table.class, request(create("t", Map.of())));
    var table = state.metadata().image().table("a", "r", "t");
    for (var family : PropertyFamily.values()) {
      var pattern = family.patterns().stream().filter(each -> each.name().endsWith("/")).findAny();
      if (pattern.isPresent()) {
        String name = pattern.get().name();
        String prefix = pattern.get().ofTable() ? ClusterProperties.tableKey(table, name) : name;
        assertEquals(new MetadataResult.Refused(family.refusal()), fill(prefix));
        assertEquals(family.quotaBytes(), properties().heapBytes(family), family.id());
      }
    }
  }

  @Test
  void aFamilyCanUseTheWholeLimitOfVersion2WithoutTakingSpaceFromOthers()
      throws InterruptedException {
    form(3);
    var family = PropertyFamily.TRIGGER_CREDENTIALS;
    var refusal = new MetadataResult.Refused(family.refusal());

    assertEquals(refusal, fill("trigger-authorization/"));
    assertEquals(PropertyRules.TOTAL_BYTES_MAX, properties().heapBytes(family));
    fill("data-job/");
    assertEquals(
        PropertyFamily.DATA_JOBS.quotaBytes(), properties().heapBytes(PropertyFamily.DATA_JOBS));
    assertEquals(DONE, request(put("trigger-authorization/0", "shorter")));
    assertEquals(refusal, request(put("trigger-authorization/0", "a little longer")));
  }

  @Test
  void theScrubHasRoomForEveryPartition() throws InterruptedException {
    form(3);
    fill("stream-policy/");
    int partitions = 10_000;
    var stored = properties();
    for (int id = 2; id <= partitions; id++) {
      stored = stored.with("scrub/partition/" + id, "1800000000000");
    }
    var image = new LargeCluster(3, partitions).metadata.image().withProperties(stored);
    var large = TestMetadata.of(image);
    var last = change(put("scrub/partition/1", "1800000000000"));
    assertEquals(DONE, new PropertyQuotas(() -> large).propose(Bytes.EMPTY, last, _ -> DONE));
    assertEquals(1, MapFindings.ofQuotas(image).size(), "only the policies are nearly full");
  }

  @Test
  void onlyARunningClusterRestoreCanExceedAQuota() throws InterruptedException {
    form(3);
    var request =
        new RestoreRequest(new RestoreRequest.Source("", "latest", 0), false, false, false, false);
    var submission = ClusterBackupRequests.restore(state.metadata().image(), request, 1);
    assertEquals(DONE, request(new ChangeProperties(submission.changes())));
    for (int i = 0; i < 300; i++) {
      assertEquals(DONE, propose(Bytes.EMPTY, change(unit("stream-policy/" + i))));
    }
    assertEquals(NO_ROOM_FOR_POLICIES, request(unit("stream-policy/of-a-client")));

    assertEquals(DONE, request(submission.job().end(null, 2).replacing(state.metadata().image())));
    assertEquals(NO_ROOM_FOR_POLICIES, propose(Bytes.EMPTY, change(unit("stream-policy/late"))));
  }

  @Test
  void aFullFamilyOfDocumentsCanOnlyShrink() throws InterruptedException {
    form(3);
    assertEquals(DONE, request(put("stream-policy/small", "1")));
    fill("stream-policy/");

    assertEquals(
        NO_ROOM_FOR_POLICIES, request(unit("stream-policy/small"), unit("stream-policy/b")));
    assertEquals(
        NO_ROOM_FOR_POLICIES, request(create("t", Map.of("resource-policy", "x".repeat(65_300)))));
    assertEquals(DONE, request(unit("stream-policy/b"), remove("stream-policy/0")));
    assertEquals(DONE, request(put("stream-policy/small", "x".repeat(60_000))));
    assertEquals(DONE, request(put("stream-policy/1", "1"), unit("stream-policy/small")));
    assertEquals(
        NO_ROOM_FOR_POLICIES, request(unit("stream-policy/1"), put("stream-policy/c", "")));
  }

  @Test
  void aFullFamilyOfStateLetsAcceptedWorkContinue() throws InterruptedException {
    form(3);
    fill("stream-policy/");
    request(put("data-job/running", "1"));
    var refusal = fill("data-job/");

    assertEquals(DONE, request(unit("data-job/running")));
    assertEquals(DONE, request(put("data-job/running", "1")));
    assertEquals(refusal, request(unit("data-job/new")));
    int added = 0;
    while (propose(Bytes.EMPTY, change(unit("data-job/own" + added))).equals(DONE)) {
      added++;
    }
    assertEquals(PropertyFamily.DATA_JOBS.quotaBytes() / 8 / UNIT_BYTES, added);
    assertEquals(DONE, request(unit("data-job/running")));
  }

  @Test
  void aRecoveryStartsItsJobsWhileTheirFamilyIsFull() throws InterruptedException {
    form(3);
    fill("stream-policy/");
    fill("data-job/");

    var records = List.of(unit("partition-recovery/1"), unit("data-job/refill"));
    assertEquals(DONE, request(new ChangeReplicas(List.of(), records)));
  }

  @Test
  void pitrIsPublishedWhileItsFamilyAndThatOfBackupsAreFull() throws InterruptedException {
    form(3);
    fill("table-backup/");
    var refusal = fill("pitr/archive/");

    for (int i = 0; i < 60; i++) {
      var deletion = change(unit("pitr/archive/new" + i), unit("table-backup/system" + i));
      assertEquals(DONE, propose(Bytes.EMPTY, deletion));
    }
    assertEquals(refusal, request(put("pitr/archive/requested", "")));
  }

  @Test
  void aProposalCountsUntilItEnds() throws InterruptedException {
    form(3);
    fill("stream-policy/");
    request(remove("stream-policy/0"));

    var lost = new MetadataResult.Refused("lost");
    assertEquals(
        lost,
        quotas.propose(
            requestId(),
            change(unit("stream-policy/first")),
            _ -> {
              assertEquals(NO_ROOM_FOR_POLICIES, request(unit("stream-policy/second")));
              return lost;
            }));
    assertEquals(DONE, request(unit("stream-policy/second")));
  }

  @Test
  void aRetryGetsItsFirstResult() throws InterruptedException {
    form(3);
    var id = requestId();
    propose(id, change(unit("stream-policy/a")));
    request(remove("stream-policy/a"));
    fill("stream-policy/");

    assertEquals(DONE, propose(id, change(unit("stream-policy/a"))));
  }

  @Test
  void aClusterOfVersion2ThatIsFullOfPoliciesCanBackUpRecoverAndShrink() throws Exception {
    form(2);
    for (int i = 0; i < 256; i++) {
      assertEquals(DONE, apply(Bytes.EMPTY, change(unit("stream-policy/" + i))));
    }
    assertEquals(PropertyRules.FULL, apply(Bytes.EMPTY, change(put("setting/a", "1"))));
    state.flush();
    open();

    assertEquals(DONE, request(put("table-backup/1", "1"), put("data-job/1", "1")));
    assertEquals(
        DONE, request(new ChangeReplicas(List.of(), List.of(put("partition-recovery/1", "1")))));
    assertInstanceOf(
        MetadataResult.Table.class,
        request(create("restored", Map.of("load-job", "2", "/data-job/2", "1"))));
    assertEquals(PropertyRules.FULL, request(put("iam/a/user/b", "1")));
    assertEquals(PropertyRules.FULL, fill("pitr/archive/"));
    assertEquals(DONE, request(put("encryption/revision", "1"), unit("encryption/table/1")));

    apply(Bytes.EMPTY, new RaiseClusterVersion(3));
    assertEquals(DONE, request(put("iam/a/user/b", "1"), unit("pitr/archive/more")));
    assertEquals(NO_ROOM_FOR_POLICIES, request(put("stream-policy/new", "1")));
    assertEquals(DONE, request(put("stream-policy/0", "shorter")));
    assertEquals(DONE, request(remove("stream-policy/1")));
  }

  @Test
  void aKeyWithoutAFamilyCannotBeAddedButCanBeRemoved() throws InterruptedException {
    form(3);
    apply(Bytes.EMPTY, change(put("old", "1")));

    var error = assertThrows(IllegalArgumentException.class, () -> request(put("new", "1")));
    assertEquals("The property new belongs to no PropertyFamily.", error.getMessage());
    assertThrows(IllegalArgumentException.class, () -> request(create("t", Map.of("new", "1"))));
    assertEquals(DONE, request(remove("old")));
    assertTrue(properties().values().isEmpty());
  }

  private void form(int clusterVersion) {
    apply(Bytes.EMPTY, new FormCluster("cluster", clusterVersion));
  }

  /** Adds properties until one is refused, and returns the refusal. */
  private MetadataResult fill(String prefix) throws InterruptedException {
    MetadataResult result = DONE;
    for (int i = 0; i < 1_000 && result.equals(DONE); i++) {
      result = request(unit(prefix + i));
    }
    return result;
  }

  private static PropertyChange unit(String key) {
    return put(key, "x".repeat(UNIT_BYTES - (int) ClusterProperties.heapBytes(key, "")));
  }

  private static CreateTable create(String name, Map<String, String> properties) {
    var schema = new TableSchema(0x02000000, 1, name, new KeyAttribute("id", KeyType.S), null);
    return new CreateTable("a", "r", schema, "uuid", "{}", 1, properties);
  }

  private static ChangeProperties change(PropertyChange... changes) {
    return new ChangeProperties(List.of(changes));
  }

  private ClusterProperties properties() {
    return state.metadata().image().propertySet();
  }

  private Bytes requestId() {
    return Bytes.wrap(ByteBuffer.allocate(16).putLong(++index).array());
  }

  private MetadataResult request(PropertyChange... changes) throws InterruptedException {
    return request(change(changes));
  }

  private MetadataResult request(MetadataCommand command) throws InterruptedException {
    return propose(requestId(), command);
  }

  private MetadataResult propose(Bytes requestId, MetadataCommand command)
      throws InterruptedException {
    return quotas.propose(requestId, command, checked -> apply(requestId, checked));
  }

  private MetadataResult apply(Bytes requestId, MetadataCommand command) {
    var commands = List.of(ByteBuffer.wrap(MetadataCodec.encode(requestId, command)));
    return state.apply(new LogPosition(1, ++index), ByteBuffer.allocate(8), commands).getFirst();
  }
}
