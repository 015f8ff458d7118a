// The DynamoDB API's shapes for backups. Times are seconds since 1970.
import type { BillingMode, IndexDefinition, Throughput, VectorIndexDefinition } from '../tables/types';

export interface BackupDetails {
  BackupArn: string;
  BackupName: string;
  BackupSizeBytes: number;
  BackupStatus: 'CREATING' | 'AVAILABLE' | 'DAMAGED' | 'INCOMPLETE' | 'DELETED';
  /** A SYSTEM backup is the last state of a deleted table that had point-in-time recovery. */
  BackupType: 'USER' | 'SYSTEM';
  BackupCreationDateTime: number;
  BackupExpiryDateTime?: number;
}

export interface BackupSummary extends BackupDetails {
  TableName: string;
  TableId: string;
  /** Added by `useBackups`. Null until the items are counted, and absent without permission. */
  items?: number | null;
}

export interface BackupDescription {
  BackupDetails: BackupDetails;
  SourceTableDetails: Throughput & {
    TableName: string;
    TableArn: string;
    TableCreationDateTime: number;
    BillingMode: BillingMode;
    ItemCount?: number;
  };
  SourceTableFeatureDetails: {
    LocalSecondaryIndexes?: IndexDefinition[];
    GlobalSecondaryIndexes?: IndexDefinition[];
    VectorIndexes?: VectorIndexDefinition[];
  };
}

/** The restorable times are absent until the first copy of the table is complete. */
export interface PitrDescription {
  PointInTimeRecoveryStatus: 'ENABLED' | 'DISABLED';
  RecoveryPeriodInDays?: number;
  EarliestRestorableDateTime?: number;
  LatestRestorableDateTime?: number;
}
