import { afterAll, beforeAll, beforeEach, expect, test } from 'vitest';
import type { User } from '@/common/admin/user';
import {
  FLEET_IS_PAUSED,
  IS_WAIVED,
  LEGACY_WAITS_FOR_TURN,
  WAITS_FOR_TURN,
} from '@/common/compliance/compliance';
import { outstandingReport } from '@/common/packs/node-convergence';
import { rolledBackText } from '@/common/packs/rollout';
import { addRuleEvents } from '@/server/compliance/rule-event-store';
import type { Database } from '@/server/db/database';
import { OnDemandProber } from '@/server/monitors/services/on-demand-prober';
import { saveApplied } from '@/server/packs/node-packs-store';
import { listRevisions } from '@/server/packs/revision-store';
import { RolloutDriver } from '@/server/packs/rollouts/rollout-driver';
import { revisionFor, rolledBackBefore } from '@/server/packs/rollouts/rollout-store';
import { createBus, type LiveEvent } from '@/server/platform/live/bus';
import { FakeClock } from '../../../support/fake-clock';
import { interceptedSql } from '../../../support/intercepted-sql';
import { findProblems } from '../../../support/problems';
import { QuietLog } from '../../../support/quiet-log';
import { admin, startTestServer, type TestServer, viewer } from '../../../support/test-server';

const SECOND = 1_000;
const MINUTE = 60 * SECOND;
const LOOK = 2 * SECOND;
const scope = 'global';
const olga: User = { ...viewer, id: 'u3', name: 'Olga', role: 'operator' };
const oleg: User = { ...olga, id: 'u4', name: 'Oleg' };
/** Short, since each poll runs several statements. */
const HOLD = 10 * SECOND;
const PLAN = { holdMs: HOLD };

const clock = new FakeClock();
let server: TestServer;

beforeAll(async () => {
  server = await startTestServer({ clock });
  await server.database.query(
    `INSERT INTO "Node" (id, "publicKey", hostname, name)
     SELECT 'n' || one, decode(md5(one::text), 'hex'), 'web-' || one, 'web-' || one
     FROM generate_series(1, 10) AS one`,
  );
});

afterAll(() => server?.[Symbol.asyncDispose]());

beforeEach(async () => {
  await server.database.query('DELETE FROM "NodeCheck"');
  await server.database.query('DELETE FROM "PackRollout"');
  await server.database.query(`UPDATE "NodePacks" SET outstanding = NULL, refused = 0`);
  await server.as(admin).rollouts.setPolicy({});
});

/** Polls like a freshly started server, with no state outside the database. */
function look(database: Database = server.database, bus = createBus()): Promise<void> {
  const { audit, timeline, requests } = server.services;
  const log = new QuietLog();
  const memberProber = new OnDemandProber({ database, clock, ask: requests.ask });
  const deps = { database, audit, timeline, clock, log, bus, requests, memberProber };
  return new RolloutDriver(deps).look();
}

/** Advances time while all nodes report and apply their revisions. */
async function pass(durationMs: number): Promise<void> {
  for (let passed = 0; passed < durationMs; passed += LOOK) {
    clock.freeze(LOOK);
    const now = new Date(clock.wallMs());
    await server.database.query('UPDATE "Node" SET "lastReportAt" = $1', [now]);
    await server.database.query(
      `INSERT INTO "NodePacks" ("nodeId", scope, revision, refused, reason, at)
       SELECT "nodeId", scope, COALESCE(pinned, revision), 0, '', $1
       FROM "PackRolloutNode" WHERE state = 'handed'
       ON CONFLICT ("nodeId", scope) DO UPDATE SET revision = excluded.revision`,
      [now],
    );
    await look();
  }
}

const last = async () => (await server.as(viewer).rollouts.list({ scope }))[0];
const newest = async () => (await server.as(viewer).packs.history({ scope }))[0]?.number ?? 0;
let texts = 0;

/** @param rollout null for all at once */
async function push(rollout: object | null = PLAN): Promise<number> {
  texts += 1;
  const changes = [{ path: 'linux/notes.md', text: `text ${texts}` }];
  const base = await newest();
  const wanted = { scope, base, reason: 'Ours', changes };
  const { revision } = await server
    .as(olga)
    .packs.push(rollout === null ? wanted : { ...wanted, rollout });
  return revision;
}

