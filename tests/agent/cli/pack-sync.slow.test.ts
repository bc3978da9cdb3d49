import { execFileSync } from 'node:child_process';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { openMasterKey } from '@/agent/cluster/master-key';
import { AgentWithCli } from './agent-with-cli';
import { AgentZone } from './agent-zone';

let zone: AgentZone;
let key: string;

beforeAll(async () => {
  zone = new AgentZone(new AgentWithCli());
  zone.built.check('fine', 'summary: Fine.\ncritical_if: "False"\n');
  key = zone.path('master.key');
  zone.masterKey = openMasterKey(key);
  const packSync = { enabled: true, programs: true, shareLocal: true };
  await zone.add('a', { packSync, exec: { masterKeyFile: key } });
  await zone.add('b', { packSync: { enabled: true } });
  await zone.converged();
});
afterAll(() => zone.built.end());

function writePack(level: string, name: string, check: string): void {
  const folder = zone.path('a', 'packs', level, name);
  mkdirSync(`${folder}/checks`, { recursive: true });
  writeFileSync(`${folder}/pack.yaml`, `name: ${name}\nversion: 1.0.0\nsummary: A pack.\n`);
  writeFileSync(`${folder}/checks/one.yaml`, `summary: One.\n${check}\n`);
}

const checks = async () =>
  (await zone.client('b').checks()).map(({ id, level }) => `${level} ${id}`);
const publish = (...words: string[]) => zone.run('a', 'packs', 'publish', ...words);

test('a promoted pack reaches the zone, needs the master key, and can be withdrawn', async () => {
  writePack('local', 'shop', 'critical_if: "False"');
  expect(
    await zone.run('a', 'packs', 'promote', 'local.shop', '--to-zone', '--master-key', key),
  ).toMatchObject({ code: 0 });
  await expect.poll(checks).toContain('zone shop.one');
  openMasterKey(zone.path('other.key'));
  expect((await publish('shop', '--master-key', zone.path('other.key'))).stderr).toContain(
    'not signed',
  );
  writePack('zone', 'shop', 'critical_if: 1 +');
  expect((await publish('shop', '--master-key', key)).stderr).toContain('shop/checks/one.yaml');
  writePack('zone', 'shop', 'critical_if: "False"');
  await publish('shop', '--withdraw', '--master-key', key);
  await expect.poll(checks).not.toContain('zone shop.one');
});

test('local packs are copied only from a node that shares them', async () => {
  expect((await zone.run('a', 'packs', 'fetch', 'b')).stderr).toContain('packSync.shareLocal');
  expect((await zone.run('b', 'packs', 'fetch', 'a')).stdout).toBe('Copied shop.\n');
  expect(await checks()).toContain('local shop.one');
  expect((await zone.run('b', 'packs', 'fetch', 'a')).stderr).toContain('exists');
});

test('a node refuses a propagated program unless it allows programs', async () => {
  writePack('global', 'plugin', 'run: [/bin/true]');
  mkdirSync(zone.path('a', 'packs/global/plugin/libexec'));
  writeFileSync(zone.path('a', 'packs/global/plugin/libexec/check'), '#!/bin/sh\necho OK\n');
  expect((await zone.call('a', 'GET', '/agent/propagate/libexec')).body).toContain('global.plugin');
  await expect
    .poll(async () => (await zone.run('b', 'agent', 'modules', 'state')).stdout)
    .toMatch(/Refused global.plugin.*packSync.programs/);
  expect(await checks()).not.toContain('global plugin.one');
  const installed = zone.path('a', 'packs/synced/global/plugin/libexec/check');
  expect(execFileSync(installed, { encoding: 'utf8' })).toBe('OK\n');
});

test('/configuration/update writes all valid settings or none', async () => {
  const update = async (body: object) =>
    (await zone.call('b', 'PUT', '/configuration/update', body)).status;
  expect((await zone.call('b', 'GET', '/configuration/')).body).toMatchObject({ name: 'b' });
  expect(await update({ name: 'renamed', logLevel: 'loud' })).toBe(400);
  expect(await update({ exec: { allow: ['**'] } })).toBe(403);
  expect(await update({ groups: ['web'], outbox: { maxAge: '2d' } })).toBe(200);
  expect(readFileSync(zone.path('b', 'agent.yaml'), 'utf8')).toMatch(
    /name: b\n.*- web.*maxAge: 2d/s,
  );
  expect(await update({ data: '/tmp' })).toBe(403);
  expect(await update({ display_name: 'renamed' })).toBe(200);
  expect((await zone.run('b', 'agent', 'parameters', 'get', 'name')).stdout).toBe('renamed\n');
});
