package dev.stator.storage.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.archive.store.ObjectStoreConfig;
import dev.stator.model.Bytes;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.ClusterProperties;
import dev.stator.model.cluster.NodeRecord;
import dev.stator.model.cluster.PartitionRecord;
import dev.stator.model.cluster.TableRecord;
import dev.stator.model.heat.HeatReport;
import dev.stator.model.write.Outcome;
import dev.stator.proto.cluster.ImageChunks;
import dev.stator.proto.heat.HeatCodec;
import dev.stator.proto.item.StorageCall;
import dev.stator.proto.item.StorageReply;
import dev.stator.proto.log.CommandCodec;
import dev.stator.proto.log.LogCommand;
import dev.stator.proto.node.FencingToken;
import dev.stator.proto.node.OrderResult;
import dev.stator.proto.node.PeerAddress;
import dev.stator.proto.wire.ControlPlaneServiceGrpc;
import dev.stator.proto.wire.HeartbeatReply;
import dev.stator.proto.wire.HeartbeatRequest;
import dev.stator.proto.wire.HeatReportMessage;
import dev.stator.proto.wire.HeatServiceGrpc;
import dev.stator.proto.wire.MapUpdate;
import dev.stator.proto.wire.RegisterNodeReply;
import dev.stator.proto.wire.RegisterNodeRequest;
import dev.stator.proto.wire.ReportHeatReply;
import dev.stator.proto.wire.WatchRequest;
import dev.stator.rpc.node.NodeClient;
import dev.stator.rpc.node.NodeClient.ReplicaDigest;
import dev.stator.rpc.node.ReplicaRecoveryClient;
import dev.stator.runtime.grpc.GrpcChannels;
import dev.stator.runtime.grpc.GrpcServer;
import dev.stator.runtime.security.Security;
import dev.stator.storage.fixture.Commands;
import dev.stator.storage.store.resources.StoreLimits;
import dev.stator.testing.Await;
import dev.stator.testing.Slow;
import dev.stator.testing.TestPorts;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.prometheus.client.CollectorRegistry;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Real nodes over real Raft and real gRPC; only the control plane is played by the test. */
@NullMarked
@Slow
@Execution(ExecutionMode.CONCURRENT)
abstract class StorageNodesFixture {

  static final long ANY_TERM = 0;

  @TempDir Path root;
  final GrpcChannels channels = new GrpcChannels();
  final Map<String, StorageNode> nodes = new LinkedHashMap<>();
  final AtomicInteger steps = new AtomicInteger();
  final Map<String, HeatReport> heatReports = new ConcurrentHashMap<>();
  final Map<String, CollectorRegistry> metrics = new ConcurrentHashMap<>();

  /** The version of the maps that {@link #publish} creates. */
  int clusterVersion = ClusterImage.EMPTY.clusterVersion();

  private final PlayedControlPlane played = new PlayedControlPlane();
  private GrpcServer controlPlane;

  @SuppressWarnings("NullAway.Init")
  StorageNodesFixture() {}

  @BeforeEach
  void start() throws Exception {
    controlPlane = GrpcServer.start("127.0.0.1", 0, played, new HeatSink());
    for (String az : List.of("A", "B", "C")) {
      startNode(az);
    }
  }

  StorageNode startNode(String az) throws Exception {
    return startNode(az, 0);
  }

