package dev.stator.model.history;

import dev.stator.model.heat.HotKey;
import dev.stator.model.heat.KeyBand;
import dev.stator.model.heat.KeyPositions;
import java.util.List;

/**
 * The heat map of one metric: rows are key ranges, and columns are consecutive steps.
 *
 * @param columns the rate per second in each row of all sections; empty if nothing was measured
 * @param changes the splits and merges since {@code startMillis}, oldest first
 * @param keyPeaks the highest rates of the sections' hottest partition keys, hottest first
 */
public record HeatGrid(
    long startMillis,
    long stepMillis,
    List<Section> sections,
    List<List<Float>> columns,
    List<HistoryRecord.BoundaryChange> changes,
    List<HotKey> keyPeaks) {

  /** The measure that a grid shows. */
  public enum Metric {
    LOAD,
    READS,
    WRITES,
    THROTTLED;

    public double of(KeyBand band) {
      return switch (this) {
        case LOAD -> band.load();
        case READS -> band.readUnits();
        case WRITES -> band.writeUnits();
        case THROTTLED -> band.throttled();
      };
    }
  }

  /**
   * Consecutive rows that divide the positions of a table or global index equally.
   *
   * @param id see {@link KeyBand#id}
   */
  public record Section(int id, int rows) {
    public int rowOf(int position) {
      return (int) ((long) position * rows / KeyPositions.END);
    }

    /** Returns the first position of a row. */
    public int startOf(int row) {
      return (int) Math.ceilDiv((long) row * KeyPositions.END, rows);
    }
  }

  public HeatGrid {
    sections = List.copyOf(sections);
    columns = List.copyOf(columns);
    changes = List.copyOf(changes);
    keyPeaks = List.copyOf(keyPeaks);
  }
}
