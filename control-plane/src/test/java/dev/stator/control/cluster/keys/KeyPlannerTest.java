package dev.stator.control.cluster.keys;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.control.cluster.membership.ControlPlaneGroup;
import dev.stator.control.core.clock.ClusterClock;
import dev.stator.control.core.clock.ClusterTime;
import dev.stator.control.core.metadata.Metadata;
import dev.stator.control.core.metadata.MetadataResult;
import dev.stator.control.core.reconcile.ReconcileContext.DeposedException;
import dev.stator.model.Bytes;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.ClusterProperties;
import dev.stator.model.cluster.EndedStream;
import dev.stator.model.cluster.NodeRecord;
import dev.stator.model.cluster.PartitionRecord;
import dev.stator.model.cluster.TableRecord;
import dev.stator.model.encryption.CustomerKey;
import dev.stator.model.encryption.EncryptionState;
import dev.stator.model.encryption.KeyAccess;
import dev.stator.model.encryption.KeyReport;
import dev.stator.model.encryption.KeyReport.Check;
import dev.stator.model.encryption.KeyReport.DataKeyUse;
import dev.stator.model.encryption.KeyReport.Result;
import dev.stator.model.encryption.KeyRing;
import dev.stator.model.encryption.KeySource;
import dev.stator.model.encryption.TableKeys;
import dev.stator.model.encryption.WrappedKey;
import dev.stator.model.table.Derived;
import dev.stator.model.table.KeyAttribute;
import dev.stator.model.table.KeyType;
import dev.stator.model.table.StreamSchema;
import dev.stator.model.table.StreamView;
import dev.stator.model.table.TableSchema;
import dev.stator.proto.keys.KeyServiceCodec;
import dev.stator.rpc.keys.KeyWrapper;
import dev.stator.runtime.clock.RetentionClock;
import dev.stator.runtime.pki.SecurityDirectory;
import dev.stator.runtime.security.AesGcm;
import dev.stator.runtime.security.MasterKey;
import dev.stator.runtime.security.MasterKeyFiles;
import dev.stator.runtime.security.ProcessRole;
import dev.stator.runtime.security.Security;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import javax.crypto.SecretKey;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Drives the planner, the reports and the disposal of keys with three nodes and an injected clock.
 */
class KeyPlannerTest {
  private static final List<String> NODES = List.of("n1", "n2", "n3");
  private static final Check REFUSED = new Check(Result.REFUSED, "gone");
  private static final Check UNAVAILABLE = new Check(Result.UNAVAILABLE, "timeout");

  private final AtomicLong nanos = new AtomicLong();
  private final AtomicLong term = new AtomicLong(1);
  private final KeyReports reports = new KeyReports(term::get, nanos::get);
  private final KeyDisposal disposal = new KeyDisposal();
  private final Map<Integer, SecretKey> wrappingKeys = new HashMap<>();
  private final Map<String, TableRecord> tables = new HashMap<>();
  private final Map<String, EndedStream> endedStreams = new HashMap<>();
  private ClusterProperties properties = ClusterProperties.EMPTY;
  private boolean jobsRunning;
  private MasterKey masterKey;
  private KeyWrapper wrapper;

  @TempDir Path folder;

  @BeforeEach
  void initialize() throws IOException {
    masterKey = MasterKey.create(folder.resolve("master.key"));
    wrapper = new KeyWrapper(masterKey, wrappingKeys::get);
    plan();
  }

  private ClusterImage image() {
    var nodes = new HashMap<String, NodeRecord>();
    NODES.forEach(
        id -> nodes.put(id, new NodeRecord(id, "r", "A", "h", "h:1", "h:2", "h:3", null, false)));
    return new ClusterImage("c", 1, nodes, new TreeMap<>(), tables, endedStreams, 0)
        .withProperties(properties);
  }

  @Test
  void aReplacedNodeCountsUntilItsReplicasAreRebuilt() {
    var old = new NodeRecord("n1", "r", "A", "h", "h:1", "h:2", "h:3", "n4", false);
    var partitions = new TreeMap<Bytes, PartitionRecord>();
    var rebuilt = new ClusterImage("c", 1, Map.of("n1", old), partitions, tables, endedStreams, 0);
    assertEquals(List.of(), reports.census(rebuilt, List.of()).failing(_ -> true));

    partitions = new TreeMap<>();
    partitions.put(
        Bytes.EMPTY, new PartitionRecord(1, Bytes.EMPTY, null, 1, List.of("n1"), "n1", true));
    var needed = new ClusterImage("c", 1, Map.of("n1", old), partitions, tables, endedStreams, 0);
    assertEquals(List.of("storage-node n1"), reports.census(needed, List.of()).failing(_ -> true));
  }

