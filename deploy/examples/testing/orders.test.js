import { expect, test } from 'vitest';
import { dynamodb, stator, undelayed } from './stator.js';

test.each(['second', 'third'])('starts with the initial order before it adds the %s', async (order) => {
  await dynamodb.putItem({ TableName: 'Orders', Item: { id: { S: order } } });
  expect((await undelayed.scan({ TableName: 'Orders' })).Count).toBe(2);
});

test('retries throttling', async () => {
  await stator('PutFault', { Kind: 'throttle', Count: 1 });
  expect((await dynamodb.scan({ TableName: 'Orders' })).$metadata.attempts).toBeGreaterThan(1);
});
