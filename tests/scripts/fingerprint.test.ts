import { mkdirSync, mkdtempSync, renameSync, rmSync, utimesSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { fingerprint } from '../../scripts/lib/fingerprint.mjs';

let root = '';
let file = '';
beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), 'opsbro-fingerprint-'));
  file = join(root, 'source/nested/a.ts');
  mkdirSync(join(root, 'source/nested'), { recursive: true });
  writeFileSync(file, 'one');
});
afterEach(() => rmSync(root, { recursive: true }));

test.each([
  ['an edit', true, () => writeFileSync(file, 'two')],
  ['a rename', true, () => renameSync(file, `${file}x`)],
  ['a path that was missing', true, () => writeFileSync(join(root, 'missing'), '')],
  ['a new timestamp', false, () => utimesSync(file, 1, 1)],
  ['generated code', false, () => writeFileSync(join(root, 'source/generated'), 'code')],
])('%s changes the fingerprint: %s', (_, isChange, change) => {
  const before = fingerprint(root, ['source', 'missing']);
  change();
  expect(fingerprint(root, ['source', 'missing']) !== before).toBe(isChange);
});

test('calls that share digests read a folder once', () => {
  const expected = fingerprint(root, ['missing', 'source']);
  const digests = new Map<string, string>();
  fingerprint(root, ['source'], digests);
  rmSync(file);
  expect(fingerprint(root, ['missing', 'source'], digests)).toBe(expected);
});
