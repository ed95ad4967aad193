// npm's Helios in a process of its own. It answers its parent's messages, after a first one that says that it is in sync.
//
//   fork('helios-process.mjs', [EXECUTION_URL, CONSENSUS_URL, CHECKPOINT])
import './strict-loopback.mjs';
import { askInSteps } from './helios-steps.mjs';

const HELIOS = new URL(
  '../../../../../../client-lib/typescript/node_modules/@a16z/helios/dist/lib.mjs',
  import.meta.url,
);

process.on('disconnect', () => process.exit());
const [executionRpc, consensusRpc, checkpoint] = process.argv.slice(2);
const { createHeliosProvider } = await import(HELIOS);
const config = { executionRpc, consensusRpc, checkpoint, network: 'mainnet', dbType: 'config' };
const helios = await createHeliosProvider(config, 'ethereum');
await helios.waitSynced();
process.on('message', (request) => void askInSteps(helios, request).then((answer) => process.send(answer)));
process.send('in sync');
