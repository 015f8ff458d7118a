/** The series of `history/series`. Those of `history/table` lack the provisioned units and the cache lag. */
export type SeriesName =
  // Requests per second. `requests` includes every operation, such as DescribeTable.
  | 'requests'
  | 'reads'
  | 'writes'
  // Failed requests per second. A failed condition is not an error.
  | 'userErrors'
  | 'systemErrors'
  | 'throttled'
  // Throttle events per second, by reason. A batch can have several without failing.
  | 'throttledProvisioned'
  | 'throttledOnDemandMaximum'
  | 'throttledKeyRange'
  // The sum of the five that follow.
  | 'throttledOverload'
  | 'throttledRouterBusy'
  | 'throttledRouterMemory'
  | 'throttledNodeBusy'
  | 'throttledIndexLag'
  | 'throttledDiskFull'
  // Capacity units per second, including those of indexes.
  | 'readUnits'
  | 'writeUnits'
  | 'provisionedReadUnits'
  | 'provisionedWriteUnits'
  // The share of cache lookups that were hits, from 0 to 1; null in a step that had none.
  | 'cacheHitRate'
  // The largest lag of cache invalidations in milliseconds; 0 if no router caches anything.
  | 'cacheLag'
  // Latency of successful requests in milliseconds; null in a step that had none.
  | 'readP50'
  | 'readP99'
  | 'writeP50'
  | 'writeP99';

/** The body of `history/series`. */
export interface SeriesRequest {
  /** The length of the period, from 10 to 3600. */
  seconds: number;
}

/** Named series. They have at most 180 steps, and gain one every `stepSeconds`. */
export interface TimeSeries<Name extends string> {
  stepSeconds: number;
  /** The end of each step in seconds since 1970, ascending and without gaps. */
  times: number[];
  /** One value for each time; null if nothing was reported in that step. */
  series: Partial<Record<Name, (number | null)[]>>;
}

/** The reply of `history/series`. */
export type ClusterSeries = TimeSeries<SeriesName>;
