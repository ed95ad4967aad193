import assert from 'node:assert/strict';
import type { WalletNode } from '../../src/wallet/wallet-node.js';

/** The steps of a story that concern what becomes of the user's transactions. */
export class StorySending {
  private reply: any = { result: null };
  private lookups = 0;
  notice = '';

  /** Answers eth_getTransactionByHash as the relay. */
  async lookUp(): Promise<unknown> {
    this.lookups++;
    assert.notEqual(this.reply, 'away');
    return this.reply.error ? Promise.reject(this.reply.error) : this.reply.result;
  }

  play(name: string, value: any, { pending }: WalletNode, notes: ReadonlyMap<string, string>): void {
    switch (name) {
      case 'relayLookup':
        this.reply = value;
        return;
      case 'relayLookups':
        return assert.equal(this.lookups, value);
      case 'forget':
        return void pending.forget(value);
      case 'pending':
        return assert.deepEqual(
          pending.list().map(({ nonce }) => nonce),
          value,
        );
      case 'notice':
        return assert.match(this.notice, new RegExp(value));
      case 'storedTransactions':
        return assert.equal(JSON.parse(notes.get('morphogen-sent-1') ?? '[]').length, value);
      default:
        assert.fail(`no step: ${name}`);
    }
  }
}
