import { formatTime } from '../format';

/** One line of a chart. It has a value for each time; null leaves a gap. */
export interface ChartSeries {
  label: string;
  values: readonly (number | null)[];
  dashed?: boolean;
}

/** An event, drawn as a vertical line. `time` is in epoch milliseconds. */
export interface ChartMarker {
  time: number;
  label: string;
}

/** The data of a chart. */
export interface ChartData {
  title: string;
  /** Epoch milliseconds, in ascending order. */
  times: readonly number[];
  series: readonly ChartSeries[];
  /** Formats the values on the axis and in the legend. */
  format: (value: number) => string;
  markers: readonly ChartMarker[];
}

/** The theme variable with the colour of the series at this position. */
export function seriesColor(index: number): string {
  return `--chart-${(index % 8) + 1}`;
}

/** The last value that is not a gap. */
export function latestValue(series: ChartSeries): number | undefined {
  return series.values.findLast((value) => value !== null);
}

/** The value to show as the present one. It skips a short gap, because the newest reports may be late. */
export function currentValue(series: ChartSeries): number | undefined {
  return latestValue({ ...series, values: series.values.slice(-3) });
}

/** The chart's text alternative. */
export function describeChart({ title, times, series, format, markers }: ChartData): string {
  if (times.length === 0) return `${title}: no data.`;
  const lines = series.map((line) => {
    const latest = latestValue(line);
    if (latest === undefined) return `${line.label}: no data.`;
    const peak = line.values.reduce<number>((max, value) => Math.max(max, value ?? max), latest);
    return `${line.label}: latest ${format(latest)}, peak ${format(peak)}.`;
  });
  const events = markers.slice(-10).map((marker) => `${formatTime(marker.time)}: ${marker.label}.`);
  return [`${title} from ${formatTime(times[0])} to ${formatTime(times.at(-1))}.`, ...lines, ...events].join(
    ' ',
  );
}
