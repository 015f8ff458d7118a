package dev.stator.replication.ratis;

import dev.stator.replication.memory.BufferPool;
import dev.stator.replication.memory.LogMemory;
import dev.stator.replication.ratis.history.HistoryMessages;
import dev.stator.replication.ratis.internals.RaftSettings;
import dev.stator.replication.ratis.leader.HeartbeatSender;
import dev.stator.replication.ratis.leader.TermQuerySender;
import dev.stator.replication.ratis.message.AppendRequest;
import dev.stator.replication.ratis.message.HeartbeatBatch;
import dev.stator.replication.ratis.message.HeartbeatBatch.Heartbeat;
import dev.stator.replication.ratis.message.LogReport;
import dev.stator.replication.ratis.message.ProgressReport;
import dev.stator.replication.ratis.message.ProgressRequest;
import dev.stator.replication.ratis.message.TermQuery;
import dev.stator.replication.transport.ClusterCheck;
import dev.stator.replication.transport.Lane;
import dev.stator.replication.transport.LaneScheduler;
import dev.stator.replication.transport.PeerClient;
import dev.stator.replication.transport.PeerServer;
import dev.stator.runtime.admission.ControlExecutor;
import dev.stator.runtime.net.HostResolver;
import dev.stator.runtime.security.Security;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.BitSet;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionReplyProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.rpc.RpcType;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys.Rpc;
import org.apache.ratis.server.RaftServerRpc;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.MessageLite;
import org.jspecify.annotations.Nullable;

/**
 * Sends Raft's four calls as Ratis messages, batches of heartbeats, queries for terms, and requests
 * for a {@link LogReport}, a {@link ProgressReport} or a history. {@link PeerAnswers} handles them.
 * Ratis's client and admin APIs are not exposed.
 */
final class PeerCalls implements RaftServerRpc {

  // The request kinds of the wire format.
  static final int APPEND_ENTRIES = 1;
  static final int REQUEST_VOTE = 2;
  static final int INSTALL_SNAPSHOT = 3;
  static final int START_ELECTION = 4;
  static final int HEARTBEATS = 5;
  static final int LOG_REPORT = 6;
  static final int PROGRESS = 8;
  static final int HISTORY = 9;
  static final int TERMS = 11; // Version 5 sends 10, to extend a lease.

  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  private final RaftServer server;
  private final LogMemory memory;
  private final Security security;
  private final ClusterCheck cluster;
  private final PeerClient client;
  private final HeartbeatSender heartbeats;
  private final Map<ByteString, String> addresses = new ConcurrentHashMap<>();
  private final Executor parallelHeartbeats = new ControlExecutor("parallel-heartbeat");
  private final ExecutorService queryThreads =
      Executors.newCachedThreadPool(Thread.ofPlatform().daemon().name("term-query").factory());
  private final TermQuerySender terms = new TermQuerySender(this::queryTerms, System::nanoTime);
  private final AtomicLong callIds = new AtomicLong();
  private volatile @Nullable PeerServer port;

  PeerCalls(RaftServer server, LogMemory memory, Security security, ClusterCheck cluster) {
    this.cluster = cluster;
    this.security = security;
    this.client = new PeerClient(TIMEOUT, security, cluster, HostResolver.SYSTEM);
    this.server = server;
    this.memory = memory;
    long timeoutMillis = Rpc.timeoutMin(server.getProperties()).toLong(TimeUnit.MILLISECONDS);
    this.heartbeats =
        new HeartbeatSender(Duration.ofMillis(timeoutMillis / 2), this::sendHeartbeats);
  }

  HeartbeatSender heartbeats() {
    return heartbeats;
  }

  TermQuerySender terms() {
    return terms;
  }

  Executor parallelHeartbeats() {
    return parallelHeartbeats;
  }

  LaneScheduler scheduler() {
    return client.lanes().scheduler();
  }

  /** Returns the lane to a peer, or null if none is open. */
  @Nullable Lane laneTo(RaftPeerId peer) {
    var address = addresses.get(peer.toByteString());
    return address == null ? null : client.lanes().to(address);
  }

  /** Opens the lane for appends in the background. */
  void openLane(RaftPeerId peer) throws IOException {
    client.lanes().open(address(peer.toByteString()));
  }

  /** Returns the pool in which an appender reserves its requests to {@code peer}. */
  BufferPool sendingTo(RaftPeerId peer) {
    return memory.sendingTo(peer.toString());
  }

  @Override
  public void start() throws IOException {
    try {
      port =
          PeerServer.start(
              server.getProperties().get(RaftSettings.ADDRESS_KEY),
              cluster.addTo(new PeerAnswers(server)),
              memory.receiving(),
              security);
    } catch (IOException failed) {
      client.close();
      throw failed;
    }
  }

  @Override
  public InetSocketAddress getInetSocketAddress() {
    var listening = port;
    return listening != null
        ? listening.address()
        : PeerClient.resolve(server.getProperties().get(RaftSettings.ADDRESS_KEY));
  }

  @Override
  public RpcType getRpcType() {
    return server.getFactory().getRpcType();
  }

  @Override
  public void addRaftPeers(Collection<RaftPeer> peers) {
    peers.forEach(peer -> addresses.put(peer.getId().toByteString(), peer.getAddress()));
  }

  /** Returns an ID that increases within this process, and therefore within a term. */
  long nextCallId() {
    return callIds.incrementAndGet();
  }

  @Override
  public AppendEntriesReplyProto appendEntries(AppendEntriesRequestProto request)
      throws IOException {
    return appendEntries(new AppendRequest(request, ByteString.EMPTY), () -> {});
  }

