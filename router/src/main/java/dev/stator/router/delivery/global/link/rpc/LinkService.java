package dev.stator.router.delivery.global.link.rpc;

import dev.stator.model.error.RequestException;
import dev.stator.model.global.link.ChangeBatch;
import dev.stator.model.global.link.ReplicationState;
import dev.stator.proto.global.LinkCodec;
import dev.stator.proto.wire.LinkApplyReply;
import dev.stator.proto.wire.LinkApplyRequest;
import dev.stator.proto.wire.LinkServiceGrpc;
import dev.stator.proto.wire.LinkStateMessage;
import dev.stator.proto.wire.LinkStateRequest;
import dev.stator.router.delivery.region.RegionCaller;
import dev.stator.runtime.memory.MemoryAccount;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** Serves the replication RPCs on the region port. */
public final class LinkService extends LinkServiceGrpc.LinkServiceImplBase {
  /** A batch is held as a message, as log commands and as calls to storage nodes. */
  private static final int COPIES_IN_MEMORY = 3;

  private static final int CHANGE_OVERHEAD_BYTES = 256;

  /** This region's replicas. Called concurrently, on virtual threads. */
  public interface Replicas {
    /** Returns null if this region has no such replica. */
    @Nullable ReplicationState state(String globalId);

    /**
     * Applies a batch. Returns false if the replica does not admit its source or is not its target.
     *
     * @throws IllegalArgumentException if a change is malformed
     * @throws RequestException if storage is unavailable or overloaded, or the cluster is replaced
     */
    boolean apply(ChangeBatch batch) throws InterruptedException;
  }

  private final Replicas replicas;
  private final MemoryAccount memory;
  private final AtomicLong heldBytes = new AtomicLong();

  public LinkService(Replicas replicas, MemoryAccount memory) {
    this.replicas = replicas;
    this.memory = memory;
  }

  @Override
  public void getState(LinkStateRequest request, StreamObserver<LinkStateMessage> reply) {
    var state = replicas.state(request.getGlobalId());
    if (state == null) {
      reply.onError(
          Status.NOT_FOUND.withDescription("This region has no such replica.").asException());
      return;
    }
    reply.onNext(LinkCodec.encode(state));
    reply.onCompleted();
  }

  @Override
  public void apply(LinkApplyRequest request, StreamObserver<LinkApplyReply> reply) {
    var status = applyWithinBudget(request);
    if (status.isOk()) {
      reply.onNext(LinkApplyReply.getDefaultInstance());
      reply.onCompleted();
    } else {
      reply.onError(status.asException());
    }
  }

  /** It does not wait for memory, because the waiting messages would not be counted. */
  private Status applyWithinBudget(LinkApplyRequest request) {
    if (!RegionCaller.region().equals(request.getSource().getRegion())) {
      return Status.PERMISSION_DENIED.withDescription("A region may send only as itself.");
    }
    long bytes =
        (long) COPIES_IN_MEMORY * request.getSerializedSize()
            + (long) CHANGE_OVERHEAD_BYTES * request.getChangesCount();
    if (!tryReserve(bytes)) {
      return Status.RESOURCE_EXHAUSTED.withDescription("The router has no memory for the batch.");
    }
    try {
      return replicas.apply(LinkCodec.decode(request))
          ? Status.OK
          : Status.FAILED_PRECONDITION.withDescription(
              "The regions do not agree on the table's replicas yet.");
    } catch (IllegalArgumentException e) {
      return Status.INVALID_ARGUMENT.withDescription(e.getMessage());
    } catch (RequestException e) {
      return Status.UNAVAILABLE.withDescription(e.getMessage());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return Status.CANCELLED;
    } finally {
      memory.release(bytes);
      heldBytes.addAndGet(-bytes);
    }
  }

  /** Leaves half of the account to this region's clients, unless a single batch needs more. */
  private boolean tryReserve(long bytes) {
    long others = heldBytes.getAndAdd(bytes);
    if ((others == 0 || others + bytes <= memory.limitBytes() / 2) && memory.tryReserve(bytes)) {
      return true;
    }
    heldBytes.addAndGet(-bytes);
    return false;
  }
}
