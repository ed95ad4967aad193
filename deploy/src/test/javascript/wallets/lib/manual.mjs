// Reads the manual, so that cases run what users paste.
import { readFileSync } from 'node:fs';

const DOCS = new URL('../../../../../../docs/', import.meta.url);

/**
 * Returns a section's first block of JavaScript, and its indented shell commands.
 *
 * @param {string} page a file in docs
 * @param {string} heading
 * @returns {{ code: string, commands: string[] }}
 */
export function recipeOf(page, heading) {
  const sections = readFileSync(new URL(page, DOCS), 'utf8').split(/^#+ /m);
  const section = sections.find((text) => text.startsWith(`${heading}\n`)) ?? '';
  const [block, code] = /```js\n(.*?)```/s.exec(section) ?? [];
  if (!block) throw new Error(`docs/${page} has no section "${heading}" with JavaScript`);
  return { code, commands: section.replace(block, '').match(/(?<=^ {4})\S.*/gm) ?? [] };
}