async function turnRed(nodeId: string, check = 'linux.memory'): Promise<void> {
  await server.database.query(
    `INSERT INTO "NodeCheck" ("nodeId", "check", pack, state, rank, since, applies, reason, output,
       "isFlapping", "changePercent", epoch, sequence)
     VALUES ($1, $2, 'linux', 'critical', 0, now(), true, '', 'full', false, 0, '', 0)`,
    [nodeId, check],
  );
}

/** Sets a check on all nodes. `ok>critical` is an unconfirmed failure. */
async function setItems(states: Record<string, string>, check = 'linux.services'): Promise<void> {
  const items = Object.entries(states).map(([name, text]) => {
    const [state, soft] = text.split('>');
    return { name, state, output: `${name} is down`, soft: soft ? { state: soft } : null };
  });
  await server.database.query('DELETE FROM "NodeCheck"');
  await server.database.query(
    `INSERT INTO "NodeCheck" ("nodeId", "check", pack, state, rank, since, applies, reason, output,
       "isFlapping", "changePercent", epoch, sequence, items)
     SELECT id, $1, 'linux', 'critical', 0, now(), true, '', 'shop is down', false, 0, '', 0,
       nullif($2, '[]')::jsonb FROM "Node"`,
    [check, JSON.stringify(items)],
  );
}

const SHOP = { shop: 'critical' };

test.each([
  ['fails', { ...SHOP, billing: 'ok' }, { ...SHOP, billing: 'critical' }, 'is critical'],
  ['warns', { ...SHOP, billing: 'ok' }, { ...SHOP, billing: 'warning' }, 'has a warning'],
  ['is unknown', { ...SHOP, billing: 'ok' }, { ...SHOP, billing: 'unknown' }, 'is unknown'],
  ['worsens', { ...SHOP, billing: 'warning' }, { ...SHOP, billing: 'critical' }, 'is critical'],
  ['appears failed', SHOP, { ...SHOP, billing: 'critical' }, 'is critical'],
  ['fails as the first recovers', SHOP, { shop: 'ok', billing: 'critical' }, 'is critical'],
])('a rollout is rolled back when a second item %s', async (_, before, after, status) => {
  await setItems(before);
  await push();
  await pass(3 * LOOK);
  await setItems(after);
  await pass(LOOK);
  expect(await last()).toMatchObject({
    state: 'undone',
    reason: expect.stringContaining(`linux.services ${status}: billing is down`),
  });
});

test('an unconfirmed failure of a second item holds the wave', async () => {
  await setItems(SHOP);
  await push();
  await pass(3 * LOOK);
  await setItems({ ...SHOP, billing: 'ok>critical' });
  await pass(HOLD + 2 * LOOK);
  expect(await last()).toMatchObject({ state: 'running', wave: 1 });
});

test.each([
  ['was already failing', SHOP, { ...SHOP, billing: 'ok' }],
  ['has improved', SHOP, { shop: 'warning' }],
  ['is first reported by an upgraded agent', {}, SHOP],
])('an item that %s does not stop a rollout', async (_, before, after) => {
  await setItems(before);
  await push({ ...PLAN, waves: ['all'] });
  await pass(2 * LOOK);
  await setItems(after);
  await pass(HOLD + 2 * LOOK);
  expect(await last()).toMatchObject({ state: 'done' });
});

test('an update of the host during a rollout does not roll it back', async () => {
  await push({ ...PLAN, waves: ['all'] });
  await pass(2 * LOOK);
  await setItems(SHOP, 'linux.restart-required');
  await pass(HOLD + 2 * LOOK);
  expect(await last()).toMatchObject({ state: 'done' });
});

test('the items of a probe pack that the revision changes do not roll it back', async () => {
  const changes = [{ path: 'http/notes.md', text: 'new target' }];
  const rollout = { ...PLAN, waves: ['all'] };
  await server.as(olga).packs.push({ scope, base: await newest(), reason: 'a', changes, rollout });
  await pass(2 * LOOK);
  await setItems(SHOP, 'http.targets');
  await pass(HOLD + 2 * LOOK);
  expect(await last()).toMatchObject({ state: 'done' });
});

test('a node keeps the previous revision until its wave starts', async () => {
  const base = await newest();
  const revision = await push();
  expect(await revisionFor(server.database, scope, 'n1')).toMatchObject({ revision: base });
  await pass(LOOK);
  const [first] = (await last())?.nodes ?? [];
  expect(await revisionFor(server.database, scope, first?.nodeId ?? '')).toMatchObject({
    revision: revision,
  });
  const others = ['n1', 'n2', 'n3'].filter((id) => id !== first?.nodeId);
  expect(await revisionFor(server.database, scope, others[0] ?? '')).toMatchObject({
    revision: base,
  });
  await pass(3 * HOLD + 10 * LOOK);
  expect(await last()).toMatchObject({ state: 'done', revision });
  expect(await revisionFor(server.database, scope, 'new')).toMatchObject({ revision: revision });
});

