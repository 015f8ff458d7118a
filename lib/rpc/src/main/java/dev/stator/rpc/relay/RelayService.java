package dev.stator.rpc.relay;

import com.google.protobuf.UnsafeByteOperations;
import dev.stator.proto.wire.MemberRelayServiceGrpc;
import dev.stator.proto.wire.NodeRelayServiceGrpc;
import dev.stator.proto.wire.PingMessage;
import dev.stator.proto.wire.TunnelChunk;
import dev.stator.runtime.grpc.Tunnel;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** The relay RPCs of one role, and their client. Each role has its own access rules. */
public enum RelayService {
  NODES,
  MEMBERS;

  /** The result of a ping, and the time until it was known. */
  record Ping(Status.Code code, long nanos) {
    /** A server of an earlier release answers UNIMPLEMENTED. */
    boolean answered() {
      return code == Status.Code.OK || code == Status.Code.UNIMPLEMENTED;
    }

    boolean timedOut() {
      return code == Status.Code.DEADLINE_EXCEEDED;
    }
  }

  MethodDescriptor<PingMessage, PingMessage> pingMethod() {
    return this == NODES
        ? NodeRelayServiceGrpc.getPingMethod()
        : MemberRelayServiceGrpc.getPingMethod();
  }

  MethodDescriptor<TunnelChunk, TunnelChunk> relayMethod() {
    return this == NODES
        ? NodeRelayServiceGrpc.getRelayMethod()
        : MemberRelayServiceGrpc.getRelayMethod();
  }

  /** The result always completes normally, at the latest after the timeout. */
  CompletableFuture<Ping> ping(Channel channel, CallOptions options, Duration timeout) {
    var result = new CompletableFuture<Ping>();
    long startNanos = System.nanoTime();
    var call = channel.newCall(pingMethod(), options.withDeadlineAfter(timeout));
    call.start(
        new ClientCall.Listener<>() {
          @Override
          public void onClose(Status status, Metadata trailers) {
            result.complete(new Ping(status.getCode(), System.nanoTime() - startNanos));
          }
        },
        new Metadata());
    call.request(1);
    call.sendMessage(PingMessage.getDefaultInstance());
    call.halfClose();
    return result;
  }

  /** Opens a byte stream to {@code target}, as {@link Tunnel.Dialer} requires. */
  StreamObserver<byte[]> dial(Channel relay, String target, StreamObserver<byte[]> received) {
    var call = relay.newCall(relayMethod(), CallOptions.DEFAULT);
    call.start(
        new ClientCall.Listener<>() {
          @Override
          public void onMessage(TunnelChunk chunk) {
            received.onNext(chunk.getData().toByteArray());
            call.request(1);
          }

          @Override
          public void onClose(Status status, Metadata trailers) {
            received.onCompleted();
          }
        },
        new Metadata());
    call.request(1);
    call.sendMessage(TunnelChunk.newBuilder().setTarget(target).build());
    return new ChunkSender(call);
  }

  private record ChunkSender(ClientCall<TunnelChunk, TunnelChunk> call)
      implements StreamObserver<byte[]> {
    @Override
    public void onNext(byte[] bytes) {
      call.sendMessage(
          TunnelChunk.newBuilder().setData(UnsafeByteOperations.unsafeWrap(bytes)).build());
    }

    @Override
    public void onError(Throwable failure) {
      onCompleted();
    }

    @Override
    public void onCompleted() {
      call.cancel("the tunnel was closed", null);
    }
  }
}
