// Runs Helios for the gateway that has started this process. The first line of input has Helios' settings. Each further one is a
// call, {"id": ..., "method": ..., "params": [...]}, and is answered by a line {"id": ..., "result": ...} or {"id": ..., "error": ...}.
// The first answer has the id 0, once Helios knows the newest block. The process ends with its input.
import { createInterface } from 'node:readline';
import { createHeliosProvider } from '@a16z/helios';

const lines = createInterface({ input: process.stdin })[Symbol.asyncIterator]();
const reply = (id, answer) => console.log(JSON.stringify({ id, ...answer }));
const message = (error) => String(error?.message ?? error);

let calls = Promise.resolve();
let helios;
try {
  helios = await createHeliosProvider(JSON.parse((await lines.next()).value), 'ethereum');
  calls = helios.waitSynced();
  calls.then(() => reply(0, { result: true }), (error) => reply(0, { error: message(error) }));
} catch (error) {
  reply(0, { error: message(error) });
}

async function answer({ id, method, params }) {
  try {
    await calls;
    // Helios gives some numbers as numbers, and large ones as BigInt, which JSON lacks.
    const result = await helios.request({ method, params });
    reply(id, { result: typeof result === 'bigint' ? `0x${result.toString(16)}` : result });
  } catch (error) {
    reply(id, { error: message(error) });
  }
}

for await (const line of lines) {
  answer(JSON.parse(line));
}
process.exit(0);
