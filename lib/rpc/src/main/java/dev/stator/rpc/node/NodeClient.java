package dev.stator.rpc.node;

import dev.stator.model.Bytes;
import dev.stator.model.cluster.PartitionRecord;
import dev.stator.model.heat.IndexThrottle;
import dev.stator.proto.cluster.ClusterCodec;
import dev.stator.proto.cluster.WireBytes;
import dev.stator.proto.heat.HeatCodec;
import dev.stator.proto.log.LogCommand;
import dev.stator.proto.log.MergeCodec;
import dev.stator.proto.node.FencingToken;
import dev.stator.proto.node.NodeCodec;
import dev.stator.proto.node.NodeReport;
import dev.stator.proto.node.OrderResult;
import dev.stator.proto.node.PeerAddress;
import dev.stator.proto.node.RunningDigest;
import dev.stator.proto.node.VersionedResult;
import dev.stator.proto.wire.ChangeVotersRequest;
import dev.stator.proto.wire.CompareDigestRequest;
import dev.stator.proto.wire.CopyPartitionReply;
import dev.stator.proto.wire.CopyPartitionRequest;
import dev.stator.proto.wire.CreateReplicaRequest;
import dev.stator.proto.wire.DigestRequest;
import dev.stator.proto.wire.FlushReplicaRequest;
import dev.stator.proto.wire.FreezePartitionRequest;
import dev.stator.proto.wire.IndexProgressRequest;
import dev.stator.proto.wire.MergePartitionsRequest;
import dev.stator.proto.wire.NodeServiceGrpc;
import dev.stator.proto.wire.NodeServiceGrpc.NodeServiceBlockingStub;
import dev.stator.proto.wire.NodeStatusRequest;
import dev.stator.proto.wire.OrderReply;
import dev.stator.proto.wire.ProposeCommandRequest;
import dev.stator.proto.wire.RemoveReplicaRequest;
import dev.stator.proto.wire.SeedReplicaRequest;
import dev.stator.proto.wire.ShipIndexRowsReply;
import dev.stator.proto.wire.SplitPartitionRequest;
import dev.stator.proto.wire.StopReplicaRequest;
import dev.stator.proto.wire.TransferLeadershipRequest;
import dev.stator.proto.wire.TrimStreamRequest;
import dev.stator.proto.wire.VerifyRequest;
import dev.stator.runtime.grpc.StatusText;
import io.grpc.Channel;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Client for a storage node's administration service, used by the control plane, other nodes and
 * the admin module. Calls block until the deadline at most. If the node does not respond, orders
 * return {@link OrderResult.Unreachable} and queries throw {@link NodeUnreachableException}.
 * Thread-safe.
 */
public final class NodeClient {
  private final NodeServiceBlockingStub stub;
  private final Duration deadline;

  public NodeClient(Channel channel, Duration deadline) {
    this.stub = NodeServiceGrpc.newBlockingStub(channel);
    this.deadline = deadline;
  }

  /**
   * @param peers all voters of a new group; empty to join a running one
   * @param campaign this node is the group's first leader
   */
  public OrderResult createReplica(
      FencingToken token, PartitionRecord partition, List<PeerAddress> peers, boolean campaign) {
    var request =
        CreateReplicaRequest.newBuilder()
            .setToken(NodeCodec.encode(token))
            .setPartition(ClusterCodec.encode(partition))
            .addAllPeers(peers.stream().map(NodeCodec::encode).toList())
            .setCampaign(campaign)
            .build();
    return order(node -> node.createReplica(request));
  }

  /** Creates a voter's first replica as a copy of the first of {@code voters}. */
  public OrderResult seedReplica(
      FencingToken token, PartitionRecord partition, List<PeerAddress> voters) {
    var request =
        SeedReplicaRequest.newBuilder()
            .setToken(NodeCodec.encode(token))
            .setPartition(ClusterCodec.encode(partition))
            .addAllVoters(voters.stream().map(NodeCodec::encode).toList())
            .build();
    return order(node -> node.seedReplica(request));
  }

