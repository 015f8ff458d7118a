import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { IndexDefinition, VectorIndexDefinition } from '../tables/types';
import { localTimeValue, restoreDraftOf, restoreStep, timeError } from './restoreDraft';
import type { RestoreDraft, RestoreSource } from './restoreDraft';

const index = (IndexName: string): IndexDefinition => ({
  IndexName,
  KeySchema: [{ AttributeName: 'a', KeyType: 'HASH' }],
  Projection: { ProjectionType: 'ALL' },
});
const vector = (IndexName: string): VectorIndexDefinition => ({
  IndexName,
  VectorAttribute: { AttributeName: 'v' },
  Dimensions: 2,
  DistanceFunction: 'COSINE',
  Projection: { ProjectionType: 'ALL' },
});
const SOURCE: RestoreSource = {
  tableName: 'Music',
  tableArn: 'arn',
  createdSeconds: 1_700_000_000.5,
  mode: 'PAY_PER_REQUEST',
  throughput: { OnDemandThroughput: { MaxReadRequestUnits: 9 } },
  localIndexes: [index('local')],
  globalIndexes: [index('first'), index('second')],
  vectorIndexes: [vector('near'), vector('far')],
};
const LATEST = { TargetTableName: 'Copy', SourceTableArn: 'arn', UseLatestRestorableTime: true };

function request(change: Partial<RestoreDraft>) {
  return JSON.parse(
    JSON.stringify(restoreStep(SOURCE, { ...restoreDraftOf(SOURCE), name: 'Copy', ...change }).request),
  );
}

test('an unchanged form overrides nothing', () => {
  assert.deepEqual(request({}), LATEST);
});

test('leaving out every index of a kind sends an empty list', () => {
  assert.deepEqual(request({ excluded: ['local'] }), { ...LATEST, LocalSecondaryIndexOverride: [] });
});

test('leaving out a vector index lists the others', () => {
  assert.deepEqual(request({ excluded: ['far'] }), { ...LATEST, VectorIndexOverride: [vector('near')] });
});

test('a change to provisioned mode gives units to the remaining global indexes', () => {
  const units = { ReadCapacityUnits: 5, WriteCapacityUnits: 5 };
  assert.deepEqual(request({ mode: 'PROVISIONED', excluded: ['first'] }), {
    ...LATEST,
    BillingModeOverride: 'PROVISIONED',
    ProvisionedThroughputOverride: units,
    GlobalSecondaryIndexOverride: [{ ...index('second'), ProvisionedThroughput: units }],
  });
});

test("the time is in the user's time zone", () => {
  process.env.TZ = 'Asia/Kolkata';
  assert.equal(localTimeValue(1_800_000_001), '2027-01-15T13:30:01');
  assert.equal(request({ time: '2027-01-15T13:30:01' }).RestoreDateTime, 1_800_000_001);
});

test('a time at which another table could have had the name is rejected', () => {
  const deleted = { ...SOURCE, backup: { BackupCreationDateTime: 1_700_000_100.5 } } as RestoreSource;
  const error = (seconds: number) => timeError(deleted, localTimeValue(seconds)) ?? '';
  assert.match(error(1_699_999_999), /was created at/);
  assert.equal(error(1_700_000_000) + error(1_700_000_100), '');
  assert.match(error(1_700_000_101), /was deleted at/);
});
