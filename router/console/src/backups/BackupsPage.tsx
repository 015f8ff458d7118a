import type { JSX } from 'preact';
import { useQuery } from '../api/useQuery';
import { href } from '../app/router';
import type { PageProps } from '../app/router';
import { mayUse, useMayUse, useSession } from '../app/session';
import { listTables } from '../tables/api';
import { DialogButton } from '../tables/change/DialogButton';
import { tableHref } from '../tables/links';
import { Badge, Card, IconButton, Page, QueryView, Tabs } from '../ui';
import { useBackups } from './api';
import { ArchivesTab } from './archives/ArchivesTab';
import { CreateBackupDialog } from './backupDialogs';
import { BackupTable } from './BackupTable';
import { ClusterBackupsTab } from './ClusterBackupsTab';
import { JobsCard, useJobs } from './JobTable';
import { SchedulesTab } from './schedules/SchedulesTab';
import type { BackupSummary } from './types';

const TABS = [
  { id: 'tables', label: 'Table backups', needs: ['dynamodb:ListBackups'], component: TableBackups },
  { id: 'cluster', label: 'Cluster backups', needs: ['stator:ViewStatus'], component: ClusterBackupsTab },
  { id: 'schedules', label: 'Schedules', needs: ['stator:ViewStatus'], component: SchedulesTab },
  { id: 'archives', label: 'Point-in-time archives', needs: ['stator:ViewStatus'], component: ArchivesTab },
] as const;

/** `#/backups`, which opens the first tab that the user may use, and `#/backups/TAB`. */
export function BackupsPage({ params }: PageProps): JSX.Element {
  const session = useSession();
  const offered = TABS.filter(({ needs }) => mayUse(session, needs));
  const selected = TABS.find(({ id }) => id === params.tab) ?? offered[0] ?? TABS[0];
  const tabs = offered.map(({ id, label }) => ({ id, label, href: href(['backups', id]) }));
  return (
    <Page title="Backups">
      {tabs.length > 1 && <Tabs label="Backups" tabs={tabs} selected={selected.id} />}
      <selected.component />
    </Page>
  );
}

/** The backups and jobs of all tables, including deleted ones. */
function TableBackups(): JSX.Element {
  const backups = useBackups();
  const jobs = useJobs();
  // Without permission to list tables, the page only lacks the marks on deleted ones.
  const tables = useQuery(async (signal) => new Set((await listTables({}, signal)).names), [], {
    pollMillis: 30_000,
    enabled: useMayUse('dynamodb:ListTables'),
  });
  const reload = () => [backups, jobs, tables].forEach((query) => query.reload());
  const source = ({ TableName: name, BackupType: type }: BackupSummary) =>
    type === 'SYSTEM' || tables.data?.has(name) === false ? (
      <>
        {name} <Badge>Deleted</Badge>
      </>
    ) : (
      <a href={tableHref(name, 'backups')}>{name}</a>
    );
  return (
    <>
      <Card
        flush
        title="Table backups"
        description="The backups of all tables. A deleted table that had point-in-time recovery is listed too."
        actions={
          <>
            <IconButton icon="refresh" label="Refresh" onClick={reload} />
            <DialogButton small variant="primary" icon="plus" label="Create backup" onClosed={reload}>
              {(close) => <CreateBackupDialog onClose={close} />}
            </DialogButton>
          </>
        }
      >
        <QueryView query={backups}>
          {(rows) => <BackupTable backups={rows} source={source} reload={reload} />}
        </QueryView>
      </Card>
      <JobsCard query={jobs} withTables />
    </>
  );
}