  public OrderResult removeReplica(FencingToken token, long partitionId) {
    return remove(token, partitionId, /* keepsFiles= */ false);
  }

  /** Removes a replica, but keeps its files. A node of an earlier release deletes them. */
  public OrderResult setAsideReplica(FencingToken token, long partitionId) {
    return remove(token, partitionId, /* keepsFiles= */ true);
  }

  private OrderResult remove(FencingToken token, long partitionId, boolean keepsFiles) {
    var request =
        RemoveReplicaRequest.newBuilder()
            .setKeepsFiles(keepsFiles)
            .setToken(NodeCodec.encode(token))
            .setPartitionId(partitionId)
            .build();
    return order(node -> node.removeReplica(request));
  }

  /** Stops a replica that has diverged. The control plane then rebuilds it. */
  public OrderResult stopReplica(FencingToken token, long partitionId, String why) {
    var request =
        StopReplicaRequest.newBuilder()
            .setToken(NodeCodec.encode(token))
            .setPartitionId(partitionId)
            .setWhy(why)
            .build();
    return order(node -> node.stopReplica(request));
  }

  /** The partition's leader executes the order only in {@code term}. */
  public OrderResult changeVoters(
      FencingToken token, long partitionId, long term, List<PeerAddress> voters) {
    var request =
        ChangeVotersRequest.newBuilder()
            .setToken(NodeCodec.encode(token))
            .setPartitionId(partitionId)
            .setTerm(term)
            .addAllVoters(voters.stream().map(NodeCodec::encode).toList())
            .build();
    return order(node -> node.changeVoters(request));
  }

  public OrderResult transferLeadership(FencingToken token, long partitionId, String toNode) {
    var request =
        TransferLeadershipRequest.newBuilder()
            .setToken(NodeCodec.encode(token))
            .setPartitionId(partitionId)
            .setTo(toNode)
            .build();
    return order(node -> node.transferLeadership(request));
  }

  /** A command with rows of global indexes, and the partition that should apply it. */
  public record IndexCommand(long partitionId, Bytes bytes) {}

  /**
   * Proposes commands to the node's partitions, and returns a result for each; done means applied.
   * Several commands need cluster version 5. The node then does not wait long for a slow partition,
   * and reports it as working.
   */
  public List<Shipment> shipIndexRows(List<IndexCommand> commands) {
    var request = encode(commands.getFirst());
    commands.stream().skip(1).forEach(command -> request.addMore(encode(command)));
    String failure;
    try {
      var reply = withDeadline().shipIndexRows(request.build());
      if (reply.getMoreCount() == request.getMoreCount()) {
        return Stream.concat(Stream.of(reply), reply.getMoreList().stream())
            .map(NodeClient::decode)
            .toList();
      }
      failure = "the node accepts only one command in a call";
    } catch (StatusRuntimeException e) {
      failure = StatusText.of(e.getStatus());
    }
    return Collections.nCopies(commands.size(), new Shipment(new OrderResult.Unreachable(failure)));
  }

  private static ProposeCommandRequest.Builder encode(IndexCommand command) {
    return ProposeCommandRequest.newBuilder()
        .setPartitionId(command.partitionId())
        .setCommand(WireBytes.out(command.bytes()));
  }

  private static Shipment decode(ShipIndexRowsReply reply) {
    return new Shipment(
        NodeCodec.decode(reply.getOrder()),
        reply.getElsewhereList().stream().map(ClusterCodec::decode).toList(),
        reply.getThrottlesList().stream().map(HeatCodec::decode).toList());
  }

  /**
   * Proposes a command to a partition's log; done means applied.
   *
   * @param command bytes of a Command
   */
  public OrderResult proposeCommand(FencingToken token, long partitionId, Bytes command) {
    return proposeForVersion(token, partitionId, command).order();
  }