test('a rollout step is atomic when the server is killed at any statement', async () => {
  const revision = await push();
  await pass(3 * LOOK);
  const [first] = (await last())?.nodes ?? [];
  await turnRed(first?.nodeId ?? '');
  const before = await last();
  let killedAt = 1;
  for (; (await last())?.state === 'running' && killedAt < 100; killedAt++) {
    await look(dyingAt(server.database, killedAt)).catch(() => undefined);
    if ((await last())?.state !== 'running') break;
    expect(await last()).toEqual(before);
    expect(await newest()).toBe(revision);
  }
  expect(killedAt).toBeGreaterThan(5);
  expect(await last()).toMatchObject({
    state: 'undone',
    reason: expect.stringMatching(/^web-\d+: linux\.memory is critical: full$/),
  });
  expect(await newest()).toBe(revision + 1);
  await look();
  expect(await newest()).toBe(revision + 1);

  // Agents are notified, and the changes they reverted are recorded with the rollout.
  expect(await rolledBackBefore(server.database, scope, revision + 1)).toEqual([revision]);
  const text = `${rolledBackText(scope, revision)}/etc/motd is as it was`;
  const told = { rules: 'linux.motd', rule: 'text', atMs: clock.wallMs(), changes: [], text };
  await addRuleEvents(server.database, {
    nodeId: 'n1',
    events: [{ ...told, from: 'fixed', to: 'not-eligible' }],
  });
  expect((await last())?.undoings).toEqual([
    {
      ...{ nodeId: 'n1', name: 'web-1', rule: 'linux.motd: text', isLeft: false },
      text: '/etc/motd is as it was',
    },
  ]);
});

test('a node that has not applied the revision is notified again, in case a server died', async () => {
  await push();
  await pass(LOOK);
  const bus = createBus();
  const told: LiveEvent[] = [];
  bus.forwardTo((event) => told.push(event));
  for (let passed = 0; passed < MINUTE; passed += LOOK) {
    clock.freeze(LOOK);
    await server.database.query('UPDATE "Node" SET "lastReportAt" = $1', [
      new Date(clock.wallMs()),
    ]);
    await look(server.database, bus);
  }
  expect(told).toEqual(Array(2).fill({ kind: 'packs', scope }));
});

/** Drops the connection at the given statement of a transaction. */
function dyingAt(database: Database, statement: number): Database {
  return {
    ...database,
    query: (text, values) => database.query(text, values),
    transaction: (work) =>
      database.transaction((sql) => {
        let statements = 0;
        return work(
          interceptedSql(sql, (run) => {
            statements += 1;
            if (statements === statement) throw new Error('killed');
            return run();
          }),
        );
      }),
  };
}

test('a rollout can be paused, resumed, replanned and rolled back, and blocks other pushes', async () => {
  const revision = await push();
  await pass(LOOK);
  await expect(push(null)).rejects.toThrow(/is being rolled out\. Wait for it to finish/);
  await server.as(olga).rollouts.pause({ scope });
  await pass(2 * HOLD);
  expect(await last()).toMatchObject({ state: 'paused', reason: 'paused by Olga', wave: 1 });
  await server.as(olga).rollouts.resume({ scope });
  await expect(server.as(olga).rollouts.resume({ scope })).rejects.toThrow(/not paused/);
  const edit = (waves: string[]) =>
    server.as(olga).rollouts.edit({ scope, plan: { waves, holdMs: HOLD } });
  await expect(edit(['2', 'all'])).rejects.toThrow(/first 1 waves are deployed/);
  await edit(['1', '50%', 'all']);
  await pass(HOLD + 3 * LOOK);
  expect((await last())?.nodes).toHaveLength(6);
  await server.as(olga).rollouts.abort({ scope, reason: 'Not today' });
  expect(await last()).toMatchObject({ state: 'undone', reason: 'aborted by Olga: Not today' });
  expect(await newest()).toBe(revision + 1);
  await expect(server.as(olga).rollouts.pause({ scope })).rejects.toThrow(
    /No rollout is in progress/,
  );
});

