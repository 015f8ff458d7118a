/** The request of `PutFault`. An empty table name or list of operations means all. */
export interface ApiFault {
  Kind: FaultKind;
  TableName: string;
  Operations: string[];
  Probability: number;
  Seed: number;
  DelayMillis: number;
  DurationMillis: number;
}

/** A fault that was set. */
export interface ActiveFault extends ApiFault {
  Id: string;
  ExpiresAtMillis: number;
  AccessKeyId?: string;
  /** The requests that a fault with a count will still affect. */
  Remaining?: number;
}

const WRITES = ['PutItem', 'UpdateItem', 'DeleteItem'];
const PAGES = ['Query', 'Scan', 'ExecuteStatement'];
const BATCHES = ['BatchGetItem', 'BatchWriteItem'];
const TRANSACTIONS = ['TransactGetItems', 'TransactWriteItems', 'ExecuteTransaction'];
const ALL = [
  'GetItem',
  ...WRITES,
  ...PAGES,
  ...BATCHES,
  'BatchExecuteStatement',
  ...TRANSACTIONS,
  'SearchVectors',
];

/** The effect of each kind of fault, and the operations that it applies to. */
export const FAULT_KINDS = {
  throttle: { effect: 'A throttling error, or unprocessed items in a batch.', operations: ALL },
  latency: { effect: 'The request waits before it runs.', operations: ALL },
  'error-before': { effect: 'Status 500, and the request has no effect.', operations: ALL },
  'error-after': { effect: 'Status 500 after the request took effect.', operations: ALL },
  'drop-before': { effect: 'The connection closes, and the request has no effect.', operations: ALL },
  'drop-after': { effect: 'The connection closes after the request took effect.', operations: ALL },
  unprocessed: { effect: 'Unprocessed items in a batch, but never all of them.', operations: BATCHES },
  'short-page': { effect: 'A page ends early.', operations: PAGES },
  'empty-page': { effect: 'A page has no items, but more may follow.', operations: PAGES },
  conflict: {
    effect: 'An item is locked by another transaction.',
    operations: [...WRITES, 'ExecuteStatement', 'BatchExecuteStatement', ...TRANSACTIONS],
  },
  'index-delay': { effect: 'Every write reaches the global indexes late.', operations: [] as string[] },
};

/** The name of a kind of fault. */
export type FaultKind = keyof typeof FAULT_KINDS;