  AppendEntriesReplyProto appendEntries(AppendRequest request, Runnable meanwhile)
      throws IOException {
    var address = address(request.proto().getServerRequest().getReplyId());
    return AppendEntriesReplyProto.parseFrom(
        request.proto().getEntriesCount() == 0
            ? client.call(address, APPEND_ENTRIES, request.encode(), meanwhile)
            : client.callBulk(address, APPEND_ENTRIES, request.encode(), meanwhile));
  }

  @Override
  public RequestVoteReplyProto requestVote(RequestVoteRequestProto request) throws IOException {
    var group = RaftGroupId.valueOf(request.getServerRequest().getRaftGroupId().getId());
    var division = server.getDivision(group);
    if (request.getPreVote() && LeaderResignation.isStalled(division)) {
      throw new IOException(division.getMemberId() + " is stalled");
    }
    var own = RatisStateMachine.of(division);
    own.storage().votes().requireAllowed(request); // a candidate counts its own vote
    if (request.getPreVote()) {
      own.log().beforePreVote();
    }
    long extraNanos = own.log().electionTimer().candidateExtraNanos();
    var address = address(request.getServerRequest().getReplyId());
    var reply =
        RequestVoteReplyProto.parseFrom(
            client.call(address, REQUEST_VOTE, request.toByteArray(), extraNanos, () -> {}));
    var history = own.storage().history();
    var ofVoter = HistoryMessages.in(reply);
    if (ofVoter != null) {
      history.compareWithVoter(request.getServerRequest().getReplyId().toStringUtf8(), ofVoter);
    }
    return reply;
  }

  @Override
  public InstallSnapshotReplyProto installSnapshot(InstallSnapshotRequestProto request)
      throws IOException {
    return InstallSnapshotReplyProto.parseFrom(
        call(INSTALL_SNAPSHOT, request.getServerRequest(), request, () -> {}));
  }

  @Override
  public StartLeaderElectionReplyProto startLeaderElection(StartLeaderElectionRequestProto request)
      throws IOException {
    return StartLeaderElectionReplyProto.parseFrom(
        call(START_ELECTION, request.getServerRequest(), request, () -> {}));
  }

  /** Asks a peer where its log ends. Releases before version 3 refuse the request. */
  LogReport logReport(RaftGroupId group, RaftPeer peer) throws IOException {
    return LogReport.decode(
        client.call(
            peer.getAddress(), LOG_REPORT, header(group, peer.getId()).toByteArray(), () -> {}));
  }

  /** Asks a peer for its history. Releases before version 5 refuse the request. */
  HistoryMessages.Report history(RaftGroupId group, RaftPeer peer, boolean conflict)
      throws IOException {
    var request = new HistoryMessages.Request(header(group, peer.getId()), conflict);
    return HistoryMessages.Report.decode(
        client.call(peer.getAddress(), HISTORY, request.encode(), () -> {}));
  }

  ProgressReport progress(RaftGroupId group, RaftPeerId follower, long term, boolean takeOver)
      throws IOException {
    var request = new ProgressRequest(header(group, follower), term, takeOver);
    return ProgressReport.decode(
        client.call(address(follower.toByteString()), PROGRESS, request.encode(), () -> {}));
  }

  private RaftRpcRequestProto header(RaftGroupId group, RaftPeerId peer) {
    var request =
        RaftRpcRequestProto.newBuilder()
            .setRequestorId(server.getId().toByteString())
            .setReplyId(peer.toByteString());
    request.getRaftGroupIdBuilder().setId(group.toByteString());
    return request.build();
  }

  /** Sends an empty batch of heartbeats, which the peer answers without involving a group. */
  void ping(String peerId) throws IOException {
    var _ = sendHeartbeats(peerId, List.of(), () -> {});
  }

  private BitSet sendHeartbeats(String peerId, List<Heartbeat> groups, Runnable meanwhile)
      throws IOException {
    var address = address(ByteString.copyFromUtf8(peerId));
    var batch = new HeartbeatBatch(server.getId().toString(), peerId, groups);
    return BitSet.valueOf(client.call(address, HEARTBEATS, batch.encode(), meanwhile));
  }

  /** Prefers the lane, which needs no thread to wait for the reply. */
  private CompletableFuture<long[]> queryTerms(String peerId, List<UUID> groups) {
    var reply = new CompletableFuture<byte[]>();
    try {
      var address = address(ByteString.copyFromUtf8(peerId));
      byte[] query = new TermQuery(server.getId().toString(), peerId, groups).encode();
      var lane = client.lanes().to(address);
      if (lane == null || !lane.call(TERMS, query, Lane.Callback.completing(reply))) {
        client.lanes().open(address);
        queryThreads.execute(() -> {
          try {
            reply.complete(client.call(address, TERMS, query, () -> {}));
          } catch (IOException | RuntimeException failed) {
            reply.completeExceptionally(failed);
          }
        });
      }
    } catch (IOException | RejectedExecutionException failed) {
      reply.completeExceptionally(failed);
    }
    return reply.thenApply(TermQuery::decodeReply);
  }

  private byte[] call(int kind, RaftRpcRequestProto header, MessageLite request, Runnable meanwhile)
      throws IOException {
    return client.call(address(header.getReplyId()), kind, request.toByteArray(), meanwhile);
  }

  private String address(ByteString peerId) throws IOException {
    var address = addresses.get(peerId);
    if (address == null) {
      throw new IOException("no address of " + peerId.toStringUtf8() + " is known");
    }
    return address;
  }

  @Override
  public void handleException(RaftPeerId peer, Exception failure, boolean reconnect) {
    // A connection that failed is closed already.
  }

  @Override
  public void close() throws IOException {
    queryThreads.shutdown();
    client.close();
    var listening = port;
    if (listening != null) {
      listening.close();
    }
  }
}
