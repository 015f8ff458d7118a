package dev.stator.storage.node;

import dev.stator.model.Bytes;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.rpc.node.ItemExchange;
import dev.stator.runtime.health.FindingSources;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** A running storage node: partition replicas and the services that expose them. */
public interface StorageNode extends AutoCloseable {
  /**
   * Opens the data directory and starts serving. A known node serves immediately from its catalog.
   * A new node serves once the control plane has assigned its ID; see {@link #registered}.
   *
   * @throws IOException with a message for the user, if the directory is locked, unreadable or
   *     belongs to something else
   */
  static StorageNode start(StorageNodeConfig config) throws IOException {
    return StorageNodeProcess.start(config);
  }

  /**
   * Completes with the node's ID when the control plane accepts the node, or exceptionally if it
   * rejects it.
   */
  CompletableFuture<String> registered();

  /**
   * Fails if the control plane refuses this node, or if the cluster moves to a version that the
   * node does not support. The node then closes itself.
   */
  CompletionStage<Void> rejected();

  /** host:port of the Raft peer server. */
  String raftAddress();

  /** host:port of the gRPC services. */
  String serviceAddress();

  /** Returns the data path as direct method calls, for routers in this process. */
  ItemExchange exchange();

  /**
   * Reads up to 100 items of some replica and table, to warm up. The number chooses them. The read
   * is not counted as load. Blocks, and may return nothing.
   */
  List<Bytes> samplePage(long number);

  /** Returns the node's cluster map, which is empty until it has registered. */
  ClusterImage map();

  /** Returns the sources of this node's health findings, to which the caller may add. */
  FindingSources findings();

  /** Whether the node has tried to reopen every replica in its catalog. */
  boolean ready();

  /** Returns why it is not safe to restart another node yet, or null if this one has caught up. */
  @Nullable String notReadyBecause();

  /** Returns which replica has been applying one log entry for too long, or null. */
  @Nullable String stuckApply();

  /** Returns which key the node lacks although it is in use and not revoked, or null. */
  @Nullable String missingKey();

  /** Returns why this node needs a restart, or null. */
  @Nullable String notAliveBecause();

  /** Returns the partitions whose replica on this node has stopped or failed to open. */
  Set<Long> stoppedPartitions();

  /** Prepares for {@link #close}: transfers all leaderships, for at most {@code timeout}. */
  void drain(Duration timeout);

  @Override
  void close();
}
