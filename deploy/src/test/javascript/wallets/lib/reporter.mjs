// The reporter of run.mjs: prints a line as each case ends, and keeps a JUnit report in the file that WALLETS_REPORT names.
import { basename } from 'node:path';
import { caseOf, totals, writeReport } from '../../../../../../client-lib/typescript/test/runner/junit.mjs';

const file = process.env.WALLETS_REPORT;
const classname = file && basename(file, '.xml').replace('TEST-', '');

export default async function* report(events) {
  const cases = [];
  for await (const { type, data } of events) {
    if (type !== 'test:complete') continue;
    const found = caseOf(classname, data);
    if (found) {
      const { name, seconds, failure } = found;
      cases.push(found);
      if (file) writeReport(file, cases);
      console.log(`${failure ? 'FAIL' : 'pass'} ${name} (${seconds.toFixed(1)} s)${failure ? `: ${failure}` : ''}`);
    }
    // The outermost suite ends last. Wallets' libraries keep polling timers, which would keep this process alive.
    if (data.nesting === 0) {
      process.stdout.write(`${totals(cases)}\n`, () => process.exit(data.details.passed ? 0 : 1));
      yield '';
    }
  }
}
