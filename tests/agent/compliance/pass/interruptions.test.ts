// @module-tag linux
import { afterEach, beforeEach, expect, test } from 'vitest';
import type { InterruptionGuard } from '@/agent/compliance/safeguards/interruption';
import { WAITS_FOR_DRAIN, WAITS_FOR_TURN } from '@/common/compliance/compliance';
import { viewOf } from '../../reporting/small-cluster';
import { SiteRig, write } from './site-rig';

const RELEASE = "{{ kv_get('release', 'v1') }}";
const MEMBERS = '{{ nodes | length }}';
const LIMITED = /^interruption: service web was interrupted recently/;

/** The engine's side of a drain. The drain itself is tested with HAProxy in tests/hosts. */
class Guard implements InterruptionGuard {
  isActive = false;
  isServiceFailing = false;
  mayInterrupt = true;
  isFailing = async (): Promise<boolean> => this.isServiceFailing;
  /** The units of the last request; `undefined` stands for any service. */
  units: unknown[] = [];
  async request(interruptions): Promise<boolean> {
    this.units = interruptions.map(({ unit }) => unit);
    this.isActive ||= !this.mayInterrupt;
    return this.mayInterrupt;
  }
  async ready(): Promise<void> {
    this.mayInterrupt = true;
  }
}

let rig: SiteRig;
let guard: Guard;
beforeEach(() => {
  rig = new SiteRig();
  guard = new Guard();
  Object.assign(rig.open.passes.deps, { drain: guard });
});
afterEach(() => rig.stop());

async function restartAgent(): Promise<void> {
  await rig.open.compliance.stop();
  await rig.open.generators.stop();
  rig.open = rig.start();
  rig.loadPack();
}

async function deploy(a = 'a', b = 'b'): Promise<void> {
  rig.deploy({
    rules: { web: { interval: '5s', rules: [write('a', a, { post_commands: [rig.restart] })] } },
    generators: { b: { text: b, command: rig.restart } },
  });
  await rig.wait(10);
}

async function edit(name: string): Promise<void> {
  rig.machine.put(`/etc/${name}`, 'edited');
  await rig.wait(10);
}

/** Makes this host the last of ten members, just after its slot has ended. */
async function missSlot(): Promise<void> {
  rig.members = [...'abcdefghi', 'self'].map((name) => viewOf(name, 'alive'));
  while (rig.open.turn.waitMs() < 250_000) await rig.clock.advance(5_000);
}

test.each(['a', 'b'])(
  'the first drift of %s is remediated at once, the second waits',
  async (name) => {
    await deploy();
    await edit(name);
    expect(rig.calls()).toEqual(['restart a b', 'restart a b']);
    await edit(name);
    expect(rig.outstanding()[name]).toMatch(LIMITED);
  },
);

test('each file has its own first remediation', async () => {
  await deploy();
  await edit('a');
  await edit('b');
  expect(rig.files('a', 'b')).toEqual(['a', 'b']);
});

test('an agent restart neither uses nor renews the first remediation', async () => {
  await deploy();
  await restartAgent();
  await edit('a');
  expect(rig.files('a')).toEqual(['a']);
  await restartAgent();
  await edit('a');
  expect(rig.outstanding().a).toMatch(LIMITED);
});

test('new cluster data waits for the limit, and joins a first remediation', async () => {
  await deploy('a', RELEASE);
  rig.keyValues.store.put('release', 'v2');
  await rig.wait(10);
  expect(rig.outstanding().b).toMatch(LIMITED);
  await edit('a');
  expect(rig.files('a', 'b')).toEqual(['a', 'v2']);
});

test('a failing service waits for no limit or slot, until a loop is detected', async () => {
  await deploy();
  // The deployment counts as a remediation for ten runs.
  await rig.wait(120);
  await missSlot();
  guard.isServiceFailing = true;
  for (let count = 0; count < 3; count++) {
    await edit('a');
    expect(rig.files('a')).toEqual(['a']);
  }
  await edit('a');
  expect(rig.outstanding().a).toMatch(/^loop: /);
});

test('a wave is the slot of its changes, but not of drift', async () => {
  rig.deploy({
    rules: { one: [write('a', 'a')], two: { interval: '5s', rules: [write('b', 'b')] } },
  });
  await rig.wait(660, 60);
  await missSlot();
  rig.deploy({
    rules: { one: [write('a', 'new')], two: { interval: '5s', rules: [write('b', 'b')] } },
  });
  await rig.wait();
  expect(rig.outstanding().a).toBe(`slot: ${WAITS_FOR_TURN}`);
  rig.open.turn.followWaves(() => true);
  rig.loadPack();
  await rig.wait();
  await edit('b');
  expect(rig.files('a', 'b')).toEqual(['new', 'edited']);
});

test('no file of a change is written before the drain, and its service restarts once', async () => {
  await deploy();
  rig.calls();
  guard.mayInterrupt = false;
  await deploy('a2', 'b2');
  expect(rig.files('a', 'b')).toEqual(['a', 'b']);
  expect(Object.values(rig.outstanding())).toEqual(Array(2).fill(`slot: ${WAITS_FOR_DRAIN}`));
  await missSlot();
  guard.mayInterrupt = true;
  await rig.wait();
  expect(rig.calls()).toEqual(['restart a2 b2']);
});

