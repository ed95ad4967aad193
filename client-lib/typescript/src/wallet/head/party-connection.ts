import type { Client } from '../../client.js';
import type { Parties } from './parties.js';

/** Returns the parties that a client is connected to. */
export function partiesOf(client: Client): Parties {
  return {
    window: () => client.statedWindow(),
    headers: (blocks) => client.headers(blocks),
    parentOf: (child) => client.parentOf(child),
    accessList: (header) => client.accessList(header),
    wave(block, wave) {
      // The source has vouched for it on a clock. Asking again now would tell the source that the wallet reads.
      client.vouching.accept(block);
      return client.wave(block.hash, wave);
    },
  };
}
