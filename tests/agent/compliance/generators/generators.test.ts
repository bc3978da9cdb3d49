// @module-tag linux
import { readFileSync } from 'node:fs';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { syncGenerators } from '@/agent/patching/sync-generators';
import { rulesDescriptorOf } from '@/agent/reporting/rules-descriptor';
import type { MemberState } from '@/common/fleet/member';
import { DRAINING_GROUP } from '@/common/fleet/patch';
import { documentForProtocol, readDocument } from '@/common/protocol/node-document';
import { PackBench } from '../../packs/pack-bench';
import { viewOf } from '../../reporting/small-cluster';
import { ComplianceRig } from '../compliance-rig';

let bench: PackBench;
let rig: ComplianceRig;
beforeEach(() => {
  bench = new PackBench();
  rig = new ComplianceRig();
  bench.pack('core/site');
  rig.machine.put('/etc/haproxy/x', '');
});
afterEach(async () => {
  bench[Symbol.dispose]();
  await rig.stop();
});

function member(name: string, state: MemberState = 'alive') {
  const { metadata, ...view } = viewOf(name, state);
  return { ...view, metadata: { ...metadata, groups: ['web'], addresses: [`${name}.test:6768`] } };
}

async function generate(name = 'haproxy') {
  const { packs, faults } = bench.load();
  expect(faults).toEqual([]);
  rig.open.generators.load(packs);
  return (await rig.open.generators.run(name)).rules[0];
}

const FILE = '/etc/haproxy/haproxy.cfg';
/** In the original's format and syntax. */
const ORIGINAL = `generator:
  generate_if: "{{collector.system.os}} == 'debian'"
  path: ${FILE}
  template: haproxy.cfg
  command: "true reload haproxy"
`;
const TEMPLATE = `backend back_http
    {% for node in ok_nodes(group='web') %}
        server {{node['name']}} {{node['addr']}}:80 check   # {{node['display_name']}}
    {% endfor %}
# by {{ node.name }}, one of {{ nodes | length }}
`;

test('the output path is reported, except to a server that would reject it', async () => {
  bench.write('core/site/generators/haproxy.yml', ORIGINAL);
  bench.write('core/site/generators/templates/haproxy.cfg', 'text');
  await generate();
  const { generators } = rig.open;
  const json = JSON.stringify(
    rulesDescriptorOf(generators.reports()[0], generators.definitions()[0]),
  );
  const sent = (protocol: number) =>
    readDocument('rules', documentForProtocol(protocol, { kind: 'rules', key: '', json }).json);
  expect(sent(12)?.rules).toMatchObject([{ type: 'generator', target: FILE }]);
  expect(sent(11)?.rules).toMatchObject([{ type: 'generator' }]);
  expect(sent(11)?.rules[0]).not.toHaveProperty('target');
});

test('a load balancer file follows the cluster and drops dead backends', async () => {
  bench.write('core/site/generators/haproxy.yml', ORIGINAL);
  bench.write('core/site/generators/templates/haproxy.cfg', TEMPLATE);
  const self = viewOf('self', 'alive');
  const line = (name: string) => `        server ${name} ${name}.test:80 check   # ${name}\n`;
  for (let day = 0; day < 4; day++) {
    rig.members = [member('b', 'suspect'), self, member('a')];
    expect(await generate()).toMatchObject({ state: 'fixed', reason: '' });
    expect(rig.machine.text(FILE)).toBe(
      `backend back_http\n${line('a')}${line('b')}# by self, one of 3\n`,
    );
    expect(await generate()).toMatchObject({ state: 'compliant' });

    rig.members = [member('b', 'dead'), self, member('a')];
    expect(await generate()).toMatchObject({ state: 'fixed' });
    expect(rig.machine.text(FILE)).toBe(`backend back_http\n${line('a')}# by self, one of 3\n`);
  }
  rig.members = [self];
  expect(await generate()).toMatchObject({
    state: 'error',
    reason: expect.stringContaining('no node in group web is available'),
  });
  expect(rig.machine.text(FILE)).toContain('server a');
});

function web(name: string, { isDrained = false, roles = ['site.web'], critical = 0 } = {}) {
  const { metadata, ...view } = member(name);
  const groups = isDrained ? [DRAINING_GROUP, 'web'] : ['web'];
  return {
    ...view,
    metadata: { ...metadata, groups, roles, checks: { ...metadata.checks, critical } },
  };
}

