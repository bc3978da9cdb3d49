// @module-tag linux
import { EventEmitter, once } from 'node:events';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { SiteRig, write } from './site-rig';

let rig: SiteRig;
beforeEach(() => {
  rig = new SiteRig();
});
afterEach(() => rig.stop());

type Site = (text: string) => Parameters<SiteRig['deploy']>[0];

const restarting = (name: string, text: string, more = {}) =>
  write(name, text, { post_commands: [rig.restart], ...more });

/** Deploys `new` after `old`, and holds its pass just before it writes this file. */
async function deployUntil(site: Site, path: string): Promise<() => Promise<void>> {
  rig.deploy(site('old'));
  await rig.wait();
  rig.calls();
  const { enforcer } = rig.open;
  const make = enforcer.make.bind(enforcer);
  const events = new EventEmitter();
  const [reached, resumed] = [once(events, 'reached'), once(events, 'resumed')];
  enforcer.make = async (change, ...rest) => {
    if (change.path === path) {
      events.emit('reached');
      await resumed;
    }
    return make(change, ...rest);
  };
  rig.deploy(site('new'));
  await rig.clock.advance(1_000);
  await reached;
  return async () => {
    events.emit('resumed');
    await rig.open.passes.settled();
    await rig.wait(15);
  };
}

const SITES: [string, Site, string][] = [
  [
    'before a rule with a restart',
    (text) => ({ rules: { web: [write('slow', text), restarting('a', text)] } }),
    '/etc/slow',
  ],
  [
    'between a file and its restart',
    (text) => ({ rules: { web: [restarting('a', text), write('slow', text)] } }),
    '/etc/slow',
  ],
  [
    'between two files of one service',
    (text) => ({ rules: { one: [restarting('a', text)], two: [restarting('b', text)] } }),
    '/etc/a',
  ],
  [
    'between the items of a rule',
    (text) => ({
      rules: { web: [restarting('{{item.name}}', text, { name: 'web', for_each: ['a', 'b'] })] },
    }),
    '/etc/a',
  ],
  [
    'before the restart of a generator',
    (text) => ({ generators: { a: { text, command: rig.restart } } }),
    '/etc/a',
  ],
];

test.each(SITES)('a rollback that arrives %s prevents the restart', async (_, site, path) => {
  const resume = await deployUntil(site, path);
  rig.deploy(site('old'));
  await resume();
  expect([rig.calls(), rig.files('a', 'b'), rig.outstanding()]).toEqual([[], ['old', 'old'], {}]);
});

test.each(SITES)('a rollback that waits for its drain %s does too', async (_, site, path) => {
  const resume = await deployUntil(site, path);
  rig.open.passes.withdraw(['test']);
  await resume();
  expect([rig.calls(), rig.files('a', 'b')]).toEqual([[], ['old', 'old']]);
  rig.deploy(site('old'));
  await rig.wait();
  expect([rig.calls(), rig.outstanding()]).toEqual([[], {}]);
});

test.each(SITES)('a correction that arrives %s causes one restart', async (_, site, path) => {
  const resume = await deployUntil(site, path);
  rig.deploy(site('newer'));
  await resume();
  expect([rig.calls(), rig.outstanding()]).toEqual([
    [expect.stringMatching(/^restart newer /)],
    {},
  ]);
});

test('an edit of another file does not disturb the change', async () => {
  const rules = (text: string) => ({ web: [restarting('a', text), write('slow', text)] });
  const resume = await deployUntil((text) => ({ rules: rules(text) }), '/etc/slow');
  rig.deploy({ rules: { ...rules('new'), other: [write('c', 'c')] } });
  await resume();
  expect([rig.calls(), rig.files('c'), rig.outstanding()]).toEqual([
    ['restart new old'],
    ['c'],
    {},
  ]);
});

test('a change that was only set aside for an edit of its file needs no retry delay', async () => {
  const rules = (text: string) => [restarting('a', text), write('slow', text)];
  const resume = await deployUntil((text) => ({ rules: { web: rules(text) } }), '/etc/slow');
  rig.deploy({ rules: { web: [...rules('new'), write('c', 'c')] } });
  await resume();
  expect(rig.calls()).toEqual(['restart new old']);
  expect(rig.open.compliance.history().filter(({ to }) => /error|drifted/.test(to))).toEqual([]);
});

test('a generator keeps following the cluster while a rollback waits for its drain', async () => {
  rig.deploy({ generators: { b: { text: "{{ kv_get('port', '1') }}", command: rig.reload } } });
  await rig.wait();
  rig.open.passes.withdraw(['test']);
  rig.keyValues.store.put('port', '2');
  await rig.wait(10);
  expect(rig.files('b')).toEqual(['2']);
});