test('required approval blocks deployment until a second user approves', async () => {
  await server.as(admin).rollouts.setPolicy({ needsApproval: true });
  await expect(push(null)).rejects.toThrow(/require approval by a second user/);
  const seen = await push();
  await pass(HOLD);
  expect(await last()).toMatchObject({ state: 'waiting', nodes: [] });
  const approve = (who: User, revision: number) =>
    server.as(who).rollouts.approve({ scope, revision });
  await expect(approve(olga, seen)).rejects.toThrow(/cannot approve your own push/);
  // The revision is replaced while the approver is still reviewing it.
  await server.as(olga).rollouts.abort({ scope, reason: 'A better one' });
  const revision = await push();
  await expect(approve(oleg, seen)).rejects.toThrow(`the current rollout is revision ${revision}`);
  expect(await last()).toMatchObject({ state: 'waiting' });
  // The waves are also changed during the review.
  const { plan } = (await last()) ?? {};
  await server.as(olga).rollouts.edit({ scope, plan: { waves: ['all'], holdMs: SECOND } });
  const asSeen = server.as(oleg).rollouts.approve({ scope, revision, ...(plan && { plan }) });
  await expect(asSeen).rejects.toThrow(/waves changed to all\. Review them again/);
  await server.as(olga).rollouts.edit({ scope, plan: { waves: ['1', 'all'], holdMs: HOLD } });
  await approve(oleg, revision);
  await pass(LOOK);
  expect(await last()).toMatchObject({ state: 'running', wave: 1 });
  // The approval covers only these waves.
  const all = { scope, plan: { waves: ['1', 'all'], holdMs: SECOND } };
  await expect(server.as(olga).rollouts.edit(all)).rejects.toThrow(/Only another user/);
  await server.as(oleg).rollouts.edit(all);
});

/** A rule on the first node drifts after a push and is not remediated. */
async function pushAndDrift(reason: string, isDependent?: true): Promise<void> {
  await push();
  await pass(LOOK);
  const [first] = (await last())?.nodes ?? [];
  const values = [first?.nodeId ?? '', new Date(clock.wallMs())];
  const { query } = server.database;
  await query('TRUNCATE "NodeDocument", "NodeRule", "RuleEvent"');
  const reported = JSON.stringify({ rules: [{ name: 'text', reason, isDependent }] });
  await query(
    `INSERT INTO "NodeDocument" ("nodeId", kind, key, json, at, epoch, sequence)
     VALUES ($1, 'rules', 'linux.motd', $3::jsonb, $2, '', 0)`,
    [...values, reported],
  );
  await query(
    `INSERT INTO "NodeRule" ("nodeId", rules, rule, state, since)
     VALUES ($1, 'linux.motd', 'text', 'drifted', $2)`,
    values,
  );
  await query(
    `INSERT INTO "RuleEvent" ("nodeId", rules, rule, at, "from", "to", text, changes)
     VALUES ($1, 'linux.motd', 'text', $2, 'compliant', 'drifted', 'text of /etc/motd', '{}')`,
    values,
  );
}

test('a waived rule neither blocks nor rolls back a wave', async () => {
  await pushAndDrift(`${IS_WAIVED} until then`);
  await pass(HOLD + 3 * LOOK);
  expect(await last()).toMatchObject({ state: 'running', wave: 2 });
});

test.each([
  [true, 'running'],
  [undefined, 'undone'],
])('an error with isDependent: %s leaves its wave %s at first', async (isDependent, state) => {
  await server.database.query('TRUNCATE "NodeRule"');
  await pushAndDrift('no member', isDependent);
  await server.database.query(`UPDATE "NodeRule" SET state = 'error'`);
  await pass(HOLD + 3 * LOOK);
  const reason = expect.stringContaining('the rule “text” of linux.motd fails');
  expect(await last()).toMatchObject({ state, wave: 1, reason });
  await server.database.query('TRUNCATE "NodeRule"');
});

test.each([
  ['drifted', 'undone'],
  ['compliant', 'running'],
])('reported drift whose last event leads to %s leaves its wave %s', async (to, state) => {
  await server.database.query('TRUNCATE "NodeRule"');
  await pushAndDrift('');
  await server.database.query(`UPDATE "RuleEvent" SET "from" = 'fixed', "to" = $1`, [to]);
  await pass(3 * LOOK);
  expect(await last()).toMatchObject({ state, wave: 1 });
  await server.database.query('TRUNCATE "NodeRule"');
});

const AHEAD = [WAITS_FOR_TURN, LEGACY_WAITS_FOR_TURN, `${FLEET_IS_PAUSED} by Olga`];