  /** Like {@link #proposeCommand}, and also returns the version in the outcome. */
  public VersionedResult proposeForVersion(FencingToken token, long partitionId, Bytes command) {
    var request =
        ProposeCommandRequest.newBuilder()
            .setToken(NodeCodec.encode(token))
            .setPartitionId(partitionId)
            .setCommand(WireBytes.out(command))
            .build();
    try {
      var reply = withDeadline().proposeCommand(request);
      return new VersionedResult(NodeCodec.decode(reply), reply.getVersion());
    } catch (StatusRuntimeException e) {
      return new VersionedResult(new OrderResult.Unreachable(StatusText.of(e.getStatus())), 0);
    }
  }

  /**
   * Asks the partition's leader to split it. Repeat while the result is {@link
   * OrderResult.Working}.
   *
   * @param rangeEpoch the epoch of the range to split
   * @param at the child's first key, or empty to split near the middle
   */
  public Cut splitPartition(
      FencingToken token, long jobId, long partitionId, long rangeEpoch, Bytes at, long childId) {
    var request =
        SplitPartitionRequest.newBuilder()
            .setToken(NodeCodec.encode(token))
            .setJobId(jobId)
            .setPartitionId(partitionId)
            .setRangeEpoch(rangeEpoch)
            .setAt(WireBytes.out(at))
            .setChildId(childId)
            .build();
    try {
      var reply = withDeadline().splitPartition(request);
      return new Cut(NodeCodec.decode(reply.getOrder()), Bytes.wrap(reply.getAt().toByteArray()));
    } catch (StatusRuntimeException e) {
      return new Cut(new OrderResult.Unreachable(StatusText.of(e.getStatus())), Bytes.EMPTY);
    }
  }

  /**
   * Asks the partition's leader to merge its right neighbour into it. Repeat while the result is
   * {@link OrderResult.Working}. A refused merge leaves no state.
   *
   * @param cancel cancels the merge unless it has committed
   */
  public OrderResult mergePartitions(
      FencingToken token, long jobId, PartitionRecord left, PartitionRecord right, boolean cancel) {
    var request =
        MergePartitionsRequest.newBuilder()
            .setToken(NodeCodec.encode(token))
            .setJobId(jobId)
            .setLeft(ClusterCodec.encode(left))
            .setRight(ClusterCodec.encode(right))
            .setCancel(cancel)
            .build();
    return order(node -> node.mergePartitions(request));
  }

  /** Asks the partition's leader to freeze it for a merge. */
  public OrderResult freezePartition(
      long jobId, long partitionId, long rangeEpoch, long survivorId) {
    var request =
        FreezePartitionRequest.newBuilder()
            .setJobId(jobId)
            .setPartitionId(partitionId)
            .setRangeEpoch(rangeEpoch)
            .setSurvivorId(survivorId)
            .build();
    return order(node -> node.freezePartition(request));
  }

  /** Reads the next part of the replica's rows, from {@code start} on. */
  public Copied<LogCommand.CopiedPart> copyPart(
      long partitionId, Bytes start, @Nullable Bytes end) {
    var part = CopyPartitionRequest.Part.newBuilder().setStart(WireBytes.out(start));
    if (end != null) {
      part.setEnd(WireBytes.out(end));
    }
    return copied(
        CopyPartitionRequest.newBuilder().setPartitionId(partitionId).setPart(part).build(),
        reply -> MergeCodec.fromMessage(reply.getPart()));
  }

  /** Returns the digests of consecutive parts, which are given by their first keys. */
  public Copied<List<Bytes>> copyDigests(
      long partitionId, List<Bytes> starts, @Nullable Bytes end) {
    var parts = CopyPartitionRequest.Digests.newBuilder();
    starts.forEach(start -> parts.addStarts(WireBytes.out(start)));
    if (end != null) {
      parts.setEnd(WireBytes.out(end));
    }
    return copied(
        CopyPartitionRequest.newBuilder().setPartitionId(partitionId).setDigests(parts).build(),
        reply -> reply.getDigestsList().stream().map(WireBytes::in).toList());
  }