  private EncryptionState state() {
    return EncryptionState.of(image());
  }

  private void commit(KeyEdit edit) {
    edit.command()
        .changes()
        .forEach(change -> properties = properties.with(change.key(), change.value()));
  }

  /** Lets one second pass, and runs the planner. */
  private void plan() {
    nanos.addAndGet(Duration.ofSeconds(1).toNanos());
    var census = reports.census(image(), List.of());
    var destroyable = disposal.destroyable(state(), census, jobsRunning);
    commit(
        new KeyPlanner(
                image(),
                state(),
                census,
                destroyable,
                masterKey,
                wrapper,
                new RequestedKeys(),
                ClusterTime.exact(7))
            .plan());
  }

  private void report(String node, Check check, Set<Integer> missing, Set<Integer> unneeded) {
    var use = new DataKeyUse(state().lastKeyId(), missing, unneeded, Map.of(), List.of());
    reports.accept(new KeyReport("storage-node", node, 1, List.of(), Map.of("k", check), use));
  }

  @Test
  void aChangeIsProposedInTheTermOfItsCaller() throws Exception {
    var directory = SecurityDirectory.create(folder.resolve("security"));
    var security =
        Security.open(directory.path(), ProcessRole.CONTROL_PLANE, InstantSource.system());
    masterKey = security.masterKey();
    wrapper = new KeyWrapper(masterKey, wrappingKeys::get);
    properties = ClusterProperties.EMPTY;
    plan();
    var metadata =
        new Metadata(
            image(),
            0,
            Map.of(),
            1,
            1,
            1,
            new TreeMap<>(),
            1,
            new TreeMap<>(),
            Metadata.EMPTY.remembered());
    var clock = new ClusterClock(() -> 7, List::of, RetentionClock.inMemory(nanos::get));
    try (var keys =
        new KeyCoordinator(security, groupInTerm(3), () -> metadata, List::of, () -> {}, clock)) {
      assertEquals(1, keys.administer(3, Bytes.EMPTY, KeyAdministration::rotateClusterKey));
      assertThrows(
          DeposedException.class,
          () -> keys.administer(1, Bytes.EMPTY, KeyAdministration::rotateClusterKey));
    }
  }

  private static ControlPlaneGroup groupInTerm(long servingTerm) {
    return (ControlPlaneGroup)
        Proxy.newProxyInstance(
            ControlPlaneGroup.class.getClassLoader(),
            new Class<?>[] {ControlPlaneGroup.class},
            (_, method, arguments) ->
                switch (method.getName()) {
                  case "servingTerm" -> servingTerm;
                  case "propose" -> {
                    if (!arguments[0].equals(servingTerm)) {
                      throw new DeposedException("the term has ended");
                    }
                    yield new MetadataResult.Done();
                  }
                  default -> throw new UnsupportedOperationException(method.getName());
                });
  }

  @Test
  void theStatusSaysWhatANodeWaitsFor() {
    var use = new DataKeyUse(0, Set.of(), Set.of(), Map.of(), List.of("It waits."));
    var sent = new KeyReport("storage-node", "n2", 1, List.of(), Map.of(), use);
    reports.accept(KeyServiceCodec.decode(KeyServiceCodec.encode(sent)));
    var status =
        new KeyStatusBuilder(masterKey)
            .build(image(), state(), reports.census(image(), List.of()), "");
    assertTrue(status.problems().contains("storage-node n2: It waits."), status::toString);
  }

  /** Runs rounds in which these nodes have every key and need no retired one. */
  private void rounds(int count, List<String> nodes) {
    for (int round = 0; round < count; round++) {
      nodes.forEach(node -> report(node, Check.ACCEPTED, Set.of(), state().retiredKeyIds()));
      plan();
    }
  }

  private void checks(Check... byNode) {
    for (int i = 0; i < byNode.length; i++) {
      report(NODES.get(i), byNode[i], Set.of(), Set.of());
    }
    plan();
  }

