import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { call } from '../../api/client';
import { useAction } from '../../api/useAction';
import { TablePicker } from '../../tables/TablePicker';
import { Alert, Button, Dialog, NumberField, RadioGroup, Select, TextField, toast } from '../../ui';
import { NEW_SCHEDULE, scheduleDraftOf, scheduleRequest, shortensRetention, UNITS } from './scheduleDraft';
import type { Duration, Schedule, ScheduleDraft } from './scheduleDraft';
import '../../tables/tables.css';

const SCOPES = [
  {
    value: 'cluster',
    label: 'The whole cluster',
    hint: 'One backup with all tables at one instant, and with users and settings.',
  },
  {
    value: 'all',
    label: 'Each table',
    hint: 'A backup of every table, including those that are created later.',
  },
  { value: 'chosen', label: 'Chosen tables' },
] as const;

const TIMINGS = [
  { value: 'daily', label: 'Every day' },
  { value: 'every', label: 'At an interval, starting now' },
] as const;

interface ScheduleDialogProps {
  schedule?: Schedule;
  clusterReadOnly: boolean;
  onClose: () => void;
}

/** Creates a schedule, or changes the given one. */
export function ScheduleDialog(props: ScheduleDialogProps): JSX.Element {
  // The list is polled. The router must compare with the revision that the user saw.
  const [before] = useState(props.schedule);
  const [draft, setDraft] = useState<ScheduleDraft>(
    before ? scheduleDraftOf(before) : { ...NEW_SCHEDULE, scope: props.clusterReadOnly ? 'all' : 'cluster' },
  );
  const set = (change: Partial<ScheduleDraft>) => setDraft((previous) => ({ ...previous, ...change }));
  const save = useAction(async () => {
    // An empty list would mean all tables.
    if (draft.scope === 'chosen' && draft.tables.length === 0) throw new Error('Add at least one table.');
    await call(before ? 'schedules/change' : 'schedules/add', scheduleRequest(draft, before));
    toast(`Saved the schedule ${draft.name}.`);
    props.onClose();
  });
  const deletes = before && shortensRetention(draft, before);
  const scopes = SCOPES.map((scope) => ({
    ...scope,
    disabled: before
      ? before.cluster !== (scope.value === 'cluster')
      : props.clusterReadOnly && scope.value === 'cluster',
  }));
  return (
    <Dialog
      title={before ? `Edit schedule ${before.name}` : 'Create schedule'}
      wide
      danger={deletes}
      busy={save.pending}
      error={save.error}
      onSubmit={save.run}
      onClose={props.onClose}
    >
      <div class="grid">
        <div class="stack">
          {!before && (
            <TextField
              required
              label="Schedule name"
              maxLength={64}
              hint="It starts the names of the backups."
              value={draft.name}
              onChange={(name) => set({ name })}
            />
          )}
          <RadioGroup<ScheduleDraft['scope']>
            label="Back up"
            value={draft.scope}
            options={scopes}
            onChange={(scope) => set({ scope })}
          />
          {!before && props.clusterReadOnly && (
            <p class="muted small">
              For the whole cluster, use an administrator's certificate and run <br />
              <code>stator backup schedule add NAME --cluster</code>
            </p>
          )}
          {draft.scope === 'chosen' && (
            <ChosenTables value={draft.tables} onChange={(tables) => set({ tables })} />
          )}
        </div>
        <div class="stack">
          <RadioGroup<ScheduleDraft['timing']>
            label="Run"
            value={draft.timing}
            options={TIMINGS}
            onChange={(timing) => set({ timing })}
          />
          {draft.timing === 'daily' ? (
            <TextField
              required
              label="Time in UTC"
              placeholder="03:00"
              value={draft.daily}
              onChange={(daily) => set({ daily })}
            />
          ) : (
            <DurationFields
              required
              label="Interval"
              value={draft.every}
              onChange={(every) => set({ every })}
            />
          )}
          <DurationFields label="Keep for" value={draft.keepFor} onChange={(keepFor) => set({ keepFor })} />
          <NumberField
            label="Keep at most"
            min={1}
            placeholder="No limit"
            hint="Backups of each table, or of the cluster. A backup is deleted when it exceeds either limit, except the newest of an existing table or of the cluster."
            value={draft.keepCount}
            onChange={(keepCount) => set({ keepCount })}
          />
        </div>
      </div>
      {deletes && (
        <Alert tone="warning">This permanently deletes the backups that exceed the new limit.</Alert>
      )}
    </Dialog>
  );
}

/** Deletes a schedule and keeps its backups. */
export function DeleteScheduleDialog({ name, onClose }: { name: string; onClose: () => void }): JSX.Element {
  const remove = useAction(async () => {
    await call('schedules/remove', { name });
    toast(`Deleted the schedule ${name}.`);
    onClose();
  });
  return (
    <Dialog
      danger
      title={`Delete schedule ${name}?`}
      submitLabel="Delete schedule"
      busy={remove.pending}
      error={remove.error}
      onSubmit={remove.run}
      onClose={onClose}
    >
      <p>It makes no further backups. Its existing backups stay, and no longer expire.</p>
    </Dialog>
  );
}

function ChosenTables({
  value,
  onChange,
}: {
  value: string[];
  onChange: (tables: string[]) => void;
}): JSX.Element {
  const [table, setTable] = useState('');
  const add = () => {
    onChange([...new Set([...value, table.trim()])]);
    setTable('');
  };
  return (
    <>
      <div class="row end">
        <TablePicker value={table} onChange={setTable} />
        <Button icon="plus" disabled={table.trim() === ''} onClick={add}>
          Add table
        </Button>
      </div>
      {value.length > 0 && (
        <div class="row">
          {value.map((name) => (
            <Button
              key={name}
              small
              icon="close"
              aria-label={`Remove ${name}`}
              onClick={() => onChange(value.filter((other) => other !== name))}
            >
              <span class="truncate">{name}</span>
            </Button>
          ))}
        </div>
      )}
    </>
  );
}

interface DurationProps {
  label: string;
  required?: boolean;
  value: Duration;
  onChange: (value: Duration) => void;
}

function DurationFields({ label, required, value, onChange }: DurationProps): JSX.Element {
  return (
    <div class="row end">
      <NumberField
        label={label}
        required={required}
        min={0}
        step="any"
        placeholder={required ? undefined : 'No limit'}
        value={value.amount}
        onChange={(amount) => onChange({ ...value, amount })}
      />
      <Select
        hideLabel
        label={`${label}: unit`}
        value={value.unit}
        options={Object.keys(UNITS) as Duration['unit'][]}
        onChange={(unit) => onChange({ ...value, unit })}
      />
    </div>
  );
}
