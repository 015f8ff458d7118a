import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { Alert } from '../../ui';
import { describeTable } from '../api';
import { ChangeDialog } from '../change/ChangeDialog';
import { type Seen, useSeen } from '../change/useSeen';
import { billingMode } from '../describe';
import type { BillingMode, GlobalIndexDescription, TableDescription } from '../types';
import { capacitySettings, indexCapacitySteps, tableCapacitySteps } from './capacityChange';
import { capacityDraftOf, rebaseDraft } from './capacityDraft';
import type { CapacityDraft } from './capacityDraft';
import { CapacityFields, ModeField } from './CapacityFields';
import { findTarget } from './scaling';
import type { ScalingTarget } from './scaling';
import { readScalingTargets } from './scalingApi';

interface Capacity {
  table: TableDescription;
  targets: readonly ScalingTarget[];
}

interface DialogProps extends Capacity {
  onClose: () => void;
}

/** Changes a table's capacity mode, units and auto scaling. */
export function TableCapacityDialog({ onClose, ...initial }: DialogProps): JSX.Element {
  const seen = useSeenCapacity(initial);
  const { table, targets } = seen.value;
  const [chosenMode, setMode] = useState<BillingMode>();
  const mode = chosenMode ?? billingMode(table);
  const [draft, setDraft] = useCapacityDraft(
    capacityDraftOf(table, (access) => findTarget(targets, { table: table.TableName }, access)),
  );
  const switchesTo = mode === billingMode(table) ? undefined : mode;
  return (
    <ChangeDialog
      wide
      title="Edit capacity"
      success="Saved the capacity."
      steps={async () => {
        const current = await seen.verify();
        return tableCapacitySteps(current.table, current.targets, mode, draft);
      }}
      onClose={onClose}
    >
      <ModeField value={mode} onChange={setMode} />
      <CapacityFields mode={mode} value={draft} onChange={setDraft} />
      {switchesTo === 'PROVISIONED' && table.GlobalSecondaryIndexes && (
        <Alert>Each global index gets the same settings. You can change them afterwards.</Alert>
      )}
      {switchesTo === 'PAY_PER_REQUEST' && targets.length > 0 && (
        <Alert tone="warning">This deletes the auto scaling settings of the table and its indexes.</Alert>
      )}
    </ChangeDialog>
  );
}

/** Changes the units and auto scaling of a global index. */
export function IndexCapacityDialog(props: DialogProps & { index: GlobalIndexDescription }): JSX.Element {
  const seen = useSeenCapacity({ table: props.table, targets: props.targets });
  const { table, targets } = seen.value;
  const indexOf = ({ GlobalSecondaryIndexes: all }: TableDescription) =>
    all?.find(({ IndexName }) => IndexName === props.index.IndexName) ?? props.index;
  const index = indexOf(table);
  const resource = { table: table.TableName, index: index.IndexName };
  const [draft, setDraft] = useCapacityDraft(
    capacityDraftOf(index, (access) => findTarget(targets, resource, access)),
  );
  return (
    <ChangeDialog
      wide
      title={`Edit capacity of ${index.IndexName}`}
      success="Saved the capacity."
      steps={async () => {
        const current = await seen.verify();
        return indexCapacitySteps(current.table, indexOf(current.table), current.targets, draft);
      }}
      onClose={props.onClose}
    >
      <CapacityFields mode={billingMode(table)} value={draft} onChange={setDraft} />
    </ChangeDialog>
  );
}

function useSeenCapacity(initial: Capacity): Seen<Capacity> {
  const read = async () => {
    const table = await describeTable(initial.table.TableName);
    return { table, targets: await readScalingTargets(table) };
  };
  return useSeen(initial, read, ({ table, targets }) => capacitySettings(table, targets));
}

/** The fields that the user has not edited follow the current settings. */
function useCapacityDraft(current: CapacityDraft): [CapacityDraft, (edited: CapacityDraft) => void] {
  const [edit, setEdit] = useState({ base: current, edited: current });
  return [rebaseDraft(edit.base, edit.edited, current), (edited) => setEdit({ base: current, edited })];
}