  /** Reads a page of the replica's deduplication records, skipping the first {@code behind}. */
  public Copied<Bytes> copyOutcomes(long partitionId, long behind) {
    return copied(
        CopyPartitionRequest.newBuilder()
            .setPartitionId(partitionId)
            .setOutcomesBehind(behind)
            .build(),
        reply -> WireBytes.in(reply.getOutcomes()));
  }

  /** Reads the replica's state other than its rows. */
  public Copied<LogCommand.CopiedFacts> copyFacts(long partitionId) {
    return copied(
        CopyPartitionRequest.newBuilder().setPartitionId(partitionId).setFacts(true).build(),
        reply -> MergeCodec.fromMessage(reply.getFacts()));
  }

  private <T> Copied<T> copied(
      CopyPartitionRequest request, Function<CopyPartitionReply, T> content) {
    return query(() -> {
      var reply = withDeadline().copyPartition(request);
      return new Copied<>(reply.getFrozenFor(), reply.getRangeEpoch(), content.apply(reply));
    });
  }

  /**
   * Asks the partition's leader to delete a table's stream records older than {@code keep}. One
   * call chooses the records and a second deletes them, so a late copy of either deletes no others.
   *
   * @param term the partition's Raft term. A leader in another term replies {@link
   *     OrderResult.NotLeader} with its own ID
   */
  public OrderResult trimStream(long partitionId, long term, int tableId, Duration keep) {
    var request =
        TrimStreamRequest.newBuilder()
            .setPartitionId(partitionId)
            .setTableId(tableId)
            .setTerm(term)
            .setKeepMillis(keep.toMillis());
    return order(node -> {
      var plan = node.trimStream(request.setPlanOnly(true).build());
      // There is no command after a refusal, or if a node of an earlier release has trimmed.
      return plan.getPlannedTrim().isEmpty()
          ? plan
          : node.trimStream(
              request.setPlanOnly(false).setPlannedTrim(plan.getPlannedTrim()).build());
    });
  }

  /** Makes what the node's replica has applied durable. */
  public OrderResult flushReplica(long partitionId) {
    var request = FlushReplicaRequest.newBuilder().setPartitionId(partitionId).build();
    return order(node -> node.flushReplica(request));
  }

  /** Asks every replica, through the log, for a digest of its rows. */
  public Verification verify(FencingToken token, long partitionId, long verifyId) {
    var request =
        VerifyRequest.newBuilder()
            .setToken(NodeCodec.encode(token))
            .setPartitionId(partitionId)
            .setVerifyId(verifyId)
            .build();
    try {
      var reply = withDeadline().verify(request);
      return new Verification(NodeCodec.decode(reply.getOrder()), reply.getIndex());
    } catch (StatusRuntimeException e) {
      return new Verification(new OrderResult.Unreachable(StatusText.of(e.getStatus())), -1);
    }
  }

  /**
   * Asks the partition's leader for the progress of an index backfill.
   *
   * @param rangeEpoch the expected epoch of the partition's range
   */
  public Backfill indexProgress(long partitionId, long rangeEpoch, int tableId, int indexId) {
    var request =
        IndexProgressRequest.newBuilder()
            .setPartitionId(partitionId)
            .setRangeEpoch(rangeEpoch)
            .setTableId(tableId)
            .setIndexId(indexId)
            .build();
    try {
      var reply = withDeadline().indexProgress(request);
      return new Backfill(
          NodeCodec.decode(reply.getOrder()), reply.getItemsDone(), reply.getItemsAbout());
    } catch (StatusRuntimeException e) {
      return Backfill.unknown(new OrderResult.Unreachable(StatusText.of(e.getStatus())));
    }
  }

  public ReplicaDigest digestAt(long partitionId, long verifyId) {
    var request =
        DigestRequest.newBuilder().setPartitionId(partitionId).setVerifyId(verifyId).build();
    return query(() -> {
      var reply = withDeadline().digestAt(request);
      return new ReplicaDigest(
          reply.getReady(),
          reply.getBegun(),
          reply.getIndex(),
          reply.getDigest(),
          reply.getRows(),
          reply.getBroken(),
          reply.getReadBytes());
    });
  }

