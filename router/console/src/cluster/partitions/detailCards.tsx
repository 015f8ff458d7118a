import type { JSX } from 'preact';
import { href } from '../../app/router';
import { Alert, Badge, Card, CopyButton, DataTable, KeyValues } from '../../ui';
import type { Column } from '../../ui';
import { formatBytes, formatDuration, formatNumber, formatPercent } from '../../ui/format';
import { loadColumns, PartitionLink } from '../cells';
import { sentenceCase, splitWarning } from '../text';
import type { Boundary, PartitionDetail, PartitionTable, Replica } from '../types';
import { BoundaryText, TableLink } from './partitionCells';

interface DetailProps {
  detail: PartitionDetail;
}

/** The partition's boundaries, its neighbours and its suggested split key. */
export function RangeCard({ detail }: DetailProps): JSX.Element {
  const { measurements, previous, next } = detail;
  const warning = measurements && splitWarning(measurements.pattern);
  const neighbour = (id: number | null) =>
    id === null ? 'None' : <PartitionLink id={id} label={`Partition ${id}`} />;
  return (
    <Card
      title="Key range"
      description={detail.showsKeys ? undefined : 'Key values need the permission stator:ViewKeys.'}
    >
      <div class="stack">
        <KeyValues
          items={[
            ['From', <Key boundary={detail.start} name="start" />],
            ['To (exclusive)', <Key boundary={detail.end} name="end" />],
            ['Previous', neighbour(previous)],
            ['Next', neighbour(next)],
            [
              'Suggested split key',
              measurements?.splitKey ? (
                <Key boundary={measurements.splitKey} name="split" />
              ) : (
                measurements && 'None at this load'
              ),
            ],
          ]}
        />
        {warning && (
          <Alert tone="warning" actions={<a href={href('/heat')}>View hot keys</a>}>
            {warning}
          </Alert>
        )}
      </div>
    </Card>
  );
}

function Key({ boundary, name }: { boundary: Boundary; name: string }): JSX.Element {
  return (
    <span class="cluster-text">
      <BoundaryText boundary={boundary} />{' '}
      {boundary.hex !== null && (
        <CopyButton iconOnly text={boundary.hex} label={`Copy the ${name} key in hex`} />
      )}
    </span>
  );
}

const ifReported = (replica: Replica, value: number) => formatNumber(replica.appliedIndex < 0 ? null : value);

const REPLICA_COLUMNS: Column<Replica>[] = [
  { id: 'node', header: 'Node', cell: (replica) => replica.nodeId },
  { id: 'az', header: 'Zone', cell: (replica) => replica.az },
  { id: 'role', header: 'Role', cell: role },
  { id: 'vote', header: 'Vote', cell: (replica) => sentenceCase(replica.vote) },
  {
    id: 'applied',
    header: 'Applied index',
    cell: (each) => ifReported(each, each.appliedIndex),
    numeric: true,
  },
  { id: 'lag', header: 'Lag (entries)', cell: (each) => ifReported(each, each.lag), numeric: true },
];

function role({ role: name, fault }: Replica): JSX.Element {
  const failed = name === 'STOPPED' || name === 'unreachable';
  return (
    <>
      <Badge tone={failed ? 'danger' : name === 'LEADER' ? 'success' : 'neutral'}>{sentenceCase(name)}</Badge>
      {fault && <div class="cluster-text small">{fault}</div>}
    </>
  );
}

/** The partition's replicas. Without the control plane, only their nodes are known. */
export function ReplicaCard({ detail }: DetailProps): JSX.Element {
  const { status } = detail;
  const replicas =
    status?.replicas ??
    detail.partition.replicas.map((nodeId): Replica => {
      const az = detail.nodes.find((node) => node.id === nodeId)?.az ?? '';
      return { nodeId, az, role: 'UNKNOWN', appliedIndex: -1, lag: 0, fault: '', vote: 'UNKNOWN' };
    });
  const indexLag = status?.indexLagMillis
    ? ` Global indexes lag by ${formatDuration(status.indexLagMillis)}.`
    : '';
  return (
    <Card title="Replicas" description={status ? `Raft term ${status.term}.${indexLag}` : undefined} flush>
      <DataTable
        label="Replicas"
        rows={replicas}
        rowKey={(replica) => replica.nodeId}
        columns={REPLICA_COLUMNS}
      />
    </Card>
  );
}

const TABLE_COLUMNS: Column<PartitionTable>[] = [
  {
    id: 'name',
    header: 'Table or index',
    cell: ({ name }) => <TableLink name={name} />,
    sortBy: ({ name }) => name.label,
  },
  {
    id: 'ranges',
    header: 'Hash range',
    cell: ({ ranges, rangeCount }) =>
      ranges.join(', ') + (rangeCount > ranges.length ? ` and ${rangeCount - ranges.length} more` : ''),
  },
  {
    id: 'share',
    header: 'Share',
    cell: ({ share }) => formatPercent(share),
    sortBy: ({ share }) => share,
    numeric: true,
  },
  {
    id: 'size',
    header: 'Size',
    cell: ({ bytes }) => formatBytes(bytes),
    sortBy: ({ bytes }) => bytes,
    numeric: true,
  },
  ...loadColumns<PartitionTable>((table) => table.load),
];

/** The tables and global indexes that have rows in the partition's range. */
export function TableCard({ detail }: DetailProps): JSX.Element {
  const { tables, partition } = detail;
  const more = partition.tableCount > tables.length;
  return (
    <Card
      title="Tables"
      description={
        more
          ? `The first ${tables.length} of ${formatNumber(partition.tableCount)}, busiest first.`
          : undefined
      }
      flush
    >
      <DataTable
        label="Tables"
        rows={tables}
        rowKey={(table) => table.name.label}
        columns={TABLE_COLUMNS}
        pageSize={10}
        empty="No table has rows in this range"
      />
    </Card>
  );
}
