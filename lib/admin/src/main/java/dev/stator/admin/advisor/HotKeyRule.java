package dev.stator.admin.advisor;

import dev.stator.admin.advisor.Finding.Severity;
import dev.stator.admin.heat.NamedKey;
import dev.stator.model.heat.HotKey;
import dev.stator.runtime.text.Figures;
import java.util.List;
import java.util.Optional;

/** Finds partition keys that use a large share of one DynamoDB partition's throughput. */
final class HotKeyRule {
  private static final double SHARE_MIN = 0.05;
  private static final double SHARE_WARNING = 0.5;

  /** An item with this share of its partition key's load is named instead of the partition key. */
  private static final double ITEM_SHARE = 0.8;

  /** About 30 write units in the six seconds of a peak. */
  private static final double RELIABLE_LOAD_MIN = 15;

  private static final int KEYS_MAX = 3;

  private HotKeyRule() {}

  static Optional<Finding> check(Subject subject) {
    var hot =
        subject.keys().stream()
            .filter(key -> key.kind() == HotKey.Kind.ACCESSED_PARTITION_KEY)
            .filter(key -> subject.share(key) >= SHARE_MIN)
            .limit(KEYS_MAX)
            .map(key -> dominantItem(key, subject.keys()).orElse(key))
            .toList();
    if (hot.isEmpty()) {
      return Optional.empty();
    }
    var hottest = hot.getFirst();
    boolean item = isItem(subject, hottest);
    var text =
        new Finding.Text(
            item ? "Hot item" : "Hot partition key",
            "At its peak, one %s used %s of a DynamoDB partition's limit of 3,000 read units or 1,000 write units a second."
                    .formatted(
                        item ? "item" : "partition key", Figures.share(subject.share(hottest)))
                + (subject.all().scale() > 1 && hottest.perSecond() < RELIABLE_LOAD_MIN
                    ? " So few requests can coincide by chance: confirm this at a smaller scale."
                    : ""),
            advice(subject, item));
    return Optional.of(
        subject.finding(
            Finding.Kind.HOT_KEY,
            severity(subject.share(hottest), item || isCollectionKeptWhole(subject)),
            hottest.perSecond(),
            subject.recentPeriod(),
            text,
            hot.stream().map(key -> measured(subject, key)).toList()));
  }

  private static Optional<NamedKey> dominantItem(NamedKey partitionKey, List<NamedKey> keys) {
    var prefix = partitionKey.attributes();
    return keys.stream()
        .filter(key -> key.kind() == HotKey.Kind.ACCESSED_KEY)
        .filter(key -> key.perSecond() >= ITEM_SHARE * partitionKey.perSecond())
        .filter(key -> key.attributes().stream().limit(prefix.size()).toList().equals(prefix))
        .findFirst();
  }

  /** The keys of an index are not unique, so they never identify one item. */
  private static boolean isItem(Subject subject, NamedKey key) {
    return subject.index() == null
        && key.attributes().size() == subject.table().schema().keys().size();
  }

  private static boolean isCollectionKeptWhole(Subject subject) {
    return subject.index() == null && subject.table().schema().hasLocalIndexes();
  }

  private static Severity severity(double share, boolean indivisible) {
    if (share >= 1 && indivisible) {
      return Severity.CRITICAL;
    }
    return share >= SHARE_WARNING ? Severity.WARNING : Severity.INFO;
  }

  private static String advice(Subject subject, boolean item) {
    if (item) {
      return "No split can divide one item. Cache its reads, or spread its writes over several"
          + " items whose keys have a suffix.";
    }
    return (isCollectionKeptWhole(subject)
            ? "The table's local indexes keep each partition key in one partition. "
            : "A split helps only if the load is spread over the sort keys. ")
        + "Choose a partition key with more distinct values, or add a suffix to it.";
  }

  private static Finding.Key measured(Subject subject, NamedKey key) {
    return new Finding.Key(key, Figures.share(subject.share(key)) + " of the limit");
  }
}
