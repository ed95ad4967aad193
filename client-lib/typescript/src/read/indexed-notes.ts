import { within } from '../wallet/clock.js';

const DATABASE = 'morphogen';
const STORE = 'notes';

interface IndexedNotes {
  getItem(key: string): Promise<string | undefined>;
  setItem(key: string, value: string): Promise<unknown>;
}

/**
 * Returns notes in IndexedDB, which workers have instead of `localStorage`. Returns undefined if there is none, if it is
 * barred, or if another worker uses them: each would overwrite the other's.
 */
export async function indexedNotes(timeoutMillis: number): Promise<IndexedNotes | undefined> {
  const probe = transact('readonly', (store) => store.count());
  if (
    !(await within(timeoutMillis, probe, () => new Error('IndexedDB does not answer.'))
      .then(lockForGood)
      .catch(() => false))
  ) {
    return undefined;
  }
  return {
    getItem: (key) => transact<string | undefined>('readonly', (store) => store.get(key)),
    setItem: (key, value) => transact('readwrite', (store) => store.put(value, key)),
  };
}

/** Returns whether this worker has got the lock, which it then holds until it ends. */
function lockForGood(): Promise<boolean> {
  return new Promise((resolve, reject) => {
    const hold = (lock: Lock | null): Promise<never> | undefined => {
      resolve(lock !== null);
      return lock === null ? undefined : new Promise(() => {});
    };
    navigator.locks.request(DATABASE, { ifAvailable: true }, hold).catch(reject);
  });
}

/** Resolves once the transaction is on disk. Each has a connection of its own, so none is left to close. */
function transact<T>(mode: IDBTransactionMode, ask: (store: IDBObjectStore) => IDBRequest<T>): Promise<T> {
  return new Promise<IDBDatabase>((resolve, reject) => {
    const opening = indexedDB.open(DATABASE, 1);
    opening.addEventListener('upgradeneeded', () => opening.result.createObjectStore(STORE));
    opening.addEventListener('success', () => resolve(opening.result));
    opening.addEventListener('error', () => reject(new Error('IndexedDB cannot be opened.')));
  }).then((database) =>
    new Promise<T>((resolve, reject) => {
      const transaction = database.transaction(STORE, mode, { durability: 'strict' });
      const request = ask(transaction.objectStore(STORE));
      transaction.addEventListener('complete', () => resolve(request.result));
      transaction.addEventListener('abort', () => reject(new Error('IndexedDB has aborted a transaction.')));
    }).finally(() => database.close()),
  );
}
