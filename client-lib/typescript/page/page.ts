import { type Block, parseAddress } from '../src/index.js';
import { type Question, say, showNothing, showOutcome } from './answer.js';
import { type Demo, knownDemo } from './demo.js';
import { element, setText } from './dom.js';
import { type Health, watchHealth } from './health.js';
import { Link } from './link.js';

/** For so long an answer is not marked as old merely because there are newer blocks. */
const FRESH_SECONDS = 12;

/** The question in the field, and what has become of it. */
interface Asked {
  readonly question: Question;
  hasFailed?: boolean;
  proven?: { readonly block: Block; readonly at: number };
}

const field = element<HTMLInputElement>('address');
const honest = new Link(({ parties }) => parties);
const lying = new Link(({ parties, liar }) => [parties[0], liar]);
let asked: Asked | undefined;
let health: Health = { kind: 'waiting' };

element('question').addEventListener('submit', (event) => {
  event.preventDefault();
  askForField();
});
field.addEventListener('input', () => {
  setAsked(undefined);
  showNothing();
});
setInterval(showAge, 1000);
void watchHealth((found) => {
  health = found;
  showExamples(knownDemo());
  showHealth();
  showAge();
  if (health.kind === 'answering' && asked?.hasFailed) {
    void ask(asked.question);
  }
});

function askForField(): void {
  const typed = field.value.trim();
  try {
    void ask({ address: parseAddress(knownDemo()?.names.find(({ name }) => name === typed)?.address ?? typed) });
  } catch {
    setAsked(undefined);
    const mistake = /^(0x)?[0-9a-f]{40}$/i.test(typed)
      ? 'Its checksum (EIP-55) does not match. Check it for a typo.'
      : 'An address is 0x and 40 hex digits.';
    say('bad', 'Not an address', mistake);
  }
}

async function ask(question: Question): Promise<void> {
  const mine: Asked = { question };
  setAsked(mine);
  say('waiting', 'Waiting…', 'The answer needs both parties.');
  const { address, token } = question;
  // The user has ordered its lies.
  lying.forgive();
  const link = element<HTMLInputElement>('lie').checked ? lying : honest;
  const outcome = await link.read(token ? { address: token.contract, slots: [token.slot] } : { address });
  if (asked === mine) {
    // A corrupted answer is no reason to ask again: the repetition could tell the liar what was asked.
    mine.hasFailed = outcome.kind === 'failed';
    if (outcome.kind === 'proven') {
      mine.proven = { block: outcome.account.block, at: Date.now() };
    }
    showOutcome(question, outcome);
    showAge();
  }
}

function setAsked(next: Asked | undefined): void {
  asked = next;
  showAge();
}

function showExamples(demo: Demo | undefined): void {
  if (demo === undefined || element('examples').hasChildNodes()) {
    return;
  }
  element('names').append(...demo.names.map(({ name }) => new Option('', name)));
  element('examples').append(
    ...demo.names.map(({ name, address }) => example(name, { address })),
    example('somebody’s tokens', { address: demo.token.holder, token: demo.token }),
  );
}

function example(name: string, question: Question): HTMLElement {
  const button = Object.assign(document.createElement('button'), { type: 'button', textContent: name });
  button.addEventListener('click', () => {
    field.value = question.address;
    void ask(question);
  });
  return button;
}

function showHealth(): void {
  element('head').className = health.kind === 'failed' ? 'bad' : 'quiet';
  switch (health.kind) {
    case 'waiting':
      return setText('head', 'Waiting for the parties…');
    case 'answering':
      return setText('head', `Both parties answer for block ${health.block.number}.`);
    case 'failed':
      return setText('head', `${health.why} This page keeps trying.`);
  }
}

/** Says how old the answer is, and marks it once it may be out of date. */
function showAge(): void {
  const [text, isOld] = asked?.proven === undefined ? ['', false] : ageOf(asked.proven);
  setText('age', text);
  element('result').classList.toggle('old', isOld);
}

function ageOf({ block, at }: NonNullable<Asked['proven']>): [text: string, isOld: boolean] {
  const seconds = Math.floor((Date.now() - at) / 1000);
  const read = `Read ${seconds < 120 ? `${seconds} s` : `${Math.floor(seconds / 60)} min`} ago.`;
  if (health.kind !== 'answering') {
    return [`${read} It may be out of date.`, true];
  }
  return health.since >= at && health.block.hash !== block.hash
    ? [`${read} The chain has moved on to block ${health.block.number}; ask again for that.`, seconds >= FRESH_SECONDS]
    : [read, false];
}
