package dev.stator.chaos.scale;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.NodeRecord;
import dev.stator.model.version.ClusterVersion;
import dev.stator.proto.node.NodeReport;
import dev.stator.proto.upgrade.VersionCodec;
import dev.stator.proto.wire.ControlPlaneServiceGrpc;
import dev.stator.proto.wire.HeartbeatRequest;
import dev.stator.proto.wire.HeatReportMessage;
import dev.stator.proto.wire.HeatServiceGrpc;
import dev.stator.proto.wire.MapUpdate;
import dev.stator.proto.wire.WatchRequest;
import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.ClientCalls;
import io.netty.channel.EventLoop;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A storage node with its own port and connections. It sends heartbeats and load reports at the
 * real intervals, and receives the map's changes without applying them. All nodes run on one event
 * loop.
 */
final class SimulatedNode implements AutoCloseable {
  private static final int RETRY_MILLIS = 250;
  private static final int START_MILLIS_PER_NODE = 10;
  private static final int HEAT_MILLIS = 2_000;

  final NodeRecord record;
  private final EventLoop loop;
  private final SimulatedPartitions partitions;
  private final List<String> members;
  private final Server server;
  private final Map<String, ManagedChannel> channels = new ConcurrentHashMap<>();
  private String leader;
  private ByteString acceptedReport = ByteString.EMPTY;
  private long acceptedId;
  private long heartbeatMillis;
  private volatile long mapVersion;
  private volatile String acceptedBy = "";
  private final AtomicLong heartbeats = new AtomicLong();

  SimulatedNode(int number, EventLoop loop, SimulatedPartitions partitions, List<String> members)
      throws IOException {
    String id = "n" + number;
    this.loop = loop;
    this.partitions = partitions;
    this.members = members;
    this.leader = members.getFirst();
    this.server =
        NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
            .bossEventLoopGroup(loop)
            .workerEventLoopGroup(loop)
            .channelType(NioServerSocketChannel.class)
            .directExecutor()
            .permitKeepAliveTime(1, TimeUnit.SECONDS)
            .permitKeepAliveWithoutCalls(true)
            .addServices(new SimulatedServices(id, partitions).definitions())
            .build()
            .start();
    String address = "127.0.0.1:" + server.getPort();
    this.record =
        new NodeRecord(
            id, "us-east-1", "az" + (number % 3), "127.0.0.1", address, address, "", null, false);
  }

  /** Starts like a node that has the map in its file. */
  void start(ClusterImage image) {
    String clusterId = image.clusterId();
    mapVersion = image.version();
    heartbeatMillis = NodeReport.interval(image.nodes().size()).toMillis();
    var random = ThreadLocalRandom.current();
    int delayMillis = random.nextInt(START_MILLIS_PER_NODE * image.nodes().size());
    after(delayMillis, this::sendHeartbeat);
    after(delayMillis + (long) random.nextInt(HEAT_MILLIS), this::sendHeat);
    after(delayMillis, () -> watch(clusterId, 0));
  }

  /** Returns the address of the member that accepted the last heartbeat, or empty. */
  String acceptedBy() {
    return acceptedBy;
  }

  long heartbeats() {
    return heartbeats.get();
  }

  long mapVersion() {
    return mapVersion;
  }

  private void sendHeartbeat() {
    var reports = partitions.reports(record.nodeId());
    var fields = HeartbeatRequest.newBuilder().setPhysicalMillis(System.currentTimeMillis());
    boolean unchanged = reports.complete().equals(acceptedReport);
    if (unchanged) {
      fields.getChangesBuilder().setBaseReportId(acceptedId);
    }
    acceptedReport = ByteString.EMPTY;
    call(
        ControlPlaneServiceGrpc.getHeartbeatMethod(),
        unchanged ? reports.changes() : reports.complete(),
        fields.build(),
        new Listener<>(
            reply -> {
              acceptedReport = reports.complete();
              acceptedId = reply.getReportId();
              acceptedBy = leader;
              heartbeats.incrementAndGet();
            },
            () -> after(heartbeatMillis, this::sendHeartbeat),
            _ -> tryNextMember()));
  }

  private void tryNextMember() {
    leader = members.get((members.indexOf(leader) + 1) % members.size());
    after(RETRY_MILLIS, this::sendHeartbeat);
  }

  private void sendHeat() {
    var fields =
        HeatReportMessage.newBuilder()
            .setRequestId(ByteString.copyFromUtf8(record.nodeId() + "/" + System.nanoTime()));
    Runnable next = () -> after(HEAT_MILLIS, this::sendHeat);
    call(
        HeatServiceGrpc.getReportHeatMethod(),
        partitions.reports(record.nodeId()).heat(),
        fields.build(),
        new Listener<>(_ -> {}, next, _ -> next.run()));
  }

  /** Protobuf reads the encoded message and the further fields as one message. */
  private <Q extends MessageLite, R> void call(
      MethodDescriptor<Q, R> method, ByteString encoded, Q fields, Listener<R> reply) {
    var call =
        channel(leader)
            .newCall(
                method.toBuilder(EncodedMessages.INSTANCE, method.getResponseMarshaller()).build(),
                CallOptions.DEFAULT.withDeadlineAfter(2, TimeUnit.SECONDS));
    ClientCalls.asyncUnaryCall(call, encoded.concat(fields.toByteString()), reply);
  }

  private void watch(String clusterId, int turn) {
    var request =
        WatchRequest.newBuilder()
            .setClusterId(clusterId)
            .setKnownVersion(mapVersion)
            .setWatcher(record.nodeId())
            .setSupportedVersions(VersionCodec.encode(ClusterVersion.supported()));
    Runnable next = () -> after(RETRY_MILLIS, () -> watch(clusterId, turn + 1));
    ControlPlaneServiceGrpc.newStub(channel(members.get(turn % members.size())))
        .watch(request.build(), new Listener<>(this::received, next, _ -> next.run()));
  }

  private void received(MapUpdate update) {
    if (update.hasDelta()) {
      mapVersion = update.getDelta().getTo();
    } else if (update.hasImage()) {
      mapVersion = update.getImage().getVersion();
    }
  }

  private ManagedChannel channel(String address) {
    return channels.computeIfAbsent(
        address,
        _ ->
            NettyChannelBuilder.forAddress(
                    new InetSocketAddress(
                        InetAddress.getLoopbackAddress(), URI.create("//" + address).getPort()))
                .eventLoopGroup(loop)
                .channelType(NioSocketChannel.class)
                .executor(loop)
                .disableRetry()
                .usePlaintext()
                .build());
  }

  private void after(long millis, Runnable task) {
    var _ =
        loop.schedule(
            () -> {
              if (!server.isShutdown()) {
                task.run();
              }
            },
            millis,
            TimeUnit.MILLISECONDS);
  }

  @Override
  public void close() {
    server.shutdownNow();
    channels.values().forEach(ManagedChannel::shutdownNow);
  }
}
