import assert from 'node:assert/strict';
import { test } from 'node:test';
import { rebaseTags, tagKeyError, tagSteps } from './tagChange';

const tag = (Key: string, Value = '') => ({ Key, Value });

test('only the tags that differ are sent', () => {
  const before = [tag('same'), tag('__proto__', 'old'), tag('removed')];
  const steps = tagSteps('arn', before, [tag('same'), tag('__proto__', 'new'), tag('')]);
  assert.deepEqual(
    steps.map((step) => step.request),
    [
      { ResourceArn: 'arn', Tags: [tag('__proto__', 'new')] },
      { ResourceArn: 'arn', TagKeys: ['removed'] },
    ],
  );
});

test('a table with 50 tags makes room before it gets a new one', () => {
  const before = Array.from({ length: 50 }, (_, i) => tag(`key${i}`));
  const steps = tagSteps('arn', before, before.with(0, tag('new')));
  assert.deepEqual(
    steps.map((step) => step.operation),
    ['UntagResource', 'TagResource'],
  );
});

test('a repeated key and a value without a key are errors', () => {
  const rows = [tag('a'), tag('a'), tag('', 'value'), tag('')];
  assert.deepEqual(
    rows.map((_, i) => tagKeyError(rows, i)),
    [undefined, 'Another tag has this key.', 'Enter a key.', undefined],
  );
});

test("the form takes over another client's changes, and keeps the user's", () => {
  const of = (text: string) => text.split(' ').map((tag) => ({ Key: tag.charAt(0), Value: tag.slice(1) }));
  assert.deepEqual(
    rebaseTags(of('a0 b0 c0 d0 e0'), of('a1 b0 c0 e1 f1'), of('a0 b2 d0 e2 g2')),
    of('a1 b2 e1 f1 g2'),
  );
});
