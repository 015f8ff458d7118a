package dev.stator.proto.cluster;

import com.google.protobuf.MessageLite;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.EndedStream;
import dev.stator.model.cluster.NodeRecord;
import dev.stator.model.cluster.PartitionRecord;
import dev.stator.model.cluster.PropertyChange;
import dev.stator.model.cluster.TableRecord;
import dev.stator.proto.upgrade.VersionCodec;
import dev.stator.proto.wire.ClusterImageMessage;
import dev.stator.proto.wire.EndedStreamMessage;
import java.util.Iterator;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Encodes a cluster map as a sequence of small messages, one at a time. Protobuf merges
 * concatenated messages, so the chunks written back to back are also one valid message. {@link
 * ImageAssembler} decodes them. Equal maps give equal bytes, which members compare.
 */
public final class ImageChunks implements Iterator<ClusterImageMessage> {
  /** A chunk ends with the first record that reaches this size. */
  private static final int CHUNK_BYTES = 256 << 10;

  private final ClusterImage image;
  private final Iterator<NodeRecord> nodes;
  private final Iterator<PartitionRecord> partitions;
  private final Iterator<TableRecord> tables;
  private final Iterator<EndedStream> endedStreams;
  private final Iterator<Map.Entry<String, String>> properties;
  private boolean started;
  private int chunkBytes;

  public ImageChunks(ClusterImage image) {
    this.image = image;
    this.nodes = new TreeMap<>(image.nodes()).values().iterator();
    this.partitions = image.partitions().values().iterator();
    this.properties = image.properties().entrySet().iterator();
    this.tables = image.tables().values().iterator();
    this.endedStreams = new TreeMap<>(image.endedStreams()).values().iterator();
  }

  @Override
  public boolean hasNext() {
    return !started
        || nodes.hasNext()
        || partitions.hasNext()
        || tables.hasNext()
        || endedStreams.hasNext()
        || properties.hasNext();
  }

  @Override
  public ClusterImageMessage next() {
    if (!hasNext()) {
      throw new NoSuchElementException();
    }
    started = true;
    chunkBytes = 0;
    var chunk =
        ClusterImageMessage.newBuilder()
            .setClusterId(image.clusterId())
            .setVersion(image.version())
            .setClusterVersion(VersionCodec.encode(image.clusterVersion()))
            .setStreamRetentionMillis(image.streamRetentionMillis());
    fill(nodes, node -> ClusterCodec.encode(node), message -> chunk.addNodes(message));
    fill(partitions, each -> ClusterCodec.encode(each), message -> chunk.addPartitions(message));
    fill(tables, table -> ClusterCodec.encode(table), message -> chunk.addTables(message));
    fill(endedStreams, ImageChunks::encode, message -> chunk.addEndedStreams(message));
    fill(
        properties,
        each -> PropertyCodec.encode(PropertyChange.put(each.getKey(), each.getValue())),
        message -> chunk.addProperties(message));
    return chunk.build();
  }

  private <R, M extends MessageLite> void fill(
      Iterator<R> records, Function<R, M> encoder, Consumer<M> chunk) {
    while (chunkBytes < CHUNK_BYTES && records.hasNext()) {
      var message = encoder.apply(records.next());
      chunkBytes += message.getSerializedSize();
      chunk.accept(message);
    }
  }

  private static EndedStreamMessage encode(EndedStream stream) {
    return EndedStreamMessage.newBuilder()
        .setTable(ClusterCodec.encode(stream.table()))
        .setEndedMillis(stream.endedMillis())
        .build();
  }
}
