import { beginsJson } from './json-list.js';
import { isAddress, type ListEntries } from './list-entries.js';
import { PADDING, TableList } from './table-list.js';

const WORD = new RegExp(`[^,;|${PADDING}]+`, 'g');

/** Parses a text of addresses with optional comments. CSV with a header is delegated to `TableList`. */
export function readText(text: string, entries: ListEntries): void {
  if (text.trimStart().startsWith('<')) {
    throw entries.refusal('is a web page, not a list. Download the raw file.');
  }
  if (text.includes('\0')) {
    throw entries.refusal('is not text, or is in another encoding. Save it as UTF-8.');
  }
  const lines = text.split(/\r\n?|\n/);
  const table = TableList.find(lines);
  if (table !== undefined && table.header.length > 1) {
    table.read(entries);
    return;
  }
  for (let i = table?.firstRow ?? 0; i < lines.length; i++) {
    readLine(`line ${i + 1}`, lines[i], entries);
  }
}

function readLine(place: string, line: string, entries: ListEntries): void {
  if (/^\s*[a-z]+:\/\//i.test(line)) {
    throw entries.refusal('is a URL. Download the list, and pass that.', place);
  }
  if (beginsJson(line) || line.startsWith('```json')) {
    throw entries.refusal('looks like JSON mixed with other text. Remove comments and code fences around it.', place);
  }
  for (const [word] of line.replace(/(?:#|\/\/).*/s, '').matchAll(WORD)) {
    if (!isAddress(word)) {
      throw entries.refusal(
        'has an invalid address (expected 0x and 40 hex digits). Put # before a comment; a table needs a header ' +
          "with the column 'address'.",
        place,
      );
    }
    entries.add(place, word);
  }
}
