package dev.stator.storage.replica;

import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.PartitionRecord;
import dev.stator.model.settings.ScrubSettings;
import dev.stator.model.write.Outcome;
import dev.stator.proto.item.ReplicaVersion;
import dev.stator.proto.item.StorageCall;
import dev.stator.proto.item.StorageReply;
import dev.stator.proto.node.NodeIdentity;
import dev.stator.proto.node.PeerAddress;
import dev.stator.replication.Faults;
import dev.stator.replication.LogComparison;
import dev.stator.replication.Peer;
import dev.stator.replication.ReplicatedLog;
import dev.stator.replication.Replication;
import dev.stator.replication.ratis.disk.GroupFolders;
import dev.stator.replication.ratis.disk.LogMarker;
import dev.stator.rpc.node.CallContext;
import dev.stator.rpc.node.ItemExchange;
import dev.stator.runtime.concurrent.Scheduler;
import dev.stator.runtime.diagnostics.SystemError;
import dev.stator.runtime.file.DamagedFileException;
import dev.stator.runtime.file.DurableFile;
import dev.stator.storage.partition.PartitionStateMachine;
import dev.stator.storage.serving.Partition;
import dev.stator.storage.store.file.ReplicaFolder;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The open replicas of a node's catalog. Replicas are opened, created and removed one at a time,
 * and calls look them up without locking.
 */
