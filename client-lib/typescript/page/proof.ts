import type { Account, Hex, Slot } from '../src/index.js';
import { keccak } from '../src/trie/keccak.js';
import { element } from './dom.js';
import { type Step, steps } from './steps.js';

/** Returns whether the proof ends in the account's own leaf. */
export function exists({ address, accountProof }: Account): boolean {
  return explained(address, accountProof).at(-1)?.fits ?? false;
}

export function showInvalidProof(): void {
  element('root').textContent = 'The proof is invalid: a hash does not match.';
  element('steps').replaceChildren();
}

export function showProof(account: Account): void {
  const { block, address, accountProof, storageProof, storageHash } = account;
  element('root').replaceChildren(
    `The header of block ${block.number} names the state root `,
    code(block.stateRoot.slice(2)),
    '. It came from an execution client, not from the parties. An account’s path in the trie is the hash of its address, ',
    code(keccak(address.slice(2).toLowerCase())),
    '.',
  );
  element('steps').replaceChildren(
    ...items(address, accountProof),
    ...storageProof.flatMap((slot) => [storageRoot(storageHash), ...items(slot.key, slot.proof)]),
  );
}

function storageRoot(hash: Hex): HTMLElement {
  const item = document.createElement('li');
  item.append('The account names the root of its storage, ', code(hash.slice(2)), '.');
  return item;
}

function items(key: Hex, proof: Slot['proof']): HTMLElement[] {
  return explained(key, proof).map(({ hash, digits, kind, fits, next }) => {
    const item = document.createElement('li');
    const mark = document.createElement('mark');
    mark.textContent = digits;
    item.append('A node with this hash, ', code(hash), ', ');
    if (!fits && kind === 'fork') {
      item.append('has nothing for ', mark, ': what you asked for does not exist.');
    } else if (!fits) {
      item.append('is the only one here, and leads to something else: what you asked for does not exist.');
    } else if (kind === 'leaf') {
      item.append('holds the value.');
    } else {
      item.append(
        'names the next one for ',
        mark,
        ': ',
        next === undefined ? 'it is embedded in this one' : code(next),
        '.',
      );
    }
    return item;
  });
}

function code(hash: string): HTMLElement {
  const short = document.createElement('code');
  short.textContent = `${hash.slice(0, 8)}…${hash.slice(-4)}`;
  short.title = hash;
  return short;
}

/** Returns the steps from a trie's root to an address or a slot. */
function explained(key: Hex, proof: Slot['proof']): Step[] {
  return steps(
    keccak(key.slice(2).toLowerCase()),
    proof.map((node) => node.slice(2)),
  );
}
