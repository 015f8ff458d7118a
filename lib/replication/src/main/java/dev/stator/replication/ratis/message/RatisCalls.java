package dev.stator.replication.ratis.message;

import dev.stator.replication.Peer;
import java.util.Collection;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.GroupManagementRequest;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.SetConfigurationRequest;
import org.apache.ratis.protocol.SnapshotManagementRequest;
import org.apache.ratis.protocol.TransferLeadershipRequest;

/** Builds the requests of one process to its own Raft server. */
public final class RatisCalls {
  private final ClientId client = ClientId.randomId();
  private final AtomicLong calls = new AtomicLong();
  private final RaftPeerId self;

  public RatisCalls(String nodeId) {
    self = RaftPeerId.valueOf(nodeId);
  }

  /** Returns the random ID in the entries that this process proposes. */
  public ClientId clientId() {
    return client;
  }

  /** All peers have the same priority, so Ratis never transfers leadership by itself. */
  public static RaftPeer peer(Peer peer) {
    return RaftPeer.newBuilder()
        .setId(peer.id())
        .setAddress(peer.raftAddress())
        .setClientAddress(peer.serviceAddress())
        .build();
  }

  public static Peer peer(RaftPeer peer) {
    return new Peer(
        peer.getId().toString(),
        peer.getAddress(),
        peer.getClientAddress() == null ? "" : peer.getClientAddress());
  }

  public static List<RaftPeer> peers(Collection<Peer> peers) {
    return peers.stream().map(RatisCalls::peer).toList();
  }

  public static RaftGroupId id(UUID groupId) {
    return RaftGroupId.valueOf(groupId);
  }

  public RaftClientRequest write(RaftGroupId group, Message message) {
    return RaftClientRequest.newBuilder()
        .setClientId(client)
        .setServerId(self)
        .setGroupId(group)
        .setCallId(calls.incrementAndGet())
        .setMessage(message)
        .setType(RaftClientRequest.writeRequestType())
        .build();
  }

  public GroupManagementRequest add(RaftGroup group) {
    return GroupManagementRequest.newAdd(client, self, calls.incrementAndGet(), group, false);
  }

  public GroupManagementRequest close(RaftGroupId group) {
    return GroupManagementRequest.newRemove(
        client, self, calls.incrementAndGet(), group, false, false);
  }

  public TransferLeadershipRequest transfer(RaftGroupId group, String to, long timeoutMillis) {
    return new TransferLeadershipRequest(
        client, self, group, calls.incrementAndGet(), RaftPeerId.valueOf(to), timeoutMillis);
  }

  public SnapshotManagementRequest snapshot(RaftGroupId group, long timeoutMillis) {
    return SnapshotManagementRequest.newCreate(
        client, self, group, calls.incrementAndGet(), timeoutMillis, 1);
  }

  public SetConfigurationRequest changeVoters(
      RaftGroupId group, Collection<RaftPeer> from, List<RaftPeer> to) {
    var arguments =
        SetConfigurationRequest.Arguments.newBuilder()
            .setServersInCurrentConf(List.copyOf(from))
            .setServersInNewConf(to)
            .setMode(SetConfigurationRequest.Mode.COMPARE_AND_SET)
            .build();
    return new SetConfigurationRequest(client, self, group, calls.incrementAndGet(), arguments);
  }
}