  private TableRecord putTable(String keyName) {
    var stream = new Derived(List.of(), new StreamSchema(StreamView.KEYS_ONLY, "label"), null);
    var schema =
        new TableSchema(
            0x1000_0000, 1, "Orders", new KeyAttribute("p", KeyType.S), null, 1, stream);
    String definition =
        keyName.isEmpty()
            ? "{}"
            : "{\"KMSMasterKeyArn\":\"arn:aws:kms:r:a:alias/" + keyName + "\"}";
    var table = new TableRecord("a", "r", schema, TableRecord.Status.ACTIVE, 0, "uuid", definition);
    tables.put("a/r/Orders", table);
    return table;
  }

  private TableKeys tableKeys() {
    return state().tables().get("uuid");
  }

  private CustomerKey customerKey() {
    return state().customerKeys().get("k");
  }

  private int addWrappingKey() {
    var edit = new KeyEdit(state());
    int id = edit.newKeyId();
    wrappingKeys.put(id, AesGcm.newKey());
    var ring = customerKey() == null ? KeyRing.EMPTY : customerKey().ring();
    edit.put(
        new CustomerKey(
            "k",
            new KeySource.Local("/k"),
            KeyAccess.ACCESSIBLE,
            0,
            "",
            ring.with(new WrappedKey(id, 0, 0, "c"))));
    commit(edit);
    return id;
  }

  private int addClusterKey() {
    var edit = new KeyEdit(state());
    int id = edit.newKeyId();
    edit.putClusterKey(state().clusterKey().with(wrapper.generate(id, WrappedKey.EXTERNAL, 0)));
    commit(edit);
    return id;
  }

  @Test
  void aNewVersionBecomesCurrentOnceEveryRunningNodeHasLoadedIt() {
    rounds(1, NODES);
    int id = addClusterKey();
    plan();
    assertEquals(1, state().clusterKey().currentId(), "the reports are older than the key");
    report("n3", Check.ACCEPTED, Set.of(id), Set.of());
    rounds(1, List.of("n1", "n2"));
    assertEquals(1, state().clusterKey().currentId(), "n3 lacks the key");

    term.incrementAndGet();
    rounds(5, List.of("n1", "n2"));
    assertEquals(
        1, state().clusterKey().currentId(), "a new leader does not know yet that n3 is down");
    rounds(6, List.of("n1", "n2"));
    assertEquals(id, state().clusterKey().currentId());
  }

  @Test
  void anOldVersionIsKeptWhileANodeIsDownOrNeedsItOrAJobRuns() {
    addClusterKey();
    rounds(30, List.of("n1", "n2"));
    assertEquals(Set.of(1), state().retiredKeyIds(), "n3 is down");

    report("n3", Check.ACCEPTED, Set.of(), Set.of());
    rounds(5, List.of("n1", "n2"));
    assertEquals(Set.of(1), state().retiredKeyIds(), "n3 needs the key");

    report("n3", Check.ACCEPTED, Set.of(), Set.of(1));
    rounds(5, List.of("n1", "n2"));
    assertEquals(Set.of(1), state().retiredKeyIds(), "n3 has not confirmed");

    jobsRunning = true;
    rounds(5, NODES);
    assertEquals(Set.of(1), state().retiredKeyIds(), "a job may be copying data");

    jobsRunning = false;
    rounds(5, NODES);
    assertFalse(state().clusterKey().contains(1));
  }

  @Test
  void theKeysOfADeletedTableStayWhileItsStreamIsReadable() {
    var table = putTable("");
    plan();
    tables.clear();
    endedStreams.put("stream", new EndedStream(table, 0));
    rounds(10, NODES);
    assertFalse(tableKeys().dropped());

    endedStreams.clear();
    rounds(10, NODES);
    assertNull(tableKeys());
  }

  @Test
  void rewrappingKeepsTheDataKey() {
    putTable("k");
    plan();
    assertEquals(
        WrappedKey.EXTERNAL,
        tableKeys().wrapperId(),
        "the master key stands in for an unknown key");
    var secret = wrapper.unwrap(tableKeys().ring().current());

    for (int rotation = 0; rotation < 2; rotation++) {
      int id = addWrappingKey();
      rounds(3, NODES);
      assertEquals(id, tableKeys().wrapperId());
      assertEquals(1, customerKey().ring().versions().size());
      assertEquals(secret, wrapper.unwrap(tableKeys().ring().current()));
    }
  }

