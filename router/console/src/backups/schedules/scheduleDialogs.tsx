import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { call } from '../../api/client';
import { useAction } from '../../api/useAction';
import { TablePicker } from '../../tables/TablePicker';
import { Button, Dialog, NumberField, RadioGroup, Select, TextField, toast } from '../../ui';
import { type ChangePreview, EarlyExpiries } from './EarlyExpiries';
import { chosenTables, NEW_SCHEDULE, scheduleDraftOf, scheduleRequest, UNITS } from './scheduleDraft';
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
  const [preview, setPreview] = useState<ChangePreview>();
  const set = (change: Partial<ScheduleDraft>) => {
    setDraft((previous) => ({ ...previous, ...change }));
    setPreview(undefined);
  };
  const save = useAction(async () => {
    // An empty list would mean all tables.
    if (draft.scope === 'chosen' && chosenTables(draft).length === 0) {
      throw new Error('Add at least one table.');
    }
    const request = scheduleRequest(draft, before);
    if (before) {
      const current = await call<ChangePreview>('schedules/preview', request);
      if (current.backups.length > 0 && current.confirmation !== preview?.confirmation) {
        setPreview(current);
        return;
      }
      await call('schedules/change', { ...request, confirmation: preview?.confirmation });
    } else {
      await call('schedules/add', request);
    }
    toast(`Saved the schedule ${draft.name}.`);
    props.onClose();
  });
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
      danger={preview !== undefined}
      submitLabel={preview ? 'Save and delete backups' : 'Save'}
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
          {draft.scope === 'chosen' && <ChosenTables draft={draft} onChange={set} />}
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
      {preview && <EarlyExpiries backups={preview.backups} />}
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

interface ChosenTablesProps {
  draft: ScheduleDraft;
  onChange: (change: Partial<ScheduleDraft>) => void;
}

function ChosenTables({ draft, onChange }: ChosenTablesProps): JSX.Element {
  const { tables, selectedTable } = draft;
  const add = () => onChange({ tables: chosenTables(draft), selectedTable: '' });
  return (
    <>
      <div class="row end">
        <TablePicker value={selectedTable} onChange={(table) => onChange({ selectedTable: table })} />
        <Button icon="plus" disabled={selectedTable.trim() === ''} onClick={add}>
          Add table
        </Button>
      </div>
      {tables.length > 0 && (
        <div class="row">
          {tables.map((name) => (
            <Button
              key={name}
              small
              icon="close"
              aria-label={`Remove ${name}`}
              onClick={() => onChange({ tables: tables.filter((other) => other !== name) })}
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
