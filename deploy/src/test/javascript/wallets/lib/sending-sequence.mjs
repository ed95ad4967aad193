// One account's transactions, and all that can befall them between an endpoint and geth, which is its relay.
import { keccak256 } from 'viem';
import { expect, expectError } from './context.mjs';
import { accountOf, ask, rpc, until } from './util.mjs';
import { PAYEE } from './world.mjs';

const GRACE_BLOCKS = 25;
const MAX_REORG_BLOCKS = 3;
const FIRST_FEE = 2n * 10n ** 9n;

export class SendingSequence {
  /** @type {({ raw: string, fee: bigint } | undefined)[]} What is mined or in the pool, by nonce. */
  #live = [];
  /** @type {Set<string>} */
  #hashes = new Set();
  #mined = 0;
  #blocks = 0;

  constructor(c, endpoint, user, random) {
    Object.assign(this, { c, endpoint, user, random });
  }

  /** Sends with the endpoint's nonce, as a library does. After a drop, that may be the same transaction again. */
  async send() {
    const nonce = await this.#nonce(this.endpoint.url, 'pending');
    await this.#submit(this.endpoint.url, nonce, FIRST_FEE);
    return nonce;
  }

  async replace() {
    const nonce = await this.#anyInPool();
    await this.#submit(this.endpoint.url, nonce, 2n * this.#live[nonce].fee);
  }

  /** The endpoint learns of such a replacement only from its block. */
  async replaceElsewhere() {
    if (!this.#live[this.#mined]) await this.send();
    await this.#submit(this.c.node, this.#mined, 2n * this.#live[this.#mined].fee);
    await this.#makeBlocks(1, [this.#live[this.#mined].raw]);
  }

  async drop() {
    this.#live[await this.#anyInPool()] = undefined;
    await this.#refillPool();
    await this.#makeBlocks(GRACE_BLOCKS + 1);
  }

  /** Another caller's transactions, all at once, while one of the user's is pending. */
  async oversized() {
    await this.#sendFromEmptyAccounts(3, 530_000, /^oversized data/);
  }

  async refused() {
    await this.#sendFromEmptyAccounts(12, 130_000, /^insufficient funds/);
  }

  async mine() {
    const ready = this.#live.slice(this.#mined, this.#firstFree()).map(({ raw }) => raw);
    await this.#makeBlocks(1, ready.slice(0, 1 + this.random.below(3)));
  }

  async reorg() {
    await this.mine();
    await this.compare();
    const depth = 1 + this.random.below(Math.min(this.#blocks, MAX_REORG_BLOCKS));
    await this.c.chain.rewind((await this.c.chain.head()) - depth);
    this.#blocks -= depth;
    await this.#makeBlocks(depth + 1);
    await this.#refillPool();
  }

  /** A block comes while the endpoint is off. */
  async restart() {
    await this.endpoint.stop();
    const next = this.#live[this.#mined];
    await this.c.chain.mine(1, { transactions: next ? [next.raw] : [] });
    this.endpoint = this.c.stopAtEnd(await this.endpoint.again());
    await this.#makeBlocks(1);
  }

  /** Fills all gaps, and mines everything. */
  async finish() {
    while (this.#mined < this.#live.length) {
      await (this.#live[this.#mined] ? this.mine() : this.send());
    }
  }

  /** Requires geth's nonces, and its answers about all transactions so far. */
  async compare() {
    const same = (...call) => this.c.sameAt(this.endpoint.url, ...call);
    await until('the pool', async () => (await this.#nonce(this.c.node, 'pending')) === this.#firstFree());
    for (const tag of ['pending', 'latest']) await same('eth_getTransactionCount', this.user.address, tag);
    for (const hash of this.#hashes) {
      await same('eth_getTransactionReceipt', hash);
      await same('eth_getTransactionByHash', hash);
    }
  }

  async #sendFromEmptyAccounts(count, bytes, words) {
    await this.#anyInPool();
    const fields = { to: PAYEE, data: `0x${'00'.repeat(bytes)}`, gas: 16_000_000n, gasPrice: FIRST_FEE, chainId: 1 };
    const signed = await Promise.all(
      Array.from({ length: count }, (_, i) => accountOf(`empty ${i}`).signTransaction(fields)),
    );
    for (const reply of await Promise.all(signed.map((raw) => ask(this.endpoint.url, 'eth_sendRawTransaction', raw)))) {
      expectError("a stranger's transaction", reply, words);
    }
  }

  #firstFree() {
    return [...this.#live, undefined].indexOf(undefined);
  }

  async #nonce(url, tag) {
    return Number(await rpc(url, 'eth_getTransactionCount', this.user.address, tag));
  }

  async #anyInPool() {
    const nonces = [...this.#live.keys()].filter((nonce) => nonce >= this.#mined && this.#live[nonce]);
    return nonces.length > 0 ? this.random.oneOf(...nonces) : this.send();
  }

  async #submit(url, nonce, fee) {
    const payment = { to: PAYEE, value: BigInt(this.random.below(2)), gas: 300_000n, chainId: 1, nonce };
    const raw = await this.user.signTransaction({ ...payment, maxFeePerGas: fee, maxPriorityFeePerGas: fee / 10n });
    expect('the hash', await rpc(url, 'eth_sendRawTransaction', raw), keccak256(raw));
    this.#hashes.add(keccak256(raw));
    this.#live[nonce] = { raw, fee };
  }

  async #makeBlocks(count, transactions = []) {
    await this.c.chain.mine(count, { transactions });
    await this.c.settled(this.endpoint.url);
    this.#blocks += count;
    this.#mined = await this.#nonce(this.c.node, 'latest');
  }

  /** geth can only empty its pool, and does not refill it after a rewind as it does after a real reorg. */
  async #refillPool() {
    await rpc(this.c.node, 'debug_clearTxpool');
    for (const { raw } of this.#live.slice(this.#mined).filter(Boolean)) {
      await until('the pool', async () => {
        const { error } = await ask(this.c.node, 'eth_sendRawTransaction', raw);
        return !error || error.message === 'already known';
      });
    }
  }
}
