import type { Account, Hex } from '../src/index.js';
import type { Demo } from './demo.js';
import { element, paragraph } from './dom.js';
import type { Outcome } from './link.js';
import { picture } from './noise.js';
import { exists, showInvalidProof, showProof } from './proof.js';
import type { Traffic } from './traffic.js';

const ETHER_DECIMALS = 18;

/** Asks for an address's ether, or for its tokens. */
export interface Question {
  readonly address: Hex;
  readonly token?: Demo['token'];
}

export function showNothing(): void {
  element('answer').replaceChildren();
  element('explanation').hidden = true;
}

/** Shows a headline and a sentence in place of the last answer and its explanation. */
export function say(kind: 'good' | 'bad' | 'waiting', headline: string, text: string): void {
  showNothing();
  element('answer').append(paragraph(headline, `amount ${kind}`), paragraph(text));
}

/** Shows the answer, what went over the network, and the proof; or else why there is no answer. */
export function showOutcome(question: Question, outcome: Outcome): void {
  switch (outcome.kind) {
    case 'proven': {
      const { account, millis, traffic } = outcome;
      const [amount, whose] = described(question, account);
      say('good', amount, `${whose}. Proven at block ${account.block.number}, in ${millis} ms.`);
      showProof(account);
      return showTraffic(traffic);
    }
    case 'caught':
      say('bad', 'Caught', 'The answers do not match the block’s state root, so this page shows none of them.');
      showInvalidProof();
      return showTraffic(outcome.traffic);
    case 'failed':
      return say('bad', 'No answer', `${outcome.why} This page asks again once both parties answer.`);
  }
}

function described({ address, token }: Question, account: Account): [amount: string, whose: string] {
  if (token !== undefined) {
    const tokens = decimal(account.storageProof[0].value, token.decimals);
    return [`${tokens} tokens`, `Of ${address}, in the storage of the token’s contract`];
  }
  return exists(account)
    ? [`${decimal(account.balance, ETHER_DECIMALS)} ETH`, `Of ${address}, with nonce ${account.nonce}`]
    : ['No such account', `The state has no leaf for ${address}`];
}

function decimal(units: bigint, decimals: number): string {
  const one = 10n ** BigInt(decimals);
  const fraction = (units % one).toString().padStart(decimals, '0').replace(/0+$/, '');
  return (units / one).toLocaleString('en') + (fraction && `.${fraction}`);
}

function showTraffic(traffic: Traffic): void {
  for (const direction of ['sent', 'received'] as const) {
    const pictures = [0, 1].map((party) => picture(`Party ${party}`, traffic.bytes(party, direction)));
    element(direction).replaceChildren(...pictures);
  }
  element('explanation').hidden = false;
}
