import { type Account, type Client, connect, type Hex, MorphogenError, parseAddress, type Slot } from '../src/index.js';
import { keccak } from '../src/trie/keccak.js';
import { picture } from './noise.js';
import { type Step, steps } from './steps.js';
import { Traffic } from './traffic.js';

/** What the demo tells this page. */
interface Demo {
  /** The web addresses of both parties' coordinators. */
  readonly parties: readonly [readonly string[], readonly string[]];
  /** Those of a party 1 that lies. */
  readonly liar: readonly string[];
  readonly names: readonly { readonly name: string; readonly address: Hex }[];
  /** Somebody who has tokens, and the slot in which the token's contract keeps their number. */
  readonly token: { readonly contract: Hex; readonly holder: Hex; readonly slot: Hex };
}

interface Question {
  readonly address: Hex;
  readonly slot?: Hex;
}

const BETWEEN_LOOKS_MILLIS = 2000;
const traffic = new Traffic();
const demo: Demo = await (await fetch('demo.json')).json();
const honest = await open(demo.parties);
let liar: Client | undefined;

element('question').addEventListener('submit', (event) => {
  event.preventDefault();
  const wanted = element<HTMLInputElement>('address').value.trim();
  const named = demo.names.find(({ name }) => name === wanted);
  void show({ address: named?.address ?? (wanted as Hex) });
});
demo.names.forEach(({ name, address }) => {
  const option = document.createElement('option');
  option.value = name;
  element('names').append(option);
  example(name, address, { address });
});
example('somebody’s tokens', demo.token.contract, { address: demo.token.contract, slot: demo.token.slot });
void followHead();

function open(parties: Demo['parties']): Promise<Client> {
  const notes = new Map<string, string>();
  return connect({
    parties,
    webSocket: traffic.watched(),
    headers: async (number, hash) =>
      ((await (await fetch(`header/${number}/${hash}`)).text()) || undefined) as Hex | undefined,
    notes: { getItem: (key) => notes.get(key) ?? null, setItem: (key, value) => void notes.set(key, value) },
  });
}

function example(name: string, address: Hex, question: Question): void {
  const button = document.createElement('button');
  button.type = 'button';
  button.textContent = name;
  button.addEventListener('click', () => {
    element<HTMLInputElement>('address').value = address;
    void show(question);
  });
  element('examples').append(button);
}

/** Asks the parties, and shows the answer, what went over the network, and the proof. */
async function show({ address: typed, slot }: Question): Promise<void> {
  const buttons = document.querySelectorAll('button');
  buttons.forEach((button) => (button.disabled = true));
  traffic.clear();
  const begin = performance.now();
  try {
    const address = parseAddress(typed);
    const client = element<HTMLInputElement>('lie').checked ? await lying() : honest;
    const account = await (slot === undefined ? client.account(address) : client.storage(address, [slot]));
    const millis = Math.round(performance.now() - begin);
    say('good', amount(account), `${whatItIs(account)}. Proven at block ${account.block.number}, in ${millis} ms.`);
    showProof(account);
  } catch (error) {
    showFailure(error);
  } finally {
    buttons.forEach((button) => (button.disabled = false));
  }
  showTraffic();
}

async function lying(): Promise<Client> {
  liar ??= await open([demo.parties[0], demo.liar]);
  return liar;
}

function amount({ address, accountProof, balance, storageProof: [slot] }: Account): string {
  if (slot !== undefined) {
    return `${slot.value.toLocaleString('en')} tokens`;
  }
  return explained(address, accountProof).at(-1)?.fits ? `${ether(balance)} ETH` : 'No such account';
}

function whatItIs({ address, accountProof, nonce, storageProof: [slot] }: Account): string {
  if (slot !== undefined) {
    return `Of ${demo.token.holder}, in the storage of the token’s contract`;
  }
  return explained(address, accountProof).at(-1)?.fits ? `Nonce ${nonce}` : 'The state has no leaf for it';
}

/** Returns the steps from a trie's root to an address or a slot. */
function explained(key: Hex, proof: Slot['proof']): Step[] {
  return steps(
    keccak(key.slice(2).toLowerCase()),
    proof.map((node) => node.slice(2)),
  );
}

function ether(wei: bigint): string {
  const fraction = (wei % 10n ** 18n).toString().padStart(18, '0').replace(/0+$/, '');
  return (wei / 10n ** 18n).toLocaleString('en') + (fraction && `.${fraction}`);
}

function showFailure(error: unknown): void {
  const failure = error instanceof MorphogenError ? error : undefined;
  if (failure?.reason === 'PROOF_INVALID') {
    say('bad', 'Caught', 'The answers do not match the block’s state root, so this page shows none of them.');
    liar?.resume();
  } else {
    say('bad', 'No answer', failure?.message ?? `${error}`);
  }
  element('steps').replaceChildren();
  element('root').textContent =
    failure?.reason === 'PROOF_INVALID' ? 'The proof is invalid: a hash does not match.' : '';
}

function say(kind: 'good' | 'bad', headline: string, text: string): void {
  const amount = document.createElement('p');
  amount.className = `amount ${kind}`;
  amount.textContent = headline;
  const more = document.createElement('p');
  more.textContent = text;
  element('answer').replaceChildren(amount, more);
}

function showTraffic(): void {
  for (const direction of ['sent', 'received'] as const) {
    const pictures = [0, 1].map((party) => picture(`Party ${party}`, traffic.bytes(party, direction)));
    element(direction).replaceChildren(...pictures);
  }
  element('explanation').hidden = false;
}

function showProof(account: Account): void {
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

/** Shows the newest block that both parties answer, as long as somebody looks at the page. */
async function followHead(): Promise<void> {
  while (true) {
    if (!document.hidden) {
      element('head').textContent = await honest.newest().then(
        ({ number }) => `Both parties answer for block ${number}.`,
        (error) => `${error.message}`,
      );
    }
    await new Promise((resolve) => setTimeout(resolve, BETWEEN_LOOKS_MILLIS));
  }
}

function element<T extends HTMLElement>(id: string): T {
  return document.getElementById(id) as T;
}
