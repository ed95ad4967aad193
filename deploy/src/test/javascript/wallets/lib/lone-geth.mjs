// A geth without peers and parties, on a chain that the caller describes.
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { listen, rpc, until } from './util.mjs';

/** Starts geth, and returns its URL and a function that stops it. `change` turns geth's genesis for development into the chain's. */
export async function startGeth(program, change) {
  const folder = mkdtempSync(join(tmpdir(), 'morphogen-geth-'));
  const run = (...flags) => execFileSync(program, flags, { stdio: 'pipe' });
  const [data, genesis] = [`--datadir=${join(folder, 'data')}`, join(folder, 'genesis.json')];
  writeFileSync(genesis, JSON.stringify(change(JSON.parse(run('--dev', 'dumpgenesis').toString()))));
  run(data, 'init', genesis);
  const { url, stop: free } = await listen(createServer());
  await free();
  const alone = ['--dev', data, '--nodiscover', '--maxpeers=0', '--ipcdisable', '--verbosity=1', '--cache=128'];
  const http = ['--http', '--http.addr=127.0.0.1', `--http.port=${new URL(url).port}`, '--http.api=eth,testing'];
  const geth = spawn(program, [...alone, ...http], { stdio: ['ignore', 'ignore', 'inherit'] });
  const ended = once(geth, 'exit');
  const stop = async () => {
    geth.kill();
    await ended;
    rmSync(folder, { recursive: true });
  };
  try {
    await until('geth', () => rpc(url, 'eth_chainId'));
  } catch (error) {
    await stop();
    throw error;
  }
  return { url, stop };
}
