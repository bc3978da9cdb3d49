import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { HostTurn } from '@/agent/patching/host-turn';
import type { JobState } from '@/agent/patching/job-launcher';
import { TurnStore } from '@/agent/patching/turn-store';
import { findUpdateManager } from '@/agent/patching/update-managers';
import { type PatchStep, patchTask } from '@/common/fleet/patch';
import { FakeClock } from '../../support/fake-clock';
import { quietLog } from '../../support/quiet-log';

const clock = new FakeClock();
const INSTALL = {
  do: 'install',
  job: 'j1',
  updates: { kind: 'packages', packages: ['nginx'] },
} as const;
let dataDirectory: string;
let machine: { job: JobState; busy?: string; pause?: string; started: (readonly string[])[] };

beforeEach(() => {
  dataDirectory = mkdtempSync(join(tmpdir(), 'opsbro-turn-'));
  machine = { job: { is: 'absent', stdout: '', log: '' }, started: [] };
});
afterEach(() => rmSync(dataDirectory, { recursive: true }));

/** A new agent process on the same host. */
function agent({ allow = ['install', 'reboot'], bootId = 'boot-1', checks = [] } = {}) {
  const store = new TurnStore(dataDirectory, quietLog);
  const turn = new HostTurn({
    ...{ clock, store, bootId, version: '0.2.0' },
    config: { dataDirectory, updates: { allow }, upgrades: { keys: [] } },
    runner: { has: () => false },
    monitoring: {
      checks: { reports: () => checks, definitions: () => [] },
      detection: { run: () => undefined },
      roles: { descriptors: () => [], evaluate: () => undefined },
      enforcement: { pause: { reason: () => machine.pause } },
    },
    exists: (path: string) => path === '/usr/bin/apt-get',
    isGossiping: () => true,
    onDrainChanged: () => undefined,
    launcher: {
      start: async (_: string, words: readonly string[]) => void machine.started.push(words),
      state: () => machine.job,
      busyProgram: () => machine.busy,
    },
  } as never);
  const perform = (step: PatchStep, id = 't1') =>
    turn.perform(patchTask.parse({ kind: 'patch', turn: id, step }));
  return { store, perform, turn, result: () => turn.status().turn?.job?.result };
}

async function installing() {
  const own = agent();
  await own.perform({ do: 'begin', drain: true });
  await own.perform(INSTALL as never);
  return own;
}

test.each<[string[], PatchStep]>([
  [[], { do: 'download', job: 'j', updates: { kind: 'all' } }],
  [[], { do: 'begin', drain: true }],
  [['reboot'], { do: 'install', job: 'j', updates: { kind: 'all' } }],
  [['install'], { do: 'reboot', job: 'j', bootId: 'boot-1' }],
  [['install', 'reboot'], { do: 'upgrade-agent', job: 'j', version: '9.9.9' }],
])('a host that allows %j refuses %j', async (allow, step) => {
  await expect(agent({ allow }).perform(step)).rejects.toMatchObject({ code: 'FORBIDDEN' });
  expect(machine.started).toEqual([]);
});

test.each(['--all', '-o', './x.deb', 'a b', 'a;b', '$(x)', 'a=1', 'a/sid', '*', ''])(
  '%j is not a package name',
  (name) => {
    const step = { ...INSTALL, updates: { kind: 'packages', packages: [name] } };
    expect(patchTask.safeParse({ kind: 'patch', turn: 't', step }).success).toBe(false);
  },
);

test('a pause refuses changes, but not the return to service', async () => {
  const { perform, store } = agent();
  await perform({ do: 'begin', drain: true });
  machine.pause = 'changes are paused';
  await expect(perform(INSTALL as never)).rejects.toMatchObject({ code: 'BUSY' });
  await perform({ do: 'end' });
  expect(store.turn).toBeUndefined();
});

