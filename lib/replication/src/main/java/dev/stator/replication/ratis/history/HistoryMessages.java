package dev.stator.replication.ratis.history;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.Arrays;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.Message;
import org.apache.ratis.thirdparty.com.google.protobuf.UnknownFieldSet;
import org.jspecify.annotations.Nullable;

/** The messages in which replicas compare their histories. */
public final class HistoryMessages {
  private static final int FIELD_NUMBER = 1_030;
  private static final int OMITTED_FIELD_NUMBER = 1_031;

  /**
   * Marks a request whose leader has sent its history before. A leader of an earlier release sends
   * neither field.
   */
  public static final UnknownFieldSet OMITTED =
      UnknownFieldSet.newBuilder()
          .addField(OMITTED_FIELD_NUMBER, UnknownFieldSet.Field.newBuilder().addVarint(1).build())
          .build();

  private HistoryMessages() {}

  /**
   * Asks a replica for its {@link Report}.
   *
   * @param conflict whether the sender has found a conflict, so that the replica must stop
   */
  public record Request(RaftRpcRequestProto header, boolean conflict) {
    public byte[] encode() {
      return prefixed(conflict ? 1 : 0, header.toByteArray());
    }

    public static Request decode(byte[] bytes) throws IOException {
      return new Request(RaftRpcRequestProto.parseFrom(rest(bytes)), bytes[0] != 0);
    }
  }

  /**
   * A replica's answer to a {@link Request}.
   *
   * @param votedFrom the state of its directory, or {@code CURRENT} if it has cast no vote that
   *     this state puts in doubt
   */
  @SuppressWarnings("EnumOrdinal")
  public record Report(DirectoryState votedFrom, History history) {
    public byte[] encode() {
      return prefixed(votedFrom.ordinal(), history.encode());
    }

    public static Report decode(byte[] bytes) throws IOException {
      var history = History.decode(rest(bytes));
      if (bytes[0] < 0 || bytes[0] >= DirectoryState.values().length) {
        throw new IOException("unknown directory state " + bytes[0]);
      }
      return new Report(DirectoryState.values()[bytes[0]], history);
    }
  }

  /** Returns a field for a Ratis message, which Ratis and earlier releases of Stator ignore. */
  public static UnknownFieldSet field(History history) {
    var value =
        UnknownFieldSet.Field.newBuilder()
            .addLengthDelimited(ByteString.copyFrom(history.encode()));
    return UnknownFieldSet.newBuilder().addField(FIELD_NUMBER, value.build()).build();
  }

  /** Returns the history in a Ratis message, or null. */
  public static @Nullable History in(Message message) throws IOException {
    var fields = message.getUnknownFields();
    if (!fields.hasField(FIELD_NUMBER)) {
      return null;
    }
    var values = fields.getField(FIELD_NUMBER).getLengthDelimitedList();
    return values.isEmpty() ? null : History.decode(values.getFirst().toByteArray());
  }

  public static boolean isOmitted(Message message) {
    return message.getUnknownFields().hasField(OMITTED_FIELD_NUMBER);
  }

  private static byte[] prefixed(int first, byte[] rest) {
    var bytes = new ByteArrayOutputStream();
    bytes.write(first);
    bytes.writeBytes(rest);
    return bytes.toByteArray();
  }

  private static byte[] rest(byte[] bytes) throws IOException {
    if (bytes.length == 0) {
      throw new IOException("the message is empty");
    }
    return Arrays.copyOfRange(bytes, 1, bytes.length);
  }
}
