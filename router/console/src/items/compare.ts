import { attribute, type AttributeValue, type Item, typeOf } from './attributeValue';
import { memberPath } from './json/expect';
import { canonicalNumber } from './json/scalars';

/** Returns a text that is the same for equal items, whatever their order and spelling of numbers. */
export function itemIdentity(item: Item): string {
  return JSON.stringify(canonical({ M: item }));
}

function canonical(value: AttributeValue): unknown {
  if ('N' in value) return { N: canonicalNumber(value.N) };
  if ('NS' in value) return { NS: value.NS.map(canonicalNumber).sort() };
  if ('SS' in value) return { SS: value.SS.toSorted() };
  if ('BS' in value) return { BS: value.BS.toSorted() };
  if ('L' in value) return { L: value.L.map(canonical) };
  if (!('M' in value)) return value;
  const members = Object.entries(value.M).sort(([left], [right]) => (left < right ? -1 : 1));
  return { M: members.map(([name, member]) => [name, canonical(member)]) };
}

/** Whether two values are equal as DynamoDB compares them, or both absent. */
export function sameValue(left: AttributeValue | undefined, right: AttributeValue | undefined): boolean {
  if (!left || !right) return left === right;
  return JSON.stringify(canonical(left)) === JSON.stringify(canonical(right));
}

/** Lists the top-level attributes in which two items differ. */
export function changedNames(before: Item, after: Item): string[] {
  return Object.keys({ ...before, ...after }).filter(
    (name) => !sameValue(attribute(before, name), attribute(after, name)),
  );
}

/** A part of an item that was added, removed or changed. Long values are reduced to the part that differs. */
export interface Difference {
  path: string;
  before: AttributeValue | undefined;
  after: AttributeValue | undefined;
}

/** Lists the innermost parts in which two items differ. */
export function differences(before: Item, after: Item, parent = ''): Difference[] {
  return changedNames(before, after).flatMap((name) =>
    valueDifferences(attribute(before, name), attribute(after, name), memberPath(parent, name)),
  );
}

/** Like {@link differences}, for the values at a path. */
export function valueDifferences(
  before: AttributeValue | undefined,
  after: AttributeValue | undefined,
  path: string,
): Difference[] {
  if (sameValue(before, after)) return [];
  if (!before || !after) return [{ path, before, after }];
  if ('M' in before && 'M' in after) return differences(before.M, after.M, path);
  if ('L' in before && 'L' in after) return listDifferences(before.L, after.L, path);
  return [{ path, before: differingPart(before, after), after: differingPart(after, before) }];
}

/** Leaves out the common end, so that one inserted or removed element is one difference. */
function listDifferences(before: AttributeValue[], after: AttributeValue[], path: string): Difference[] {
  let common = 0;
  const shorter = Math.min(before.length, after.length);
  while (common < shorter && sameValue(before.at(-1 - common), after.at(-1 - common))) common++;
  const [left, right] = [before.slice(0, before.length - common), after.slice(0, after.length - common)];
  return (left.length > right.length ? left : right).flatMap((_, index) =>
    valueDifferences(left[index], right[index], `${path}[${index}]`),
  );
}

/** A preview may show no more than this of a value. */
const VISIBLE_CHARS = 30;
const CONTEXT_CHARS = 10;

function differingPart(value: AttributeValue, other: AttributeValue): AttributeValue {
  if ('S' in value && 'S' in other) return { S: fromDifference(value.S, other.S) };
  if ('B' in value && 'B' in other) return { B: fromDifference(value.B, other.B) };
  const [own, others] = [setElements(value), setElements(other)];
  if (!own || !others || typeOf(value) !== typeOf(other)) return value;
  const only = [...own].filter(([identity]) => !others.has(identity)).map(([, element]) => element);
  return withElements(value, only.length < own.size ? [...only, '…'] : only);
}

function fromDifference(text: string, other: string): string {
  let common = 0;
  while (common < text.length && text[common] === other[common]) common++;
  return common < VISIBLE_CHARS
    ? text
    : `…${text.slice(common - CONTEXT_CHARS).replace(/^[\udc00-\udfff]/, '')}`;
}

/** Returns a set's elements by a text that is the same for equal ones, or undefined for another type. */
export function setElements(value: AttributeValue): Map<string, string> | undefined {
  if ('NS' in value) return new Map(value.NS.map((element) => [canonicalNumber(element), element]));
  const elements = 'SS' in value ? value.SS : 'BS' in value ? value.BS : undefined;
  return elements && new Map(elements.map((element) => [element, element]));
}

/** Returns a set of the same type with other elements. */
export function withElements(set: AttributeValue, elements: string[]): AttributeValue {
  return 'NS' in set ? { NS: elements } : 'SS' in set ? { SS: elements } : { BS: elements };
}
