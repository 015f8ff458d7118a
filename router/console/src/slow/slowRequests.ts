/** One attempt to reach a partition. */
export interface StorageCall {
  partitionId: number;
  node: string;
  outcome: string;
  offsetMicros: number;
  durationMicros: number;
}

/** An entry of a router's slow-request log. Texts that do not apply are empty. */
export interface SlowRequest {
  requestId: string;
  startMillis: number;
  durationMicros: number;
  router: string;
  operation: string;
  table: string;
  index: string;
  caller: string;
  sourceIp: string;
  throttleReason: string;
  error: string;
  traceId: string;
  /** In the order of the stages. They add up to the duration. */
  stageMicros: Record<string, number>;
  callCount: number;
  retryCount: number;
  /** Only the first few. */
  calls: StorageCall[];
}

/** The reply of `slow-requests/list`. */
export interface SlowRequestReport {
  thresholdMillis: number;
  /** How many routers answered. */
  routers: number;
  /** The slow requests that rate limits have kept out of the logs. */
  dropped: number;
  unanswered: { server: string; error: string }[];
  /** Newest first. */
  requests: SlowRequest[];
}

/** The time that a request spent in one stage. */
export interface Stage {
  label: string;
  meaning: string;
  millis: number;
  /** Of the whole request, from 0 to 1. */
  share: number;
}

const STAGES = new Map<string, readonly [label: string, meaning: string]>([
  ['receive', ['Receive', "Reading the request's body from the client"]],
  ['admission', ['Admission', "Waiting for the router's CPU or memory"]],
  ['router', ['Router', 'Parsing, authorization and calls to the control plane']],
  ['routing', ['Routing', 'Failed attempts to reach a partition, and pauses between them']],
  ['conflict', ['Conflict', 'Pauses between the attempts of a transaction']],
  ['network', ['Network', 'Between the router and the storage node']],
  ['queue', ['Queue', 'Waiting on the node for a log entry, or backpressure']],
  ['raft', ['Raft', 'Replication and fsync, and waiting for earlier entries']],
  ['apply', ['Apply', 'Applying the write on the leader']],
  ['node', ['Node', 'Reading, and other work on the node']],
  ['respond', ['Respond', 'Writing the response to the client']],
]);

/** The stages of a request. One from a later release keeps its name. */
export function stagesOf({ stageMicros, durationMicros }: SlowRequest): Stage[] {
  return Object.entries(stageMicros).map(([name, micros]) => {
    const [label, meaning] = STAGES.get(name) ?? [name, ''];
    return { label, meaning, millis: micros / 1000, share: micros / durationMicros };
  });
}

/** The stage that took the most time. */
export function longestStage(request: SlowRequest): Stage | undefined {
  return stagesOf(request).toSorted((a, b) => b.millis - a.millis)[0];
}
