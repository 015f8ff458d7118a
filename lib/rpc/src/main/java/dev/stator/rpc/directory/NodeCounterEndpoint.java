package dev.stator.rpc.directory;

import dev.stator.proto.wire.NodeCounterServiceGrpc;
import dev.stator.proto.wire.ReadCounterReply;
import dev.stator.proto.wire.ReadCounterRequest;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Tells a starting member which of its {@link DirectoryCounters} this storage node has seen. */
public final class NodeCounterEndpoint extends NodeCounterServiceGrpc.NodeCounterServiceImplBase {
  private final Supplier<@Nullable DirectoryCounters> counters;

  /**
   * @param counters returns null until the node has an identity
   */
  public NodeCounterEndpoint(Supplier<@Nullable DirectoryCounters> counters) {
    this.counters = counters;
  }

  @Override
  public void readCounter(ReadCounterRequest request, StreamObserver<ReadCounterReply> reply) {
    var own = counters.get();
    if (own == null) {
      reply.onError(Status.UNAVAILABLE.withDescription("the node is starting").asException());
      return;
    }
    reply.onNext(
        ReadCounterReply.newBuilder()
            .setDirectoryId(own.stored().getDirectoryId())
            .setSeen(own.seen(request.getDirectoryId()))
            .setKnownMillis(own.knownMillis(request.getDirectoryId()))
            .build());
    reply.onCompleted();
  }
}
