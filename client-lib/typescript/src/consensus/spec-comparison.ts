import { type ChainConfig, type ConfigKeys, knownForksOf, unknownForksOf } from './chain-config.js';
import type { Warning } from './problem.js';

const MAX_DIFFERENCES = 4;

/**
 * Returns a warning if a consensus client's config has other forks than ours, and throws if it is malformed. Its
 * config is never adopted, since a fork's epoch decides which field of a state a branch proves.
 */
export function compareSpec(ours: ChainConfig, spec: ConfigKeys): Warning | undefined {
  const ofKnown = knownForksOf(spec).flatMap(({ name, epoch, version }, i) => {
    const own = ours.forks[i];
    return [
      ...(epoch === own.epoch ? [] : [`${name}_FORK_EPOCH is ${shown(epoch)} there and ${shown(own.epoch)} here`]),
      ...(version && own.version && version !== own.version
        ? [`${name}_FORK_VERSION is ${version} there and ${own.version} here`]
        : []),
    ];
  });
  const ofUnknown = unknownForksOf(spec).map(
    ({ name, epoch }) => `${name}_FORK_EPOCH is ${epoch} there and unknown here`,
  );
  const differences = [...ofKnown, ...ofUnknown].slice(0, MAX_DIFFERENCES);
  if (differences.length === 0) {
    return undefined;
  }
  const message =
    `The consensus client and the light client disagree on forks: ${differences.join('; ')}. If an independent source ` +
    "agrees with it, upgrade @morphogen/client, or correct the value in 'consensus.config'.";
  return { code: 'OTHER_CONFIG', message };
}

function shown(epoch: number): string {
  return epoch === Infinity ? 'not scheduled' : `${epoch}`;
}
