package dev.stator.replication.ratis.message;

import dev.stator.replication.retention.LogHolds;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.Message;
import org.apache.ratis.thirdparty.com.google.protobuf.UnknownFieldSet;

/**
 * Carries the values of {@link LogHolds} in Ratis's messages, as a protobuf field that Ratis and
 * earlier releases of Stator ignore.
 */
public final class HoldFields {
  private static final int FIELD_NUMBER = 1_000;

  private HoldFields() {}

  /** Returns the encoded field for an {@link AppendRequest}; empty if there is no such index. */
  public static ByteString recoveryIndexField(long index) {
    return index == LogHolds.NONE ? ByteString.EMPTY : field(index).toByteString();
  }

  public static long recoveryIndex(AppendEntriesRequestProto request) {
    return value(request, LogHolds.NONE);
  }

  public static InstallSnapshotReplyProto withFetchProgress(
      InstallSnapshotReplyProto reply, long value) {
    return reply.toBuilder().setUnknownFields(field(value)).build();
  }

  public static long fetchProgress(InstallSnapshotReplyProto reply) {
    return value(reply, -1);
  }

  private static UnknownFieldSet field(long value) {
    return UnknownFieldSet.newBuilder()
        .addField(FIELD_NUMBER, UnknownFieldSet.Field.newBuilder().addVarint(value).build())
        .build();
  }

  private static long value(Message message, long absent) {
    var values = message.getUnknownFields().getField(FIELD_NUMBER).getVarintList();
    return values.isEmpty() ? absent : values.getFirst();
  }
}
