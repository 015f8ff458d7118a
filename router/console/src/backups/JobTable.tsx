import type { JSX } from 'preact';
import { call } from '../api/client';
import { useQuery } from '../api/useQuery';
import type { Query } from '../api/useQuery';
import { useSession } from '../app/session';
import { tableHref } from '../tables/links';
import { StatusBadge } from '../tables/StatusBadge';
import { Card, DataTable, Progress, QueryView } from '../ui';
import type { Column } from '../ui';
import { formatBytes, formatDateTime, formatDuration, plural } from '../ui/format';
import '../tables/tables.css';

const KIND_NAMES = {
  BACKFILL: 'Index backfill',
  BACKUP: 'Backup',
  VERIFY: 'Backup verification',
  RESTORE: 'Restore',
  EXPORT: 'Export',
  IMPORT: 'Import',
  BULK_PUT: 'Bulk put',
  CLUSTER_BACKUP: 'Cluster backup',
  CLUSTER_VERIFY: 'Cluster backup verification',
  CLUSTER_RESTORE: 'Cluster restore',
};

/** A job, as the router's `JobView` defines it. */
export interface Job {
  id: string;
  kind: keyof typeof KIND_NAMES;
  /** Empty for a job of the cluster. */
  table: string;
  index: string | null;
  state: 'RUNNING' | 'ABORTING' | 'SUCCEEDED' | 'FAILED' | 'CANCELLED';
  startedMillis: number;
  endedMillis: number;
  fraction: number | null;
  items: number;
  bytes: number;
  waitingFor: string | null;
  failure: string | null;
}

/** The running jobs, followed by the newest of the others. */
export interface Jobs {
  jobs: Job[];
  total: number;
}

/**
 * Loads the jobs of one table, or of all.
 *
 * @param expected whether a job is about to start or end, so that polling should be frequent
 */
export function useJobs(table?: string, expected = false): Query<Jobs> {
  return useQuery((signal) => call<Jobs>('tables/jobs', { table }, signal), [table], {
    pollMillis: (data) => (expected || data?.jobs.some((job) => job.endedMillis === 0) ? 1000 : 10_000),
  });
}

/** A card with all jobs of a query. */
export function JobsCard({ query, withTables }: { query: Query<Jobs>; withTables?: boolean }): JSX.Element {
  const { secure } = useSession();
  const { jobs = [], total = 0 } = query.data ?? {};
  const description = [
    'Backups, restores, exports, imports and index backfills.',
    secure && 'You see only those that you may describe.',
    total > jobs.length && `These are the latest ${jobs.length} of ${total}.`,
  ];
  return (
    <Card flush title="Jobs" description={description.filter(Boolean).join(' ')}>
      <QueryView query={query}>{() => <JobTable jobs={jobs} withTables={withTables} />}</QueryView>
    </Card>
  );
}

/** Jobs with their progress. */
export function JobTable({ jobs, withTables }: { jobs: readonly Job[]; withTables?: boolean }): JSX.Element {
  const columns = withTables ? COLUMNS : COLUMNS.filter((column) => column.id !== 'table');
  return <DataTable label="Jobs" rows={jobs} rowKey={(job) => job.id} columns={columns} pageSize={10} />;
}

const COLUMNS: Column<Job>[] = [
  { id: 'kind', header: 'Job', cell: (job) => KIND_NAMES[job.kind] + (job.index ? `: ${job.index}` : '') },
  {
    id: 'table',
    header: 'Table',
    cell: (job) => (job.table ? <a href={tableHref(job.table)}>{job.table}</a> : '–'),
  },
  { id: 'state', header: 'Status', cell: (job) => <StatusBadge status={job.state} /> },
  { id: 'progress', header: 'Progress', cell: (job) => <JobProgress job={job} /> },
  {
    id: 'start',
    header: 'Started',
    cell: (job) => (job.startedMillis > 0 ? formatDateTime(job.startedMillis) : '–'),
  },
  {
    id: 'duration',
    header: 'Duration',
    numeric: true,
    cell: (job) => (job.endedMillis > 0 ? formatDuration(job.endedMillis - job.startedMillis) : '–'),
  },
];

function JobProgress({ job }: { job: Job }): JSX.Element {
  if (job.failure) return <span class="tables-text">{job.failure}</span>;
  return (
    <>
      {job.state === 'RUNNING' && (
        <Progress label={`${KIND_NAMES[job.kind]} of ${job.table || 'the cluster'}`} value={job.fraction} />
      )}
      <div>
        {plural(job.items, 'item')}
        {job.bytes > 0 && `, ${formatBytes(job.bytes)}`}
      </div>
      {job.waitingFor && <span class="tables-text muted small">Waiting: {job.waitingFor}</span>}
    </>
  );
}
