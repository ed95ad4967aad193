import { existsSync } from 'node:fs';
import { resolve } from 'node:path';

/** Returns a public test set's folder, and why its tests are skipped. With CI set, they run, and fail without it. */
export function publicSet(name: string): { folder: string; skip: string | false } {
  const sets = process.env.MORPHOGEN_TEST_DATA;
  const folder = resolve('../..', sets ?? '', name);
  const isMissing = sets === undefined || !existsSync(folder);
  return { folder, skip: isMissing && !process.env.CI && 'needs the public test sets; see CONTRIBUTING.md' };
}
