import type { JSX } from 'preact';
import { call } from '../api/client';
import { useQuery } from '../api/useQuery';
import { href, useSearchParam } from '../app/router';
import type { PageProps } from '../app/router';
import { TablePicker } from '../tables/TablePicker';
import { Alert, Button, Page, QueryView, Tabs } from '../ui';
import { formatDuration, formatNumber, formatTime } from '../ui/format';
import { CostView } from './CostView';
import { FindingList } from './FindingList';
import { findingCount } from './report';
import type { AdvisorResponse, Report } from './report';
import { scopeRequest } from './scope';
import { ScopeForm } from './ScopeForm';
import './advisor.css';

const POLL_MILLIS = 10_000;

/** `#/advisor` and `#/advisor/cost`, with the optional parameters `table`, `from`, `to` and `scale`. */
export function AdvisorPage({ params }: PageProps): JSX.Element {
  const [table, setTable] = useSearchParam('table');
  const [from] = useSearchParam('from');
  const [to] = useSearchParam('to');
  const [scale] = useSearchParam('scale');
  const scope = Object.fromEntries(
    Object.entries({ table, from, to, scale }).filter(([, value]) => value !== ''),
  );
  const query = useQuery(
    (signal) =>
      call<AdvisorResponse>(
        'advisor/report',
        { table: scope.table, ...scopeRequest({ from, to, scale }) },
        signal,
      ),
    [table, from, to, scale],
    { pollMillis: POLL_MILLIS },
  );
  const tab = params.tab === 'cost' ? 'cost' : 'findings';
  const latest = query.data?.report;
  const period = latest ? describeScope(latest) : '';
  const tabs = [
    {
      id: 'findings',
      label: latest ? `Findings (${formatNumber(findingCount(latest))})` : 'Findings',
      href: href('/advisor', scope),
    },
    { id: 'cost', label: 'Cost on DynamoDB', href: href('/advisor/cost', scope) },
  ];
  return (
    <Page
      title="Advisor"
      description={`Problems and costs, from the usage of ${table === '' ? 'all tables' : table}${period}.`}
      actions={
        <div class="row end">
          <TablePicker emptyLabel="All tables" value={table} onChange={setTable} />
          <Button icon="refresh" onClick={() => query.reload()}>
            Refresh
          </Button>
        </div>
      }
    >
      <ScopeForm key={`${from} ${to} ${scale}`} params={{ from, to, scale }} />
      <Tabs label="Advisor" tabs={tabs} selected={tab} />
      <QueryView query={query}>
        {({ report, priceError }) => (
          <>
            {report.caveats.length > 0 && <Alert>{report.caveats.join(' ')}</Alert>}
            {tab === 'findings' && <FindingList report={report} />}
            {tab === 'cost' && report.cost && <CostView cost={report.cost} />}
            {tab === 'cost' && priceError !== null && (
              <Alert tone="danger" title="The router's price file cannot be used">
                {priceError}
              </Alert>
            )}
          </>
        )}
      </QueryView>
    </Page>
  );
}

function describeScope({ fromMillis, toMillis, periodSeconds, scale }: Report): string {
  const period = ` from ${formatTime(fromMillis)} to ${formatTime(toMillis)} (${formatDuration(1000 * periodSeconds)})`;
  return scale === 1 ? period : `${period}, multiplied by ${scale}`;
}
