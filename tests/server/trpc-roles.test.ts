import { randomUUID } from 'node:crypto';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { ROLES, type Role } from '@/common/admin/user';
import { systemClock } from '@/common/node/system-clock';
import { policyOf, scopesOf } from '@/server/access/tokens/token-scopes';
import { appRouter, createCaller } from '@/server/api/app-router';
import type { Context } from '@/server/platform/trpc/context';
import { actorFor, startTestServer, type TestServer } from '../support/test-server';
import { addUser, Browser } from './access/auth/browser';
import { outcomeOf, proceduresOf, tripwire } from './roles-rig';

/** `proven` marks sensitive procedures: password entered within five minutes, and no tokens. */
type Demand = 'anyone' | Role | `proven ${Role}`;

/** Required access per procedure. Relaxing a policy requires a change here too. */
const DEMANDS: Readonly<Record<string, Demand>> = {
  'account.endOtherSessions': 'viewer',
  'account.endSession': 'viewer',
  'account.prove': 'viewer',
  'account.reauthenticate': 'viewer',
  'account.rename': 'viewer',
  'account.sessions': 'viewer',
  'account.show': 'viewer',
  'agentBuilds.list': 'viewer',
  'agentBuilds.publish': 'admin',
  'agentBuilds.remove': 'admin',
  'alertmanager.receive': 'operator',
  'alerts.acknowledge': 'operator',
  'alerts.backtest': 'viewer',
  'alerts.history': 'viewer',
  'alerts.list': 'viewer',
  'alerts.noise': 'viewer',
  'alerts.note': 'operator',
  'alerts.one': 'viewer',
  'alerts.recorded': 'viewer',
  'alerts.summary': 'viewer',
  'alerts.unacknowledge': 'operator',
  'alerts.watch': 'viewer',
  'audit.list': 'admin',
  'audit.verify': 'admin',
  'auth.acceptInvite': 'anyone',
  'auth.inviteState': 'anyone',
  'auth.me': 'anyone',
  'auth.methods': 'anyone',
  'auth.setUp': 'anyone',
  'auth.setUpState': 'anyone',
  'backups.create': 'admin',
  'backups.list': 'admin',
  'backups.settled': 'admin',
  'backups.state': 'admin',
  'channels.deliveries': 'viewer',
  'channels.heartbeat': 'viewer',
  'channels.list': 'viewer',
  'channels.preview': 'admin',
  'channels.remove': 'admin',
  'channels.save': 'admin',
  'channels.setHeartbeat': 'admin',
  'channels.test': 'admin',
  'checks.availability': 'viewer',
  'checks.counts': 'viewer',
  'checks.explain': 'viewer',
  'checks.get': 'viewer',
  'checks.groups': 'viewer',
  'checks.forgetItem': 'operator',
  'checks.heartbeat': 'operator',
  'checks.history': 'viewer',
  'checks.list': 'viewer',
  'checks.logHints': 'viewer',
  'checks.onNode': 'viewer',
  'checks.problems': 'viewer',
  'checks.run': 'operator',
  'checks.spans': 'viewer',
  'checks.tell': 'operator',
  'checks.submit': 'operator',
  'checks.watches': 'viewer',
  'checks.custom': 'viewer',
  'checks.thresholds': 'viewer',
  'checks.vitals': 'viewer',
  'checks.watch': 'viewer',
  'collectors.list': 'viewer',
  'collectors.watch': 'viewer',
  'collectors.run': 'operator',
  'compliance.causes': 'viewer',
  'compliance.change': 'operator',
  'compliance.endWaiver': 'operator',
  'compliance.evidence': 'viewer',
  'compliance.fix': 'proven operator',
  'compliance.enforce': 'proven operator',
  'compliance.generators': 'viewer',
  'compliance.groups': 'viewer',
  'compliance.history': 'viewer',
  'compliance.killSwitch': 'viewer',
  'compliance.matrix': 'viewer',
  'compliance.onNode': 'viewer',
  'compliance.isInUse': 'viewer',
  'compliance.overview': 'viewer',
  'compliance.pause': 'operator',
  'compliance.plan': 'operator',
  'compliance.resume': 'proven operator',
  'compliance.rule': 'viewer',
  'compliance.waive': 'operator',
  'compliance.waivers': 'viewer',
  'compliance.watch': 'viewer',
  'configuration.onNode': 'viewer',
  'configuration.pack': 'viewer',
  'configuration.packs': 'viewer',
  'dashboards.addPanel': 'operator',
  'dashboards.get': 'viewer',
  'dashboards.list': 'viewer',
  'dashboards.ofNode': 'viewer',
  'dashboards.remove': 'operator',
  'dashboards.save': 'operator',
  'demonstration.show': 'viewer',
  'demo.show': 'viewer',
  'demonstration.watch': 'viewer',
  'demo.watch': 'viewer',
  'demonstration.wish': 'operator',
  'demo.trigger': 'operator',
  'enrolment.approve': 'admin',
  'enrolment.askNewKey': 'proven admin',
  'enrolment.rotateNodeKey': 'proven admin',
  'enrolment.create': 'admin',
  'enrolment.keys': 'viewer',
  'enrolment.refuse': 'admin',
  'enrolment.retireServerKey': 'proven admin',
  'enrolment.revokeNode': 'proven admin',
  'enrolment.revokeToken': 'admin',
  'enrolment.rotateServerKey': 'proven admin',
  'enrolment.settle': 'proven admin',
  'enrolment.resolveConflict': 'proven admin',
  'enrolment.tokens': 'operator',
  'enrolment.waiting': 'viewer',
  'enrolment.watch': 'viewer',
  'exec.allowlists': 'operator',
  'exec.cancel': 'operator',
  'exec.get': 'operator',
  'exec.list': 'operator',
  'exec.capturedLog': 'operator',
  'exec.logs': 'operator',
  'exec.modules': 'viewer',
  'exec.start': 'proven operator',
  'exec.targets': 'viewer',
  'groups.count': 'viewer',
  'groups.explain': 'viewer',
  'groups.get': 'viewer',
  'groups.list': 'viewer',
  'groups.names': 'viewer',
  'groups.watch': 'viewer',
  'inventory.list': 'viewer',
  'devices.get': 'viewer',
  'devices.list': 'viewer',
  'devices.remove': 'admin',
  'devices.save': 'admin',
  'devices.test': 'admin',
  'devices.watchPorts': 'operator',
  'monitors.dependingOn': 'viewer',
  'monitors.forgetReachability': 'operator',
  'monitors.get': 'viewer',
  'monitors.reachability': 'viewer',
  'monitors.import': 'operator',
  'monitors.list': 'viewer',
  'monitors.page': 'viewer',
  'monitors.remove': 'operator',
  'monitors.removeMany': 'operator',
  'monitors.save': 'operator',
  'monitors.setPaused': 'operator',
  'monitors.setSecrets': 'operator',
  'monitors.test': 'operator',
  'packs.createCheck': 'operator',
  'packs.saveWatch': 'operator',
  'packs.createService': 'operator',
  'packs.removeService': 'operator',
  'packs.removeWatch': 'operator',
  'packs.removeCheck': 'operator',
  'packs.setThresholds': 'operator',
  'past.processes': 'viewer',
  'history.processes': 'viewer',
  'provisioning.applyFiles': 'admin',
  'provisioning.export': 'admin',
  'reports.availability': 'viewer',
  'statusPage.candidates': 'viewer',
  'statusPage.createIncident': 'operator',
  'statusPage.incidents': 'viewer',
  'statusPage.removeIncident': 'operator',
  'statusPage.updateIncident': 'operator',
  'statusPage.save': 'admin',
  'statusPage.settings': 'viewer',
  'health.server': 'viewer',
  'kv.delete': 'proven operator',
  'kv.get': 'viewer',
  'kv.list': 'viewer',
  'kv.put': 'proven operator',
  'lab.complete': 'viewer',
  'lab.evaluate': 'viewer',
  'lab.functions': 'viewer',
  'membership.evidence': 'viewer',
  'membership.history': 'viewer',
  'membership.list': 'viewer',
  'membership.locks': 'viewer',
  'membership.partition': 'viewer',
  'membership.topology': 'viewer',
  'membership.watch': 'viewer',
  'metrics.catalogue': 'viewer',
  'metrics.chart': 'viewer',
  'metrics.copyHistory': 'admin',
  'metrics.detail': 'viewer',
  'metrics.functions': 'viewer',
  'metrics.previewRules': 'viewer',
  'metrics.instantQuery': 'viewer',
  'metrics.range': 'viewer',
  'metrics.rangeQuery': 'viewer',
  'metrics.rules': 'viewer',
  'metrics.rows': 'viewer',
  'metrics.watch': 'viewer',
  'metrics.write': 'operator',
  'nodes.addToGroup': 'operator',
  'nodes.availability': 'viewer',
  'nodes.edit': 'operator',
  'nodes.find': 'viewer',
  'nodes.list': 'viewer',
  'nodes.inventory': 'viewer',
  'nodes.overview': 'viewer',
  'nodes.previewRetirement': 'admin',
  'nodes.problems': 'viewer',
  'nodes.remove': 'proven admin',
  'nodes.removeFromGroup': 'operator',
  'nodes.retire': 'proven admin',
  'nodes.watch': 'viewer',
  'packs.catalogue': 'viewer',
  'packs.check': 'operator',
  'packs.mask': 'operator',
  'packs.differences': 'operator',
  'packs.draft': 'operator',
  'packs.saveDraft': 'operator',
  'packs.inherited': 'operator',
  'packs.draftUndo': 'operator',
  'packs.edit': 'operator',
  'packs.explain': 'operator',
  'packs.draftRule': 'operator',
  'packs.ruleModes': 'viewer',
  'packs.ruleSource': 'operator',
  'packs.ruleTypes': 'operator',
  'packs.files': 'operator',
  'packs.history': 'viewer',
  'packs.recheck': 'operator',
  'packs.unmatched': 'viewer',
  'packs.nodes': 'viewer',
  'packs.parameters': 'operator',
  'packs.preview': 'operator',
  'packs.push': 'operator',
  'packs.secrets': 'operator',
  'packs.setSecret': 'operator',
  'packs.removeSecret': 'operator',
  'packs.record': 'operator',
  'packs.restore': 'operator',
  'parents.candidates': 'viewer',
  'parents.get': 'viewer',
  'parents.list': 'viewer',
  'parents.set': 'operator',
  'past.changes': 'viewer',
  'history.changes': 'viewer',
  'past.changesBefore': 'viewer',
  'history.changesBefore': 'viewer',
  'past.peers': 'viewer',
  'history.peers': 'viewer',
  'past.compare': 'viewer',
  'history.compare': 'viewer',
  'past.compliance': 'viewer',
  'history.compliance': 'viewer',
  'hostAccess.draftEndRemoval': 'admin',
  'hostAccess.draftRemoval': 'admin',
  'hostAccess.endRemoval': 'admin',
  'hostAccess.inventory': 'admin',
  'hostAccess.removal': 'admin',
  'hostAccess.removals': 'admin',
  'hostAccess.remove': 'admin',
  'past.entries': 'viewer',
  'past.fleet': 'viewer',
  'history.entries': 'viewer',
  'history.fleet': 'viewer',
  'patches.cancel': 'operator',
  'patches.get': 'viewer',
  'patches.host': 'viewer',
  'patches.list': 'viewer',
  'patches.pending': 'viewer',
  'patches.preview': 'operator',
  'patches.release': 'operator',
  'patches.resume': 'operator',
  'patches.retry': 'operator',
  'patches.start': 'operator',
  'roles.explain': 'viewer',
  'roles.get': 'viewer',
  'roles.list': 'viewer',
  'roles.byNode': 'viewer',
  'roles.resolve': 'viewer',
  'rollouts.abort': 'operator',
  'rollouts.approve': 'operator',
  'rollouts.edit': 'operator',
  'rollouts.finish': 'operator',
  'rollouts.list': 'viewer',
  'rollouts.pause': 'operator',
  'rollouts.policy': 'viewer',
  'rollouts.resume': 'operator',
  'rollouts.setPolicy': 'proven admin',
  'routes.addOverride': 'operator',
  'routes.removeOverride': 'operator',
  'routes.check': 'viewer',
  'routes.status': 'viewer',
  'routes.week': 'viewer',
  'routes.list': 'viewer',
  'routes.order': 'admin',
  'routes.preview': 'viewer',
  'routes.remove': 'admin',
  'routes.unmatched': 'viewer',
  'routes.save': 'admin',
  'search.find': 'viewer',
  'silences.create': 'operator',
  'silences.end': 'operator',
  'silences.extend': 'operator',
  'silences.list': 'viewer',
  'silences.preview': 'viewer',
  'timeline.changes': 'viewer',
  'timeline.list': 'viewer',
  'timeline.watch': 'viewer',
  'tokens.create': 'proven viewer',
  'tokens.list': 'viewer',
  'tokens.revoke': 'viewer',
  'tokens.scopes': 'viewer',
  'users.edit': 'proven admin',
  'users.endSessions': 'admin',
  'users.invite': 'proven admin',
  'users.list': 'admin',
  'users.remove': 'proven admin',
  'users.resetLink': 'proven admin',
  'users.resetTwoFactor': 'proven admin',
  'users.unlock': 'admin',
  'zones.create': 'proven admin',
  'zones.edit': 'proven admin',
  'zones.forceKey': 'proven admin',
  'zones.list': 'viewer',
  'zones.moveNode': 'proven admin',
  'zones.previewMove': 'viewer',
  'zones.remove': 'proven admin',
  'zones.rotateKey': 'proven admin',
  'zones.switchDns': 'proven admin',
  'zones.switchGossip': 'proven admin',
  'zones.switchRaft': 'proven admin',
};

