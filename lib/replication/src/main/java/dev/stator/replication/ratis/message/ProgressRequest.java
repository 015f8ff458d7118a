package dev.stator.replication.ratis.message;

import java.io.IOException;
import java.nio.ByteBuffer;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;

/**
 * A stalled leader's request for a {@link ProgressReport}. Releases before version 4 refuse it.
 *
 * @param takeOver whether the leader has resigned, and the follower should campaign now
 */
public record ProgressRequest(RaftRpcRequestProto header, long term, boolean takeOver) {
  private static final int FIXED_BYTES = Long.BYTES + 1;

  public byte[] encode() {
    return ByteBuffer.allocate(FIXED_BYTES + header.getSerializedSize())
        .putLong(term)
        .put((byte) (takeOver ? 1 : 0))
        .put(header.toByteArray())
        .array();
  }

  public static ProgressRequest decode(byte[] bytes) throws IOException {
    if (bytes.length < FIXED_BYTES) {
      throw new IOException("the progress request is truncated");
    }
    var in = ByteBuffer.wrap(bytes);
    long term = in.getLong();
    boolean takeOver = in.get() != 0;
    return new ProgressRequest(RaftRpcRequestProto.parseFrom(in), term, takeOver);
  }
}