  StorageNode startNode(String az, long freeDiskBytesMin) throws Exception {
    // A restarted node is given port 0 and reuses the ports recorded in its data directory.
    boolean restarted = Files.exists(root.resolve(az));
    var base =
        StorageNodeConfig.of(
            root.resolve(az), az, List.of("127.0.0.1:" + controlPlane.port()), Security.NONE);
    var config =
        new StorageNodeConfig(
            base.data(),
            base.region(),
            az,
            base.host(),
            base.bind(),
            restarted ? 0 : TestPorts.reserve(),
            restarted ? 0 : TestPorts.reserve(),
            "",
            base.controlPlane(),
            "",
            base.electionTimeout(),
            false,
            false,
            true,
            base.expiryInterval(),
            new StoreLimits(32 << 20, 16 << 20, freeDiskBytesMin, 0, 64 << 20, 4 << 20),
            base.memory(),
            base.plantedBugs(),
            base.metrics(),
            Security.NONE,
            ObjectStoreConfig.NONE,
            /* sharedProcess= */ null);
    var node = StorageNode.start(config);
    var id = node.registered().get(Await.TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    nodes.put(id, node);
    metrics.put(id, base.metrics());
    return node;
  }

  /** The control plane no longer confirms any clock. */
  void rejectHeartbeats() {
    played.rejectsHeartbeats = true;
  }

  /** The replies to heartbeats now name this term. */
  void announceFencingTerm(long term) {
    played.fencingTerm = term;
  }

  void stopNode(String id) {
    java.util.Objects.requireNonNull(nodes.remove(id)).close();
  }

  @AfterEach
  void stop() {
    CompletableFuture.allOf(
            nodes.values().stream()
                .map(node -> CompletableFuture.runAsync(node::close, Thread::startVirtualThread))
                .toArray(CompletableFuture<?>[]::new))
        .join();
    controlPlane.close();
    channels.close();
  }

  /** Publishes a map with these partitions. */
  void publish(PartitionRecord... partitions) {
    publish(ClusterProperties.EMPTY, partitions);
  }

  void publish(ClusterProperties properties, PartitionRecord... partitions) {
    publish(properties, Map.of(), partitions);
  }

  void publish(
      ClusterProperties properties,
      Map<String, TableRecord> tables,
      PartitionRecord... partitions) {
    var records = new HashMap<String, NodeRecord>();
    nodes.forEach((id, node) ->
        records.put(
            id,
            new NodeRecord(
                id, "r", id, "h", node.raftAddress(), node.serviceAddress(), "", null, false)));
    var byStart = new TreeMap<Bytes, PartitionRecord>();
    for (var partition : partitions) {
      byStart.put(partition.start(), partition);
    }
    played.publish(
        new ClusterImage("test", steps.incrementAndGet(), records, byStart, tables)
            .withClusterVersion(clusterVersion)
            .withProperties(properties));
  }

  /** Publishes a map of a cluster version, without nodes or partitions. */
  void publishVersion(int clusterVersion) {
    played.publish(
        new ClusterImage("test", steps.incrementAndGet(), Map.of(), new TreeMap<>(), Map.of())
            .withClusterVersion(clusterVersion));
  }

  void createPartition() {
    for (String id : nodes.keySet()) {
      assertEquals(
          new OrderResult.Done(),
          client(id).createReplica(token(id), partition(), peers(), id.equals("na")));
    }
  }

  PartitionRecord partition() {
    return new PartitionRecord(1, Bytes.EMPTY, null, 1, List.of("na", "nb", "nc"), "na", true);
  }

  FencingToken token(String id) {
    return new FencingToken(1, steps.incrementAndGet(), id);
  }

  List<PeerAddress> peers() {
    return nodes.entrySet().stream()
        .map(e ->
            new PeerAddress(e.getKey(), e.getValue().raftAddress(), e.getValue().serviceAddress()))
        .toList();
  }

  NodeClient client(String id) {
    return new NodeClient(
        channels.to(java.util.Objects.requireNonNull(nodes.get(id)).serviceAddress()),
        Await.TIMEOUT);
  }

  ReplicaRecoveryClient recoveryClient(String id) {
    return new ReplicaRecoveryClient(
        channels.to(java.util.Objects.requireNonNull(nodes.get(id)).serviceAddress()),
        Await.TIMEOUT);
  }

  void lead(String id) {
    Await.until(
        id + " leads",
        () -> {
          client(leader()).transferLeadership(FencingToken.NONE, 1, id);
          return leader().equals(id);
        });
  }

  String leader() {
    return leader(1);
  }

  /** The node that serves a partition. */
  String leader(long partitionId) {
    return await(() -> {
      for (var id : nodes.keySet()) {
        for (var replica : client(id).status().replicas()) {
          if (replica.serving() && replica.partitionId() == partitionId) {
            return id;
          }
        }
      }
      return null;
    });
  }

  OrderResult propose(LogCommand.Body body) {
    var command = CommandCodec.encode(LogCommand.of(body));
    return await(() ->
        client(leader()).proposeCommand(FencingToken.NONE, 1, command)
                instanceof OrderResult.Done done
            ? done
            : null);
  }

  void put(String id, long n) {
    put(1, id, n);
  }

  void put(long partitionId, String id, long n) {
    var command =
        CommandCodec.encode(
            new LogCommand(
                Commands.requestId(steps.incrementAndGet()),
                0,
                0,
                new LogCommand.WriteItem(Commands.put(id, n))));
    var applied =
        await(() ->
            call(new StorageCall.Write(partitionId, command))
                    instanceof StorageReply.Written(var outcome)
                ? outcome
                : null);
    assertInstanceOf(Outcome.Applied.class, applied);
  }

  Bytes get(String id) {
    return get(1, id);
  }

  Bytes get(long partitionId, String id) {
    var call =
        new StorageCall.Get(
            partitionId, Commands.TABLE.tableId(), Commands.row(Commands.TABLE, id), true);
    return await(() ->
        call(call) instanceof StorageReply.Found(var item, var size, var version) ? item : null);
  }

  @Nullable StorageReply call(StorageCall call) {
    for (var node : nodes.values()) {
      var reply =
          node.exchange().call(call).orTimeout(Await.TIMEOUT.toSeconds(), TimeUnit.SECONDS).join();
      if (reply instanceof StorageReply.Written || reply instanceof StorageReply.Found) {
        return reply;
      }
    }
    return null;
  }

  ReplicaDigest digest(String id, long verifyId) {
    return digest(1, id, verifyId);
  }

  ReplicaDigest digest(long partitionId, String id, long verifyId) {
    return await(() -> {
      var digest = client(id).digestAt(partitionId, verifyId);
      return digest.ready() ? digest : null;
    });
  }

  void assertVerifiedEqual(long verifyId, int replicas) {
    assertVerifiedEqual(1, verifyId, replicas);
  }

  void assertVerifiedEqual(long partitionId, long verifyId, int replicas) {
    await(() ->
        client(leader(partitionId)).verify(FencingToken.NONE, partitionId, verifyId).order()
                instanceof OrderResult.Done
            ? true
            : null);
    var digests = new ArrayList<ReplicaDigest>();
    for (String id : nodes.keySet()) {
      digests.add(digest(partitionId, id, verifyId));
    }
    assertEquals(replicas, digests.size());
    assertEquals(1, digests.stream().distinct().count(), digests.toString());
    assertTrue(digests.getFirst().broken().isEmpty());
  }

  /** Splits and waits until the child is served; returns where it was split. */
  Bytes split(long partitionId, long rangeEpoch, Bytes at, long childId) {
    var cut =
        await(() -> {
          String leader = leader(partitionId);
          var answer =
              client(leader)
                  .splitPartition(
                      token(leader), 100 + childId, partitionId, rangeEpoch, at, childId);
          assertTrue(
              !(answer.order() instanceof OrderResult.Refused
                  || answer.order() instanceof OrderResult.Impossible),
              () -> answer.order().toString());
          return answer.order() instanceof OrderResult.Done ? answer.at() : null;
        });
    leader(childId);
    return cut;
  }

  StorageReply ask(long partitionId, Bytes row) {
    var call = new StorageCall.Get(partitionId, Commands.TABLE.tableId(), row, true);
    return ask(partitionId, call);
  }

  StorageReply ask(long partitionId, StorageCall call) {
    return await(() -> {
      var node = nodes.get(leader(partitionId));
      var reply =
          node == null
              ? null
              : node.exchange()
                  .call(call)
                  .orTimeout(Await.TIMEOUT.toSeconds(), TimeUnit.SECONDS)
                  .join();
      // Leadership may have moved since the lookup.
      return reply instanceof StorageReply.NotLeader ? null : reply;
    });
  }

  StorageReply.Counted count(long partitionId, Bytes from) {
    return assertInstanceOf(
        StorageReply.Counted.class,
        ask(partitionId, new StorageCall.Count(partitionId, Commands.TABLE.tableId(), from)));
  }

  void restartAll() throws Exception {
    var ids = List.copyOf(nodes.keySet());
    for (String id : ids) {
      stopNode(id);
    }
    for (String id : ids) {
      startNode(id.substring(1).toUpperCase(Locale.ROOT));
    }
  }

  /** Polls until the supplier returns a value. */
  static <T> T await(Supplier<@Nullable T> supplier) {
    var result = new AtomicReference<T>();
    Await.until(
        "a result from the nodes",
        () -> {
          result.set(supplier.get());
          return result.get() != null;
        });
    return result.get();
  }

  /** Keeps each node's latest heat report. */
  private final class HeatSink extends HeatServiceGrpc.HeatServiceImplBase {
    @Override
    public void reportHeat(HeatReportMessage request, StreamObserver<ReportHeatReply> reply) {
      heatReports.put(request.getNode().getNodeId(), HeatCodec.decode(request));
      reply.onNext(ReportHeatReply.getDefaultInstance());
      reply.onCompleted();
    }
  }

  /** Gives every node the id that its zone suggests. */
  private static final class PlayedControlPlane
      extends ControlPlaneServiceGrpc.ControlPlaneServiceImplBase {
    private final List<StreamObserver<MapUpdate>> watchers = new ArrayList<>();
    private volatile boolean rejectsHeartbeats;
    private volatile long fencingTerm;
    private ClusterImage image = ClusterImage.EMPTY;

    synchronized void publish(ClusterImage next) {
      image = next;
      watchers.forEach(this::tell);
    }

    private void tell(StreamObserver<MapUpdate> watcher) {
      watcher.onNext(MapUpdate.newBuilder().setImage(new ImageChunks(image).next()).build());
    }

    @Override
    public void registerNode(RegisterNodeRequest request, StreamObserver<RegisterNodeReply> reply) {
      reply.onNext(
          RegisterNodeReply.newBuilder()
              .setClusterId("test")
              .setNodeId("n" + request.getAz().toLowerCase(java.util.Locale.ROOT))
              .build());
      reply.onCompleted();
    }

    @Override
    public void heartbeat(HeartbeatRequest request, StreamObserver<HeartbeatReply> reply) {
      if (rejectsHeartbeats) {
        reply.onError(Status.UNAVAILABLE.asException());
        return;
      }
      reply.onNext(HeartbeatReply.newBuilder().setFencingTerm(fencingTerm).build());
      reply.onCompleted();
    }

    @Override
    public synchronized void watch(WatchRequest request, StreamObserver<MapUpdate> reply) {
      // Without this handler, each update to a disconnected watcher would log an error.
      ((ServerCallStreamObserver<MapUpdate>) reply).setOnCancelHandler(() -> {});
      watchers.add(reply);
      tell(reply);
    }
  }
}
