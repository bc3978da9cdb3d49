import { afterAll, beforeAll, beforeEach, describe, expect, test } from 'vitest';
import type { User } from '@/common/admin/user';
import { createCaller } from '@/server/api/app-router';
import { admin, startTestServer, type TestServer } from '../../support/test-server';

type Api = ReturnType<TestServer['as']>;
type Files = Readonly<Record<string, string | null>>;
type Edit = (api: Api) => Promise<unknown>;

const NODE = 'a'.repeat(26);
const enforcer: User = { ...admin, id: 'u3', name: 'Eve', grants: ['enforce'] };

let server: TestServer;
beforeAll(async () => {
  server = await startTestServer();
  for (const name of ['lyon', 'paris'])
    await server.as(admin).zones.create({ name, note: '', parent: null });
});
afterAll(() => server[Symbol.asyncDispose]());
beforeEach(async () => {
  for (const table of ['PackRollout', 'PackRevision', 'PackText', 'Secret', 'Node'])
    await server.database.query(`DELETE FROM "${table}"`);
  await server.database.query('UPDATE "Zone" SET parent = NULL');
  await server.as(enforcer).rollouts.setPolicy({ needsApproval: false, freezes: [] });
  await server.services.nodes.enrol({ id: NODE, hostname: 'db-1', publicKey: new Uint8Array(32) });
  await push({ ...manifest('shop'), ...manifest('other'), ...PARAMETERS })(server.as(enforcer));
});

const manifest = (name: string): Files => ({
  [`${name}/pack.yaml`]: `name: ${name}\nversion: 1.0.0\nsummary: A pack.\n`,
});
const PARAMETERS: Files = {
  'shop/parameters.yaml': JSON.stringify({
    port: { type: 'int', default: 80, help: 'Port.' },
    spare: { type: 'int', default: 1, help: 'Unused.' },
    key: { type: 'string', default: '', secret: true, help: 'Key.' },
  }),
  'other/parameters.yaml': JSON.stringify({ limit: { type: 'int', default: 1, help: 'Limit.' } }),
};
const file = (path: string, document: object): Files => ({
  [`${path}.yaml`]: JSON.stringify({ summary: 'A definition.', ...document }),
});
const content = (text: string): object => ({ 'file-content': { file: '/etc/app', content: text } });
const rule = (head: object, own: object = content('x')): Files =>
  file('shop/compliance/app', { mode: 'enforce', rules: [{ name: 'conf', ...own }], ...head });
const when = (condition: string): Files => rule({ if: condition });
const generator = (template: string, head: object = {}): Files => ({
  ...file('shop/generators/site', { path: '/etc/site', template: 'site.tpl', ...head }),
  'shop/generators/templates/site.tpl': template,
});
const detector = (groups: string, condition = 'True', name = 'all'): Files =>
  file(`other/detectors/${name}`, { if: condition, groups: [groups] });
const modes = (...entries: object[]): Files => ({
  'shop/rule-modes.yaml': JSON.stringify(
    entries.map((entry) => ({ file: 'app', rule: 'conf', ...entry })),
  ),
});
const overrides = (pack: string, document: object): Files => ({
  [`${pack}/parameter-overrides.yaml`]: JSON.stringify(document),
});

function push(files: Files, scope = 'global', more: object = {}): Edit {
  const changes = Object.entries(files).map(([path, text]) => ({ path, text }));
  return async (api) => {
    const { revision: base } = await server.as(admin).packs.files({ scope });
    return api.packs.push({ scope, base, changes, reason: 'Test', skipValidation: true, ...more });
  };
}
const all =
  (...edits: readonly (Edit | Files)[]): Edit =>
  async (api) => {
    for (const edit of edits) await (typeof edit === 'function' ? edit : push(edit))(api);
  };
const edit =
  (fields: object): Edit =>
  (api) =>
    api.nodes.edit({
      nodeId: NODE,
      displayName: '',
      groups: [],
      collectorIntervalsMs: {},
      ...fields,
    });
const add =
  (group: string): Edit =>
  (api) =>
    api.nodes.addToGroup({ group, nodeIds: [NODE] });
const remove =
  (group: string): Edit =>
  (api) =>
    api.nodes.removeFromGroup({ group, nodeIds: [NODE] });
