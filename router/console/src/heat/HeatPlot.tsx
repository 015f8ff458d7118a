import type { JSX } from 'preact';
import { useMemo, useState } from 'preact/hooks';
import { formatNumber, formatTime, plural } from '../ui/format';
import {
  cellAt,
  clampCell,
  latestHotCell,
  percent,
  rangeOf,
  rowCount,
  sectionAt,
  timeTicks,
  valueAt,
  xOf,
  type Cell,
} from './cells';
import { HeatCanvas } from './HeatCanvas';
import { HeatMarks } from './HeatMarks';
import { KeyLabels, KeyLines } from './HottestKeys';
import { placeLabels } from './keyLabels';
import { describeChange, describePeriod, describePositions, sectionName } from './labels';
import type { HeatGrid, KeyRange, Section } from './types';

interface Props {
  grid: HeatGrid;
  max: number;
  unit: string;
  height: number;
  selected: KeyRange | undefined;
  onSelect: (range: KeyRange | undefined) => void;
}

const MOVES: Partial<Record<string, Cell>> = {
  ArrowLeft: { column: -1, row: 0 },
  ArrowRight: { column: 1, row: 0 },
  ArrowUp: { column: 0, row: -1 },
  ArrowDown: { column: 0, row: 1 },
};
const TWO_LINES_PIXELS = 36;
const TOOLTIP_CHANGES_MAX = 3;

/** The cells with their axes and tooltip. A click, or the arrow keys and Enter, select a cell. */
export function HeatPlot({ grid, max, unit, height, selected, onSelect }: Props): JSX.Element {
  const [cursor, setCursor] = useState<Cell & { byKeyboard?: boolean }>();
  const cell = cursor && clampCell(grid, cursor);
  const pointed = cell && rangeOf(grid, cell);
  const lines = cell && pointed ? describeCell(grid, cell, pointed, unit) : [];
  const labels = useMemo(() => placeLabels(grid, height), [grid, height]);

  function cellOf(event: MouseEvent): Cell {
    const box = (event.currentTarget as HTMLElement).getBoundingClientRect();
    return cellAt(grid, (event.clientX - box.left) / box.width, (event.clientY - box.top) / box.height);
  }

  function onKeyDown(event: KeyboardEvent) {
    const from = cell ?? latestHotCell(grid);
    const move = MOVES[event.key];
    const steps = event.shiftKey ? 10 : 1;
    if (event.altKey || event.ctrlKey || event.metaKey) return;
    if (move) {
      setCursor({
        column: from.column + steps * move.column,
        row: from.row + steps * move.row,
        byKeyboard: true,
      });
    } else if (event.key === 'Enter' || event.key === ' ') {
      onSelect(rangeOf(grid, from));
    } else if (event.key === 'Escape') {
      setCursor(undefined);
      onSelect(undefined);
    } else {
      return;
    }
    event.preventDefault();
  }

  return (
    <div class="heat-chart">
      <ul class="heat-sections" style={{ height: `${height}px` }} aria-label="Rows">
        {grid.sections.map((section) => (
          <SectionLabel
            key={section.id}
            section={section}
            pixels={(height * section.rows) / rowCount(grid)}
          />
        ))}
      </ul>
      <div
        class="heat-plot"
        role="application"
        aria-label="Heat map. Move with the arrow keys, and press Enter to show the hot keys."
        tabIndex={0}
        onPointerMove={(event) => setCursor(cellOf(event))}
        onPointerLeave={() => setCursor(undefined)}
        onClick={(event) => onSelect(rangeOf(grid, cellOf(event)))}
        onFocus={() => setCursor((current) => current ?? { ...latestHotCell(grid), byKeyboard: true })}
        onBlur={() => setCursor(undefined)}
        onKeyDown={onKeyDown}
      >
        <HeatCanvas grid={grid} max={max} />
        <HeatMarks grid={grid} selected={selected} pointed={pointed}>
          <KeyLines grid={grid} labels={labels} max={max} />
        </HeatMarks>
        {cell && (
          <Tooltip
            x={(cell.column + 0.5) / grid.columns.length}
            y={cell.row / rowCount(grid)}
            lines={lines}
          />
        )}
      </div>
      <KeyLabels labels={labels} />
      <div class="heat-times small muted" aria-hidden="true">
        {timeTicks(grid).map((millis) => (
          <span key={millis} style={{ left: percent(xOf(grid, millis)) }}>
            {formatTime(millis)}
          </span>
        ))}
      </div>
      <p class="visually-hidden" aria-live="polite">
        {cursor?.byKeyboard && lines.join(', ')}
      </p>
    </div>
  );
}

function SectionLabel({ section, pixels }: { section: Section; pixels: number }): JSX.Element {
  return (
    <li style={{ height: `${pixels}px` }} title={sectionName(section)}>
      <span class="truncate">{sectionName(section)}</span>
      {pixels >= TWO_LINES_PIXELS && section.partitions > 0 && (
        <span class="small muted">{plural(section.partitions, 'partition')}</span>
      )}
    </li>
  );
}

/** It opens towards the centre, so that it stays inside the plot. */
function Tooltip({ x, y, lines }: { x: number; y: number; lines: string[] }): JSX.Element {
  const style = {
    [x < 0.5 ? 'left' : 'right']: percent(Math.min(x, 1 - x)),
    [y < 0.5 ? 'top' : 'bottom']: percent(Math.min(y, 1 - y)),
  };
  return (
    <div class="heat-tooltip small" style={style} aria-hidden="true">
      {lines.map((line, i) => (
        <div key={i}>{line}</div>
      ))}
    </div>
  );
}

function describeCell(grid: HeatGrid, cell: Cell, range: KeyRange, unit: string): string[] {
  const value = valueAt(grid, cell);
  const section = sectionAt(grid, cell.row);
  const changes = grid.changes.filter(
    ({ millis }) => millis >= range.startMillis && millis < range.endMillis,
  );
  return [
    value === undefined ? 'Not measured' : `${formatNumber(value)} ${unit}`,
    `${section ? sectionName(section) : ''}: ${describePositions(range)}`,
    describePeriod(range),
    ...changes.slice(0, TOOLTIP_CHANGES_MAX).map(describeChange),
  ];
}
