package dev.stator.storage.snapshot;

import dev.stator.proto.wire.FetchSnapshotRequest;
import dev.stator.proto.wire.NodeServiceGrpc;
import dev.stator.proto.wire.SnapshotChunk;
import dev.stator.replication.LogPosition;
import dev.stator.replication.Peer;
import dev.stator.runtime.admission.BackgroundPacer;
import dev.stator.runtime.grpc.GrpcChannels;
import dev.stator.runtime.grpc.GrpcServer;
import dev.stator.storage.failpoint.Failpoints;
import dev.stator.storage.fixture.TestReplica;
import dev.stator.storage.store.StoreResources;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerInterceptors;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.NullMarked;

/** Two real stores and a real gRPC connection, with a manual clock and a hook on every chunk. */
@NullMarked
final class TransferFixture implements AutoCloseable {
  final StoreResources resources = StoreResources.open(64 << 20, 48 << 20);
  final AtomicLong nanos = new AtomicLong();
  final TestReplica source;
  final TestReplica target;

  /** The chunks that were sent since the start of the last {@link #fetch}. */
  final List<SnapshotChunk> sent = new CopyOnWriteArrayList<>();

  /** Runs on the sender's thread. It can change a chunk, block, or throw to break the call. */
  volatile UnaryOperator<SnapshotChunk> wire = chunk -> chunk;

  /** The oldest entry in the sender's Raft log. */
  volatile long firstLogIndex;

  volatile boolean diskExhausted;
  volatile SnapshotSender sender = newSender();
  volatile SnapshotFetcher fetcher;
  final Peer peer;

  private final GrpcChannels channels = new GrpcChannels();
  private final GrpcServer server;

  TransferFixture(Path root) throws IOException {
    fetcher = newFetcher();
    source = TestReplica.make(root.resolve("source"), resources);
    target =
        TestReplica.make(
            root.resolve("target"), resources, (id, from, to) -> fetcher.fetch(id, from, to));
    server =
        GrpcServer.start(
            "127.0.0.1", 0, () -> ServerInterceptors.intercept(new Service(), new WireHook()));
    peer = new Peer("n1", "", "127.0.0.1:" + server.port());
  }

  private SnapshotSender newSender() {
    return new SnapshotSender(1L << 30, BackgroundPacer.idle(), nanos::get);
  }

  private SnapshotFetcher newFetcher() {
    return new SnapshotFetcher(
        "n2", channels::to, Failpoints.NONE, () -> diskExhausted, nanos::get);
  }

  LogPosition fetch() throws IOException {
    sent.clear();
    return target.current().fetch(peer);
  }

  /** Starts a transfer that never requests a chunk. */
  void stalledFetch(String nodeId) {
    var call =
        channels
            .to(peer.serviceAddress())
            .newCall(NodeServiceGrpc.getFetchSnapshotMethod(), CallOptions.DEFAULT);
    call.start(new ClientCall.Listener<>() {}, new Metadata());
    call.sendMessage(
        FetchSnapshotRequest.newBuilder()
            .setPartitionId(TestReplica.ID)
            .setFetcher(nodeId)
            .build());
    call.halfClose();
  }

  long sentDataBytes() {
    return sent.stream().mapToLong(chunk -> chunk.getData().size()).sum();
  }

  SnapshotChunk.SnapshotManifest manifest() {
    return sent.stream().filter(SnapshotChunk::hasManifest).findFirst().orElseThrow().getManifest();
  }

  void restartFetcher() throws IOException {
    fetcher = newFetcher();
    target.crash();
  }

  /** Replaces the fetcher with one that never times out. */
  void stopFetcherClock() {
    fetcher = new SnapshotFetcher("n2", channels::to, Failpoints.NONE, () -> false, () -> 0);
  }

  void restartSender() throws IOException {
    sender = newSender();
    source.crash();
  }

  @Override
  public void close() {
    channels.close();
    server.close();
    source.close();
    target.close();
    resources.close();
  }

  private final class Service extends NodeServiceGrpc.NodeServiceImplBase {
    @Override
    public void fetchSnapshot(FetchSnapshotRequest request, StreamObserver<SnapshotChunk> reply) {
      sender.send(
          request,
          new SnapshotSender.Source(
              source.current(), source.folder(), index -> index + 1 >= firstLogIndex, () -> true),
          (ServerCallStreamObserver<SnapshotChunk>) reply);
    }
  }

  private final class WireHook implements ServerInterceptor {
    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
        ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
      var hooked =
          new SimpleForwardingServerCall<Q, R>(call) {
            @Override
            @SuppressWarnings("unchecked") // the service has only this method
            public void sendMessage(R message) {
              var chunk = wire.apply((SnapshotChunk) message);
              sent.add(chunk);
              super.sendMessage((R) chunk);
            }
          };
      return next.startCall(hooked, headers);
    }
  }
}