const EXAMPLE = readFileSync('examples/balanced/site/generators/templates/haproxy.tpl', 'utf8');
const DRAINED = web('a', { isDrained: true });
const backends = () =>
  [...rig.machine.text(FILE).matchAll(/^ +server (\w+) \S+( backup)?$/gm)]
    .map(([, name, backup = '']) => name + backup)
    .join();

function writeExample(template = EXAMPLE) {
  bench.write('core/site/generators/haproxy.yaml', `summary: x\npath: ${FILE}\ntemplate: cfg\n`);
  bench.write('core/site/generators/templates/cfg', template);
}

test.each<[string, ReturnType<typeof web>[], string[], string]>([
  ['a peer works', [DRAINED, web('b'), web('c')], ['b'], 'b,c,a backup'],
  ['all peers fail their role', [DRAINED, web('b'), web('c')], ['b', 'c'], 'a,b,c'],
  ['it fails too', [DRAINED, web('b')], ['a', 'b'], 'b,a backup'],
  ['a peer has an unrelated problem', [DRAINED, web('b', { critical: 1 })], [], 'b,a backup'],
  ['a broken peer has lost the role', [DRAINED, web('b', { roles: [], critical: 1 })], [], 'a,b'],
  [
    'without roles, its peer is critical',
    [web('a', { isDrained: true, roles: [] }), web('b', { roles: [], critical: 1 })],
    [],
    'a,b',
  ],
  ['it is the last member', [DRAINED], [], 'a'],
])('the example lists a drained member as needed if %s', async (_, members, failing, expected) => {
  writeExample();
  Object.assign(rig, { members, failing });
  await generate();
  expect(backends()).toBe(expected);
});

test.each([
  ['a fleet pause lets a generator list a returned host again', () => undefined, 'a,b'],
  ['a pause on this host does not', () => rig.open.pause.pause('test'), 'b,a backup'],
  [
    'nor does a fleet pause after a change of the pack',
    async () => {
      writeExample(`# changed\n${EXAMPLE}`);
      await generate();
    },
    'b,a backup',
  ],
])('%s', async (_, meanwhile, expected) => {
  let reason: string | undefined;
  const fleet = {
    ready: Promise.resolve(),
    pause: () => reason,
    waiver: () => undefined,
    onChange: () => undefined,
  };
  await rig.open.generators.stop();
  rig.open = rig.start(fleet as never);
  writeExample();
  const deps = { generators: rig.open.generators, pause: rig.open.pause, drainedBy: new WeakSet() };
  const sync = (isDraining: boolean) => {
    rig.members = [web('a', { isDrained: isDraining }), web('b')];
    return syncGenerators(
      { nodeId: DRAINED.metadata.id, isDraining, ignore: [] },
      deps,
      rig.members,
      0,
    );
  };
  rig.open.generators.load(bench.load().packs);
  expect(await sync(true)).toBe('');
  reason = 'the fleet is paused';
  await meanwhile();
  await sync(false);
  expect(backends()).toBe(expected);
  expect(rig.open.pause.reason()).toBeDefined();
  await sync(true);
  expect(backends()).toBe(expected);
});

test('a single setting replaces only the matching line', async () => {
  const generator = `summary: x\npath: ${FILE}\ntemplate: one\nmatch: '^#? *maxconn '\n`;
  bench.write('core/site/generators/haproxy.yaml', generator);
  bench.write('core/site/generators/templates/one', 'maxconn {{ nodes | length }}00\n');
  rig.machine.put(FILE, 'global\n# maxconn 1\ndaemon\n');
  rig.members = [viewOf('self', 'alive'), member('a')];
  expect(await generate()).toMatchObject({ state: 'fixed' });
  expect(await generate()).toMatchObject({ state: 'compliant' });
  bench.write('core/site/generators/templates/one', 'maxconn 1\nmaxconn 2\n');
  expect((await generate())?.reason).toContain('exactly one line');
  expect(rig.machine.text(FILE)).toBe('global\nmaxconn 200\ndaemon\n');
});

