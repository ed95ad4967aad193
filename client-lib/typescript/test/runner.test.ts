import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { test, type TestContext } from 'node:test';

/** Returns the report of a file with a first case and this code. SIGUSR2 to the runner stands for its timeout. */
function reportOf(t: TestContext, code: string, first = `test('fine', () => {});`): string {
  const folder = mkdtempSync(join(tmpdir(), 'morphogen-runner-'));
  t.after(() => rmSync(folder, { recursive: true }));
  writeFileSync(join(folder, 'a.test.js'), `const { test } = require('node:test'); ${first} ${code}`);
  writeFileSync(
    join(folder, 'main.mjs'),
    `import { writeReport } from ${JSON.stringify(resolve('test/runner/junit.mjs'))};
    import { runFile } from ${JSON.stringify(resolve('test/runner/run-file.mjs'))};
    const timeout = new AbortController();
    process.on('SIGUSR2', () => timeout.abort());
    writeReport('report.xml', (await runFile('a.test.js', timeout.signal)).cases);
    process.exitCode = 0;`,
  );
  execFileSync(process.execPath, ['main.mjs'], { cwd: folder, env: { ...process.env, NODE_TEST_CONTEXT: undefined } });
  return readFileSync(join(folder, 'report.xml'), 'utf8');
}

test('each case is reported with its file and its outcome', (t) => {
  const report = reportOf(t, `test('<a>', () => { throw new Error('"b"\\0'); }); test('c', { skip: 'no tool' });`);

  assert.match(report, /tests="3"/);
  assert.match(report, /classname="a.test.ts" name="fine" time="[\d.]+"><\/testcase>/);
  assert.match(report, /name="&#60;a&#62;".*<failure message="&#34;b&#34; "/);
  assert.match(report, /name="c".*<skipped message="no tool"/);
});

for (const [what, code, failure] of [
  ['does not parse', '(', /<failure .*code 1/],
  ['is killed', `test('dies', () => process.kill(process.pid, 'SIGKILL'));`, /<failure .*SIGKILL/],
  ['exits before its cases', 'process.exit(0);', /<failure .*no case/],
  [
    'exits within a case',
    `test('exits', () => new Promise(() => setTimeout(() => process.exit(0), 100)));`,
    /<failure /,
  ],
  ['throws after its cases', `test('late', () => void setTimeout(() => { throw new Error(); }));`, /<failure /],
  [
    'leaks a timer',
    `setInterval(() => {}, 100); test('last', () => process.kill(process.ppid, 'SIGUSR2'));`,
    /<failure .*timed out/,
  ],
] as const) {
  test(`a file that ${what} fails`, (t) => assert.match(reportOf(t, code), failure));
}

test('a file with only an empty suite fails', (t) => {
  assert.match(reportOf(t, `test.describe('empty', () => {});`, ''), /<failure .*no case/);
});