test.each(AHEAD)(
  'a rule awaiting remediation delays the wave without failing it: %s',
  async (why) => {
    await pushAndDrift(why);
    await pass(3 * HOLD);
    expect(await last()).toMatchObject({
      ...{ state: 'running', wave: 1, heldMs: 0 },
      reason: expect.stringContaining(`the rule “text” of linux.motd: ${why}`),
    });
    await server.database.query('DELETE FROM "NodeRule"');
    await pass(HOLD - 2 * LOOK);
    expect((await last())?.wave).toBe(1);
    await pass(4 * LOOK);
    expect((await last())?.wave).toBe(2);
  },
);

test('the second of two concurrent policy changes gets a conflict', async () => {
  const before = await server.as(viewer).rollouts.policy();
  const { setPolicy } = server.as(admin).rollouts;
  await setPolicy({ before, needsApproval: true });
  await expect(setPolicy({ before, freezes: [] })).rejects.toThrow(/Another user changed/);
  expect(await server.as(viewer).rollouts.policy()).toMatchObject({ needsApproval: true });
});

test('a node that leaves the zone is no longer awaited, despite errors in other packs', async () => {
  const zone = 'zone:lyon';
  await server.as(admin).zones.create({ name: 'lyon', note: '', parent: null });
  await server.database.query(`UPDATE "Node" SET zone = 'lyon' WHERE id IN ('n1', 'n2')`);
  const changes = [{ path: 'linux/notes.md', text: 'Lyon' }];
  const rollout = { waves: ['all'], holdMs: HOLD };
  await server.as(olga).packs.push({ scope: zone, base: 0, reason: 'Ours', changes, rollout });
  // Polling these always fails.
  await push();
  const broken = JSON.stringify({ ...PLAN, waves: ['linux &'] });
  await server.database.query(`UPDATE "PackRollout" SET plan = $1::jsonb WHERE scope = $2`, [
    broken,
    scope,
  ]);
  await pass(LOOK);
  const ofZone = async () => (await server.as(viewer).rollouts.list({ scope: zone }))[0];
  expect((await ofZone())?.nodes.map(({ nodeId }) => nodeId)).toEqual(['n1', 'n2']);
  await server.database.query(`UPDATE "Node" SET zone = '' WHERE id = 'n2'`);
  await turnRed('n2');
  await pass(HOLD + 3 * LOOK);
  expect(await ofZone()).toMatchObject({ state: 'done' });
});

test('a freeze blocks new waves and immediate pushes but allows restores', async () => {
  const former = await push(null);
  await push(null);
  const freeze = {
    ...{ name: 'Christmas', startsMs: clock.wallMs() - MINUTE, durationMs: 2 * MINUTE },
    recurrence: null,
  };
  await server.as(admin).rollouts.setPolicy({ freezes: [freeze] });
  await expect(push(null)).rejects.toThrow(/frozen by “Christmas” until 2026/);
  const back = { scope, base: await newest(), revision: former, reason: 'Back' };
  await server.as(olga).packs.restore(back);
  await push();
  await pass(HOLD);
  expect(await last()).toMatchObject({ wave: 0, reason: /^frozen by “Christmas”/ });
  await pass(MINUTE);
  expect((await last())?.wave).toBeGreaterThan(0);
});

async function pushFile(path: string, text: string, rollout?: object): Promise<number> {
  const wanted = { scope, base: await newest(), reason: path, changes: [{ path, text }] };
  return (await server.as(olga).packs.push({ ...wanted, ...(rollout && { rollout }) })).revision;
}

const detector = (summary: string) => `summary: ${summary}\nif: "False"\ngroups: [a]\n`;

async function pathsFor(nodeId: string): Promise<string[]> {
  const { revision } = await revisionFor(server.database, scope, nodeId);
  const { files } = await server.as(olga).packs.files({ scope, revision });
  return files.map(({ path }) => path);
}

test.each([
  ['http/parameters.yaml', 'targets: [http://127.0.0.1:1/]\n', 'http.answers'],
  ['linux/checks/queue.yaml', 'summary: Queue\npassive: true\n', 'linux.queue'],
])('an outage found by a change to %s does not roll it back', async (path, text, check) => {
  await pushFile(path, text, PLAN);
  await pass(2 * LOOK);
  await turnRed((await last())?.nodes[0]?.nodeId ?? '', check);
  await pass(3 * HOLD + 10 * LOOK);
  expect(await last()).toMatchObject({ state: 'done' });
});

