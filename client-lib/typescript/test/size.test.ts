import assert from 'node:assert/strict';
import { test } from 'node:test';
import { gzipSync } from 'node:zlib';
import { build } from 'esbuild';

for (const [entry, most] of [
  ['src/index.ts', 60_000],
  ['src/wallet/index.ts', 250_000],
] as const)
  test(`${entry} takes less than ${most} bytes, compressed`, async (t) => {
    const { outputFiles } = await build({
      entryPoints: [entry],
      bundle: true,
      minify: true,
      format: 'esm',
      write: false,
    });
    const bytes = gzipSync(outputFiles[0].contents).length;
    t.diagnostic(`${bytes} bytes`);

    assert.ok(bytes > 10_000 && bytes < most, `${bytes} bytes`);
  });
