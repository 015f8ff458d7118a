import type { JSX } from 'preact';
import { call } from '../api/client';
import { useQuery } from '../api/useQuery';
import { StatusBadge } from '../tables/StatusBadge';
import { Card, CodeBlock, DataTable, Empty, IconButton, QueryView } from '../ui';
import type { Column } from '../ui';
import { formatBytes, formatDateTime, formatNumber } from '../ui/format';
import { JobsCard, useJobs } from './JobTable';
import '../tables/tables.css';

/** As the router's `ClusterBackupView` defines it. */
interface ClusterBackup {
  id: string;
  clusterId: string;
  own: boolean;
  schedule: string;
  status: string;
  problem: string;
  createdMillis: number;
  tables: number;
  items: number;
  bytes: number;
}

const COLUMNS: Column<ClusterBackup>[] = [
  { id: 'id', header: 'ID', mono: true, cell: (backup) => backup.id },
  {
    id: 'status',
    header: 'Status',
    cell: ({ status, problem }) => (
      <>
        <StatusBadge status={status} />
        {problem && <span class="tables-text small">{problem}</span>}
      </>
    ),
  },
  {
    id: 'created',
    header: 'Created',
    sortBy: (backup) => backup.createdMillis,
    cell: (backup) => formatDateTime(backup.createdMillis),
  },
  { id: 'cluster', header: 'Cluster', cell: (backup) => (backup.own ? 'This cluster' : backup.clusterId) },
  { id: 'schedule', header: 'Schedule', cell: (backup) => backup.schedule || '–' },
  { id: 'tables', header: 'Tables', numeric: true, cell: (backup) => formatNumber(backup.tables) },
  { id: 'items', header: 'Items', numeric: true, cell: (backup) => formatNumber(backup.items) },
  { id: 'size', header: 'Size', numeric: true, cell: (backup) => formatBytes(backup.bytes) },
];

/** The manual and scheduled cluster backups of all clusters that use the object store. */
export function ClusterBackupsTab(): JSX.Element {
  const query = useQuery((signal) => call<{ backups: ClusterBackup[] }>('backups/cluster', {}, signal), [], {
    pollMillis: 10_000,
  });
  const jobs = useJobs();
  return (
    <>
      <Card
        flush
        title="Cluster backups"
        description="Each has all tables at one time, with users, keys and settings."
        actions={<IconButton icon="refresh" label="Refresh" onClick={query.reload} />}
      >
        <QueryView query={query}>
          {({ backups }) => (
            <DataTable
              label="Cluster backups"
              urlKey=""
              rows={backups}
              rowKey={(backup) => backup.id}
              columns={COLUMNS}
              filterText={(backup) => `${backup.id} ${backup.schedule} ${backup.clusterId}`}
              defaultSort={{ column: 'created', descending: true }}
              pageSize={20}
              empty={
                <Empty title="No cluster backups">
                  Run <code>stator cluster backup create</code>, or add a schedule.
                </Empty>
              }
            />
          )}
        </QueryView>
      </Card>
      <Card
        title="Restore a table"
        description="On a secure cluster, this needs an administrator's certificate."
      >
        <CodeBlock label="Restore command" text="stator cluster restore --backup ID --table NAME=NEW" />
      </Card>
      <JobsCard query={jobs} withTables />
    </>
  );
}
