// The extension's one provider. The browser may stop this worker at any time, and starts it for the next message.
import { connectProvider, type ProviderError, type WalletProvider, type WalletSettings } from '@morphogen/client/evm';

export type Settings = WalletSettings<string[]>;
/** New settings, an EIP-1193 request, or the question for the `Connection`. */
export type Message = { settings: Settings } | { method: string; params: unknown[] } | { connection: true };
export type Connection = { text: string; isLost: boolean };
export type Reply = { result?: unknown; error?: { code: number | undefined; message: string } };

const RESTING: Connection = { text: 'Not connected until the next request.', isLost: false };

let provider: Promise<WalletProvider> | undefined;
/** It is not stored, since the connections end with this worker. */
let connection = RESTING;
let openRequests = 0;

async function start(): Promise<WalletProvider> {
  const { settings } = await chrome.storage.local.get<Settings>('settings');
  if (settings === undefined) {
    throw new Error('Save the settings first.');
  }
  const ethereum = await connectProvider({ ...settings, startOffline: true });
  connection = { text: 'Connecting…', isLost: false };
  ethereum.on('connect', () => (connection = { text: 'Connected to both parties.', isLost: false }));
  ethereum.on('disconnect', ({ message }: Error) => (connection = { text: message, isLost: true }));
  for (const event of ['problem', 'suspectContract', 'droppedTransaction']) {
    ethereum.on(event, ({ message }: { message: string }) => {
      void chrome.storage.session.set({ warning: `${new Date().toLocaleString()}: ${message}` });
    });
  }
  // Its pings would keep this worker alive, and show both parties that the browser is open.
  ethereum.on('idle', () => {
    if (openRequests === 0) {
      ethereum.close();
      provider = undefined;
      connection = RESTING;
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
  if ('connection' in message) {
    return connection;
  }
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
  connection = RESTING;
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
