import type { JSX } from 'preact';
import { Alert, confirm } from '../ui';
import { plural } from '../ui/format';
import { affectedProcesses, outageAfter, type Outage } from './impact';
import type { LabProcess, LabStatus, ProcessAction, Target } from './types';

/** The label of each action's button. */
export const ACTION_LABELS: Record<ProcessAction, string> = {
  kill: 'Kill',
  pause: 'Pause',
  resume: 'Resume',
  restart: 'Restart',
  start: 'Start',
};

/** The name of each role. */
export const ROLE_LABELS: Record<LabProcess['role'], string> = {
  'control-plane': 'control plane',
  'storage-node': 'storage node',
  router: 'router',
};

const EFFECTS: Partial<Record<ProcessAction, string>> = {
  kill: 'SIGKILL ends a process at once, like a crash. Its data stays, and you can start it again.',
  pause: 'SIGSTOP suspends a process until you resume it. Its connections stay open, so peers must time out.',
  restart:
    'SIGTERM shuts a process down, and the lab starts it again. A leader first transfers its leadership.',
};

/** Asks before a fault, and says what it stops and whether a majority would be lost. */
export function confirmFault(status: LabStatus, action: ProcessAction, target: Target): Promise<boolean> {
  const affected = affectedProcesses(status, action, target);
  const outage = outageAfter(status.topology, affected);
  const losesMajority = outage.partitions > 0 || outage.controlPlane;
  const subject = 'zone' in target ? `zone ${target.zone}` : (affected[0]?.name ?? target.process);
  const spared = status.topology.processes.find(
    (process) => 'zone' in target && process.zone === target.zone && process.id === status.router,
  );
  return confirm({
    title: `${ACTION_LABELS[action]} ${subject}?`,
    confirmLabel: losesMajority ? `${ACTION_LABELS[action]} anyway` : ACTION_LABELS[action],
    danger: true,
    message: (
      <>
        <p>
          This affects {affected.map(({ role, name }) => `${ROLE_LABELS[role]} ${name}`).join(', ')}.
          {spared && ` Router ${spared.name} keeps running, because it serves this console.`}
        </p>
        <p>{EFFECTS[action]}</p>
        {losesMajority && (
          <Alert tone="warning" title="A majority will be lost">
            <OutageText outage={outage} />
          </Alert>
        )}
      </>
    ),
  });
}

/** Explains what does not work without a majority. */
export function OutageText({ outage }: { outage: Outage }): JSX.Element {
  return (
    <>
      {outage.partitions > 0 && (
        <p>
          {plural(outage.partitions, 'partition')} cannot serve reads or writes until a majority of the
          replicas runs again.
        </p>
      )}
      {outage.controlPlane && (
        <p>
          Without the control plane, tables cannot be created or changed, and the balancer and the heat map
          stop. Reads and writes do not need it.
        </p>
      )}
    </>
  );
}
