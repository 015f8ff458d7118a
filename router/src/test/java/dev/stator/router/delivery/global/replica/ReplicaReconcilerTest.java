package dev.stator.router.delivery.global.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.PropertyChange;
import dev.stator.model.cluster.TableRecord;
import dev.stator.model.datajob.ObjectStoreProperty;
import dev.stator.model.global.GlobalTable;
import dev.stator.model.global.Replica;
import dev.stator.model.global.Replica.Removal;
import dev.stator.model.global.Replica.Status;
import dev.stator.model.table.ReplicaIdentity;
import dev.stator.router.delivery.global.Binding;
import dev.stator.router.delivery.global.GlobalTables;
import dev.stator.router.delivery.global.exchange.GlobalTableClient;
import dev.stator.router.delivery.global.exchange.RecordExchange;
import dev.stator.router.delivery.global.exchange.TableInspector;
import dev.stator.router.delivery.global.settings.Disassociation;
import dev.stator.router.delivery.global.settings.RecordEditor;
import dev.stator.router.delivery.global.settings.SettingKeys;
import dev.stator.router.delivery.global.settings.TableSettings;
import dev.stator.router.request.operation.TestRouter;
import dev.stator.router.support.property.PropertyStore;
import java.time.InstantSource;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Tests that the reconciler neither takes over nor deletes a table that is in use. */
class ReplicaReconcilerTest {
  private static final String ACCOUNT = "000000000000";
  private static final String REGION = "us-east-1";

  private final TestRouter router = new TestRouter().withMusic();
  private final PropertyStore properties =
      new PropertyStore(this::image, (_, changes) -> write(changes));
  private final GlobalTables records = new GlobalTables(REGION, properties);
  private boolean empty = true;

  @Test
  void anEmptyTableJoins() {
    requestAdoption();

    step(image());

    assertEquals(new Binding("id", 1), Binding.of(image(), table()));
  }

  @Test
  void aTableWithItemsStaysRegional() {
    requestAdoption();
    empty = false;

    step(image());

    assertNull(Binding.of(image(), table()));
    assertEquals(Status.CREATION_FAILED, self().status());
    assertEquals(
        "The table is not empty. To replicate a table with items, use UpdateTable.",
        self().failure());
  }

  @Test
  void aTableWithABulkPutStaysRegional() {
    requestAdoption();
    startBulkPut();

    step(image());

    assertNull(Binding.of(image(), table()));
    assertTrue(self().failure().contains("has a bulk operation in progress"), self()::failure);
  }

  @Test
  void aTableDoesNotJoinIfABulkPutStartsAfterItsInspection() {
    var inspected = image();
    startBulkPut();

    tables().bind(inspected, table(), new Binding("id", 1));

    assertNull(Binding.of(image(), table()));
  }

  private void startBulkPut() {
    router.properties = router.properties.with(ObjectStoreProperty.KEY, ObjectStoreProperty.VALUE);
    router.call(
        "StartBulkPutItems",
        "{'TableName':'Music','InputS3Configuration':{'S3Bucket':'bucket','InputFormat':'ION'},'OutputS3Configuration':{'S3Bucket':'bucket','OutputType':['ERROR']}}");
    assertFalse(router.lastPropertyWrite.isEmpty());
    assertTrue(write(router.lastPropertyWrite));
  }

  @Test
  void aFailedReplicaDoesNotDelayTheDisassociationOfTheLastMember() {
    startJoining(Replica.of("eu-west-1", 1, Status.CREATING, "").failed("No key."));
    var editor = new RecordEditor(records.record(image(), "id"), REGION, 2);
    editor.put(self().advancedTo(Status.ACTIVE));
    editor.share(SettingKeys.VERSION, SettingKeys.CURRENT_VERSION);
    Disassociation.request(editor, System.currentTimeMillis());
    write(List.of(GlobalTables.replace(image(), "id", editor.record())));

    step(image());
    step(image());

    assertEquals(Status.REMOVED, self().status());
    assertNull(Binding.of(image(), table()));
  }

  @Test
  void aSecondOwnerDoesNotFailATableThatHasJoined() {
    requestAdoption();
    var outdated = image();
    step(outdated);
    empty = false;

    step(outdated);

    assertEquals(Status.CREATING, self().status());
  }

  @Test
  void anOutdatedMapDoesNotDeleteANewTableWithTheSameName() {
    var self = Replica.of(REGION, 1, Status.ACTIVE, "").leaving(Removal.DELETE_TABLE);
    store(List.of(self));
    write(List.of(new Binding("id", 1).addTo(table())));
    var outdated = image();
    step(outdated);
    assertNull(table());
    router.withMusic();

    step(outdated);

    assertNotNull(table());
  }

  @Test
  void aNewReplicaStaysClosedIfItsPeersAreEvicted() {
    startJoining(Replica.of("eu-west-1", 1, Status.EVICTED, ""));

    assertStaysClosed();
  }

  @Test
  void aNewReplicaStaysClosedIfItsPeerLeavesWithAnIncompleteCopy() {
    startJoining(Replica.of("eu-west-1", 1, Status.CREATING, "").leaving(Removal.DELETE_TABLE));

    assertStaysClosed();
  }

