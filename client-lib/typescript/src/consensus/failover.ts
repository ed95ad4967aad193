import type { BeaconApi } from './beacon-api.js';
import type { ChainConfig } from './chain-config.js';
import { ConsensusServer } from './consensus-server.js';
import { Problem, type Warning } from './problem.js';

/** A turn of this length is slow. It is below a request's timeout, so one request that hangs is enough. */
const SLOW_TURN_MILLIS = 8000;

/**
 * How a server's turn ended:
 * - `current`: the light client is as far as the clock lets it expect;
 * - `behind`: the server has nothing newer. Only another server can show whether the chain has;
 * - `yielded`: the turn was cut short, and what it has verified is kept.
 */
export type Outcome = 'current' | { readonly behind: Problem } | 'yielded';

/** What a poll asks of one server. Between requests, `shouldYield` tells whether to leave the rest to the next. */
type Turn = (server: ConsensusServer, shouldYield: () => boolean) => Promise<Outcome>;

interface Round {
  waiting: ConsensusServer[];
  readonly yielded: Set<ConsensusServer>;
  readonly failed: Map<ConsensusServer, Problem>;
  readonly behind: Map<ConsensusServer, Problem>;
}

/**
 * Chooses which consensus clients a poll asks. It stays with one while that keeps up, so the others see nothing of the
 * wallet.
 */
export class Failover {
  private readonly servers: readonly ConsensusServer[];
  /** The order of the next poll: the server that kept up last is first, and the one that failed last is last. */
  private order: readonly ConsensusServer[];
  /** Those whose last turn failed slowly. They come after all others, since each may cost a timeout. */
  private readonly hanging = new Set<ConsensusServer>();

  constructor(
    apis: readonly BeaconApi[],
    config: ChainConfig,
    private readonly wallTime: () => number,
  ) {
    this.order = this.servers = apis.map(
      (api, i) => new ConsensusServer(api, config, apis.length === 1 ? '' : `Server ${i + 1} of ${apis.length}: `),
    );
  }

  get warnings(): Warning[] {
    const failures = this.servers.map((server) => server.failureWarning(this.wallTime()));
    return [this.order[0].configWarning, ...failures].filter((warning) => warning !== undefined);
  }

  /** Gives servers their turns until one is current. Throws a `Problem` if all of them fail, or committees conflict. */
  async poll(turn: Turn, isHeadFresh: () => boolean): Promise<void> {
    const round: Round = { waiting: [...this.order], yielded: new Set(), failed: new Map(), behind: new Map() };
    while (round.waiting.length > 0) {
      const server = round.waiting.shift()!;
      const hadAnswer = round.behind.size > 0 && isHeadFresh();
      const deadline = this.wallTime() + SLOW_TURN_MILLIS;
      const isSlow = (): boolean => this.wallTime() >= deadline;
      const mayYield = (hadAnswer || round.waiting.some((one) => !this.hanging.has(one))) && !round.yielded.has(server);
      const outcome = await turn(server, () => mayYield && isSlow()).catch(asServersFailure);
      this.record(round, server, outcome);
      if (isSlow() || round.failed.has(server)) {
        this.order = [...this.orderWithout(server), server];
      }
      this.hanging.delete(server);
      if (isSlow() && round.failed.has(server)) {
        this.hanging.add(server);
      }
      this.order = this.hangingLast(this.order);
      round.waiting = this.hangingLast(round.waiting);
      // After empty slots an honest server seems behind. Several that hang must not delay its next turn.
      if (isSlow() && hadAnswer) {
        break;
      }
    }
    if (round.failed.size === this.servers.length) {
      throw this.joinedFailure(round);
    }
    round.failed.forEach((why, server) => server.recordFailure(why, this.wallTime()));
  }

  private record(round: Round, server: ConsensusServer, outcome: Outcome | Problem): void {
    if (outcome === 'current') {
      round.waiting = [];
      round.behind.forEach((why, overtaken) => round.failed.set(overtaken, why));
      this.order = [server, ...this.orderWithout(server)];
    } else if (outcome === 'yielded') {
      round.yielded.add(server);
      round.waiting.push(server);
    } else if (outcome instanceof Problem) {
      round.failed.set(server, outcome);
    } else {
      round.behind.set(server, outcome.behind);
    }
  }

  private hangingLast(servers: readonly ConsensusServer[]): ConsensusServer[] {
    return [...servers].sort((one, other) => Number(this.hanging.has(one)) - Number(this.hanging.has(other)));
  }

  private orderWithout(server: ConsensusServer): ConsensusServer[] {
    return this.order.filter((other) => other !== server);
  }

  /** It has the first server's code, unless the checkpoint is stale, which no other server could change. */
  private joinedFailure({ failed }: Round): Problem {
    const problems = this.servers.map((server) => failed.get(server)!);
    if (problems.every(({ message }) => message === problems[0].message)) {
      return problems[0];
    }
    const { code } = problems.find((one) => one.code === 'STALE_CHECKPOINT') ?? problems[0];
    // Each line has a server's first sentence, which is the cause, and such advice as no line before has.
    const said = new Set<string>();
    const lines = problems.map(({ message }, i) => {
      const [cause, ...advice] = message.split(/(?<=\.) /);
      const news = advice.filter((sentence) => !said.has(sentence));
      news.forEach((sentence) => said.add(sentence));
      return this.servers[i].label + [cause, ...news].join(' ');
    });
    return new Problem(code, lines.join('\n'));
  }
}

/** Returns an error if another server may do better, and throws it otherwise. */
function asServersFailure(error: unknown): Problem {
  if (error instanceof Problem && error.code !== 'CONFLICTING_COMMITTEES') {
    return error;
  }
  throw error;
}
