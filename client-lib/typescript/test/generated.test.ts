import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { createFileRegistry, type DescMessage, fromBinary } from '@bufbuild/protobuf';
import { FileDescriptorSetSchema } from '@bufbuild/protobuf/wkt';
import { assertSameCodec } from './codec-comparison.js';

function sourcesIn(folder: string): Record<string, string> {
  const names = readdirSync(folder, { recursive: true, encoding: 'utf8' }).filter((name) => name.endsWith('.ts'));
  return Object.fromEntries(names.map((name) => [name, readFileSync(join(folder, name), 'utf8')]));
}

test('the generated code is that of the .proto files; if not, run npm run generate', (t) => {
  const folder = mkdtempSync(join(tmpdir(), 'morphogen-generated-'));
  t.after(() => rmSync(folder, { recursive: true }));

  execFileSync('sh', ['generate.sh', folder]);

  assert.deepEqual(sourcesIn('src/generated'), sourcesIn(folder));
});

test('the generated schemas encode, decode and refuse as the full descriptors do', async () => {
  const image = execFileSync('node_modules/.bin/buf', ['build', '../../proto/src/main/protobuf', '--output', '-']);
  const registry = createFileRegistry(fromBinary(FileDescriptorSetSchema, image));
  const files = Object.keys(sourcesIn('src/generated')).map((name) => `../src/generated/${name.slice(0, -3)}.js`);
  const modules = await Promise.all(files.map((file) => import(file)));
  const schemas = modules.flatMap((module) => Object.values<DescMessage>(module));

  assert.ok(schemas.length > 0);
  schemas.forEach((schema) => assertSameCodec(schema, registry.getMessage(schema.typeName)!, 50));
});
