package dev.stator.replication;

import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArraySet;

/**
 * The Raft servers of a cluster that runs in one process. They share the CPU, the disk and the
 * clock, so silence is no sign of a failure. A follower instead looks up whether its group has a
 * leader. Thread-safe.
 */
public final class SharedProcess {
  /** One Raft server. No method blocks, and each returns false for a group that is not open. */
  public interface Server {
    boolean leads(UUID group, long termMin);

    boolean campaigns(UUID group);
  }

  private final Set<Server> servers = new CopyOnWriteArraySet<>();

  public void add(Server server) {
    servers.add(server);
  }

  public void remove(Server server) {
    servers.remove(server);
  }

  /** Whether a running replica leads the group in this term or a later one. */
  public boolean hasLeader(UUID group, long termMin) {
    return servers.stream().anyMatch(server -> server.leads(group, termMin));
  }

  public boolean hasCandidate(UUID group) {
    return servers.stream().anyMatch(server -> server.campaigns(group));
  }
}
