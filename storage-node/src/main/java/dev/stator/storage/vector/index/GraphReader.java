package dev.stator.storage.vector.index;

import dev.stator.storage.vector.graph.CheckedGraph;
import dev.stator.storage.vector.graph.Graph;
import dev.stator.storage.vector.graph.GraphSearch;
import java.io.IOException;
import org.apache.lucene.codecs.CodecUtil;
import org.apache.lucene.codecs.KnnVectorsReader;
import org.apache.lucene.codecs.lucene99.Lucene99HnswVectorsReader;
import org.apache.lucene.codecs.perfield.PerFieldKnnVectorsFormat;
import org.apache.lucene.index.ByteVectorValues;
import org.apache.lucene.index.FloatVectorValues;
import org.apache.lucene.index.IndexFileNames;
import org.apache.lucene.index.SegmentReadState;
import org.apache.lucene.search.AcceptDocs;
import org.apache.lucene.search.KnnCollector;
import org.apache.lucene.store.IndexInput;
import org.apache.lucene.store.RandomAccessInput;
import org.apache.lucene.util.IOUtils;
import org.apache.lucene.util.hnsw.HnswGraph;
import org.jspecify.annotations.Nullable;

/** Reads the files of {@link GraphWriter}, or a graph of an earlier release. Thread-safe. */
final class GraphReader extends KnnVectorsReader {
  private final Lucene99HnswVectorsReader lucene;

  /** Null if an earlier release has built the graph. */
  private final @Nullable CheckFile check;

  /** The open file, and the values that precede the separations in it. */
  private record CheckFile(
      IndexInput input, int width, int removedNodes, int shortestNode, long separationsOffset) {}

  /** Takes over Lucene's reader. */
  GraphReader(SegmentReadState state, Lucene99HnswVectorsReader lucene) throws IOException {
    this.lucene = lucene;
    try {
      this.check = GraphFormat.hasUncheckedGraph(state.segmentInfo) ? null : open(state);
    } catch (IOException | RuntimeException e) {
      IOUtils.closeWhileHandlingException(lucene);
      throw e;
    }
  }

  private GraphReader(Lucene99HnswVectorsReader lucene, @Nullable CheckFile check) {
    this.lucene = lucene;
    this.check = check;
  }

  private static CheckFile open(SegmentReadState state) throws IOException {
    var segment = state.segmentInfo;
    String name =
        IndexFileNames.segmentFileName(
            segment.name, state.segmentSuffix, GraphWriter.CHECK_EXTENSION);
    var input = state.directory.openInput(name, state.context);
    try {
      int version = GraphWriter.VERSION;
      CodecUtil.checkIndexHeader(
          input, GraphWriter.CHECK_CODEC, version, version, segment.getId(), state.segmentSuffix);
      return new CheckFile(
          input, input.readInt(), input.readInt(), input.readInt(), input.getFilePointer());
    } catch (IOException | RuntimeException e) {
      IOUtils.closeWhileHandlingException(input);
      throw e;
    }
  }

  /** Returns the reader of a segment's graph, or null if the segment is flat. */
  static @Nullable GraphReader of(KnnVectorsReader segment) {
    return segment instanceof PerFieldKnnVectorsFormat.FieldsReader fields
            && fields.getFieldReader(Fields.VECTOR) instanceof GraphReader reader
        ? reader
        : null;
  }

  /** Returns the {@link CheckedGraph#width}. */
  int width() {
    return check == null ? GraphSearch.CANDIDATES_MIN : check.width;
  }

  /** Returns null if an earlier release has built the graph. */
  @Nullable CheckedGraph checked() throws IOException {
    return check == null ? null : new CheckedGraph(graph(), check.width, check.removedNodes);
  }

  Graph graph() throws IOException {
    var stored = lucene.getGraph(Fields.VECTOR);
    if (check == null) {
      return new StoredGraph(stored, stored.entryNode(), null);
    }
    long bytes = (long) stored.size() * Float.BYTES;
    return new StoredGraph(
        stored, check.shortestNode, check.input.randomAccessSlice(check.separationsOffset, bytes));
  }

  private record StoredGraph(
      HnswGraph stored, int shortestNode, @Nullable RandomAccessInput separations)
      implements Graph {
    @Override
    public int size() {
      return stored.size();
    }

    @Override
    public int levels() throws IOException {
      return stored.numLevels();
    }

    @Override
    public int[] nodes(int level) throws IOException {
      var iterator = stored.getNodesOnLevel(level);
      var nodes = new int[iterator.size()];
      iterator.consume(nodes);
      return nodes;
    }

    @Override
    public int entryNode() throws IOException {
      return stored.entryNode();
    }

    @Override
    public int links(int level, int node, int[] into) throws IOException {
      stored.seek(level, node);
      int count = stored.neighborCount();
      for (int i = 0; i < count; i++) {
        into[i] = stored.nextNeighbor();
      }
      return count;
    }

    @Override
    public float separation(int node) throws IOException {
      return separations == null
          ? Float.POSITIVE_INFINITY
          : Float.intBitsToFloat(separations.readInt((long) node * Float.BYTES));
    }
  }

  @Override
  public void checkIntegrity() throws IOException {
    lucene.checkIntegrity();
    if (check != null) {
      CodecUtil.checksumEntireFile(check.input);
    }
  }

  @Override
  public FloatVectorValues getFloatVectorValues(String field) throws IOException {
    return lucene.getFloatVectorValues(field);
  }

  @Override
  public ByteVectorValues getByteVectorValues(String field) throws IOException {
    return lucene.getByteVectorValues(field);
  }

  @Override
  public void search(String field, float[] target, KnnCollector collector, AcceptDocs accepted)
      throws IOException {
    lucene.search(field, target, collector, accepted);
  }

  @Override
  public void search(String field, byte[] target, KnnCollector collector, AcceptDocs accepted)
      throws IOException {
    lucene.search(field, target, collector, accepted);
  }

  @Override
  public KnnVectorsReader getMergeInstance() throws IOException {
    return new GraphReader((Lucene99HnswVectorsReader) lucene.getMergeInstance(), check);
  }

  @Override
  public void finishMerge() throws IOException {
    lucene.finishMerge();
  }

  @Override
  public void close() throws IOException {
    IOUtils.close(lucene, check == null ? null : check.input);
  }
}
