import type { JSX } from 'preact';
import { Badge, Button, type Tone } from '../ui';
import { plural } from '../ui/format';
import { ACTION_LABELS, ROLE_LABELS } from './confirmFault';
import { affectedProcesses } from './impact';
import { IO_FAULTS } from './ioFaults';
import type { LabProcess, LabStatus, ProcessAction, ProcessState, Target } from './types';

const STATES: Record<ProcessState, { label: string; tone: Tone }> = {
  running: { label: 'Running', tone: 'success' },
  starting: { label: 'Not ready', tone: 'info' },
  restarting: { label: 'Restarting', tone: 'info' },
  paused: { label: 'Paused', tone: 'warning' },
  killed: { label: 'Killed', tone: 'danger' },
  exited: { label: 'Exited', tone: 'danger' },
};

/** The properties of the components that control processes. */
export interface Controls {
  status: LabStatus;
  onAction: (action: ProcessAction, target: Target) => void;
}

/** The buttons of a process or a zone. Pause becomes Resume and Restart becomes Start where they apply. */
export function ActionButtons(props: Controls & { target: Target; subject: string }): JSX.Element {
  const { status, onAction, target, subject } = props;
  const applies = (action: ProcessAction) => affectedProcesses(status, action, target).length > 0;
  const actions: ProcessAction[] = [
    'kill',
    applies('resume') ? 'resume' : 'pause',
    applies('start') ? 'start' : 'restart',
  ];
  return (
    <div class="lab-actions">
      {actions.map((action, position) => (
        <Button
          key={position}
          small
          variant={action === 'resume' || action === 'start' ? 'primary' : 'default'}
          aria-label={`${ACTION_LABELS[action]} ${subject}`}
          disabled={!applies(action)}
          onClick={() => onAction(action, target)}
        >
          {ACTION_LABELS[action]}
        </Button>
      ))}
    </div>
  );
}

/** One process with its state, what it leads, and its buttons. */
export function ProcessTile({ process, ...controls }: Controls & { process: LabProcess }): JSX.Element {
  const { label, tone } = STATES[process.state];
  const servesConsole = process.id === controls.status.router;
  return (
    <li class={`lab-process lab-${tone}`} aria-label={process.name}>
      <div class="lab-process-title">
        <strong class="mono">{process.name}</strong>
        <span class="muted small truncate">{ROLE_LABELS[process.role]}</span>
        <Badge tone={tone}>{label}</Badge>
      </div>
      <div class="lab-process-facts small">
        {process.role === 'storage-node' && (
          <span class="muted">
            {plural(process.replicas, 'replica')}, leads {process.leaders}
          </span>
        )}
        {process.loadLeaders > 0 && <Badge tone="info">Load leader</Badge>}
        {process.role === 'control-plane' && process.leaders > 0 && <Badge>Leader</Badge>}
        {controls.status.ioFaults
          .filter(({ targets }) => targets.includes(process.id))
          .map(({ id, kind }) => (
            <Badge key={id} tone="warning">
              {IO_FAULTS[kind].label}
            </Badge>
          ))}
        {servesConsole && <span class="muted">Serves this console</span>}
        {!servesConsole && process.url && process.state === 'running' && (
          <a href={`${process.url}#/lab`}>Open the console on {process.name}</a>
        )}
      </div>
      {!servesConsole && (
        <ActionButtons {...controls} target={{ process: process.id }} subject={process.name} />
      )}
    </li>
  );
}