test('a file follows the key-value store of the zone', async () => {
  bench.write('core/site/generators/haproxy.yaml', `summary: x\npath: ${FILE}\ntemplate: all\n`);
  bench.write(
    'core/site/generators/templates/all',
    `{% for key, value in kv_list('web/') | dictsort %}{{ key }} {{ value }}
{% endfor %}mode {{ kv_get('mode', 'http') }}, {{ kv_get('owner') }}
`,
  );
  const { store } = rig.keyValues;
  const { reason } = (await generate()) ?? {};
  expect(reason).toContain('key owner not found');
  expect(rig.machine.text(FILE)).toBeUndefined();
  for (const [key, value] of [
    ['web/b', '20'],
    ['web/a', '10'],
    ['owner', 'ops'],
  ] as const) {
    store.put(key, value);
  }
  expect(await generate()).toMatchObject({ state: 'fixed' });
  expect(rig.machine.text(FILE)).toBe('web/a 10\nweb/b 20\nmode http, ops\n');
  store.put('mode', 'tcp');
  store.delete('web/a');
  expect(await generate()).toMatchObject({ state: 'fixed' });
  expect(rig.machine.text(FILE)).toBe('web/b 20\nmode tcp, ops\n');
});

const PART = `summary: The backends.
path: ${FILE}
template: part
partial_start: "### start"
partial_end: "### end"
`;

test('a partial file is written between markers, which are added on request', async () => {
  bench.write('core/site/generators/haproxy.yaml', PART);
  bench.write('core/site/generators/templates/part', 'server {{ parameters.port }}\n');
  bench.write(
    'core/site/parameters.yaml',
    'port: { type: int, default: 80, help: Where they listen. }\n',
  );
  rig.machine.put(FILE, '');
  expect((await generate())?.reason).toContain('has no line "### start"');
  bench.write('core/site/generators/haproxy.yaml', `${PART}if_partial_missing: append\n`);
  rig.machine.put(FILE, 'global\n');
  expect(await generate()).toMatchObject({ state: 'fixed' });
  expect(rig.machine.text(FILE)).toBe('global\n### start\nserver 80\n### end\n');
});

test('content that fails validation is never applied, and the validator must be allowed', async () => {
  const check = 'check: [grep, -q, "^server", "{file}"]\n';
  bench.write(
    'core/site/generators/haproxy.yaml',
    `summary: x\npath: ${FILE}\ntemplate: all\n${check}`,
  );
  bench.write('core/site/generators/templates/all', 'nonsense\n');
  rig.machine.put(FILE, 'server old\n');
  expect((await generate())?.reason).toContain(
    'was not changed because grep rejected the new content',
  );
  rig.machine.put('/owner/allowlist.yaml', 'enforce: [generator]\nfiles: [/]\n');
  expect((await generate())?.reason).toContain('validator grep -q ^server {file} is not allowed');
  expect(rig.machine.text(FILE)).toBe('server old\n');
});

test('a value that is missing keeps the file as it is, and no template reaches JavaScript', async () => {
  bench.write('core/site/generators/haproxy.yaml', `summary: x\npath: ${FILE}\ntemplate: all\n`);
  for (const text of [
    '{{ collector.nothing.here }}',
    "{{ node.constructor.constructor('return process')() }}",
    "{{ ok_nodes.constructor('return process')() }}",
  ]) {
    bench.write('core/site/generators/templates/all', text);
    const { packs } = bench.load();
    rig.open.generators.load(packs);
    const rule = rig.open.generators.reports().length === 0 ? undefined : await generate();
    expect(['unknown', 'error', undefined]).toContain(rule?.state);
    expect(rig.machine.text(FILE)).toBeUndefined();
  }
});

test('a function can query the host, and a new file gets its permissions', async () => {
  const text = `summary: x\npath: ${FILE}\ntemplate: all\npermissions: "640"\n`;
  bench.write('core/site/generators/haproxy.yaml', text);
  bench.write(
    'core/site/generators/templates/all',
    "{% if is_in_group('linux') %}{{ path_dirname('/a/b') }}{% endif %}\n",
  );
  expect(await generate()).toMatchObject({ state: 'fixed' });
  expect(rig.machine.text(FILE)).toBe('/a');
  expect(rig.machine.mode(FILE)).toBe(0o640);
});
