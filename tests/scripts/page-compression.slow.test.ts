import { once } from 'node:events';
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { brotliDecompressSync } from 'node:zlib';
import { afterEach, beforeEach, expect, test } from 'vitest';
import {
  compressAssets,
  compressInBackground,
  uncompressedAssets,
} from '../../scripts/lib/page-compression.mjs';
import { until } from './launched';

let root = '';
let chunks = '';
beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), 'opsbro-compression-'));
  chunks = join(root, '.next/static/chunks');
  mkdirSync(chunks, { recursive: true });
});
afterEach(() => rmSync(root, { recursive: true }));

const unpacked = (name: string) =>
  brotliDecompressSync(readFileSync(join(chunks, `${name}.br`))).toString();

function startCompression() {
  const child = compressInBackground(root);
  if (child === undefined) throw new Error('nothing to compress');
  return { child, exited: once(child, 'exit') };
}

test('scripts and styles are compressed in the background, and only once', async () => {
  for (const name of ['a.js', 'b.css', 'c.woff2']) writeFileSync(join(chunks, name), name);
  expect(await startCompression().exited).toEqual([0, null]);
  expect(readdirSync(chunks).sort()).toEqual(['a.js', 'a.js.br', 'b.css', 'b.css.br', 'c.woff2']);
  expect(['a.js', 'b.css'].map(unpacked)).toEqual(['a.js', 'b.css']);
  expect(compressInBackground(root)).toBeUndefined();
});

test('compression stops with the launcher, and the next run completes it', async () => {
  const script = Array.from({ length: 3_000 }, (_, n) => `f(${n ** 3});`).join('');
  const names = Array.from({ length: 200 }, (_, n) => `${n}.js`);
  for (const name of names) writeFileSync(join(chunks, name), script);
  const { child, exited } = startCompression();
  try {
    await until('one is compressed', () => uncompressedAssets(root).length < names.length);
  } finally {
    child.disconnect();
    await exited;
  }
  const missing = uncompressedAssets(root);
  expect(missing.length).toBeGreaterThan(0);

  for (const name of missing.slice(3)) rmSync(join(chunks, name));
  await compressAssets(root, 2);
  const kept = names.filter((name) => !missing.slice(3).includes(name));
  expect(kept.filter((name) => unpacked(name) !== script)).toEqual([]);
});
