import assert from 'node:assert/strict';
import { test } from 'node:test';
import { gzipSync } from 'node:zlib';
import { build, type Metafile } from 'esbuild';

const LIGHT_CLIENT = /^src\/consensus\/|^src\/wallet\/light-client\/(?!settings)|light-client-source/;

/** Returns the compressed size and the sources of the chunks that load at once, and of those that load on demand. */
async function bundle(entry: string, splitting: boolean) {
  const options = { bundle: true, minify: true, format: 'esm', outdir: 'build/bundle', splitting } as const;
  const { outputFiles, metafile } = await build({ entryPoints: [entry], ...options, write: false, metafile: true });
  const { outputs } = metafile;
  const main = Object.keys(outputs).find((chunk) => outputs[chunk].entryPoint === entry)!;
  const eager = new Set(withStaticImports(main, outputs));
  const describe = (chunks: string[]) => ({
    bytes: chunks
      .map((chunk) => gzipSync(outputFiles.find(({ path }) => path.endsWith(chunk))!.contents).length)
      .reduce((sum, bytes) => sum + bytes, 0),
    sources: chunks.flatMap((chunk) => Object.keys(outputs[chunk].inputs)),
  });
  return { atOnce: describe([...eager]), onDemand: describe(Object.keys(outputs).filter((one) => !eager.has(one))) };
}

function withStaticImports(chunk: string, outputs: Metafile['outputs']): string[] {
  const imports = outputs[chunk].imports.filter(({ kind, external }) => kind === 'import-statement' && !external);
  return [chunk, ...imports.flatMap(({ path }) => withStaticImports(path, outputs))];
}

for (const [entry, maxBytes] of [
  ['src/index.ts', 60_000],
  ['src/wallet/index.ts', 275_000],
] as const)
  test(`${entry} takes less than ${maxBytes} bytes, compressed, and loads nothing of the light client`, async (t) => {
    const { bytes, sources } = (await bundle(entry, true)).atOnce;
    t.diagnostic(`${bytes} bytes`);

    assert.ok(bytes > 10_000 && bytes < maxBytes, `${bytes} bytes`);
    assert.deepEqual(
      sources.filter((source) => LIGHT_CLIENT.test(source)),
      [],
    );
  });

test('the light client is a small chunk of its own', async (t) => {
  const { bytes, sources } = (await bundle('src/wallet/index.ts', true)).onDemand;
  t.diagnostic(`${bytes} bytes`);

  assert.ok(sources.includes('src/consensus/verifier.ts'));
  assert.ok(bytes < 15_000, `${bytes} bytes`);
});

test("the gateway's EVM has nothing of the light client", async () => {
  const options = { bundle: true, platform: 'node', format: 'esm', write: false, metafile: true } as const;
  const sources = Object.keys((await build({ entryPoints: ['gateway/main.ts'], ...options })).metafile.inputs);

  assert.ok(sources.includes('src/wallet/evm/evm.ts'));
  assert.deepEqual(
    sources.filter((source) => /^src\/.*(consensus|light-client)/.test(source)),
    [],
  );
});