/** These also need the `enforce` permission, which no caller in this matrix has. */
const ENFORCING = ['patches.release', 'patches.resume', 'patches.retry', 'patches.start'];

const procedures = proceduresOf(appRouter);
const behindTheDoor = tripwire<Context['services']>(systemClock);

/** A caller and its access attributes. */
interface Caller {
  readonly name: string;
  /** Absent for anonymous callers. */
  readonly role?: Role;
  readonly isProven?: boolean;
  /** Token scopes. */
  readonly scopes?: readonly string[];
  /** An invalid token is rejected even by public procedures. */
  readonly isTurnedAway?: boolean;
  readonly headers?: () => Promise<Record<string, string>>;
}

let server: TestServer;
beforeAll(async () => {
  server = await startTestServer();
});
afterAll(() => server[Symbol.asyncDispose]());

async function session(role: Role, change?: string): Promise<Record<string, string>> {
  const name = `P${randomUUID()}`;
  const user = await addUser(server, name, role);
  const browser = new Browser(server);
  await server.database.query('DELETE FROM "LoginTry"');
  expect((await browser.signIn(user.email)).status).toBe(200);
  if (change !== undefined) await server.database.query(change, [user.id]);
  return { cookie: browser.cookie };
}

async function token(role: Role, scopes: readonly string[], change?: string) {
  const added = await addUser(server, `T${randomUUID()}`, role);
  const grants = scopes.some((scope) => scope.startsWith('rules:')) ? ['enforce' as const] : [];
  const user = { ...added, grants };
  await server.database.query('UPDATE "User" SET grants = $2 WHERE id = $1', [user.id, grants]);
  const wanted = { name: 'script', scopes: [...scopes], expiresInDays: 1, addressRange: '' };
  const made = await server.services.tokens.create(actorFor(user, systemClock), wanted);
  if (change !== undefined) await server.database.query(change, [made.id]);
  return { authorization: `Bearer ${made.token}` };
}

