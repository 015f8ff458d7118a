package dev.stator.storage.vector.index;

import dev.stator.model.Bytes;
import dev.stator.model.expression.Condition;
import dev.stator.model.key.KeyRange;
import dev.stator.model.table.VectorIndex;
import dev.stator.storage.vector.graph.GraphSearch;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.apache.lucene.codecs.CodecUtil;
import org.apache.lucene.index.CorruptIndexException;
import org.apache.lucene.index.DirectoryReader;
import org.apache.lucene.index.DocValues;
import org.apache.lucene.index.LeafReader;
import org.apache.lucene.index.MultiBits;
import org.apache.lucene.index.MultiTerms;
import org.apache.lucene.index.PostingsEnum;
import org.apache.lucene.index.ReaderUtil;
import org.apache.lucene.index.SegmentReader;
import org.apache.lucene.index.Terms;
import org.apache.lucene.index.TermsEnum;
import org.apache.lucene.search.DocIdSetIterator;
import org.apache.lucene.util.Bits;
import org.apache.lucene.util.FixedBitSet;
import org.jspecify.annotations.Nullable;

/** An index at one moment. Used by one thread, which must close it. */
public final class IndexSnapshot implements AutoCloseable {
  private static final int VERIFY_STEP_BYTES = 1 << 20;

  private final DirectoryReader reader;
  private final VectorIndex definition;
  private final SegmentSizes sizes;
  private final BooleanSupplier indexClosed;
  private final List<SegmentReader> segments = new ArrayList<>();
  private final List<TermsEnum> keys = new ArrayList<>();

  /** An entry's key and {@link IndexEntry#fingerprint}. */
  public record Stored(Bytes key, long fingerprint) {}

  /** A number of entries, and the sum of their {@link IndexEntry#bytes}. */
  public record Size(long items, long bytes) {}

  /** Takes over one reference to the reader. */
  IndexSnapshot(
      DirectoryReader reader,
      VectorIndex definition,
      SegmentSizes sizes,
      BooleanSupplier indexClosed) {
    this.reader = reader;
    this.sizes = sizes;
    this.indexClosed = indexClosed;
    this.definition = definition;
    reader.leaves().forEach(leaf -> segments.add((SegmentReader) leaf.reader()));
  }

  /**
   * Finds the entries that are nearest to a vector.
   *
   * @param count how many to find; a higher count also makes the search more accurate
   * @param condition if not null, the entries are a superset of those that satisfy it
   * @param ranges if not null, the keys to search
   */
  public Candidates nearest(
      float[] vector, int count, @Nullable Condition condition, @Nullable List<KeyRange> ranges)
      throws IOException {
    var selections = new ArrayList<@Nullable FixedBitSet>();
    for (var segment : segments) {
      selections.add(new SegmentFilter(segment, definition).select(condition, ranges));
    }
    var candidates = new Candidates(segments, definition, vector, count);
    candidates.search(selections);
    return candidates;
  }

  /** Returns the entry with a key, or null. */
  public @Nullable Stored get(Bytes key) throws IOException {
    for (int i = 0; i < segments.size(); i++) {
      if (i == keys.size()) {
        keys.add(Terms.getTerms(segments.get(i), Fields.KEY).iterator());
      }
      if (keys.get(i).seekExact(Fields.ref(key))) {
        var live = segments.get(i).getLiveDocs();
        int doc = firstLive(keys.get(i).postings(null, PostingsEnum.NONE), live);
        if (doc != DocIdSetIterator.NO_MORE_DOCS) {
          return new Stored(key, fingerprint(segments.get(i), doc));
        }
      }
    }
    return null;
  }