  /**
   * Returns the replica's running digest at the index of {@code own}, or its newest if it is not
   * that far.
   *
   * @param dispute whether a replica that differs must stop serving until a majority confirms it
   */
  public RunningDigest compareDigest(long partitionId, RunningDigest own, boolean dispute) {
    var request =
        CompareDigestRequest.newBuilder()
            .setPartitionId(partitionId)
            .setIndex(own.index())
            .setDigest(own.digest())
            .setDispute(dispute)
            .build();
    var reply = query(() -> withDeadline().compareDigest(request));
    return new RunningDigest(reply.getIndex(), reply.getDigest());
  }

  public NodeReport status() {
    return query(
        () -> NodeCodec.decode(withDeadline().status(NodeStatusRequest.getDefaultInstance())));
  }

  private NodeServiceBlockingStub withDeadline() {
    return stub.withDeadlineAfter(deadline.toMillis(), TimeUnit.MILLISECONDS);
  }

  private OrderResult order(Function<NodeServiceBlockingStub, OrderReply> call) {
    try {
      return NodeCodec.decode(call.apply(withDeadline()));
    } catch (StatusRuntimeException e) {
      return new OrderResult.Unreachable(StatusText.of(e.getStatus()));
    }
  }

  private static <T> T query(Supplier<T> call) {
    try {
      return call.get();
    } catch (StatusRuntimeException e) {
      throw new NodeUnreachableException(StatusText.of(e.getStatus()), e);
    }
  }

  /**
   * Data read from a replica.
   *
   * @param frozenFor the merge job for which the partition was frozen during the read, or 0
   */
  public record Copied<T>(long frozenFor, long rangeEpoch, T content) {}

  /**
   * @param elsewhere where parts of the partition's former range are known to be
   * @param throttles the indexes that are over their write limit in the partition
   */
  public record Shipment(
      OrderResult order, List<PartitionRecord> elsewhere, List<IndexThrottle> throttles) {
    public Shipment {
      elsewhere = List.copyOf(elsewhere);
      throttles = List.copyOf(throttles);
    }

    public Shipment(OrderResult order, List<PartitionRecord> elsewhere) {
      this(order, elsewhere, List.of());
    }

    public Shipment(OrderResult order) {
      this(order, List.of());
    }
  }

  /**
   * @param at where the partition was split; meaningful when the order is done
   */
  public record Cut(OrderResult order, Bytes at) {}

  /**
   * A partition's progress in backfilling an index.
   *
   * @param order done when all items are indexed and their rows have reached the other partitions
   * @param itemsAbout the approximate number of the table's items in the partition
   */
  public record Backfill(OrderResult order, long itemsDone, long itemsAbout) {
    /** The result for a partition that reported no progress. */
    public static Backfill unknown(OrderResult why) {
      return new Backfill(why, 0, 0);
    }

    /** Whether the partition reported its progress. */
    public boolean said() {
      return order instanceof OrderResult.Done || order instanceof OrderResult.Working;
    }
  }

  /**
   * @param index the digest will be of the state after this entry; meaningful when the order is
   *     done
   */
  public record Verification(OrderResult order, long index) {}

  /**
   * @param ready false: not applied yet, or still computing
   * @param begun the digest is ready or being computed; false before the entry is applied, and if
   *     the replica skipped or cancelled the pass
   * @param broken why the store could not be read, or empty
   * @param readBytes how much a running pass has read; otherwise 0
   */
  public record ReplicaDigest(
      boolean ready,
      boolean begun,
      long index,
      long digest,
      long rows,
      String broken,
      long readBytes) {
    public ReplicaDigest(
        boolean ready, boolean begun, long index, long digest, long rows, String broken) {
      this(ready, begun, index, digest, rows, broken, 0);
    }

    public static ReplicaDigest pending(boolean begun, long readBytes) {
      return new ReplicaDigest(false, begun, -1, 0, 0, "", readBytes);
    }
  }
}