const UNPROVEN = `UPDATE "Session" SET "provenAt" = now() - interval '301 seconds' WHERE "userId" = $1`;
const DISABLED = `UPDATE "User" SET "disabledAt" = now() WHERE id = $1`;
const ENDED = `DELETE FROM "Session" WHERE "userId" = $1`;
const EXPIRED = `UPDATE "ApiToken" SET "expiresAt" = now() - interval '1 second' WHERE id = $1`;
const REVOKED = `UPDATE "ApiToken" SET "revokedAt" = now() WHERE id = $1`;
const EVERYTHING = ['*:read', '*:write'];
const UNGRANTED = `UPDATE "User" SET grants = '{}' WHERE id = (SELECT "userId" FROM "ApiToken" WHERE id = $1)`;

/** What the scope `rules:preview` admits. None of these may change anything. */
const PREVIEWING = [
  ...['packs.differences', 'packs.files', 'packs.history', 'packs.mask', 'packs.nodes'],
  ...['packs.preview', 'packs.unmatched', 'rollouts.list'],
];
/** What the scope `rules:deploy` admits in addition. */
const DEPLOYING = [
  ...['packs.check', 'packs.edit', 'packs.parameters', 'packs.push', 'packs.recheck'],
  ...['packs.removeSecret', 'packs.restore', 'packs.secrets', 'packs.setSecret'],
  ...['rollouts.abort', 'rollouts.edit', 'rollouts.finish', 'rollouts.pause', 'rollouts.resume'],
];

