package dev.stator.rpc.directory;

import dev.stator.proto.wire.ExchangeCountersReply;
import dev.stator.proto.wire.ExchangeCountersRequest;
import dev.stator.proto.wire.MemberCounterServiceGrpc;
import io.grpc.Status;
import io.grpc.StatusException;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A member's side of the exchange of {@link DirectoryCounters}. It needs no leader. */
public final class MemberCounterEndpoint
    extends MemberCounterServiceGrpc.MemberCounterServiceImplBase {
  private static final Logger LOG = LoggerFactory.getLogger(MemberCounterEndpoint.class);

  private final DirectoryCounters counters;
  private final Supplier<String> callerHost;
  private final NodeProcesses processes;

  /**
   * @param callerHost returns the IP address of the current call
   */
  public MemberCounterEndpoint(
      DirectoryCounters counters, Supplier<String> callerHost, LongSupplier nanoTime) {
    this.counters = counters;
    this.callerHost = callerHost;
    this.processes = new NodeProcesses(nanoTime);
  }

  @Override
  public void exchangeCounters(
      ExchangeCountersRequest request, StreamObserver<ExchangeCountersReply> reply) {
    try {
      reply.onNext(exchange(request));
      reply.onCompleted();
    } catch (StatusException e) {
      reply.onError(e);
    } catch (IllegalArgumentException e) {
      reply.onError(Status.INVALID_ARGUMENT.withDescription(e.getMessage()).asException());
    }
  }

  private ExchangeCountersReply exchange(ExchangeCountersRequest request) throws StatusException {
    String ownId = counters.stored().getDirectoryId();
    String nodeId = request.getCounters().getDirectoryId();
    var ofNode = DirectoryCounters.forPeer(request.getCounters(), ownId);
    counters.record(nodeId, request.getServiceAddress(), ofNode.getOwn());
    long seen = counters.seen(nodeId);
    var verdict =
        processes.called(
            new NodeProcesses.Call(
                nodeId,
                request.getProcessId(),
                callerHost.get(),
                Duration.ofMillis(request.getUptimeMillis()),
                request.getNonce(),
                ofNode.getOwn() < seen));
    if (verdict.duplicateOf() != null) {
      String reason =
          "Node %s is already running at %s, so the process at %s uses a copy of its data directory. Check which of the two has the right disk. To add a node, move the copy aside, and give the node its own address."
              .formatted(
                  nodeId.substring(nodeId.indexOf('/') + 1),
                  verdict.duplicateOf(),
                  callerHost.get());
      LOG.warn("Refused a storage node: {}", reason);
      throw Status.ALREADY_EXISTS.withDescription(reason).asException();
    }
    counters.compare(nodeId, ofNode.getSeen());
    return ExchangeCountersReply.newBuilder()
        .setDirectoryId(ownId)
        .setOwn(counters.own(nodeId))
        .setSeen(seen)
        .setKnownMillis(counters.knownMillis(nodeId))
        .setNonce(verdict.nonce())
        .setContested(verdict.contested())
        .build();
  }
}
