package dev.stator.replication.ratis.message;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

/**
 * Asks a node for its terms in some groups. Releases before version 6 refuse it.
 *
 * <p>The request holds the two node IDs, each after its length in 2 bytes, and then 16 bytes for
 * each group. The reply has 8 bytes for each group: its term, or 0.
 */
public record TermQuery(String leader, String voter, List<UUID> groups) {
  public byte[] encode() throws IOException {
    var bytes = new ByteArrayOutputStream();
    var out = new DataOutputStream(bytes);
    out.writeUTF(leader);
    out.writeUTF(voter);
    for (var group : groups) {
      out.writeLong(group.getMostSignificantBits());
      out.writeLong(group.getLeastSignificantBits());
    }
    return bytes.toByteArray();
  }

  public static TermQuery decode(byte[] request) throws IOException {
    var in = new DataInputStream(new ByteArrayInputStream(request));
    String leader = in.readUTF();
    String voter = in.readUTF();
    var groups = new ArrayList<UUID>();
    while (in.available() > 0) {
      groups.add(new UUID(in.readLong(), in.readLong()));
    }
    return new TermQuery(leader, voter, groups);
  }

  public static byte[] encodeReply(long[] terms) {
    var reply = ByteBuffer.allocate(terms.length * Long.BYTES);
    reply.asLongBuffer().put(terms);
    return reply.array();
  }

  public static long[] decodeReply(byte[] reply) {
    var terms = new long[reply.length / Long.BYTES];
    ByteBuffer.wrap(reply).asLongBuffer().get(terms);
    return terms;
  }
}
