import { DynamoDB } from '@aws-sdk/client-dynamodb';
import { beforeEach } from 'vitest';

const endpoint = process.env.DYNAMODB_ENDPOINT ?? 'http://127.0.0.1:8000';
const accessKeyId = `vitest${process.env.VITEST_POOL_ID}`;
const client = () => new DynamoDB({ endpoint, region: 'us-east-1', credentials: { accessKeyId, secretAccessKey: 'test' } });
export const dynamodb = client();

export const undelayed = client();
undelayed.middlewareStack.add((next) => async (request) => {
  await stator('EndDelays');
  return next(request).finally(() => stator('EndDelays'));
});

export async function stator(operation, request = {}) {
  const headers = {
    'Content-Type': 'application/x-amz-json-1.0',
    'X-Amz-Target': `Stator.${operation}`,
    'X-Amz-Date': '20260101T000000Z',
    Authorization: `AWS4-HMAC-SHA256 Credential=${accessKeyId}/20260101/us-east-1/dynamodb/aws4_request, SignedHeaders=host, Signature=0`,
  };
  const response = await fetch(endpoint, { method: 'POST', headers, body: JSON.stringify(request) });
  const body = await response.text();
  if (!response.ok) throw new Error(body);
}

beforeEach(() => stator('ResetNamespace'));
