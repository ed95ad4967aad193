import type { Hex } from '../hex.js';
import type { Notes } from '../read/corruption.js';
import type { ChainConfig } from './chain-config.js';

const ROOT = /^0x[0-9a-f]{64}$/;

/** A finalized block from which the light client can start again. */
export interface Checkpoint {
  readonly root: Hex;
  readonly slot: number;
  /** The root at which this line of checkpoints began. */
  readonly origin: Hex;
  /** Whether the origin was taken on the word of the consensus client, and not from the user. */
  readonly isOriginTrusted: boolean;
}

export function checkpointKey({ genesisValidatorsRoot }: ChainConfig): string {
  return `morphogen-checkpoint-${genesisValidatorsRoot}`;
}

/** Keeps a chain's newest checkpoint in the wallet's notes, and in memory in case they fail. */
export class Checkpoints {
  /** The checkpoint that this client has verified last. */
  verified: Checkpoint | undefined;

  constructor(
    private readonly notes: Notes,
    private readonly config: ChainConfig,
  ) {}

  /** An unreadable record counts as none. */
  load(): Checkpoint | undefined {
    try {
      return this.verified ?? checkpointOf(JSON.parse(this.notes.getItem(checkpointKey(this.config)) ?? '{}'));
    } catch {
      return undefined;
    }
  }

  save(checkpoint: Checkpoint): void {
    this.verified = checkpoint;
    try {
      this.notes.setItem(checkpointKey(this.config), JSON.stringify(checkpoint));
    } catch {
      // Full storage must not stop the wallet. The next start begins at an older checkpoint, or asks for a new one.
    }
  }
}

function checkpointOf({ root, slot, origin, isOriginTrusted }: Checkpoint): Checkpoint | undefined {
  const hasRoots = [root, origin].every((one) => typeof one === 'string' && ROOT.test(one));
  const isWhole = hasRoots && Number.isSafeInteger(slot) && slot >= 0 && typeof isOriginTrusted === 'boolean';
  return isWhole ? { root, slot, origin, isOriginTrusted } : undefined;
}