  /** Returns the first entries of a range, in key order. */
  public List<Stored> list(KeyRange range, int countMax) throws IOException {
    var found = new ArrayList<Stored>();
    var terms = MultiTerms.getTerms(reader, Fields.KEY);
    var cursor = terms == null ? TermsEnum.EMPTY : terms.iterator();
    if (cursor.seekCeil(Fields.ref(range.start())) == TermsEnum.SeekStatus.END) {
      return found;
    }
    var live = MultiBits.getLiveDocs(reader);
    PostingsEnum postings = null;
    for (var term = cursor.term(); term != null && found.size() < countMax; term = cursor.next()) {
      var key = Fields.copy(term);
      if (!range.contains(key)) {
        break;
      }
      postings = cursor.postings(postings, PostingsEnum.NONE);
      int doc = firstLive(postings, live);
      if (doc != DocIdSetIterator.NO_MORE_DOCS) {
        var leaf = reader.leaves().get(ReaderUtil.subIndex(doc, reader.leaves()));
        found.add(new Stored(key, fingerprint(leaf.reader(), doc - leaf.docBase)));
      }
    }
    return found;
  }

  private static int firstLive(PostingsEnum postings, @Nullable Bits live) throws IOException {
    int doc = postings.nextDoc();
    while (doc != DocIdSetIterator.NO_MORE_DOCS && live != null && !live.get(doc)) {
      doc = postings.nextDoc();
    }
    return doc;
  }

  static long fingerprint(LeafReader segment, int doc) throws IOException {
    var values = DocValues.getNumeric(segment, Fields.FINGERPRINT);
    if (!values.advanceExact(doc)) {
      throw new CorruptIndexException("an entry has no fingerprint", segment.toString());
    }
    return values.longValue();
  }

  /**
   * Counts the entries and their sizes.
   *
   * @param ranges if not null, the keys to count
   */
  public Size size(@Nullable List<KeyRange> ranges) throws IOException {
    long items = 0;
    long bytes = 0;
    for (var segment : segments) {
      var size = sizes.of(segment, definition, ranges);
      items += size.items;
      bytes += size.bytes;
    }
    return new Size(items, bytes);
  }

  public int items() {
    return reader.numDocs();
  }

  public long itemsWithoutGraph() {
    return itemsOf(segment -> !GraphFormat.hasGraph(segment.getSegmentInfo().info));
  }

  /** Counts the entries in graphs that an earlier release has built. */
  public long itemsInUncheckedGraphs() {
    return itemsOf(segment -> GraphFormat.hasUncheckedGraph(segment.getSegmentInfo().info));
  }

  /** Counts the entries in graphs that need a wider search than usual, or an exact one. */
  public long itemsWithWiderSearch() {
    return itemsOf(segment -> searchWidth(segment) > GraphSearch.CANDIDATES_MIN);
  }

  /** Returns the most candidates that the check of any graph has found necessary. */
  public int searchWidthMax() {
    return segments.stream().mapToInt(IndexSnapshot::searchWidth).max().orElse(0);
  }

  private static int searchWidth(SegmentReader segment) {
    var graph = GraphReader.of(segment.getVectorReader());
    return graph == null ? 0 : graph.width();
  }

  private long itemsOf(Predicate<SegmentReader> counted) {
    return segments.stream().filter(counted).mapToLong(SegmentReader::numDocs).sum();
  }

  /** Reads the segments' files, and throws if a checksum is wrong or the index is closed. */
  public void verifyChecksums() throws IOException {
    verifyChecksums(indexClosed);
  }

  /**
   * Reads the segments' files, and throws if a checksum is wrong. Lucene has verified the other
   * files when it opened the index.
   *
   * @param cancelled ends the verification with a {@link CancellationException}
   */
  public void verifyChecksums(BooleanSupplier cancelled) throws IOException {
    for (var segment : segments) {
      for (String name : segment.getSegmentInfo().info.files()) {
        try (var input = reader.directory().openChecksumInput(name)) {
          long end = input.length() - CodecUtil.footerLength();
          while (input.getFilePointer() < end) {
            if (cancelled.getAsBoolean()) {
              throw new CancellationException("the verification of a vector index was cancelled");
            }
            input.seek(Math.min(end, input.getFilePointer() + VERIFY_STEP_BYTES));
          }
          CodecUtil.checkFooter(input);
        }
      }
    }
  }

  @Override
  public void close() throws IOException {
    reader.decRef();
  }
}
