import { requireThat } from './problem.js';
import { fromHex } from './ssz.js';

/** Reads an object in the Beacon API's JSON. A field that is missing or malformed throws INVALID_UPDATE. */
export class Fields {
  private readonly json: Readonly<Record<string, unknown>>;

  constructor(json: unknown, name: string) {
    requireThat(typeof json === 'object' && json !== null && !Array.isArray(json), malformed(name));
    this.json = json as Record<string, unknown>;
  }

  has(name: string): boolean {
    return this.json[name] !== undefined;
  }

  object(name: string): Fields {
    return new Fields(this.json[name], name);
  }

  /** Reads an unsigned number, which the API writes as a decimal string. */
  uint(name: string, bits = 64n): bigint {
    const text = this.json[name];
    requireThat(typeof text === 'string' && /^\d{1,78}$/.test(text) && BigInt(text) >> bits === 0n, malformed(name));
    return BigInt(text);
  }

  bytes(name: string, minLength: number, maxLength = minLength): Uint8Array {
    return bytesOf(this.json[name], name, minLength, maxLength);
  }

  /** Reads a list of byte strings, each of this length. */
  list(name: string, length: number, maxCount: number): Uint8Array[] {
    const items = this.json[name];
    requireThat(Array.isArray(items) && items.length <= maxCount, malformed(name));
    return items.map((item) => bytesOf(item, name, length, length));
  }
}

function bytesOf(text: unknown, name: string, minLength: number, maxLength: number): Uint8Array {
  const hasLength = typeof text === 'string' && text.length >= 2 + 2 * minLength && text.length <= 2 + 2 * maxLength;
  requireThat(hasLength && /^0x([0-9a-fA-F]{2})*$/.test(text), malformed(name));
  return fromHex(text);
}

function malformed(name: string): string {
  return `its ${name} is missing or malformed`;
}
