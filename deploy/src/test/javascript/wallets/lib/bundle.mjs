// Imports modules of the TypeScript client from their sources.
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';

const CLIENT = fileURLToPath(new URL('../../../../../../client-lib/typescript/', import.meta.url));
const bundles = new Map();

async function build(outfile, contents) {
  await createRequire(CLIENT)('esbuild').build({
    stdin: { contents, resolveDir: join(CLIENT, 'src') },
    bundle: true,
    platform: 'node',
    format: 'esm',
    banner: { js: "import { createRequire } from 'node:module'; const require = createRequire(import.meta.url);" },
    outfile,
  });
  return import(pathToFileURL(outfile));
}

/** Returns the module with these export statements, whose paths begin at the client's src. */
export function bundle(stack, name, contents) {
  if (!bundles.has(name)) bundles.set(name, build(join(stack.folder, `${name}.mjs`), contents));
  return bundles.get(name);
}

/** Returns the same as a script for a page, which defines `library`. */
export async function browserBundle(contents) {
  const { outputFiles } = await createRequire(CLIENT)('esbuild').build({
    stdin: { contents, resolveDir: join(CLIENT, 'src') },
    bundle: true,
    minify: true,
    globalName: 'library',
    write: false,
  });
  return outputFiles[0].text;
}

/**
 * Returns a user's module as one file for a page. It imports the client and the client's development packages by their names.
 *
 * @param {string} contents
 * @returns {Promise<string>}
 */
export async function pageModule(contents) {
  const { outputFiles } = await createRequire(CLIENT)('esbuild').build({
    stdin: { contents, resolveDir: CLIENT },
    absWorkingDir: CLIENT,
    alias: { '@morphogen/client': './src/index.ts', '@morphogen/client/evm': './src/wallet/index.ts' },
    bundle: true,
    format: 'esm',
    write: false,
  });
  return outputFiles[0].text;
}