/** A node's pack status, followed by its next report. */
async function reportPacks(nodeId: string, status: object, steps: object[] = []): Promise<void> {
  const scopes = [{ scope, revision: 0, refused: 0, reason: '', ...status }];
  const outstanding = outstandingReport.parse({ total: steps.length, steps });
  await saveApplied(server.database, nodeId, { scopes, outstanding }, clock.wallMs());
}

/** Aborts a rollout of rules after its first wave was sent. */
async function abortSent(): Promise<{ revision: number; nodeId: string }> {
  const revision = await pushFile('linux/detectors/sent.yaml', detector(`D${++texts}`), PLAN);
  await pass(LOOK);
  await server.as(olga).rollouts.abort({ scope, reason: 'Wrong' });
  return { revision, nodeId: (await last())?.nodes[0]?.nodeId ?? '' };
}

const stepOf = (pack: string, code: string) => [{ pack, rules: 'a', rule: 'b', code, reason: '' }];

const NOT_RESTORED = /not reported the restored revision/;

// The numbers are relative to the stopped revision.
test.each([
  ['still runs the revision', { runs: 0 }, NOT_RESTORED],
  ['has reported nothing since it was sent', { runs: -1 }, NOT_RESTORED],
  ['rejects the restored revision', { runs: 0, rejects: 1 }, NOT_RESTORED],
  ['is applying the restored rules', { runs: 1, steps: stepOf('linux', 'pending') }, /converged/],
  ['fails to apply them', { runs: 1, steps: stepOf('linux', 'failed') }, /converged/],
  ['has only a failing rule of another pack', { runs: 1, steps: stepOf('other', 'failed') }, /^$/],
  ['rejected the stopped revision', { runs: -1, rejects: 0 }, /^$/],
])('the rollback of a node that %s', async (_, { runs, rejects, steps }, reason) => {
  const { revision, nodeId } = await abortSent();
  const refused = rejects === undefined ? 0 : revision + rejects;
  await reportPacks(nodeId, { revision: revision + runs, refused }, steps);
  await look();
  const isConfirmed = reason.test('');
  expect(await last()).toMatchObject({
    unconfirmedRollbacks: isConfirmed ? 0 : 1,
    nodes: [{ rollback: isConfirmed ? 'confirmed' : 'unconfirmed' }],
  });
  expect((await last())?.nodes[0]?.rollbackReason).toMatch(reason);
  await reportPacks(nodeId, { revision: revision + 1 });
});

test('a confirmed rollback stays confirmed when a later revision has work to do', async () => {
  const { revision, nodeId } = await abortSent();
  await reportPacks(nodeId, { revision: revision + 1 });
  await look();
  await reportPacks(nodeId, { revision: await push(null) }, stepOf('linux', 'pending'));
  expect(await last()).toMatchObject({ unconfirmedRollbacks: 0 });
});

test('an unconfirmed rollback alerts for longer than an hour, until its node is revoked', async () => {
  const { nodeId } = await abortSent();
  const setAdmission = (admission: string) =>
    server.database.query('UPDATE "Node" SET admission = $2 WHERE id = $1', [nodeId, admission]);
  expect(await findProblems(server.database, clock.wallMs())).toEqual([]);
  const laterMs = clock.wallMs() + 120 * MINUTE;
  const alerts = await findProblems(server.database, laterMs);
  expect(alerts).toMatchObject([{ title: expect.stringMatching(/not confirmed on web-\d+$/) }]);
  await setAdmission('revoked');
  // It ends without a recovery.
  expect(await findProblems(server.database, laterMs, '', alerts)).toEqual([]);
  expect(await last()).toMatchObject({ unconfirmedRollbacks: 1 });
  await setAdmission('active');
});

test('a rollout cannot be finished past an approval or a freeze', async () => {
  const finish = (who: User) => server.as(who).rollouts.finish({ scope });
  await server.as(admin).rollouts.setPolicy({ needsApproval: true });
  const revision = await push();
  await expect(finish(oleg)).rejects.toThrow(/must approve/);
  await server.as(oleg).rollouts.approve({ scope, revision });
  await expect(finish(olga)).rejects.toThrow(/Only another user/);
  const freeze = { name: 'Sale', startsMs: clock.wallMs(), durationMs: MINUTE, recurrence: null };
  await server.as(admin).rollouts.setPolicy({ freezes: [freeze] });
  await expect(finish(oleg)).rejects.toThrow(/frozen by “Sale”/);
  await server.as(admin).rollouts.setPolicy({});
  await finish(oleg);
  expect(await last()).toMatchObject({ state: 'done', applied: 0, fleet: 10 });
  expect(await revisionFor(server.database, scope, 'n1')).toMatchObject({ revision });
});

