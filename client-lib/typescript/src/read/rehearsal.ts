import { create, fromBinary, toBinary } from '@bufbuild/protobuf';
import { bytesToHex, hexToBytes, randomBytes } from '@noble/hashes/utils.js';
import type { WebSocketClass } from '../transport/call.js';
import type { CommonView } from '../view/common.js';
import { QueryAnswerSchema, QueryRequestSchema } from '../generated/morphogen/v1/query_pb.js';
import { Vouching } from '../view/headers.js';
import { Lookups } from '../pir/lookup.js';
import type { Manifest } from '../view/manifest.js';
import { Nodes } from '../transport/nodes.js';
import { NONE, Overflows } from '../pir/overflows.js';
import { askForAccounts } from './question.js';
import { readAccount, unpacked } from '../trie/account.js';
import { reference, topNode } from '../trie/nodes.js';
import { proofOf } from '../trie/prover.js';
import { verify } from '../trie/verifier.js';

/** How often a question is rehearsed. Browsers compile code again, to faster code, after it has run some times. */
const TIMES = 5;
/** Leaves of a group in a table of accounts. */
const LEAVES = 64;
/** An account with one ether that has never sent anything, as groups hold it. */
const STORED = 'cc80880de0b6b3a76400008080';

/**
 * Does all that questions take, but asks nobody. A browser compiles code when it first runs: without this, a page's
 * first question takes several times the work of later ones.
 *
 * @param asked ends the rehearsal when a real question comes, which would have to wait
 */
export async function rehearse({ agreement, manifest, views }: CommonView, asked: AbortSignal): Promise<void> {
  const nodes = [0, 1].map((party) => new Nodes({ party, token: '', webSocket: answering(party, manifest) }, 'ws'));
  const pair = [nodes[0], nodes[1]] as const;
  const close = () => nodes.forEach((of) => of.close());
  asked.addEventListener('abort', close);
  const epochs = agreement.epochs.slice(-1).map((newest) => ({ ...newest, overflow: NONE }));
  const view = { views, manifest, agreement: { ...agreement, epochs } };
  const lookups = new Lookups({ current: async () => view }, pair, new Overflows(pair));
  try {
    const at = await lookups.at('latest');
    for (let i = 0; i < TIMES && !asked.aborted; i++) {
      rehearseProof();
      await askForAccounts(at, new Vouching(undefined), [{ address: bytesToHex(randomBytes(20)), slots: [] }]);
    }
  } finally {
    close();
  }
}

/** Returns a kind of WebSocket that leads nowhere: it answers each query at once, with rows of zeros. */
function answering(party: number, { tables }: Manifest): WebSocketClass {
  return class {
    binaryType: BinaryType = 'blob';
    onclose = null;
    onerror = null;
    onmessage: ((message: MessageEvent) => void) | null = null;

    constructor() {
      this.answer(JSON.stringify({ party }));
    }

    send(query: Uint8Array<ArrayBuffer>): void {
      const asked = fromBinary(QueryRequestSchema, query);
      const { rowBytes } = tables.get(asked.table)!.schema;
      const ways = asked.ways.map(({ way, keys }) => ({ way, rows: new Uint8Array(keys.length * rowBytes) }));
      const answer = create(QueryAnswerSchema, { queryId: asked.queryId, outcome: { case: 'rows', value: { ways } } });
      this.answer(toBinary(QueryAnswerSchema, answer).buffer);
    }

    close(): void {}

    private answer(data: string | ArrayBuffer): void {
      queueMicrotask(() => this.onmessage?.({ data } as MessageEvent));
    }
  };
}

/** Checks the proof of an account in a made trie that has only one group. */
function rehearseProof(): void {
  const keys = Array.from({ length: LEAVES }, (_, i) => (i + LEAVES).toString(16).repeat(32));
  const group = hexToBytes(keys.map((key) => key + STORED).join(''));
  const leaves = keys.map((key) => ({ key, value: unpacked(STORED) }));
  const root = reference(topNode(leaves, 0));
  const branches = () => [];
  const proof = proofOf('', root, keys[0], branches, () => [group]);
  readAccount(verify(root, keys[0], proof)!);
}
