import type { TableSeeds } from '../pir/addressing.js';
import { depthOf } from '../pir/dpf.js';
import { misbehaves, MorphogenError } from '../failure.js';
import type { Schema } from '../pir/rows.js';
import { seedOf } from '../pir/siphash.js';
import type { BlockInfo, Generation } from './view.js';

/** A table, as far as a client needs to know it. */
export interface Table {
  readonly name: string;
  readonly schema: Schema;
  readonly rowsPerWay: number;
  readonly chunkRows: number;
  readonly chunksPerWay: number;
  readonly seeds: TableSeeds;
  /** Depth of the DPF keys' tree. */
  readonly depth: number;
}

/** The tables with the pieces of all accounts' trie, or of all contracts' storage. */
export interface TrieTables {
  readonly branches: string;
  readonly groups: string;
  /** For how many lengths of prefixes a client asks for a branch. */
  readonly levels: number;
}

export interface Manifest {
  readonly block: BlockInfo;
  readonly tables: ReadonlyMap<string, Table>;
  readonly accounts: TrieTables;
  readonly slots: TrieTables;
}

const FORMAT = 'morphogen-snapshot/3';

/** Reads a snapshot's manifest. Both parties vouch for its bytes, so only what a client needs is checked. */
export function readManifest(json: string): Manifest {
  const { format, block, tries, tables } = JSON.parse(json);
  if (format !== FORMAT) {
    throw new MorphogenError('SNAPSHOT_INVALID', `The parties serve snapshots of format ${format}, not ${FORMAT}.`);
  }
  if (tries.some((of: { leaves: string }) => of.leaves.startsWith('eip8297'))) {
    throw new MorphogenError(
      'TABLE_UNKNOWN',
      "The parties serve the binary tree, which wallets cannot read yet. Use 'morphogen query' or the Java library.",
    );
  }
  const trie = (leaves: string): TrieTables => {
    const found = tries.find((of: { leaves: string }) => of.leaves === leaves);
    if (found === undefined) {
      throw new MorphogenError('TABLE_UNKNOWN', `The parties serve no ${leaves}s with proofs.`);
    }
    return found;
  };
  return {
    block: { number: block.number, hash: block.hash.slice(2), stateRoot: block.stateRoot.slice(2) },
    tables: new Map(tables.map((of: JsonTable) => [of.name, readTable(of)])),
    accounts: trie('account'),
    slots: trie('slot'),
  };
}

interface JsonTable {
  readonly name: string;
  readonly schema: string;
  readonly rowBytes: number;
  readonly rowsPerWay: number;
  readonly chunkRows: number;
  readonly seeds: { readonly ways: string[]; readonly tag: string };
}

function readTable({ name, schema, rowBytes, rowsPerWay, chunkRows, seeds }: JsonTable): Table {
  return {
    name,
    schema: { isBins: schema.startsWith('bins-'), rowBytes },
    rowsPerWay,
    chunkRows,
    chunksPerWay: Math.ceil(rowsPerWay / chunkRows),
    seeds: { ways: seeds.ways.map(seedOf), tag: seedOf(seeds.tag) },
    depth: depthOf(rowsPerWay),
  };
}

/**
 * Fails with PARTY_MISBEHAVES unless a generation begins with the snapshot, and each chunk is in exactly one shard. A
 * missing chunk would make answers random; one in two shards would cancel itself out.
 */
export function requireCoverage(party: number, { base, snapshot, shards }: Generation, manifest: Manifest): void {
  const { block, tables } = manifest;
  if (JSON.stringify(base.block) !== JSON.stringify(block) || base.digest !== snapshot) {
    throw misbehaves(party, 'its base epoch is not the snapshot that it serves');
  }
  const held = shards.flatMap((shard) => shard.ways);
  if (held.some(({ table, way }) => way >= (tables.get(table)?.seeds.ways.length ?? 0))) {
    throw misbehaves(party, 'a shard holds what the manifest does not have');
  }
  for (const { name, seeds, chunksPerWay } of tables.values()) {
    for (let way = 0; way < seeds.ways.length; way++) {
      const spans = held.filter((of) => of.table === name && of.way === way).flatMap((of) => of.spans);
      spans.sort((one, other) => one.first - other.first);
      const end = spans.reduce((at, { first, count }) => (first === at ? at + count : NaN), 0);
      if (end !== chunksPerWay) {
        throw misbehaves(party, `chunks of way ${way} of ${name} are in no shard, or in two`);
      }
    }
  }
}
