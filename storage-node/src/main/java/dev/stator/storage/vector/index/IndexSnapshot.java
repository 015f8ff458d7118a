package dev.stator.storage.vector.index;

import dev.stator.model.Bytes;
import dev.stator.model.expression.Condition;
import dev.stator.model.key.KeyRange;
import dev.stator.model.table.VectorIndex;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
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
  private final DirectoryReader reader;
  private final VectorIndex definition;
  private final List<SegmentReader> segments = new ArrayList<>();
  private final List<TermsEnum> keys = new ArrayList<>();

  /** An entry's key and {@link IndexEntry#fingerprint}. */
  public record Stored(Bytes key, long fingerprint) {}

  /** A number of entries, and the sum of their {@link IndexEntry#bytes}. */
  public record Size(long items, long bytes) {}

  /** Takes over one reference to the reader. */
  IndexSnapshot(DirectoryReader reader, VectorIndex definition) {
    this.reader = reader;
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
   * Reads the size of every entry.
   *
   * @param ranges if not null, the keys to count
   */
  public Size size(@Nullable List<KeyRange> ranges) throws IOException {
    long items = 0;
    long bytes = 0;
    for (var segment : segments) {
      Bits selected = new SegmentFilter(segment, definition).select(null, ranges);
      var counted = selected == null ? segment.getLiveDocs() : selected;
      var sizes = DocValues.getNumeric(segment, Fields.BYTES);
      while (sizes.nextDoc() != DocIdSetIterator.NO_MORE_DOCS) {
        if (counted == null || counted.get(sizes.docID())) {
          items++;
          bytes += sizes.longValue();
        }
      }
    }
    return new Size(items, bytes);
  }

  public int items() {
    return reader.numDocs();
  }

  public long itemsWithoutGraph() {
    return segments.stream()
        .filter(segment -> !GraphFormat.hasGraph(segment.getSegmentInfo().info))
        .mapToLong(SegmentReader::numDocs)
        .sum();
  }

  /** Reads all files, and throws if a checksum is wrong. */
  public void verifyChecksums() throws IOException {
    for (var segment : segments) {
      segment.checkIntegrity();
    }
  }

  @Override
  public void close() throws IOException {
    reader.decRef();
  }
}
