package dev.stator.storage.vector.index;

import dev.stator.storage.vector.graph.CheckedGraph;
import dev.stator.storage.vector.graph.Graph;
import dev.stator.storage.vector.graph.GraphConstruction;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.apache.lucene.codecs.CodecUtil;
import org.apache.lucene.codecs.KnnFieldVectorsWriter;
import org.apache.lucene.codecs.KnnVectorsWriter;
import org.apache.lucene.codecs.hnsw.FlatVectorsFormat;
import org.apache.lucene.codecs.lucene99.Lucene99HnswVectorsReader;
import org.apache.lucene.index.FieldInfo;
import org.apache.lucene.index.IndexFileNames;
import org.apache.lucene.index.MergeState;
import org.apache.lucene.index.SegmentReadState;
import org.apache.lucene.index.SegmentWriteState;
import org.apache.lucene.index.Sorter;
import org.apache.lucene.store.DataAccessHint;
import org.apache.lucene.store.IndexOutput;
import org.apache.lucene.util.IORunnable;
import org.apache.lucene.util.packed.DirectMonotonicWriter;

/**
 * Writes the vectors and the graph of a merged segment.
 *
 * <p>Lucene's writer accepts only its own graphs, so this class writes the files that {@link
 * Lucene99HnswVectorsReader} reads. Earlier releases can therefore use them. They ignore the check
 * file, which holds the values that Lucene's format lacks.
 */
final class GraphWriter extends KnnVectorsWriter {
  static final String CHECK_EXTENSION = "vck";
  static final String CHECK_CODEC = "StatorGraphCheck";

  /** The version in the headers of all three files. */
  static final int VERSION = 1;

  private static final int FLOAT32_ENCODING = 1;
  private static final int OFFSETS_BLOCK_SHIFT = 16;

  private final SegmentWriteState state;
  private final FlatVectorsFormat vectors;

  GraphWriter(SegmentWriteState state, FlatVectorsFormat vectors) {
    this.state = state;
    this.vectors = vectors;
  }

  @Override
  public IORunnable mergeOneField(FieldInfo field, MergeState merge) throws IOException {
    try (var writer = vectors.fieldsWriter(state)) {
      writer.mergeOneFlatVectorField(field, merge);
      writer.finish();
    }
    return () -> {
      try (var metadata = create("vem");
          var links = create("vex");
          var check = create(CHECK_EXTENSION)) {
        var built = build(field, merge);
        writeGraph(field, built.graph(), metadata, links);
        writeCheck(built, check);
      }
    };
  }

  /** Extends the largest checked graph of the merged segments, if possible. */
  private CheckedGraph build(FieldInfo field, MergeState merge) throws IOException {
    CheckedGraph base = null;
    int baseIndex = 0;
    for (int i = 0; i < merge.knnVectorsReaders.length; i++) {
      var reader = GraphReader.of(merge.knnVectorsReaders[i]);
      var checked = reader == null ? null : reader.checked();
      if (checked != null && (base == null || checked.graph().size() > base.graph().size())) {
        base = checked;
        baseIndex = i;
      }
    }
    var context = state.context.union(DataAccessHint.RANDOM);
    var written =
        new SegmentReadState(
            state.directory, state.segmentInfo, state.fieldInfos, context, state.segmentSuffix);
    try (var reader = vectors.fieldsReader(written)) {
      var construction =
          new GraphConstruction(
              SimilarityScorer.similarity(field.getVectorSimilarityFunction()),
              reader.getFloatVectorValues(field.name),
              merge::checkAborted);
      var extended = base == null ? null : construction.extend(base, merge.docMaps[baseIndex]::get);
      return extended == null ? construction.build() : extended;
    }
  }

