import { existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { build } from 'esbuild';
import { expect, onTestFinished, test } from 'vitest';
import { type ModuleDeps, Modules } from '@/agent/api/modules';
import { catalogPath } from '@/agent/cluster/dns/catalog-path';
import type { RpcHandler } from '@/agent/cluster/peer-rpc';
import { resolveModules } from '@/agent/config/module-settings';
import { FakeClock } from '../../../support/fake-clock';
import { memberIdOf } from '../../../support/member-view';
import { QuietLog } from '../../../support/quiet-log';

const MODULE_FILES = [
  'agent/api/websocket/event-stream.ts',
  'agent/cluster/dns/dns-module.ts',
  'agent/cluster/exec/exec-module.ts',
  'agent/cluster/nagios/nagios-export.ts',
  'agent/cluster/pack-sync/pack-sync.ts',
  'agent/cluster/raft/raft-module.ts',
];

test('the agent imports optional modules only on demand', async () => {
  const { metafile } = await build({
    entryPoints: ['agent/run-agent.ts'],
    ...{ bundle: true, write: false, metafile: true },
    ...{ platform: 'node', format: 'esm', packages: 'external', logLevel: 'silent' },
  });
  const imports = Object.values(metafile.inputs).flatMap((input) => input.imports);
  for (const file of MODULE_FILES) {
    const kinds = new Set(imports.filter(({ path }) => path === file).map(({ kind }) => kind));
    expect([...kinds], file).toEqual(['dynamic-import']);
  }
});

test.each([
  ['raft', 'raft'],
  ['packSync', 'pack-sync'],
])('%s counts a malformed peer request and keeps running', async (name, topic) => {
  const dataDirectory = mkdtempSync(join(tmpdir(), 'opsbro-modules-'));
  onTestFinished(() => rmSync(dataDirectory, { recursive: true, force: true }));
  const handlers = new Map<string, RpcHandler>();
  const serve = (served: string, handler: RpcHandler) => handlers.set(served, handler);
  const modules = new Modules({
    clock: new FakeClock(),
    random: { next: () => 0 },
    log: new QuietLog(),
    config: { dataDirectory, ...resolveModules([]), [name]: { enabled: true } },
    cluster: { serve },
    peers: { serve, zone: 'default', selfId: memberIdOf(1) },
  } as unknown as ModuleDeps);
  await modules.start();
  for (const body of [null, 'junk', { call: 'submit' }]) {
    expect(handlers.get(topic)?.({ id: memberIdOf(2) }, body)).toBeUndefined();
  }
  expect(modules.status().filter(({ state }) => state !== 'off')).toMatchObject([
    { name, state: 'running', counters: { malformed: 3 } },
  ]);
  await modules.stop();
});

test('the saved DNS names are removed once DNS is off, so that no standby serves them', async () => {
  const dataDirectory = mkdtempSync(join(tmpdir(), 'opsbro-modules-'));
  onTestFinished(() => rmSync(dataDirectory, { recursive: true, force: true }));
  writeFileSync(catalogPath(dataDirectory), '{}');
  const config = { dataDirectory, ...resolveModules([]) };
  const modules = new Modules({ config, peers: { serve: () => undefined } });
  await modules.applyZoneModules();
  await modules.stop();
  expect(existsSync(catalogPath(dataDirectory))).toBe(true);
  await modules.start();
  expect(existsSync(catalogPath(dataDirectory))).toBe(false);
});

function modulesWithRaft(raft: { enabled?: boolean }): Modules {
  const dataDirectory = mkdtempSync(join(tmpdir(), 'opsbro-modules-'));
  const serve = (): void => undefined;
  const modules = new Modules({
    clock: new FakeClock(),
    random: { next: () => 0 },
    log: new QuietLog(),
    config: { dataDirectory, ...resolveModules([{ raft }]) },
    cluster: { serve },
    peers: { serve, zone: 'default', selfId: memberIdOf(1) },
  } as unknown as ModuleDeps);
  onTestFinished(async () => {
    await modules.stop();
    rmSync(dataDirectory, { recursive: true, force: true });
  });
  return modules;
}

test.each([
  ['follows the zone without a host setting', {}, ['off', 'running', 'off'], false],
  ['stays on if the host enables it', { enabled: true }, ['running', 'running', 'running'], true],
  ['stays off if the host disables it', { enabled: false }, ['off', 'off', 'off'], true],
])('a module %s', async (_title, setting, expected, isHostSetting) => {
  const modules = modulesWithRaft(setting);
  await modules.start();
  for (const [step, raft] of [false, true, false].entries()) {
    await modules.applyZoneModules({ dns: false, raft });
    expect(modules.applied('raft')).toEqual({ state: expected[step], isHostSetting, error: '' });
  }
});

test('a module that is switched off while it loads does not stay running', async () => {
  const modules = modulesWithRaft({});
  await modules.start();
  await Promise.all([
    modules.applyZoneModules({ dns: false, raft: true }),
    modules.applyZoneModules(),
  ]);
  expect(modules.find('raft')).toBeUndefined();
});
