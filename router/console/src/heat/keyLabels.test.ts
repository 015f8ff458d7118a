import assert from 'node:assert/strict';
import { test } from 'node:test';
import { peakCell, placeLabels } from './keyLabels';
import type { HeatGrid } from './types';

const section = (id: number) => ({ id, rows: 50, table: 't', index: null, partitions: 1, boundaries: [] });
const key = (id: number, row: number, peak: number) => ({
  id,
  row,
  peak,
  attributes: null,
  limitShare: null,
});
const column = (row: number, value: number) => Array<number>(100).fill(0).with(row, value);
const grid: HeatGrid = {
  startMillis: 0,
  stepMillis: 2000,
  sections: [section(1), section(2)],
  columns: [[], column(99, 5), column(99, 3), column(0, 9)],
  changes: [],
  hottestKeys: [key(2, 49, 100), key(1, 0, 50), key(2, 48, 20), key(1, 1, 10), key(1, 30, 1)],
};

void test('labels stay inside the plot, do not overlap, and omit cold keys', () => {
  assert.deepEqual(
    placeLabels(grid, 200).map(({ rank, lineY, labelY }) => [rank, lineY, labelY]),
    [
      [2, 1, 10],
      [4, 3, 30],
      [3, 197, 170],
      [1, 199, 190],
    ],
  );
  assert.equal(placeLabels(grid, 40).length, 2);
});

void test('a key leads to the hottest cell of its row', () => {
  assert.deepEqual(peakCell(grid, key(2, 49, 100)), { column: 1, row: 99 });
});
