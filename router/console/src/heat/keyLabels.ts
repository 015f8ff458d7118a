/** Places the hottest keys on the heat map. */

import { placeSections, rowCount, type Cell } from './cells';
import type { HeatGrid, PeakKey } from './types';

/** The height of a label in pixels, as in heat.css. */
export const LABEL_PIXELS = 20;

/** Keys below this share of the hottest key's peak are only listed. */
const LABELLED_SHARE_MIN = 0.05;

/** A key's label. Both distances are in pixels from the top of the plot, to the middle. */
export interface KeyLabel {
  key: PeakKey;
  rank: number;
  lineY: number;
  labelY: number;
}

/** Returns the key's row, counted over all sections. */
export function rowOf(grid: HeatGrid, key: PeakKey): number {
  return (placeSections(grid).find(({ id }) => id === key.id)?.firstRow ?? 0) + key.row;
}

/** Returns the hottest cell in the key's row. */
export function peakCell(grid: HeatGrid, key: PeakKey): Cell {
  const row = rowOf(grid, key);
  const values = grid.columns.map((column) => column[row] ?? 0);
  return { column: values.lastIndexOf(Math.max(...values)), row };
}

/** Returns labels from top to bottom, each as near to its line as it fits without an overlap. */
export function placeLabels(grid: HeatGrid, height: number): KeyLabel[] {
  const least = LABELLED_SHARE_MIN * (grid.hottestKeys[0]?.peak ?? 0);
  const labels = grid.hottestKeys
    .filter((key, i) => key.peak >= least && (i + 1) * LABEL_PIXELS <= height)
    .map((key, i) => {
      const lineY = (height * (rowOf(grid, key) + 0.5)) / rowCount(grid);
      return { key, rank: i + 1, lineY, labelY: lineY };
    })
    .sort((a, b) => a.lineY - b.lineY);
  let above = -LABEL_PIXELS / 2;
  for (const label of labels) above = label.labelY = Math.max(label.labelY, above + LABEL_PIXELS);
  let below = height + LABEL_PIXELS / 2;
  for (const label of labels.toReversed())
    below = label.labelY = Math.min(label.labelY, below - LABEL_PIXELS);
  return labels;
}
