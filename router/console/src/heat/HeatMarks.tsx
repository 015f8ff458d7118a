import type { ComponentChildren, JSX } from 'preact';
import { percent, placeSections, rowCount, xOf, yOf } from './cells';
import { MARK_COLORS } from './colorScale';
import type { HeatGrid, KeyRange } from './types';

interface Props {
  grid: HeatGrid;
  selected: KeyRange | undefined;
  pointed: KeyRange | undefined;
  /** Drawn over the lines, and under the other marks. */
  children: ComponentChildren;
}

/** Draws sections, partition boundaries, splits, merges and the selection over the cells. */
export function HeatMarks({ grid, selected, pointed, children }: Props): JSX.Element {
  const sections = placeSections(grid);
  return (
    <svg class="heat-marks" aria-hidden="true">
      {sections.slice(1).map(({ id, firstRow }) => {
        const y = percent(firstRow / rowCount(grid));
        return <line key={id} class="heat-divider" x1="0" x2="100%" y1={y} y2={y} />;
      })}
      {sections.flatMap(({ id, boundaries }) =>
        boundaries.map(({ position, sinceMillis, untilMillis }) => {
          const y = percent(yOf(grid, id, position) ?? 0);
          return (
            <line
              key={`${id} ${position} ${untilMillis}`}
              class="heat-boundary"
              stroke={MARK_COLORS.boundary}
              x1={percent(xOf(grid, sinceMillis))}
              x2={percent(untilMillis ? xOf(grid, untilMillis) : 1)}
              y1={y}
              y2={y}
            />
          );
        }),
      )}
      {children}
      {grid.changes.map(({ millis, split, rightId, place }) => (
        <svg
          key={`${split ? 'split' : 'merge'} ${rightId}`}
          x={percent(xOf(grid, millis))}
          y={percent((place && yOf(grid, place.id, place.position)) ?? 0)}
        >
          {place ? <ChangeMark split={split} /> : <path class="heat-elsewhere" d="M0 -2V-8" />}
        </svg>
      ))}
      {selected && selected.endMillis > grid.startMillis && (
        <RangeMark grid={grid} range={selected} radius={7} />
      )}
      {pointed && <RangeMark grid={grid} range={pointed} radius={4} />}
    </svg>
  );
}

/** A diamond for a split or a square for a merge, centred on the origin. */
export function ChangeMark({ split }: { split: boolean }): JSX.Element {
  return split ? (
    <path
      class="heat-split"
      d="M0 -6L6 0L0 6L-6 0Z"
      fill={MARK_COLORS.boundary}
      stroke={MARK_COLORS.outline}
    />
  ) : (
    <path class="heat-merge" d="M-4 -4H4V4H-4Z" fill={MARK_COLORS.outline} stroke={MARK_COLORS.boundary} />
  );
}

function RangeMark({
  grid,
  range,
  radius,
}: {
  grid: HeatGrid;
  range: KeyRange;
  radius: number;
}): JSX.Element | null {
  const y = yOf(grid, range.id, (range.from + range.to) / 2);
  if (y === undefined) return null;
  return (
    <svg x={percent(xOf(grid, (range.startMillis + range.endMillis) / 2))} y={percent(y)} fill="none">
      <circle r={radius} stroke={MARK_COLORS.outline} stroke-width="4" />
      <circle r={radius} stroke={MARK_COLORS.selection} stroke-width="2" />
    </svg>
  );
}
