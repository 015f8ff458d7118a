import type { ChartDefinition } from '../../history/ChartGrid';
import type { TimeSeries } from '../../history/series';
import { formatBytes, formatCompact, formatMillis, formatPercent } from '../../ui/format';
import type { NodeProcess } from '../types';

type SeriesName =
  | 'cpu'
  | 'machineCpu'
  | 'fsyncMillis'
  | 'commitMillis'
  | 'heapBytes'
  | 'residentBytes'
  | 'diskUsedBytes'
  | 'replicaBytes'
  | 'replicas'
  | 'leaders'
  | 'readUnits'
  | 'writeUnits';

/** The reply of `history/node`. */
export interface NodeSeries {
  /** The mean of each step; null while the node did not report. */
  charts: TimeSeries<SeriesName>;
  /** As the node last reported it, even if it is down. */
  process: NodeProcess | null;
}

/** The charts of a node's page, in order. */
export const NODE_CHARTS: readonly ChartDefinition<SeriesName>[] = [
  {
    title: 'CPU',
    format: formatPercent,
    lines: [
      { name: 'cpu', label: 'Node' },
      { name: 'machineCpu', label: 'All processes', dashed: true },
    ],
  },
  {
    title: 'Memory',
    format: formatBytes,
    lines: [
      { name: 'residentBytes', label: 'Resident' },
      { name: 'heapBytes', label: 'Heap' },
    ],
  },
  {
    title: 'Capacity units per second, as leader',
    format: formatCompact,
    lines: [
      { name: 'readUnits', label: 'Read' },
      { name: 'writeUnits', label: 'Write' },
    ],
  },
  {
    title: 'Raft log latency',
    format: formatMillis,
    lines: [
      { name: 'fsyncMillis', label: 'Fsync' },
      { name: 'commitMillis', label: 'Commit, as leader' },
    ],
  },
  {
    title: 'Replicas',
    format: formatCompact,
    lines: [
      { name: 'replicas', label: 'All' },
      { name: 'leaders', label: 'Leaders' },
    ],
  },
  {
    title: 'Disk',
    format: formatBytes,
    lines: [{ name: 'diskUsedBytes', label: 'Used on the file system' }],
  },
  { title: 'Size of the replicas', format: formatBytes, lines: [{ name: 'replicaBytes', label: 'All' }] },
];