const rename = (displayName: string): Edit => edit({ displayName });
const move =
  (zone: string): Edit =>
  (api) =>
    api.zones.moveNode({ nodeId: NODE, zone });
const joinToken =
  (wanted: object): Edit =>
  (api) =>
    api.enrolment.create(wanted);
const secret =
  (pack: string, name: string, scope: string): Edit =>
  (api) =>
    api.packs.setSecret({ pack, name, scope, value: 'hunter2' });
const reparent: Edit = (api) => api.zones.edit({ name: 'lyon', note: '', parent: 'paris' });
const restore =
  (revision: number): Edit =>
  async (api) => {
    const { revision: base } = await api.packs.files({ scope: 'global' });
    return api.packs.restore({ scope: 'global', revision, base, reason: 'Test' });
  };

const WEB = when("is_in_group('web')");
const PORT = rule({}, content('{{parameters.port}}'));
const KEY = rule({ mode: 'audit', if: "is_in_group('web')" }, content('{{parameters.key}}'));
const BACKENDS = generator("{% for n in ok_nodes('web') %}{{ n.addr }}{% endfor %}");
const MEMBERS = generator("{% for m in service_members('app') %}{{ m.address }}{% endfor %}");
const CHECK = file('other/checks/up', { critical_if: '{{parameters.limit}} > 1' });
const ROLE = file('other/roles/app', {
  name: 'app',
  group: 'web & !db',
  healthy_if: "{{checks.other.up.state}} == 'ok'",
});
const ROLLOUT = { rollout: { waves: ['all'] } };
const APP = 'the enforced rule "conf" of shop.app';
const SITE = 'the generator shop.site';

