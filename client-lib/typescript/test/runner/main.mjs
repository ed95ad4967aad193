// Compiles and runs the tests, and reports each case in target/node-reports. The scripts of package.json start this.
//
//   node test/runner/main.mjs all|quick [NAME...]    NAME: only test/NAME.test.ts
import { spawnSync } from 'node:child_process';
import { readdirSync } from 'node:fs';
import { totals, writeReport } from './junit.mjs';
import { runFile } from './run-file.mjs';

/**
 * These take seconds, or need a browser or the packages of deploy's tests. Time is no reason to put tests of shared vectors or
 * of privacy here.
 */
const SLOW = [
  'bench',
  'browser',
  'demo-page',
  'evm-memory',
  'evm-portfolios',
  'evm-worker',
  'extension',
  'firefox',
  'generated',
  'helios',
  'light-client-provider',
  'light-client-wallet',
  'node-requests',
  'offline',
  'package',
  'readme',
  'runner',
  'size',
  'sleep',
];
/** These run only when they are named, as .ci/long.sh does. */
const LONG = ['evm-mainnet', 'light-client-sets'];
const SUBSETS = {
  all: (name) => !LONG.includes(name),
  quick: (name) => !LONG.includes(name) && !SLOW.includes(name),
};
const CONCURRENCY = 2;
const FILE_TIMEOUT_MILLIS = 500_000;

const [subset, ...wanted] = process.argv.slice(2);
// Listed from the sources, since build/ keeps the files of deleted tests.
const names = readdirSync('test').flatMap((file) => /^(.+)\.test\.ts$/.exec(file)?.[1] ?? []);
const waiting = wanted.length > 0 ? [...wanted] : names.filter(SUBSETS[subset]);
const report = 'target/node-reports/TEST-typescript.xml';
const cases = [];

/** Runs a tool, whose failure counts as a failed case. */
function check(command) {
  const { status, stdout, stderr } = spawnSync(`node_modules/.bin/${command}`, { shell: true, encoding: 'utf8' });
  if (status === 0) return;
  const failure = `${stdout}${stderr}` || 'failed';
  console.log(failure);
  cases.push({ classname: 'typescript', name: command.split(' ')[0], failure });
}

async function work() {
  while (waiting.length > 0) {
    const name = waiting.shift();
    const result = await runFile(`build/test/${name}.test.js`, AbortSignal.timeout(FILE_TIMEOUT_MILLIS));
    cases.push(...result.cases);
    console.log(`${name}.test.ts: ${totals(result.cases)}`);
    if (result.cases.some(({ failure }) => failure)) console.log(result.output);
  }
}

// For slow.ts.
process.env.MORPHOGEN_TESTS = subset;
writeReport(report, [{ classname: 'typescript', name: 'the whole run', failure: 'it has not finished' }]);
check('tsc -p test');
if (cases.length === 0) await Promise.all(Array.from({ length: CONCURRENCY }, work));
if (subset === 'all' && wanted.length === 0)
  check('prettier --check --log-level warn src test bench page/*.ts gateway/*.ts');
writeReport(report, cases);
console.log(totals(cases));
process.exitCode = cases.some(({ failure }) => failure) ? 1 : 0;
