import type { JSX } from 'preact';
import { call } from '../api/client';
import { useAction } from '../api/useAction';
import { useQuery } from '../api/useQuery';
import { Button, Card, DataTable, ErrorMessage, QueryView, type Column } from '../ui';
import { formatDateTime, formatMillis } from '../ui/format';
import { ApiFaultForm } from './ApiFaultForm';
import type { ActiveFault } from './apiFaults';

/** Sets, lists and clears API faults. */
export function ApiFaultsCard(): JSX.Element {
  const query = useQuery(
    (signal) => call<{ Faults: ActiveFault[] }>('aws/console/ListFaults', {}, signal),
    [],
    { pollMillis: 1000 },
  );
  const change = useAction(async (operation: 'PutFault' | 'ClearFaults', request: object) => {
    await call(`aws/console/${operation}`, request);
    query.reload();
  });
  const columns: Column<ActiveFault>[] = [
    { id: 'kind', header: 'Fault', mono: true, cell: (fault) => fault.Kind },
    { id: 'table', header: 'Table', cell: (fault) => fault.TableName || 'All' },
    { id: 'operations', header: 'Operations', cell: (fault) => fault.Operations.join(', ') || 'All' },
    { id: 'probability', header: 'Probability', numeric: true, cell: (fault) => fault.Probability },
    {
      id: 'delay',
      header: 'Delay',
      numeric: true,
      cell: (fault) => (fault.DelayMillis > 0 ? formatMillis(fault.DelayMillis) : ''),
    },
    { id: 'caller', header: 'Access key', cell: (fault) => fault.AccessKeyId ?? 'All' },
    { id: 'remaining', header: 'Requests left', numeric: true, cell: (fault) => fault.Remaining ?? '' },
    { id: 'expires', header: 'Expires', cell: (fault) => formatDateTime(fault.ExpiresAtMillis) },
    {
      id: 'clear',
      header: 'Clear',
      hideHeader: true,
      cell: (fault) => (
        <Button
          small
          aria-label={`Clear ${fault.Kind} on ${fault.TableName || 'all tables'}`}
          onClick={() => change.run('ClearFaults', { Id: fault.Id })}
        >
          Clear
        </Button>
      ),
    },
  ];
  return (
    <Card
      title="API faults"
      description="Errors and partial results that DynamoDB may return. They affect applications and loads, but not this console."
    >
      <div class="stack">
        <ApiFaultForm busy={change.pending} onSet={(fault) => change.run('PutFault', fault)} />
        {change.error && <ErrorMessage error={change.error} />}
        <QueryView query={query}>
          {({ Faults }) =>
            Faults.length === 0 ? (
              <p class="muted">No API fault is active.</p>
            ) : (
              <DataTable label="Active API faults" rows={Faults} rowKey={({ Id }) => Id} columns={columns} />
            )
          }
        </QueryView>
      </div>
    </Card>
  );
}
