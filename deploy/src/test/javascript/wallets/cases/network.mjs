// A network that changes, and one that fails. Times are printed and not judged, since they depend on the load.
import { expect } from '../lib/context.mjs';
import { Network } from '../lib/network.mjs';
import { partyProxies } from '../lib/party-proxy.mjs';
import { ask, hex, sleep, until } from '../lib/util.mjs';
import { TOKENS } from '../lib/world.mjs';

const MINUTE_MILLIS = 60_000;
const MAX_CONNECTIONS_A_MINUTE = 40;

export const alone = {
  async 'network-changes-and-fails'(c) {
    const network = new Network();
    const { options } = c.stopAtEnd(await partyProxies(c.stack, { Query: () => {} }, (proxy) => network.relay(proxy)));
    const { url } = await c.another(options);
    let slot = 1000;
    const newRead = () => ['eth_getStorageAt', TOKENS[0], hex(slot++), 'latest'];
    /** @type {(what: string, work: () => Promise<unknown>) => Promise<void>} */
    const timed = async (what, work) => {
      const start = performance.now();
      await work();
      console.log(`${c.kind}: ${what} took ${Math.round(performance.now() - start)} ms`);
    };
    await c.mine(1, url);
    await c.sameAt(url, ...newRead());

    network.change();
    await timed('a read after a change of network', () => c.sameAt(url, ...newRead()));

    const end = performance.now() + MINUTE_MILLIS;
    network.disconnect();
    for (; performance.now() < end; await sleep(2000)) {
      expect('whether a read fails offline', 'error' in (await ask(url, ...newRead())), true);
    }
    const attempts = network.attempts.filter((at) => at <= end).length;
    console.log(`${c.kind}: ${attempts} connections in a minute offline`);
    expect('connections beyond the limit', Math.max(0, attempts - MAX_CONNECTIONS_A_MINUTE), 0);

    network.isOffline = false;
    await c.chain.mine();
    const head = await c.chain.head();
    const hasHead = async () => Number((await ask(url, 'eth_blockNumber')).result) === head;
    await timed('coming back', () => until('the new block', hasHead));
    await c.sameAt(url, ...newRead());
  },
};
