// @module-tag linux
import { execFileSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { collectorParameters } from '@/agent/packs/collector-parameters';
import { withSecrets } from '@/agent/packs/node-parameters';
import { rulesDescriptorOf } from '@/agent/reporting/rules-descriptor';
import { documentForProtocol } from '@/common/protocol/node-document';
import { SiteRig, write } from './pass/site-rig';

let rig: SiteRig;
beforeEach(() => {
  rig = new SiteRig();
});
afterEach(() => rig.stop());

const KEY = 'zq7hunter$&{{x}}\nzq7second';
const REFERENCE = '{{ parameters.key }}';
const DEFINED = {
  name: 'key',
  definition: { type: 'string', secret: true },
  value: '',
  level: 'global',
  place: '',
  hides: [],
};

function stored(value = KEY) {
  const destinations = [
    { values: {}, references: {}, files: ['/etc/a', '/etc/b'], isFilesOnly: true },
  ];
  return withSecrets(
    [DEFINED],
    [{ pack: 'test', name: 'key', scope: 'global', destinations, value, problem: '' }],
  );
}

/** Everything that an operator can read without opening the file. */
async function shown() {
  const { compliance, generators, appliedChange } = rig.open;
  const events = [...compliance.history(), ...generators.history()];
  const diffs = await Promise.all(events.flatMap(({ changes }) => changes).map(appliedChange));
  return JSON.stringify([
    await compliance.plan(),
    events,
    diffs,
    rig.told,
    rig.log,
    rig.pack.parameters,
  ]);
}

test('a secret is written privately, and is not shown while it is set, rotated or removed', async () => {
  const site = {
    rules: { web: [write('a', `${REFERENCE}\n`)] },
    generators: { b: { text: `key=${REFERENCE}` } },
  };
  for (const value of [KEY, 'zq7'.padEnd(65_536, 'x')]) {
    rig.deploy({ ...site, parameters: stored(value) });
    expect(await shown()).not.toContain('zq7');
    await rig.wait();
    expect(rig.files('a', 'b')).toEqual([`${value}\n`, `key=${value}`]);
    expect([rig.machine.mode('/etc/a'), rig.machine.mode('/etc/b')]).toEqual([0o600, 0o600]);
  }
  expect(() => collectorParameters(rig.pack).text('key')).toThrow('was entered for files');
  rig.deploy({ rules: { web: [write('a', 'plain')] } });
  expect(await shown()).not.toContain('zq7');
});

test.runIf(existsSync('/usr/bin/ssh-keygen'))(
  'OpenSSH reads a private key that is stored without its final line break',
  async () => {
    const original = rig.machine.at('/key');
    const keygen = (...words) => execFileSync('/usr/bin/ssh-keygen', words, { encoding: 'utf8' });
    keygen('-q', '-t', 'ed25519', '-N', '', '-f', original);
    const rules = { web: [write('a', REFERENCE), write('b', `${REFERENCE}\n`)] };
    rig.deploy({ rules, parameters: stored(rig.machine.text('/key').trimEnd()) });
    await rig.run('web');
    expect(rig.files('a', 'b')).toEqual(Array(2).fill(rig.machine.text('/key')));
    expect(keygen('-y', '-f', rig.machine.at('/etc/a'))).toBe(rig.machine.text('/key.pub'));
  },
);

test('only a rule that applies asks for its secret, and later rules wait for it', async () => {
  const rules = [write('b', REFERENCE, { if: 'False' }), write('a', REFERENCE), write('c', 'x')];
  rig.deploy({ rules: { web: rules }, parameters: [DEFINED] });
  expect((await rig.run('web')).map(({ secrets }) => secrets)).toEqual([
    undefined,
    ['key'],
    undefined,
  ]);
  const { compliance } = rig.open;
  const json = JSON.stringify(
    rulesDescriptorOf(compliance.reports()[0], compliance.definitions()[0]),
  );
  const sent = (protocol) => documentForProtocol(protocol, { kind: 'rules', json }).json;
  expect([11, 12].map((protocol) => sent(protocol).includes('"secrets"'))).toEqual([false, true]);
  expect(rig.outstanding().c).toContain('opsbro server packs secrets set test key');
  expect(rig.files('a', 'c')).toEqual(['old', undefined]);
});

test.each([
  [{ path: '/etc/c' }, 'was entered for /etc/a, /etc/b, not for /etc/c'],
  [{ permissions: '644' }, 'must not be readable by all users'],
  [{ match: '^key' }, 'must not be readable by all users'],
  [{ text: '{{ parameters.key | upper }}' }, 'can only be inserted unchanged'],
  [{ text: `${REFERENCE}{{ parameters.key | indent }}` }, 'can only be inserted unchanged'],
  [{ text: "{% if parameters.key > 'm' %}x{% endif %}" }, 'can only be inserted unchanged'],
  [{ for_each: ['x'], path: `/etc/${REFERENCE}` }, 'can only be inserted unchanged'],
  [{ if: `${REFERENCE} > 'm'` }, 'is secret and not available to expressions'],
  [{ check: ['sh', '-c', 'cut -c1-8 "$0"; exit 1', '{file}'] }, '***'],
])('a generator with %j neither writes nor reveals it', async (given, reason) => {
  rig.deploy({ generators: { b: { text: REFERENCE, ...given } }, parameters: stored() });
  await rig.wait();
  expect(rig.outstanding().b).toContain(reason);
  expect(rig.files('b', 'c')).toEqual(['old', undefined]);
  expect(await shown()).not.toContain('zq7');
});

test('a secret is never an argument, and one in a deployed file is not used', async () => {
  const rules = {
    run: [{ command: { run: ['echo', REFERENCE], creates: '/x' } }],
    web: [write('a', REFERENCE)],
  };
  rig.deploy({ rules, parameters: [{ ...DEFINED, value: KEY }] });
  await rig.wait();
  expect(rig.outstanding()).toEqual({
    command: expect.stringContaining('is secret and not available'),
    a: expect.stringContaining('is in a pack file'),
  });
});

test('only an unchanged, readable generated file is shown whole', async () => {
  const generators = { b: { text: 'public' }, c: { text: `key=${REFERENCE}` } };
  rig.deploy({ rules: { web: [write('a', 'rule\n')] }, generators, parameters: stored() });
  await rig.wait();
  const events = [...rig.open.compliance.history(), ...rig.open.generators.history()];
  const contents = async () =>
    (
      await Promise.all(events.flatMap(({ changes }) => changes).map(rig.open.appliedChange))
    ).flatMap(({ content }) => content ?? []);
  expect(await contents()).toEqual(['public']);
  rig.machine.put('/etc/b', 'edited');
  expect(await contents()).toEqual([]);
});

test('a generator that loses the members of its service keeps asking for its secret', async () => {
  const text = `{{ service_members('db', min=int(kv_get('min', '0'))) | length }} ${REFERENCE}`;
  rig.deploy({ generators: { b: { text } }, parameters: stored() });
  const run = async () => (await rig.open.generators.run('b')).rules;
  expect(await run()).toMatchObject([{ state: 'fixed', secrets: ['key'] }]);
  rig.keyValues.store.put('min', '1');
  expect(await run()).toMatchObject([{ hold: 'dependency', secrets: ['key'] }]);
});
