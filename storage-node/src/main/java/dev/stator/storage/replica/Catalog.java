package dev.stator.storage.replica;

import dev.stator.model.Bytes;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.PartitionRecord;
import dev.stator.model.key.XxHash64;
import dev.stator.model.version.Format;
import dev.stator.proto.node.PeerAddress;
import dev.stator.runtime.file.MirroredFile;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The current and removed replicas of this node, in a durable file that is replaced atomically. A
 * node starts from it without the control plane, and never reopens a replica that it does not list.
 * Thread-safe.
 */
public final class Catalog {
  private static final Format FORMAT = new Format(1, 2);
  private static final int PRUNING_SINCE_VERSION = 3;
  private static final int CHECKSUM_BYTES = 8;

  private final MirroredFile file;

  /** Replaced after each write, so that heartbeats and requests do not wait for the disk. */
  private volatile TreeMap<Long, CatalogEntry> entries = new TreeMap<>();

  /** The map version at which tombstones were last pruned, or 0. Only format 2 has it. */
  private long prunedAtMapVersion;

  private Catalog(Path file) {
    this.file = MirroredFile.of(file);
  }

  public static Catalog open(Path file) throws IOException {
    var catalog = new Catalog(file);
    if (catalog.file.exists()) {
      catalog.read(catalog.file.read());
    }
    return catalog;
  }

  public @Nullable CatalogEntry get(long partitionId) {
    return entries.get(partitionId);
  }

  public Collection<CatalogEntry> entries() {
    return List.copyOf(entries.values());
  }

  /** Returns once the entry is durable. An entry that cannot be written is not added. */
  public synchronized void put(CatalogEntry entry) throws IOException {
    var next = new TreeMap<>(entries);
    if (!entry.equals(next.put(entry.partitionId(), entry))) {
      file.write(out -> out.write(bytes(next.values(), prunedAtMapVersion)), /* fsync= */ true);
      entries = next;
    }
  }

  /**
   * Deletes the tombstones of the partitions that a map shows as merged into another. From then on,
   * {@link #refusal} keeps their replicas from being created again.
   */
  synchronized void pruneTombstones(ClusterImage map) throws IOException {
    if (map.clusterVersion() < PRUNING_SINCE_VERSION || map.version() < prunedAtMapVersion) {
      return;
    }
    var next = new TreeMap<>(entries);
    if (next.values()
        .removeIf(entry -> entry.isTombstone() && isMerged(entry.partitionId(), map))) {
      file.write(out -> out.write(bytes(next.values(), map.version())), /* fsync= */ true);
      entries = next;
      prunedAtMapVersion = map.version();
    }
  }

  private static boolean isMerged(long partitionId, ClusterImage map) {
    return map.partition(partitionId) == null && map.partitionOrSurvivor(partitionId) != null;
  }

  /**
   * Returns why a partition without an entry must get no replica, or null if it may. Its tombstone
   * may have been pruned if the map has replaced it, or is too old to tell.
   */
  synchronized @Nullable String refusal(PartitionRecord partition, ClusterImage map) {
    if (map.version() < prunedAtMapVersion) {
      return "This node has not received the current cluster map yet";
    }
    return prunedAtMapVersion > 0 && isReplaced(partition, map)
        ? "Partition " + partition.partitionId() + " was merged into another"
        : null;
  }

  /**
   * Whether a partition no longer exists. The map forgets old merges, but the range epoch of a key
   * rises with every split and merge, and that of a child which the map lacks so far is higher.
   */
  static boolean isReplaced(PartitionRecord partition, ClusterImage map) {
    var owner = map.partitionOf(partition.start());
    return isMerged(partition.partitionId(), map)
        || (map.partition(partition.partitionId()) == null
            && owner != null
            && owner.rangeEpoch() > partition.rangeEpoch());
  }

  /** Updates the addresses of replicas' peers in one write. Skips replicas that were removed. */
  synchronized void learnPeers(Map<Long, List<PeerAddress>> votersByPartition) throws IOException {
    if (votersByPartition.isEmpty()) {
      return;
    }
    var next = new TreeMap<>(entries);
    votersByPartition.forEach((partitionId, voters) ->
        next.computeIfPresent(
            partitionId, (_, entry) -> entry.isTombstone() ? entry : entry.withPeers(voters)));
    if (!next.equals(entries)) {
      file.write(out -> out.write(bytes(next.values(), prunedAtMapVersion)), /* fsync= */ true);
      entries = next;
    }
  }

