package dev.stator.storage.vector.index;

import dev.stator.model.table.VectorIndex;
import java.io.IOException;
import java.util.Map;
import org.apache.lucene.codecs.Codec;
import org.apache.lucene.codecs.KnnVectorsFormat;
import org.apache.lucene.codecs.KnnVectorsReader;
import org.apache.lucene.codecs.KnnVectorsWriter;
import org.apache.lucene.codecs.hnsw.FlatVectorsFormat;
import org.apache.lucene.codecs.hnsw.HnswGraphProvider;
import org.apache.lucene.codecs.lucene104.Lucene104Codec;
import org.apache.lucene.codecs.lucene99.Lucene99FlatVectorsFormat;
import org.apache.lucene.codecs.lucene99.Lucene99HnswVectorsReader;
import org.apache.lucene.codecs.lucene99.Lucene99HnswVectorsWriter;
import org.apache.lucene.codecs.perfield.PerFieldKnnVectorsFormat;
import org.apache.lucene.index.SegmentInfo;
import org.apache.lucene.index.SegmentReadState;
import org.apache.lucene.index.SegmentReader;
import org.apache.lucene.index.SegmentWriteState;
import org.apache.lucene.util.hnsw.HnswGraph;

/**
 * Lucene's HNSW format with Stator's scorer. Only a merge that asks for a graph builds one, so
 * adding vectors is cheap. Lucene finds this class by its name when it reads a segment.
 */
public final class GraphFormat extends KnnVectorsFormat {
  /** The key in a segment's diagnostics that says that it has a graph. */
  private static final String GRAPH = "stator.graph";

  /** The most neighbours of a node in the upper levels. The lowest level has twice as many. */
  private static final int NEIGHBOURS_MAX = 16;

  private static final int BUILD_CANDIDATES = 64;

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
    segment.addDiagnostics(Map.of(GRAPH, "true"));
  }

  static boolean hasGraph(SegmentInfo segment) {
    return segment.getDiagnostics().containsKey(GRAPH);
  }

  /** Returns a segment's graph, for use by one thread. */
  static HnswGraph graph(SegmentReader segment) throws IOException {
    var fields = (PerFieldKnnVectorsFormat.FieldsReader) segment.getVectorReader();
    return ((HnswGraphProvider) fields.getFieldReader(Fields.VECTOR)).getGraph(Fields.VECTOR);
  }

  @Override
  public KnnVectorsWriter fieldsWriter(SegmentWriteState state) throws IOException {
    int tinySegmentThreshold = hasGraph(state.segmentInfo) ? 0 : Integer.MAX_VALUE;
    return new Lucene99HnswVectorsWriter(
        state,
        NEIGHBOURS_MAX,
        BUILD_CANDIDATES,
        vectors,
        vectors.fieldsWriter(state),
        1,
        null,
        tinySegmentThreshold);
  }

  @Override
  public KnnVectorsReader fieldsReader(SegmentReadState state) throws IOException {
    return new Lucene99HnswVectorsReader(state, vectors.fieldsReader(state));
  }

  @Override
  public int getMaxDimensions(String field) {
    return VectorIndex.DIMENSIONS_MAX;
  }
}
