import { Client, type Settings } from './client.js';
import { MorphogenError } from './failure.js';
import { type AnyNotes, openNotes } from './read/note-cache.js';
import type { PartyNames } from './transport/party-name.js';
import type { HostMemory } from './view/agreed-hosts.js';

const NOT_SETTINGS = {
  proxy: "Use 'tor', as docs/provider.md shows.",
  consensus: "Use 'headers', or the client of connectProvider().",
};

/** Returns a client that has found out what both parties serve. */
export async function connect(settings: Settings<PartyNames, AnyNotes>): Promise<Client> {
  // Ignoring one of these would silently leave the user without Tor or a light client.
  for (const [name, instead] of Object.entries(NOT_SETTINGS)) {
    if ((settings as unknown as Record<string, unknown>)[name] !== undefined) {
      throw new MorphogenError('REQUEST_INVALID', `${name}: is not a setting of connect(). ${instead}`);
    }
  }
  const connector = new Connector({ ...settings, notes: await openNotes(settings.notes) });
  try {
    await connector.connect();
    return connector.client;
  } catch (error) {
    connector.close();
    throw error;
  }
}

/** Makes the first contact with both parties, and finds out which is party 0. */
export class Connector {
  /** It is replaced once if the order of two names was guessed wrong. */
  client: Client;
  private otherOrder: Settings<PartyNames> | undefined;

  constructor(
    settings: Settings<PartyNames>,
    private readonly hosts?: HostMemory,
  ) {
    const { parties } = settings;
    const areNames = parties.every((party) => typeof party === 'string');
    // A party sees a wrong guess. So all users guess alike, and the order of their names does not tell them apart.
    const guess = areNames && parties[0] > parties[1] ? swapped(settings) : settings;
    this.client = new Client(guess, hosts);
    this.otherOrder = areNames ? swapped(guess) : undefined;
  }

  /** Finds out what both parties serve. May be repeated after a failure, but calls must not overlap. */
  async connect(): Promise<void> {
    if (await this.client.areSwapped()) {
      const { otherOrder } = this;
      if (otherOrder === undefined) {
        throw new MorphogenError('PARTY_MISBEHAVES', 'The parties are swapped: list party 0 first.', { party: '0' });
      }
      this.close();
      this.client = new Client(otherOrder, this.hosts);
    }
    await this.client.prepare();
  }

  close(): void {
    this.otherOrder = undefined;
    this.client.close();
  }
}

/** A token and a Tor circuit stay with the name for which they were given. */
function swapped(settings: Settings<PartyNames>): Settings<PartyNames> {
  const reversed = <T>(pair: T): T => (Array.isArray(pair) ? ([...pair].reverse() as T) : pair);
  const { parties, tokens, webSocket } = settings;
  return {
    ...settings,
    parties: reversed(parties),
    tokens: tokens && [tokens[1], tokens[0]],
    webSocket: reversed(webSocket),
  };
}
