package dev.stator.replication.ratis;

import dev.stator.replication.lease.LeaseExtension;
import dev.stator.replication.ratis.message.ExtensionBatch;
import dev.stator.replication.ratis.message.ExtensionBatch.Item;
import java.io.IOException;
import java.util.BitSet;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;

/**
 * The checks of Raft's state in {@link dev.stator.replication.replica.EntryLog#extendLease}, on the
 * leader and on a voter. They take neither the division's monitor nor the log's lock, which a slow
 * disk holds.
 */
final class LeaseExtensions {
  private LeaseExtensions() {}

  /** On the leader: returns whether every other voter has granted the extension. */
  static CompletableFuture<Boolean> ask(RaftServer.Division division, LeaseExtension extension) {
    var configuration = division.getRaftConf();
    if (!isInTerm(division, extension)
        || !configuration.getPreviousPeers().isEmpty()
        || configuration.getLogEntryIndex() > division.getRaftLog().getLastCommittedIndex()) {
      return CompletableFuture.completedFuture(false);
    }
    var sender = ((PeerCalls) division.getRaftServer().getServerRpc()).extensions();
    var item = new Item(division.getMemberId().getGroupId().getUuid(), extension);
    var all = CompletableFuture.completedFuture(true);
    for (var voter : configuration.getCurrentPeers()) {
      if (!voter.getId().equals(division.getId())) {
        all = all.thenCombine(sender.send(voter.getId().toString(), item), Boolean::logicalAnd);
      }
    }
    return all;
  }

  /** On a voter: returns the positions of the granted extensions. */
  static BitSet answer(RaftServer server, ExtensionBatch batch) throws IOException {
    if (!batch.voter().equals(server.getId().toString())) {
      throw new IOException("this is not " + batch.voter());
    }
    var leader = RaftPeerId.valueOf(batch.leader());
    var granted = new BitSet();
    for (int i = 0; i < batch.items().size(); i++) {
      granted.set(i, grant(server, leader, batch.items().get(i)));
    }
    return granted;
  }

  /** A replica that has stopped, or whose history conflicts with another, counts as in no term. */
  private static boolean isInTerm(RaftServer.Division division, LeaseExtension extension) {
    var own = RatisStateMachine.of(division);
    return own.runs()
        && !own.storage().history().isSuspended()
        && division.getInfo().getCurrentTerm() == extension.term();
  }

  private static boolean grant(RaftServer server, RaftPeerId leader, Item item) {
    try {
      var division = server.getDivision(RaftGroupId.valueOf(item.group()));
      var own = RatisStateMachine.of(division);
      own.log().peers().admit(leader);
      return isInTerm(division, item.extension()) && own.grantLease(item.extension());
    } catch (IOException notOpenOrNotAdmitted) {
      return false;
    }
  }
}
