import { chmodSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { parse } from 'yaml';
import { editPermissions, type PermissionEdit } from '@/agent/cli/permissions/edit-permissions';
import { AUDIT_ONLY, readAllowlist } from '@/agent/compliance/safeguards/allowlist';
import { HOST_PERMISSION_NAMES } from '@/common/fleet/host-permissions';

let directory: string;
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'opsbro-permissions-'));
});
afterEach(() => rmSync(directory, { recursive: true }));

const read = (name: string) => readFileSync(join(directory, name), 'utf8');
const write = (name: string, text: string) =>
  writeFileSync(join(directory, name), text, { mode: 0o644 });

function edit(change: Partial<PermissionEdit>): void {
  const paths = { configFile: join(directory, 'agent.yaml'), ownerDirectory: directory };
  for (const file of editPermissions({ names: [], entries: {}, revoke: false, ...change }, paths))
    file.write();
}

test.each(['', '# Settings.\n', '{}\n', '\uFEFF# Settings.\r\n'])(
  'all permissions are granted once and revoked, starting from %j',
  (text) => {
    for (const name of ['agent.yaml', 'allowlist.yaml']) write(name, text);
    edit({ names: HOST_PERMISSION_NAMES });
    edit({ names: HOST_PERMISSION_NAMES });
    expect(parse(read('agent.yaml'))).toMatchObject({
      exec: { allow: ['**'] },
      logs: { units: ['*'] },
    });
    expect(readAllowlist(directory)).toEqual({ enforce: ['*'], files: ['/'], exec: ['*'] });
    edit({ names: HOST_PERMISSION_NAMES, revoke: true });
    expect(parse(read('agent.yaml'))).toEqual({
      exec: { allow: [] },
      plugins: { privileged: [] },
      updates: { allow: [] },
      logs: { units: [], files: [], containers: [] },
    });
    expect(readAllowlist(directory)).toEqual(AUDIT_ONLY);
  },
);

test('entries limit their permission, and existing entries and comments stay', () => {
  write('agent.yaml', 'exec:\n  allow:\n    - uptime # for support\n');
  edit({ names: ['commands', 'remediation'], entries: { command: ['df **'], ruleType: ['motd'] } });
  expect(read('agent.yaml')).toBe('exec:\n  allow:\n    - uptime # for support\n    - df **\n');
  expect(readAllowlist(directory)).toEqual({ ...AUDIT_ONLY, enforce: ['motd'] });
});

test('a single command with a comma stays one entry', () => {
  write('agent.yaml', 'exec:\n  allow: ps -o pid,time\n');
  edit({ entries: { command: ['df'] } });
  expect(parse(read('agent.yaml')).exec.allow).toEqual(['ps -o pid,time', 'df']);
});

test.each([[['ceiling.yaml']], [['allowlist.yaml', 'ceiling.yaml']]])(
  'revoking removes every copy of an entry from %j',
  (names) => {
    for (const name of names) write(name, 'enforce: [user, motd, user]\n');
    edit({ entries: { ruleType: ['user'] }, revoke: true });
    expect(readdirSync(directory)).toEqual(names);
    expect(readAllowlist(directory).enforce).toEqual(['motd']);
  },
);

test.each([
  [{ entries: { command: ['df | tail'] } }, 'shell syntax'],
  [{ entries: { logFile: ['app.log'] } }, 'absolute paths'],
  [{ entries: { rulePath: ['etc/'] } }, 'absolute path'],
  [{ entries: { ruleType: ['packages'] } }, 'Unknown rule type'],
  [{ entries: { command: ['reboot'] }, revoke: true }, 'not an entry of exec.allow'],
])('%j changes nothing', (change, message) => {
  expect(() => edit({ names: ['logs'], ...change })).toThrow(message);
  expect(readdirSync(directory)).toEqual([]);
});

test('an allowlist that other users can write is not adopted', () => {
  write('allowlist.yaml', 'exec: ["*"]\n');
  chmodSync(join(directory, 'allowlist.yaml'), 0o666);
  expect(() => edit({ entries: { ruleType: ['motd'] } })).toThrow('other users can write');
});

test('an upgrade key is trusted only by name, and grants nothing else', () => {
  const key = `${'A'.repeat(42)}+=`;
  edit({ entries: { upgradeKey: [key] } });
  expect(parse(read('agent.yaml'))).toEqual({ upgrades: { keys: [key] } });
  expect(() => edit({ entries: { upgradeKey: ['*'] } })).toThrow('public keys');
  edit({ entries: { upgradeKey: [key] }, revoke: true });
  expect(parse(read('agent.yaml'))).toEqual({ upgrades: { keys: [] } });
});
