// Records what geth says of a block of each fork, as the member `forks` of the vectors; their cases stay as they are.
//
//     node deploy/src/test/javascript/wallets/record-blocks.mjs "$(sh .ci/geth.sh)"
import './lib/loopback.mjs';
import { readFileSync, writeFileSync } from 'node:fs';
import { commitmentsToVersionedHashes, pad, parseGwei } from 'viem';
import { startGeth } from './lib/lone-geth.mjs';
import { accountOf, hex, rpc } from './lib/util.mjs';

const VECTORS = new URL('../../../../../proto/src/test/resources/vectors/wallet/blocks.json', import.meta.url);

/** When the forks came on mainnet. Amsterdam's recorded block has a later time than mainnet's first. */
const TIMES = {
  paris: 1663224179,
  shanghai: 1681338455,
  cancun: 1710338135,
  prague: 1746612311,
  osaka: 1764798551,
  bpo1: 1765290071,
  bpo2: 1767747671,
  amsterdam: 1900000000,
};
const BLOB_SCHEDULE = {
  cancun: { target: 3, max: 6, baseFeeUpdateFraction: 3338477 },
  prague: { target: 6, max: 9, baseFeeUpdateFraction: 5007716 },
  bpo1: { target: 10, max: 15, baseFeeUpdateFraction: 8346193 },
  bpo2: { target: 14, max: 21, baseFeeUpdateFraction: 11684671 },
};
/** With this excess, each of the four constants gives another price. */
const EXCESS_BLOB_GAS = 60_000_000;
/** The system contracts of the fork after Amsterdam. With them the blocks would not be those of `fromParties`. */
const OF_BOGOTA = /0000a087e18201adfab5f03b33cb571f7e158344|00001d225e8c1148b8f9c412a514727f9808ee20/i;
const PERCENTILES = [10, 90];

const sender = accountOf('sender');
const [LOGGER, REVERTER, PAYEE] = ['0x1099', '0xdead', '0xace0'].map((address) => pad(address, { size: 20 }));
/** Logs the word 42 under two topics, and then nothing under none. */
const LOGGING = '0x602a6000526002600160206000a260006000a0';

function genesisOf(development, fork) {
  const byBlock = Object.entries(development.config).filter(([name]) => !name.endsWith('Time'));
  const byTime = Object.entries(TIMES).flatMap(([name, time]) => (name === 'paris' ? [] : [[`${name}Time`, time]]));
  return {
    ...development,
    config: { ...Object.fromEntries([...byBlock, ...byTime]), chainId: 1, blobSchedule: BLOB_SCHEDULE },
    timestamp: hex(TIMES[fork]),
    gasLimit: hex(30_000_000),
    // Above 2.5 gwei, the base fee sets the bound on tips.
    baseFeePerGas: hex(parseGwei(fork === 'paris' ? '8' : '1')),
    excessBlobGas: TIMES[fork] >= TIMES.cancun ? hex(EXCESS_BLOB_GAS) : null,
    alloc: {
      ...Object.fromEntries(Object.entries(development.alloc).filter(([address]) => !OF_BOGOTA.test(address))),
      [sender.address]: { balance: hex(10n ** 24n) },
      [LOGGER]: { balance: '0x0', code: LOGGING },
      [REVERTER]: { balance: '0x0', code: '0x60006000fd' },
    },
  };
}

