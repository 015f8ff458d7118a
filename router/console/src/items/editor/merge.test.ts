import assert from 'node:assert/strict';
import { test } from 'node:test';
import { itemIdentity } from '../compare';
import { parseItem } from '../json/itemText';
import { merge } from './merge';

const item = (text: string) => parseItem(text, 'plain');

function check(base: string, mine: string, theirs: string, expected: string, conflicts: string[] = []): void {
  const merged = merge(item(base), item(mine), item(theirs));
  assert.equal(itemIdentity(merged.item), itemIdentity(item(expected)));
  assert.deepEqual(
    merged.conflicts.map(({ path }) => path),
    conflicts,
  );
}

test("a merge keeps the other writer's changes, and names the values that both changed", () => {
  const versions = [
    '{"mine": 0, "theirs": 0, "both": 0, "same": 0, "removed": 0, "gone": 0}',
    '{"mine": 1, "theirs": 0, "both": 1, "same": 3, "gone": 0}',
    '{"mine": 0, "theirs": 2, "both": 2, "same": 3, "removed": 0, "__proto__": 2}',
    '{"mine": 1, "theirs": 2, "both": 1, "same": 3, "__proto__": 2}',
  ] as const;
  check(...versions, ['both']);
  const nested = (i: 0 | 1 | 2 | 3) => `{"a": {"b": [${versions[i]}]}}`;
  check(nested(0), nested(1), nested(2), nested(3), ['a.b[0].both']);
});

test('maps that both sides added are merged', () => {
  check('{}', '{"a": {"x": 1}}', '{"a": {"y": 2}}', '{"a": {"x": 1, "y": 2}}');
});

test('a removal or a change of type conflicts with a change inside the value', () => {
  check('{"a": {"x": 1}}', '{}', '{"a": {"x": 2}}', '{}', ['a']);
  check('{"a": {"x": 1}}', '{"a": {"x": 2}}', '{}', '{"a": {"x": 2}}', ['a']);
  check('{"a": {"x": 1}}', '{"a": 1}', '{"a": {"x": 2}}', '{"a": 1}', ['a']);
});

test('a set gets the additions and removals of both sides', () => {
  const set = (elements: string) => `{"a": {"$numberSet": [${elements}]}}`;
  check(set('1, 2, 3'), set('2, 3.0, 4'), set('1, 3, 5'), set('3, 4, 5'));
  check(set('1, 2'), set('1'), set('2'), '{}');
});

test('lists are merged only if their elements keep their positions', () => {
  const list = (elements: string) => `{"a": [${elements}]}`;
  check(list('1, 2'), list('7, 2'), list('1, 8'), list('7, 8'));
  check(list('1, 2'), list('7, 2'), list('1, 2, 3'), list('7, 2, 3'));
  check(list('1, 2'), list('1, 2, 3'), list('2, 1'), list('2, 1, 3'));
  check(list('1'), list('1, 2'), list('1, 3'), list('1, 2'), ['a[1]']);
  const edited = list('{"n": 1, "x": 1}, {"n": 2}');
  check(list('{"n": 1}, {"n": 2}'), edited, list('{"n": 2}, {"n": 1}'), edited, [
    'a[0].n',
    'a[0].x',
    'a[1].n',
  ]);
});
