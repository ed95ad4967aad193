import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';

function sourcesIn(folder: string): Record<string, string> {
  const names = readdirSync(folder, { recursive: true, encoding: 'utf8' }).filter((name) => name.endsWith('.ts'));
  return Object.fromEntries(names.map((name) => [name, readFileSync(join(folder, name), 'utf8')]));
}

test('the generated code is that of the .proto files; if not, run npm run generate', (t) => {
  const folder = mkdtempSync(join(tmpdir(), 'morphogen-generated-'));
  t.after(() => rmSync(folder, { recursive: true }));

  execFileSync('sh', ['generate.sh', folder]);

  assert.deepEqual(sourcesIn('src/generated'), sourcesIn(folder));
});