public final class Replicas implements ItemExchange, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Replicas.class);

  /** Creates the state machine of a replica. */
  public interface StateMachineFactory {
    PartitionStateMachine create(long partitionId, ReplicaFolder folder, boolean hasBase);
  }

  /** Creates the entry point for a replica's calls. */
  public interface PartitionFactory {
    Partition create(long partitionId, ReplicatedLog<Outcome> log, PartitionStateMachine state);
  }

  private final NodeIdentity node;
  private final Object lifecycleLock = new Object();
  private final Path partitionsFolder;
  private final Path raftFolder;
  private final Catalog catalog;
  private final Replication replication;
  private final StateMachineFactory states;
  private final PartitionFactory partitions;
  private final Map<Long, OpenReplica> open = new ConcurrentHashMap<>();
  private final Map<Long, Throwable> unopenable = new ConcurrentHashMap<>();

  /** The outvoted replicas whose marker is not durable yet. */
  private final Set<Long> unmarked = ConcurrentHashMap.newKeySet();

  private final AbandonedFiles abandoned;
  private final PreopenedStores preopened;
  private final AwaitedChildren awaited;
  private final Scheduler scheduler;
  private volatile ClusterImage map = ClusterImage.EMPTY;
  private volatile Map<Long, String> blocked = Map.of();
  private volatile boolean reopened;
  private boolean closed;

  public Replicas(
      NodeIdentity node,
      Path partitionsFolder,
      Path raftFolder,
      Catalog catalog,
      Replication replication,
      StateMachineFactory states,
      PartitionFactory partitions,
      Scheduler scheduler) {
    this.node = node;
    this.partitionsFolder = partitionsFolder;
    this.raftFolder = raftFolder;
    this.catalog = catalog;
    this.replication = replication;
    this.states = states;
    this.partitions = partitions;
    this.scheduler = scheduler;
    this.abandoned =
        new AbandonedFiles(partitionsFolder, id -> GroupFolders.find(raftFolder, groupId(id)));
    this.preopened = new PreopenedStores(scheduler);
    this.awaited = new AwaitedChildren(scheduler);
  }

  public Scheduler scheduler() {
    return scheduler;
  }

  /** Returns this node's copy of the cluster map. */
  public ClusterImage map() {
    return map;
  }

  public String nodeId() {
    return node.nodeId();
  }

  /**
   * Returns the lock that is held while a replica is created or removed, from the check of the
   * catalog to the last step.
   */
  public Object lifecycleLock() {
    return lifecycleLock;
  }

  public Catalog catalog() {
    return catalog;
  }

  /** Returns the children that are being bootstrapped on this node. */
  public AwaitedChildren awaited() {
    return awaited;
  }

  @Override
  public CompletableFuture<StorageReply> call(StorageCall call) {
    return call(call, CallContext.NONE);
  }

  @Override
  public CompletableFuture<StorageReply> call(StorageCall call, CallContext context) {
    return awaited.call(call, each -> callReplica(each, context));
  }

  private CompletableFuture<StorageReply> callReplica(StorageCall call, CallContext context) {
    var replica = open.get(call.partitionId());
    return replica == null
        ? CompletableFuture.completedFuture(new StorageReply.NoPartition())
        : replica.partition().call(call, context);
  }

  @Override
  public long voterTerm(long partitionId, String leader) {
    var replica = open.get(partitionId);
    return replica == null ? 0 : replica.partition().log().voterTerm(leader);
  }

  @Override
  public @Nullable ReplicaVersion followerVersion(long partitionId) {
    var replica = open.get(partitionId);
    return replica == null ? null : replica.partition().followerVersion();
  }

  public @Nullable OpenReplica get(long partitionId) {
    return open.get(partitionId);
  }

  public Collection<OpenReplica> all() {
    return open.values();
  }

  /** Opens the replicas in the catalog. */
  public void reopen() {
    long startNanos = scheduler.nanoTime();
    var ids = catalog.entries().stream().map(CatalogEntry::partitionId).toList();
    int started = 0;
    for (int i = 0; i < ids.size(); i++) {
      while (started < Math.min(ids.size(), i + PreopenedStores.PARALLELISM)) {
        preopen(ids.get(started++));
      }
      reopen(ids.get(i));
    }
    discardPreopened();
    reopened = true;
    if (!open.isEmpty()) {
      LOG.info(
          "Opened {} replicas in {} ms",
          open.size(),
          (scheduler.nanoTime() - startNanos) / 1_000_000);
    }
  }

  private synchronized void preopen(long partitionId) {
    var entry = catalog.get(partitionId);
    if (closed
        || entry == null
        || entry.isTombstone()
        || open.containsKey(partitionId)
        || refusalToOpen(partitionId) != null) {
      return;
    }
    try {
      requireLog(partitionId);
      preopened.start(partitionId, createState(entry));
    } catch (IOException | RuntimeException e) {
      LOG.debug("The store of partition {} is not opened in advance", partitionId, e);
    }
  }

  private synchronized void discardPreopened() {
    preopened.discardAll();
  }

  private void reopen(long partitionId) {
    reopenIf(partitionId, SystemError.NO_SPACE::isCauseOf);
  }

  /** Opens a replica of the catalog, after closing it if its failure is {@code resolved}. */
  public void reopenIf(long partitionId, Predicate<Throwable> resolved) {
    reopen(partitionId, () -> hasFailure(partitionId, resolved));
  }

  private boolean hasFailure(long partitionId, Predicate<Throwable> matches) {
    var failure = failure(partitionId);
    return failure != null && matches.test(failure);
  }

  private synchronized void reopen(long partitionId, BooleanSupplier closesFirst) {
    var entry = catalog.get(partitionId);
    if (closed || entry == null || entry.isTombstone()) {
      return;
    }
    try {
      String fault = currentFault(partitionId);
      if (closesFirst.getAsBoolean()) {
        LOG.info(
            "Reopening the replica of partition {}, which had stopped: {}", partitionId, fault);
        closeReplica(partitionId);
      }
      open(entry);
    } catch (IOException | RuntimeException e) {
      LOG.error("the replica of partition {} could not be opened", partitionId, e);
    }
  }

  /**
   * Reopens the replicas that stopped or failed to open for lack of disk space, as a restart would.
   * Their data is intact, and they may be a majority. Call it when the disk has room again.
   */
  public void revive() {
    revive(SystemError.NO_SPACE::isCauseOf);
  }

  /** Reopens the replicas whose data is intact and whose fault has been resolved. */
  public void revive(Predicate<Throwable> resolved) {
    catalog.entries().stream()
        .map(CatalogEntry::partitionId)
        .filter(partitionId -> open.containsKey(partitionId) || !blocked.containsKey(partitionId))
        .filter(partitionId -> hasFailure(partitionId, resolved))
        .forEach(partitionId -> reopenIf(partitionId, resolved));
  }

  /** Closes a replica and opens it again. A failure becomes its {@link #fault}. */
  public void restart(long partitionId) {
    reopen(partitionId, () -> true);
  }

  /** Refuses to open these replicas, each for the given reason. Replaces the previous set. */
  public void block(Map<Long, String> reasons) {
    blocked = Map.copyOf(reasons);
  }

  public boolean isBlocked(long partitionId) {
    return blocked.containsKey(partitionId);
  }

  /** Returns the faults of the replicas that have stopped or failed to open, by partition. */
  public Map<Long, Throwable> faults() {
    var faults = new HashMap<>(unopenable);
    open.keySet().forEach(partitionId -> faults.compute(partitionId, (id, _) -> failure(id)));
    return faults;
  }

  /** Returns why a replica has stopped or failed to open, or null. */
  public @Nullable Throwable failure(long partitionId) {
    var replica = open.get(partitionId);
    return replica == null ? unopenable.get(partitionId) : replica.partition().log().failure();
  }

  private String currentFault(long partitionId) {
    var replica = open.get(partitionId);
    return replica == null ? fault(partitionId) : replica.partition().log().status().fault();
  }

  public boolean reopened() {
    return reopened;
  }

  /**
   * Deletes the logs and stores that the catalog does not list. An interrupted creation or removal
   * leaves them. One that has had a log and has no tombstone is set aside, because the catalog may
   * be wrong.
   */
  public void removeUnlisted() throws IOException {
    if (catalog.entries().isEmpty() && !replication.unopened().isEmpty()) {
      throw new DamagedFileException(
          partitionsFolder.resolveSibling("catalog"),
          "it is missing, but the node has replicas. Keep the directory, and see docs/operate/recovery/damage.md.");
    }
    abandoned.keepUnlisted(catalog);
    var listed = new ArrayList<UUID>();
    var listedFolders = new ArrayList<Path>();
    for (var entry : catalog.entries()) {
      if (!entry.isTombstone()) {
        listed.add(groupId(entry.partitionId()));
        listedFolders.add(folderOf(entry.partitionId()).root());
      }
    }
    for (var group : replication.unopened()) {
      if (!listed.contains(group)) {
        LOG.info("removing the log of group {}, which is not in the catalog", group);
        replication.remove(group);
      }
    }
    if (Files.isDirectory(partitionsFolder)) {
      try (var folders = Files.newDirectoryStream(partitionsFolder)) {
        for (Path each : folders) {
          if (!listedFolders.contains(each)) {
            new ReplicaFolder(each).delete();
          }
        }
      }
    }
  }

  /** Closes a replica, and keeps its files in a directory that its removal does not delete. */
  public synchronized void setAside(long partitionId) throws IOException {
    var entry = catalog.get(partitionId);
    if (entry != null && !entry.isTombstone()) {
      closeReplica(partitionId);
      unopenable.put(partitionId, new IOException("the replica was abandoned"));
      abandoned.keep(entry);
    }
  }

  /** See {@link Replication#compareWithVoters}. */
  public LogComparison compareWithVoters(long partitionId, List<PeerAddress> voters)
      throws IOException {
    return replication.compareWithVoters(
        groupId(partitionId), voters.stream().map(Replicas::peer).toList());
  }

  /** Opens a replica of the catalog, unless it is already open. */
  public synchronized OpenReplica open(CatalogEntry entry) throws IOException {
    var known = open.get(entry.partitionId());
    if (known != null) {
      return known;
    }
    requireOpenable(entry.partitionId());
    var state = preopened.take(entry.partitionId());
    return openGroup(entry, state != null ? state : createState(entry));
  }

  /**
   * Like {@link #open(CatalogEntry)}.
   *
   * @param prepare receives the state machine before it is opened
   */
  public synchronized OpenReplica open(CatalogEntry entry, Consumer<PartitionStateMachine> prepare)
      throws IOException {
    var known = open.get(entry.partitionId());
    if (known != null) {
      return known;
    }
    requireOpenable(entry.partitionId());
    preopened.discard(entry.partitionId());
    var state = createState(entry);
    prepare.accept(state);
    return openGroup(entry, state);
  }

  private void requireOpenable(long partitionId) throws IOException {
    if (closed) {
      throw new IOException("the node is closing");
    }
    var refused = refusalToOpen(partitionId);
    if (refused != null) {
      preopened.discard(partitionId);
      unopenable.put(partitionId, refused);
      throw refused;
    }
  }

  private @Nullable IOException refusalToOpen(long partitionId) {
    String reason = blocked.get(partitionId);
    if (reason != null) {
      return new ReplicaFaults.BlockedException(reason);
    }
    return unmarked.contains(partitionId) || Files.exists(folderOf(partitionId).outvoted())
        ? new IOException("its rows differ from the majority's, so the control plane rebuilds it")
        : null;
  }

  private PartitionStateMachine createState(CatalogEntry entry) {
    return states.create(entry.partitionId(), folderOf(entry.partitionId()), entry.hasBase());
  }

  private LogMarker requireLog(long partitionId) throws DamagedFileException {
    var marker = new LogMarker(folderOf(partitionId).root(), raftFolder, groupId(partitionId));
    marker.requireLog("The control plane rebuilds the replica from the others.");
    return marker;
  }

  private OpenReplica openGroup(CatalogEntry entry, PartitionStateMachine state)
      throws IOException {
    long partitionId = entry.partitionId();
    var peers = entry.peers().stream().map(Replicas::peer).toList();
    try {
      var marker = requireLog(partitionId);
      var log = replication.open(groupId(partitionId), peers, state);
      marker.create();
      var replica =
          new OpenReplica(partitions.create(partitionId, log, state), state, folderOf(partitionId));
      open.put(partitionId, replica);
      unopenable.remove(partitionId);
      return replica;
    } catch (IOException | RuntimeException failed) {
      state.close(); // a store that stays locked cannot be rebuilt
      unopenable.put(partitionId, failed);
      throw failed;
    }
  }

  /** Returns why a replica of the catalog could not be opened, or empty. */
  public String fault(long partitionId) {
    var failure = unopenable.get(partitionId);
    return failure == null ? "" : Faults.describe(failure);
  }

  /** Stops a replica whose state is wrong or unreadable. Returns false if it is not open. */
  public boolean stop(long partitionId, Throwable cause) {
    var replica = open.get(partitionId);
    if (replica != null) {
      replica.partition().log().stop(cause);
    }
    return replica != null;
  }

  /**
   * Stops a replica whose rows differ from a majority's, and keeps it from opening again: its
   * running digest may not show the difference. Returns false if it is not open.
   */
  public synchronized boolean stopOutvoted(long partitionId, String why) {
    var replica = open.get(partitionId);
    if (replica != null && replica.state().semanticsVersion() >= ScrubSettings.SINCE_VERSION) {
      unmarked.add(partitionId);
      try {
        markOutvoted(partitionId);
      } catch (IOException e) {
        LOG.error(
            "Partition {} could not be marked as outvoted. The node keeps trying, and asks the other replicas to record it. Check its disk",
            partitionId,
            e);
      }
    }
    return stop(partitionId, new ReplicaStoppedException(why));
  }

  private synchronized void markOutvoted(long partitionId) throws IOException {
    if (unmarked.contains(partitionId)) {
      folderOf(partitionId).markOutvoted();
      unmarked.remove(partitionId);
    }
  }

  /** Writes the markers that {@link #stopOutvoted} could not write. */
  public void retryOutvotedMarkers() {
    for (long partitionId : unmarked) {
      try {
        markOutvoted(partitionId);
      } catch (IOException e) {
        LOG.debug("Partition {} is not marked as outvoted yet", partitionId, e);
      }
    }
  }

  /** Returns the partitions whose outvoted replica has no durable marker. */
  public Set<Long> unmarkedOutvoted() {
    return Set.copyOf(unmarked);
  }

  /** Lets an outvoted replica open again. */
  public synchronized void clearOutvoted(long partitionId) throws IOException {
    unmarked.remove(partitionId);
    var folder = folderOf(partitionId);
    if (Files.deleteIfExists(folder.outvoted())) {
      DurableFile.fsync(folder.root());
    }
  }

  /**
   * Stops a replica and deletes its files. The catalog must have a tombstone for it, or no entry.
   */
  public synchronized void remove(long partitionId) throws IOException {
    closeReplica(partitionId);
    unopenable.remove(partitionId);
    replication.remove(groupId(partitionId));
    folderOf(partitionId).delete();
    unmarked.remove(partitionId);
  }

  private void closeReplica(long partitionId) throws IOException {
    preopened.discard(partitionId);
    var replica = open.remove(partitionId);
    replication.closeGroup(groupId(partitionId));
    if (replica != null) {
      replica.state().close();
    }
  }

  public ReplicaFolder folderOf(long partitionId) {
    return new ReplicaFolder(partitionsFolder.resolve(String.valueOf(partitionId)));
  }

  /** Whether a replica on this node has the base of this child. */
  public boolean hasBase(long childId) {
    return all().stream().anyMatch(replica -> replica.folder().hasBase(childId));
  }

  /**
   * Returns a node's address from the cluster map, or else from a partition's stored peers. Returns
   * null if it is unknown.
   */
  public @Nullable PeerAddress address(String nodeId, long partitionId) {
    var record = map.nodes().get(nodeId);
    if (record != null) {
      return new PeerAddress(nodeId, record.raftAddress(), record.serviceAddress());
    }
    var entry = catalog.get(partitionId);
    return entry == null
        ? null
        : entry.peers().stream()
            .filter(peer -> peer.nodeId().equals(nodeId))
            .findFirst()
            .orElse(null);
  }

  /** Returns why no replica may be created for a partition that the catalog lacks, or null. */
  public @Nullable String creationRefusal(PartitionRecord partition) {
    return catalog.refusal(partition, map);
  }

  /** Whether the map shows that a partition has been merged into another. */
  public boolean isReplaced(PartitionRecord partition) {
    return Catalog.isReplaced(partition, map);
  }

  private void pruneTombstones(ClusterImage image) {
    try {
      if (image.clusterId().equals(node.clusterId())) {
        catalog.pruneTombstones(image);
      }
    } catch (IOException e) {
      LOG.warn("The tombstones of merged partitions could not be deleted", e);
    }
  }

  /**
   * Updates the cluster map, stores its peer addresses in the catalog for the next start, and
   * prunes the tombstones that it makes unnecessary.
   */
  public void learnPeers(ClusterImage image) {
    map = image;
    pruneTombstones(image);
    var changed = new HashMap<Long, List<PeerAddress>>();
    for (var entry : catalog.entries()) {
      var partition = image.partition(entry.partitionId());
      // A replica takes its first voters from its entry, and the map may have later ones.
      if (!open.containsKey(entry.partitionId())
          || partition == null
          || !partition.replicas().contains(node.nodeId())) {
        continue;
      }
      var voters = addresses(partition, image);
      if (voters.size() == partition.replicas().size() && !voters.equals(entry.peers())) {
        changed.put(entry.partitionId(), voters);
      }
    }
    try {
      catalog.learnPeers(changed);
    } catch (IOException e) {
      LOG.warn("The peer addresses of {} partitions could not be stored", changed.size(), e);
    }
  }

  /** Returns the addresses of a partition's replicas, as far as the map has them. */
  public static List<PeerAddress> addresses(PartitionRecord partition, ClusterImage image) {
    var addresses = new ArrayList<PeerAddress>();
    for (String nodeId : partition.replicas()) {
      var record = image.nodes().get(nodeId);
      if (record != null) {
        addresses.add(new PeerAddress(nodeId, record.raftAddress(), record.serviceAddress()));
      }
    }
    return addresses;
  }

  /**
   * Returns a partition's Raft group ID, which is equal on all nodes of a cluster and differs
   * between clusters.
   */
  public UUID groupId(long partitionId) {
    return UUID.nameUUIDFromBytes(
        ("stator partition " + node.clusterId() + " " + partitionId)
            .getBytes(StandardCharsets.UTF_8));
  }

  public static Peer peer(PeerAddress address) {
    return new Peer(address.nodeId(), address.raftAddress(), address.serviceAddress());
  }

  /**
   * Replication is closed first and closes its state machines. This closes any that remain open.
   */
  @Override
  public synchronized void close() {
    closed = true;
    preopened.discardAll();
    retryOutvotedMarkers();
    open.values().forEach(replica -> replica.state().close());
    open.clear();
  }
}
