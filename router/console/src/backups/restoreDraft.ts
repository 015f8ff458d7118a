// The restore form, and its request.
import { capacityDraftOf, changedThroughput, initialThroughput } from '../tables/capacity/capacityDraft';
import type { CapacityDraft } from '../tables/capacity/capacityDraft';
import { billingMode } from '../tables/describe';
import { sseSpecification } from '../tables/settings/encryptionDraft';
import type { EncryptionDraft } from '../tables/settings/encryptionDraft';
import type { Step } from '../tables/change/step';
import type {
  BillingMode,
  IndexDefinition,
  TableDescription,
  Throughput,
  VectorIndexDefinition,
} from '../tables/types';
import { formatDateTime } from '../ui/format';
import type { BackupDescription, BackupDetails, PitrDescription } from './types';

/** A backup, or a table with point-in-time recovery. */
export interface RestoreSource {
  tableName: string;
  tableArn: string;
  backup?: BackupDetails;
  pitr?: PitrDescription;
  createdSeconds: number;
  mode: BillingMode;
  throughput: Throughput;
  localIndexes: IndexDefinition[];
  globalIndexes: IndexDefinition[];
  vectorIndexes: VectorIndexDefinition[];
}

export interface RestoreDraft {
  name: string;
  /** A local date and time. Undefined restores the backup, or the latest restorable time. */
  time?: string;
  /** The names of the indexes to leave out. */
  excluded: string[];
  mode: BillingMode;
  capacity: CapacityDraft;
  /** Undefined keeps the source's key. */
  encryption?: EncryptionDraft;
}

/** Returns a backup as a source. */
export function backupSource(backup: BackupDescription): RestoreSource {
  const { SourceTableDetails: table, SourceTableFeatureDetails: features } = backup;
  return {
    tableName: table.TableName,
    tableArn: table.TableArn,
    backup: backup.BackupDetails,
    createdSeconds: table.TableCreationDateTime,
    mode: table.BillingMode,
    throughput: table,
    localIndexes: features.LocalSecondaryIndexes ?? [],
    globalIndexes: features.GlobalSecondaryIndexes ?? [],
    vectorIndexes: features.VectorIndexes ?? [],
  };
}

/** Returns a table's history as a source. */
export function pitrSource(table: TableDescription, pitr: PitrDescription): RestoreSource {
  return {
    tableName: table.TableName,
    tableArn: table.TableArn,
    pitr,
    createdSeconds: table.CreationDateTime ?? 0,
    mode: billingMode(table),
    throughput: table,
    localIndexes: table.LocalSecondaryIndexes ?? [],
    globalIndexes: table.GlobalSecondaryIndexes ?? [],
    vectorIndexes: table.VectorIndexes ?? [],
  };
}

/** Returns a form that overrides nothing. */
export function restoreDraftOf(source: RestoreSource): RestoreDraft {
  return { name: '', excluded: [], mode: source.mode, capacity: capacityDraftOf(source.throughput) };
}

/** Returns the restore request, with overrides only for what differs from the source. */
export function restoreStep(source: RestoreSource, draft: RestoreDraft): Step {
  const step = (operation: string, from: object): Step => ({
    label: 'Start the restore',
    service: 'dynamodb',
    operation,
    request: { TargetTableName: draft.name, ...from, ...overrides(source, draft) },
  });
  if (source.backup && draft.time === undefined) {
    return step('RestoreTableFromBackup', { BackupArn: source.backup.BackupArn });
  }
  return step('RestoreTableToPointInTime', {
    SourceTableArn: source.tableArn,
    ...(draft.time === undefined
      ? { UseLatestRestorableTime: true }
      : { RestoreDateTime: Date.parse(draft.time) / 1000 }),
  });
}

/** Rejects a time at which the source did not exist. The API would restore another table with its name. */
export function timeError({ createdSeconds, backup }: RestoreSource, time: string): string | undefined {
  const seconds = Date.parse(time) / 1000;
  const choose = (relation: string, event: string, at: number) =>
    `The table was ${event} at ${formatDateTime(at * 1000)}. Choose ${relation} time.`;
  if (seconds < Math.floor(createdSeconds)) return choose('a later', 'created', createdSeconds);
  return backup && seconds > backup.BackupCreationDateTime
    ? choose('an earlier', 'deleted', backup.BackupCreationDateTime)
    : undefined;
}

/** Formats seconds since 1970 as the value of a datetime-local field. */
export function localTimeValue(seconds: number): string {
  const date = new Date(seconds * 1000);
  return new Date(date.getTime() - date.getTimezoneOffset() * 60_000).toISOString().slice(0, 19);
}

function keptVectorIndexes(
  indexes: VectorIndexDefinition[],
  excluded: string[],
): VectorIndexDefinition[] | undefined {
  const kept = indexes.filter((index) => !excluded.includes(index.IndexName));
  return kept.length === indexes.length
    ? undefined
    : kept.map(({ IndexName, VectorAttribute, Dimensions, DistanceFunction, SearchSchema, Projection }) => ({
        IndexName,
        VectorAttribute,
        Dimensions,
        DistanceFunction,
        SearchSchema,
        Projection,
      }));
}

function overrides(source: RestoreSource, draft: RestoreDraft): object {
  const changesMode = draft.mode !== source.mode;
  const throughput = changedThroughput(draft.capacity, draft.mode, changesMode ? {} : source.throughput);
  const needsUnits = changesMode && draft.mode === 'PROVISIONED';
  const indexUnits = needsUnits ? initialThroughput(draft.capacity, draft.mode) : undefined;
  const kept = (indexes: IndexDefinition[], units?: Throughput): IndexDefinition[] | undefined => {
    const changed = indexes.some((index) => units !== undefined || draft.excluded.includes(index.IndexName));
    return changed
      ? indexes
          .filter((index) => !draft.excluded.includes(index.IndexName))
          .map(({ IndexName, KeySchema, Projection }) => ({ IndexName, KeySchema, Projection, ...units }))
      : undefined;
  };
  return {
    BillingModeOverride: changesMode ? draft.mode : undefined,
    ProvisionedThroughputOverride: throughput.ProvisionedThroughput,
    OnDemandThroughputOverride: throughput.OnDemandThroughput,
    LocalSecondaryIndexOverride: kept(source.localIndexes),
    GlobalSecondaryIndexOverride: kept(source.globalIndexes, indexUnits),
    VectorIndexOverride: keptVectorIndexes(source.vectorIndexes, draft.excluded),
    SSESpecificationOverride: draft.encryption && sseSpecification(draft.encryption),
  };
}