const callers: readonly Caller[] = [
  { name: 'nobody' },
  ...ROLES.map((role) => ({ name: role, role, isProven: true, headers: () => session(role) })),
  ...ROLES.map((role) => ({
    name: `${role}, not proven`,
    role,
    headers: () => session(role, UNPROVEN),
  })),
  { name: 'a disabled admin', headers: () => session('admin', DISABLED) },
  { name: 'an ended session', headers: () => session('admin', ENDED) },
  {
    name: 'an expired token',
    isTurnedAway: true,
    headers: () => token('admin', EVERYTHING, EXPIRED),
  },
  {
    name: 'a revoked token',
    isTurnedAway: true,
    headers: () => token('admin', EVERYTHING, REVOKED),
  },
  ...ROLES.map((role) => ({
    name: `token of ${role}, everything`,
    role,
    scopes: EVERYTHING,
    headers: () => token(role, EVERYTHING),
  })),
  {
    name: 'a token for rules whose owner lost enforce',
    role: 'admin',
    scopes: [],
    headers: () => token('admin', ['rules:deploy', 'rules:preview'], UNGRANTED),
  },
  ...scopesOf(appRouter._def.procedures).map(({ scope }) => ({
    name: `token of admin, ${scope}`,
    role: 'admin' as const,
    scopes: [scope],
    headers: () => token('admin', [scope]),
  })),
];

