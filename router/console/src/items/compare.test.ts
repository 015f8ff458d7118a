import assert from 'node:assert/strict';
import { test } from 'node:test';
import { changedNames, differences, itemIdentity } from './compare';
import { parseItem } from './json/itemText';
import { preview } from './preview';

const item = (text: string) => parseItem(text, 'plain');

test('order and the spelling of numbers are not changes', () => {
  const left = item('{"a": {"x": 1, "y": {"$numberSet": [1, 2]}}, "b": [1, 2]}');
  const right = item('{"b": [1.0, 2], "a": {"y": {"$numberSet": [2, 1e0]}, "x": 1}}');
  assert.equal(itemIdentity(left), itemIdentity(right));
  assert.deepEqual(
    changedNames(item('{"a": 1, "b": [1, 2]}'), item('{"a": 1.0, "b": [2, 1], "constructor": 1}')),
    ['b', 'constructor'],
  );
});

test('a comparison shows the part that differs', () => {
  const long = 'x'.repeat(200);
  const version = (n: number, inserted: string) =>
    item(`{"p": {"bio": "${long}", "a.b": [{"n": ${n}}]}, "s": "${long}${n}", "l": [1, ${inserted} 2, 3],
      "set": {"$stringSet": ["${long}", "${n}"]}}`);
  assert.deepEqual(
    differences(version(1, ''), version(2, '9,')).map(({ path, before, after }) => [
      path,
      before && preview(before),
      after && preview(after),
    ]),
    [
      ['p["a.b"][0].n', '1', '2'],
      ['s', '…xxxxxxxxxx1', '…xxxxxxxxxx2'],
      ['l[1]', undefined, '9'],
      ['set', '<<"1", "…">>', '<<"2", "…">>'],
    ],
  );
});

test('a preview is short', () => {
  assert.equal(preview({ M: { a: { L: [{ N: '1' }, { SS: ['x'] }] } } }), '{"a": [1, <<"x">>]}');
  assert.equal(preview({ S: `a${'😀'.repeat(100_000)}` }), `a${'😀'.repeat(49)}…`);
  assert.equal(preview({ L: Array.from({ length: 100_000 }, () => ({ NULL: true })) }).length, 101);
});
