// JUnit reports for the summary of ./morphogen test. Node.js's own reporter names no file, and writes only at the end.
import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { stripVTControlCharacters } from 'node:util';

/** Returns the case that a result event of node:test describes; none for a suite, unless it has failed by itself. */
export function caseOf(classname, { name, skip, todo, details: { type, error, duration_ms: millis } }) {
  if (type === 'suite' && !skip && (!error || error.failureType === 'subtestsFailed')) return undefined;
  const reason = skip || todo;
  return {
    classname,
    name,
    seconds: millis / 1000,
    failure: error && (error.cause?.message || error.message || 'failed'),
    skip: error ? undefined : reason === true ? 'no reason given' : reason,
  };
}

/** Returns the line that ends a run. */
export function totals(cases) {
  const [failed, skipped] = ['failure', 'skip'].map((key) => cases.filter((one) => one[key]).length);
  return `${cases.length - failed - skipped} passed, ${failed} failed, ${skipped} skipped`;
}

function quoted(text) {
  const legal = stripVTControlCharacters(`${text}`).replace(/[\p{Cc}\p{Cs}\ufffe\uffff]/gu, ' ');
  return `"${legal.replace(/[&<>"]/g, (sign) => `&#${sign.charCodeAt(0)};`)}"`;
}

export function writeReport(file, cases) {
  const elements = cases.map(({ classname, name, seconds = 0, failure, skip }) => {
    const outcome = failure
      ? `<failure message=${quoted(failure)}/>`
      : skip
        ? `<skipped message=${quoted(skip)}/>`
        : '';
    return `<testcase classname=${quoted(classname)} name=${quoted(name)} time="${seconds.toFixed(3)}">${outcome}</testcase>\n`;
  });
  mkdirSync(dirname(file), { recursive: true });
  writeFileSync(file, `<testsuite tests="${cases.length}">\n${elements.join('')}</testsuite>\n`);
}
