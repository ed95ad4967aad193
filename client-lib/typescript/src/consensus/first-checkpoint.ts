import type { Hex } from '../hex.js';
import type { BeaconApi, Finality } from './beacon-api.js';
import { NAME_A_CHECKPOINT, Problem } from './problem.js';

/** Enough of a root to tell it from another. */
const SHOWN_CHARS = 10;

/**
 * The consensus clients' word on where to begin, for a user who names no checkpoint. All that answer must agree, so one
 * honest server among them is enough. An instance serves one poll, and asks each server once.
 */
export class FirstCheckpoint {
  private replies: (Finality | Problem)[] | undefined;

  constructor(private readonly apis: readonly BeaconApi[]) {}

  /**
   * Returns a root that one server calls finalized, and every other finalized or justified. An honest server that is an
   * epoch behind has only justified what the others have finalized.
   *
   * @param inTurn the server whose failure is thrown if none answers
   */
  async root(inTurn: BeaconApi): Promise<Hex> {
    const replies = (this.replies ??= await this.askAll());
    const offers = replies.flatMap((reply, i) => (reply instanceof Problem ? [] : { ...reply, server: i + 1 }));
    if (offers.length === 0) {
      throw replies[this.apis.indexOf(inTurn)] as Problem;
    }
    const agreed = offers.find(({ finalized: root }) =>
      offers.every(({ finalized, justified }) => finalized === root || justified.includes(root)),
    );
    if (agreed === undefined) {
      const named = offers.map(({ server, finalized }) => `server ${server}: ${finalized.slice(0, SHOWN_CHARS)}`);
      throw new Problem(
        'CONFLICTING_CHECKPOINTS',
        `The consensus clients name different finalized checkpoints (${named.join(', ')}). One is out of sync, on ` +
          `another chain, or lying. ${NAME_A_CHECKPOINT}`,
      );
    }
    return agreed.finalized;
  }

  private async askAll(): Promise<(Finality | Problem)[]> {
    const replies: (Finality | Problem)[] = [];
    for (const api of this.apis) {
      replies.push(await api.finality().catch((error) => (error instanceof Problem ? error : Promise.reject(error))));
    }
    return replies;
  }
}
