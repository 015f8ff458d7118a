import { useState } from 'preact/hooks';
import { describeTable } from '../api';
import type { TableDescription } from '../types';
import { requireUnchanged, type Settings } from './unchanged';

/** The state that a form is based on. Polling does not replace it, because the user would not notice. */
export interface Seen<T> {
  value: T;
  /** Returns the current state. If it has other settings, it becomes `value`, and an error lists them. */
  verify: () => Promise<T>;
}

/**
 * Keeps a form from overwriting a change that its user has not seen. DynamoDB's API has no conditions for
 * a table's settings, so the form reads them again just before it saves.
 */
export function useSeen<T>(initial: T, read: () => Promise<T>, settings: (state: T) => Settings): Seen<T> {
  const [value, setValue] = useState(initial);
  const verify = async () => {
    const current = await read();
    setValue(current);
    requireUnchanged(settings(value), settings(current));
    return current;
  };
  return { value, verify };
}

/** {@link useSeen} for settings in a table's description. */
export function useSeenTable(
  table: TableDescription,
  settings: (table: TableDescription) => Settings,
): Seen<TableDescription> {
  return useSeen(
    table,
    () => describeTable(table.TableName),
    (each) => ({ 'Table ID': each.TableId, ...settings(each) }),
  );
}
