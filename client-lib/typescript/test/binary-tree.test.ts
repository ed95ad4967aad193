import assert from 'node:assert/strict';
import { test } from 'node:test';
import { readManifest } from '../src/view/manifest.js';
import { vectors } from './vectors.js';

test('a manifest of the binary tree is refused by name', () => {
  const tries = [{ name: 'accounts', leaves: vectors('binary-tree.json').tree }];
  const manifest = JSON.stringify({ format: 'morphogen-snapshot/3', tries, tables: [] });

  assert.throws(() => readManifest(manifest), /serve the binary tree/);
});
