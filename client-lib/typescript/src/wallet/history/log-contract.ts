import { MorphogenError } from '../../failure.js';
import type { Hex } from '../../hex.js';

/** A contract for which the user accepts unverified logs from the upstream. */
export interface LogContract {
  /** The contract's address, in lower case. */
  readonly address: Hex;
  /** The contract's deployment block; earlier blocks are assumed to have none of its logs. */
  readonly firstBlock: number;
}

const FORM = /^(0x[0-9a-f]{40})(?:@(\d{1,15}))?$/;

/** Parses the `publicLogs` setting, whose entries are ADDRESS or ADDRESS@DEPLOYMENT_BLOCK. */
export function logContractsOf(texts: readonly string[] = []): LogContract[] {
  const firstBlocks = new Map<Hex, number>();
  for (const text of Array.isArray(texts) ? texts : ['']) {
    const [, address, block = '0'] = FORM.exec(String(text).toLowerCase()) ?? [];
    if (address === undefined) {
      refuse(
        'must be a list of ADDRESS or ADDRESS@BLOCK: 0x and 40 hex digits, then the decimal number of the block in ' +
          'which the contract was deployed.',
      );
    }
    if ((firstBlocks.get(address as Hex) ?? Number(block)) !== Number(block)) {
      refuse('an address is listed with two different blocks.');
    }
    firstBlocks.set(address as Hex, Number(block));
  }
  return [...firstBlocks].map(([address, firstBlock]) => ({ address, firstBlock }));
}

function refuse(why: string): never {
  throw new MorphogenError('REQUEST_INVALID', `publicLogs: ${why}`);
}
