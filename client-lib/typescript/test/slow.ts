import { test, type TestContext } from 'node:test';

export const isQuick = process.env.MORPHOGEN_TESTS === 'quick';

/** Declares a case that `npm run test:quick` leaves out. Not for shared vectors or privacy. */
export function slowTest(name: string, body: (t: TestContext) => Promise<void>): void {
  if (!isQuick) {
    test(name, body);
  }
}
