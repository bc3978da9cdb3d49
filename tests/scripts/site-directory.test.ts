import { execFileSync } from 'node:child_process';
import { chmodSync, existsSync, mkdirSync, mkdtempSync, rmSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';

const MODULE = new URL('../../scripts/lib/demo/site-directory.mjs', import.meta.url).href;

function dataDirectory(parentMode: number, mode: number): string {
  const parent = mkdtempSync('/tmp/opsbro-test-');
  onTestFinished(() => rmSync(parent, { recursive: true }));
  const data = join(parent, 'data');
  mkdirSync(data);
  chmodSync(parent, parentMode);
  chmodSync(data, mode);
  return data;
}

function runDemo(data: string): string {
  const program = `console.log((await import(process.argv[1])).openSiteDirectory(process.argv[2]))`;
  const words = ['--input-type=module', '-e', program, MODULE, data];
  return execFileSync(process.execPath, words, { encoding: 'utf8' }).trim();
}

test('the shop is in the data directory if all users can enter it', () => {
  const data = dataDirectory(0o755, 0o711);
  expect(runDemo(data)).toBe(join(data, 'site'));
});

test.each([
  [0o755, 0o700],
  [0o750, 0o755],
])('beside private data, it is temporary and keeps its path (%#)', (parentMode, mode) => {
  const data = dataDirectory(parentMode, mode);
  const site = runDemo(data);
  expect([site.startsWith(data), existsSync(site)]).toEqual([false, false]);
  expect(runDemo(data)).toBe(site);
  expect(statSync(data).mode & 0o777).toBe(mode);
  mkdirSync(site);
  onTestFinished(() => rmSync(site, { recursive: true }));
  expect(runDemo(data)).not.toBe(site);
});
