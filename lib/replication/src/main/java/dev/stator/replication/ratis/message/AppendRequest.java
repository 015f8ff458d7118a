package dev.stator.replication.ratis.message;

import java.io.IOException;
import java.io.UncheckedIOException;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.CodedOutputStream;

/**
 * A request that Ratis has built, and the encoded protobuf fields that Stator adds to it. Protobuf
 * parses their concatenation as one message, so the request need not be built again.
 */
public record AppendRequest(AppendEntriesRequestProto proto, ByteString addedFields) {
  public byte[] encode() {
    var bytes = new byte[proto.getSerializedSize() + addedFields.size()];
    var out = CodedOutputStream.newInstance(bytes);
    try {
      proto.writeTo(out);
      out.writeRawBytes(addedFields);
    } catch (IOException impossible) {
      throw new UncheckedIOException(impossible);
    }
    return bytes;
  }
}
