// The popup has no provider of its own: it asks the worker.
import type { Connection, Message, Reply, Settings } from './worker.js';

/** A balance is marked as old after a block's time. */
const FRESH_SECONDS = 12;

const field = (id: string): HTMLInputElement => document.getElementById(id) as HTMLInputElement;

/** What `#answer` shows. The answer to an earlier request is dropped. */
let shown: { readAt?: number } = {};
let isLost = false;

async function ask(message: Message): Promise<unknown> {
  const { result, error } = await chrome.runtime.sendMessage<Reply>(message);
  if (error !== undefined) {
    throw new Error(error.message);
  }
  return result;
}

function setText(id: string, text: string): void {
  // A screen reader would repeat an unchanged text.
  if (field(id).textContent !== text) {
    field(id).textContent = text;
  }
}

function show(text: string, what: typeof shown = {}): void {
  shown = what;
  setText('answer', text);
  showAge();
}

function showAge(): void {
  const { readAt } = shown;
  const seconds = Math.floor((Date.now() - (readAt ?? 0)) / 1000);
  const isOld = readAt !== undefined && (isLost || seconds >= FRESH_SECONDS);
  setText('age', readAt === undefined ? '' : `Read ${seconds} s ago.${isOld ? ' It may be out of date.' : ''}`);
  field('answer').classList.toggle('old', isOld);
}

/** The provider fails a request that takes too long, so no action needs a time limit of its own. */
function onSubmit(form: string, action: () => Promise<[text: string, what?: typeof shown]>): void {
  field(form).addEventListener('input', () => show(''));
  field(form).addEventListener('submit', (event) => {
    event.preventDefault();
    const mine = {};
    show('Waiting…', mine);
    void action()
      .catch(({ message }: Error): [string] => [message])
      .then(([text, what]) => shown === mine && show(text, what));
  });
}

async function showStatus(): Promise<void> {
  const connection = await ask({ connection: true }).then(
    (found) => found as Connection,
    ({ message }: Error) => ({ text: message, isLost: true }),
  );
  isLost = connection.isLost;
  setText('connection', connection.text);
  setText('warning', (await chrome.storage.session.get<string>('warning')).warning ?? '');
}

onSubmit('configure', async () => {
  await ask({ settings: JSON.parse(field('settings').value) as Settings });
  return ['Saved.'];
});
onSubmit('read', async () => {
  const balance = await ask({ method: 'eth_getBalance', params: [field('address').value.trim(), 'latest'] });
  return [`${BigInt(balance as string)} wei`, { readAt: Date.now() }];
});
// The worker is asked, since it cannot announce that the browser has stopped it.
setInterval(() => {
  showAge();
  void showStatus();
}, 500);

const { settings } = await chrome.storage.local.get<Settings>('settings');
if (settings !== undefined) {
  field('settings').value = JSON.stringify(settings, null, 1);
}
await showStatus();
