import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { setSearchParams, useSearchParam } from '../app/router';
import { TablePicker } from '../tables/TablePicker';
import { Button, Card, Page, Segmented } from '../ui';
import { formatDuration } from '../ui/format';
import { ControlledHeatMap } from './HeatMap';
import { formatRange, parseRange } from './labels';
import { METRICS, type Metric } from './types';

const DEFAULT_PERIOD = '300';
const PERIODS = [60, 300, 900, 3600];
const METRIC_OPTIONS = Object.entries(METRICS).map(([value, { label }]) => ({ value, label }));

/** The heat map with its table, metric, period and selected cell in the URL. */
export function HeatPage(): JSX.Element {
  const [table] = useSearchParam('table');
  const [metricName, setMetric] = useSearchParam('metric', 'load');
  const [periodText, setPeriod] = useSearchParam('period', DEFAULT_PERIOD);
  const [cell, setCell] = useSearchParam('cell');
  const [paused, setPaused] = useState(false);
  const metric = Object.hasOwn(METRICS, metricName) ? (metricName as Metric) : 'load';
  const seconds = Math.max(
    10,
    Math.min(3600, Number(/^\d+$/.test(periodText) ? periodText : DEFAULT_PERIOD)),
  );
  const setTable = (name: string) =>
    setSearchParams({ table: name === '' ? undefined : name, cell: undefined });

  return (
    <Page
      title="Heat map"
      description="Load by key range over time. A bright line is a hot key, and the hottest ones are labelled."
    >
      <Card>
        <div class="row end">
          <TablePicker value={table} onChange={setTable} emptyLabel="Busiest tables" />
          <span class="spacer" />
          <Segmented label="Metric" value={metric} options={METRIC_OPTIONS} onChange={setMetric} />
          <Segmented
            label="Period"
            value={String(seconds)}
            options={periodOptions(seconds)}
            onChange={setPeriod}
          />
          <Button icon={paused ? 'play' : 'pause'} onClick={() => setPaused(!paused)}>
            {paused ? 'Resume' : 'Pause'}
          </Button>
        </div>
        <ControlledHeatMap
          seconds={seconds}
          metric={metric}
          table={table}
          paused={paused}
          selected={parseRange(cell)}
          onSelect={(range) => setCell(range && formatRange(range))}
        />
      </Card>
    </Page>
  );
}

/** The usual periods, and any other that the URL names. */
function periodOptions(selected: number) {
  return [...new Set([...PERIODS, selected])]
    .sort((a, b) => a - b)
    .map((seconds) => ({ value: String(seconds), label: formatDuration(1000 * seconds) }));
}