/** A title, what is deployed, the edit, and what its refusal names. */
// biome-ignore format: one case per line
const GUARDED: readonly (readonly [string, Edit | Files, Edit | Files, string])[] = [
  ['assigning a group', WEB, add('web'), `${APP}, which depends on the group web`],
  ['a group that selects an audited probe', rule({ mode: 'audit', if: "is_in_group('web')" }, { command: { run: 'a', probe: 'b' } }), add('web'), 'the probe of the rule "conf"'],
  ['a group that changes an audited probe', { ...rule({ mode: 'audit' }, { command: { run: 'a', probe: 'b {{parameters.port}}' } }), ...overrides('shop', { groups: { web: { port: 1 } } }) }, add('web'), 'the probe of the rule "conf"'],
  ['a group that selects an audited request', rule({ mode: 'audit', if: "is_in_group('web')" }, { 'git-checkout': { directory: '/a', url: '/b', branch: 'main' } }), add('web'), 'the request of the rule "conf"'],
  ['removing a group', all(WEB, add('web')), remove('web'), APP],
  ['editing the groups of a node', WEB, edit({ groups: ['db', 'web'] }), APP],
  ['a group that excludes', all(when("not is_in_group('old')"), add('old')), edit({}), APP],
  ['an assigned group by its former function', when("is_in_defined_group(group='web')"), add('web'), APP],
  ['a group beside a function of the host', when("own(1) and is_in_group('web')"), add('web'), APP],
  ['a group in the configuration', when("'web' in {{configuration.groups}}"), add('web'), APP],
  ['the list of all groups', rule({}, content('{{configuration.groups}}')), add('db'), 'any group'],
  ['a computed group', when("is_in_group('w' + {{parameters.port}})"), add('db'), 'a computed group name'],
  ['a group of a single rule', rule({}, { if: "is_in_group('web')", ...content('x') }), add('web'), APP],
  ['a group in a variable', rule({}, { variables: { title: "is_in_group('web')" }, ...content('x') }), add('web'), APP],
  ['a group in for_each', rule({}, { for_each: "[1] if is_in_group('web') else []", ...content('x') }), add('web'), APP],
  ['a group of an environment', rule({}, { environments: [{ if: "is_in_group('web')" }], ...content('x') }), add('web'), APP],
  ['a group of an installer', { 'shop/installers/db.yaml': `installor: { if: "is_in_group('db')", environments: [{ name: any, packages: [db] }] }` }, add('db'), 'shop.db'],
  ['a group that enforces a rule', { ...rule({ mode: 'audit' }), ...modes({ group: 'web', mode: 'enforce' }) }, add('web'), APP],
  ['a group that exempts from a rule', all({ ...rule({}), ...modes({ group: 'old', mode: 'audit' }) }, add('old')), remove('old'), APP],
  ['a group that enforces a built-in rule', { 'baseline/rule-modes.yaml': '[{ file: sshd, rule: No empty passwords, group: web, mode: enforce }]' }, add('web'), 'baseline.sshd'],
  ['a group with an override', { ...PORT, ...overrides('shop', { groups: { WEB: { port: 1 } } }) }, add('web'), 'the parameter shop.port → the group WEB'],
  ['a group of a rule that it runs after', { ...rule({ after: 'first' }), ...file('shop/compliance/first', { if: "is_in_group('web')", rules: [content('x')] }) }, add('web'), 'the rule shop.first'],
  ['a group of a rule whose status it reads', { ...when("compliance_get_state_of_rule('x') == 'COMPLIANT'"), ...file('shop/compliance/first', { if: "is_in_group('web')", rules: [content('x')] }) }, add('web'), 'the rule shop.first'],
  ['a group of a rule with a secret', all(KEY, secret('shop', 'key', 'global')), add('web'), 'the rule shop.app'],
  ['a group with a secret', secret('redis', 'password', 'group:cache'), add('cache'), 'the secret redis.password'],
  ['a group that a detector reads', { ...WEB, ...detector('web', "is_in_group('front')") }, add('front'), 'the detector other.all → the group front'],
  ['a group of a generator', generator('x', { if: "is_in_group('web')" }), add('web'), SITE],
  ['a group of an original generator', { ...generator('x'), 'shop/generators/site.yaml': 'generator: { if_group: web, path: /etc/site, template: site.tpl }' }, add('web'), SITE],
  ['a group that a template lists', BACKENDS, add('web'), SITE],
  ['a group that a template of another zone lists', push(BACKENDS, 'zone:lyon'), add('web'), SITE],
  ['a group that a template tests', generator("{% for n in nodes.values() if 'web' in n.groups %}x{% endfor %}"), add('web'), SITE],
  ['a group that a template selects', generator("{{ nodes.values() | selectattr('groups', 'contains', 'web') | length }}"), add('web'), SITE],
  ['a group in a template that prints nodes', generator('{{ nodes | to_json }}'), add('db'), SITE],
  ['the group that drains a node', BACKENDS, add('opsbro::draining'), SITE],
  ['a detector that drains a service', MEMBERS, detector('opsbro::draining'), SITE],
  ['a group of a role', { ...MEMBERS, ...CHECK, ...ROLE }, add('db'), 'the role other.app'],
  ['a group of a rule that a rollout removes', all(WEB, push({ 'shop/compliance/app.yaml': null }, 'global', ROLLOUT)), add('web'), APP],
  ['a name with an override', { ...PORT, ...overrides('shop', { nodes: { special: { port: 1 } } }) }, rename('Special'), 'the node name special'],
  ['giving up a name with an override', { ...PORT, ...overrides('shop', { nodes: { 'db-1': { port: 1 } } }) }, rename('db-2'), APP],
  ['a name in a post-command', rule({}, { post_commands: ['x {{.Id}} {{configuration.name}}'], ...content('x') }), rename('main'), APP],
  ['an override in the command of a generator', { ...generator('x', { command: 'x {{.Id}} {{parameters.port}}' }), ...overrides('shop', { groups: { web: { port: 1 } } }) }, add('web'), 'the parameter shop.port'],
  ['a name in a condition', when("{{configuration.name}} == 'main'"), rename('main'), APP],
  ['a name in a command', rule({}, { 'cron-job': { name: 'a', schedule: '@daily', command: 'a {{configuration.name}}' } }), rename('main'), 'node names'],
  ['a name that a template lists', generator('{% for n in ok_nodes() %}{{ n.display_name }}{% endfor %}'), rename('main'), SITE],
  ['the name of a member of a service', generator("{{ service_members('app') | map(attribute='name') | join }}"), rename('main'), SITE],
  ['a move into a zone with a rule', push(rule({}), 'zone:lyon'), move('lyon'), APP],
  ['a move out of a zone with a rule', all(push(rule({}), 'zone:lyon'), move('lyon')), move('paris'), APP],
  ['a move into a zone with a parameter', all(PORT, push({ 'shop/parameters.yaml': 'port: 1' }, 'zone:lyon')), move('lyon'), 'the parameter shop.port'],
  ['a move into a zone with a detector', all(WEB, push(detector('web'), 'zone:lyon')), move('lyon'), 'the detector other.all'],
  ['a move into a zone with a secret', secret('redis', 'password', 'zone:lyon'), move('lyon'), 'the secret redis.password'],
  ['a move into a zone with a password in a file', push({ 'redis/parameters.yaml': 'password: hunter2' }, 'zone:lyon'), move('lyon'), 'the secret redis.password'],
  ['a move that changes the group of the zone', when("is_in_group('zone::lyon')"), move('lyon'), APP],
  ['a move that changes the keys', generator("{{ kv_get('a', 1) }}"), move('lyon'), "the zone's keys"],
  ['a move that changes the members', BACKENDS, move('lyon'), SITE],
  ['a new parent of a zone', BACKENDS, reparent, 'the members of the cluster'],
  ['switching gossip', BACKENDS, (api) => api.zones.switchGossip({ name: 'lyon', isOn: true }), SITE],
  ['switching Raft', when('is_leader()'), (api) => api.zones.switchRaft({ name: 'lyon', isOn: true }), 'Raft leader'],
  ['a join token with a group', WEB, joinToken({ groups: ['web'] }), APP],
  ['a join token with a zone', push(rule({}), 'zone:lyon'), joinToken({ zone: 'lyon' }), APP],
  ['a new detector', WEB, detector('web'), `${APP}, which depends on the group web → the detector other.all`],
  ['a new detector in a zone', WEB, push(detector('web'), 'zone:lyon'), APP],
  ['a detector for the rule of a zone', push(WEB, 'zone:lyon'), detector('web'), APP],
  ['a detector with a list of groups', WEB, detector('db, web'), APP],
  ['a detector in the original form', WEB, { 'other/detectors/all.yml': 'detector: { apply_if: "True", add_groups: [web] }' }, APP],
  ['a detector with a computed group', WEB, detector("team::{{collector.x.y||'a,web'}}"), 'its group name is computed'],
  ['a detector for a group with a secret', secret('redis', 'password', 'group:cache'), detector('cache'), 'the secret redis.password'],
  ['a detector for another detector', { ...WEB, ...detector('web', "is_in_group('front')") }, detector('front', 'True', 'two'), 'the detector other.two'],
  ['changing a detector', { ...WEB, ...detector('web', 'False') }, detector('web'), APP],
  ['giving a detector another group', { ...WEB, ...detector('web') }, detector('db'), APP],
  ['deleting a detector', { ...WEB, ...detector('web') }, { 'other/detectors/all.yaml': null }, APP],
  ['disabling a detector in a zone', { ...WEB, ...detector('web') }, push({ 'other/detectors/all.yaml': 'enabled: false' }, 'zone:lyon'), APP],
  ['disabling a detector with a second file', { ...WEB, ...detector('web') }, { 'other/detectors/all.yml': 'enabled: false' }, APP],
  ['overriding a built-in detector', when("is_in_group('redis')"), file('redis/detectors/redis', { if: 'True', groups: ['redis'] }), 'the detector redis.redis'],
  ['a parameter of a detector', { ...WEB, ...detector('web', '{{parameters.limit}} > 1') }, { 'other/parameters.yml': 'limit: 2' }, 'the parameter other.limit'],
  ['an override for a detector', { ...WEB, ...detector('web', '{{parameters.limit}} > 1') }, overrides('other', { nodes: { 'db-1': { limit: 2 } } }), 'the parameter other.limit'],
  ['the target of a collector that a detector reads', when("is_in_group('redis')"), { 'redis/parameters.yaml': 'port: 1' }, 'the collector redis → the parameter redis.port'],
  ['the target of a collector that a rule reads', when('{{collector.nginx.available}} == 1'), { 'nginx/parameters.yaml': 'url: http://other/' }, 'the parameter nginx.url'],
  ['a watch that a rule reads', when('len({{collector.must_run}}) > 0'), file('other/watches/up', { running: { units: ['a'] } }), 'the check other.up'],
  ['deleting the manifest of a rule', rule({}), { 'shop/pack.yaml': null }, 'the manifest of the pack shop'],
  ['parameters in a directory that names the pack', PORT, { 'alias/package.yml': 'name: shop', 'alias/parameters.yaml': 'port: 1' }, APP],
  ["a handler's template with a generator's name", generator('x'), push({ 'shop/templates/site.tpl': 'y' }, 'zone:lyon'), SITE],
  ['a new role of a listed service', MEMBERS, { ...CHECK, ...ROLE }, 'the service app → the role other.app'],
  ['a service from the form', MEMBERS, (api) => api.packs.createService({ name: 'app', port: 80 }), SITE],
  ['a service in a manifest', { ...MEMBERS, ...CHECK }, { 'other/pack.yaml': '{ name: other, version: 1.0.0, summary: A., service: { name: app, check: up } }' }, 'other/pack.yaml'],
  ['the check of a listed service', { ...MEMBERS, ...CHECK, ...ROLE }, file('other/checks/up', { critical_if: 'True' }), 'the check other.up'],
  ['the threshold of that check', { ...MEMBERS, ...CHECK, ...ROLE }, { 'other/parameters.yml': 'limit: 2' }, 'the parameter other.limit'],
  ['an override of that check', { ...MEMBERS, ...CHECK, ...ROLE }, { 'other/parameters.yml': 'check_overrides: { type: strings, default: [up enabled=false], help: A. }' }, 'the check other.up'],
  ['the check of a service whose health a rule reads', when("service_health('redis') == 'passing'"), { 'redis/checks/answers.yaml': 'enabled: false' }, 'the service redis'],
  ['restoring a revision with a detector', all({ ...WEB, ...detector('web') }, { 'other/detectors/all.yaml': null }), restore(2), APP],
];

