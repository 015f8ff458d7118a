package dev.stator.storage.heat;

import dev.stator.model.Bytes;
import dev.stator.model.heat.HotKey;
import dev.stator.model.heat.KeyPattern;
import dev.stator.model.heat.SplitAdvice;
import dev.stator.model.key.CollectionBounds;
import dev.stator.model.key.ItemCollection;
import dev.stator.model.key.KeyFields;
import dev.stator.model.key.KeyRange;
import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;
import org.apache.datasketches.common.ArrayOfStringsSerDe;
import org.apache.datasketches.kll.KllItemsSketch;
import org.apache.datasketches.quantilescommon.QuantileSearchCriteria;
import org.jspecify.annotations.Nullable;

/**
 * Chooses a split key from the sampled load of a range.
 *
 * <p>The candidates surround the load median: the two ends of its item collection and, if the
 * collection can be divided, the two sides of the median key. A key or collection with half of the
 * load always contains the median, so the same candidates isolate it from other load.
 *
 * <p>Vector searches are ignored. After a split, both halves would be searched.
 */
final class SplitAdvisor {
  private static final int SAMPLES_MIN = 20;
  private static final double DOMINANT_SHARE = 0.5;

  /** A split must leave this share of the load on each side. */
  private static final double SIDE_SHARE_MIN = 0.05;

  /** A split this even keeps its collection whole, so that queries stay in one partition. */
  private static final double SIDE_SHARE_GOOD = 0.35;

  private static final int SKETCH_K = 400;

  /** The sketch counts in whole numbers. This is their sum. */
  private static final double SKETCH_TOTAL = 1_000;

  private record Candidate(Bytes key, double leftShare) {
    double smallerSide() {
      return Math.min(leftShare, 1 - leftShare);
    }
  }

  private final List<Sample> samples;
  private final KeyRange range;
  private final int replicas;
  private final double seconds;
  private final double totalWeight;

  /** Holds keys as Latin-1 strings, which sort like unsigned bytes. */
  private final KllItemsSketch<String> keys =
      KllItemsSketch.newHeapInstance(
          SKETCH_K, Comparator.<String>naturalOrder(), new ArrayOfStringsSerDe());

  private SplitAdvisor(List<Sample> samples, KeyRange range, int replicas, double seconds) {
    this.samples = samples;
    this.range = range;
    this.replicas = replicas;
    this.seconds = seconds;
    this.totalWeight = samples.stream().mapToDouble(this::weight).sum();
    double remainder = 0;
    for (var sample : samples) {
      remainder += SKETCH_TOTAL * weight(sample) / totalWeight;
      long count = Math.round(remainder);
      if (count > 0) {
        keys.update(text(sample.access().key()), count);
        remainder -= (double) count;
      }
    }
  }

  /**
   * @param samples those of the leader; accepted and throttled ones each in their order of arrival
   * @param replicas how many replicas share the eventually consistent reads
   */
  static SplitAdvice advise(List<Sample> samples, KeyRange range, int replicas, double seconds) {
    var divisible = samples.stream().filter(sample -> sample.kind() != Sample.Kind.SEARCH).toList();
    return divisible.size() < SAMPLES_MIN
        ? SplitAdvice.NONE
        : new SplitAdvisor(divisible, range, replicas, seconds).advise();
  }

  private SplitAdvice advise() {
    var median =
        Bytes.wrap(
            keys.getQuantile(0.5, QuantileSearchCriteria.INCLUSIVE)
                .getBytes(StandardCharsets.ISO_8859_1));
    var atMedian = select(median::equals);
    var access = atMedian.getFirst().access();
    boolean repeated = share(atMedian) >= DOMINANT_SHARE;
    var collection = access.collection();
    if (collection == null) {
      var outside =
          access.order().table().hasLocalIndexes()
              ? CollectionBounds.cutBy(access.order().table(), median)
              : null;
      return repeated
          ? SplitAdvice.NONE
          : advice(
              KeyPattern.SPREAD, better(null, outside == null ? median : outside.start()), null, 0);
    }
    var members = select(key -> key.startsWith(collection));
    var trend = SortKeyTrend.of(members);
    boolean keptWhole = !access.order().global() && access.order().table().hasLocalIndexes();
    var split = choose(access, collection, trend == KeyPattern.SPREAD && !keptWhole);

    var item = KeyFields.item(access.order(), median);
    if (repeated && access.shape() == Access.Shape.ITEM && item != null) {
      return advice(
          KeyPattern.SINGLE_KEY,
          split,
          hotKey(access, HotKey.Kind.ACCESSED_KEY, item, atMedian),
          share(atMedian));
    }
    boolean sequential =
        trend == KeyPattern.INCREASING_SORT_KEY || trend == KeyPattern.DECREASING_SORT_KEY;
    if (share(members) >= DOMINANT_SHARE && (sequential || keptWhole || repeated)) {
      var hot = hotKey(access, HotKey.Kind.ACCESSED_PARTITION_KEY, collection, members);
      return advice(sequential ? trend : KeyPattern.SINGLE_COLLECTION, split, hot, share(members));
    }
    return advice(KeyPattern.SPREAD, split, null, 0);
  }

  private @Nullable Candidate choose(Access median, Bytes collection, boolean divisible) {
    var best = better(better(null, collection), KeyFields.rangeOf(collection).end());
    if (!divisible || (best != null && best.smallerSide() >= SIDE_SHARE_GOOD)) {
      return best;
    }
    best = better(best, median.key());
    // A split just after the start of a query would move its rows, but the query would still begin
    // on the left.
    return median.shape() == Access.Shape.ITEM
        ? better(best, ItemCollection.behind(median.key()))
        : best;
  }

  /**
   * Returns the candidate at {@code key} if it is legal, useful and more even than {@code best}.
   */
  private @Nullable Candidate better(@Nullable Candidate best, @Nullable Bytes key) {
    if (key == null || !range.contains(key) || key.equals(range.start())) {
      return best;
    }
    var candidate = new Candidate(key, keys.getRank(text(key), QuantileSearchCriteria.EXCLUSIVE));
    return candidate.smallerSide() > (best == null ? SIDE_SHARE_MIN : best.smallerSide())
        ? candidate
        : best;
  }

  private static SplitAdvice advice(
      KeyPattern pattern, @Nullable Candidate split, @Nullable HotKey hotKey, double hotShare) {
    return split == null
        ? new SplitAdvice(pattern, null, 0, hotKey, hotShare)
        : new SplitAdvice(pattern, split.key, split.leftShare, hotKey, hotShare);
  }

  private HotKey hotKey(Access access, HotKey.Kind kind, Bytes key, List<Sample> own) {
    double load =
        own.stream().filter(sample -> !sample.kind().throttled()).mapToDouble(this::weight).sum();
    return new HotKey(access.tableId(), access.indexId(), kind, key, load / seconds);
  }

  private List<Sample> select(Predicate<Bytes> key) {
    return samples.stream().filter(sample -> key.test(sample.access().key())).toList();
  }

  private double share(List<Sample> some) {
    return some.stream().mapToDouble(this::weight).sum() / totalWeight;
  }

  private double weight(Sample sample) {
    return sample.kind() == Sample.Kind.ANY_REPLICA_READ
        ? sample.weight() * replicas
        : sample.weight();
  }

  private static String text(Bytes key) {
    return new String(key.array(), key.arrayOffset(), key.length(), StandardCharsets.ISO_8859_1);
  }
}
