import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';

// npm packs a LICENSE beside package.json whatever `files` says, but it follows no link.
test("the package has a copy of the project's licence", () => {
  assert.equal(readFileSync('LICENSE', 'utf8'), readFileSync('../../LICENSE', 'utf8'));
});
