import { ADDRESS_FIELDS, CHAIN_FIELDS, findField, type ListEntries } from './list-entries.js';

/** The body of a regex character class that matches spaces and quotes, including invisible and typographic ones. */
export const PADDING = ' \\t\\x1a\\u00a0\\u200b-\\u200f\\u2018-\\u201e"\'`';

const MAX_HEADER_LINE = 32;
const SEPARATORS = [',', ';', '\t', '|'];
const PAD = new RegExp(`[${PADDING}]`, 'g');
const COMMENT = /^[ \t"]*(?:#(?![,;\t|"])|\/\/)/;

/** Parses a CSV token list with an address column and an optional chain id column. */
export class TableList {
  /** @param firstRow the index of the line below the CSV header */
  private constructor(
    private readonly lines: readonly string[],
    readonly firstRow: number,
    private readonly separator: string,
    readonly header: readonly string[],
  ) {}

  /** Looks for a CSV header in the lines above the first address. */
  static find(lines: readonly string[]): TableList | undefined {
    for (const [i, line] of lines.slice(0, MAX_HEADER_LINE).entries()) {
      if (COMMENT.test(line)) {
        continue;
      }
      if (/[0-9a-f]{40}/i.test(line)) {
        break;
      }
      for (const separator of SEPARATORS) {
        const header = new Row(separator).append(line).cells();
        const isCut = header.length > 1 || !SEPARATORS.some((other) => line.includes(other));
        if (isCut && findField(ADDRESS_FIELDS, header) !== undefined) {
          return new TableList(lines, i + 1, separator, header);
        }
      }
    }
    return undefined;
  }

  read(entries: ListEntries): void {
    const { lines, header } = this;
    const address = findField(ADDRESS_FIELDS, header)!;
    const chain = findField(CHAIN_FIELDS, header);
    let next = this.firstRow;
    while (next < lines.length) {
      const line = lines[next++];
      if (COMMENT.test(line)) {
        continue;
      }
      const place = `line ${next}`;
      const row = new Row(this.separator).append(line);
      while (row.isQuoted && next < lines.length) {
        row.append(lines[next++]);
      }
      if (row.isQuoted) {
        throw entries.refusal('has an unclosed quote. Close or remove it.', place);
      }
      const cells = row.cells();
      if (cells.some(Boolean)) {
        this.requireFit(place, cells, Math.max(address, chain ?? 0), entries);
        entries.add(place, cells[address], chain === undefined ? undefined : cells[chain]);
      }
    }
  }

  private requireFit(place: string, cells: readonly string[], lastRead: number, entries: ListEntries): void {
    const width = this.header.length;
    if (cells.length <= lastRead || cells.slice(width).some(Boolean)) {
      throw entries.refusal(
        `has ${cells.length} cells, but the header has ${width}. Complete it, or quote the cell that has a separator.`,
        place,
      );
    }
  }
}

/** Splits a CSV row into cells (RFC 4180), and strips all spaces and quotes: addresses and chain ids have none. */
class Row {
  isQuoted = false;
  private mayOpen = true;
  private readonly ended: string[] = [];
  private cell = '';

  constructor(private readonly separator: string) {}

  append(line: string): this {
    for (const next of line) {
      if (next === '"' && (this.isQuoted || this.mayOpen)) {
        this.isQuoted = !this.isQuoted;
        this.mayOpen = true;
      } else if (next === this.separator && !this.isQuoted) {
        this.ended.push(this.cell);
        this.cell = '';
        this.mayOpen = true;
      } else {
        this.cell += next;
        this.mayOpen &&= next === ' ';
      }
    }
    return this;
  }

  cells(): string[] {
    return [...this.ended, this.cell].map((cell) => cell.replace(PAD, ''));
  }
}
