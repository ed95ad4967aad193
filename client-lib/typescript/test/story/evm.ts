// Stands in for the EVM; the README beside the vectors says what its contracts do.
import type { Hex } from '../../src/hex.js';
import type { Clock } from '../../src/wallet/clock.js';
import type { CallState } from '../../src/wallet/evm/evm.js';
import { CODE_OF, type Found, LAST_WAVE, RECENT, WARM_UP_OF } from '../../src/wallet/evm/leaves.js';
import { addressOf, word } from '../../src/wallet/rpc/parameters.js';

/** The codes that warm-ups have read, by their hashes. */
const publicCodes = new Map<string, string>();

const isProxy = (address: string) => /^0x(e\d){20}$/.test(address);
const implementationIn = (slot: any) => `0x${slot.slice(-2).repeat(20)}`;

async function answer(
  clock: Clock,
  _method: string,
  [{ to, data = '0x', rounds }]: readonly any[],
  block: any,
  state: CallState,
) {
  if (rounds !== undefined) {
    return search(to, rounds, state);
  }
  if (to === `0x${'5d'.repeat(20)}`) {
    state.done([]);
    return (state.earlier ?? []).map(({ nonce }) => nonce);
  }
  const found: any = { ...state.first };
  const read: string[] = [];
  const get = async (...leaves: string[]) => {
    const lacks = leaves.filter((leaf) => !(leaf in found));
    Object.assign(found, lacks.length > 0 ? await state.read(lacks, lacks.length) : {});
    read.push(...leaves);
    return found[leaves.at(-1)!];
  };
  let result = '0x';
  if (/^0x(d[1-9]){20}$/.test(to)) {
    for (let slot = 1n; slot <= BigInt(to[3]); slot++) {
      result = await get(to + word(slot));
    }
  } else if (/^0x(f[1-3]){20}$/.test(to)) {
    const { number } = block.header;
    result = await get(to + word(0n));
    if ((Number(data) >> (number % 16)) & 1) {
      await get([to + word(BigInt(number)), `0x${number.toString(16).padStart(40, '0')}`, to + word(1n)][to[3] - 1]);
    }
  } else if (to === `0x${'f4'.repeat(20)}`) {
    for (const digit of data.slice(2)) {
      for (let i = 0; i < Number(digit); i++) {
        await get(to + word(BigInt(read.length)));
      }
      await new Promise<void>((resume) => clock.after(1000, resume));
    }
  } else if (isProxy(to)) {
    await get(to);
    const inside = async (leaf: string) => found[WARM_UP_OF + to]?.[leaf] ?? (await get(leaf));
    const implementation = implementationIn(await inside(to + word(0n)));
    const { codeHash } = await inside(implementation);
    result = found[WARM_UP_OF + to]?.[implementation] ? publicCodes.get(codeHash) : await get(CODE_OF + implementation);
    read.push(CODE_OF + implementation);
    await get(to + word(1n));
  } else if (/^0x(c[cd]){20}$/.test(to)) {
    const tokens = data
      .slice(10)
      .match(/.{64}/g)
      .map((one: string) => `0x${one.slice(24)}`);
    await get(...tokens);
    const slots: string[] = tokens.map((token: string) => token + word(BigInt(data.slice(0, 10))));
    result = await get(...slots);
    const held = slots.filter((slot) => to.endsWith('cd') && BigInt(found[slot]) > 0n);
    await get(...held.map((slot) => slot.slice(0, 42) + found[slot]));
  } else {
    await get(addressOf('to', to));
  }
  state.done(read);
  return result;
}

async function search(to: string, rounds: readonly any[], state: CallState) {
  const given = Object.keys(state.first);
  for (const {
    needs = [],
    needsAll,
    guesses: { accounts = [], slots = [], codes = [], ownSlots = 0 } = {},
  } of rounds) {
    const lacks = [
      ...needs,
      ...accounts,
      ...slots.map((one: string) => one + word(1n)),
      ...codes.map((one: string) => CODE_OF + one),
      ...Array.from({ length: ownSlots }, (_, i) => to + word(BigInt(i + 1))),
    ];
    given.push(...Object.keys(await state.read(lacks, needsAll ? lacks.length : needs.length)));
  }
  state.done(rounds.flatMap(({ needs = [] }) => needs));
  return given.filter((name) => name !== LAST_WAVE && name !== RECENT).sort();
}

async function warmUp(contracts: readonly Hex[], _block: unknown, read: (lacks: readonly string[]) => Promise<Found>) {
  await read(contracts.map((one) => CODE_OF + one));
  const leaves: Record<Hex, string[]> = Object.fromEntries(contracts.map((one) => [one, [one]]));
  for (const proxy of contracts.filter(isProxy)) {
    const slot = proxy + word(0n);
    const implementation = implementationIn((await read([slot]))[slot]);
    const found: any = await read([implementation, CODE_OF + implementation]);
    publicCodes.set(found[implementation].codeHash, found[CODE_OF + implementation]);
    leaves[proxy].push(slot, implementation, CODE_OF + implementation);
  }
  return leaves;
}

export const storyEvm = (clock: Clock) => ({ answer: answer.bind(undefined, clock), warmUp });