  @Test
  void aNewReplicaJoinsALeavingPeerWithACompleteCopy() {
    startJoining(Replica.of("eu-west-1", 1, Status.ACTIVE, "").leaving(Removal.DELETE_TABLE));

    step(image());

    assertNotNull(table().schema().replica());
  }

  @Test
  void aStalePeerDoesNotKeepANewReplicaClosed() {
    var source = removeAsIfCreating(/* open= */ true);
    assertFalse(source.isIncomplete());
    assertEquals(Status.DELETING, source.status());

    // This region now takes the part of the new replica, and receives that entry from its peer.
    tables().ensureIdentity(table(), null);
    startJoining(
        new Replica(
            "eu-west-1",
            1,
            source.status(),
            source.removal(),
            "",
            source.failure(),
            source.removedCopy(),
            0,
            new TreeMap<>()));
    step(image());

    assertEquals(new ReplicaIdentity(REGION, 1, false), table().schema().replica());
  }

  @Test
  void aLeavingReplicaThatNeverOpenedStaysIncomplete() {
    assertTrue(removeAsIfCreating(/* open= */ false).isIncomplete());
  }

  /** A peer removes the local replica as CREATING. Returns the entry that the peer ends up with. */
  private Replica removeAsIfCreating(boolean open) {
    startJoining(Replica.of("eu-west-1", 1, Status.CREATING, ""));
    var stale = records.record(image(), "id").with(self().leaving(Removal.BY_PEER));
    tables().ensureIdentity(table(), new ReplicaIdentity(REGION, 1, open));
    if (open) {
      records.update("id", global -> global.with(self().advancedTo(Status.ACTIVE)));
    }
    records.update("id", global -> global.merge(stale));
    step(image());
    return stale.merge(records.record(image(), "id")).replica(REGION);
  }

  @Test
  void incompleteReplicasAreDeletedOnceAllOfThemLeave() {
    startJoining(Replica.of("eu-west-1", 1, Status.CREATING, "").leaving(Removal.DELETE_TABLE));
    var global = records.record(image(), "id").with(self().leaving(Removal.DELETE_TABLE));
    write(List.of(GlobalTables.replace(image(), "id", global)));

    step(image());

    assertNull(table());
  }

  private void startJoining(Replica peer) {
    store(List.of(peer, Replica.of(REGION, 1, Status.CREATING, "")));
    write(List.of(new Binding("id", 1).addTo(table())));

    var editor = new RecordEditor(records.record(image(), "id"), REGION, 1);
    editor.shareAll(TableSettings.of(image(), table()));
    editor.share(SettingKeys.STREAM, SettingKeys.DEFAULT_STREAM_VIEW);
    write(List.of(GlobalTables.replace(image(), "id", editor.record())));
  }

  private void assertStaysClosed() {
    for (int i = 0; i < 10; i++) {
      step(image());
      assertEquals(Status.CREATING, self().status());
      assertNull(table().schema().replica());
    }
  }

  private void requestAdoption() {
    router.call(
        "UpdateTable",
        "{'TableName':'Music','StreamSpecification':{'StreamEnabled':true,'StreamViewType':'NEW_AND_OLD_IMAGES'}}");
    store(
        List.of(
            Replica.of("eu-west-1", 1, Status.ACTIVE, ""),
            Replica.of(REGION, 1, Status.CREATING, table().tableUuid())));
  }

  private void store(List<Replica> replicas) {
    var global =
        new GlobalTable(
            "id", ACCOUNT, "Music", 0, table().schema().keys(), new TreeMap<>(), new TreeMap<>());
    for (var replica : replicas) {
      global = global.with(replica);
    }
    write(List.of(GlobalTables.replace(image(), "id", global)));
  }

  /** These steps use neither links nor channels. */
  private void step(ClusterImage image) {
    var regions = router.services.regions().regions();
    var keys = router.services.tables().keys();
    var inspector = new TableInspector(regions, this::image, keys, _ -> empty);
    var client = new GlobalTableClient(REGION, null, inspector);
    var exchange = new RecordExchange(records, regions, client);
    new ReplicaReconciler(
            regions, properties, tables(), null, client, exchange, InstantSource.system())
        .step(image, records.record(image, "id"));
  }

  private ReplicaTables tables() {
    var keys = router.services.tables().keys();
    return new ReplicaTables(router.cluster, keys, properties, InstantSource.system());
  }

  private ClusterImage image() {
    return router.cluster.image().withProperties(router.properties);
  }

  private TableRecord table() {
    return image().table(ACCOUNT, REGION, "Music");
  }

  private Replica self() {
    return records.record(image(), "id").replica(REGION);
  }

  private boolean write(List<PropertyChange> changes) {
    var next = router.properties;
    for (var change : changes) {
      if (change.conditional()
          && !Objects.equals(change.expected(), next.values().get(change.key()))) {
        return false;
      }
      next = next.with(change.key(), change.value());
    }
    router.properties = next;
    return true;
  }
}
