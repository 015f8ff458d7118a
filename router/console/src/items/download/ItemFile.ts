import { formatBytes, formatNumber } from '../../ui/format';
import { type Item, typeOf } from '../attributeValue';
import { printJsonLine } from '../json/json';
import { itemToPlain } from '../json/plainJson';
import { type CsvColumn, csvHeader, csvLine } from './csv';

/** JSON lines in either of the console's JSON formats, or CSV. */
export type FileFormat = 'plain' | 'dynamodb' | 'csv';

/** The most item data that a download keeps. */
export const DOWNLOAD_BYTES_MAX = 128 * 2 ** 20;

/** The limit of spreadsheets, and of `stator import`. */
const COLUMNS_MAX = 16_384;

/** A page does not fit into the file. The earlier pages can still be saved. */
export class FileFullError extends Error {}

/** Collects pages of items as a file of bounded size. Pages are kept as blobs, outside the script's heap. */
export class ItemFile {
  items = 0;
  bytes = 0;
  private readonly pages: Blob[] = [];
  private columns = new Map<string, CsvColumn>();

  /** @param keyNames the attributes whose CSV columns come first */
  constructor(
    readonly format: FileFormat,
    private readonly keyNames: readonly string[],
    private readonly bytesMax = DOWNLOAD_BYTES_MAX,
  ) {}

  /** Adds a whole page, or throws a {@link FileFullError} and adds nothing. */
  add(items: readonly Item[]): void {
    if (items.length === 0) return;
    const page = new Blob([this.encode(items)]);
    const columns = this.format === 'csv' ? withColumnsOf(items, this.columns) : this.columns;
    if (columns.size > COLUMNS_MAX) {
      throw new FileFullError(
        `CSV is limited to ${formatNumber(COLUMNS_MAX)} columns. Use DynamoDB JSON lines.`,
      );
    }
    // In CSV, every row has a delimiter for every column.
    if (this.bytes + page.size + (this.items + items.length) * columns.size > this.bytesMax) {
      throw new FileFullError(
        `A download is limited to ${formatBytes(this.bytesMax)}. Narrow the search, or run "stator export".`,
      );
    }
    this.pages.push(page);
    this.columns = columns;
    this.items += items.length;
    this.bytes += page.size;
  }

  /** Returns the file's content. */
  async toBlob(): Promise<Blob> {
    if (this.format !== 'csv') return new Blob(this.pages, { type: 'application/x-ndjson' });
    const rank = ({ name }: CsvColumn) =>
      this.keyNames.includes(name) ? this.keyNames.indexOf(name) : COLUMNS_MAX;
    const order = (a: string, b: string) => Number(a > b) - Number(a < b);
    const columns = [...this.columns.values()].sort(
      (a, b) => rank(a) - rank(b) || order(a.name, b.name) || order(a.type, b.type),
    );
    const parts = columns.length > 0 ? [new Blob([csvHeader(columns)])] : [];
    for (const page of this.pages) {
      const items = JSON.parse(await page.text()) as Item[];
      parts.push(new Blob([items.map((item) => csvLine(columns, item)).join('')]));
    }
    return new Blob(parts, { type: 'text/csv' });
  }

  /** The header of a CSV file depends on all items, so its pages stay JSON until the end. */
  private encode(items: readonly Item[]): string {
    if (this.format === 'csv') return JSON.stringify(items);
    const toJson = (item: Item) => (this.format === 'plain' ? itemToPlain(item) : { Item: item });
    return items.map((item) => `${printJsonLine(toJson(item))}\n`).join('');
  }
}

function withColumnsOf(
  items: readonly Item[],
  known: ReadonlyMap<string, CsvColumn>,
): Map<string, CsvColumn> {
  const columns = new Map(known);
  for (const item of items) {
    for (const [name, value] of Object.entries(item)) {
      const type = typeOf(value);
      columns.set(`${type} ${name}`, { name, type });
    }
  }
  return columns;
}