  @Test
  void anOldWrappingKeyStaysWhileTheLeaderCannotRewrap() {
    int first = addWrappingKey();
    rounds(1, NODES);
    putTable("k");
    plan();
    wrappingKeys.remove(addWrappingKey());
    rounds(5, NODES);

    assertEquals(first, tableKeys().wrapperId());
    assertTrue(customerKey().ring().contains(first));
  }

  @Test
  void onlyARefusalOnMostNodesRevokes() {
    addWrappingKey();
    rounds(1, NODES);
    checks(UNAVAILABLE, UNAVAILABLE, UNAVAILABLE);
    checks(REFUSED, Check.ACCEPTED, UNAVAILABLE);
    assertEquals(KeyAccess.ACCESSIBLE, customerKey().access());

    checks(REFUSED, REFUSED, Check.ACCEPTED);
    checks(UNAVAILABLE, UNAVAILABLE, Check.ACCEPTED);
    assertEquals(KeyAccess.REVOKING, customerKey().access());
    assertEquals("gone", customerKey().reason());

    checks(Check.ACCEPTED, Check.ACCEPTED, REFUSED);
    assertEquals(KeyAccess.RESTORING, customerKey().access());
  }

  @Test
  void aNewMasterKeyVersionResealsDataKeysAndSecrets() throws IOException {
    putTable("");
    properties = properties.with("iam/secret", masterKey.seal("iam/secret", new byte[] {42}));
    plan();
    var secret = wrapper.unwrap(tableKeys().ring().current());
    String old = masterKey.versionsInFile().getFirst();
    String version = MasterKeyFiles.in(folder).addVersion();
    masterKey.reload();
    var edit = new KeyEdit(state());
    edit.activateMasterKey(masterKey, version);
    commit(edit);
    var status = new KeyStatusBuilder(masterKey);
    Supplier<List<String>> waitsFor =
        () ->
            status
                .build(image(), state(), reports.census(image(), List.of()), "")
                .masterKey()
                .waitsFor();
    assertEquals(
        List.of(
            "property iam/secret",
            "property encryption/table/uuid",
            "property encryption/cluster-key"),
        waitsFor.get());

    rounds(1, List.of("n1", "n2"));
    assertEquals(List.of("storage-node n3"), waitsFor.get());
    assertFalse(properties.values().toString().contains(old));
    assertArrayEquals(
        new byte[] {42}, masterKey.open("iam/secret", properties.values().get("iam/secret")));
    assertEquals(secret, wrapper.unwrap(tableKeys().ring().current()));
  }

  @Test
  void aLeaderWithAnotherMasterKeyChangesNothing() throws IOException {
    putTable("");
    masterKey = MasterKey.create(folder.resolve("other.key"));
    wrapper = new KeyWrapper(masterKey, wrappingKeys::get);
    var clusterKey = state().clusterKey();
    plan();

    assertEquals(clusterKey, state().clusterKey());
    assertNull(tableKeys());
  }

  @Test
  void findingsNameAMissingKeyAnExpiringTokenAndARevocation() {
    int wrappingKey = addWrappingKey();
    rounds(1, NODES);
    var table = putTable("k");
    rounds(2, NODES);
    assertEquals(List.of(), findings());

    var missing = Set.of(wrappingKey, tableKeys().ring().currentId());
    report("n1", UNAVAILABLE, missing, Set.of());
    report("n2", UNAVAILABLE, Set.of(), Set.of());
    report("n3", Check.ACCEPTED.withWarning("It expires."), Set.of(), Set.of());
    assertEquals(
        List.of(
            "FAILURE n1: The node lacks the key k, and is not ready. timeout",
            "WARNING n2: A check of the key k fails, so a restart would not load it. timeout",
            "WARNING n3: Key k: It expires."),
        findings());

    tables.put(
        "a/r/Orders",
        new TableRecord("a", "r", table.schema(), TableRecord.Status.DELETING, 0, "uuid", "{}"));
    assertEquals(Set.of(), state().lackingCustomerKeys(image(), missing));

    putTable("k");
    checks(REFUSED, REFUSED, REFUSED);
    assertEquals(Set.of(), state().lackingCustomerKeys(image(), missing));
    assertEquals(
        List.of("WARNING key k: The key is revoked, so its tables are inaccessible. gone"),
        findings());
  }

  private List<String> findings() {
    return KeyFindings.of(image(), state(), reports.census(image(), List.of())).stream()
        .map(finding -> finding.level() + " " + finding.text())
        .toList();
  }
}
