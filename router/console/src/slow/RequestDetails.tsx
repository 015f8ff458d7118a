import type { JSX } from 'preact';
import { Meter, NodeLink, PartitionLink } from '../cluster/cells';
import { sentenceCase } from '../cluster/text';
import { tableHref } from '../tables/links';
import { Badge, Card, DataTable, KeyValues } from '../ui';
import type { Column } from '../ui';
import { formatDateTime, formatMillis, formatPercent, plural } from '../ui/format';
import { stagesOf } from './slowRequests';
import type { SlowRequest, Stage, StorageCall } from './slowRequests';

const STAGE_COLUMNS: Column<Stage>[] = [
  { id: 'stage', header: 'Stage', cell: ({ label }) => label },
  { id: 'time', header: 'Time', cell: ({ millis }) => formatMillis(millis), numeric: true },
  {
    id: 'share',
    header: 'Share',
    cell: ({ share }) => <Meter text={formatPercent(share)} fraction={share} />,
    numeric: true,
  },
  { id: 'meaning', header: 'Meaning', cell: ({ meaning }) => <span class="muted nowrap">{meaning}</span> },
];

const CALL_COLUMNS: Column<StorageCall & { position: number }>[] = [
  { id: 'partition', header: 'Partition', cell: ({ partitionId }) => <PartitionLink id={partitionId} /> },
  { id: 'node', header: 'Node', cell: ({ node }) => (node ? <NodeLink id={node} /> : '–') },
  { id: 'outcome', header: 'Outcome', cell: ({ outcome }) => sentenceCase(outcome) },
  {
    id: 'offset',
    header: 'Started after',
    cell: (call) => formatMillis(call.offsetMicros / 1000),
    numeric: true,
  },
  { id: 'time', header: 'Time', cell: (call) => formatMillis(call.durationMicros / 1000), numeric: true },
];

/** The error of a request, or that it succeeded. */
export function Outcome({ request: { error } }: { request: SlowRequest }): JSX.Element {
  return error ? <Badge tone="danger">{error}</Badge> : <>Succeeded</>;
}

/** Shows where the time of one request went. */
export function RequestDetails({ request }: { request: SlowRequest }): JSX.Element {
  const { table, index, caller, sourceIp, traceId, calls, callCount, retryCount } = request;
  const listed = calls.length < callCount ? ` ${calls.length} are listed.` : '';
  return (
    <>
      <Card title={`${request.operation} in ${formatMillis(request.durationMicros / 1000)}`}>
        <KeyValues
          items={[
            ['Started', formatDateTime(request.startMillis)],
            ['Table', table ? <a href={tableHref(table, 'monitoring')}>{table}</a> : null],
            ['Outcome', <Outcome request={request} />],
            request.throttleReason !== '' && ['Throttled by', request.throttleReason],
            ['Router', <span class="mono">{request.router}</span>],
            index !== '' && ['Index', index],
            caller !== '' && ['Caller', caller],
            sourceIp !== '' && ['Source IP', sourceIp],
            traceId !== '' && ['Trace ID', <span class="mono">{traceId}</span>],
          ]}
        />
      </Card>
      <Card title="Where the time went" flush>
        <DataTable
          label="Stages"
          rows={stagesOf(request)}
          rowKey={({ label }) => label}
          columns={STAGE_COLUMNS}
        />
      </Card>
      {calls.length > 0 && (
        <Card
          title="Calls to storage nodes"
          description={`${plural(callCount, 'call')}, ${plural(retryCount, 'retry', 'retries')}.${listed}`}
          flush
        >
          <DataTable
            label="Calls"
            rows={calls.map((call, position) => ({ ...call, position }))}
            rowKey={({ position }) => String(position)}
            columns={CALL_COLUMNS}
          />
        </Card>
      )}
    </>
  );
}
