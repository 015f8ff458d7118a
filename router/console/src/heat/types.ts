/** A position is the first 24 bits of a partition key's token. Positions are in key order. */
export const POSITIONS = 2 ** 24;

/** The metrics of the heat map, with their labels and units. */
export const METRICS = {
  load: { label: 'Load', unit: 'load units/s' },
  reads: { label: 'Reads', unit: 'read units/s' },
  writes: { label: 'Writes', unit: 'write units/s' },
  throttled: { label: 'Throttled', unit: 'throttled requests/s' },
} as const;

/** The measure that the colours show. Load is read units plus three times write units. */
export type Metric = keyof typeof METRICS;

/** A line between two partitions. A time of 0 means that it extends to that edge of the map. */
export interface Boundary {
  position: number;
  sinceMillis: number;
  untilMillis: number;
}

/** Consecutive rows that divide the positions of a table or global index equally. */
export interface Section {
  id: number;
  /** Null for the sum of all other tables. */
  table: string | null;
  index: string | null;
  rows: number;
  partitions: number;
  /** Empty if there are too many to draw. */
  boundaries: Boundary[];
}

/** A split, which created the right partition, or a merge, which removed it. */
export interface Change {
  millis: number;
  split: boolean;
  leftId: string;
  rightId: string;
  /** Null if the boundary is not inside one of the sections. */
  place: { id: number; position: number } | null;
}

/** The reply of `history/heat`. */
export interface HeatGrid {
  startMillis: number;
  stepMillis: number;
  sections: Section[];
  /** For each step, the rate in each row of all sections; empty if nothing was measured. */
  columns: number[][];
  /** Oldest first. */
  changes: Change[];
  /** Hottest first. */
  hottestKeys: PeakKey[];
}

/** One attribute of a key. */
export interface KeyAttribute {
  name: string;
  type: 'S' | 'N' | 'B';
  value: string;
}

/** A partition key with its highest rate in the period: in load units, or in throttled requests. */
export interface PeakKey {
  /** The section, and the row within it. */
  id: number;
  row: number;
  /** Null if the user may not view keys. */
  attributes: KeyAttribute[] | null;
  peak: number;
  /** The share of a DynamoDB partition's limit at the cluster's scale; null for throttled requests. */
  limitShare: number | null;
}

/** A range of positions during a period; the body of `history/range`. */
export interface KeyRange {
  id: number;
  from: number;
  to: number;
  startMillis: number;
  endMillis: number;
}

/** A hot key. Its rate is in load units or, if throttled, in requests. */
export interface HotKey {
  attributes: KeyAttribute[];
  partitionKeyOnly: boolean;
  throttled: boolean;
  perSecond: number;
}

/** The reply of `history/range`. */
export interface RangeLoad {
  table: string;
  index: string | null;
  measured: boolean;
  readUnits: number;
  writeUnits: number;
  throttled: number;
  partitionCount: number;
  /** The first partitions that held the range at that time, and whether they have been merged since. */
  partitions: { id: string; merged: boolean }[];
  /** Null if the user may not view keys. */
  hotKeys: HotKey[] | null;
}
