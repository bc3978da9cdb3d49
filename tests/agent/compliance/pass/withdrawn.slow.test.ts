// @module-tag linux
import { EventEmitter, once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { SiteRig, write } from './site-rig';

type Kind = 'compliance' | 'generators';

let rig: SiteRig;
let waiver: string | undefined;
beforeEach(() => {
  rig = new SiteRig();
  waiver = undefined;
  start();
});
afterEach(() => rig.stop());

function start(): void {
  for (const files of [rig.open.compliance, rig.open.generators]) void files.stop();
  const ignore = (): undefined => undefined;
  rig.open = rig.start({
    ready: Promise.resolve(),
    pause: ignore,
    onChange: ignore,
    waiver: () => waiver,
  });
}

/** Writes `text` to `/etc/a` and `/etc/b`, and reloads the service. */
function deploy(kind: Kind, text: string, own: object = {}, file: object = {}): void {
  const shared = { if: "is_in_group('linux')", ...file };
  const item = { for_each: ['a', 'b'], ...own };
  const rule = write('{{item.name}}', text, { name: 'web', post_commands: [rig.reload], ...item });
  const generator = { path: '/etc/{{item.name}}', text, command: rig.reload, ...shared, ...item };
  rig.deploy(
    kind === 'generators'
      ? { generators: { web: generator } }
      : { rules: { web: { ...shared, rules: [rule] } } },
  );
}

/** Runs a pass up to the second file or the command. @returns a function that continues it */
async function runUntil(kind: Kind, point: string): Promise<() => Promise<unknown>> {
  const { enforcer } = rig.open;
  const make = enforcer.make.bind(enforcer);
  const events = new EventEmitter();
  const [reached, resumed] = [once(events, 'reached'), once(events, 'resumed')];
  enforcer.make = async (change, ...rest) => {
    if (point === change.path || point === change.is) {
      events.emit('reached');
      await resumed;
    }
    return make(change, ...rest);
  };
  const run = rig.open[kind].run('web');
  await reached;
  return () => {
    events.emit('resumed');
    return run;
  };
}

const history = (kind: Kind): string =>
  rig.open[kind].history().reduce((all, { text }) => all + text, '');

const WITHDRAWALS: [string, (kind: Kind) => void][] = [
  ['deleted', () => rig.deploy({})],
  ['removed with its pack', (kind) => rig.open[kind].load([])],
  ['switched to audit', (kind) => deploy(kind, 'bad', {}, { mode: 'audit' })],
  ['edited', (kind) => deploy(kind, 'bad', { for_each: ['a'] })],
  [
    'made inapplicable',
    () => {
      rig.groups.length = 0;
      rig.loadPack();
    },
  ],
  [
    'waived',
    () => {
      waiver = 'waived';
      rig.loadPack();
    },
  ],
];

describe.each<[Kind, string]>([
  ['compliance', '/etc/b'],
  ['compliance', 'command'],
  ['generators', '/etc/b'],
])('%s, before %s', (kind, point) => {
  test.each(WITHDRAWALS)(
    'a failing change is restored if its rule is %s',
    async (how, withdraw) => {
      deploy(kind, 'bad');
      const resume = await runUntil(kind, point);
      withdraw(kind);
      await resume();
      await rig.open.passes.settled();
      expect(rig.files('a', 'b')).toEqual(['old', 'old']);
      // A command that has not begun is not run for a definition that was replaced.
      const isReplaced = point !== 'command' && !['made inapplicable', 'waived'].includes(how);
      expect(rig.calls()).toEqual(isReplaced ? [] : ['reload bad bad', 'reload old old']);
      expect(history(kind)).toContain('the previous files were restored');
    },
  );

  test.each(WITHDRAWALS)('the next agent restores it if its rule is %s', async (_, withdraw) => {
    deploy(kind, 'bad');
    await runUntil(kind, point);
    start();
    withdraw(kind);
    await rig.wait(15);
    expect(rig.files('a', 'b')).toEqual(['old', 'old']);
    expect(history(kind)).toContain('the previous files were restored');
    if (point === 'command') expect(rig.calls().at(-1)).toBe('reload old old');
  });
});

/** Restarts the agent with the state that 0.4.0 would have stored. */
function upgradeFromRelease5(): void {
  const path = join(rig.machine.root, 'data/compliance/steps.json');
  const earlier = (key: string, value: unknown) =>
    ['attempted', 'paths'].includes(key) ? undefined : value;
  writeFileSync(path, JSON.stringify(JSON.parse(readFileSync(path, 'utf8')), earlier));
  start();
}

describe.each<[Kind, string]>([
  ['compliance', 'command'],
  ['generators', '/etc/b'],
])('%s that 0.4.0 left before %s', (kind, point) => {
  test.each(WITHDRAWALS)('the change is restored if its rule is %s', async (_, withdraw) => {
    deploy(kind, 'bad');
    await runUntil(kind, point);
    upgradeFromRelease5();
    withdraw(kind);
    await rig.wait(15);
    expect(rig.files('a', 'b')).toEqual(['old', 'old']);
    expect(history(kind)).toContain('the previous files were restored');
    expect(rig.calls().at(-1)).toBe('reload old old');
  });
});

test('files that 0.4.0 kept for a stopped service stay', async () => {
  const stopped = async () => ({ isThere: true, isRunning: false });
  rig.open.machine.service = stopped;
  deploy('compliance', 'bad');
  await rig.run('web');
  upgradeFromRelease5();
  rig.open.machine.service = stopped;
  rig.deploy({});
  await rig.wait();
  expect([rig.files('a', 'b'), rig.calls()]).toEqual([['bad', 'bad'], []]);
});

test('a change whose rule is deleted during its command stays if that succeeds', async () => {
  deploy('compliance', 'new');
  const resume = await runUntil('compliance', 'command');
  rig.deploy({});
  await resume();
  start();
  rig.loadPack();
  await rig.wait();
  expect([rig.files('a', 'b'), rig.calls()]).toEqual([['new', 'new'], ['reload new new']]);
});

test.each(['keep_on_failure', 'a stopped service'])('files kept for %s stay', async (cause) => {
  const isKept = cause === 'keep_on_failure';
  if (!isKept) rig.open.machine.service = async () => ({ isThere: true, isRunning: false });
  deploy('compliance', 'bad', { keep_on_failure: isKept });
  await rig.run('web');
  start();
  rig.deploy({});
  await rig.wait();
  expect(rig.files('a', 'b')).toEqual(['bad', 'bad']);
  expect(rig.open.passes.deps.states.openIds().size).toBe(0);
});

test('a pause delays the restore, which runs no command that had not run', async () => {
  deploy('compliance', 'bad');
  const resume = await runUntil('compliance', '/etc/b');
  rig.open.pause.pause('test');
  rig.deploy({});
  await resume();
  await rig.wait();
  expect(rig.files('a', 'b')).toEqual(['bad', 'old']);
  rig.open.pause.resume();
  rig.open.compliance.retry();
  await rig.wait();
  expect([rig.files('a', 'b'), rig.calls()]).toEqual([['old', 'old'], []]);
});

test('a stopping agent starts no further write, and the next one completes the change', async () => {
  deploy('compliance', 'new');
  const resume = await runUntil('compliance', '/etc/a');
  void rig.open.compliance.stop();
  await resume();
  expect([rig.files('a', 'b'), rig.calls()]).toEqual([['new', 'old'], []]);
  start();
  rig.loadPack();
  await rig.run('web');
  expect(rig.calls()).toEqual(['reload new new']);
});

test('a stopping agent leaves a restore to the next one', async () => {
  deploy('compliance', 'bad');
  const resume = await runUntil('compliance', 'command');
  void rig.open.compliance.stop();
  await resume();
  expect(rig.files('a', 'b')).toEqual(['bad', 'bad']);
  start();
  rig.loadPack();
  await rig.run('web');
  expect(rig.files('a', 'b')).toEqual(['old', 'old']);
});

test('a retry is restored and reported if its rule is deleted meanwhile', async () => {
  deploy('compliance', 'new', { post_commands: [['false']] });
  await rig.run('web');
  const resume = await runUntil('compliance', '/etc/b');
  rig.deploy({});
  await resume();
  expect(rig.files('a', 'b')).toEqual(['old', 'old']);
  expect(rig.open.compliance.history()).toMatchObject([{ to: 'error' }, { to: 'error' }]);
});

test('the next agent restores the files that an edit left without a command', async () => {
  deploy('compliance', 'bad');
  await runUntil('compliance', '/etc/b');
  start();
  deploy('compliance', 'new', { for_each: ['b'], post_commands: [] });
  await rig.wait(15);
  expect(rig.files('a', 'b')).toEqual(['old', 'new']);
});
