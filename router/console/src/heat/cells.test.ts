import assert from 'node:assert/strict';
import { test } from 'node:test';
import { cellAt, latestHotCell, rangeOf, timeTicks, xOf, yOf } from './cells';
import { formatRange, parseRange } from './labels';
import { POSITIONS, type HeatGrid } from './types';

const section = (id: number, rows: number) => ({
  id,
  rows,
  table: 't',
  index: null,
  partitions: 1,
  boundaries: [],
});
const grid: HeatGrid = {
  startMillis: 8000,
  stepMillis: 2000,
  sections: [section(1, 7), section(-2, 3)],
  columns: [[], [1, 90, 1, 1, 1, 1, 1, 1, 2, 1], Array<number>(10).fill(0), []],
  changes: [],
  hottestKeys: [],
};

test('the pointer snaps to a much hotter row nearby, and only to that', () => {
  assert.deepEqual(cellAt(grid, 0.3, 0.35), { column: 1, row: 1 });
  assert.deepEqual(cellAt(grid, 0.3, 0.75), { column: 1, row: 7 });
  assert.deepEqual(cellAt(grid, 1, 1), { column: 3, row: 9 });
});

test('the keyboard starts at the hottest cell of the last column with load', () => {
  assert.deepEqual(latestHotCell(grid), { column: 1, row: 1 });
});

test('a cell has the range that the server added up, and the range survives the URL', () => {
  const range = rangeOf(grid, { column: 1, row: 8 });
  assert.deepEqual(range, { id: -2, from: 5592406, to: 11184811, startMillis: 10000, endMillis: 12000 });
  assert.deepEqual(parseRange(formatRange(range)), range);
  assert.equal(parseRange('1_5_5_0_1'), undefined);
  assert.equal(parseRange('<b>'), undefined);
});

test('times and positions map to fractions of the plot', () => {
  assert.deepEqual(
    [0, 10000, 99000].map((millis) => xOf(grid, millis)),
    [0, 0.25, 1],
  );
  assert.equal(yOf(grid, -2, POSITIONS / 2), 0.85);
  assert.equal(yOf(grid, 3, 0), undefined);
  assert.deepEqual(timeTicks(grid), [10000, 15000]);
});
