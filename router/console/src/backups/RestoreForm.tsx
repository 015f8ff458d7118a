import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { navigate } from '../app/router';
import { CopyAsCli } from '../cli/CopyAsCli';
import { CapacityFields, ModeField } from '../tables/capacity/CapacityFields';
import { useSteps } from '../tables/change/useSteps';
import { NameField } from '../tables/NameField';
import { DEFAULT_ENCRYPTION } from '../tables/settings/encryptionDraft';
import { EncryptionFields } from '../tables/settings/settingFields';
import {
  Alert,
  Button,
  Card,
  Checkbox,
  ErrorMessage,
  Form,
  KeyValues,
  LinkButton,
  RadioGroup,
  TextField,
} from '../ui';
import { formatBytes, formatDateTime } from '../ui/format';
import { localTimeValue, restoreDraftOf, restoreStep, timeError } from './restoreDraft';
import type { RestoreDraft, RestoreSource } from './restoreDraft';
import '../tables/tables.css';

interface SectionProps {
  source: RestoreSource;
  draft: RestoreDraft;
  set: (change: Partial<RestoreDraft>) => void;
}

/** The time to restore, and the name and settings of the new table. */
export function RestoreForm({
  source,
  cancelHref,
}: {
  source: RestoreSource;
  cancelHref: string;
}): JSX.Element {
  const [draft, setDraft] = useState(() => restoreDraftOf(source));
  const set = (change: Partial<RestoreDraft>) => setDraft((before) => ({ ...before, ...change }));
  const restore = useSteps(`Restoring the table ${draft.name}.`, () => navigate(['tables', draft.name]));
  const step = restoreStep(source, draft);
  const section = { source, draft, set };
  return (
    <div class="tables-form">
      <Form onSubmit={() => restore.run([step])}>
        <Source {...section} />
        <Card title="New table">
          <NameField autoFocus label="Table name" value={draft.name} onChange={(name) => set({ name })} />
          <Indexes {...section} />
          <ModeField value={draft.mode} onChange={(mode) => set({ mode })} />
          <CapacityFields
            withoutScaling
            mode={draft.mode}
            value={draft.capacity}
            onChange={(capacity) => set({ capacity })}
          />
          {draft.mode === 'PROVISIONED' && source.globalIndexes.length > 0 && (
            <p class="muted small">
              {source.mode === 'PROVISIONED'
                ? 'Each global index keeps the capacity that it has in the source.'
                : 'Each global index gets the same capacity.'}
            </p>
          )}
          <Checkbox
            label="Use the source's encryption key"
            checked={!draft.encryption}
            onChange={(same) => set({ encryption: same ? undefined : DEFAULT_ENCRYPTION })}
          />
          {draft.encryption && (
            <EncryptionFields value={draft.encryption} onChange={(encryption) => set({ encryption })} />
          )}
          <Alert>
            The stream, triggers, time to live, tags, auto scaling, point-in-time recovery, deletion
            protection and resource policy are not restored.
          </Alert>
        </Card>
        <ErrorMessage error={restore.error} />
        <div class="row">
          <CopyAsCli
            service="dynamodb"
            operation={step.operation}
            request={draft.name ? step.request : undefined}
          />
          <span class="spacer" />
          <LinkButton href={cancelHref}>Cancel</LinkButton>
          <Button type="submit" variant="primary" busy={restore.pending}>
            Restore
          </Button>
        </div>
      </Form>
    </div>
  );
}

function Source({ source, draft, set }: SectionProps): JSX.Element {
  const { tableName, backup, pitr } = source;
  const earliest = pitr?.EarliestRestorableDateTime;
  const latest = backup?.BackupCreationDateTime ?? pitr?.LatestRestorableDateTime;
  const time = (seconds: number | undefined) =>
    seconds === undefined ? undefined : formatDateTime(seconds * 1000);
  const options = [
    { value: 'latest', label: backup ? 'When the table was deleted' : 'The latest restorable time' },
    { value: 'earlier', label: 'An earlier time' },
  ];
  return (
    <Card title="Source">
      <KeyValues
        items={[
          ['Table', tableName],
          backup && ['Backup', backup.BackupName],
          backup && ['Created', time(latest)],
          backup && ['Size', formatBytes(backup.BackupSizeBytes)],
          pitr && ['Earliest restorable time', time(earliest)],
          pitr && ['Latest restorable time', time(latest)],
        ]}
      />
      {backup?.BackupType !== 'USER' && (
        <RadioGroup
          label="Point in time"
          value={draft.time === undefined ? 'latest' : 'earlier'}
          options={options}
          onChange={(choice) =>
            set({ time: choice === 'latest' ? undefined : localTimeValue(latest ?? Date.now() / 1000) })
          }
        />
      )}
      {draft.time !== undefined && (
        <TextField
          required
          type="datetime-local"
          label="Date and time"
          hint={`In your time zone, ${Intl.DateTimeFormat().resolvedOptions().timeZone}.`}
          value={draft.time}
          error={timeError(source, draft.time)}
          onChange={(value) => set({ time: value })}
        />
      )}
    </Card>
  );
}

function Indexes({ source, draft: { excluded }, set }: SectionProps): JSX.Element {
  return (
    <>
      {[...source.globalIndexes, ...source.localIndexes, ...source.vectorIndexes].map(
        ({ IndexName: name }) => (
          <Checkbox
            key={name}
            label={`Restore the index ${name}`}
            checked={!excluded.includes(name)}
            onChange={(kept) =>
              set({ excluded: kept ? excluded.filter((other) => other !== name) : [...excluded, name] })
            }
          />
        ),
      )}
    </>
  );
}
