/** The heat map's texts, and the form of a selected range in the URL. */

import { formatCompact, formatPercent, formatTime } from '../ui/format';
import { POSITIONS, type Change, type KeyAttribute, type KeyRange, type RangeLoad } from './types';

/** `Orders`, `Orders / byStatus` or `Other tables` */
export function sectionName({ table, index }: { table: string | null; index: string | null }): string {
  return index === null ? (table ?? 'Other tables') : `${table ?? ''} / ${index}`;
}

/** `12.5% to 12.9% of the key range` */
export function describePositions({ from, to }: KeyRange): string {
  return `${formatPercent(from / POSITIONS)} to ${formatPercent(to / POSITIONS)} of the key range`;
}

/** The first digits of the range's first and last token: `200000… to 210fff…` */
export function describeTokens({ from, to }: KeyRange): string {
  return [from, to - 1].map((position) => `${position.toString(16).padStart(6, '0')}…`).join(' to ');
}

/** `14:05:08 to 14:05:10` */
export function describePeriod({ startMillis, endMillis }: KeyRange): string {
  return `${formatTime(startMillis)} to ${formatTime(endMillis)}`;
}

/** `12 read units, 1.2k write units`, and the throttled requests if there are any */
export function describeRates({ readUnits, writeUnits, throttled }: RangeLoad): string {
  const units = `${formatCompact(readUnits)} read units, ${formatCompact(writeUnits)} write units`;
  return throttled > 0 ? `${units}, ${formatCompact(throttled)} throttled` : units;
}

/** `Partition 7 split from 3` */
export function describeChange({ split, leftId, rightId }: Change): string {
  return `Partition ${rightId} ${split ? 'split from' : 'merged into'} ${leftId}`;
}

/** `pk = "a", sk = 5` */
export function describeKey({ attributes }: { attributes: KeyAttribute[] | null }): string {
  if (attributes === null) return 'Hidden key';
  return attributes
    .map(({ name, type, value }) => `${name} = ${type === 'N' ? value : JSON.stringify(value)}`)
    .join(', ');
}

/** Encodes a range for the URL. */
export function formatRange({ id, from, to, startMillis, endMillis }: KeyRange): string {
  return [id, from, to, startMillis, endMillis].join('_');
}

/** Decodes the result of {@link formatRange}. Returns undefined for any other text. */
export function parseRange(text: string): KeyRange | undefined {
  if (!/^-?\d{1,10}(_\d{1,13}){4}$/.test(text)) return undefined;
  const [id = 0, from = 0, to = 0, startMillis = 0, endMillis = 0] = text.split('_').map(Number);
  return from < to && to <= POSITIONS ? { id, from, to, startMillis, endMillis } : undefined;
}