test('a rollout refuses more edits than its rollback can name', async () => {
  const first = await pushFile('linux/detectors/long.yaml', detector('Long'), PLAN);
  await pass(2 * LOOK);
  const edit = (count: number) =>
    pushFile('linux/checks/often.yaml', `summary: Edit ${count}\npassive: true\n`);
  for (let count = 1; count < 50; count++) await edit(count);
  await expect(edit(50)).rejects.toThrow('Finish or abort it first');
  await server.as(olga).rollouts.abort({ scope, reason: 'Enough' });
  expect(await rolledBackBefore(server.database, scope, await newest())).toContain(first);
}, 120_000);

test('an unrelated edit is deployed during a rollout and survives its rollback, which alerts', async () => {
  const [risky, check] = ['linux/detectors/risky.yaml', 'linux/checks/unrelated.yaml'];
  const first = await pushFile(risky, detector('Risky'), PLAN);
  await pass(2 * LOOK);
  const canary = (await last())?.nodes[0]?.nodeId ?? '';
  const other = canary === 'n1' ? 'n2' : 'n1';
  await expect(pushFile('linux/detectors/b.yaml', detector('B'))).rejects.toThrow(
    /being rolled out/,
  );

  const revision = await pushFile(check, 'summary: Unrelated\npassive: true\n');
  const history = await listRevisions(server.database, { scope, before: null, limit: 2 });
  expect(history.map(({ reason }) => reason)).toEqual([check, risky]);
  const entries = await server.as(viewer).timeline.list({ limit: 20 });
  expect(entries.map(({ text }) => text)).toContain(`${check} (revision ${revision})`);
  await pass(LOOK);
  expect(await last()).toMatchObject({ state: 'running', revision, wave: 1, why: risky });
  expect(await pathsFor(other)).toContain(check);
  expect(await pathsFor(other)).not.toContain(risky);
  // Its agent is too old to undo a rollout that has had several numbers.
  expect(await revisionFor(server.database, scope, canary)).toMatchObject({ revision: first });
  const nodes = await server.as(viewer).packs.nodes({ scope });
  expect(nodes.find(({ nodeId }) => nodeId === canary)?.convergence.reason).toMatch(/older agent/);

  await turnRed(canary);
  await pass(LOOK);
  expect(await pathsFor(canary)).toContain(check);
  expect(await pathsFor(canary)).not.toContain(risky);
  expect(await rolledBackBefore(server.database, scope, await newest())).toEqual([revision, first]);
  expect(await findProblems(server.database, clock.wallMs())).toMatchObject([
    {
      check: 'packs.rollback',
      text: expect.stringMatching(/is being rolled back.*memory is crit/),
    },
  ]);
  await reportPacks(canary, { revision: await newest() });
  expect(await findProblems(server.database, clock.wallMs())).toMatchObject([
    { text: expect.stringContaining('was rolled back') },
  ]);
  expect(await findProblems(server.database, clock.wallMs() + 61 * MINUTE)).toEqual([]);
});

test('an abort restores the earlier files, and a rollback to its revision undoes it', async () => {
  const { packs, rollouts } = server.as(admin);
  const files = async () => (await packs.files({ scope })).files;
  const before = await files();
  const revision = await push();
  const pushed = await files();
  expect(pushed).not.toEqual(before);
  await pass(LOOK);
  await rollouts.abort({ scope, reason: 'Wrong' });
  expect(await files()).toEqual(before);
  await packs.restore({ scope, base: await newest(), revision, reason: 'Undo' });
  expect(await files()).toEqual(pushed);
});

test('a change that an abort could not revert raises an alert with a link', async () => {
  await server.database.query('DELETE FROM "RuleEvent"');
  const revision = await push();
  await pass(LOOK);
  await server.as(admin).rollouts.abort({ scope, reason: 'Wrong' });
  const alerts = () => findProblems(server.database, clock.wallMs(), 'https://ops');
  const report = (to: 'error' | 'not-eligible', what: string) => {
    const text = rolledBackText(scope, revision) + what;
    const event = { rules: 'shop.web', rule: 'a', atMs: clock.wallMs(), changes: [], text };
    return addRuleEvents(server.database, {
      nodeId: 'n1',
      events: [{ ...event, from: 'fixed', to }],
    });
  };
  await report('not-eligible', 'restore /etc/motd');
  expect(await alerts()).toEqual([]);
  await report('error', 'nginx was removed');
  expect(await alerts()).toMatchObject([
    {
      check: 'packs.rollback',
      link: 'https://ops/deployments?scope=global',
      text: expect.stringMatching(/some changes remain.*\nweb-1: shop.web: a: nginx was removed$/s),
    },
  ]);
});

