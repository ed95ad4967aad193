// The popup has no provider of its own: it asks the worker.
import type { Message, Reply, Settings } from './worker.js';

const field = (id: string): HTMLInputElement => document.getElementById(id) as HTMLInputElement;

async function ask(message: Message): Promise<unknown> {
  const { result, error } = await chrome.runtime.sendMessage<Reply>(message);
  if (error !== undefined) {
    throw new Error(error.message);
  }
  return result;
}

function onSubmit(form: string, action: () => Promise<string>): void {
  const show = (text: string): void => void (field('answer').textContent = text);
  field(form).addEventListener('submit', (event) => {
    event.preventDefault();
    show('Waiting…');
    action().then(show, ({ message }: Error) => show(message));
  });
}

async function showStatus(): Promise<void> {
  for (const id of ['connection', 'warning']) {
    field(id).textContent = (await chrome.storage.session.get<string>(id))[id] ?? '';
  }
}

onSubmit('configure', async () => {
  await ask({ settings: JSON.parse(field('settings').value) as Settings });
  return 'Saved.';
});
onSubmit('read', async () => {
  const balance = await ask({ method: 'eth_getBalance', params: [field('address').value.trim(), 'latest'] });
  return `${BigInt(balance as string)} wei`;
});
chrome.storage.session.onChanged.addListener(() => void showStatus());

const { settings } = await chrome.storage.local.get<Settings>('settings');
if (settings !== undefined) {
  field('settings').value = JSON.stringify(settings, null, 1);
}
await showStatus();
