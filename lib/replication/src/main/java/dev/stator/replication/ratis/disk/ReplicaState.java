package dev.stator.replication.ratis.disk;

import dev.stator.replication.Faults;
import dev.stator.replication.LogPosition;
import dev.stator.replication.Peer;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.storage.RaftStorageMetadata;

/**
 * The content of the file {@code replica-state}: all that a replica stores besides its log.
 *
 * @param founders the peers that the group was first opened with; none if this replica joined
 * @param voters the latest applied configuration entry, or the default instance
 */
record ReplicaState(
    List<Peer> founders,
    RaftStorageMetadata vote,
    LogEntryProto voters,
    VoteRestriction restriction) {
  private static final int FORMAT = 1;

  ReplicaState {
    founders = List.copyOf(founders);
  }

  ReplicaState with(RaftStorageMetadata next) {
    return new ReplicaState(founders, next, voters, restriction);
  }

  ReplicaState with(VoteRestriction next) {
    return new ReplicaState(founders, vote, voters, next);
  }

  /**
   * Ignores an earlier configuration that is applied again when the log is replayed. One that came
   * with a snapshot request has no term and may be uncommitted, so any other replaces it.
   */
  ReplicaState with(LogEntryProto next) {
    boolean replayed = voters.getTerm() > 0 && !isLater(next, voters);
    return replayed ? this : new ReplicaState(founders, vote, next, restriction);
  }

  /**
   * Compares configurations. After a recovery from a shortened log, a later one can have a lower
   * index.
   */
  static boolean isLater(LogEntryProto one, LogEntryProto other) {
    if (!one.hasConfigurationEntry() || !other.hasConfigurationEntry()) {
      return one.hasConfigurationEntry();
    }
    boolean byTerm = one.getTerm() > 0 && other.getTerm() > 0 && one.getTerm() != other.getTerm();
    return byTerm ? one.getTerm() > other.getTerm() : one.getIndex() > other.getIndex();
  }

  byte[] encode() throws IOException {
    var bytes = new ByteArrayOutputStream();
    var out = new DataOutputStream(bytes);
    out.writeByte(FORMAT);
    out.writeInt(founders.size());
    for (var peer : founders) {
      out.writeUTF(peer.id());
      out.writeUTF(peer.raftAddress());
      out.writeUTF(peer.serviceAddress());
    }
    out.writeLong(vote.getTerm());
    out.writeUTF(vote.getVotedFor().toString());
    restriction.required().writeTo(out);
    restriction.fsynced().writeTo(out);
    voters.writeTo(out);
    return bytes.toByteArray();
  }

  static ReplicaState decode(byte[] bytes) throws IOException {
    var in = new DataInputStream(new ByteArrayInputStream(bytes));
    if (in.readByte() != FORMAT) {
      throw new Faults.NewerFormatException(
          "The state of a Raft group needs a newer release of Stator.");
    }
    var founders = new ArrayList<Peer>();
    for (int left = in.readInt(); left > 0; left--) {
      founders.add(new Peer(in.readUTF(), in.readUTF(), in.readUTF()));
    }
    var vote = RaftStorageMetadata.valueOf(in.readLong(), RaftPeerId.valueOf(in.readUTF()));
    var restriction = new VoteRestriction(LogPosition.readFrom(in), LogPosition.readFrom(in));
    return new ReplicaState(founders, vote, LogEntryProto.parseFrom(in), restriction);
  }
}
