import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type Schedule, type ScheduleDraft, scheduleDraftOf, scheduleRequest } from './scheduleDraft';

const SCHEDULE: Schedule = {
  name: 'nightly',
  revision: 'r',
  cluster: false,
  tables: ['Orders'],
  periodMillis: 86_400_000,
  keepCount: 0,
  keepMillis: 90_500,
  nextRunMillis: Date.parse('2027-01-01T22:30:17Z'),
  lastRunMillis: 0,
  state: 'SUCCEEDED',
  fits: true,
};
const UNCHANGED = { name: 'nightly', revision: 'r', cluster: false, tables: ['Orders'], keepMillis: 90_500 };

function edited(change: Partial<ScheduleDraft>): ScheduleDraft {
  return { ...scheduleDraftOf(SCHEDULE), ...change };
}

function request(change: Partial<ScheduleDraft>): unknown {
  return JSON.parse(JSON.stringify(scheduleRequest(edited(change), SCHEDULE)));
}

test('a change sends the timing only if it differs', () => {
  assert.deepEqual(request({}), UNCHANGED);
  assert.deepEqual(request({ daily: '3:00' }), { ...UNCHANGED, daily: '03:00' });
  assert.deepEqual(request({ timing: 'every', every: { amount: 1.5, unit: 'hours' }, scope: 'all' }), {
    ...UNCHANGED,
    tables: [],
    everyMillis: 5_400_000,
  });
});

test('a table that is selected but not added is saved too', () => {
  assert.deepEqual(request({ selectedTable: 'Songs' }), { ...UNCHANGED, tables: ['Orders', 'Songs'] });
  assert.deepEqual(request({ selectedTable: 'Orders' }), UNCHANGED);
});
