import type { JSX } from 'preact';
import { useMemo } from 'preact/hooks';
import { type Column, DataTable } from '../ui';
import type { AttributeValue, Item } from './attributeValue';
import { type Difference, differences } from './compare';
import { ValuePreview } from './ValuePreview';

interface ChangeTableProps {
  before: Item;
  after: Item;
  /** The headers of the two value columns. */
  headers: [string, string];
}

/** The parts in which two versions of an item differ. */
export function ChangeTable({ before, after, headers }: ChangeTableProps): JSX.Element {
  const rows = useMemo(() => differences(before, after), [before, after]);
  return <DifferenceTable label="Changed attributes" rows={rows} headers={headers} />;
}

/** A list of differences. */
export function DifferenceTable({
  label,
  rows,
  headers,
}: {
  label: string;
  rows: Difference[];
  headers: [string, string];
}): JSX.Element {
  const show = (value: AttributeValue | undefined) =>
    value ? <ValuePreview value={value} /> : <em class="muted">absent</em>;
  const columns: Column<Difference>[] = [
    { id: 'name', header: 'Attribute', cell: (change) => show({ S: change.path }) },
    { id: 'before', header: headers[0], cell: (change) => show(change.before) },
    { id: 'after', header: headers[1], cell: (change) => show(change.after) },
  ];
  return (
    <DataTable label={label} rows={rows} rowKey={(change) => change.path} columns={columns} pageSize={10} />
  );
}
