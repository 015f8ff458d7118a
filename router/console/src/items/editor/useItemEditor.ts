import { useMemo, useState } from 'preact/hooks';
import { errorMessage } from '../../api/client';
import { useAction } from '../../api/useAction';
import { useIsMounted } from '../../app/useIsMounted';
import { useLeaveGuard } from '../../app/useLeaveGuard';
import type { TableDescription } from '../../tables/types';
import { confirm, toast } from '../../ui';
import type { Item } from '../attributeValue';
import { type Difference, itemIdentity } from '../compare';
import { preferredFormat } from '../ItemJson';
import { changesKey, createItem, getItem, replaceItem } from '../itemRequests';
import type { ItemFormat } from '../json/itemText';
import { InputError } from '../json/json';
import { keyOf, primaryKey } from '../keySchema';
import { previewKey } from '../preview';
import { type Draft, draftOf, readDraft, switchFormat } from './draft';
import { merge } from './merge';

/** A save that was refused because the item is no longer as it was read. */
export interface Conflict {
  base: Item;
  /** Undefined if the item has been deleted. */
  current: Item | undefined;
}

/** The state and the commands of the item editor. */
export interface ItemEditorState {
  draft: Draft;
  /** The stored item that a save replaces. Undefined if a save creates an item. */
  base: Item | undefined;
  conflict: Conflict | undefined;
  /** After a merge, where the text has the user's value in place of the other writer's. */
  mergeConflicts: Difference[] | undefined;
  error: Error | undefined;
  pending: boolean;
  setText: (text: string) => void;
  setFormat: (format: ItemFormat) => void;
  save: () => void;
  /** Applies the user's changes to the conflict's current item, for review. */
  mergeChanges: () => void;
  /** Saves the text in place of the conflict's current item. */
  overwrite: () => void;
}

/**
 * Edits `initial`, or a copy of it if `isNew`. The text is kept until a save succeeds. If the user leaves
 * during a save, a toast reports the outcome, and `onSaved` is not called.
 */
export function useItemEditor(
  table: TableDescription,
  initial: Item,
  isNew: boolean,
  onSaved: () => void,
): ItemEditorState {
  const [keys] = useState(() => primaryKey(table));
  const [draft, setDraft] = useState(() => draftOf(initial, preferredFormat.get(), keys));
  const [base, setBase] = useState(isNew ? undefined : initial);
  const [conflict, setConflict] = useState<Conflict>();
  const [mergeConflicts, setMergeConflicts] = useState<Difference[]>();
  const unchanged = useMemo(() => draftOf(initial, draft.format, keys), [initial, draft.format, keys]);
  useLeaveGuard(draft.text !== unchanged.text);
  const isMounted = useIsMounted();
  const action = useAction(async (command: () => Promise<void> | void) => {
    try {
      await command();
    } catch (error) {
      if (isMounted()) throw error;
      toast(`Saving the item failed. ${errorMessage(error)}`, 'danger');
    }
  });

  const save = async (expected: Item | undefined) => {
    const item = readDraft(draft, keys);
    if (expected && changesKey(table, expected, item) && !(await confirmKeyChange(table, expected, item)))
      return;
    const outcome = await (expected ? replaceItem(table, expected, item) : createItem(table, item));
    if (outcome === 'keyInUse') {
      throw new InputError(
        `An item with ${previewKey(keyOf(table, item))} already exists. Enter another key.`,
      );
    }
    if (outcome === 'changed' && base) {
      const current = await getItem(table, keyOf(table, base));
      // They are equal if an earlier save was applied but its response was lost.
      if (!current || itemIdentity(current) !== itemIdentity(item)) {
        if (!isMounted()) throw new Error('It was changed or deleted after you opened it.');
        setMergeConflicts(undefined);
        setConflict({ base, current });
        return;
      }
    }
    toast(expected ? 'Item saved.' : 'Item created.');
    if (isMounted()) onSaved();
  };

  const mergeChanges = () => {
    if (!conflict?.current) return;
    const { item, conflicts } = merge(conflict.base, readDraft(draft, keys), conflict.current);
    setDraft(draftOf(item, draft.format, keys));
    setBase(conflict.current);
    setConflict(undefined);
    setMergeConflicts(conflicts);
  };

  const overwrite = async () => {
    if (!conflict?.current || (await confirmOverwrite())) await save(conflict?.current);
  };

  return {
    draft,
    base,
    conflict,
    mergeConflicts,
    error: action.error,
    pending: action.pending,
    setText: (text) => setDraft((previous) => ({ ...previous, text })),
    setFormat: (format) =>
      action.run(() => {
        setDraft(switchFormat(draft, format, keys));
        preferredFormat.set(format);
      }),
    save: () => action.run(() => save(base)),
    mergeChanges: () => action.run(mergeChanges),
    overwrite: () => action.run(overwrite),
  };
}

function confirmKeyChange(table: TableDescription, before: Item, after: Item): Promise<boolean> {
  return confirm({
    title: "Change the item's key?",
    message: `One transaction deletes the item with ${previewKey(keyOf(table, before))} and creates it with ${previewKey(keyOf(table, after))}. It fails if the new key is in use.`,
    confirmLabel: 'Change key',
    danger: true,
  });
}

function confirmOverwrite(): Promise<boolean> {
  return confirm({
    title: 'Overwrite the current item?',
    message: 'Your text replaces the whole item. The changes made since you opened it are lost.',
    confirmLabel: 'Overwrite item',
    danger: true,
  });
}
