package dev.stator.replication.ratis;

import dev.stator.replication.LogPosition;
import dev.stator.replication.lease.LeaseStamp;
import dev.stator.replication.ratis.message.AppendRequest;
import dev.stator.replication.ratis.message.HeartbeatBatch;
import dev.stator.replication.ratis.message.HoldFields;
import dev.stator.replication.ratis.message.LogReport;
import dev.stator.replication.ratis.message.ProgressReport;
import dev.stator.replication.ratis.message.ProgressRequest;
import dev.stator.replication.ratis.message.TermQuery;
import dev.stator.replication.replica.EntryFrame;
import dev.stator.testing.GoldenBytes;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.UUID;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.junit.jupiter.api.Test;

/**
 * The bytes of log entries and of Stator's additions to the Raft protocol. {@code PeerClientTest}
 * pins the transport's frames, and {@link HardStateTest} the vote file.
 */
class ReplicationGoldenTest {
  @Test
  void entriesAndPeerMessagesKeepTheirBytes() throws IOException {
    var golden = GoldenBytes.open("replication");
    var lease = new LeaseStamp(1, 2, 3, 4);
    checkEntry(
        golden, "entry", new EntryFrame(lease, text("stamp"), List.of(text("a"), text("bc"))));
    checkEntry(golden, "entry without commands", new EntryFrame(lease, text(""), List.of()));
    golden.check(
        "kinds of append, vote, install snapshot and start election",
        new byte[] {
          PeerCalls.APPEND_ENTRIES,
          PeerCalls.REQUEST_VOTE,
          PeerCalls.INSTALL_SNAPSHOT,
          PeerCalls.START_ELECTION
        });
    golden.check(
        "recovery index in an append request",
        7L,
        index ->
            new AppendRequest(
                    AppendEntriesRequestProto.getDefaultInstance(),
                    HoldFields.recoveryIndexField(index))
                .encode(),
        bytes -> HoldFields.recoveryIndex(AppendEntriesRequestProto.parseFrom(bytes)));
    golden.check(
        "fetch progress in an install snapshot reply",
        8L,
        progress ->
            HoldFields.withFetchProgress(InstallSnapshotReplyProto.getDefaultInstance(), progress)
                .toByteArray(),
        bytes -> HoldFields.fetchProgress(InstallSnapshotReplyProto.parseFrom(bytes)));
    golden.check("kind of a batch of heartbeats", new byte[] {PeerCalls.HEARTBEATS});
    golden.check(
        "batch of heartbeats",
        new HeartbeatBatch("n1", "n2", List.of(new HeartbeatBatch.Heartbeat(new UUID(1, 2), 3, 4))),
        HeartbeatBatch::encode,
        HeartbeatBatch::decode);
    golden.check("kind of a log report", new byte[] {PeerCalls.LOG_REPORT});
    golden.check(
        "log report",
        new LogReport(new LogPosition(1, 2), new LogPosition(3, 4), 5, List.of("n1", "n2")),
        LogReport::encode,
        LogReport::decode);
    checkProgressCall(golden);
    golden.check("kind of a history request", new byte[] {PeerCalls.HISTORY});
    golden.check("kind of a query for terms", new byte[] {PeerCalls.TERMS});
    golden.check(
        "query for terms",
        new TermQuery("n1", "n2", List.of(new UUID(1, 2))),
        TermQuery::encode,
        TermQuery::decode);
    golden.check("reply with terms", TermQuery.encodeReply(new long[] {3, 0}));
    golden.verify();
  }

  private static void checkProgressCall(GoldenBytes golden) throws IOException {
    golden.check("kind of a progress request", new byte[] {PeerCalls.PROGRESS});
    golden.check(
        "progress request",
        new ProgressRequest(RaftRpcRequestProto.newBuilder().setCallId(1).build(), 2, true),
        ProgressRequest::encode,
        ProgressRequest::decode);
    golden.check(
        "progress report",
        new ProgressReport(1, 2, true, false),
        ProgressReport::encode,
        ProgressReport::decode);
  }

  private static void checkEntry(GoldenBytes golden, String name, EntryFrame entry)
      throws IOException {
    golden.check(
        name,
        entry,
        frame ->
            EntryFrame.encode(
                frame.lease(),
                bytes(frame.stamp()),
                frame.commands().stream().map(ReplicationGoldenTest::bytes).toList()),
        bytes -> EntryFrame.decode(ByteBuffer.wrap(bytes)));
  }

  private static ByteBuffer text(String text) {
    return ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8));
  }

  private static byte[] bytes(ByteBuffer buffer) {
    var bytes = new byte[buffer.remaining()];
    buffer.duplicate().get(bytes);
    return bytes;
  }
}
