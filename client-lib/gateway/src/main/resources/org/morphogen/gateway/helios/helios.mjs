// Runs Helios for the gateway that has started this process. Each line of input and output is a JSON object:
//   in    Helios' settings            first; answered by {"ready": true} once it knows the newest block, or {"failed"}
//   in    {"id", "block"}             a tag, or a number in hex
//   out   {"id", "block", "checkpoint"} or {"id", "error"}
// The process ends with its input.
import { createInterface } from 'node:readline';
import { createHeliosProvider } from '@a16z/helios';

// Helios wants an execution client for blocks that it has not seen. It gets none.
const NO_EXECUTION = 'http://no-execution-client.invalid/';
const { fetch } = globalThis;
globalThis.fetch = (input, init) =>
  (input instanceof Request ? input.url : input.toString()) === NO_EXECUTION
    ? Promise.reject(new Error('no execution client'))
    : fetch(input, init);

/** @param {object} message */
const send = (message) => process.stdout.write(`${JSON.stringify(message)}\n`);
/** @param {unknown} error */
const reasonOf = (error) => (error instanceof Error ? error.message : String(error));

/** @param {unknown} error */
function fail(error) {
  send({ failed: reasonOf(error) });
  process.exit(1);
}
process.on('uncaughtException', fail);

/** @param {string} line */
async function start(line) {
  const settings = { ...JSON.parse(line), executionRpc: NO_EXECUTION, dbType: 'config' };
  const helios = await createHeliosProvider(settings, 'ethereum');
  await helios.waitSynced();
  send({ ready: true });
  return helios;
}

/**
 * @param {import('@a16z/helios').HeliosProvider} helios
 * @param {{ id: number, block: string }} request
 */
async function answer(helios, { id, block: name }) {
  try {
    const block = await helios.request({ method: 'eth_getBlockByNumber', params: [name, false] });
    const checkpoint = await helios.request({ method: 'helios_getCurrentCheckpoint', params: [] });
    send({
      id,
      block: block
        ? { number: block.number, hash: block.hash, stateRoot: block.stateRoot, timestamp: block.timestamp }
        : null,
      checkpoint,
    });
  } catch (error) {
    send(name.startsWith('0x') ? { id, block: null } : { id, error: reasonOf(error) });
  }
}

/** @type {ReturnType<typeof start> | undefined} */
let started;
for await (const line of createInterface({ input: process.stdin })) {
  (started?.then((helios) => answer(helios, JSON.parse(line))) ?? (started = start(line))).catch(fail);
}
process.exit(0);
