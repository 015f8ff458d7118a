package dev.stator.storage.serving;

import dev.stator.model.Bytes;
import dev.stator.model.write.Outcome;
import dev.stator.proto.item.ReplicaVersion;
import dev.stator.proto.item.StorageCall;
import dev.stator.proto.item.StorageReply;
import dev.stator.replication.ReplicatedLog;
import dev.stator.rpc.node.CallContext;
import dev.stator.storage.partition.PartitionStateMachine;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** The entry point for calls to one replica. Thread-safe; never blocks. */
public final class Partition implements CallHandler {
  private final long partitionId;
  private final ReplicatedLog<Outcome> log;
  private final PartitionStateMachine state;
  private final PartitionReads reads;
  private final PartitionWrites writes;
  private volatile CallHandler handler = this::callCore;

  public Partition(
      long partitionId,
      ReplicatedLog<Outcome> log,
      PartitionStateMachine state,
      CallResources resources,
      WriteRefusal refusal) {
    this.partitionId = partitionId;
    this.log = log;
    this.state = state;
    this.reads = new PartitionReads(log, state, resources);
    this.writes = new PartitionWrites(log, state, resources, refusal);
  }

  /** Puts a feature's handler in front of the current one. Used before the first call. */
  public synchronized void intercept(UnaryOperator<CallHandler> decorator) {
    handler = decorator.apply(handler);
  }

  @Override
  public CompletableFuture<StorageReply> call(StorageCall call, CallContext context) {
    if (state.digests().isDisputed()) { // INV-7
      return CompletableFuture.completedFuture(
          new StorageReply.Unavailable(
              "the replicas of the partition differ, and no majority has confirmed this one yet"));
    }
    return handler.call(call, context);
  }

  private CompletableFuture<StorageReply> callCore(StorageCall call, CallContext context) {
    return switch (call) {
      case StorageCall.Write write -> writes.write(write.command(), context);
      case StorageCall.Get get -> reads.get(get, context);
      case StorageCall.GetMany get -> reads.getMany(get, context);
      case StorageCall.Range range -> reads.range(range, context);
      case StorageCall.Count count -> reads.count(count, context);
      default ->
          throw new IllegalStateException("No feature answers " + call.getClass().getSimpleName());
    };
  }

  /**
   * Proposes a command that follows from writes that were already accepted, such as rows of a
   * global index. It passes neither the gate nor a feature's backpressure, because both wait for
   * it.
   */
  public CompletableFuture<StorageReply> proposeDerived(Bytes command) {
    return writes.derived(command);
  }

  /** Whether the node accepts new data, which it does not while its disk is nearly full. */
  public boolean acceptsData() {
    return writes.acceptsData();
  }

  /** Returns null if this replica serves as the leader, or its node is slow. */
  public @Nullable ReplicaVersion followerVersion() {
    return log.servingTerm() == 0 && state.isFitToLead() ? state.version() : null;
  }

  public long partitionId() {
    return partitionId;
  }

  public ReplicatedLog<Outcome> log() {
    return log;
  }

  public PartitionStateMachine state() {
    return state;
  }

  public PartitionReads reads() {
    return reads;
  }

  /** Returns the gate that every proposal which changes items must pass. */
  public WriteGate writeGate() {
    return writes.gate;
  }

  public long readsServed() {
    return reads.served();
  }

  public WriteAdmission admission() {
    return writes.admission;
  }
}
