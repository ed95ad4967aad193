import { Turns } from '../../turns.js';

/**
 * Default limit on the number of JSON keys and values in a reply. It leaves room for a worst case of 3.5 million: the
 * receipts of a block that spends 60 million gas on empty logs.
 */
const DEFAULT_MAX_VALUES = 5_000_000;
/** Assumed bytes per JSON value. When a caller raises a reply's size limit, the limit on values grows at this rate. */
const BYTES_PER_VALUE = 16;
const MAX_DEPTH = 64;
/** Replies larger than this are read one at a time, to limit memory use. */
const LARGE_BYTES = 4 << 20;
const largeReplies = new Turns(1);

const [QUOTE, BACKSLASH, COMMA, COLON, OPEN_ARRAY, CLOSE_ARRAY, OPEN_OBJECT, CLOSE_OBJECT] = new TextEncoder().encode(
  '"\\,:[]{}',
);

/**
 * Parses a JSON response, and throws a RangeError if it is too long, too deep or has too many values. A length limit is
 * not enough: a parsed empty object takes twenty times as much memory as its text.
 */
export async function boundedJson(response: Response, maxBytes: number): Promise<unknown> {
  const text = new BoundedText(maxBytes);
  // On some platforms, such as React Native, fetch() cannot stream the response body.
  const reader = response.body?.getReader();
  if (reader === undefined) {
    text.add(new Uint8Array(await response.arrayBuffer()));
    return text.parse();
  }
  const tryReadToEnd = async (bytes: number): Promise<boolean> => {
    while (text.bytes <= bytes) {
      const { done, value } = await reader.read();
      if (done) {
        return true;
      }
      text.add(value);
    }
    return false;
  };
  try {
    if (await tryReadToEnd(LARGE_BYTES)) {
      return text.parse();
    }
    return await largeReplies.run(() => tryReadToEnd(maxBytes).then(() => text.parse()));
  } finally {
    reader.cancel().catch(() => undefined);
  }
}

/** Buffers streamed JSON, and enforces the limits on length, number of values and nesting depth. */
class BoundedText {
  bytes = 0;
  private readonly decoder = new TextDecoder();
  private text = '';
  private values = 0;
  private depth = 0;
  private isInString = false;
  private isEscaped = false;

  constructor(private readonly maxBytes: number) {}

  add(piece: Uint8Array): void {
    this.bytes += piece.length;
    if (this.bytes > this.maxBytes) {
      throw new RangeError(`The reply is longer than ${this.maxBytes} bytes.`);
    }
    for (const byte of piece) {
      this.count(byte);
    }
    const maxValues = Math.max(DEFAULT_MAX_VALUES, Math.floor(this.maxBytes / BYTES_PER_VALUE));
    if (this.values > maxValues) {
      throw new RangeError(`The reply has more than ${maxValues} values.`);
    }
    this.text += this.decoder.decode(piece, { stream: true });
  }

  private count(byte: number): void {
    if (this.isInString) {
      this.isInString = this.isEscaped || byte !== QUOTE;
      this.isEscaped = !this.isEscaped && byte === BACKSLASH;
    } else if (byte === QUOTE) {
      this.isInString = true;
    } else if (byte === COMMA || byte === COLON) {
      this.values++;
    } else if (byte === CLOSE_ARRAY || byte === CLOSE_OBJECT) {
      this.depth--;
    } else if (byte === OPEN_ARRAY || byte === OPEN_OBJECT) {
      this.values++;
      if (++this.depth > MAX_DEPTH) {
        throw new RangeError(`The reply is nested more than ${MAX_DEPTH} levels deep.`);
      }
    }
  }

  /**
   * Returns undefined for invalid JSON. Drops the parser's error, because the error quotes the reply, and the reply may
   * quote the user's private request.
   */
  parse(): unknown {
    try {
      return JSON.parse(this.text + this.decoder.decode());
    } catch {
      return undefined;
    }
  }
}
