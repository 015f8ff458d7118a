package org.apache.ratis.server.impl;

import dev.stator.replication.ratis.internals.RatisField;
import java.util.Objects;
import java.util.function.Supplier;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.RaftLog;

/**
 * Makes a leader that was elected under a joint configuration start its term with it.
 *
 * <p>Ratis starts every term with an entry that names only the new voters, although the joint
 * configuration may be uncommitted. If {a, b, c} changes to {a, b, d}, a and d could then commit
 * entries while b and c elect another leader. With the joint configuration as the first entry,
 * Ratis counts both majorities, and appends the new voters once that entry is committed.
 */
public final class JointConfigurationBridge {
  private JointConfigurationBridge() {}

  /**
   * Appends the term's first entry if the configuration is joint. Call it when Ratis announces this
   * member as the leader. It then holds the division's monitor, and has started neither its
   * appenders nor the thread that commits.
   */
  public static void startTerm(RaftServer.Division division) {
    var server = (RaftServerImpl) division;
    var elected = server.getRaftConf();
    if (elected.isStable()) {
      return;
    }
    var leader = server.getRole().getLeaderStateNonNull();
    var log = server.getRaftLog();
    var repeated =
        RaftConfigurationImpl.newBuilder()
            .setConf(elected.getConf())
            .setOldConf(elected.getOldConf())
            .setLogEntryIndex(log.getNextIndex())
            .build();
    var startup = (Supplier<?>) Objects.requireNonNull(RatisField.STARTUP_ENTRY.get(leader));
    RatisField.LEADER_LOG.set(leader, RatisField.withArgument(RaftLog.class, log, repeated));
    try {
      var _ = startup.get(); // memoized, so Ratis does not append it again
    } finally {
      RatisField.LEADER_LOG.set(leader, log);
    }
    // Ratis has registered the configuration that it meant to append.
    server.getState().truncate(repeated.getLogEntryIndex());
    server.getState().setRaftConf(repeated);
  }
}
