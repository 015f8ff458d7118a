import { formatCompact, formatMillis, formatPercent } from '../ui/format';
import type { ChartDefinition } from './ChartGrid';
import type { SeriesName, TimeSeries } from './series';

interface TrafficChart extends ChartDefinition<SeriesName> {
  /** Shown only if a router used its cache during the period. */
  needsCache?: boolean;
}

/** The charts of the cluster and of a table, in order. */
const CHARTS: readonly TrafficChart[] = [
  {
    title: 'Requests per second',
    format: formatCompact,
    lines: [
      { name: 'reads', label: 'Reads' },
      { name: 'writes', label: 'Writes' },
      { name: 'requests', label: 'All operations', dashed: true },
    ],
  },
  {
    title: 'Latency',
    format: formatMillis,
    lines: [
      { name: 'readP50', label: 'Read p50' },
      { name: 'writeP50', label: 'Write p50' },
      { name: 'readP99', label: 'Read p99', dashed: true },
      { name: 'writeP99', label: 'Write p99', dashed: true },
    ],
  },
  {
    title: 'Read capacity units per second',
    format: formatCompact,
    lines: [
      { name: 'readUnits', label: 'Consumed' },
      { name: 'provisionedReadUnits', label: 'Provisioned', dashed: true, optional: true },
    ],
  },
  {
    title: 'Write capacity units per second',
    format: formatCompact,
    lines: [
      { name: 'writeUnits', label: 'Consumed' },
      { name: 'provisionedWriteUnits', label: 'Provisioned', dashed: true, optional: true },
    ],
  },
  {
    title: 'Throttle events per second',
    format: formatCompact,
    lines: [
      { name: 'throttledProvisioned', label: 'Provisioned' },
      { name: 'throttledOnDemandMaximum', label: 'On-demand maximum' },
      { name: 'throttledKeyRange', label: 'Key range' },
      { name: 'throttledOverload', label: 'Overload' },
      { name: 'throttledRouterBusy', label: 'Overload: router busy', dashed: true, optional: true },
      { name: 'throttledRouterMemory', label: 'Overload: router memory', dashed: true, optional: true },
      { name: 'throttledNodeBusy', label: 'Overload: node busy', dashed: true, optional: true },
      { name: 'throttledIndexLag', label: 'Overload: index lag', dashed: true, optional: true },
      { name: 'throttledDiskFull', label: 'Overload: disk full', dashed: true, optional: true },
    ],
  },
  {
    title: 'Failed requests per second',
    format: formatCompact,
    lines: [
      { name: 'userErrors', label: 'User errors' },
      { name: 'systemErrors', label: 'System errors' },
      { name: 'throttled', label: 'Throttled' },
    ],
  },
  {
    title: 'Cache hit rate',
    format: formatPercent,
    lines: [{ name: 'cacheHitRate', label: 'Hits' }],
    needsCache: true,
  },
  {
    title: 'Cache invalidation lag',
    format: formatMillis,
    lines: [{ name: 'cacheLag', label: 'Upper bound' }],
    needsCache: true,
  },
];

/** The charts to show for a period. */
export function trafficCharts({ series }: TimeSeries<SeriesName>): ChartDefinition<SeriesName>[] {
  const cached = series.cacheHitRate?.some((rate) => rate !== null) ?? false;
  return CHARTS.filter(({ needsCache }) => cached || !needsCache);
}

/** The charts of all tables together. Consumption includes on-demand tables, so no capacity limits it. */
export function clusterCharts(data: TimeSeries<SeriesName>): ChartDefinition<SeriesName>[] {
  return trafficCharts(data).map((chart) => ({
    ...chart,
    lines: chart.lines.filter(({ name }) => !name.startsWith('provisioned')),
  }));
}
