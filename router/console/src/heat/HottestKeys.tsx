import type { JSX } from 'preact';
import { Button, DataTable, type Column } from '../ui';
import { formatNumber, formatPercent } from '../ui/format';
import { percent, rangeOf } from './cells';
import { color, intensity } from './colorScale';
import { peakCell, rowOf, type KeyLabel } from './keyLabels';
import { describeKey, sectionName } from './labels';
import { METRICS, type HeatGrid, type KeyRange, type PeakKey } from './types';

const LINE_PIXELS = 4;
const CONNECTOR_PIXELS = 16;

/** Draws the rows of the labelled keys thicker and over the dividers, which would hide them. */
export function KeyLines(props: { grid: HeatGrid; labels: KeyLabel[]; max: number }): JSX.Element {
  const { grid, labels, max } = props;
  const width = 1 / grid.columns.length;
  return (
    <g class="heat-key-lines">
      {labels
        .toSorted((a, b) => b.rank - a.rank)
        .flatMap(({ key, rank, lineY }) => {
          const row = rowOf(grid, key);
          return grid.columns.map(({ [row]: value = 0 }, column) =>
            value === 0 ? null : (
              <rect
                key={`${rank} ${column}`}
                x={percent(column * width)}
                y={lineY - LINE_PIXELS / 2}
                width={percent(width)}
                height={LINE_PIXELS}
                fill={`rgb(${color(intensity(value, max)).slice(0, 3).join(' ')})`}
              />
            ),
          );
        })}
    </g>
  );
}

/** The labels beside the plot. {@link KeyList} repeats them for screen readers. */
export function KeyLabels({ labels }: { labels: KeyLabel[] }): JSX.Element {
  return (
    <div class="heat-key-labels" aria-hidden="true">
      <svg width={CONNECTOR_PIXELS} height="100%">
        {labels.map(({ rank, lineY, labelY }) => (
          <path key={rank} d={`M0 ${lineY}H4L${CONNECTOR_PIXELS - 4} ${labelY}H${CONNECTOR_PIXELS}`} />
        ))}
      </svg>
      {labels.map(({ key, rank, labelY }) => (
        <div key={rank} class="heat-key-label" style={{ top: `${labelY}px` }} title={describeKey(key)}>
          <span class="heat-rank">{rank}</span>
          <span class="truncate mono">{describeKey(key)}</span>
        </div>
      ))}
    </div>
  );
}

/** The hottest partition keys of the period, with their peaks. */
export function KeyList(props: {
  grid: HeatGrid;
  onSelect: (range: KeyRange | undefined) => void;
}): JSX.Element | null {
  const { grid, onSelect } = props;
  const keys = grid.hottestKeys;
  if (keys.length === 0) return null;
  const rank = (key: PeakKey) => keys.indexOf(key) + 1;
  const nameOf = (key: PeakKey) =>
    sectionName(grid.sections.find(({ id }) => id === key.id) ?? { table: null, index: null });
  const columns: Column<PeakKey>[] = [
    { id: 'rank', header: 'Rank', cell: (key) => <span class="heat-rank">{rank(key)}</span> },
    {
      id: 'key',
      header: 'Partition key',
      cell: (key) => <span class="heat-key mono">{describeKey(key)}</span>,
    },
    { id: 'table', header: 'Table or index', cell: nameOf },
    {
      id: 'peak',
      header: 'Peak',
      numeric: true,
      cell: (key) =>
        `${formatNumber(key.peak)} ${METRICS[key.limitShare === null ? 'throttled' : 'load'].unit}`,
    },
    {
      id: 'share',
      header: 'Of a partition limit',
      numeric: true,
      cell: (key) => formatPercent(key.limitShare),
    },
    {
      id: 'select',
      header: 'Details',
      cell: (key) => (
        <Button small onClick={() => onSelect(rangeOf(grid, peakCell(grid, key)))}>
          Show peak
        </Button>
      ),
    },
  ];
  return (
    <section class="heat-hottest stack" aria-label="Hottest keys">
      <strong>Hottest keys in this period</strong>
      <DataTable label="Hottest keys" rows={keys} rowKey={(key) => String(rank(key))} columns={columns} />
      {keys.some((key) => key.attributes === null) && (
        <p class="muted small">
          Showing a key needs the permission <code>stator:ViewKeys</code> on its table.
        </p>
      )}
    </section>
  );
}
