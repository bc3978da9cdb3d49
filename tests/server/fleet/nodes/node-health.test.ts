import { afterAll, beforeAll, expect, test } from 'vitest';
import { rankOf } from '@/common/base/check-counts';
import type { Overview } from '@/common/fleet/node';
import { findFleetHealth } from '@/server/fleet/nodes/fleet-queries';
import { refreshCheckCounts } from '@/server/monitoring/checks/check-status-store';
import { FakeClock } from '../../../support/fake-clock';
import { admin, startTestServer, type TestServer } from '../../../support/test-server';
import { addNodes } from './fleet';

const clock = new FakeClock(Date.now());
const now = new Date(clock.wallMs());
let server: TestServer;
let overview: Overview | undefined;
const api = () => server.as(admin);

const silence = { by: 'silence', who: 'Ada', reason: 'work', untilMs: clock.wallMs() + 60_000 };
/** What the engine stores for an alert. */
const ALERTS = {
  open: {},
  gathering: { hold: { by: 'gathering', untilMs: 0 } },
  unrouted: { hold: { by: 'no-route' } },
  acknowledged: { ack: { by: 'Ada', atMs: 0, comment: '', untilMs: null, isSticky: false } },
  released: { hold: { by: 'acknowledgement', who: 'Ada', comment: '', untilMs: null } },
  silenced: { hold: { ...silence, kind: 'silence' } },
  maintenance: { hold: { ...silence, kind: 'maintenance' } },
  unreachable: { hold: { by: 'unreachable', parent: 'gw', untilMs: null } },
  inhibited: { hold: { by: 'dependency', role: 'db.main', cause: '', untilMs: null } },
};

const offline = { ageMs: 3_600_000 };
const dead = { ...offline, peerState: 'dead', peerConfirmedAt: now };
const planned = { groups: ['planned'] };

/**
 * The expected health, the node's columns, and its problems. A problem is its subject, its state,
 * and its alerts: one for each item, which may have another severity.
 */
const CASES: [health: string, node: object, ...problems: string[]][] = [
  ['quarantined', { admission: 'quarantined' }, 'check critical'],
  ['down', dead],
  ['down', offline, 'node critical open'],
  ['down', offline, 'node critical gathering', 'check warning acknowledged'],
  ['down', { deviceState: 'down' }, 'node critical unrouted', 'check ok'],
  ['critical', {}, 'check critical'],
  ['critical', {}, 'check critical gathering'],
  ['critical', {}, 'check critical unrouted'],
  ['critical', {}, 'check critical released'],
  ['critical', {}, 'check critical acknowledged:warning'],
  ['critical', {}, 'check critical silenced open'],
  ['critical', {}, 'check critical silenced none'],
  ['critical', {}, 'check critical acknowledged', 'check critical'],
  ['critical', {}, 'external critical open', 'check warning'],
  ['no-data', offline],
  ['no-data', { deviceState: 'stale' }, 'node unknown open'],
  ['unreporting', { ...offline, peerState: 'alive' }, 'node warning open'],
  ['warning', {}, 'check critical acknowledged', 'check warning open'],
  ['warning', { collectorsFailing: 1 }, 'external critical silenced', 'external warning open'],
  ['unknown', {}, 'check unknown', 'check stale'],
  ['stale', {}, 'check stale'],
  ['collector-failing', { collectorsFailing: 2 }, 'collector missing-configuration'],
  ['clock-skew', { clockSkewMs: -31_000 }, 'check critical silenced'],
  ['needs-setup', { collectorsFailing: 1 }, 'collector missing-configuration'],
  ['waiting', { admission: 'pending' }],
  ['down acknowledged', offline, 'node critical acknowledged'],
  ['down acknowledged', { ...dead, ...planned }, 'node critical acknowledged'],
  ['down silenced', dead, 'node critical silenced', 'check critical'],
  ['down maintenance', { ...dead, ...planned }],
  ['down unreachable', offline, 'node critical unreachable'],
  ['critical acknowledged', {}, 'check critical acknowledged', 'check critical silenced'],
  ['critical silenced', {}, 'check critical silenced silenced', 'check warning acknowledged'],
  ['critical maintenance', {}, 'external critical maintenance'],
  ['critical inhibited', {}, 'check critical inhibited'],
  ['stale acknowledged', {}, 'check stale acknowledged:unknown'],
  ['collector-failing maintenance', { collectorsFailing: 1, ...planned }],
  ['pending', { ageMs: undefined }],
  ['pending', {}, 'check pending'],
  ['healthy', planned, 'check pending', 'check ok'],
  ['healthy', {}, 'check ok acknowledged:critical'],
  ['healthy', {}, 'node critical open'],
  ['left', { ...dead, peerState: 'left', ...planned }],
  ['revoked', { admission: 'revoked' }, 'check ok'],
];

/** Names sort in the order of the cases. */
const idOf = (at: number) => `n${String(at).padStart(2, '0')}`;
const words = (health) => [health?.state, health?.handling].filter(Boolean).join(' ');
const isUnhandled = (health: string) => !/ |pending|healthy|left|revoked/.test(health);

let incidentId = 0;

