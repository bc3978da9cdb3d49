import { mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { readAllowlist } from '@/agent/compliance/safeguards/allowlist';

let directory: string;
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'opsbro-allowlist-'));
});
afterEach(() => rmSync(directory, { recursive: true }));

const write = (name: string, text: string) =>
  writeFileSync(join(directory, name), text, { mode: 0o644 });

test.each([[['allowlist.yaml']], [['ceiling.yaml']], [['allowlist.yaml', 'ceiling.yaml']]])(
  'the allowlist is read from %j',
  (names) => {
    for (const name of names) write(name, `# ${name}\nenforce: [motd]\n`);
    expect(readAllowlist(directory)).toEqual({ enforce: ['motd'], files: [], exec: [] });
  },
);

test.each([
  ['enforce: [user]', 'ceiling.yaml differ'],
  ['', 'ceiling.yaml differ'],
  ['enforce: all', 'ceiling.yaml:1:1'],
])('a second file with %j is an error', (text, message) => {
  write('allowlist.yaml', 'enforce: [motd]');
  write('ceiling.yaml', text);
  expect(() => readAllowlist(directory)).toThrow(message);
});

test('a broken link does not fall back to the legacy file', () => {
  write('ceiling.yaml', 'enforce: ["*"]');
  symlinkSync('missing', join(directory, 'allowlist.yaml'));
  expect(() => readAllowlist(directory)).toThrow('allowlist.yaml cannot be read');
});
