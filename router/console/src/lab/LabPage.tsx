import type { JSX } from 'preact';
import { call } from '../api/client';
import { useAction } from '../api/useAction';
import { useQuery } from '../api/useQuery';
import { useSearchParam } from '../app/router';
import { useSession } from '../app/session';
import { Alert, Card, CodeBlock, confirm, Empty, Page, QueryView } from '../ui';
import { ApiFaultsCard } from './ApiFaultsCard';
import { EXPERIMENTS } from './experiments';
import { ExperimentsCard } from './ExperimentsCard';
import { HeatCard } from './HeatCard';
import { IoFaultsCard } from './IoFaultsCard';
import './lab.css';
import { LoadCard } from './LoadCard';
import { ProcessesCard } from './ProcessesCard';
import { TimelineCard } from './TimelineCard';
import type { LabStatus, LoadSpec } from './types';

/** The page at `#/lab`. */
export function LabPage(): JSX.Element {
  const { lab, apiFaults } = useSession();
  const query = useQuery((signal) => call<LabStatus>('lab/status', {}, signal), [], {
    enabled: lab,
    // The short phases before and after a load should not look slow.
    pollMillis: (status) =>
      status?.load && !['running', 'finished'].includes(status.load.phase) ? 300 : 1000,
  });
  return (
    <Page
      title="Lab"
      description={
        apiFaults && !lab
          ? 'Test how your application handles faults. For loads and failovers, use stator cluster start --lab.'
          : 'Run a load, stop parts of the cluster, and watch the failover.'
      }
    >
      {lab && (
        <QueryView query={query}>{(status) => <Lab status={status} reload={query.reload} />}</QueryView>
      )}
      {apiFaults && <ApiFaultsCard />}
      {!lab && !apiFaults && <NoLab />}
    </Page>
  );
}

function NoLab(): JSX.Element {
  return (
    <Card>
      <Empty title="This cluster has no lab">
        The lab kills and pauses servers, so it is available only in a cluster that you start for it on your
        own machine.
      </Empty>
      <CodeBlock label="Command that starts a lab" text="stator cluster start --lab --control-planes 3" />
    </Card>
  );
}

function Lab({ status, reload }: { status: LabStatus; reload: () => void }): JSX.Element {
  const [experimentId, setExperimentId] = useSearchParam('experiment');
  const start = useAction(async (spec: LoadSpec, experiment?: string) => {
    if (spec.partitionLimits && !(await confirmLimits())) return;
    window.scrollTo({ top: 0 });
    await call('lab/start-load', spec);
    setExperimentId(experiment ?? '');
    reload();
  });
  const active = status.load !== null && status.load.phase !== 'finished';
  const experiment = active ? EXPERIMENTS.find(({ id }) => id === experimentId) : undefined;
  const experiments = <ExperimentsCard disabled={active} onStart={({ load, id }) => start.run(load, id)} />;
  return (
    <>
      {experiment && <Alert title={experiment.title}>{experiment.steps}</Alert>}
      <LoadCard status={status} start={start} reload={reload} />
      {status.load === null && experiments}
      <div class="lab-columns">
        <ProcessesCard status={status} reload={reload} />
        <TimelineCard events={status.events} />
      </div>
      {status.allowsIoFaults && <IoFaultsCard status={status} reload={reload} />}
      {status.load?.table && status.topology.loadPartitions > 0 && (
        <HeatCard table={status.load.table} active={active} />
      )}
      {status.load !== null && experiments}
    </>
  );
}

function confirmLimits(): Promise<boolean> {
  return confirm({
    title: 'Throttle all tables?',
    confirmLabel: 'Start load',
    message:
      'Partition limits are cluster settings, so other tables are throttled too. The earlier settings return when the load ends.',
  });
}
