import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { Select, TextField } from '../../ui';
import { ChangeDialog } from '../change/ChangeDialog';
import { updateTableStep } from '../change/step';
import type { Step } from '../change/step';
import { useSeenTable } from '../change/useSeen';
import { optionsOf, STREAM_VIEW_NAMES, streamView, TABLE_CLASS_NAMES, tableClass } from '../describe';
import type { StreamViewType, TableClass, TableDescription } from '../types';
import { type EncryptionDraft, encryptionDraftOf, sameEncryption, sseSpecification } from './encryptionDraft';
import { EncryptionFields, ProtectionField, TableClassField } from './settingFields';

/** The properties of a dialog that changes one setting. */
export interface SettingDialogProps {
  table: TableDescription;
  onClose: () => void;
}

/** Turns time to live on, or off if the table has an expiry attribute. The API refuses an outdated request. */
export function TimeToLiveDialog(props: SettingDialogProps & { attribute: string | undefined }): JSX.Element {
  const [name, setName] = useState(props.attribute ?? '');
  const [enable] = useState(props.attribute === undefined);
  const title = `Turn ${enable ? 'on' : 'off'} time to live`;
  const request = {
    TableName: props.table.TableName,
    TimeToLiveSpecification: { AttributeName: name, Enabled: enable },
  };
  return (
    <ChangeDialog
      title={title}
      submitLabel={enable ? 'Turn on' : 'Turn off'}
      success="Saved the time to live setting."
      steps={() => [{ label: title, service: 'dynamodb', operation: 'UpdateTimeToLive', request }]}
      onClose={props.onClose}
    >
      {enable && (
        <TextField
          required
          label="Expiry attribute"
          hint="A number attribute with a time in seconds since 1970."
          value={name}
          onChange={setName}
        />
      )}
      <p>
        {enable
          ? 'Items whose time has passed will be deleted, including existing ones.'
          : 'Items will stop expiring.'}{' '}
        You cannot change this setting again for about 30 minutes.
      </p>
    </ChangeDialog>
  );
}

/** Turns the stream on or off. As in DynamoDB, its view type cannot change while it is on. */
export function StreamDialog({ table, onClose }: SettingDialogProps): JSX.Element {
  const [wasOn] = useState(streamView(table) !== undefined);
  const seen = useSeenTable(table, (each) => ({ 'The stream': streamView(each) && each.LatestStreamLabel }));
  const [view, setView] = useState<StreamViewType>('NEW_AND_OLD_IMAGES');
  const change = { StreamSpecification: { StreamEnabled: !wasOn, StreamViewType: wasOn ? undefined : view } };
  return (
    <ChangeDialog
      title={wasOn ? 'Turn off the stream' : 'Turn on the stream'}
      submitLabel={wasOn ? 'Turn off' : 'Turn on'}
      danger={wasOn}
      success="Saved the stream setting."
      steps={async () => update(await seen.verify(), true, change)}
      onClose={onClose}
    >
      {wasOn ? (
        <p>
          Readers and triggers will get no further changes. Existing records stay readable until they expire.
          Turning the stream on again creates a new stream with another ARN.
        </p>
      ) : (
        <Select label="View type" value={view} options={optionsOf(STREAM_VIEW_NAMES)} onChange={setView} />
      )}
    </ChangeDialog>
  );
}

/** Changes the encryption key. */
export function EncryptionDialog({ table, onClose }: SettingDialogProps): JSX.Element {
  const seen = useSeenTable(table, (each) => ({ 'The key': each.SSEDescription?.KMSMasterKeyArn }));
  const current = encryptionDraftOf(seen.value.SSEDescription);
  const [chosen, setDraft] = useState<EncryptionDraft>();
  const draft = chosen ?? current;
  return (
    <ChangeDialog
      title="Edit encryption"
      success="Saved the encryption key."
      steps={async () =>
        update(await seen.verify(), !sameEncryption(current, draft), {
          SSESpecification: sseSpecification(draft),
        })
      }
      onClose={onClose}
    >
      <EncryptionFields value={draft} onChange={setDraft} />
    </ChangeDialog>
  );
}

/** Changes the table class. */
export function TableClassDialog({ table, onClose }: SettingDialogProps): JSX.Element {
  const seen = useSeenTable(table, (each) => ({ 'The table class': TABLE_CLASS_NAMES[tableClass(each)] }));
  const current = tableClass(seen.value);
  const [chosen, setValue] = useState<TableClass>();
  const value = chosen ?? current;
  return (
    <ChangeDialog
      title="Edit table class"
      success="Saved the table class."
      steps={async () => update(await seen.verify(), value !== current, { TableClass: value })}
      onClose={onClose}
    >
      <TableClassField value={value} onChange={setValue} />
      <p>You can change the class twice in 30 days.</p>
    </ChangeDialog>
  );
}

/** Turns deletion protection on or off. */
export function ProtectionDialog({ table, onClose }: SettingDialogProps): JSX.Element {
  const seen = useSeenTable(table, (each) => ({
    'Deletion protection': each.DeletionProtectionEnabled ? 'on' : 'off',
  }));
  const current = seen.value.DeletionProtectionEnabled ?? false;
  const [chosen, setValue] = useState<boolean>();
  const value = chosen ?? current;
  return (
    <ChangeDialog
      title="Edit deletion protection"
      success={`Deletion protection is ${value ? 'on' : 'off'}.`}
      steps={async () => update(await seen.verify(), value !== current, { DeletionProtectionEnabled: value })}
      onClose={onClose}
    >
      <ProtectionField value={value} onChange={setValue} />
    </ChangeDialog>
  );
}

function update(table: TableDescription, differs: boolean, change: object): Step[] {
  return differs ? [updateTableStep('Update the table', table.TableName, change)] : [];
}
