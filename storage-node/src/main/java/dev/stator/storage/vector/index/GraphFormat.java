package dev.stator.storage.vector.index;

import dev.stator.model.table.VectorIndex;
import dev.stator.storage.vector.graph.Graph;
import java.io.IOException;
import java.util.Map;
import org.apache.lucene.codecs.Codec;
import org.apache.lucene.codecs.KnnVectorsFormat;
import org.apache.lucene.codecs.KnnVectorsReader;
import org.apache.lucene.codecs.KnnVectorsWriter;
import org.apache.lucene.codecs.hnsw.FlatVectorsFormat;
import org.apache.lucene.codecs.lucene104.Lucene104Codec;
import org.apache.lucene.codecs.lucene99.Lucene99FlatVectorsFormat;
import org.apache.lucene.codecs.lucene99.Lucene99HnswVectorsReader;
import org.apache.lucene.codecs.lucene99.Lucene99HnswVectorsWriter;
import org.apache.lucene.index.SegmentInfo;
import org.apache.lucene.index.SegmentReadState;
import org.apache.lucene.index.SegmentWriteState;

/**
 * Lucene's HNSW format with Stator's scorer and graphs. Only a merge that asks for a graph builds
 * one, so adding vectors is cheap. Lucene finds this class by its name when it reads a segment.
 */
public final class GraphFormat extends KnnVectorsFormat {
  /** The key in a segment's diagnostics that says that it has a graph. */
  private static final String GRAPH = "stator.graph";

  /**
   * The value of that key if {@link GraphWriter} wrote the graph. Earlier releases wrote "true".
   */
  private static final String CHECKED = "checked";

  private final FlatVectorsFormat vectors = new Lucene99FlatVectorsFormat(new SimilarityScorer());

  public GraphFormat() {
    super("StatorHnsw1");
  }

  static Codec codec() {
    var format = new GraphFormat();
    return new Lucene104Codec() {
      @Override
      public KnnVectorsFormat getKnnVectorsFormatForField(String field) {
        return format;
      }
    };
  }

  static void requestGraph(SegmentInfo segment) {
    segment.addDiagnostics(Map.of(GRAPH, CHECKED));
  }

  static boolean hasGraph(SegmentInfo segment) {
    return segment.getDiagnostics().containsKey(GRAPH);
  }

  static boolean hasUncheckedGraph(SegmentInfo segment) {
    return hasGraph(segment) && !CHECKED.equals(segment.getDiagnostics().get(GRAPH));
  }

  @Override
  public KnnVectorsWriter fieldsWriter(SegmentWriteState state) throws IOException {
    if (hasGraph(state.segmentInfo)) {
      return new GraphWriter(state, vectors);
    }
    int graphThreshold = Integer.MAX_VALUE;
    return new Lucene99HnswVectorsWriter(
        state,
        Graph.LINKS_MAX / 2,
        1,
        vectors,
        vectors.fieldsWriter(state),
        1,
        null,
        graphThreshold);
  }

  @Override
  public KnnVectorsReader fieldsReader(SegmentReadState state) throws IOException {
    var lucene = new Lucene99HnswVectorsReader(state, vectors.fieldsReader(state));
    return hasGraph(state.segmentInfo) ? new GraphReader(state, lucene) : lucene;
  }

  @Override
  public int getMaxDimensions(String field) {
    return VectorIndex.DIMENSIONS_MAX;
  }
}
