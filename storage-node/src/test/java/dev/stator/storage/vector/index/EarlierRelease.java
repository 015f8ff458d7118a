package dev.stator.storage.vector.index;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import org.apache.lucene.codecs.KnnVectorsFormat;
import org.apache.lucene.codecs.KnnVectorsReader;
import org.apache.lucene.codecs.KnnVectorsWriter;
import org.apache.lucene.codecs.lucene104.Lucene104Codec;
import org.apache.lucene.codecs.lucene99.Lucene99FlatVectorsFormat;
import org.apache.lucene.codecs.lucene99.Lucene99HnswVectorsWriter;
import org.apache.lucene.index.DirectoryReader;
import org.apache.lucene.index.IndexWriter;
import org.apache.lucene.index.IndexWriterConfig;
import org.apache.lucene.index.LogDocMergePolicy;
import org.apache.lucene.index.SegmentReadState;
import org.apache.lucene.index.SegmentWriteState;
import org.apache.lucene.search.AcceptDocs;
import org.apache.lucene.store.MMapDirectory;
import org.apache.lucene.store.NoLockFactory;

/** Builds and searches graphs with Lucene's own code, as the release of cluster version 3 does. */
public final class EarlierRelease extends KnnVectorsFormat {
  private EarlierRelease() {
    super("StatorHnsw1");
  }

  /** Merges the segments of a closed index into one graph. */
  public static void buildGraph(Path folder) throws IOException {
    var merges = new LogDocMergePolicy();
    merges.setNoCFSRatio(0);
    var codec =
        new Lucene104Codec() {
          @Override
          public KnnVectorsFormat getKnnVectorsFormatForField(String field) {
            return new EarlierRelease();
          }
        };
    var config = new IndexWriterConfig(null).setCodec(codec).setMergePolicy(merges);
    try (var directory = new MMapDirectory(folder, NoLockFactory.INSTANCE);
        var writer = new IndexWriter(directory, config)) {
      writer.forceMerge(1);
    }
  }

  /** Searches a closed index with one graph for 100 of its vectors, and counts those found. */
  public static int percentFound(Path folder) throws IOException {
    try (var directory = new MMapDirectory(folder, NoLockFactory.INSTANCE);
        var reader = DirectoryReader.open(directory)) {
      var segment = reader.leaves().getFirst().reader();
      int found = 0;
      for (int doc = 0; doc < 100; doc++) {
        float[] vector = segment.getFloatVectorValues(Fields.VECTOR).vectorValue(doc);
        var all = AcceptDocs.fromLiveDocs(null, segment.maxDoc());
        var hits = segment.searchNearestVectors(Fields.VECTOR, vector, 64, all, Integer.MAX_VALUE);
        found += hits.scoreDocs[0].score == 0 ? 1 : 0;
      }
      return found;
    }
  }

  @Override
  public KnnVectorsWriter fieldsWriter(SegmentWriteState state) throws IOException {
    state.segmentInfo.addDiagnostics(Map.of("stator.graph", "true"));
    var flat = new Lucene99FlatVectorsFormat(new SimilarityScorer());
    return new Lucene99HnswVectorsWriter(state, 16, 64, flat, flat.fieldsWriter(state), 1, null, 0);
  }

  @Override
  public KnnVectorsReader fieldsReader(SegmentReadState state) throws IOException {
    return new GraphFormat().fieldsReader(state);
  }

  @Override
  public int getMaxDimensions(String field) {
    return new GraphFormat().getMaxDimensions(field);
  }
}
