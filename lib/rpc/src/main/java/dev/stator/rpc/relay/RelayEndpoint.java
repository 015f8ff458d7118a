package dev.stator.rpc.relay;

import com.google.protobuf.ByteString;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.proto.wire.PingMessage;
import dev.stator.proto.wire.TunnelChunk;
import dev.stator.runtime.grpc.GrpcChannels;
import dev.stator.runtime.net.HostResolver;
import dev.stator.runtime.net.SimulatedNetwork;
import io.grpc.BindableService;
import io.grpc.CallOptions;
import io.grpc.Context;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.net.Proxy;
import java.net.Socket;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Answers pings, and copies bytes between a caller and the service port of one of this server's
 * peers. It always connects directly, so a call takes at most one extra hop. The peer authenticates
 * and authorizes the original caller.
 */
public final class RelayEndpoint implements BindableService {
  /** Each tunnel holds at most one flow control window and a few chunks. */
  private static final int TUNNELS_MAX = 64;

  private static final int CHUNK_BYTES = 32 << 10;
  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(2);
  private static final long READY_POLL_NANOS = 500_000;

  private final RelayService service;
  private final GrpcChannels channels;
  private final Predicate<String> isPeer;
  private final Semaphore tunnels = new Semaphore(TUNNELS_MAX);

  /**
   * @param isPeer whether an address is the service address of a server with this one's role
   */
  public RelayEndpoint(RelayService service, GrpcChannels channels, Predicate<String> isPeer) {
    this.service = service;
    this.channels = channels;
    this.isPeer = isPeer;
  }

  public static RelayEndpoint forNode(GrpcChannels channels, Supplier<ClusterImage> map) {
    return new RelayEndpoint(
        RelayService.NODES,
        channels,
        address -> PeerRoutes.nodesOf(map.get()).containsKey(address));
  }

  @Override
  public ServerServiceDefinition bindService() {
    return ServerServiceDefinition.builder(
            Objects.requireNonNull(service.pingMethod().getServiceName()))
        .addMethod(
            service.pingMethod(),
            ServerCalls.asyncUnaryCall((_, reply) -> {
              reply.onNext(PingMessage.getDefaultInstance());
              reply.onCompleted();
            }))
        .addMethod(service.relayMethod(), ServerCalls.asyncBidiStreamingCall(this::relay))
        .build();
  }

  private StreamObserver<TunnelChunk> relay(StreamObserver<TunnelChunk> replies) {
    var caller = (ServerCallStreamObserver<TunnelChunk>) replies;
    caller.setOnCancelHandler(() -> {}); // makes onNext discard chunks instead of throwing
    var connection = new RelayedConnection(caller, Context.current());
    // Unlike the cancel handler, this also runs while onNext is blocked.
    Context.current().addListener(_ -> connection.closeSocket(), Runnable::run);
    return connection;
  }

  private final class RelayedConnection implements StreamObserver<TunnelChunk> {
    private final ServerCallStreamObserver<TunnelChunk> caller;
    private final Context call;
    private final Socket socket = new Socket(Proxy.NO_PROXY);
    private boolean started;

    RelayedConnection(ServerCallStreamObserver<TunnelChunk> caller, Context call) {
      this.caller = caller;
      this.call = call;
    }

    @Override
    public void onNext(TunnelChunk chunk) {
      if (!started) {
        started = true;
        var status = connect(chunk.getTarget());
        if (!status.isOk()) {
          closeSocket();
          caller.onError(status.asException());
          return;
        }
        Thread.ofVirtual().name("relay").start(this::copyToCaller);
      }
      try {
        chunk.getData().writeTo(socket.getOutputStream());
      } catch (IOException e) {
        closeSocket();
      }
    }

    /** Takes one of the permits if it succeeds. */
    private Status connect(String target) {
      if (!isPeer.test(target)) {
        return Status.PERMISSION_DENIED.withDescription("the target is not a peer of this server");
      }
      // A node can register any address, and an old address can now belong to another program.
      if (!service
          .ping(
              channels.to(target, PeerLink.PROBE_CONNECTION), CallOptions.DEFAULT, CONNECT_TIMEOUT)
          .join()
          .answered()) {
        return Status.UNAVAILABLE.withDescription("the target does not answer");
      }
      try {
        socket.setTcpNoDelay(true);
        SimulatedNetwork.PROCESS.connect(
            socket, HostResolver.SYSTEM.resolve(target), (int) CONNECT_TIMEOUT.toMillis());
      } catch (IOException e) {
        return Status.UNAVAILABLE.withDescription(e.getMessage());
      }
      return tunnels.tryAcquire()
          ? Status.OK
          : Status.RESOURCE_EXHAUSTED.withDescription("this server relays too many connections");
    }

    private void copyToCaller() {
      try {
        copyUntilClosed();
        caller.onCompleted();
      } catch (RejectedExecutionException e) {
        // The server has shut down.
      } finally {
        tunnels.release();
      }
    }

    private void copyUntilClosed() {
      try (socket) {
        var in = socket.getInputStream();
        var buffer = new byte[CHUNK_BYTES];
        for (int count = in.read(buffer);
            count >= 0 && !call.isCancelled();
            count = in.read(buffer)) {
          caller.onNext(
              TunnelChunk.newBuilder().setData(ByteString.copyFrom(buffer, 0, count)).build());
          while (!caller.isReady() && !call.isCancelled()) {
            LockSupport.parkNanos(READY_POLL_NANOS);
          }
        }
      } catch (IOException e) {
        // The caller sees a closed connection.
      }
    }

    void closeSocket() {
      try {
        socket.close();
      } catch (IOException e) {
        // The socket is closed nevertheless.
      }
    }

    @Override
    public void onError(Throwable failure) {
      closeSocket();
    }

    @Override
    public void onCompleted() {
      closeSocket();
      if (!started) {
        caller.onCompleted();
      }
    }
  }
}