/** Returns a transaction of each type that the fork has: a creation, a failure, logs, a blob and a delegation. */
async function transactionsOf(fork, baseFee) {
  const market = { chainId: 1, maxFeePerGas: parseGwei('9'), maxPriorityFeePerGas: parseGwei('1') };
  const gasPrice = baseFee + parseGwei('1.25');
  const accessList = [{ address: REVERTER, storageKeys: [pad('0x01')] }];
  const all = [
    // One signature names no chain, as all did before EIP-155.
    { type: 'legacy', gasPrice, data: `${LOGGING}60016000f3`, ...(fork !== 'paris' && { chainId: 1 }) },
    { type: 'eip2930', chainId: 1, gasPrice, to: REVERTER, accessList },
    // Its cap is below the base fee and the tip together.
    { type: 'eip1559', ...market, maxFeePerGas: baseFee + parseGwei('0.5'), to: LOGGER, value: 5n, data: '0xc0ffee' },
  ];
  if (TIMES[fork] >= TIMES.cancun) {
    // A blob of zeros commits to the point at infinity.
    const zero = pad('0xc0', { dir: 'right', size: 48 });
    const sidecars = [{ blob: pad('0x', { size: 131_072 }), commitment: zero, proof: zero }];
    const blobVersionedHashes = commitmentsToVersionedHashes({ commitments: [zero] });
    all.push({
      type: 'eip4844',
      ...market,
      to: PAYEE,
      maxFeePerBlobGas: parseGwei('1'),
      blobVersionedHashes,
      sidecars,
    });
  }
  if (TIMES[fork] >= TIMES.prague) {
    const authorization = await accountOf('delegated').signAuthorization({ address: LOGGER, chainId: 1, nonce: 0 });
    all.push({ type: 'eip7702', ...market, to: PAYEE, authorizationList: [authorization] });
  }
  return Promise.all(all.map((fields, nonce) => sender.signTransaction({ ...fields, nonce, gas: 900_000n })));
}

/** The parent is of the fork's first second and the block of its last, so that a wrong time of any fork shows. */
async function record(url, fork) {
  const parent = await rpc(url, 'eth_getBlockByNumber', '0x0', false);
  const next = Object.values(TIMES).find((time) => time > TIMES[fork]) ?? TIMES[fork] + 13;
  const withdrawal = (index) => ({ index: hex(index), validatorIndex: '0x9', address: PAYEE, amount: hex(7 + index) });
  const attributes = {
    timestamp: hex(next - 1),
    prevRandao: pad('0x5eed'),
    suggestedFeeRecipient: pad('0xfee0', { size: 20 }),
    ...(TIMES[fork] >= TIMES.shanghai && { withdrawals: [0, 1].map(withdrawal) }),
    ...(TIMES[fork] >= TIMES.cancun && { parentBeaconBlockRoot: pad('0xbeac') }),
    ...(TIMES[fork] >= TIMES.amsterdam && { slotNumber: '0x3e9', targetGasLimit: parent.gasLimit }),
  };
  // The parent is empty, so the base fee falls by an eighth (EIP-1559).
  const transactions = await transactionsOf(fork, (BigInt(parent.baseFeePerGas) * 7n) / 8n);
  const hash = await rpc(url, 'testing_commitBlockV1', attributes, transactions, null);
  return {
    parent,
    block: await rpc(url, 'eth_getBlockByHash', hash, true),
    receipts: await rpc(url, 'eth_getBlockReceipts', hash),
    eth_maxPriorityFeePerGas: await rpc(url, 'eth_maxPriorityFeePerGas'),
    eth_gasPrice: await rpc(url, 'eth_gasPrice'),
    eth_blobBaseFee: await rpc(url, 'eth_blobBaseFee'),
    eth_feeHistory: await rpc(url, 'eth_feeHistory', '0x2', '0x1', PERCENTILES),
  };
}

/** Writes JSON with a line for each transaction, receipt and case. */
function written(value, depth = 0) {
  const isShort = JSON.stringify(value).length < 120;
  if (typeof value !== 'object' || isShort || 'name' in value || 'transactionIndex' in value) {
    return JSON.stringify(value);
  }
  const isList = Array.isArray(value);
  const indent = '  '.repeat(depth);
  const lines = Object.entries(value).map(
    ([name, member]) => `${indent}  ${isList ? '' : `"${name}": `}${written(member, depth + 1)}`,
  );
  return `${isList ? '[' : '{'}\n${lines.join(',\n')}\n${indent}${isList ? ']' : '}'}`;
}

const forks = {};
for (const fork of Object.keys(TIMES)) {
  const geth = await startGeth(process.argv[2], (development) => genesisOf(development, fork));
  try {
    forks[fork] = await record(geth.url, fork);
  } finally {
    await geth.stop();
  }
}
writeFileSync(
  VECTORS,
  `${written({ ...JSON.parse(readFileSync(VECTORS, 'utf8')), percentiles: PERCENTILES, forks })}\n`,
);
