import { test, type TestContext } from 'node:test';

/** Declares a case that `npm run test:quick` leaves out. Not for the EVM, shared vectors or privacy. */
export function slowTest(name: string, body: (t: TestContext) => Promise<void>): void {
  if (process.env.MORPHOGEN_TESTS !== 'quick') {
    test(name, body);
  }
}
