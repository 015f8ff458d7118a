import type { JSX } from 'preact';
import { useMemo, useState } from 'preact/hooks';
import { call } from '../api/client';
import { useQuery } from '../api/useQuery';
import { Empty, QueryView } from '../ui';
import { formatDuration, formatTime, plural } from '../ui/format';
import { scaleMax } from './colorScale';
import './heat.css';
import { HeatLegend } from './HeatLegend';
import { HeatPlot } from './HeatPlot';
import { KeyList } from './HottestKeys';
import { describeChange } from './labels';
import { RangeDetails } from './RangeDetails';
import { METRICS, type Change, type HeatGrid, type KeyRange, type Metric } from './types';

interface Props {
  /** The length of the period, from 10 to 3600. */
  seconds: number;
  metric: Metric;
  /** Shows only this table and its global indexes. By default, the busiest tables are shown. */
  table?: string;
  /** The plot's height in pixels. */
  height?: number;
  /** Stops the updates. */
  paused?: boolean;
}

interface SelectionProps {
  selected: KeyRange | undefined;
  onSelect: (range: KeyRange | undefined) => void;
}

const ROW_PIXELS = 2;
const POLL_MILLIS_MAX = 10_000;

/** The heat map of key range over time, with its legend and the details of the selected cell. It updates itself. */
export function HeatMap(props: Props): JSX.Element {
  const [selected, setSelected] = useState<KeyRange>();
  return <ControlledHeatMap {...props} selected={selected} onSelect={setSelected} />;
}

/** A {@link HeatMap} whose selection the caller keeps. */
export function ControlledHeatMap({
  seconds,
  metric,
  table,
  height = 480,
  paused,
  selected,
  onSelect,
}: Props & SelectionProps): JSX.Element {
  const rows = Math.max(32, Math.min(512, Math.round(height / ROW_PIXELS)));
  const query = useQuery(
    (signal) => call<HeatGrid>('history/heat', { seconds, metric, table, rows }, signal),
    [seconds, metric, table, rows],
    { pollMillis: (grid) => (paused ? undefined : Math.min(POLL_MILLIS_MAX, grid?.stepMillis ?? 2000)) },
  );
  const max = useMemo(() => scaleMax(query.data?.columns ?? []), [query.data]);
  const { unit } = METRICS[metric];

  return (
    <div class="stack">
      <QueryView query={query}>
        {(grid) =>
          grid.sections.length === 0 ? (
            <Empty title={`No load in the last ${formatDuration(1000 * seconds)}`}>
              Tables appear here a few seconds after their items are read or written. To generate load, run{' '}
              <code>stator bench</code>.
            </Empty>
          ) : (
            <>
              <HeatPlot
                grid={grid}
                max={max}
                unit={unit}
                height={height}
                selected={selected}
                onSelect={onSelect}
              />
              <HeatLegend max={max} unit={unit} />
            </>
          )
        }
      </QueryView>
      {selected && <RangeDetails range={selected} onClose={() => onSelect(undefined)} />}
      {query.data && <KeyList grid={query.data} onSelect={onSelect} />}
      <ChangeList changes={query.data?.changes ?? []} />
    </div>
  );
}

function ChangeList({ changes }: { changes: Change[] }): JSX.Element | null {
  if (changes.length === 0) return null;
  const splits = changes.filter((change) => change.split).length;
  return (
    <details class="small">
      <summary>
        {plural(splits, 'split')} and {plural(changes.length - splits, 'merge')} in this period
      </summary>
      <ul class="heat-changes">
        {changes.toReversed().map((change) => (
          <li key={describeChange(change)}>
            <span class="muted">{formatTime(change.millis)}</span> {describeChange(change)}
          </li>
        ))}
      </ul>
    </details>
  );
}
