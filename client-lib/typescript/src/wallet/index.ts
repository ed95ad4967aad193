// The entry point of @morphogen/client/evm: an EIP-1193 provider that runs calls in a local EVM.
export type { Fork } from './evm/forks.js';
export { MorphogenError } from '../failure.js';
export type { AsyncNotes } from '../read/note-cache.js';
export { ProviderError } from './rpc/rpc-error.js';
export { connectProvider, type WalletProvider } from './provider.js';
export type { DroppedTransaction, PendingTransaction } from './history/pending-transactions.js';
export type { ListProgress } from './state/public-contracts.js';
export type { SuspectContract } from './state/suspect-contracts.js';
export type { ConsensusSettings } from './light-client/settings.js';
export type { WalletSettings } from './settings.js';
export type { EvmWorker } from './worker/evm-client.js';
export { serveEvm } from './worker/evm-server.js';