  private void writeGraph(FieldInfo field, Graph graph, IndexOutput metadata, IndexOutput links)
      throws IOException {
    writeHeader(metadata, "Lucene99HnswVectorsFormatMeta");
    writeHeader(links, "Lucene99HnswVectorsFormatIndex");
    var levels = new ArrayList<int[]>();
    for (int level = 0; level < graph.levels(); level++) {
      levels.add(graph.nodes(level));
    }
    long start = links.getFilePointer();
    long[] offsets = writeLinks(graph, levels, links);
    long end = links.getFilePointer();

    metadata.writeInt(field.number);
    metadata.writeInt(FLOAT32_ENCODING);
    metadata.writeInt(
        Lucene99HnswVectorsReader.SIMILARITY_FUNCTIONS.indexOf(
            field.getVectorSimilarityFunction()));
    metadata.writeVLong(start);
    metadata.writeVLong(end - start);
    metadata.writeVInt(field.getVectorDimension());
    metadata.writeInt(graph.size());
    metadata.writeVInt(Graph.LINKS_MAX / 2);
    metadata.writeVInt(levels.size());
    for (int[] nodes : levels.subList(1, levels.size())) {
      metadata.writeVInt(nodes.length);
      for (int gap : gaps(nodes, nodes.length)) {
        metadata.writeVInt(gap);
      }
    }
    metadata.writeLong(end);
    metadata.writeVInt(OFFSETS_BLOCK_SHIFT);
    var table =
        DirectMonotonicWriter.getInstance(metadata, links, offsets.length, OFFSETS_BLOCK_SHIFT);
    for (long offset : offsets) {
      table.add(offset - start);
    }
    table.finish();
    metadata.writeLong(links.getFilePointer() - end);
    metadata.writeInt(-1); // No other field follows.
    CodecUtil.writeFooter(metadata);
    CodecUtil.writeFooter(links);
  }

  /** Returns where the links of each node start, level by level. */
  private static long[] writeLinks(Graph graph, List<int[]> levels, IndexOutput output)
      throws IOException {
    var offsets = new long[levels.stream().mapToInt(nodes -> nodes.length).sum()];
    var links = new int[Graph.LINKS_MAX];
    int written = 0;
    for (int level = 0; level < levels.size(); level++) {
      for (int node : levels.get(level)) {
        offsets[written++] = output.getFilePointer();
        int count = graph.links(level, node, links);
        Arrays.sort(links, 0, count);
        output.writeVInt(count);
        output.writeGroupVInts(gaps(links, count), count);
      }
    }
    return offsets;
  }

  private static int[] gaps(int[] ascending, int count) {
    var gaps = new int[count];
    Arrays.setAll(gaps, i -> ascending[i] - (i == 0 ? 0 : ascending[i - 1]));
    return gaps;
  }

  private void writeCheck(CheckedGraph built, IndexOutput output) throws IOException {
    writeHeader(output, CHECK_CODEC);
    output.writeInt(built.width());
    output.writeInt(built.removedNodes());
    output.writeInt(built.graph().shortestNode());
    for (int node = 0; node < built.graph().size(); node++) {
      output.writeInt(Float.floatToIntBits(built.graph().separation(node)));
    }
    CodecUtil.writeFooter(output);
  }

  private IndexOutput create(String extension) throws IOException {
    return state.directory.createOutput(
        IndexFileNames.segmentFileName(state.segmentInfo.name, state.segmentSuffix, extension),
        state.context);
  }

  private void writeHeader(IndexOutput output, String codec) throws IOException {
    CodecUtil.writeIndexHeader(
        output, codec, VERSION, state.segmentInfo.getId(), state.segmentSuffix);
  }

  @Override
  public KnnFieldVectorsWriter<?> addField(FieldInfo field) {
    throw new UnsupportedOperationException("only a merge builds a graph");
  }

  @Override
  public void flush(int maxDoc, Sorter.DocMap order) {
    throw new UnsupportedOperationException("only a merge builds a graph");
  }

  @Override
  public void finish() {}

  @Override
  public long ramBytesUsed() {
    return 0;
  }

  @Override
  public void close() {}
}