test('a reload needs no drain, and a restart by a command rule does', async () => {
  guard.mayInterrupt = false;
  const command = { run: rig.restart, creates: '/loaded' };
  rig.deploy({ generators: { b: { text: 'b', command: rig.reload } } });
  await rig.wait();
  expect(rig.calls()).toEqual(['reload old b']);
  rig.deploy({ rules: { web: [{ name: 'restart', command: { ...command, creates: '/never' } }] } });
  await rig.wait();
  expect(rig.outstanding()).toEqual({ restart: `slot: ${WAITS_FOR_DRAIN}` });
});

test.each([
  ['a script', () => [rig.machine.at('/bin/deploy')]],
  ['a shell', () => ['sh', '-c', rig.restart.join(' ')]],
  ['another program that runs systemctl', () => ['env', ...rig.restart]],
  ['a reload that may restart', () => [rig.systemctl, 'reload-or-restart', 'web']],
  ['a signal', () => [rig.systemctl, 'kill', 'web']],
])('%s waits for a drain, in a rule, a command rule or a generator', async (_, words) => {
  guard.mayInterrupt = false;
  rig.deploy({
    rules: {
      one: [write('a', 'a', { post_commands: [words()] })],
      two: [{ name: 'run', command: { run: words(), creates: '/never' } }],
    },
    generators: { b: { text: 'b', command: words() } },
  });
  await rig.wait();
  expect(rig.files('a', 'b')).toEqual(['old', 'old']);
  expect(Object.values(rig.outstanding())).toEqual(Array(3).fill(`slot: ${WAITS_FOR_DRAIN}`));
});

/** Deploys a generator with a script, then changes the cluster's data while no drain is granted. */
async function followCluster(text: string, more = {}): Promise<void> {
  rig.deploy({ generators: { b: { text, command: ['env', ...rig.restart], ...more } } });
  await rig.wait(660, 60);
  guard.mayInterrupt = false;
  rig.keyValues.store.put('release', 'v2');
  rig.members = ['self', 'other'].map((name) => viewOf(name, 'alive'));
  await rig.wait(310, 10);
}

test.each([
  ['a key', RELEASE, {}],
  ['members, if it restarts a service', MEMBERS, { restarts: 'web' }],
  ['members, if it restarts several', MEMBERS, { restarts: ['web.service', 'worker'] }],
])('a script waits for a drain when its file follows %s', async (_, text, more) => {
  await followCluster(text, more);
  expect(rig.outstanding()).toEqual({ b: `slot: ${WAITS_FOR_DRAIN}` });
  expect(rig.calls()).toHaveLength(1);
  guard.mayInterrupt = true;
  await rig.wait();
  expect([rig.calls().length, rig.outstanding()]).toEqual([1, {}]);
});

test.each([
  ['members', MEMBERS, {}, '2'],
  ['a key, if it restarts nothing', RELEASE, { restarts: [] }, 'v2'],
])('a script needs no drain when its file follows %s', async (_, text, more, expected) => {
  await followCluster(text, more);
  expect([rig.files('b'), guard.isActive]).toEqual([[expected], false]);
});

test('a misspelt name in restarts does not prevent the drain of the real service', async () => {
  await followCluster(MEMBERS, { restarts: 'wbe' });
  expect(guard.units).toEqual(['wbe', undefined]);
});

test('a declared restart is limited, so that drains cannot trigger each other', async () => {
  const command = ['env', ...rig.restart];
  rig.deploy({ generators: { b: { text: MEMBERS, command, restarts: 'web' } } });
  await rig.wait();
  rig.members = ['self', 'other'].map((name) => viewOf(name, 'alive'));
  await rig.wait(10);
  expect(rig.outstanding().b).toMatch(LIMITED);
});

test('the script of an access removal waits for a drain', async () => {
  const key = 'ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIEeFhEJvyh9ZmEYMUr0kC9xkv0o0GKvFhJ9mGbJ1o8Zl';
  rig.machine.put('/etc/passwd', `leaver:x:${process.getuid()}:0::/home/leaver:/bin/sh\n`);
  rig.machine.put('/home/leaver/.ssh/authorized_keys', `${key}\n`, 0o600);
  guard.mayInterrupt = false;
  const removal = { user: 'leaver', keys: [key], present: false };
  const rule = {
    name: 'key',
    'authorized-keys': removal,
    post_commands: [['env', ...rig.restart]],
  };
  rig.deploy({ rules: { web: [rule] } });
  await rig.wait();
  expect(rig.outstanding()).toEqual({ key: `slot: ${WAITS_FOR_DRAIN}` });
});

test('a command that stops no service needs no drain', async () => {
  guard.mayInterrupt = false;
  rig.deploy({ generators: { b: { text: 'b', command: [rig.systemctl, 'daemon-reload'] } } });
  await rig.wait();
  expect([rig.files('b'), guard.isActive]).toEqual([['b'], false]);
});

test("an operator's request returns the result after the drain", async () => {
  await deploy();
  guard.mayInterrupt = false;
  rig.machine.put('/etc/a', 'edited');
  expect(await rig.run('web')).toMatchObject([{ state: 'fixed' }]);
  expect(guard.isActive).toBe(true);
});
