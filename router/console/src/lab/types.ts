/** The state of one of the cluster's processes. */
export type ProcessState = 'running' | 'starting' | 'paused' | 'restarting' | 'killed' | 'exited';

/** The lab's actions on a process or a zone. */
export type ProcessAction = 'kill' | 'pause' | 'resume' | 'restart' | 'start';

/** A process that `stator cluster start` started. Requests use its `id`; `name` is its node ID. */
export interface LabProcess {
  id: string;
  name: string;
  role: 'control-plane' | 'storage-node' | 'router';
  zone: string | null;
  state: ProcessState;
  /** A router's console. */
  url: string | null;
  replicas: number;
  /** The partitions that a node leads, or 1 for the control plane's leader. */
  leaders: number;
  /** The partitions of the load's table that a node leads. */
  loadLeaders: number;
}

/** The processes, and the partitions grouped by the names of their nodes. */
export interface Topology {
  processes: LabProcess[];
  replicaSets: { nodes: string[]; partitions: number }[];
  loadPartitions: number;
}

/** The parameters of a load. `rate` is in requests per second. */
export interface LoadSpec {
  distribution: 'uniform' | 'zipfian' | 'hot-key';
  rate: number;
  readPercent: number;
  seconds: number;
  partitionLimits: boolean;
}

/** Rates per second and latencies in the second that ends at `timeMillis`. */
export interface Sample {
  timeMillis: number;
  writes: number;
  reads: number;
  throttled: number;
  errors: number;
  retries: number;
  p50Millis: number | null;
  p99Millis: number | null;
}

/** The current or the last load. */
export interface Load {
  spec: LoadSpec;
  phase: 'preparing' | 'running' | 'stopping' | 'verifying' | 'finished';
  table: string | null;
  remainingSeconds: number;
  counts: Record<'acknowledged' | 'rejected' | 'unknown' | 'verified' | 'lost' | 'duplicated', number>;
  longestGapMillis: number;
  /** 0 while writes succeed. */
  currentGapMillis: number;
  lastError: string;
  problem: string;
  samples: Sample[];
}

/** An entry of the timeline. One with a `label` is also marked on the charts. */
export interface LabEvent {
  id: number;
  timeMillis: number;
  kind: 'fault' | 'recovery' | 'leader' | 'writes' | 'job' | 'load' | 'problem';
  label: string;
  text: string;
}

/** The faults of disks and links. */
export type IoFaultKind = 'slow-disk' | 'stall-disk' | 'slow-link' | 'cut-link';

/** An active fault of disks or links. `targets` are process IDs. */
export interface IoFault {
  id: number;
  kind: IoFaultKind;
  targets: string[];
  text: string;
}

/** The response of `lab/status`. */
export interface LabStatus {
  /** The ID of the router that serves this console. */
  router: string;
  zones: string[];
  topology: Topology;
  /** False on a secure cluster. */
  allowsIoFaults: boolean;
  ioFaults: IoFault[];
  addableNodes: number;
  balancer: boolean;
  load: Load | null;
  events: LabEvent[];
}

/** One process or one zone. */
export type Target = { process: string } | { zone: string };
