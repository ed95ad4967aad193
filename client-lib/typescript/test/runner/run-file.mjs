import { basename, resolve } from 'node:path';
import { run } from 'node:test';
import { inspect } from 'node:util';
import { caseOf } from './junit.mjs';

/**
 * Runs a compiled test file in a process of its own, and returns its cases and its output. A process that crashes, reports
 * no case, or has not exited when the signal fires adds a failed case. `--test-timeout` would bound only
 * the cases, and so miss a leaked handle.
 */
export async function runFile(file, signal) {
  const classname = basename(file).replace(/\.js$/, '.ts');
  const cases = [];
  const unfinished = new Set();
  let output = '';
  let failure;
  for await (const { type, data } of run({ files: [file], signal })) {
    if (type === 'test:stdout' || type === 'test:stderr') {
      output += data.message;
    } else if (type === 'test:diagnostic' && data.file) {
      output += `${data.message}\n`;
    } else if (type === 'test:enqueue' && data.nesting === 0 && resolve(data.name) !== resolve(file)) {
      unfinished.add(data.name);
    } else if (type === 'test:pass' || type === 'test:fail') {
      unfinished.delete(data.name);
      const { error } = data.details;
      const found = caseOf(classname, data);
      if (resolve(data.name) === resolve(file)) {
        failure = error
          ? `its process has ended with ${error.signal ?? `code ${error.exitCode}`}`
          : 'it reports no case';
      } else if (found) {
        cases.push(found);
        if (error) output += `FAILED ${data.name}\n${inspect(error.cause ?? error)}\n`;
      }
    }
  }
  if (cases.length === 0) failure ??= 'it reports no case';
  if (unfinished.size > 0) failure ??= `its process has exited before the end of "${[...unfinished][0]}"`;
  if (signal.aborted) failure = 'timed out: a case hangs, or has left a server, socket or timer open';
  if (failure) {
    cases.push({ classname, name: 'the whole file', failure });
    output += `FAILED the whole file: ${failure}\n`;
  }
  return { cases, output };
}