// biome-ignore format: one case per line
const FREE: readonly (readonly [string, Edit | Files, Edit | Files])[] = [
  ['another group', WEB, all(add('db'), remove('db'))],
  ['an interval of a member', all(WEB, add('web')), edit({ groups: ['web'], collectorIntervalsMs: { memory: 5_000 } })],
  ['a group of an audit rule', rule({ mode: 'audit', if: "is_in_group('web')" }), all(add('web'), detector('web'))],
  ['a group of a rule that its mode turns to audit', { ...WEB, ...modes({ mode: 'audit' }) }, add('web')],
  ['a group of a disabled rule', rule({ enabled: false, if: "is_in_group('web')" }), add('web')],
  ['a group of an audit generator', generator("{{ ok_nodes('web') }}", { mode: 'audit' }), add('web')],
  ["a group of another zone's rule", push(WEB, 'zone:lyon'), all(add('web'), push(detector('web'), 'zone:paris'))],
  ['assigning a group that must be detected', when("is_in_detected_group('web')"), add('web')],
  ['detecting a group that must be assigned', when("is_in_static_group('web')"), detector('web')],
  ['an override that no enforced rule reads', { ...PORT, ...overrides('shop', { groups: { web: { spare: 2 } } }) }, add('web')],
  ['another group than a template tests', generator("{% for n in nodes.values() if 'web' in n.groups %}x{% endfor %}"), add('db')],
  ['a group beside a command with braces', generator('x', { command: ['docker', 'ps', '--format', '{{.Names}}'] }), add('db')],
  ['another name', { ...when("{{configuration.name}} == 'main'"), ...BACKENDS }, rename('db-2')],
  ['the name of a node with a secret', secret('redis', 'password', 'node:db-1'), rename('db-2')],
  ['a move between zones with the same rules', all(WEB, push(CHECK, 'zone:lyon')), all(move('lyon'), reparent)],
  ['a join token with other groups', WEB, joinToken({ groups: ['db'], zone: 'lyon' })],
  ['a detector for another group', WEB, all(detector('db'), { 'other/detectors/all.yaml': null })],
  ['a computed group while no rule reads a group', rule({}), detector('{{collector.x.y}}')],
  ['the summary of a detector', { ...WEB, ...detector('web') }, file('other/detectors/all', { summary: 'New.', if: 'True', groups: ['web'] })],
  ['the version of a pack', WEB, { 'shop/pack.yaml': 'name: shop\nversion: 2.0.0\nsummary: New.\n' }],
  ['checks, roles and thresholds', WEB, { ...CHECK, ...ROLE, 'linux/parameters.yaml': 'load_warning: 3', 'redis/parameters.yaml': 'port: 1' }],
  ['another service', MEMBERS, (api) => api.packs.createService({ name: 'mail', port: 25 })],
  ['the target of a collector with a secret', secret('redis', 'password', 'group:redis'), { 'redis/parameters.yaml': 'port: 1' }],
  ["removing a collector's secret", secret('redis', 'password', 'global'), (api) => api.packs.removeSecret({ pack: 'redis', name: 'password', scope: 'global' })],
  ['aborting a rollout', all(WEB, push(detector('web'), 'global', ROLLOUT)), (api) => api.rollouts.abort({ scope: 'global', reason: 'Test' })],
  ['revoking and removing a member', all(BACKENDS, add('web')), all((api) => api.enrolment.revokeNode({ nodeId: NODE }), (api) => api.nodes.remove({ nodeId: NODE }))],
  ['a waiver and its end', WEB, async (api) => api.compliance.endWaiver({ id: (await api.compliance.waive({ rules: 'shop.app', group: 'web', reason: 'Test', owner: 'Ada', expiresMs: Date.now() + 60_000 })).id })],
];