test('a restarted agent stays drained, and neither repeats nor loses its job', async () => {
  await installing();
  const next = agent();
  await next.perform(INSTALL as never);
  expect(machine.started).toHaveLength(1);
  expect(machine.started[0].slice(-2)).toEqual(['--skip-refresh', 'nginx']);
  expect(next.store.turn?.isDraining).toBe(true);
  await expect(next.perform({ do: 'end' })).rejects.toMatchObject({ code: 'BUSY' });
  const result = { outcome: 'updated', message: 'Updated.', packages: [], rebootReasons: [] };
  machine.job = { is: 'finished', stdout: JSON.stringify(result), log: '' };
  expect(next.result()).toEqual(result);
});

test('a host rejoins during a pause and an update, and keeps its baseline and job', async () => {
  const { perform, store } = await installing();
  const before = { ...store.turn, baseline: { 'role:site.web': 3 } };
  store.save(before);
  machine.pause = 'changes are paused';
  await perform({ do: 'rejoin' }, 'older');
  expect(store.turn?.isDraining).toBe(true);
  await perform({ do: 'rejoin' });
  expect(agent().store.turn).toEqual({ ...before, isDraining: false });
  machine.pause = undefined;
  await perform({ do: 'begin', drain: true });
  expect(store.turn).toEqual(before);
});

test.each([
  [{ state: 'warning', soft: null }, true],
  [{ state: 'ok', soft: { state: 'warning' } }, true],
  [{ state: 'ok', soft: null }, false],
  [{ state: 'warning', soft: null, applies: false }, false],
])(
  'with the reboot check at %j, verification reports a due reboot: %s',
  async (check, needsReboot) => {
    const traits = { resolvedBy: 'reboot' };
    const checks = [{ id: 'linux.reboot-required', applies: true, output: '', traits, ...check }];
    const { perform, turn } = agent({ checks });
    await perform({ do: 'begin', drain: true });
    await expect.poll(() => turn.status([]).health).toMatchObject({ needsReboot });
  },
);

test('only a step that asks for it restarts services', async () => {
  const { perform } = await installing();
  machine.job = { is: 'finished', stdout: '', log: '' };
  await perform({ ...INSTALL, job: 'j2', restart: true } as never);
  expect(machine.started.map((words) => words.includes('--restart'))).toEqual([false, true]);
});

test('a job without a result has failed, but only once its package manager has ended', async () => {
  const { result } = await installing();
  machine.job = { is: 'lost', stdout: '', log: '' };
  machine.busy = 'dpkg';
  expect(result()).toBeNull();
  machine.busy = undefined;
  expect(result()?.outcome).toBe('failed');
  machine.job = { is: 'finished', stdout: '', log: 'Killed\n' };
  expect(result()?.message).toMatch(/without a result. Killed/);
  machine.job = { is: 'absent', stdout: '', log: '' };
  expect(agent({ bootId: 'boot-2' }).result()?.message).toMatch(/restarted during the update/);
});

test('a reboot happens once, and not while any package manager runs', async () => {
  const reboot = { do: 'reboot', job: 'r', bootId: 'boot-1' } as const;
  const { perform } = agent();
  await perform({ do: 'begin', drain: true });
  machine.busy = 'apt-get';
  await expect(perform(reboot)).rejects.toThrow('waits for apt-get');
  machine.busy = undefined;
  await perform(reboot);
  await perform(reboot);
  await agent({ bootId: 'boot-2' }).perform({ ...reboot, job: 'again' });
  expect(machine.started).toHaveLength(1);
});

test('the end of another turn does not return the host, and a returned host installs nothing', async () => {
  const { perform, store } = agent();
  await perform({ do: 'begin', drain: true });
  await perform({ do: 'end' }, 'older');
  expect(store.turn?.isDraining).toBe(true);
  await perform({ do: 'end' });
  await expect(perform(INSTALL as never)).rejects.toThrow('returned to service');
});

test.each([
  ['rpm-ostree', '/run/ostree-booted'],
  ['yum', '/usr/bin/yum'],
  ['zypper', '/usr/bin/zypper'],
  ['apk', '/etc/apk/world'],
  ['pacman', '/usr/bin/pacman'],
])('%s is refused by name', (name, file) => {
  expect(() => findUpdateManager((path) => path === file)).toThrow(`this host uses ${name}`);
});