async function addAlert({ nodeId, kind, check, severity }, stored) {
  incidentId += 1;
  const { hold, ack } = stored;
  const shared = { severity, worst: severity, rank: rankOf(severity), nodeId, check, hold };
  const times = { openedAt: now, joinedAt: now, isSettled: false };
  const counts = { open: 1, members: 1 };
  const standing = ack ? 'acknowledged' : hold?.untilMs || hold?.parent ? 'held' : 'needs-you';
  await server.database.prisma.alertIncident.create({
    data: {
      id: incidentId,
      cause: '',
      title: check,
      standing,
      ack,
      ...shared,
      ...times,
      ...counts,
    },
  });
  const key = kind === 'node' ? `node:${nodeId}` : `${kind}:${incidentId}`;
  const member = { incidentId, key, nodeName: nodeId, changedAt: now, isGone: false };
  await server.database.prisma.alertMember.create({
    data: { ...member, ...shared, condition: { kind, key, nodeId, check, severity, groups: [] } },
  });
}

async function addProblem(nodeId: string, name: string, problem: string): Promise<void> {
  const [kind, state, ...alerts] = problem.split(' ');
  if (kind === 'collector') {
    await server.database.query(
      `INSERT INTO "NodeCollector" ("nodeId", collector, state, status, "statusAt")
       VALUES ($1, $2, $3, '{}', now())`,
      [nodeId, name, state],
    );
  }
  if (kind === 'check') {
    const items = alerts.length > 1 ? alerts.map((item) => ({ name: item, state })) : undefined;
    const fixed = { pack: 'own', applies: true, reason: '', output: '', epoch: '', sequence: 1 };
    const status = { state, rank: rankOf(state), since: now, isFlapping: false, changePercent: 0 };
    await server.database.prisma.nodeCheck.create({
      data: { nodeId, check: name, items, ...fixed, ...status },
    });
  }
  for (const [alert, severity = state] of alerts.map((one) => one.split(':'))) {
    if (alert !== 'none') await addAlert({ nodeId, kind, check: name, severity }, ALERTS[alert]);
  }
}

beforeAll(async () => {
  server = await startTestServer({ clock });
  const nodes = CASES.map(([, node], at) => ({ id: idOf(at), ageMs: 0, ...node }));
  await addNodes(server, nodes, clock.wallMs());
  for (const [at, [, , ...problems]] of CASES.entries())
    for (const [index, problem] of problems.entries())
      await addProblem(idOf(at), `own.${idOf(at)}-${index}`, problem);
  await refreshCheckCounts(
    server.database,
    nodes.map(({ id }) => id),
  );
  const window = { kind: 'maintenance', reason: 'kernel', durationMs: 60_000 } as const;
  await api().silences.create({ ...window, matcher: { group: 'planned' } });
});
afterAll(() => server[Symbol.asyncDispose]());

test('the function and its SQL equivalent give every node the expected health', async () => {
  const expected = CASES.map(([health], at) => `${idOf(at)} ${health}`);
  const byFunction = (await api().nodes.list({})).rows;
  const bySql = (await api().membership.topology()).nodes;
  expect(byFunction.map(({ id, health }) => `${id} ${words(health)}`)).toEqual(expected);
  expect(bySql.map(({ id, health }) => `${id} ${words(health)}`)).toEqual(
    expected.filter((line) => bySql.some(({ id }) => line.startsWith(id))),
  );
});

test.each(['down', 'silenced', 'maintenance', 'no-data'])(
  'the list filters by %s',
  async (label) => {
    const { rows } = await api().nodes.list({ health: label });
    expect(rows.map(({ id }) => id)).toEqual(
      CASES.flatMap(([health], at) => (health.endsWith(label) ? idOf(at) : [])),
    );
  },
);

test('filtering by ok lists the healthy nodes', async () => {
  const { rows } = await api().nodes.list({ health: 'ok' });
  expect(rows).not.toEqual([]);
  expect(rows).toEqual((await api().nodes.list({ health: 'healthy' })).rows);
});

test('the list sorts by health', async () => {
  const { rows } = await api().nodes.list({ sort: 'health', descending: true });
  expect(rows.map(({ id }) => id)).toEqual(CASES.map((_, at) => idOf(at)));
});

test('a large overview selects its nodes in the same order', async () => {
  const maintenanceOf = ({ memberOf }) => (memberOf.includes('planned') ? silence : null);
  const moment = { nowMs: clock.wallMs(), maintenanceOf };
  const { shownIds } = await findFleetHealth(server.database, moment);
  expect(shownIds).toEqual(CASES.map((_, at) => idOf(at)));
});

test('the summary counts the nodes by their health', async () => {
  const { nodes } = (await api().alerts.summary()).sections;
  expect(nodes.flatMap((one) => Array(one.count).fill(words(one))).sort()).toEqual(
    CASES.map(([health]) => health).sort(),
  );
});

test.each(CASES.map(([health, , ...problems], at) => [idOf(at), health, problems.join(', ')]))(
  '%s (%s: %s) is listed as needing attention only if a problem is unhandled',
  async (id, health) => {
    overview ??= await api().nodes.overview();
    expect(overview.attention.some(({ nodeId }) => nodeId === id)).toBe(isUnhandled(health));
  },
);

test('a check is handled only if the alerts of all its failing items are', async () => {
  const { rows } = await api().checks.list({ states: ['critical'], silent: 'none' });
  const handlingOf = (at: number) => rows.find(({ check }) => check === `own.n${at}-0`)?.handling;
  expect([10, 11, 30, 31].map(handlingOf)).toEqual([null, null, 'acknowledged', 'silenced']);
});
