// The packed package, in a project that has nothing else.
import assert from 'node:assert/strict';
import { execFileSync, spawnSync } from 'node:child_process';
import { copyFileSync, existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { before, test } from 'node:test';

const TSC = resolve('node_modules/.bin/tsc');
/** It finds the package's dependencies in a folder above. */
const PROJECT = resolve('build/package');
const INSTALLED = `${PROJECT}/node_modules/@morphogen/client`;

before(() => {
  // Another test writes dist/ meanwhile, so a copy is packed.
  const copy = `${PROJECT}/copy`;
  rmSync(PROJECT, { recursive: true, force: true });
  execFileSync(TSC, ['-p', '.', '--noCheck', '--outDir', `${copy}/dist`], { stdio: 'inherit' });
  ['package.json', 'README.md', 'LICENSE'].forEach((file) => copyFileSync(file, `${copy}/${file}`));
  const archive = execFileSync('npm', ['pack', '--ignore-scripts', '--offline', '--silent'], { cwd: copy });
  mkdirSync(INSTALLED, { recursive: true });
  execFileSync('tar', ['-xzf', `${copy}/${archive.toString().trim()}`, '-C', INSTALLED, '--strip-components=1']);
});

test('its types pass a strict check that does not skip libraries', () => {
  const compilerOptions = { strict: true, module: 'nodenext', target: 'es2022', types: [], noEmit: true };
  writeFileSync(`${PROJECT}/package.json`, JSON.stringify({ type: 'module' }));
  writeFileSync(`${PROJECT}/tsconfig.json`, JSON.stringify({ compilerOptions, files: ['main.ts'] }));
  writeFileSync(
    `${PROJECT}/main.ts`,
    "export * as client from '@morphogen/client';\nexport * as evm from '@morphogen/client/evm';\n",
  );

  const { status, stdout } = spawnSync(TSC, ['-p', PROJECT, '--listFiles'], { encoding: 'utf8' });

  assert.ok(stdout.includes(`${INSTALLED}/dist/wallet/index.d.ts`));
  const wrong = stdout.split('\n').filter((line) => /error TS|@ethereumjs/.test(line));
  assert.deepEqual(wrong, [], 'Mark the declarations that lead to the EVM library as @internal.');
  assert.equal(status, 0);
});

test("its README's links lead to files of the package", () => {
  const links = readFileSync(`${INSTALLED}/README.md`, 'utf8').match(/(?<=]\()[^)#]+/g) ?? [];
  const isPacked = (path: string) => path.startsWith(INSTALLED) && existsSync(path);
  assert.deepEqual(
    links.filter((link) => !link.startsWith('https://') && !isPacked(resolve(INSTALLED, link))),
    [],
  );
});
