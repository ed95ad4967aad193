// A step of generate.sh. protoc-gen-es embeds each file's binary descriptor, and the code that resolves those on import
// is larger than the codec. This resolves them beforehand, and puts the results in their place.
//
//   node resolve-schemas.mjs IMAGE FOLDER    IMAGE: the descriptors from which FOLDER was generated
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createFileRegistry, fromBinary } from '@bufbuild/protobuf';
import { FileDescriptorSetSchema } from '@bufbuild/protobuf/wkt';

/** The plain properties of a field that the binary codec does not need, or that src/message-schema.ts supplies. */
const OMITTED = ['kind', 'jsonName', 'deprecated', 'name', 'utf8Validation'];

/** @param {import('@bufbuild/protobuf').DescField} field */
function fieldSource(field) {
  const properties = Object.entries({ ...field, oneofName: field.oneof?.localName })
    .filter(([name, value]) => !OMITTED.includes(name) && (value === true || /string|number/.test(typeof value)))
    .map(([name, value]) => `${name}: ${JSON.stringify(value)}`);
  if (field.message) properties.push(`schema: () => ${field.message.name}Schema`);
  return `{ ${properties.join(', ')} }`;
}

/**
 * @param {import('@bufbuild/protobuf').DescFile} file
 * @param {string} source what protoc-gen-es made of it
 */
function resolved(file, source) {
  if (file.proto.syntax !== 'proto3' || /enumDesc|messageDesc\(\w+, \d+,|\/wkt"/.test(source)) {
    throw new Error(
      `${file.name}.proto is not proto3, or has an enum, a nested message or a well-known type. ` +
        'Add support for that to resolve-schemas.mjs and src/message-schema.ts.',
    );
  }
  return source
    .replace('\n', '\n// @generated schemas by resolve-schemas.mjs\n')
    .replace('GenFile, ', '')
    .replace(/^import \{ fileDesc.*/m, 'import { messageSchema } from "../../../message-schema.js";')
    .replace(/\/\*\*\n \* Describes the file.*?\);\n/s, '')
    .replace(/^import \{ file_.*\n/gm, '')
    .replace(
      /^import type \{ (.*) \} from (".*_pb.js");/gm,
      (line, names, path) => `${line}\nimport { ${names.replace(/\w+/g, '$&Schema')} } from ${path};`,
    )
    .replace(/messageDesc\(\w+, (\d+)\)/g, (_, index) => {
      const { typeName, fields } = file.messages[index];
      return `messageSchema("${typeName}", [${fields.map(fieldSource).join(', ')}])`;
    });
}

const [image, folder] = process.argv.slice(2);
for (const file of createFileRegistry(fromBinary(FileDescriptorSetSchema, readFileSync(image))).files) {
  const path = join(folder, `${file.name}_pb.ts`);
  writeFileSync(path, resolved(file, readFileSync(path, 'utf8')));
}
