import assert from 'node:assert/strict';
import { create, type DescField, type DescMessage, fromBinary, ScalarType, toBinary } from '@bufbuild/protobuf';

/** Returns a number below the bound. */
type Random = (bound: number) => number;

const bytesOf = (random: Random): Uint8Array => Uint8Array.from({ length: random(12) }, () => random(256));

function valueOf({ message, scalar }: DescField, random: Random): unknown {
  switch (scalar) {
    case undefined:
      return fieldsOf(message!, random);
    case ScalarType.STRING:
      return ['', 'accounts', 'größer €'][random(3)];
    case ScalarType.BYTES:
      return bytesOf(random);
    case ScalarType.BOOL:
      return random(2) === 1;
    case ScalarType.UINT64:
    case ScalarType.FIXED64:
      return 2n ** BigInt(8 * random(9)) - 1n;
    default:
      return 2 ** (8 * random(5)) - 1;
  }
}

function fieldsOf(schema: DescMessage, random: Random): Record<string, unknown> {
  const fields: Record<string, unknown> = {};
  for (const field of schema.fields.filter(() => random(4) > 0)) {
    const one = (): unknown => valueOf(field, random);
    if (field.oneof) {
      fields[field.oneof.localName] = { case: field.localName, value: one() };
    } else if (field.fieldKind === 'list') {
      fields[field.localName] = Array.from({ length: random(3) }, one);
    } else {
      fields[field.localName] = field.fieldKind === 'map' ? { 0: one(), [random(3)]: one() } : one();
    }
  }
  return fields;
}

/** Returns the message and its encoding, or the error's text. */
function outcome(schema: DescMessage, bytes: Uint8Array): unknown {
  try {
    const message = fromBinary(schema, bytes);
    return [message, toBinary(schema, message)];
  } catch (error) {
    return String(error);
  }
}

/** Asserts that two schemas treat seeded random messages alike: whole, truncated, changed, extended and doubled. */
export function assertSameCodec(actual: DescMessage, expected: DescMessage, messages: number): void {
  let state = 1;
  const random: Random = (bound) => (state = (state * 48271) % 0x7fffffff) % bound;
  for (let i = 0; i < messages; i++) {
    const fields = fieldsOf(expected, random);
    const bytes = toBinary(expected, create(expected, fields));
    assert.deepEqual(toBinary(actual, create(actual, fields)), bytes);
    const at = random(bytes.length || 1);
    for (const input of [
      bytes,
      bytes.subarray(0, at),
      bytes.map((byte, index) => (index === at ? random(256) : byte)),
      Uint8Array.of(...bytes.subarray(0, at), ...bytesOf(random), ...bytes.subarray(at)),
      // Field 2047 is unknown to every message.
      Uint8Array.of(0xf8, 0x7f, 1, ...bytes, ...bytes),
    ]) {
      assert.deepEqual(outcome(actual, input), outcome(expected, input));
    }
  }
}
