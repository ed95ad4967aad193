import type { Log } from '@ethereumjs/evm';
import { type Input, RLP } from '@ethereumjs/rlp';
import { bytesToHex, concatBytes, hexToBytes, KECCAK256_RLP_ARRAY_S, KECCAK256_RLP_S } from '@ethereumjs/util';
import { Bloom } from '@ethereumjs/vm';
import { keccak_256 } from '@noble/hashes/sha3.js';
import type { BlockHeader } from '../../view/block-header.js';
import { HeaderJson } from '../blocks/header-json.js';
import { ListTrie } from '../blocks/list-trie.js';
import { type Fields, quantity, word } from '../rpc/parameters.js';
import { invalid } from '../rpc/rpc-error.js';
import type { CallBlock } from './environment.js';
import { errorOf, REVERTED } from './failures.js';
import { type Fork, isAtLeast } from './forks.js';
import type { Outcome } from './machine.js';
import { blobScheduleOf, GAS_PER_BLOB, nextBaseFee, nextExcess } from './next-fees.js';
import { type BlockPlan, type SimulatedCall, SIMULATION_CODE, type SimulationRequest } from './simulation-request.js';
import { isTransferLog } from './transfer-logs.js';

/** Placeholder for header fields, such as the state root, that only a node with the full state can compute. */
const UNKNOWN = word(0n);
/** The requestsHash of a block without execution layer requests (EIP-7685). */
const NO_REQUESTS = '0xe3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855';

/** An executed call of a simulated block, with the nonce and gas limit assigned to it. */
export interface ExecutedCall {
  readonly call: SimulatedCall;
  readonly nonce: bigint;
  readonly gas: bigint;
  readonly isCapped: boolean;
  readonly outcome: Outcome;
}

/** Builds one block of an eth_simulateV1 result from its executed calls. Its transactions are unsigned. */
export class SimulatedBlock {
  /** The provisional header, with the fields that are known before the block's calls execute. */
  readonly draft: BlockHeader;
  private readonly included: (ExecutedCall & { readonly encoded: Uint8Array })[] = [];
  private readonly receipts: Uint8Array[] = [];
  private readonly bloom = new Bloom();
  /** Without a blob schedule, the header's `excessBlobGas` only stands in, and is left out of the result. */
  private readonly hasExcess: boolean;
  private cumulativeGas = 0n;

  constructor(
    private readonly plan: BlockPlan,
    { header: parent, blobs }: CallBlock,
    fork: Fork,
    private readonly chainId: number,
    private readonly request: SimulationRequest,
  ) {
    const { number = 0n, time = 0n, difficulty, gasLimit, feeRecipient, prevRandao, baseFee } = plan.overrides;
    if (difficulty !== undefined && isAtLeast(fork, 'paris')) {
      throw invalid(`block ${number}: difficulty override is not allowed after the merge`);
    }
    const { fields } = parent;
    this.hasExcess = blobs !== 'unknown';
    this.draft = HeaderJson.parse({
      parentHash: parent.hash,
      sha3Uncles: KECCAK256_RLP_ARRAY_S,
      miner: feeRecipient ?? fields.miner,
      stateRoot: UNKNOWN,
      transactionsRoot: KECCAK256_RLP_S,
      receiptsRoot: KECCAK256_RLP_S,
      logsBloom: '0x',
      difficulty: difficulty === undefined ? fields.difficulty : quantity(difficulty),
      number: quantity(number),
      gasLimit: gasLimit === undefined ? fields.gasLimit : quantity(gasLimit),
      gasUsed: '0x0',
      timestamp: quantity(time),
      extraData: '0x',
      mixHash: word(prevRandao ?? 0n),
      nonce: '0x0000000000000000',
      baseFeePerGas: quantity(baseFee ?? (request.validation ? nextBaseFee(parent) : 0n)),
      ...(isAtLeast(fork, 'shanghai') && { withdrawalsRoot: ListTrie.root(this.withdrawals().map(RLP.encode)) }),
      ...(isAtLeast(fork, 'cancun') && {
        blobGasUsed: quantity(GAS_PER_BLOB * BigInt(plan.calls.flatMap(({ blobHashes = [] }) => blobHashes).length)),
        excessBlobGas: quantity(nextExcess(parent, blobScheduleOf(fork, blobs), isAtLeast(fork, 'osaka'))),
        parentBeaconBlockRoot: plan.beaconRoot ?? word(0n),
      }),
      ...(isAtLeast(fork, 'prague') && { requestsHash: NO_REQUESTS }),
      ...(fields.slotNumber && { blockAccessListHash: UNKNOWN, slotNumber: quantity(BigInt(fields.slotNumber) + 1n) }),
    })!;
  }

  add(included: ExecutedCall): void {
    const { call, outcome } = included;
    const logs = outcome.logs.filter((log) => !isTransferLog(log));
    const bloom = new Bloom();
    logs.forEach(([address, topics]) => [address, ...topics].forEach((item) => bloom.add(item)));
    this.bloom.or(bloom);
    this.cumulativeGas += outcome.gasUsed;
    this.receipts.push(
      typed(call.type, [outcome.halt === undefined ? 1 : 0, this.cumulativeGas, bloom.bitvector, logs]),
    );
    this.included.push({ ...included, encoded: typed(call.type, this.itemsOf(included)) });
  }

