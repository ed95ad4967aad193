// The extension's one provider. The browser may stop this worker at any time, and starts it for the next message.
import { connectProvider, type ProviderError, type WalletProvider, type WalletSettings } from '@morphogen/client/evm';

export type Settings = WalletSettings<string[]>;
/** New settings, or an EIP-1193 request. */
export type Message = { settings: Settings } | { method: string; params: unknown[] };
export type Reply = { result?: unknown; error?: { code: number | undefined; message: string } };

let provider: Promise<WalletProvider> | undefined;
let openRequests = 0;

async function start(): Promise<WalletProvider> {
  const { settings } = await chrome.storage.local.get<Settings>('settings');
  if (settings === undefined) {
    throw new Error('Save the settings first.');
  }
  const ethereum = await connectProvider({ ...settings, startOffline: true });
  ethereum.on('connect', () => void chrome.storage.session.set({ connection: 'Connected to both parties.' }));
  ethereum.on('disconnect', ({ message }: Error) => void chrome.storage.session.set({ connection: message }));
  for (const event of ['problem', 'suspectContract', 'droppedTransaction']) {
    ethereum.on(event, ({ message }: { message: string }) => void chrome.storage.session.set({ warning: message }));
  }
  // Its pings would keep this worker alive, and show both parties that the browser is open.
  ethereum.on('idle', () => {
    if (openRequests === 0) {
      ethereum.close();
      provider = undefined;
      void chrome.storage.session.set({ connection: 'Not connected until the next request.' });
    }
  });
  return ethereum;
}

function running(): Promise<WalletProvider> {
  provider ??= start().catch((error: unknown) => {
    provider = undefined;
    throw error;
  });
  return provider;
}

async function answer(message: Message): Promise<unknown> {
  if ('method' in message) {
    openRequests++;
    try {
      return await (await running()).request(message);
    } finally {
      openRequests--;
    }
  }
  await chrome.storage.local.set({ settings: message.settings });
  (await provider?.catch(() => undefined))?.close();
  provider = undefined;
  await running();
  return null;
}

// The listener is added at once: the message that starts the worker would otherwise be lost.
chrome.runtime.onMessage.addListener((received: Message, _sender, reply: (answer: Reply) => void) => {
  answer(received).then(
    (result) => reply({ result }),
    ({ code, message }: ProviderError) => reply({ error: { code, message } }),
  );
  // This keeps the channel open for the reply.
  return true;
});
