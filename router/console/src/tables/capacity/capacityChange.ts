// The requests that change the capacity of a table or global index that exists.
import type { Settings } from '../change/unchanged';
import { BILLING_MODE_NAMES, billingMode } from '../describe';
import { updateTableStep } from '../change/step';
import type { Step } from '../change/step';
import type { BillingMode, GlobalIndexDescription, TableDescription } from '../types';
import { capacityDraftOf, capacityScalingSteps, changedThroughput } from './capacityDraft';
import type { CapacityDraft } from './capacityDraft';
import { ACCESSES, findTarget, type ScalingTarget } from './scaling';

/** Describes what the capacity forms can overwrite. Units that auto scaling sets are not a user's change. */
export function capacitySettings(table: TableDescription, targets: readonly ScalingTarget[]): Settings {
  const mode = billingMode(table);
  const entries = [undefined, ...(table.GlobalSecondaryIndexes ?? [])].flatMap((index) => {
    const resource = { table: table.TableName, index: index?.IndexName };
    const draft = capacityDraftOf(index ?? table, (access) => findTarget(targets, resource, access));
    return ACCESSES.map((access) => {
      const { limit, units, scaling, min, max, targetPercent } = draft[access];
      const provisioned = scaling ? `auto scaling ${min}–${max} with target ${targetPercent}%` : units;
      const onDemand = limit === '' ? 'unlimited' : `at most ${limit}`;
      const label = `${access} capacity${index ? ` of ${index.IndexName}` : ''}`;
      return [label, mode === 'PROVISIONED' ? provisioned : onDemand] as const;
    });
  });
  return {
    'Table ID': table.TableId,
    'The capacity mode': BILLING_MODE_NAMES[mode],
    ...Object.fromEntries(entries),
  };
}

/** Changes a table's capacity. After a change of mode, its global indexes get the same settings. */
export function tableCapacitySteps(
  table: TableDescription,
  targets: readonly ScalingTarget[],
  mode: BillingMode,
  draft: CapacityDraft,
): Step[] {
  const name = table.TableName;
  const scaling = (index?: string): Step[] =>
    capacityScalingSteps({ table: name, index }, draft, mode, targets);
  if (mode === billingMode(table)) {
    const change = changedThroughput(draft, mode, table);
    const update =
      Object.keys(change).length > 0 ? [updateTableStep('Change the capacity', name, change)] : [];
    return mode === 'PROVISIONED' ? [...update, ...scaling()] : update;
  }
  const throughput = changedThroughput(draft, mode, {});
  const indexes = (table.GlobalSecondaryIndexes ?? []).map((index) => index.IndexName);
  const indexUpdates =
    mode === 'PROVISIONED' && indexes.length > 0
      ? indexes.map((IndexName) => ({ Update: { IndexName, ...throughput } }))
      : undefined;
  const change = { BillingMode: mode, ...throughput, GlobalSecondaryIndexUpdates: indexUpdates };
  return [
    updateTableStep('Change the capacity mode', name, change),
    ...scaling(),
    ...indexes.flatMap((index) => scaling(index)),
  ];
}

/** Changes the capacity of a global index. */
export function indexCapacitySteps(
  table: TableDescription,
  index: GlobalIndexDescription,
  targets: readonly ScalingTarget[],
  draft: CapacityDraft,
): Step[] {
  const mode = billingMode(table);
  const change = changedThroughput(draft, mode, index);
  const resource = { table: table.TableName, index: index.IndexName };
  const request = { GlobalSecondaryIndexUpdates: [{ Update: { IndexName: index.IndexName, ...change } }] };
  return [
    ...(Object.keys(change).length > 0
      ? [updateTableStep('Change the capacity', table.TableName, request)]
      : []),
    ...(mode === 'PROVISIONED' ? capacityScalingSteps(resource, draft, mode, targets) : []),
  ];
}
