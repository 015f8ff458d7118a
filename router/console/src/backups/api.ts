import { call, dynamodb } from '../api/client';
import { useQuery } from '../api/useQuery';
import type { Query } from '../api/useQuery';
import type { BackupSummary, PitrDescription } from './types';

const POLL_MILLIS = 30_000;
const CREATING_POLL_MILLIS = 1500;

/** Loads the backups of all tables, or of those with one name. A cluster has at most about 6,000. */
export function useBackups(table?: string): Query<BackupSummary[]> {
  return useQuery((signal) => listBackups(table, signal), [table], {
    pollMillis: (backups) =>
      backups?.some((backup) => backup.BackupStatus === 'CREATING') ? CREATING_POLL_MILLIS : POLL_MILLIS,
  });
}

/** Describes a table's point-in-time recovery. */
export async function describePitr(table: string, signal?: AbortSignal): Promise<PitrDescription> {
  type Reply = { ContinuousBackupsDescription: { PointInTimeRecoveryDescription: PitrDescription } };
  const reply = await dynamodb<Reply>('DescribeContinuousBackups', { TableName: table }, signal);
  return reply.ContinuousBackupsDescription.PointInTimeRecoveryDescription;
}

async function listBackups(table: string | undefined, signal: AbortSignal): Promise<BackupSummary[]> {
  type Reply = { BackupSummaries: BackupSummary[]; LastEvaluatedBackupArn?: string };
  const backups: BackupSummary[] = [];
  let start: string | undefined;
  do {
    const request = { TableName: table, BackupType: 'ALL', ExclusiveStartBackupArn: start };
    const reply = await dynamodb<Reply>('ListBackups', request, signal);
    backups.push(...reply.BackupSummaries);
    start = reply.LastEvaluatedBackupArn;
  } while (start !== undefined);
  const { items } = await call<{ items: Record<string, number | null> }>('backups/counts', { table }, signal);
  return backups.map((backup) => ({ ...backup, items: items[backup.BackupArn.replace(/.*\//, '')] }));
}
