import type { JSX } from 'preact';
import { call } from '../../api/client';
import { useQuery } from '../../api/useQuery';
import { useMayUse } from '../../app/session';
import { DialogButton } from '../../tables/change/DialogButton';
import { Alert, Card, DataTable, Empty, QueryView } from '../../ui';
import type { Column } from '../../ui';
import { formatDateTime, formatDuration, formatNumber, plural } from '../../ui/format';
import { RunBadge, RunsDialog } from './RunsDialog';
import { DeleteScheduleDialog, ScheduleDialog } from './scheduleDialogs';
import { dailyTime, type Schedule } from './scheduleDraft';
import '../../tables/tables.css';

interface ScheduleList {
  hasObjectStore: boolean;
  /** Whether only the command can change schedules of cluster backups. */
  clusterReadOnly: boolean;
  schedules: Schedule[];
}

const TABLE_NAMES_SHOWN = 3;

const COLUMNS: Column<Schedule>[] = [
  {
    id: 'name',
    header: 'Name',
    sortBy: ({ name }) => name,
    cell: ({ name }) => <span class="tables-text">{name}</span>,
  },
  { id: 'scope', header: 'Backs up', cell: (schedule) => <span class="tables-text">{scope(schedule)}</span> },
  {
    id: 'next',
    header: 'Runs',
    sortBy: (schedule) => schedule.nextRunMillis,
    cell: (schedule) => (
      <>
        {timing(schedule)}
        <div class="muted small nowrap">Next: {formatDateTime(schedule.nextRunMillis)}</div>
      </>
    ),
  },
  { id: 'retention', header: 'Keeps', cell: retention },
  {
    id: 'last',
    header: 'Last run',
    sortBy: (schedule) => schedule.lastRunMillis,
    cell: ({ state, lastRunMillis }) => (
      <>
        <RunBadge state={state} />
        {lastRunMillis > 0 && <div class="muted small nowrap">{formatDateTime(lastRunMillis)}</div>}
      </>
    ),
  },
];

/** The backup schedules, with their last runs. */
export function SchedulesTab(): JSX.Element {
  const mayManage = useMayUse('stator:ManageBackupSchedules');
  const query = useQuery((signal) => call<ScheduleList>('schedules/list', {}, signal), [], {
    pollMillis: (list) => (list?.schedules.some(({ state }) => state === 'RUNNING') ? 2000 : 10_000),
  });
  const clusterReadOnly = query.data?.clusterReadOnly ?? true;
  const actions = (schedule: Schedule) => {
    const button = { small: true, subject: `schedule ${schedule.name}`, onClosed: query.reload };
    return (
      <div class="row tables-actions">
        <DialogButton {...button} label="Runs" subject={`of ${schedule.name}`}>
          {(close) => <RunsDialog schedule={schedule} onClose={close} />}
        </DialogButton>
        {mayManage && !(schedule.cluster && clusterReadOnly) && (
          <>
            <DialogButton {...button} label="Edit">
              {(close) => (
                <ScheduleDialog schedule={schedule} clusterReadOnly={clusterReadOnly} onClose={close} />
              )}
            </DialogButton>
            <DialogButton {...button} label="Delete">
              {(close) => <DeleteScheduleDialog name={schedule.name} onClose={close} />}
            </DialogButton>
          </>
        )}
      </div>
    );
  };
  const create = mayManage && query.data && (
    <DialogButton small variant="primary" icon="plus" label="Create schedule" onClosed={query.reload}>
      {(close) => <ScheduleDialog clusterReadOnly={clusterReadOnly} onClose={close} />}
    </DialogButton>
  );
  return (
    <>
      {query.data && <Warnings list={query.data} />}
      <Card
        flush
        title="Schedules"
        description="A schedule makes backups regularly, and deletes its old ones."
        actions={create}
      >
        <QueryView query={query}>
          {({ schedules }) => (
            <DataTable
              label="Schedules"
              rows={schedules}
              rowKey={({ name }) => name}
              columns={[...COLUMNS, { id: 'actions', header: 'Actions', hideHeader: true, cell: actions }]}
              empty={<Empty title="No schedules">Backups are made only when someone asks for one.</Empty>}
            />
          )}
        </QueryView>
      </Card>
      {mayManage && clusterReadOnly && query.data?.schedules.some(({ cluster }) => cluster) && (
        <p class="muted">
          A schedule of the whole cluster needs an administrator's certificate. To change one, run{' '}
          <code>stator backup schedule change NAME</code> or <code>stator backup schedule remove NAME</code>.
        </p>
      )}
    </>
  );
}

function Warnings({ list }: { list: ScheduleList }): JSX.Element {
  return (
    <>
      {!list.hasObjectStore && (
        <Alert tone="warning" title="This cluster has no object store">
          Backups need one. Start the servers with <code>--object-store</code>.
        </Alert>
      )}
      {list.schedules
        .filter(({ fits }) => !fits)
        .map(({ name, cluster }) => (
          <Alert
            key={name}
            tone="warning"
            title={`The schedule ${name} keeps more backups than the cluster can record`}
          >
            Later runs will fail. Keep fewer backups{cluster ? '' : ', or back up the whole cluster instead'}.
          </Alert>
        ))}
    </>
  );
}

function scope({ cluster, tables }: Schedule): string {
  if (tables.length === 0) return cluster ? 'Whole cluster' : 'Each table';
  const more = tables.length - TABLE_NAMES_SHOWN;
  return tables.slice(0, TABLE_NAMES_SHOWN).join(', ') + (more > 0 ? ` and ${formatNumber(more)} more` : '');
}

function timing(schedule: Schedule): string {
  const time = dailyTime(schedule);
  return time ? `Daily at ${time} UTC` : `Every ${formatDuration(schedule.periodMillis)}`;
}

function retention({ keepCount, keepMillis }: Schedule): string {
  if (keepCount === 0) return `For ${formatDuration(keepMillis)}`;
  return plural(keepCount, 'backup') + (keepMillis > 0 ? `, up to ${formatDuration(keepMillis)}` : '');
}