async function storedState(): Promise<string> {
  const tables = ['Zone', 'PackRevision', 'EnrolmentToken', 'Secret'];
  const rows = [
    '(SELECT array_agg((name, groups, zone)::text) FROM "Node") AS nodes',
    ...tables.map((table) => `(SELECT array_agg(t::text) FROM "${table}" t) AS "${table}"`),
  ];
  return JSON.stringify((await server.database.query(`SELECT ${rows.join()}`)).rows);
}

describe('the enforce permission', () => {
  test.each(GUARDED)('is required for %s', async (_, deployed, change, named) => {
    await all(deployed)(server.as(enforcer));
    const before = await storedState();
    const refused = all(change)(server.as(admin));
    await expect(refused).rejects.toThrow(named);
    await expect(refused).rejects.toThrow('requires the "enforce" permission');
    expect(await storedState()).toBe(before);
    await all(change)(server.as(enforcer));
  });

  test.each(FREE)('is not required for %s', async (_, deployed, change) => {
    await all(deployed)(server.as(enforcer));
    await expect(all(change)(server.as(admin))).resolves.toBeUndefined();
  });

  test('is required to remove a secret that rules write', async () => {
    await all(KEY, secret('shop', 'key', 'node:db-1'))(server.as(enforcer));
    const key = { pack: 'shop', name: 'key', scope: 'node:db-1' };
    await expect(server.as(admin).packs.removeSecret(key)).rejects.toThrow('"enforce"');
    await server.as(enforcer).packs.removeSecret(key);
  });

  test('is required to approve a revision with a detector', async () => {
    const api = server.as(enforcer);
    await push(WEB)(api);
    await api.rollouts.setPolicy({ needsApproval: true, freezes: [] });
    await push(detector('web'), 'global', ROLLOUT)(api);
    const seen = { scope: 'global', revision: 3 };
    await expect(server.as(admin).rollouts.approve(seen)).rejects.toThrow(APP);
    await server.as({ ...admin, grants: ['enforce'] }).rollouts.approve(seen);
  });

  test('must be in the scopes of a token', async () => {
    await push(WEB)(server.as(enforcer));
    const withScopes = (...scopes: string[]): Api => {
      const source = { kind: 'token', tokenId: 't1', name: 'ci', scopes } as const;
      const actor = { user: enforcer, source, address: '' };
      return createCaller({ actor, address: '', services: server.services });
    };
    for (const change of [add('web'), push(detector('web'))]) {
      await expect(change(withScopes('*:write'))).rejects.toThrow(
        /shop\.app.* The token "ci" lacks the scope enforce/,
      );
      await change(withScopes('*:write', 'enforce'));
    }
  });
});
