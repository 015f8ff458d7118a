import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { call } from '../api/client';
import { useAction } from '../api/useAction';
import { Badge, Button, confirm, DataTable, ErrorMessage, IconButton, toast } from '../ui';
import type { Column } from '../ui';
import { formatAgo, formatDuration, formatNumber } from '../ui/format';
import { TriggerDetails } from './TriggerDetails';
import type { Trigger } from './types';
import './triggers.css';

type Change = 'pause' | 'resume' | 'remove';

const STATES = {
  WAITING: { label: 'Waiting for a router', tone: 'info' },
  STARTING: { label: 'Starting', tone: 'info' },
  RUNNING: { label: 'Running', tone: 'success' },
  STOPPED: { label: 'Stopped', tone: 'danger' },
  PAUSING: { label: 'Pausing', tone: 'warning' },
  PAUSED: { label: 'Paused', tone: 'warning' },
} as const;

const COLUMNS: Column<Trigger>[] = [
  { id: 'name', header: 'Trigger', cell: ({ name }) => name, sortBy: ({ id }) => id },
  {
    id: 'destination',
    header: 'Destination',
    cell: ({ destination }) => <div class="trigger-text">{destination}</div>,
  },
  {
    id: 'state',
    header: 'State',
    cell: ({ state }) => <Badge tone={STATES[state].tone}>{STATES[state].label}</Badge>,
  },
  {
    id: 'lag',
    header: 'Lag',
    cell: ({ router, lagMillis }) => formatDuration(router ? lagMillis : null),
    sortBy: ({ lagMillis }) => lagMillis,
    numeric: true,
  },
  { id: 'delivered', header: 'Delivered', cell: ({ delivered }) => formatNumber(delivered), numeric: true },
  { id: 'discarded', header: 'Discarded', cell: ({ discarded }) => formatNumber(discarded), numeric: true },
  {
    id: 'error',
    header: 'Last error',
    cell: ({ lastError, lastErrorMillis, note }) => (
      <div class="trigger-text">
        {lastError || <span class="muted">None</span>}
        {lastError && <span class="muted small"> {formatAgo(lastErrorMillis)}</span>}
        {note && <div class="muted small">{note}</div>}
      </div>
    ),
  },
];

interface TriggerTableProps {
  table: string;
  triggers: Trigger[];
  empty: JSX.Element;
  reload: () => void;
}

/** Lists triggers, with buttons to inspect, pause, resume and remove each. */
export function TriggerTable({ table, triggers, empty, reload }: TriggerTableProps): JSX.Element {
  const [shownId, setShownId] = useState<number>();
  const shown = triggers.find((trigger) => trigger.id === shownId);
  const change = useAction(async (trigger: Trigger, action: Change) => {
    if (action === 'remove' && !(await confirmRemoval(trigger))) return;
    await call(`triggers/${action}`, { table, trigger: trigger.id });
    toast(`Trigger ${trigger.name} was ${action}d.`);
    reload();
  });
  const actions = (trigger: Trigger) => {
    const paused = trigger.state === 'PAUSED' || trigger.state === 'PAUSING';
    const { name } = trigger;
    return (
      <span class="trigger-actions">
        <Button
          small
          aria-disabled={change.pending}
          onClick={() => change.run(trigger, paused ? 'resume' : 'pause')}
        >
          {paused ? 'Resume' : 'Pause'}
          <span class="visually-hidden"> {name}</span>
        </Button>
        <IconButton icon="info" label={`Details of ${name}`} onClick={() => setShownId(trigger.id)} />
        <IconButton
          icon="trash"
          label={`Remove ${name}`}
          aria-disabled={change.pending}
          onClick={() => change.run(trigger, 'remove')}
        />
      </span>
    );
  };
  return (
    <>
      {change.error && (
        <div class="trigger-error">
          <ErrorMessage error={change.error} />
        </div>
      )}
      <DataTable
        label="Triggers"
        rows={triggers}
        rowKey={({ name }) => name}
        columns={[...COLUMNS, { id: 'actions', header: 'Actions', hideHeader: true, cell: actions }]}
        empty={empty}
      />
      {shown && <TriggerDetails trigger={shown} onClose={() => setShownId(undefined)} />}
    </>
  );
}

function confirmRemoval({ name, kind }: Trigger): Promise<boolean> {
  const again = kind === 'HTTP' ? '' : ' The console cannot add a trigger of this kind again.';
  return confirm({
    title: `Remove trigger ${name}`,
    message: `Its deliveries stop, and its position in the stream is lost. To keep the position, pause it instead.${again}`,
    confirmLabel: 'Remove',
    danger: true,
  });
}
