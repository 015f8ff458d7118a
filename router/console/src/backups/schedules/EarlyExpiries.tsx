import type { JSX } from 'preact';
import { Alert, DataTable } from '../../ui';
import type { Column } from '../../ui';
import { formatDateTime, plural } from '../../ui/format';

/** `table` is empty for a cluster backup. */
interface Backup {
  id: string;
  table: string;
  tableDeleted: boolean;
  createdMillis: number;
  expiryMillis: number;
}

/** What a change of a schedule deletes, as the router's `ScheduleChangeView` defines it. */
export interface ChangePreview {
  backups: Backup[];
  confirmation: string;
}

const COLUMNS: Column<Backup>[] = [
  {
    id: 'table',
    header: 'Source',
    cell: ({ table, tableDeleted }) => (
      <span class="tables-text">{(table || 'Whole cluster') + (tableDeleted ? ' (deleted)' : '')}</span>
    ),
  },
  { id: 'id', header: 'ID', mono: true, cell: ({ id }) => id },
  { id: 'created', header: 'Created', cell: (backup) => formatDateTime(backup.createdMillis) },
  { id: 'expiry', header: 'Deleted at', cell: (backup) => formatDateTime(backup.expiryMillis) },
];

/** Names the backups that a change of a schedule deletes earlier. */
export function EarlyExpiries({ backups }: { backups: Backup[] }): JSX.Element {
  return (
    <>
      <Alert tone="warning" title="Nothing has been saved yet">
        This change permanently deletes {plural(backups.length, 'backup')} earlier than the present settings
        would.
      </Alert>
      <DataTable
        label="Backups that the change deletes"
        rows={backups}
        rowKey={({ id }) => id}
        columns={COLUMNS}
        pageSize={10}
        empty="No backups"
      />
    </>
  );
}
