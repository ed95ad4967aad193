// What a hostile or broken consensus client does. Each fault is a value for the server's `fault`.
import { BeaconChain } from './chain.mjs';
import { NEVER } from './config.mjs';

/** @typedef {import('./server.mjs').Fault} Fault */
/** @typedef {import('./chain.mjs').Reply} Reply */

/** @type {Fault} */
export const withoutLightClientApi = (path, reply) => (path.includes('/light_client/') ? 404 : reply);

/** @type {Fault} */
export const withoutBootstraps = (path, reply) => (path.includes('/bootstrap/') ? 500 : reply);

/**
 * Replaces every light-client message of Gloas.
 *
 * @param {(last: Reply | undefined) => unknown} instead gets the route's last reply before the fork
 * @returns {Fault}
 */
export function endingAtGloas(instead) {
  const last = new Map();
  return (path, reply) => {
    if ([reply].flat().some(({ version }) => version === 'gloas')) return instead(last.get(path));
    last.set(path, reply);
    return reply;
  };
}

/**
 * Labels the light clients' messages with a fork of this name.
 *
 * @param {string} version
 * @returns {Fault}
 */
export const namingFork = (version) => (_path, reply) => (reply.version ? { ...reply, version } : reply);

/**
 * @param {import('./config.mjs').Config} keys
 * @returns {Fault}
 */
export const statingConfig = (keys) => (path, reply) =>
  path.endsWith('/config/spec') ? { data: { ...reply.data, ...keys } } : reply;

/**
 * Returns optimistic updates that pass off an execution block as the next head of a chain under Gloas.
 *
 * @param {import('./follower.mjs').Follower} follower
 * @param {import('./body.mjs').ExecutionBlock} execution
 * @returns {Record<string, Reply>}
 */
export function forgedUpdates({ chain, head }, execution) {
  const { config, seats } = chain.schedule;
  const next = { slot: head.slot + 1, execution, parent: head };
  const forged = chain.addBlock(next);
  const right = chain.optimisticUpdate(chain.addBlock({ ...next, execution: head.execution }));
  const changed = (reply, fields) => ({ ...reply, data: { ...reply.data, ...fields } });
  const rival = chain.committee(chain.schedule.periodOf(next.slot + 1), 'rival');
  const byMinority = chain.optimisticUpdate(forged, { signers: Math.ceil((2 * seats) / 3) - 1 });
  // A proposer can put any hash where an earlier fork had the payload's, and the true committee signs that block.
  const unforked = new BeaconChain({ ...config, GLOAS_FORK_EPOCH: NEVER });
  const misread = unforked.addBlock(next);
  const asBeforeGloas = unforked.optimisticUpdate(misread, { domainFork: 'gloas' });
  return {
    'under two thirds': byMinority,
    'a rival committee': chain.optimisticUpdate(forged, { committee: rival }),
    'another hash in a signed header': changed(right, {
      attested_header: { ...right.data.attested_header, execution_block_hash: execution.hash },
    }),
    'a replayed signature': changed(chain.optimisticUpdate(forged), {
      sync_aggregate: chain.optimisticUpdate(head).data.sync_aggregate,
    }),
    'absent signers claimed': changed(byMinority, {
      sync_aggregate: { ...byMinority.data.sync_aggregate, sync_committee_bits: `0x${'ff'.repeat(seats / 8)}` },
    }),
    'a payload as before Gloas': asBeforeGloas,
    'an index as before Gloas': changed(
      { ...asBeforeGloas, version: 'gloas' },
      { attested_header: { beacon: misread.beacon, ...misread.body.proof('gloas') } },
    ),
  };
}
