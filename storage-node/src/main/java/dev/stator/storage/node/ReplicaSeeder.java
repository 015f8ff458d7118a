package dev.stator.storage.node;

import dev.stator.model.cluster.PartitionRecord;
import dev.stator.proto.node.FencingToken;
import dev.stator.proto.node.OrderResult;
import dev.stator.proto.node.PeerAddress;
import dev.stator.replication.Faults;
import dev.stator.runtime.file.DurableFile;
import dev.stator.storage.partition.environment.SnapshotSource;
import dev.stator.storage.replica.CatalogEntry;
import dev.stator.storage.replica.Replicas;
import dev.stator.storage.row.StoredVoters;
import dev.stator.storage.store.PartitionStore;
import dev.stator.storage.store.StoreResources;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import org.jspecify.annotations.Nullable;

/**
 * Creates the replica of a voter that never had one, as a copy of another replica. Thread-safe.
 *
 * <p>A voter that missed a split cannot rely on the child's leader: if another replica stops, there
 * is none until this voter votes. It may vote at once: without a catalog entry or a tombstone it
 * has never voted or acknowledged an entry, and the copy holds only committed entries, like any
 * snapshot (I2).
 */
public final class ReplicaSeeder implements AutoCloseable {
  private final Replicas replicas;
  private final SnapshotSource fetcher;
  private final StoreResources resources;
  private final Map<Long, Future<OrderResult>> copies = new HashMap<>();
  private final List<Thread> threads = new ArrayList<>();
  private boolean closed;

  public ReplicaSeeder(Replicas replicas, SnapshotSource fetcher, StoreResources resources) {
    this.replicas = replicas;
    this.fetcher = fetcher;
    this.resources = resources;
  }

  /** Starts to copy the first voter's replica, or returns the state of the copy. */
  synchronized OrderResult seed(
      FencingToken token, PartitionRecord partition, List<PeerAddress> voters) {
    if (closed) {
      return new OrderResult.Refused("The node is closing");
    }
    long id = partition.partitionId();
    var earlier = copies.get(id);
    if (isKnown(id) && (earlier == null || earlier.isDone())) {
      copies.remove(id);
      return replicas.get(id) != null
          ? new OrderResult.Done()
          : new OrderResult.Refused(
              "This node has had a replica of partition " + id + ", so it can only join");
    }
    var refusal = replicas.creationRefusal(partition);
    if (refusal != null && (earlier == null || earlier.isDone())) {
      copies.remove(id);
      return new OrderResult.Refused(refusal);
    }
    var entry = new CatalogEntry(id, token.term(), token.step(), partition, voters, true);
    var copy = copies.computeIfAbsent(id, _ -> startCopy(entry));
    if (!copy.isDone()) {
      return new OrderResult.Working("copying from " + voters.getFirst().nodeId());
    }
    copies.remove(id);
    return copy.state() == Future.State.SUCCESS
        ? copy.resultNow()
        : new OrderResult.Refused(Faults.describe(copy.exceptionNow()));
  }

  private Future<OrderResult> startCopy(CatalogEntry entry) {
    var task = new FutureTask<>(() -> copy(entry));
    threads.removeIf(thread -> !thread.isAlive());
    threads.add(replicas.scheduler().startPlatform("seed-" + entry.partitionId(), task));
    return task;
  }

  private boolean isKnown(long partitionId) {
    return replicas.catalog().get(partitionId) != null || replicas.hasBase(partitionId);
  }

  private OrderResult copy(CatalogEntry ordered) throws IOException {
    long id = ordered.partitionId();
    var folder = replicas.folderOf(id);
    // Outside the replica's directory, which a split or another order may create meanwhile.
    var copy = folder.root().resolveSibling(id + ".seed");
    try {
      fetcher.fetch(id, Replicas.peer(ordered.peers().getFirst()), copy);
      var stored = storedVoters(copy);
      var voterIds = stored.nodeIds();
      if (!voterIds.contains(replicas.nodeId()) && !stored.changing()) {
        return new OrderResult.Impossible("This node is not a voter of partition " + id);
      }
      var voters =
          voterIds.stream().map(voter -> address(voter, ordered)).filter(Objects::nonNull).toList();
      if (voters.size() < voterIds.size()) {
        return new OrderResult.Refused("This node's map lacks one of the voters " + voterIds);
      }
      var entry = ordered.withPeers(voters);
      synchronized (replicas.lifecycleLock()) {
        if (!isKnown(id)) {
          var refusal = replicas.creationRefusal(Objects.requireNonNull(entry.partition()));
          if (refusal != null) {
            return new OrderResult.Refused(refusal);
          }
          replicas.remove(id); // left by an interrupted attempt
          folder.removeLeftovers();
          folder.importBases(copy);
          folder.adopt(copy);
          replicas.catalog().put(entry);
          replicas.open(entry);
        }
      }
      return new OrderResult.Done();
    } finally {
      DurableFile.delete(copy);
    }
  }

  /**
   * The new replica has no log, so it starts with the voters at the copy's position. During a move
   * they differ from the map's. Of a joint configuration they are the new voters, which may decide
   * alone because it is committed. A node that is not one of them may be a departing voter, whose
   * vote the other replicas need until they hold the final configuration. It starts as a learner,
   * which votes but does not campaign.
   */
  private StoredVoters storedVoters(Path copy) throws IOException {
    try (var store = PartitionStore.open(copy, resources)) {
      return Objects.requireNonNullElse(store.voters(), new StoredVoters(List.of(), false));
    }
  }

  private @Nullable PeerAddress address(String voter, CatalogEntry ordered) {
    return ordered.peers().stream()
        .filter(peer -> peer.nodeId().equals(voter))
        .findFirst()
        .orElse(replicas.address(voter, ordered.partitionId()));
  }

  /** Waits for the copies to stop, because they use the stores' resources. */
  @Override
  public synchronized void close() {
    closed = true;
    threads.forEach(Thread::interrupt);
    boolean interrupted = false;
    for (var thread : threads) {
      while (thread.isAlive()) {
        try {
          thread.join();
        } catch (InterruptedException e) {
          interrupted = true;
        }
      }
    }
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
  }
}
