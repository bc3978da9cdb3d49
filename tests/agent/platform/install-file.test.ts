import fs, {
  chmodSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  readlinkSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { placeFile, removeFile } from '@/common/node/place-file';

let directory: string;
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'opsbro-place-'));
});
afterEach(() => rmSync(directory, { recursive: true, force: true }));

const inside = (name: string) => join(directory, name);

test('a file is installed complete, with the requested mode and no leftovers', () => {
  expect(placeFile(inside('a'), 'text', 0o755)).toBe(true);
  expect(readFileSync(inside('a'), 'utf8')).toBe('text');
  expect(statSync(inside('a')).mode & 0o777).toBe(0o755);
  expect(readdirSync(directory)).toEqual(['a']);
});

test('an identical file is untouched; one with a different mode or content is replaced', () => {
  placeFile(inside('a'), 'text', 0o644);
  expect(placeFile(inside('a'), 'text', 0o644)).toBe(false);
  chmodSync(inside('a'), 0o666);
  expect(placeFile(inside('a'), 'text', 0o644)).toBe(true);
  expect(placeFile(inside('a'), 'other', 0o644)).toBe(true);
  expect(readFileSync(inside('a'), 'utf8')).toBe('other');
});

test('a link is replaced without changing its target', () => {
  writeFileSync(inside('target'), 'mine');
  symlinkSync(inside('target'), inside('a'));
  placeFile(inside('a'), 'text', 0o644);
  expect(readFileSync(inside('target'), 'utf8')).toBe('mine');
  expect(readFileSync(inside('a'), 'utf8')).toBe('text');
});

test('a write failure names the file and leaves no temporary files', () => {
  mkdirSync(inside('a'));
  expect(() => placeFile(inside('a'), 'text', 0o644)).toThrow(`${inside('a')} cannot be written`);
  expect(readdirSync(directory)).toEqual(['a']);
});

test('removing a link keeps its target, and a missing file is not an error', () => {
  writeFileSync(inside('target'), 'mine');
  symlinkSync(inside('target'), inside('a'));
  expect(removeFile(inside('a'))).toBe(true);
  expect(removeFile(inside('a'))).toBe(false);
  expect(readdirSync(directory)).toEqual(['target']);
});

test('the content and then the directory entry are synced before completion', {
  tags: ['linux'],
}, () => {
  const steps: string[] = [];
  const { fsyncSync, renameSync } = fs;
  fs.fsyncSync = (fd) => {
    steps.push(`sync ${readlinkSync(`/proc/self/fd/${fd}`) === directory ? 'names' : 'text'}`);
    fsyncSync(fd);
  };
  fs.renameSync = (from, to) => {
    steps.push('rename');
    renameSync(from, to);
  };
  syncBuiltinESMExports();
  try {
    placeFile(inside('a'), 'text', 0o644);
  } finally {
    Object.assign(fs, { fsyncSync, renameSync });
    syncBuiltinESMExports();
  }
  expect(steps).toEqual(['sync text', 'rename', 'sync names']);
});
