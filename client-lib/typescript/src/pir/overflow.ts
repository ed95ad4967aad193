import { MorphogenError } from '../failure.js';
import { type Schema, valueIn } from './rows.js';

/** What a table holds under a key that has no row. The key is named by its row in way 0 and its tag. Public. */
export interface OverflowEntry {
  readonly table: string;
  readonly firstRow: number;
  readonly tag: bigint;
  readonly content: Uint8Array;
}

/** Reads the list of an epoch's keys without a row (docs/protocol/formats.md, section 5), whose digest both parties state. */
export function readOverflow(list: Uint8Array): OverflowEntry[] {
  const view = new DataView(list.buffer, list.byteOffset, list.length);
  const entries: OverflowEntry[] = [];
  try {
    for (let at = 0; at < list.length;) {
      const row = at + 1 + list[at];
      const contentAt = row + 18;
      const end = contentAt + view.getUint16(row + 16);
      entries.push({
        table: new TextDecoder().decode(list.subarray(at + 1, row)),
        firstRow: Number(view.getBigUint64(row)),
        tag: view.getBigUint64(row + 8, true),
        content: list.slice(contentAt, end),
      });
      at = end;
    }
  } catch {
    throw new MorphogenError(
      'PARTY_MISBEHAVES',
      'The list of keys without a row, on which both parties agree, is invalid.',
    );
  }
  return entries;
}

/** Returns the contents under a key that has no row; the schema is that of the entries' table. */
export function contentsWithoutRow(
  schema: Schema,
  entries: readonly OverflowEntry[],
  firstRow: number,
  tag: bigint,
): Uint8Array[] {
  const found = entries.filter((entry) => entry.firstRow === firstRow && entry.tag === tag);
  // An entry that waits for a row of one value has all the row's bytes between tag and seal; others have the value
  // alone.
  const isWaiting = (content: Uint8Array) => !schema.isBins && content.length === schema.rowBytes - 16;
  return found.flatMap(({ content }) => (isWaiting(content) ? valueIn(content) : [content]));
}
