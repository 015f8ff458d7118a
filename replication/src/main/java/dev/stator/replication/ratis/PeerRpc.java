package dev.stator.replication.ratis;

import org.apache.ratis.conf.Parameters;
import org.apache.ratis.rpc.RpcFactory;
import org.apache.ratis.rpc.RpcType;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerRpc;
import org.apache.ratis.server.ServerFactory;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.leader.LogAppender;

/** Gives Ratis {@link PeerCalls} and {@link Appender}s. Ratis makes it by its name. */
public final class PeerRpc implements RpcType, ServerFactory {
  @Override
  public String name() {
    return PeerRpc.class.getName();
  }

  @Override
  public RpcType getRpcType() {
    return this;
  }

  @Override
  public RpcFactory newFactory(Parameters parameters) {
    return this;
  }

  @Override
  public RaftServerRpc newRaftServerRpc(RaftServer server) {
    return new PeerCalls(server);
  }

  @Override
  public LogAppender newLogAppender(
      RaftServer.Division division, LeaderState leader, FollowerInfo follower) {
    return new Appender(division, leader, follower);
  }
}