  finish(gasUsed: bigint): { header: BlockHeader; json: Fields } {
    const { included } = this;
    const header = HeaderJson.parse({
      ...this.draft.fields,
      transactionsRoot: ListTrie.root(included.map(({ encoded }) => encoded)),
      receiptsRoot: ListTrie.root(this.receipts),
      logsBloom: bytesToHex(this.bloom.bitvector),
      gasUsed: quantity(gasUsed),
    })!;
    const hasWithdrawals = header.fields.withdrawalsRoot !== undefined;
    const body = included.map(({ call, encoded }) => (call.type === 0 ? RLP.decode(encoded) : encoded));
    const whole = [RLP.decode(hexToBytes(header.rlp)), body, [], ...(hasWithdrawals ? [this.withdrawals()] : [])];
    const hashes = included.map(({ encoded }) => bytesToHex(keccak_256(encoded)));
    const placeOf = (i: number): Fields => ({
      blockHash: header.hash,
      blockNumber: header.fields.number,
      blockTimestamp: header.fields.timestamp,
      transactionIndex: quantity(i),
    });
    let logCount = 0;
    const logOf = (i: number, [address, topics, data]: Log): Fields => ({
      address: bytesToHex(address),
      topics: topics.map(bytesToHex),
      data: bytesToHex(data),
      ...placeOf(i),
      transactionHash: hashes[i],
      logIndex: quantity(logCount++),
      removed: false,
    });
    const { excessBlobGas: _, ...withoutExcess } = header.fields;
    const json = {
      ...(this.hasExcess ? header.fields : withoutExcess),
      hash: header.hash,
      size: quantity(RLP.encode(whole).length),
      transactions: this.request.returnFullTransactions
        ? included.map((one, i) => ({ ...placeOf(i), hash: hashes[i], ...this.transactionOf(one) }))
        : hashes,
      uncles: [],
      ...(hasWithdrawals && { withdrawals: this.plan.withdrawals.map(withQuantities) }),
      calls: included.map((one, i) => ({ ...resultOf(one), logs: one.outcome.logs.map((log) => logOf(i, log)) })),
    };
    return { header, json };
  }

  private withdrawals(): Input[] {
    return this.plan.withdrawals.map(({ index, validatorIndex, address, amount }) => [
      index,
      validatorIndex,
      address,
      amount,
    ]);
  }

  private itemsOf({ call, nonce, gas }: ExecutedCall): Input[] {
    const { type, to = '0x', value, data, tip, feeCap, blobFeeCap, blobHashes, authorizations = [] } = call;
    const accessList = call.accessList.map(({ address, storageKeys }) => [address, storageKeys]);
    const delegations = authorizations.map(({ chainId, address, nonce: ofAuthority, yParity, r, s }) => [
      BigInt(chainId),
      address,
      ...[ofAuthority, yParity, r, s].map(BigInt),
    ]);
    return [
      ...(type >= 1 ? [this.chainId] : []),
      nonce,
      ...(type >= 2 ? [tip] : []),
      feeCap,
      gas,
      to,
      value,
      data,
      ...(type >= 1 ? [accessList] : []),
      ...(type === 3 ? [blobFeeCap, blobHashes] : []),
      ...(type === 4 ? [delegations] : []),
      0,
      0,
      0,
    ];
  }

  private transactionOf({ call, nonce, gas }: ExecutedCall): Fields {
    const { type, from, to = null, value, data, tip, feeCap } = call;
    const paid = tip + HeaderJson.baseFee(this.draft);
    return withQuantities({
      type,
      from,
      to,
      nonce,
      gas,
      value,
      input: data,
      gasPrice: paid < feeCap ? paid : feeCap,
      v: 0,
      r: 0,
      s: 0,
      ...(type >= 1 && { chainId: this.chainId, accessList: call.accessList, yParity: 0 }),
      ...(type >= 2 && { maxFeePerGas: feeCap, maxPriorityFeePerGas: tip }),
      ...(type === 3 && { maxFeePerBlobGas: call.blobFeeCap, blobVersionedHashes: call.blobHashes }),
      ...(type === 4 && { authorizationList: call.authorizations }),
    });
  }
}

/** Encodes a transaction or receipt in its typed envelope (EIP-2718); type 0 has no prefix. */
function typed(type: number, items: Input[]): Uint8Array {
  return concatBytes(Uint8Array.from(type === 0 ? [] : [type]), RLP.encode(items));
}

function withQuantities(fields: object): Fields {
  const written = (value: unknown): unknown =>
    typeof value === 'bigint' || typeof value === 'number' ? quantity(value) : value;
  return Object.fromEntries(Object.entries(fields).map(([name, value]) => [name, written(value)]));
}

function resultOf({ outcome: { halt, returned, gasUsed, peakGas, ranOutOfGas }, isCapped }: ExecutedCall): Fields {
  const gas = { gasUsed: quantity(gasUsed), maxUsedGas: quantity(peakGas) };
  if (halt === undefined) {
    return { returnData: bytesToHex(returned), ...gas, status: '0x1' };
  }
  const { code, message, data } = errorOf(halt, returned, isCapped && ranOutOfGas);
  const capped = isCapped ? " (gas limit was capped by the RPC server's global gas cap)" : '';
  const error = halt === REVERTED ? { code, message, data } : { code: SIMULATION_CODE.halted, message: halt + capped };
  return { returnData: '0x', ...gas, status: '0x0', error };
}
