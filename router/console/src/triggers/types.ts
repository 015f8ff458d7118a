/** The delivery settings of a trigger. A limit of -1 means that there is none. */
export interface TriggerOptions {
  batchSize: number;
  batchWindowSeconds: number;
  fromStart: boolean;
  retries: number;
  maxRecordAgeSeconds: number;
  bisect: boolean;
  reportFailures: boolean;
  timeoutSeconds: number;
}

/** An element of the reply of `triggers/list`. It contains no secrets. */
export interface Trigger extends TriggerOptions {
  id: number;
  name: string;
  kind: 'HTTP' | 'COMMAND' | 'FILE';
  destination: string;
  sendsAuthorization: boolean;
  state: 'WAITING' | 'STARTING' | 'RUNNING' | 'STOPPED' | 'PAUSING' | 'PAUSED';
  /** Empty unless a router runs the trigger. */
  router: string;
  createdMillis: number;
  lagMillis: number;
  delivered: number;
  discarded: number;
  lastError: string;
  lastErrorMillis: number;
  note: string;
  /** Null if the user may not see them. */
  filters: string[] | null;
}
