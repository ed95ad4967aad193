import type { DescMessage, Message } from '@bufbuild/protobuf';
import type { GenMessage } from '@bufbuild/protobuf/codegenv2';

const EDITION_PROTO3 = 999;

/** The plain properties of a `DescField`, as resolve-schemas.mjs writes them. Those that are false are left out. */
interface ResolvedField {
  readonly [property: string]: unknown;
  readonly localName: string;
  readonly oneofName?: string;
  /** Returns the field's message type, which may be declared further down. */
  readonly schema?: () => DescMessage;
}

/**
 * Returns a proto3 message's schema with the properties that `create`, `toBinary` and `fromBinary` read. It does not
 * serve for JSON or reflection. generated.test.ts compares its effects with those of the full schema.
 */
export function messageSchema<T extends Message>(typeName: string, resolved: readonly ResolvedField[]): GenMessage<T> {
  const parent = { kind: 'message', typeName, file: { edition: EDITION_PROTO3 } };
  const oneofs = [...new Set(resolved.flatMap(({ oneofName }) => oneofName ?? []))].map((localName) => ({
    kind: 'oneof',
    localName,
    fields: [] as object[],
  }));
  const fields = resolved.map(({ oneofName, schema, ...properties }) => {
    const oneof = oneofs.find(({ localName }) => localName === oneofName);
    const name = properties.localName.replace(/[A-Z]/g, '_$&').toLowerCase();
    const field = {
      ...properties,
      name,
      utf8Validation: true,
      kind: 'field',
      parent,
      oneof,
      getDefaultValue: () => undefined,
    };
    // A transpiler of the spread syntax may call a getter of the same literal at once.
    return Object.defineProperty(field, 'message', { get: () => schema?.() });
  });
  fields.forEach((field) => field.oneof?.fields.push(field));
  const members = [...new Set(fields.map((field) => field.oneof ?? field))];
  return Object.assign(parent, { fields, members }) as unknown as GenMessage<T>;
}
