package dev.stator.control.data.pitr.chain;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonInclude.Include;
import dev.stator.archive.file.ArchiveKey;
import dev.stator.model.pitr.Window;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A part of the chain in which one feed consumer has delivered every change. It can restore each
 * instant from its first base to its closed time.
 *
 * @param bases the complete ones, oldest first
 * @param closedMillis 0 while the span is open, when the head has the closed time
 * @param gapFromMillis 0 unless the span follows a wrong clock. No span may restore the instants
 *     from this one until this span's window.
 * @param skipped the latest periods that the clocks may have skipped. They count as sleep or
 *     downtime unless the clocks return to them.
 */
public record Span(
    ArchiveKey key,
    List<StoredBase> bases,
    boolean open,
    long closedMillis,
    @JsonInclude(Include.NON_DEFAULT) long gapFromMillis,
    @JsonInclude(Include.NON_EMPTY) List<Window> skipped) {
  private static final int SKIPPED_MAX = 16;

  /**
   * A complete copy of the table.
   *
   * @param sequence the manifest that announced it. Every change that it lacks is in a later one.
   * @param fromMillis the first instant that is after all its chunks were read
   */
  public record StoredBase(long sequence, long fromMillis, long items, long bytes) {}

  public Span {
    bases = List.copyOf(bases);
    skipped = skipped == null ? List.of() : List.copyOf(skipped);
  }

  public Span(ArchiveKey key, List<StoredBase> bases, boolean open, long closedMillis) {
    this(key, bases, open, closedMillis, 0, List.of());
  }

  /** Returns null if the span cannot restore anything. */
  public @Nullable Window window(long headClosedMillis) {
    long to = open ? headClosedMillis : closedMillis;
    return bases.isEmpty() || to < bases.getFirst().fromMillis()
        ? null
        : new Window(bases.getFirst().fromMillis(), to);
  }

  /** Returns the latest base that can restore an instant, followed by all later ones. */
  List<StoredBase> basesFrom(long millis) {
    int first = 0;
    while (first + 1 < bases.size() && bases.get(first + 1).fromMillis() <= millis) {
      first++;
    }
    return bases.subList(first, bases.size());
  }

  Span with(List<StoredBase> changed) {
    return new Span(key, changed, open, closedMillis, gapFromMillis, skipped);
  }

  Span with(ArchiveKey changed) {
    return new Span(changed, bases, open, closedMillis, gapFromMillis, skipped);
  }

  Span withSkipped(Window period) {
    var all = new ArrayList<>(skipped);
    all.add(period);
    if (all.size() > SKIPPED_MAX) {
      all.removeFirst();
    }
    return new Span(key, bases, open, closedMillis, gapFromMillis, all);
  }

  Span withGapFrom(long millis) {
    return new Span(key, bases, open, closedMillis, millis, skipped);
  }

  /** Returns the closed part of the span that ends at an instant. */
  Span until(long millis) {
    var earlier = skipped.stream().filter(period -> period.toMillis() < millis).toList();
    return new Span(key, bases, false, millis, gapFromMillis, earlier);
  }

  /** Returns the part of the span that starts at an instant. It needs no new base. */
  Span from(long millis) {
    var needed =
        basesFrom(millis).stream()
            .map(base ->
                new StoredBase(
                    base.sequence(),
                    Math.max(base.fromMillis(), millis),
                    base.items(),
                    base.bytes()))
            .toList();
    var later = skipped.stream().filter(period -> period.fromMillis() > millis).toList();
    return new Span(key, needed, open, closedMillis, gapFromMillis, later);
  }

  /** Returns the parts of the span before and after a period. */
  List<Span> without(Window period, long headClosedMillis) {
    var window = window(headClosedMillis);
    if (window == null || !window.overlaps(period)) {
      return List.of(this);
    }
    var parts = new ArrayList<Span>();
    long gapMillis = period.fromMillis();
    if (window.fromMillis() < period.fromMillis()) {
      parts.add(until(period.fromMillis() - 1));
    } else if (gapFromMillis != 0) {
      gapMillis = Math.min(gapMillis, gapFromMillis);
    }
    if (open || window.toMillis() > period.toMillis()) {
      parts.add(from(period.toMillis() + 1).withGapFrom(gapMillis));
    }
    return List.copyOf(parts);
  }

  /** Splits the span to exclude the skipped periods that overlap a period. */
  List<Span> withoutSkipped(Window shown) {
    var parts = new ArrayList<Span>();
    var rest = this;
    for (var period : skipped) {
      if (period.overlaps(shown)) {
        parts.add(rest.until(period.fromMillis() - 1));
        rest = rest.from(period.toMillis() + 1).withGapFrom(0);
      }
    }
    parts.add(rest);
    return parts;
  }
}
