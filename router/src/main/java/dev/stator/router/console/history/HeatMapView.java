package dev.stator.router.console.history;

import dev.stator.admin.heat.PartitionShare;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.TableRecord;
import dev.stator.model.heat.KeyPositions;
import dev.stator.model.heat.KeyText;
import dev.stator.model.heat.TableLookup;
import dev.stator.model.history.HeatGrid;
import dev.stator.model.history.HistoryRecord.BoundaryChange;
import dev.stator.model.key.ItemOrder;
import dev.stator.model.table.Slices;
import dev.stator.model.table.TableSchema;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The reply of {@code history/heat}; heat/types.ts documents it. */
record HeatMapView(
    long startMillis,
    long stepMillis,
    List<Section> sections,
    List<List<Double>> columns,
    List<Change> changes,
    List<Key> hottestKeys) {
  private static final int CHANGES_MAX = 500;
  private static final int KEYS_MAX = 10;

  /** A key below this share of the hottest key's peak is omitted, unless it leads its section. */
  private static final double KEY_SHARE_MIN = 0.05;

  record Section(
      int id,
      @Nullable String table,
      @Nullable String index,
      int rows,
      int partitions,
      List<PartitionLayout.Boundary> boundaries) {}

  record Change(long millis, boolean split, String leftId, String rightId, @Nullable Place place) {}

  record Place(int id, int position) {}

  record Key(
      int id,
      int row,
      @Nullable List<KeyText.Attribute> attributes,
      double peak,
      @Nullable Double limitShare) {}

  /**
   * @param showKeys whether the reader may see a table's keys
   */
  static HeatMapView of(HeatGrid grid, ClusterImage image, Predicate<TableRecord> showKeys) {
    var tables = TableLookup.of(image);
    var layout = PartitionLayout.before(image, List.of());
    var sections = new ArrayList<Section>();
    var shown = new ArrayList<Slices>();
    for (var section : grid.sections()) {
      var table = tables.table(section.id());
      if (table == null) {
        sections.add(new Section(section.id(), null, null, section.rows(), 0, List.of()));
        continue;
      }
      var order = orderOf(table.schema(), section.id());
      var index = order.index();
      shown.add(order.rows());
      sections.add(
          new Section(
              section.id(),
              table.name(),
              index == null ? null : index.name(),
              section.rows(),
              PartitionLayout.holding(layout, order.rows(), 0, KeyPositions.END).size(),
              PartitionLayout.boundaries(image, grid.changes(), section, order.rows())));
    }
    return new HeatMapView(
        grid.startMillis(),
        grid.stepMillis(),
        sections,
        grid.columns().stream()
            .map(column -> column.stream().map(HeatMapView::rounded).toList())
            .toList(),
        grid.changes().stream()
            .skip(Math.max(0, grid.changes().size() - CHANGES_MAX))
            .map(change -> change(change, shown))
            .toList(),
        hottestKeys(grid, tables, PartitionShare.in(image), showKeys));
  }

  /** Every section gets its hottest key before any gets its second. */
  private static List<Key> hottestKeys(
      HeatGrid grid, TableLookup tables, PartitionShare share, Predicate<TableRecord> showKeys) {
    record Ranked(int rank, Key key) {}
    var ranked = new ArrayList<Ranked>();
    double least =
        grid.keyPeaks().isEmpty() ? 0 : KEY_SHARE_MIN * grid.keyPeaks().getFirst().perSecond();
    for (var section : grid.sections()) {
      var table = tables.table(section.id());
      if (table == null) {
        continue;
      }
      boolean shown = showKeys.test(table);
      var keys = grid.keyPeaks().stream().filter(key -> key.id() == section.id()).toList();
      for (int rank = 0; rank < keys.size(); rank++) {
        var key = keys.get(rank);
        ranked.add(
            new Ranked(
                Math.min(rank, 1),
                new Key(
                    section.id(),
                    section.rowOf(KeyPositions.of(key.key())),
                    shown ? KeyText.attributes(table.schema(), key) : null,
                    key.perSecond(),
                    key.kind().throttled() ? null : share.of(key.perSecond()))));
      }
    }
    var hottestFirst = Comparator.comparingDouble(Key::peak).reversed();
    return ranked.stream()
        .filter(each -> each.rank == 0 || each.key.peak >= least)
        .sorted(Comparator.comparingInt(Ranked::rank).thenComparing(Ranked::key, hottestFirst))
        .limit(KEYS_MAX)
        .map(Ranked::key)
        .sorted(hottestFirst)
        .toList();
  }

  /** Returns the order of a table, or of its global index with this ID. */
  static ItemOrder orderOf(TableSchema table, int id) {
    return ItemOrder.of(table, id == table.tableId() ? 0 : id);
  }

  private static Change change(BoundaryChange change, List<Slices> shown) {
    var place =
        shown.stream()
            .filter(slices -> KeyPositions.isInside(slices, change.key()))
            .map(slices -> new Place(slices.id(), KeyPositions.cut(slices, change.key())))
            .findFirst()
            .orElse(null);
    return new Change(
        change.millis(),
        change.split(),
        Long.toString(change.leftId()),
        Long.toString(change.rightId()),
        place);
  }

  /** Fewer digits keep the reply small. */
  private static double rounded(float value) {
    double scale = value < 10 ? 1_000 : 10;
    return Math.rint(value * scale) / scale;
  }
}
