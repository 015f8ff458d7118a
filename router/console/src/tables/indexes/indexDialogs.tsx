import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { TextField } from '../../ui';
import { capacityDraftOf } from '../capacity/capacityDraft';
import { findTarget } from '../capacity/scaling';
import type { ScalingTarget } from '../capacity/scaling';
import { ChangeDialog } from '../change/ChangeDialog';
import { updateTableStep } from '../change/step';
import { billingMode } from '../describe';
import type { TableDescription } from '../types';
import { createIndexSteps, indexName, newIndexDraft } from './indexDraft';
import { IndexFields } from './IndexFields';

interface DialogProps {
  table: TableDescription;
  onClose: () => void;
}

/** Adds a global index to a table. */
export function CreateIndexDialog(props: DialogProps & { targets: readonly ScalingTarget[] }): JSX.Element {
  const { table, targets, onClose } = props;
  const [draft, setDraft] = useState(() => newIndexDraft('global'));
  const indexes = [
    ...(table.GlobalSecondaryIndexes ?? []),
    ...(table.LocalSecondaryIndexes ?? []),
    ...(table.VectorIndexes ?? []),
  ];
  const context = {
    keys: table.AttributeDefinitions.map((each) => ({ name: each.AttributeName, type: each.AttributeType })),
    indexNames: indexes.map((index) => index.IndexName),
    mode: billingMode(table),
    capacity: capacityDraftOf(table, (access) => findTarget(targets, { table: table.TableName }, access)),
  };
  return (
    <ChangeDialog
      wide
      title="Create global index"
      submitLabel="Create index"
      success={`Creating the index ${indexName(draft)}.`}
      steps={() => createIndexSteps(table, draft, context.capacity)}
      onClose={onClose}
    >
      <IndexFields table={context} value={draft} onChange={setDraft} />
    </ChangeDialog>
  );
}

/** Deletes a global or vector index once its name is typed. */
export function DeleteIndexDialog(props: DialogProps & { name: string; vector?: boolean }): JSX.Element {
  const { table, name, vector, onClose } = props;
  const [typed, setTyped] = useState('');
  const change = {
    [vector ? 'VectorIndexUpdates' : 'GlobalSecondaryIndexUpdates']: [{ Delete: { IndexName: name } }],
  };
  return (
    <ChangeDialog
      danger
      title={`Delete index ${name}?`}
      submitLabel="Delete index"
      submitDisabled={typed !== name}
      success={`Deleting the index ${name}.`}
      steps={() => [updateTableStep('Delete the index', table.TableName, change)]}
      onClose={onClose}
    >
      <p>{vector ? 'Searches' : 'Queries and scans'} of this index will fail. The table keeps its items.</p>
      <TextField label={`To confirm, type "${name}"`} value={typed} onChange={setTyped} />
    </ChangeDialog>
  );
}
