import { type HostMemory, keepAgreedHosts } from './agreed-hosts.js';
import { type Agreement, agreementOf } from './agreement.js';
import { asFailure, type MorphogenError } from '../failure.js';
import { type Manifest, readManifest, requireCoverage } from './manifest.js';
import type { Party } from '../transport/party.js';
import { ownCoordinators, requireSeparate } from '../transport/separation.js';
import type { PartyView } from './view.js';

/** What both parties serve and agree on. A lookup uses the same one to its end. */
export interface CommonView {
  readonly views: readonly [PartyView, PartyView];
  readonly agreement: Agreement;
  readonly manifest: Manifest;
}

/** The most that parties can make a client fetch for one code (EIP-7954). */
const MAX_STATED_CODE_BYTES = 65_536;

/** Returns the length of the longest code if both parties state the same, else 0. */
export function statedCodeBytes({ views }: CommonView): number {
  const [zero, one] = views.map(({ maxCodeBytes }) => maxCodeBytes);
  return zero === one && zero <= MAX_STATED_CODE_BYTES ? zero : 0;
}

/** Follows what both parties agree on. */
export class CommonViews {
  private last: CommonView | undefined;
  private updating: Promise<CommonView> | undefined;

  /** @param coordinators the URLs of party 0's coordinators, and of party 1's */
  constructor(
    private readonly parties: readonly [Party, Party],
    private readonly coordinators: readonly [string[], string[]],
    private readonly hosts?: HostMemory,
  ) {}

  /** Returns what both parties agree on now. Cheap unless a view has changed. */
  current(): Promise<CommonView> {
    this.updating ??= this.update().finally(() => (this.updating = undefined));
    return this.updating;
  }

  private newest(): Promise<[PartyView, PartyView]> {
    return Promise.all([this.parties[0].view(), this.parties[1].view()]);
  }

  private async update(): Promise<CommonView> {
    const newest = await this.newest();
    if (this.last !== undefined && newest.every((view, party) => view === this.last!.views[party])) {
      return this.last;
    }
    this.parties.forEach((party, i) =>
      party.learn(ownCoordinators(newest[i], this.coordinators[1 - i], newest[1 - i])),
    );
    // A coordinator without ZooKeeper may just have named one with a newer view.
    const mayBeOld = newest.some(({ isZooKeeperAway }) => isZooKeeperAway);
    const { views, agreement } = await this.agreeing(mayBeOld ? await this.newest() : newest);
    requireSeparate(this.coordinators, views);
    const manifest = await this.manifestOf(agreement.generations[0].snapshot);
    agreement.generations.forEach((generation, party) => requireCoverage(party, generation, manifest));
    this.last = { views, agreement, manifest };
    if (this.hosts !== undefined) {
      keepAgreedHosts(this.hosts, this.coordinators, views);
    }
    return this.last;
  }

  /**
   * Returns these views if the parties agree on them. Otherwise one coordinator may be cut off from its party, or
   * belong to another cluster: then the views of all coordinators are compared, and the pair with the newest common
   * block counts.
   */
  private async agreeing(views: readonly [PartyView, PartyView]): Promise<Omit<CommonView, 'manifest'>> {
    const first = agreementOrFailure(views);
    if ('epochs' in first) {
      return { views, agreement: first };
    }
    const [zero, one] = await Promise.all(this.parties.map((party) => party.allViews()));
    const pairs = zero
      .flatMap((of0) => one.map((of1) => [of0, of1] as const))
      .map((pair) => ({ views: pair, agreement: agreementOrFailure(pair) }))
      .flatMap(({ views, agreement }) => ('epochs' in agreement ? [{ views, agreement }] : []))
      .sort((a, b) => newestBlock(b.agreement) - newestBlock(a.agreement));
    if (pairs.length === 0) {
      throw first;
    }
    this.parties.forEach((party, i) => party.prefer(pairs[0].views[i]));
    return pairs[0];
  }

  /** Returns the manifest from either party: both state its digest. */
  private async manifestOf(snapshot: string): Promise<Manifest> {
    if (this.last?.agreement.generations[0].snapshot === snapshot) {
      return this.last.manifest;
    }
    const [zero, one] = this.parties;
    return readManifest(await zero.manifest(snapshot).catch(() => one.manifest(snapshot)));
  }
}

function agreementOrFailure(views: readonly [PartyView, PartyView]): Agreement | MorphogenError {
  try {
    return agreementOf(views);
  } catch (error) {
    return asFailure(error);
  }
}

function newestBlock({ epochs }: Agreement): number {
  return epochs[epochs.length - 1].block.number;
}

/** Returns the parties that have a shard without a ready replica. */
export function partiesWithoutNode({ generations }: Agreement): number[] {
  return [0, 1].filter((party) =>
    generations[party].shards.some(({ replicas }) => !replicas.some(({ isReady }) => isReady)),
  );
}
