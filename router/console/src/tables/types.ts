// The DynamoDB API's shapes for tables. Times are seconds since 1970.

export type KeyAttributeType = 'S' | 'N' | 'B';
export type BillingMode = 'PROVISIONED' | 'PAY_PER_REQUEST';
export type TableClass = 'STANDARD' | 'STANDARD_INFREQUENT_ACCESS';
export type ProjectionType = 'ALL' | 'KEYS_ONLY' | 'INCLUDE';
export type DistanceFunction = 'COSINE' | 'EUCLIDEAN' | 'DOT_PRODUCT';
export type StreamViewType = 'KEYS_ONLY' | 'NEW_IMAGE' | 'OLD_IMAGE' | 'NEW_AND_OLD_IMAGES';
export type IndexStatus = 'CREATING' | 'UPDATING' | 'DELETING' | 'ACTIVE';
export type TableStatus = IndexStatus | 'INACCESSIBLE_ENCRYPTION_CREDENTIALS';

export interface AttributeDefinition {
  AttributeName: string;
  AttributeType: KeyAttributeType;
}

/** A global index can have up to four HASH and four RANGE elements. */
export interface KeySchemaElement {
  AttributeName: string;
  KeyType: 'HASH' | 'RANGE';
}

export interface Projection {
  ProjectionType: ProjectionType;
  NonKeyAttributes?: string[];
}

export interface ProvisionedThroughput {
  ReadCapacityUnits: number;
  WriteCapacityUnits: number;
}

/** In a request, -1 removes a maximum. */
export interface OnDemandThroughput {
  MaxReadRequestUnits?: number;
  MaxWriteRequestUnits?: number;
}

/** The capacity members that tables and global indexes share. */
export interface Throughput {
  ProvisionedThroughput?: ProvisionedThroughput;
  OnDemandThroughput?: OnDemandThroughput;
}

/** An index as requests define it. A local index has no throughput. */
export interface IndexDefinition extends Throughput {
  IndexName: string;
  KeySchema: KeySchemaElement[];
  Projection: Projection;
}

export interface LocalIndexDescription extends IndexDefinition {
  IndexArn: string;
  IndexSizeBytes: number;
  ItemCount: number;
}

export interface GlobalIndexDescription extends LocalIndexDescription {
  IndexStatus: IndexStatus;
  Backfilling?: boolean;
  /** Stator's extension. `ItemsAbout` is the estimated total. */
  BackfillProgress?: { ItemsDone: number; ItemsAbout: number; MillisLeft?: number };
}

export interface VectorIndexDefinition {
  IndexName: string;
  VectorAttribute: { AttributeName: string };
  Dimensions: number;
  DistanceFunction: DistanceFunction;
  SearchSchema?: { AttributeName: string; SearchSchemaElementType: 'HASH' | 'INLINE_FILTER' }[];
  Projection: Projection;
}

export interface VectorIndex extends VectorIndexDefinition {
  IndexStatus: IndexStatus;
  Backfilling?: boolean;
  IndexSizeBytes: number;
  ItemCount: number;
}

export interface StreamSpecification {
  StreamEnabled: boolean;
  StreamViewType?: StreamViewType;
}

export interface SseDescription {
  Status: string;
  KMSMasterKeyArn?: string;
  InaccessibleEncryptionDateTime?: number;
}

export interface Tag {
  Key: string;
  Value: string;
}

/** A table. While it is DELETING, the API omits its keys; `describeTable` supplies empty lists. */
export interface TableDescription extends Throughput {
  TableName: string;
  TableArn: string;
  TableId: string;
  TableStatus: TableStatus;
  AttributeDefinitions: AttributeDefinition[];
  KeySchema: KeySchemaElement[];
  CreationDateTime?: number;
  ItemCount: number;
  TableSizeBytes: number;
  /** Absent if the table has always been provisioned. */
  BillingModeSummary?: { BillingMode: BillingMode };
  LocalSecondaryIndexes?: LocalIndexDescription[];
  GlobalSecondaryIndexes?: GlobalIndexDescription[];
  VectorIndexes?: VectorIndex[];
  StreamSpecification?: StreamSpecification;
  LatestStreamArn?: string;
  LatestStreamLabel?: string;
  RestoreSummary?: {
    SourceBackupArn?: string;
    SourceTableArn: string;
    RestoreDateTime: number;
    RestoreInProgress: boolean;
  };
  SSEDescription?: SseDescription;
  TableClassSummary?: { TableClass: TableClass };
  WarmThroughput?: { ReadUnitsPerSecond: number; WriteUnitsPerSecond: number; Status: string };
  DeletionProtectionEnabled?: boolean;
}

/** The properties of every tab of the table page. The page polls, so `table` is often a new object. */
export interface TableTabProps {
  table: TableDescription;
  /** Describes the table again. */
  reload: () => void;
}
