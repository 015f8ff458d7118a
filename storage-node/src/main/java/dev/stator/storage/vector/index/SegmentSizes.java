package dev.stator.storage.vector.index;

import dev.stator.model.key.KeyRange;
import dev.stator.model.table.VectorIndex;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.WeakHashMap;
import org.apache.lucene.index.CorruptIndexException;
import org.apache.lucene.index.DocValues;
import org.apache.lucene.index.IndexReader;
import org.apache.lucene.index.SegmentReader;
import org.apache.lucene.search.DocIdSetIterator;
import org.apache.lucene.util.BitSetIterator;
import org.apache.lucene.util.FixedBitSet;
import org.jspecify.annotations.Nullable;

/**
 * Caches the sizes of an index's segments, with one bit for each entry. A segment only loses
 * entries, so a later call reads only the sizes of those that were deleted meanwhile. Thread-safe.
 */
final class SegmentSizes {
  /**
   * @param liveItems the segment's live entries when it was last counted, also outside the ranges
   */
  private record Count(
      @Nullable List<KeyRange> ranges,
      int liveItems,
      FixedBitSet counted,
      IndexSnapshot.Size size) {}

  private final Map<IndexReader.CacheKey, Count> counts = new WeakHashMap<>();

  /**
   * Returns the size of a segment's live entries, or that in a later snapshot.
   *
   * @param ranges if not null, the keys to count
   */
  synchronized IndexSnapshot.Size of(
      SegmentReader segment, VectorIndex definition, @Nullable List<KeyRange> ranges)
      throws IOException {
    var key = segment.getCoreCacheHelper().getKey();
    var count = counts.get(key);
    if (count == null || !Objects.equals(count.ranges, ranges)) {
      count = countAll(segment, definition, ranges);
    } else if (segment.numDocs() < count.liveItems) {
      count = subtractDeleted(segment, count);
    }
    counts.put(key, count);
    return count.size;
  }

  private static Count countAll(
      SegmentReader segment, VectorIndex definition, @Nullable List<KeyRange> ranges)
      throws IOException {
    var counted = new SegmentFilter(segment, definition).select(null, ranges);
    if (counted == null) {
      counted = new FixedBitSet(segment.maxDoc());
      counted.set(0, segment.maxDoc());
      clearDeleted(segment, counted);
    }
    var size = new IndexSnapshot.Size(counted.cardinality(), bytes(segment, counted));
    return new Count(ranges, segment.numDocs(), counted, size);
  }

  private static Count subtractDeleted(SegmentReader segment, Count before) throws IOException {
    var counted = before.counted.clone();
    clearDeleted(segment, counted);
    var deleted = before.counted.clone();
    deleted.andNot(counted);
    long bytes = before.size.bytes() - bytes(segment, deleted);
    var size = new IndexSnapshot.Size(counted.cardinality(), bytes);
    return new Count(before.ranges, segment.numDocs(), counted, size);
  }

  private static void clearDeleted(SegmentReader segment, FixedBitSet entries) {
    var live = segment.getLiveDocs();
    if (live != null) {
      live.applyMask(entries, 0);
    }
  }

  private static long bytes(SegmentReader segment, FixedBitSet entries) throws IOException {
    var sizes = DocValues.getNumeric(segment, Fields.BYTES);
    var docs = new BitSetIterator(entries, 0);
    long bytes = 0;
    for (int doc = docs.nextDoc(); doc != DocIdSetIterator.NO_MORE_DOCS; doc = docs.nextDoc()) {
      if (!sizes.advanceExact(doc)) {
        throw new CorruptIndexException("an entry has no size", segment.toString());
      }
      bytes += sizes.longValue();
    }
    return bytes;
  }
}