  private static byte[] bytes(Collection<CatalogEntry> entries, long prunedAtMapVersion)
      throws IOException {
    var body = new ByteArrayOutputStream();
    try (var out = new DataOutputStream(body)) {
      out.writeByte(prunedAtMapVersion == 0 ? FORMAT.oldest() : FORMAT.newest());
      if (prunedAtMapVersion != 0) {
        out.writeLong(prunedAtMapVersion);
      }
      out.writeInt(entries.size());
      for (var entry : entries) {
        write(entry, out);
      }
    }
    byte[] bytes = body.toByteArray();
    return ByteBuffer.allocate(bytes.length + CHECKSUM_BYTES)
        .put(bytes)
        .putLong(XxHash64.hash(bytes, 0, bytes.length, 0))
        .array();
  }

  private void read(byte[] bytes) throws IOException {
    int bodyBytes = bytes.length - CHECKSUM_BYTES;
    if (bodyBytes < 0
        || ByteBuffer.wrap(bytes).getLong(bodyBytes) != XxHash64.hash(bytes, 0, bodyBytes, 0)) {
      throw new IOException("The file " + file + " is damaged: it does not match its checksum.");
    }
    try (var in = new DataInputStream(new ByteArrayInputStream(bytes, 0, bodyBytes))) {
      int format = in.readByte();
      if (!FORMAT.accepts(format)) {
        throw new IOException("The file " + file + " was written by a newer version of Stator.");
      }
      prunedAtMapVersion = format > FORMAT.oldest() ? in.readLong() : 0;
      int count = in.readInt();
      for (int i = 0; i < count; i++) {
        var entry = readEntry(in);
        entries.put(entry.partitionId(), entry);
      }
    }
  }

  private static void write(CatalogEntry entry, DataOutputStream out) throws IOException {
    out.writeLong(entry.partitionId());
    out.writeLong(entry.tokenTerm());
    out.writeLong(entry.tokenStep());
    var partition = entry.partition();
    out.writeBoolean(partition != null);
    if (partition != null) {
      write(partition, out);
    }
    out.writeInt(entry.peers().size());
    for (var peer : entry.peers()) {
      out.writeUTF(peer.nodeId());
      out.writeUTF(peer.raftAddress());
      out.writeUTF(peer.serviceAddress());
    }
    out.writeBoolean(entry.hasBase());
  }

  private static CatalogEntry readEntry(DataInputStream in) throws IOException {
    long partitionId = in.readLong();
    long term = in.readLong();
    long step = in.readLong();
    var partition = in.readBoolean() ? readPartition(partitionId, in) : null;
    int count = in.readInt();
    var peers = new ArrayList<PeerAddress>(count);
    for (int i = 0; i < count; i++) {
      peers.add(new PeerAddress(in.readUTF(), in.readUTF(), in.readUTF()));
    }
    return new CatalogEntry(partitionId, term, step, partition, peers, in.readBoolean());
  }

  private static void write(PartitionRecord partition, DataOutputStream out) throws IOException {
    writeBytes(partition.start(), out);
    var end = partition.end();
    out.writeBoolean(end != null);
    if (end != null) {
      writeBytes(end, out);
    }
    out.writeLong(partition.rangeEpoch());
    out.writeInt(partition.replicas().size());
    for (String replica : partition.replicas()) {
      out.writeUTF(replica);
    }
    out.writeUTF(partition.firstLeader());
    out.writeBoolean(partition.active());
  }

  private static PartitionRecord readPartition(long partitionId, DataInputStream in)
      throws IOException {
    var start = readBytes(in);
    var end = in.readBoolean() ? readBytes(in) : null;
    long rangeEpoch = in.readLong();
    int count = in.readInt();
    var replicas = new ArrayList<String>(count);
    for (int i = 0; i < count; i++) {
      replicas.add(in.readUTF());
    }
    return new PartitionRecord(
        partitionId, start, end, rangeEpoch, replicas, in.readUTF(), in.readBoolean());
  }

  private static void writeBytes(Bytes bytes, DataOutputStream out) throws IOException {
    out.writeInt(bytes.length());
    out.write(bytes.toArray());
  }

  private static Bytes readBytes(DataInputStream in) throws IOException {
    return Bytes.wrap(in.readNBytes(in.readInt()));
  }
}
