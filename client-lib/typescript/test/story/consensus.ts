import { Problem } from '../../src/consensus/problem.js';
import type { HeaderChain } from '../../src/wallet/blocks/header-chain.js';
import type { Clock } from '../../src/wallet/clock.js';
import type { Consensus } from '../../src/wallet/light-client/consensus.js';
import { LightClientSource } from '../../src/wallet/head/light-client-source.js';
import { andAncestors, type StoryChain } from './chain.js';
import type { StoryParties } from './parties.js';

/** Returns a story's light client, which does as the step `source` says. */
export function storyConsensus(
  chain: StoryChain,
  parties: StoryParties,
  source: () => string,
  clock: Clock,
): Consensus {
  const isFailing = () => ['away', 'halted'].includes(source());
  const ancestry = (count: number) =>
    andAncestors(chain.byLabel.get(source()) ?? chain.tip.parent!)
      .slice(0, isFailing() ? 0 : count)
      .map(({ header }) => header.hash);
  const client = {
    get heads() {
      return ancestry(32);
    },
    get finalized() {
      return ancestry(71).at(-1);
    },
    get problem() {
      return isFailing() ? new Problem('UNREACHABLE', `The light client is ${source()}.`) : undefined;
    },
    get isStopped() {
      return source() === 'halted';
    },
  };
  let blocks: LightClientSource;
  const consensus: Partial<Consensus> = {
    attach: (headers: HeaderChain) => (blocks = new LightClientSource(client, headers, parties, clock)),
    poll: async () => {},
    followFinality: () => blocks.followFinality(),
    close: () => {},
  };
  return consensus as Consensus;
}
