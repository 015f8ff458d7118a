import type { Step } from '../change/step';
import type { Tag } from '../types';

export const TAGS_MAX = 50;

/** Leaves out the rows in which nothing was typed. */
export function filledTags(rows: readonly Tag[]): Tag[] {
  return rows.filter((tag) => tag.Key !== '' || tag.Value !== '');
}

/** Returns the error in the key of one row, if any. */
export function tagKeyError(rows: readonly Tag[], row: number): string | undefined {
  const tag = rows[row];
  if (!tag?.Key) {
    return tag?.Value ? 'Enter a key.' : undefined;
  }
  return rows.findIndex(({ Key }) => Key === tag.Key) < row ? 'Another tag has this key.' : undefined;
}

/** Applies to the rows what another client has changed since `base`, except in tags that the user changed. */
export function rebaseTags(base: readonly Tag[], rows: readonly Tag[], current: readonly Tag[]): Tag[] {
  const valueIn = (tags: readonly Tag[], key: string) => tags.find(({ Key }) => Key === key)?.Value;
  const kept = rows.flatMap((row) => {
    if (row.Value !== valueIn(base, row.Key)) return [row];
    return current.filter(({ Key }) => Key === row.Key);
  });
  const added = current.filter(
    ({ Key }) => valueIn(base, Key) === undefined && valueIn(rows, Key) === undefined,
  );
  return [...kept, ...added];
}

/** Returns the requests that change only the tags that differ. */
export function tagSteps(arn: string, before: readonly Tag[], rows: readonly Tag[]): Step[] {
  const after = filledTags(rows);
  const set = after.filter((tag) => !before.some(({ Key, Value }) => Key === tag.Key && Value === tag.Value));
  const removed = before.map((tag) => tag.Key).filter((key) => !after.some(({ Key }) => Key === key));
  const step = (label: string, operation: string, members: object): Step => ({
    label,
    service: 'dynamodb',
    operation,
    request: { ResourceArn: arn, ...members },
  });
  const steps = [
    ...(set.length > 0 ? [step('Add and change tags', 'TagResource', { Tags: set })] : []),
    ...(removed.length > 0 ? [step('Remove tags', 'UntagResource', { TagKeys: removed })] : []),
  ];
  // Removing comes last, so that a rejected tag loses nothing, unless the new tags need the room.
  return after.length + removed.length > TAGS_MAX ? steps.reverse() : steps;
}
