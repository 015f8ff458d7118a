package dev.stator.replication.ratis.message;

import dev.stator.replication.lease.LeaseExtension;
import dev.stator.replication.lease.LeaseStamp;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

/**
 * The lease extensions that one node asks of another. Releases before version 5 refuse it.
 *
 * <p>The request holds the two node IDs, each after its length in 2 bytes, and then 48 bytes for
 * each group. The reply is a {@link java.util.BitSet} of the extensions that the voter granted.
 */
public record ExtensionBatch(String leader, String voter, List<Item> items) {
  /** One group's extension. Its entry never releases a lease. */
  public record Item(UUID group, LeaseExtension extension) {}

  public byte[] encode() throws IOException {
    var bytes = new ByteArrayOutputStream();
    var out = new DataOutputStream(bytes);
    out.writeUTF(leader);
    out.writeUTF(voter);
    for (var item : items) {
      var entry = item.extension.entry();
      out.writeLong(item.group.getMostSignificantBits());
      out.writeLong(item.group.getLeastSignificantBits());
      out.writeLong(item.extension.term());
      out.writeLong(entry.incarnation());
      out.writeLong(entry.sequence());
      out.writeLong(entry.leaseNanos());
    }
    return bytes.toByteArray();
  }

  public static ExtensionBatch decode(byte[] request) throws IOException {
    var in = new DataInputStream(new ByteArrayInputStream(request));
    String leader = in.readUTF();
    String voter = in.readUTF();
    var items = new ArrayList<Item>();
    while (in.available() > 0) {
      var group = new UUID(in.readLong(), in.readLong());
      long term = in.readLong();
      var entry = new LeaseStamp(in.readLong(), in.readLong(), in.readLong(), 0);
      items.add(new Item(group, new LeaseExtension(term, entry)));
    }
    return new ExtensionBatch(leader, voter, items);
  }
}