test('the alert of a rollback names the remaining changes of each host', async () => {
  await server.database.query('DELETE FROM "RuleEvent"');
  const revision = await push();
  await pass(LOOK);
  await server.as(admin).rollouts.abort({ scope, reason: 'Wrong' });
  const report = (nodeId: string, rule: string, to: 'error' | 'not-eligible' = 'error') => {
    const text = `${rolledBackText(scope, revision)}${rule} remains`;
    const event = { rules: 'shop.web', rule, atMs: clock.wallMs(), changes: [], text };
    return addRuleEvents(server.database, { nodeId, events: [{ ...event, from: 'fixed', to }] });
  };
  const alert = async () => (await findProblems(server.database, clock.wallMs()))[0];
  await report('n1', 'a');
  const first = await alert();
  await report('n2', 'a', 'not-eligible');
  expect(await alert()).toEqual(first);
  await report('n3', 'b');
  const second = await alert();
  expect(second.text.split('\n').slice(1)).toEqual([
    'Deployed by Olga: Ours',
    'web-1: shop.web: a: a remains',
    'web-3: shop.web: b: b remains',
  ]);
  // Hosts report one after another, and the first notification may already be sent.
  expect(second.variant).not.toBe(first.variant);

  for (const rule of ['c', 'd', 'e', 'f']) await report('n1', rule);
  for (const nodeId of ['n4', 'n5', 'n6', 'n7']) await report(nodeId, 'g');
  const { text } = await alert();
  for (const host of [1, 3, 4, 5, 6, 7]) expect(text).toContain(`web-${host}`);
  expect(text).not.toContain('web-2');
  expect((await last()).undoings.filter(({ isLeft }) => isLeft)).toHaveLength(10);
});

test('a rollout that outlives an unrelated edit ends with both changes on every node', async () => {
  const paths = ['linux/detectors/safe.yaml', 'linux/checks/later.yaml'] as const;
  await pushFile(paths[0], detector('Safe'), PLAN);
  await pass(LOOK);
  await pushFile(paths[1], 'summary: Later\npassive: true\n');
  const canary = (await last())?.nodes[0]?.nodeId ?? '';
  await pass(3 * HOLD + 10 * LOOK);
  expect(await last()).toMatchObject({ state: 'done' });
  expect(await pathsFor(canary)).toEqual(expect.arrayContaining([...paths]));
});

async function setOutstanding(pack: string, ...codes: string[]): Promise<void> {
  const steps = codes.map((code) => ({ pack, rules: `${pack}.a`, rule: 'b', code, reason: '' }));
  await server.database.query(
    `INSERT INTO "NodePacks" ("nodeId", scope, revision, refused, reason, at, outstanding)
     SELECT id, $1, 0, 0, '', now(), $2::text::jsonb FROM "Node"
     ON CONFLICT ("nodeId", scope) DO UPDATE SET outstanding = excluded.outstanding`,
    [scope, JSON.stringify({ total: steps.length, steps })],
  );
}

test.each([
  ['linux', 'allowlist', '2', { state: 'running', wave: 1, heldMs: 0 }],
  ['linux', 'unknown', '2', { state: 'running', wave: 1, heldMs: 0 }],
  ['other', 'allowlist', '2', { state: 'running', wave: 2 }],
  ['linux', 'budget', 'all', { state: 'running', heldMs: 0 }],
  ['linux', 'allowlist', 'all', { state: 'done' }],
])('a rule of %s held by %s in the wave %s gives %j', async (pack, code, wave, expected) => {
  await setOutstanding(pack, code);
  const text = `summary: Rule ${++texts}\nrule: { motd: { text: a } }\n`;
  await server.as({ ...olga, grants: ['enforce'] }).packs.push({
    scope,
    base: await newest(),
    reason: 'Rule',
    changes: [{ path: 'linux/compliance/a.yaml', text }],
    rollout: { ...PLAN, waves: [wave] },
    skipValidation: true,
  });
  await pass(HOLD + 3 * LOOK);
  expect(await last()).toMatchObject(expected);
  await setOutstanding(pack);
  await pass(2 * HOLD + 3 * LOOK);
  expect(await last()).toMatchObject({ state: 'done' });
});
