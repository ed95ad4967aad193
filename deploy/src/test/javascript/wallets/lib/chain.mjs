// Has geth make blocks, when a case says so and not otherwise.
import { keccak256, pad } from 'viem';
import { hex, rpc, sleep, until } from './util.mjs';

export class Chain {
  #mining = Promise.resolve();
  #made = 0;
  /** Waits until the parties have a block. geth cannot trace one that is 128 old. */
  followed = async () => {};

  constructor(url, fork) {
    Object.assign(this, { url, fork });
  }

  async head() {
    return Number(await rpc(this.url, 'eth_blockNumber'));
  }

  /** Makes blocks with the transactions in the pool, and returns the last one's hash. */
  mine(count = 1, { seconds = 12, transactions = null } = {}) {
    const mined = this.#mining.then(async () => {
      let hash;
      for (let i = 0; i < count; i++) hash = await this.#commit(seconds, transactions);
      return hash;
    });
    this.#mining = mined.catch(() => {});
    return mined;
  }

  /** Makes blocks until one has this transaction: the pool takes a moment to offer it. */
  mineWith(hash) {
    return until('the transaction in a block', async () => {
      await this.mine();
      return rpc(this.url, 'eth_getTransactionReceipt', hash);
    });
  }

  /** Makes the first block under Amsterdam's rules, which begin at `time`, and returns its hash. */
  async crossToAmsterdam(time, transactions) {
    const parent = await rpc(this.url, 'eth_getBlockByNumber', 'latest', false);
    this.fork = 'amsterdam';
    return this.mine(1, { seconds: time - Number(parent.timestamp), transactions });
  }

  /** Forgets the blocks after this one, so that the next ones are a reorg. */
  async rewind(number) {
    await rpc(this.url, 'debug_setHead', hex(number));
    await rpc(this.url, 'debug_clearTxpool');
  }

  /** Makes a block every so often, until the function that it returns is called. */
  tick(millis) {
    let isOver = false;
    const ticking = (async () => {
      for (await sleep(millis); !isOver; await sleep(millis)) await this.mine();
    })();
    return () => ((isOver = true), ticking);
  }

  async #commit(seconds, transactions) {
    const parent = await rpc(this.url, 'eth_getBlockByNumber', 'latest', false);
    const number = Number(parent.number) + 1;
    if (number % 32 === 0) await this.followed(number - 32);
    const attributes = {
      timestamp: hex(Number(parent.timestamp) + seconds),
      prevRandao: keccak256(hex(++this.#made * 256)),
      suggestedFeeRecipient: pad('0xfee0', { size: 20 }),
      withdrawals:
        number % 3
          ? []
          : [{ index: hex(number), validatorIndex: '0x1', address: pad('0x57a4e0', { size: 20 }), amount: '0x7' }],
      parentBeaconBlockRoot: parent.hash,
      ...(this.fork === 'amsterdam' && { slotNumber: hex(number + 1000), targetGasLimit: parent.gasLimit }),
    };
    return rpc(this.url, 'testing_commitBlockV1', attributes, transactions, null);
  }
}
