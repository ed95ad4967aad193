import type { Hex } from '../hex.js';
import type { Notes } from '../read/corruption.js';
import type { ChainConfig } from './chain-config.js';
import type { Bootstrap } from './messages.js';
import type { Warning } from './problem.js';
import { fromStored, toStored } from './stored-bootstrap.js';

const ROOT = /^0x[0-9a-f]{64}$/;
const DAMAGED: Warning = {
  code: 'DAMAGED_CHECKPOINT',
  message:
    "The light client's stored checkpoint was damaged or unreadable, so this start needs a bootstrap from a " +
    "consensus client. If that recurs, check the storage behind 'notes'.",
};

/** A finalized block from which the light client can start again. */
export interface Checkpoint {
  readonly root: Hex;
  readonly slot: number;
  /** The root at which this line of checkpoints began. */
  readonly origin: Hex;
  /** Whether the origin was taken on the word of the consensus client, and not from the user. */
  readonly isOriginTrusted: boolean;
  /** Its verified header and committee. Release 0.7.0 did not store them. */
  readonly bootstrap?: Bootstrap;
}

export function checkpointKey({ genesisValidatorsRoot }: ChainConfig): string {
  return `morphogen-checkpoint-${genesisValidatorsRoot}`;
}

/** Keeps a chain's newest checkpoint in the wallet's notes, and in memory in case they fail. */
export class Checkpoints {
  /** The checkpoint that this client has verified last. */
  verified: Checkpoint | undefined;
  private wasDamaged = false;

  constructor(
    private readonly notes: Notes,
    private readonly config: ChainConfig,
  ) {}

  get warnings(): Warning[] {
    const trusted = this.verified?.isOriginTrusted ? [trustedCheckpoint(this.verified.origin)] : [];
    return this.wasDamaged ? [DAMAGED, ...trusted] : trusted;
  }

  /** Returns the verified checkpoint, or else as much of the stored one as is intact. */
  load(): Checkpoint | undefined {
    return this.verified ?? this.read();
  }

  save(checkpoint: Checkpoint): void {
    const { bootstrap, ...bare } = checkpoint;
    // Consensus clients reliably keep bootstraps only for blocks in an epoch's first slot.
    const isUsefulAlone = this.verified === undefined || bare.slot % this.config.slotsPerEpoch === 0;
    this.verified = checkpoint;
    const isWritten = this.tryWrite({ ...bare, bootstrap: bootstrap && toStored(bootstrap, this.config) });
    if (!isWritten && isUsefulAlone) {
      this.tryWrite(bare);
    }
  }

  private read(): Checkpoint | undefined {
    let bare: Checkpoint | undefined;
    try {
      const text = this.notes.getItem(checkpointKey(this.config)) ?? undefined;
      if (text === undefined) {
        return undefined;
      }
      const record = JSON.parse(text);
      bare = bareCheckpointOf(record);
      return record.bootstrap === undefined
        ? bare
        : { ...bare, bootstrap: fromStored(record.bootstrap, bare.root, bare.slot, this.config) };
    } catch {
      this.wasDamaged = true;
      return bare;
    }
  }

  /** Full storage must not stop the wallet. The next start then needs a bootstrap, or begins at an older checkpoint. */
  private tryWrite(record: object): boolean {
    try {
      this.notes.setItem(checkpointKey(this.config), JSON.stringify(record));
      return true;
    } catch {
      return false;
    }
  }
}

function bareCheckpointOf({ root, slot, origin, isOriginTrusted }: Checkpoint): Checkpoint {
  const hasRoots = [root, origin].every((one) => typeof one === 'string' && ROOT.test(one));
  if (!hasRoots || !Number.isSafeInteger(slot) || slot < 0 || typeof isOriginTrusted !== 'boolean') {
    throw new TypeError('A field is missing or malformed.');
  }
  return { root, slot, origin, isOriginTrusted };
}

function trustedCheckpoint(root: Hex): Warning {
  const message =
    `The light client began with the checkpoint ${root}, which was trusted on the word of the consensus client ` +
    "('consensus'). Unless that client is your own, compare the root with another source, or set a finalized " +
    "checkpoint root in 'consensus.checkpoint'.";
  return { code: 'TRUSTED_CHECKPOINT', message };
}
