package dev.stator.storage.vector.index;

import dev.stator.model.table.VectorIndex;
import dev.stator.storage.vector.distance.Similarity;
import dev.stator.storage.vector.graph.Comparison;
import dev.stator.storage.vector.graph.GraphSearch;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import org.apache.lucene.index.CorruptIndexException;
import org.apache.lucene.index.DocValues;
import org.apache.lucene.index.SegmentReader;
import org.apache.lucene.search.DocIdSetIterator;
import org.apache.lucene.util.BitSetIterator;
import org.apache.lucene.util.Bits;
import org.apache.lucene.util.FixedBitSet;
import org.jspecify.annotations.Nullable;

/** The nearest entries of an {@link IndexSnapshot}, best first. Valid while that is open. */
public final class Candidates {
  private static final int BATCH_ENTRIES = 16;
  private static final int SHARE_MIN = 16;
  private static final int DEVIATIONS = 3;

  /** The entries of one segment that are searched. */
  private record Part(int index, @Nullable FixedBitSet selected, int matching) {}

  private record Hit(float similarity, int segment, int doc) {}

  private static final Comparator<Hit> WORST_FIRST = Comparator.comparingDouble(Hit::similarity);

  private final List<SegmentReader> segments;
  private final Similarity similarity;
  private final float[] target;
  private final int count;
  private final PriorityQueue<Hit> best = new PriorityQueue<>(WORST_FIRST);
  private float worstKept = Float.NEGATIVE_INFINITY;
  private long eligible;
  private long comparisons;

  Candidates(List<SegmentReader> segments, VectorIndex definition, float[] vector, int count) {
    this.segments = segments;
    this.similarity = Similarity.of(definition.distance());
    this.target = similarity.prepare(vector);
    this.count = count;
  }

  /**
   * Searches all segments. Each graph is first asked for a share of the candidates that follows its
   * size. One whose candidates all turn out to be among the best is asked again, for all.
   *
   * @param selections the entries to search in each segment, or null for all live ones
   */
  void search(List<@Nullable FixedBitSet> selections) throws IOException {
    var parts = new ArrayList<Part>();
    for (int i = 0; i < segments.size(); i++) {
      var selected = selections.get(i);
      int matching = selected == null ? segments.get(i).numDocs() : selected.cardinality();
      if (matching > 0) {
        eligible += matching;
        parts.add(new Part(i, selected, matching));
      }
    }
    var worstFound = new float[parts.size()];
    for (int i = 0; i < parts.size(); i++) {
      worstFound[i] = search(parts.get(i), share(parts.get(i)));
    }
    for (int i = 0; i < parts.size(); i++) {
      var part = parts.get(i);
      if (share(part) < count && worstFound[i] > worstKept) {
        best.removeIf(hit -> hit.segment == part.index);
        worstKept = Float.NEGATIVE_INFINITY;
        search(part, count);
      }
    }
  }

  /** If entries are spread at random, a segment rarely has more of the best ones than this. */
  private int share(Part part) {
    double fraction = (double) part.matching / eligible;
    double mean = count * fraction;
    double share = mean + DEVIATIONS * Math.sqrt(mean * (1 - fraction));
    return Math.min(count, Math.max(SHARE_MIN, (int) Math.ceil(share)));
  }

  /**
   * Offers a segment's nearest entries. Returns the similarity of the worst that a graph search has
   * found, or negative infinity if all entries were compared.
   */
  private float search(Part part, int wanted) throws IOException {
    var segment = segments.get(part.index);
    // Every document has a vector, so its number is also the vector's ordinal.
    var scorer = new Comparison(similarity, segment.getFloatVectorValues(Fields.VECTOR), target);
    Bits accepted = part.selected == null ? segment.getLiveDocs() : part.selected;
    var reader = GraphReader.of(segment.getVectorReader());
    long width = reader == null ? 0 : (long) wanted * reader.width() / GraphSearch.CANDIDATES_MIN;
    if (reader != null && prefersGraph(segment, part.matching, width)) {
      var search = new GraphSearch(reader.graph(), scorer, similarity, target);
      var hits = search.nearest((int) width, accepted, part.matching);
      comparisons += search.comparisons();
      // Otherwise the search has found too little, or has cost more than an exact one.
      if (hits.size() == width) {
        hits.subList(0, wanted).forEach(hit -> offer(hit.score(), part.index, hit.node()));
        return hits.get(wanted - 1).score();
      }
    }
    compareAll(part, scorer, accepted);
    return Float.NEGATIVE_INFINITY;
  }

  /** A graph search also visits the entries that do not match, in proportion to their number. */
  private static boolean prefersGraph(SegmentReader segment, int matching, long width) {
    double expected =
        (double) GraphSearch.COMPARISONS_PER_CANDIDATE * width * segment.maxDoc() / matching;
    return expected < matching;
  }

  private void compareAll(Part part, Comparison scorer, @Nullable Bits accepted)
      throws IOException {
    comparisons += part.matching;
    var docs =
        part.selected == null
            ? DocIdSetIterator.all(scorer.maxOrd())
            : new BitSetIterator(part.selected, part.matching);
    var batch = new int[BATCH_ENTRIES];
    var scores = new float[BATCH_ENTRIES];
    for (int doc = docs.nextDoc(); doc != DocIdSetIterator.NO_MORE_DOCS; ) {
      int size = 0;
      for (; size < batch.length && doc != DocIdSetIterator.NO_MORE_DOCS; doc = docs.nextDoc()) {
        if (accepted == null || accepted.get(doc)) {
          batch[size++] = doc;
        }
      }
      scorer.bulkScore(batch, scores, size);
      for (int i = 0; i < size; i++) {
        offer(scores[i], part.index, batch[i]);
      }
    }
  }

  private void offer(float score, int segment, int doc) {
    if (score > worstKept) {
      best.add(new Hit(score, segment, doc));
      if (best.size() > count) {
        best.remove();
        worstKept = best.element().similarity;
      }
    }
  }

  /** Receives entries until it has enough. */
  public interface Taker {
    /** Returns false to stop. */
    boolean take(IndexSnapshot.Stored entry);
  }

  /** Returns whether the taker has stopped, or has seen every entry that matches the filters. */
  public boolean take(Taker taker) throws IOException {
    var hits = new ArrayList<>(best);
    hits.sort(WORST_FIRST.reversed());
    for (var hit : hits) {
      var segment = segments.get(hit.segment);
      var keys = DocValues.getBinary(segment, Fields.KEY);
      if (!keys.advanceExact(hit.doc)) {
        throw new CorruptIndexException("an entry has no key", segment.toString());
      }
      long fingerprint = IndexSnapshot.fingerprint(segment, hit.doc);
      if (!taker.take(new IndexSnapshot.Stored(Fields.copy(keys.binaryValue()), fingerprint))) {
        return true;
      }
    }
    return hits.size() == eligible;
  }

  /** Returns the size of the vectors that were compared. */
  public long examinedBytes() {
    return comparisons * target.length * Float.BYTES;
  }
}
