import type { ComponentChildren, JSX } from 'preact';
import { useEffect, useState } from 'preact/hooks';
import { call, isApiError } from '../../api/client';
import { useQuery } from '../../api/useQuery';
import { href } from '../../app/router';
import { useMayUse } from '../../app/session';
import {
  Badge,
  Card,
  DataTable,
  Empty,
  ErrorMessage,
  IconButton,
  LinkButton,
  Page,
  QueryView,
} from '../../ui';
import type { Column } from '../../ui';
import { formatBytes, formatNumber, plural } from '../../ui/format';
import { listTables } from '../api';
import { BILLING_MODE_NAMES, billingMode, isChanging, keyText } from '../describe';
import { tableHref } from '../links';
import { SampleDataButton } from '../sample/SampleDataButton';
import { StatusBadge } from '../StatusBadge';
import type { TableDescription } from '../types';
import { describePage } from './describePage';
import type { Described } from './describePage';
import { OpenTableCard } from './OpenTableCard';
import '../tables.css';

const PAGE_SIZE = 25;
const POLL_MILLIS = 30_000;
const CHANGING_POLL_MILLIS = 2000;

/** Lists all tables by name, and describes only those on the visible page. */
export function TableListPage(): JSX.Element {
  const mayList = useMayUse('dynamodb:ListTables');
  const mayCreate = useMayUse('dynamodb:CreateTable');
  const list = useQuery((signal) => loadNames(mayList, signal), [mayList], { pollMillis: POLL_MILLIS });
  const [visible, setVisible] = useState<string[]>([]);
  const page = useQuery((signal) => describePage(visible, signal), [visible], {
    keepPrevious: true,
    pollMillis: (data) =>
      [...(data?.values() ?? [])].some(isUnsettled) ? CHANGING_POLL_MILLIS : POLL_MILLIS,
  });
  const { data: described } = page;
  const { reload: reloadNames } = list;
  useEffect(() => {
    if ([...(described?.values() ?? [])].includes('deleted')) reloadNames();
  }, [described, reloadNames]);
  const reload = () => {
    list.reload();
    page.reload();
  };

  return (
    <Page
      title="Tables"
      description={list.data?.complete && plural(list.data.names.length, 'table')}
      actions={
        <>
          <IconButton icon="refresh" label="Refresh" onClick={reload} />
          {mayCreate && (
            <LinkButton variant="primary" icon="plus" href={href('/create-table')}>
              Create table
            </LinkButton>
          )}
        </>
      }
    >
      {list.data?.complete === false && <OpenTableCard />}
      <QueryView query={list}>
        {({ names, complete }) =>
          (complete || names.length > 0) && (
            <Card flush title={complete ? undefined : 'Tables that your policies name'}>
              <DataTable
                label="Tables"
                urlKey=""
                rows={names}
                rowKey={(name) => name}
                filterText={(name) => name}
                columns={columns(described)}
                pageSize={PAGE_SIZE}
                onVisibleRows={setVisible}
                empty={
                  <Empty title="No tables yet" actions={mayCreate && <SampleDataButton onLoaded={reload} />}>
                    {mayCreate && 'Create a table, or load three small sample tables to explore.'}
                  </Empty>
                }
              />
            </Card>
          )
        }
      </QueryView>
      <ErrorMessage
        error={visible.map((name) => described?.get(name)).find((each) => each instanceof Error)}
      />
    </Page>
  );
}

/** Without permission to list tables, it returns those that the user's policies name. */
async function loadNames(
  mayList: boolean,
  signal: AbortSignal,
): Promise<{ names: string[]; complete: boolean }> {
  try {
    if (mayList) return { names: (await listTables({}, signal)).names, complete: true };
  } catch (error) {
    if (!isApiError(error, 'AccessDeniedException')) throw error;
  }
  return { ...(await call<{ names: string[] }>('tables/named', {}, signal)), complete: false };
}

function columns(described: ReadonlyMap<string, Described> | undefined): Column<string>[] {
  const detail = (header: string, cell: (table: TableDescription) => ComponentChildren, numeric = false) => ({
    id: header,
    header,
    numeric,
    cell: (name: string) => {
      const table = described?.get(name);
      return isDescription(table) && cell(table);
    },
  });
  const text = (value: string) => <span class="tables-text">{value || '–'}</span>;
  return [
    {
      id: 'name',
      header: 'Name',
      sortBy: (name) => name,
      cell: (name) => (
        <a class="tables-text" href={tableHref(name)}>
          {name}
        </a>
      ),
    },
    { id: 'status', header: 'Status', cell: (name) => <Status described={described?.get(name)} /> },
    detail('Partition key', (table) => text(keyText(table, 'HASH'))),
    detail('Sort key', (table) => text(keyText(table, 'RANGE'))),
    detail('Capacity mode', (table) => BILLING_MODE_NAMES[billingMode(table)]),
    detail('Indexes', indexCount, true),
    detail('Items', (table) => formatNumber(table.ItemCount), true),
    detail('Size', (table) => formatBytes(table.TableSizeBytes), true),
  ];
}

function Status({ described }: { described: Described | undefined }): JSX.Element {
  if (described === undefined) return <span class="muted">Loading…</span>;
  if (described === 'deleted') return <Badge>Deleted</Badge>;
  if (described instanceof Error) return <Badge title={described.message}>Unknown</Badge>;
  return <StatusBadge status={described.TableStatus} />;
}

function indexCount(table: TableDescription): number {
  return (
    (table.GlobalSecondaryIndexes?.length ?? 0) +
    (table.LocalSecondaryIndexes?.length ?? 0) +
    (table.VectorIndexes?.length ?? 0)
  );
}

function isDescription(described: Described | undefined): described is TableDescription {
  return typeof described === 'object' && !(described instanceof Error);
}

function isUnsettled(described: Described): boolean {
  return isDescription(described) && isChanging(described);
}
