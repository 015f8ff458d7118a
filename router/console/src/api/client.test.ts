import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { TestContext } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { call, dynamodb, UNREACHABLE } from './client';
import { reachable, sessionExpired, tabUser } from './connection';

function respond(t: TestContext, status: number, body: string) {
  reachable.set(true);
  sessionExpired.set(false);
  t.mock.method(globalThis, 'fetch', (_url: string, { signal }: RequestInit) =>
    signal?.aborted ? Promise.reject(signal.reason) : Promise.resolve(new Response(body, { status })),
  );
}

test('an error has its short type and either spelling of the message', async (t) => {
  respond(t, 400, '{"__type": "com.amazon.coral.service#AccessDeniedException", "Message": "No."}');
  await assert.rejects(dynamodb('Scan'), { type: 'AccessDeniedException', message: 'No.', status: 400 });
});

test("a proxy's gateway error means that the router is unreachable", async (t) => {
  respond(t, 503, '<html>No backend</html>');
  await assert.rejects(call('session'), { type: UNREACHABLE });
  assert.equal(reachable.get(), false);
});

test("the router's own 503 does not", async (t) => {
  respond(t, 503, '{"__type": "ServiceUnavailable", "message": "No leader."}');
  await assert.rejects(call('cluster/jobs'), { type: 'ServiceUnavailable' });
  assert.equal(reachable.get(), true);
});

test('an aborted request does not either', async (t) => {
  respond(t, 200, '{}');
  await assert.rejects(call('session', {}, AbortSignal.abort()), { name: 'AbortError' });
  assert.equal(reachable.get(), true);
});

test('a request that hangs makes the console probe the router', async (t) => {
  t.mock.timers.enable({ apis: ['setTimeout'] });
  reachable.set(true);
  t.mock.method(globalThis, 'fetch', (url: string) =>
    url.endsWith('/session') ? Promise.reject(new Error('timeout')) : new Promise(() => undefined),
  );
  void dynamodb('Scan');
  t.mock.timers.tick(5000);
  await setImmediate();
  assert.equal(reachable.get(), false);
});

test('status 401 ends the session, except for a failed sign-in', async (t) => {
  respond(t, 401, '{}');
  await assert.rejects(call('sign-in'));
  assert.equal(sessionExpired.get(), false);
  await assert.rejects(dynamodb('Scan'));
  assert.equal(sessionExpired.get(), true);
});

test('half of a surrogate pair is not sent', async (t) => {
  respond(t, 200, '{}');
  await assert.rejects(dynamodb('PutItem', { Item: { a: { SS: ['x\ud800'] } } }), /"\\ud800"/);
  await assert.rejects(dynamodb('PutItem', { Item: { '\udc00': { N: '1' } } }), /"\\udc00"/);
  await dynamodb('PutItem', { Item: { '😀': { S: '😀 \\ud800' } } });
});

test('a call names the user that the tab shows, except for the calls that find or change the user', async (t) => {
  const users: (string | null)[] = [];
  t.mock.method(globalThis, 'fetch', (_url: string, { headers }: RequestInit) => {
    users.push(new Headers(headers).get('X-Stator-User'));
    return Promise.resolve(new Response('{}'));
  });
  tabUser.set('alice');
  await dynamodb('Scan');
  await call('session');
  assert.deepEqual(users, ['alice', null]);
});
