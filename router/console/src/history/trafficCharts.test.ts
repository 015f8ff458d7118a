import assert from 'node:assert/strict';
import { test } from 'node:test';
import { clusterCharts, trafficCharts } from './trafficCharts';

test('only the charts of a table compare consumption with provisioned capacity', () => {
  const data = { times: [0], stepSeconds: 10, series: {} };
  const units = (charts: typeof trafficCharts) =>
    charts(data)
      .flatMap(({ lines }) => lines.map(({ name }) => name))
      .filter((name) => name.endsWith('Units'));
  assert.deepEqual(units(clusterCharts), ['readUnits', 'writeUnits']);
  assert.deepEqual(units(trafficCharts), [
    'readUnits',
    'provisionedReadUnits',
    'writeUnits',
    'provisionedWriteUnits',
  ]);
});
