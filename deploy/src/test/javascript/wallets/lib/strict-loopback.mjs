// For a program in a process of its own: it reaches no other machine, and fails if it tries, even if it catches the error.
import { refused } from './loopback.mjs';

process.on('exit', () => {
  if (refused.length === 0) return;
  console.error(`the program has tried to reach ${[...new Set(refused)].join(', ')}`);
  process.exitCode = 1;
});
