import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { changedNames } from '../items/compare';
import { previewKey, truncate } from '../items/preview';
import { Badge, Button, type Column, DataTable } from '../ui';
import { formatBytes, formatDateTime } from '../ui/format';
import type { TailEntry } from './recordBuffer';
import { RecordDialog } from './RecordDialog';
import type { StreamRecord } from './types';

const TONES = { INSERT: 'success', MODIFY: 'info', REMOVE: 'danger' } as const;

/** The table renders on every poll, and comparing large images is slow. */
const descriptions = new WeakMap<StreamRecord, string>();

function describeChanges(record: StreamRecord): string {
  const { OldImage, NewImage } = record.dynamodb;
  if (!OldImage || !NewImage) return '';
  const text = descriptions.get(record) ?? truncate(changedNames(OldImage, NewImage).join(', '));
  descriptions.set(record, text);
  return text;
}

const keyText = (entry: TailEntry) => previewKey(entry.record.dynamodb.Keys);

const COLUMNS: Column<TailEntry>[] = [
  {
    id: 'time',
    header: 'Time',
    cell: ({ record }) => (
      <span class="nowrap">{formatDateTime(record.dynamodb.ApproximateCreationDateTime * 1000)}</span>
    ),
  },
  {
    id: 'event',
    header: 'Event',
    cell: ({ record }) => (
      <Badge tone={TONES[record.eventName]}>
        {record.eventName}
        {record.userIdentity && ' by TTL'}
      </Badge>
    ),
  },
  {
    id: 'key',
    header: 'Key',
    mono: true,
    cell: (entry) => <span class="items-value">{keyText(entry)}</span>,
  },
  {
    id: 'changes',
    header: 'Changed attributes',
    cell: ({ record }) => <span class="items-value">{describeChanges(record)}</span>,
  },
  { id: 'size', header: 'Size', numeric: true, cell: ({ record }) => formatBytes(record.dynamodb.SizeBytes) },
];

/** The buffered records, newest first. */
export function RecordTable({ entries }: { entries: readonly TailEntry[] }): JSX.Element {
  const [opened, setOpened] = useState<TailEntry>();
  const view: Column<TailEntry> = {
    id: 'view',
    header: 'Images',
    hideHeader: true,
    cell: (entry) => (
      <Button small aria-label={`View record ${entry.number}`} onClick={() => setOpened(entry)}>
        View
      </Button>
    ),
  };
  return (
    <>
      <DataTable
        label="Records"
        rows={entries}
        rowKey={(entry) => String(entry.number)}
        columns={[...COLUMNS, view]}
        filterText={(entry) => `${entry.record.eventName} ${keyText(entry)}`}
        filterPlaceholder="Filter by key or event"
      />
      {opened && <RecordDialog entry={opened} onClose={() => setOpened(undefined)} />}
    </>
  );
}
