// The three-way merge of the user's edit with another writer's change.
import { attribute, type AttributeValue, type Item, typeOf } from '../attributeValue';
import { type Difference, sameValue, setElements, valueDifferences, withElements } from '../compare';
import { memberPath } from '../json/expect';

/** Undefined stands for an absent attribute or element. */
type Value = AttributeValue | undefined;

/** The result of {@link merge}. */
export interface Merged {
  item: Item;
  /** Where the changes contradict each other. `before` is their value, and `item` has the user's. */
  conflicts: Difference[];
}

/** Applies the user's changes since `base` to the other writer's version, also inside maps, lists and sets. */
export function merge(base: Item, mine: Item, theirs: Item): Merged {
  const conflicts: Difference[] = [];
  return { item: mergeMaps(base, mine, theirs, '', conflicts), conflicts };
}

function mergeMaps(base: Item, mine: Item, theirs: Item, parent: string, conflicts: Difference[]): Item {
  return Object.fromEntries(
    Object.keys({ ...theirs, ...mine }).flatMap((name) => {
      const [original, my, their] = [base, mine, theirs].map((item) => attribute(item, name));
      const value = mergeValues(original, my, their, memberPath(parent, name), conflicts);
      return value ? [[name, value] as const] : [];
    }),
  );
}

function mergeValues(base: Value, mine: Value, theirs: Value, path: string, conflicts: Difference[]): Value {
  if (sameValue(base, mine)) return theirs;
  if (sameValue(base, theirs) || sameValue(mine, theirs)) return mine;
  if (mine && theirs && typeOf(mine) === typeOf(theirs) && (!base || typeOf(base) === typeOf(mine))) {
    if ('M' in mine && 'M' in theirs) {
      return { M: mergeMaps(base && 'M' in base ? base.M : {}, mine.M, theirs.M, path, conflicts) };
    }
    if (base && 'L' in base && 'L' in mine && 'L' in theirs && keepPositions(base.L, mine.L, theirs.L)) {
      const longer = mine.L.length > theirs.L.length ? mine.L : theirs.L;
      return {
        L: longer.flatMap(
          (_, i) => mergeValues(base.L[i], mine.L[i], theirs.L[i], `${path}[${i}]`, conflicts) ?? [],
        ),
      };
    }
    const elements = mergeSets(base, mine, theirs);
    if (elements) return elements.length > 0 ? withElements(mine, elements) : undefined;
  }
  conflicts.push(...valueDifferences(theirs, mine, path));
  return mine;
}

/**
 * Whether an index means the same element in all three lists. An element has no identity, so this is certain
 * only if each side changed one element in place, or if one side only appended and the other kept the length.
 */
function keepPositions(base: AttributeValue[], mine: AttributeValue[], theirs: AttributeValue[]): boolean {
  const changed = (list: AttributeValue[]) =>
    base.filter((element, i) => !sameValue(element, list[i])).length;
  const edited = (list: AttributeValue[]) => list.length === base.length && changed(list) === 1;
  const appended = (list: AttributeValue[]) => changed(list) === 0;
  if (appended(mine)) return theirs.length === base.length;
  if (appended(theirs)) return mine.length === base.length;
  return edited(mine) && edited(theirs);
}

/** Keeps what either side added, and drops what either side removed. Returns undefined for other types. */
function mergeSets(base: Value, mine: AttributeValue, theirs: AttributeValue): string[] | undefined {
  const [original, my, their] = [base, mine, theirs].map((value) => value && setElements(value));
  if (!my || !their) return undefined;
  return [...new Map([...their, ...my])]
    .filter(([identity]) => !original?.has(identity) || (my.has(identity) && their.has(identity)))
    .map(([, element]) => element);
}
