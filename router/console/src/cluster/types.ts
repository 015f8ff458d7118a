/** The replies of the `cluster/` endpoints. They mirror the records in `router.console.cluster`. */

/** Every reply that describes the cluster has this. */
export interface Reading {
  /** Why health and load are unknown, or null if they are known. */
  notice: string | null;
}

/** Capacity units and throttled requests per second. */
export interface Load {
  readUnits: number;
  writeUnits: number;
  throttledReads: number;
  throttledWrites: number;
}

/** A split, merge, move, leadership transfer or drain. */
export interface Job {
  id: number;
  description: string;
  partitions: number[];
  node: string | null;
  /** Empty for an operator's job; otherwise `balancer RULE` or `job ID`. */
  origin: string;
  rule: string;
  reason: string;
  state: 'RUNNING' | 'DONE' | 'FAILED';
  progress: string;
  failure: string;
  createdMillis: number;
  /** 0 while the job runs. */
  finishedMillis: number;
}

/** A storage node. */
export interface StorageNode {
  id: string;
  az: string;
  address: string;
  state: 'UP' | 'DOWN' | 'UNKNOWN';
  draining: boolean;
  silentMillis: number;
  replicas: number;
  leaders: number;
  load: Load;
  usage: { cpu: number; diskUsedBytes: number; diskTotalBytes: number; process: NodeProcess | null } | null;
}

/** The process of a storage node. A node of an earlier release does not describe it. */
export interface NodeProcess {
  release: string;
  startedMillis: number;
  uptimeMillis: number;
  cores: number;
  heapUsedBytes: number;
  heapMaxBytes: number;
  /** 0 if the operating system does not report it. */
  residentBytes: number;
}

/** A member of the control plane. */
export interface Member {
  id: string;
  address: string;
  membership: 'JOINING' | 'VOTER' | 'LEAVING';
  state: 'LEADER' | 'FOLLOWER' | 'NO_LEADER' | 'UNREACHABLE';
}

/** A router, and the address of the control plane member that it is connected to. */
export interface Router {
  address: string;
  member: string;
}

/** The reply of `cluster/nodes`. */
export interface NodeList extends Reading {
  nodes: StorageNode[];
  members: Member[];
  failuresTolerated: number | null;
  routers: Router[];
  drains: Job[];
}

/** A row key. */
export interface Boundary {
  text: string;
  /** The key attributes, if it has any and the user may see them. */
  key: string;
  hex: string | null;
}

/** A table or global index. `table` is null if it belongs to another account or region. */
export interface TableName {
  label: string;
  table: string | null;
}

/** A partition in a list. */
export interface Partition {
  id: number;
  start: Boundary;
  end: Boundary;
  tables: TableName[];
  tableCount: number;
  active: boolean;
  leader: string | null;
  replicas: string[];
  lag: number | null;
  bytes: number | null;
  load: Load | null;
  unavailable: boolean;
  problems: string[];
}

/** The reply of `cluster/partitions`. */
export interface PartitionList extends Reading {
  showsKeys: boolean;
  total: number;
  matching: number;
  page: number;
  loadMax: number;
  nodes: string[];
  partitions: Partition[];
}

/** A replica as its node last reported it. `appliedIndex` is negative if there is no report. */
export interface Replica {
  nodeId: string;
  az: string;
  role: string;
  appliedIndex: number;
  lag: number;
  fault: string;
  vote: 'VOTER' | 'JOINING' | 'LEAVING' | 'NONE' | 'UNKNOWN';
}

/** The distribution of a partition's load over its keys. */
export type KeyPattern =
  'UNKNOWN' | 'SPREAD' | 'SINGLE_KEY' | 'SINGLE_COLLECTION' | 'INCREASING_SORT_KEY' | 'DECREASING_SORT_KEY';

/** The measurements of a partition's leader. */
export interface Measurements {
  items: number;
  diskBytes: number;
  applyBusy: number;
  pattern: KeyPattern;
  hotShare: number;
  splitKey: Boundary | null;
  leftShare: number;
}

/** The part of a table or global index that one partition holds. */
export interface PartitionTable {
  name: TableName;
  ranges: string[];
  rangeCount: number;
  share: number;
  bytes: number | null;
  load: Load | null;
}

/** The reply of `cluster/partition`. */
export interface PartitionDetail extends Reading {
  showsKeys: boolean;
  partition: Partition;
  start: Boundary;
  end: Boundary;
  previous: number | null;
  next: number | null;
  status: { term: number; indexLagMillis: number; replicas: Replica[] } | null;
  measurements: Measurements | null;
  tables: PartitionTable[];
  nodes: StorageNode[];
  jobs: Job[];
}

/** A job that the balancer would submit now. */
export interface PlannedJob {
  description: string;
  rule: string;
  reason: string;
}

/** A problem that the balancer cannot solve. */
export interface Finding {
  kind: string;
  subject: string;
  text: string;
}

/** The reply of `cluster/balancer`. */
export interface BalancerStatus extends Reading {
  state: 'ACTIVE' | 'PAUSED' | 'DISABLED' | 'AWAITING_UPGRADE';
  jobs: Job[];
  plan: PlannedJob[];
  findings: Finding[];
}
