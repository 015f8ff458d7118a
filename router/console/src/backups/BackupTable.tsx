import type { ComponentChildren, JSX } from 'preact';
import { href } from '../app/router';
import { DialogButton } from '../tables/change/DialogButton';
import { StatusBadge } from '../tables/StatusBadge';
import { DataTable, Empty, LinkButton } from '../ui';
import type { Column } from '../ui';
import { formatBytes, formatDateTime, formatNumber } from '../ui/format';
import { DeleteBackupDialog } from './backupDialogs';
import type { BackupSummary } from './types';
import '../tables/tables.css';

interface BackupTableProps {
  backups: readonly BackupSummary[];
  /** Renders the table that a backup was made of. */
  source: (backup: BackupSummary) => ComponentChildren;
  reload: () => void;
}

/** Backups, newest first, with their actions. */
export function BackupTable({ backups, source, reload }: BackupTableProps): JSX.Element {
  const actions = (backup: BackupSummary) => (
    <div class="row tables-actions">
      {backup.BackupStatus === 'AVAILABLE' && (
        <LinkButton small href={href('/restore', { backup: backup.BackupArn })}>
          Restore
        </LinkButton>
      )}
      {backup.BackupType === 'USER' && (
        <DialogButton small label="Delete" subject={`backup ${backup.BackupName}`} onClosed={reload}>
          {(close) => <DeleteBackupDialog backup={backup} onClose={close} />}
        </DialogButton>
      )}
    </div>
  );
  const columns: Column<BackupSummary>[] = [
    {
      id: 'name',
      header: 'Name',
      sortBy: (backup) => backup.BackupName,
      cell: (backup) => <span class="tables-text">{backup.BackupName}</span>,
    },
    { id: 'table', header: 'Table', sortBy: (backup) => backup.TableName, cell: source },
    { id: 'status', header: 'Status', cell: (backup) => <StatusBadge status={backup.BackupStatus} /> },
    {
      id: 'created',
      header: 'Created',
      sortBy: (backup) => backup.BackupCreationDateTime,
      cell: ({ BackupCreationDateTime: created, BackupExpiryDateTime: expiry }) => (
        <>
          {formatDateTime(created * 1000)}
          {expiry !== undefined && <div class="muted small">Expires {formatDateTime(expiry * 1000)}</div>}
        </>
      ),
    },
    {
      id: 'items',
      header: 'Items',
      numeric: true,
      sortBy: (backup) => backup.items ?? undefined,
      cell: (backup) => formatNumber(backup.items),
    },
    {
      id: 'size',
      header: 'Size',
      numeric: true,
      sortBy: (backup) => backup.BackupSizeBytes,
      cell: (backup) => formatBytes(backup.items === null ? null : backup.BackupSizeBytes),
    },
    {
      id: 'actions',
      header: 'Actions',
      hideHeader: true,
      cell: (backup) => ['AVAILABLE', 'DAMAGED'].includes(backup.BackupStatus) && actions(backup),
    },
  ];
  return (
    <DataTable
      label="Backups"
      urlKey=""
      rows={backups}
      rowKey={(backup) => backup.BackupArn}
      columns={columns}
      filterText={(backup) => `${backup.BackupName} ${backup.TableName}`}
      defaultSort={{ column: 'created', descending: true }}
      pageSize={20}
      empty={
        <Empty title="No backups">A backup stays until you delete it, even if its table is deleted.</Empty>
      }
    />
  );
}
