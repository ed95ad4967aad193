import { MorphogenError } from '../failure.js';
import { MAX_HOSTS } from '../view/view.js';
import { isExposed } from './separation.js';
import { isOnion } from './tor.js';

/** Two names in either order; or the URLs of party 0's coordinators, and those of party 1's. */
export type PartyNames = readonly (string | readonly string[])[];

/** The second of those forms alone. It is the settings' default type, since programs that read `parties` rely on it. */
export type PartyUrls = readonly (readonly string[])[];

const FORM = /^(https?:\/\/)?((?:([a-z\d][a-z\d.-]{0,253})|\[[\da-f:.]+\])(?::\d{1,5})?)\/?$/;

/** Returns the URLs of each party's coordinators. */
export function urlsOf(parties: PartyNames): (readonly string[])[] {
  return parties.map((party) => (typeof party === 'string' ? urlsOfList(party) : party));
}

function urlsOfList(list: string): string[] {
  const urls = list.split(',').map(urlOfName);
  if (urls.length > MAX_HOSTS || new Set(urls.map((url) => new URL(url).protocol)).size > 1) {
    throw new MorphogenError('REQUEST_INVALID', `parties: at most ${MAX_HOSTS} hosts each, all or none with https://.`);
  }
  return urls;
}

/** Without a scheme, loopback and onion services mean plain text, and all other hosts TLS. */
function urlOfName(name: string): string {
  const [, scheme, place = '', host] = FORM.exec(name.trim().toLowerCase()) ?? [];
  const plain = `http://${place}`;
  if (URL.canParse(plain) && !place.includes('..')) {
    const { hostname, port } = new URL(plain);
    const needsTls = isExposed(plain) && !isOnion(plain);
    // Resolvers disagree on short forms such as 127.1, which URL spells out.
    if ((host ?? hostname) === hostname && port !== '0' && !(needsTls && scheme === 'http://')) {
      return needsTls || scheme === 'https://' ? `https://${place}` : plain;
    }
  }
  throw new MorphogenError('REQUEST_INVALID', 'parties: use names such as pir.a.example or https://HOST:PORT.');
}
