// Prints the consensus specification's light_client/sync cases as one JSON array, with messages in the Beacon API's form.
// The README beside the light client's vectors describes the output.
//
//   node official-cases.mjs FOLDER    FOLDER has FORK/CASE/steps.yaml
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import snappy from 'snappyjs';
import { parse } from 'yaml';

// Lodestar reads its preset as it loads.
process.env.LODESTAR_PRESET = 'minimal';
const { ssz } = await import('@lodestar/types');

/**
 * Reads every value as a string, since YAML would take roots and fork versions for numbers.
 *
 * @param {string} file
 */
const readYaml = (file) => parse(readFileSync(file, 'utf8'), { schema: 'failsafe' });

/**
 * @param {any} type
 * @param {string} file without its extension
 */
const readSsz = (type, file) => type.deserialize(snappy.uncompress(readFileSync(`${file}.ssz_snappy`)));

/** @param {{ slot: string, beacon_root: string }} check */
const headerOf = ({ slot, beacon_root: root }) => ({ slot: Number(slot), root });

/**
 * Returns the steps before the first that a light client which demands two thirds, and forces nothing, cannot take.
 *
 * @param {string} folder
 * @param {any} type of an update
 */
function stepsOf(folder, type) {
  const steps = [];
  for (const { process_update: step } of readYaml(join(folder, 'steps.yaml'))) {
    const update = step && readSsz(type, join(folder, step.update));
    const bits = update?.syncAggregate.syncCommitteeBits;
    if (!bits || 3 * bits.getTrueBitIndexes().length < 2 * bits.bitLen) break;
    steps.push({
      currentSlot: Number(step.current_slot),
      update: type.toJson(update),
      finalized: headerOf(step.checks.finalized_header),
      optimistic: headerOf(step.checks.optimistic_header),
    });
  }
  return steps;
}

/**
 * @param {string} root
 * @param {string} fork
 * @param {string} name
 */
function caseOf(root, fork, name) {
  const folder = join(root, fork, name);
  const meta = readYaml(join(folder, 'meta.yaml'));
  const { LightClientBootstrap, LightClientUpdate } = ssz[fork];
  const genesis = { GENESIS_VALIDATORS_ROOT: meta.genesis_validators_root, GENESIS_TIME: '0' };
  return {
    name: `${fork}/${name}`,
    config: { ...readYaml(join(folder, 'config.yaml')), ...genesis },
    checkpoint: meta.trusted_block_root,
    bootstrap: LightClientBootstrap.toJson(readSsz(LightClientBootstrap, join(folder, 'bootstrap'))),
    steps: stepsOf(folder, LightClientUpdate),
  };
}

const [root] = process.argv.slice(2);
if (root === undefined) {
  console.error('Usage: node official-cases.mjs FOLDER');
  process.exit(2);
}
/** @param {string} folder */
const namesIn = (folder) => readdirSync(folder).toSorted();
const cases = namesIn(root).flatMap((fork) => namesIn(join(root, fork)).map((name) => caseOf(root, fork, name)));
console.log(JSON.stringify(cases));
