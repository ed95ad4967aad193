import { utf8ToBytes } from '@noble/hashes/utils.js';
import type { Hex } from '../../hex.js';
import { hashOfBytes } from '../blocks/rlp-shape.js';
import { CODE_OF, type Leaf } from '../evm/leaves.js';
import { ACTIONS } from '../evm/placeholders.js';
import { type CallSize, MAX_ORDINARY } from '../schedule/call-size.js';
import { addressesIn, innerCalls, selectorOf, type Target } from './call-data.js';
import { sizeOfCalls } from './call-sizing.js';
import { accountOf, isCode, isLeaf } from './leaf.js';

/** The properties of an RPC request that determine how its lookups are scheduled and padded. Holds private data. */
export interface CallProfile {
  /** A hash that is equal for RPC requests that probably read the same state. */
  readonly key: string;
  /**
   * Hashes of the (contract, selector) pairs called. The first call to a pair always causes a burst, so the parties
   * cannot tell whether the call's state was cached.
   */
  readonly targets: readonly string[];
  /** The addresses of the called contracts, outermost first. */
  readonly called: readonly Hex[];
  /** The accounts and code that the RPC request's parameters mention, to prefetch before the EVM has run the call. */
  readonly named: readonly Leaf[];
  readonly size: CallSize;
  /** Whether every called contract is public or has its code in the RPC request. */
  readonly isListed: boolean;
}

/** The addresses of the public contracts. */
export interface Listed {
  has(address: Hex): boolean;
}

const ADDRESS = 40;

const keyOf = (text: string): string => hashOfBytes(utf8ToBytes(text));
const digits = (field: unknown): string => (typeof field === 'string' ? field.toLowerCase().replace(/^0x/, '') : '');
const fieldsOf = (value: unknown): Record<string, unknown> => (value ?? {}) as Record<string, unknown>;
const itemsOf = (value: unknown): unknown[] => (Array.isArray(value) ? value : []);

/**
 * Describes an RPC request that needs no EVM, such as eth_getBalance, for the scheduler. The first eth_getCode of each
 * address always causes a burst, so the parties cannot tell whether the code was cached.
 */
export function profileOf(leaves: readonly Leaf[], listed: Listed): CallProfile {
  const ofListed = (leaf: Leaf): boolean => listed.has(accountOf(leaf));
  const codes = leaves.filter(isCode);
  const targets = leaves.filter((leaf) => leaf !== accountOf(leaf));
  return {
    key: keyOf(leaves.join('')),
    targets: codes,
    called: [],
    named: [],
    size: { selector: '', targets: targets.length, listed: targets.filter(ofListed).length, warmedUp: 0 },
    isListed: codes.every(ofListed),
  };
}

/**
 * Describes an RPC request that runs in the EVM, such as eth_call, for the scheduler. Tolerates malformed parameters,
 * which the EVM rejects later.
 */
export function profileOfCalls(method: string, parameters: readonly unknown[], listed: Listed): CallProfile {
  const blocks =
    method === 'eth_simulateV1'
      ? itemsOf(fieldsOf(parameters[0]).blockStateCalls).map(fieldsOf)
      : [{ calls: [parameters[0]], stateOverrides: parameters[2] }];
  const calls = blocks.flatMap((block) => itemsOf(block.calls)).map(callOf);
  const withOwnCode = new Set(['', ...blocks.flatMap(({ stateOverrides }) => overriddenCode(stateOverrides))]);
  const isListed = (address: string): boolean => listed.has(`0x${address}`);
  const targets = calls.flatMap(({ outer, inner }) => [outer, ...inner]);
  const called = [...new Set(targets.map(({ contract }) => contract))];
  const listedInData = calls.flatMap(({ outer }) => [...addressesIn(outer.data, isListed)]).filter(isListed);
  const hasCode = (address: string): boolean => isListed(address) || withOwnCode.has(address);
  // A request gets the leaves that are remembered under its key, so other code must not share that key.
  const overrides = blocks
    .filter(({ stateOverrides }) => Object.keys(fieldsOf(stateOverrides)).length > 0)
    .map(({ stateOverrides }) => JSON.stringify(stateOverrides, (_, one) => (typeof one === 'bigint' ? '' : one)));
  const named = [
    ...calls.map(({ from }) => `0x${from || '0'.repeat(ADDRESS)}`),
    ...called.flatMap((one) => [`0x${one}`, `${CODE_OF}0x${one}`]),
    ...listedInData.map((one) => `0x${one}`),
  ];
  const profile = {
    key: keyOf([...calls.map(({ from, outer }) => `${from} ${outer.contract} ${outer.data}`), ...overrides].join('\n')),
    targets: [...new Set(targets.map(({ contract, data }) => contract + selectorOf(data)))],
    called: called.map((one): Hex => `0x${one}`).filter(isLeaf),
    named: [...new Set(named)].filter(isLeaf),
    size: sizeOfCalls(calls, isListed, hasCode),
    isListed: called.every(hasCode),
  };
  return method === 'eth_estimateGas' ? asEstimate(profile) : profile;
}

/**
 * A transaction is deep rather than broad, however long its data, and even a listed router soon calls a contract that
 * is not public. So its estimate takes small waves with code from the start. A token's transfer or approval seldom
 * reaches another contract.
 */
function asEstimate(profile: CallProfile): CallProfile {
  const { selector, targets } = profile.size;
  return ACTIONS.has(parseInt(selector, 16)) || targets > MAX_ORDINARY
    ? profile
    : { ...profile, size: { selector, targets: 1, listed: 0, warmedUp: 0 }, isListed: false };
}

function callOf(call: unknown): { from: string; outer: Target; inner: Target[] } {
  const fields = fieldsOf(call);
  const data = digits(fields.input ?? fields.data);
  const outer = { contract: digits(fields.to).slice(0, ADDRESS), data };
  return { from: digits(fields.from), outer, inner: innerCalls(data) };
}

function overriddenCode(overrides: unknown): string[] {
  return Object.entries(fieldsOf(overrides))
    .filter(([, account]) => typeof fieldsOf(account).code === 'string')
    .map(([address]) => digits(address));
}