type Outcome = 'let in' | 'UNAUTHORIZED' | 'FORBIDDEN';

function expected(path: string, type: string, caller: Caller): Outcome {
  const [proven, role] = splitDemand(DEMANDS[path] ?? 'proven admin');
  if (caller.isTurnedAway) return 'UNAUTHORIZED';
  if (role === 'anyone') return 'let in';
  if (caller.role === undefined) return 'UNAUTHORIZED';
  if (isRefused(path, caller.role, role)) return 'FORBIDDEN';
  if (caller.scopes === undefined) return proven && !caller.isProven ? 'FORBIDDEN' : 'let in';
  const right = type === 'mutation' ? 'write' : 'read';
  const [area = ''] = path.split('.');
  const alias = { demo: 'demonstration', demonstration: 'demo', history: 'past', past: 'history' }[
    area
  ];
  const wanted = [...[area, alias, '*'].map((name) => `${name}:${right}`), ...ruleScopesOf(path)];
  return !proven && caller.scopes.some((scope) => wanted.includes(scope)) ? 'let in' : 'FORBIDDEN';
}

function ruleScopesOf(path: string): string[] {
  if (PREVIEWING.includes(path)) return ['rules:preview', 'rules:deploy'];
  return DEPLOYING.includes(path) ? ['rules:deploy'] : [];
}

function isRefused(path: string, own: Role, needed: Role): boolean {
  return ENFORCING.includes(path) || ROLES.indexOf(own) < ROLES.indexOf(needed);
}

function splitDemand(demand: Demand): [boolean, Role | 'anyone'] {
  const role = demand.replace('proven ', '') as Role | 'anyone';
  return [demand.startsWith('proven '), role];
}

async function outcomes(caller: Caller): Promise<Record<string, string>> {
  const headers = new Headers((await caller.headers?.()) ?? {});
  const found: Record<string, string> = {};
  const recognised = await server.services.doorkeeper
    .recognise(headers, '127.0.0.1')
    .catch(() => 'turned away' as const);
  for (const [path] of procedures) {
    const actor = recognised === 'turned away' ? undefined : recognised?.actor;
    const api = createCaller({ actor, address: '127.0.0.1', services: behindTheDoor });
    found[path] =
      recognised === 'turned away' ? 'UNAUTHORIZED' : await outcomeOf(() => callPath(api, path));
  }
  return found;
}

function callPath(api: object, path: string): Promise<unknown> {
  const [area = '', verb = ''] = path.split('.');
  const nested = api as Record<string, Record<string, (input: unknown) => Promise<unknown>>>;
  const procedure = nested[area]?.[verb];
  if (procedure === undefined) throw new Error(`There is no ${path}`);
  return procedure({ nonsense: true });
}

test('every procedure has the policy listed in this file', () => {
  const declared = procedures.map(([path, { _def }]) => {
    const policy = policyOf(_def.meta);
    if (policy === undefined) return [path, 'none'];
    expect(policy.grant).toBe(ENFORCING.includes(path) ? 'enforce' : undefined);
    return [path, `${policy.proven ? 'proven ' : ''}${policy.role}`];
  });
  expect(Object.fromEntries(declared)).toEqual(DEMANDS);
});

test.each(callers)('$name has the listed access to each procedure', async (caller) => {
  const wanted = Object.fromEntries(
    procedures.map(([path, { _def }]) => [path, expected(path, _def.type, caller)]),
  );
  expect(await outcomes(caller)).toEqual(wanted);
});

test('the owner-only console can call every procedure', async () => {
  const user = {
    id: 'console',
    name: 'root',
    email: '',
    role: 'admin',
    grants: ['enforce'],
  } as const;
  const actor = { user, source: { kind: 'console' }, address: '' } as const;
  const api = createCaller({ actor, address: '', services: behindTheDoor });
  for (const [path] of procedures) {
    expect([path, await outcomeOf(() => callPath(api, path))]).toEqual([path, 'let in']);
  }
});

test('a token starts patch runs only with the enforce scope and permission', async () => {
  const user = await addUser(server, 'Enforcer', 'operator');
  const outcome = (grants: readonly 'enforce'[], scopes: string[]) => {
    const source = { kind: 'token', id: 't', name: 'script', scopes } as const;
    const actor = { user: { ...user, grants }, source, address: '' };
    const api = createCaller({ actor, address: '', services: behindTheDoor });
    return outcomeOf(() => callPath(api, 'patches.start'));
  };
  expect(await outcome(['enforce'], ['patches:write', 'enforce'])).toBe('let in');
  expect(await outcome(['enforce'], EVERYTHING)).toBe('FORBIDDEN');
  expect(await outcome([], ['patches:write', 'enforce'])).toBe('FORBIDDEN');
});

test('the matrix has every outcome, so allowing or denying everything cannot pass', () => {
  const cells = callers.flatMap((caller) =>
    procedures.map(([path, { _def }]) => expected(path, _def.type, caller)),
  );
  for (const outcome of ['let in', 'UNAUTHORIZED', 'FORBIDDEN']) {
    expect(cells.filter((cell) => cell === outcome).length).toBeGreaterThan(50);
  }
});

describe('over HTTP', () => {
  /** Reads the whole response, because an unread one keeps its socket open. */
  async function ask(paths: string, headers: Record<string, string>, query = '') {
    const response = await fetch(`${server.url}/api/trpc/${paths}${query}`, { headers });
    return new Response(await response.arrayBuffer(), response);
  }

  test.each([
    ['nodes.overview', 'viewer', 200],
    ['users.list', 'viewer', 403],
    ['users.list', 'admin', 200],
    ['enrolment.tokens', 'viewer', 403],
    ['audit.list', 'operator', 403],
  ] as const)(
    '%s answers a %s with %d, and an anonymous caller with 401',
    async (path, role, status) => {
      const query = path === 'audit.list' ? '?input=%7B%22json%22%3A%7B%7D%7D' : '';
      expect((await ask(path, await session(role), query)).status).toBe(status);
      expect((await ask(path, {}, query)).status).toBe(401);
    },
  );

  test('each call in a batch is authorised separately', async () => {
    const batch = '?batch=1&input=%7B%7D';
    const paths = 'nodes.overview,users.list,auth.me,backups.list';
    const answer = await ask(paths, await session('viewer'), batch);
    expect(answer.status).toBe(207);
    const parts: { result?: unknown; error?: { json: { data: { code: string } } } }[] =
      await answer.json();
    expect(parts.map(({ error }) => error?.json.data.code ?? 'let in')).toEqual([
      'let in',
      'FORBIDDEN',
      'let in',
      'FORBIDDEN',
    ]);
    expect(JSON.stringify(parts[1])).not.toContain('@example.org');
  });

  test('the HTTP method cannot turn a query into a mutation or the reverse', async () => {
    const headers = await session('admin');
    expect((await ask('account.endOtherSessions', headers)).status).toBe(405);
    const posted = await fetch(`${server.url}/api/trpc/users.list`, {
      method: 'POST',
      headers: { ...headers, 'content-type': 'application/json' },
    });
    expect(posted.status).toBe(405);
  });
});
