import { afterAll, beforeAll, expect, test, vi } from 'vitest';
import type { User } from '@/common/admin/user';
import type { ComplianceState } from '@/common/compliance/compliance';
import type { ReportedRuleEvent, RulesDescriptor } from '@/common/compliance/reported-rules';
import { createComplianceStore } from '@/server/compliance/compliance-store';
import { expireRuleEvents } from '@/server/compliance/rule-event-store';
import { withTitles } from '@/server/compliance/rule-title-queries';
import { recordScores } from '@/server/compliance/score-store';
import { addWaiver } from '@/server/compliance/waiver-store';
import { createDocumentStore } from '@/server/fleet/nodes/document-store';
import { createMonitoringWriter } from '@/server/ingest/monitoring-writer';
import { monitoringEntries } from '@/server/monitoring/monitoring-entries';
import { ACCEPT_TIMEOUT_MS } from '@/server/platform/requests/request-relay';
import { createTimelineStore } from '@/server/platform/timeline/timeline-store';
import { EMPTY_REPORT } from '../../support/empty-report';
import { FakeClock } from '../../support/fake-clock';
import { QuietLog } from '../../support/quiet-log';
import { startTestServer, type TestServer, viewer } from '../../support/test-server';
import { addNodes } from '../fleet/nodes/fleet';

const DAY_MS = 86_400_000;
const MINUTE_MS = 60_000;
const clock = new FakeClock(Date.now());
const operator: User = { ...viewer, role: 'operator' };
const AT = clock.wallMs();
let server: TestServer;
let sequence = 0;

function card(states: Readonly<Record<string, ComplianceState>>): RulesDescriptor {
  return {
    ...{
      id: 'site.files',
      pack: 'site',
      level: 'local',
      path: '/packs/site/compliance/files.yaml',
    },
    ...{ summary: 'Files are as they shall be.', mode: 'audit', intervalMs: 60_000 },
    rules: Object.entries(states).map(([name, state]) => ({
      ...{ name, type: 'file-rights', why: 'It matters.', state, sinceMs: AT, reason: '' },
      version: '0123456789ab',
      differences: state === 'drifted' ? [{ what: 'mode', expected: '644', found: '666' }] : [],
    })),
  };
}

/** Ingests a node report. */
async function tells(nodeId: string, told: RulesDescriptor, ruleEvents: ReportedRuleEvent[] = []) {
  sequence += 1;
  const documents = createDocumentStore(server.database);
  const write = createMonitoringWriter({ documents, log: new QuietLog() });
  const origin = { nodeId, atMs: AT, epoch: 'run', currentEpoch: 'run', sequence };
  const document = { kind: 'rules', key: told.id, json: JSON.stringify(told) } as const;
  const report = { ...EMPTY_REPORT, documents: [document], ruleEvents };
  await server.database.transaction((sql) => write(sql, [{ origin, report }]));
}

const drift = { rules: 'site.files', rule: 'passwd', from: 'compliant', to: 'drifted' } as const;

beforeAll(async () => {
  server = await startTestServer({ clock });
  await addNodes(
    server,
    [
      { id: 'a', ageMs: 1_000, groups: ['web'] },
      { id: 'b', ageMs: 5 * 60_000, groups: ['web', 'db'] },
      { id: 'silent', ageMs: DAY_MS },
      { id: 'gone', ageMs: 1_000, admission: 'revoked' },
    ],
    AT,
  );
  await tells('a', card({ passwd: 'drifted', shadow: 'compliant', other: 'not-eligible' }), [
    { ...drift, atMs: AT - 100 * DAY_MS, text: 'long ago', changes: [] },
    { ...drift, atMs: AT, text: 'mode: expected 644, found 666', changes: [] },
  ]);
  await tells('b', card({ passwd: 'compliant', shadow: 'compliant' }));
  await tells('silent', card({ passwd: 'compliant', shadow: 'compliant' }));
  await tells('gone', card({ passwd: 'error' }));
});
afterAll(() => server[Symbol.asyncDispose]());

test('results outlast a short outage but not a long one, and blocked nodes are not counted', async () => {
  const { counts, rows, files } = await server.as(viewer).compliance.overview();
  expect(counts).toMatchObject({ drifted: 1, compliant: 3, 'no-report': 2, error: 0 });
  expect(rows.map(({ rule }) => rule)).toEqual(['passwd', 'shadow', 'other']);
  expect(files).toMatchObject([{ id: 'site.files', mode: 'audit', isBaseline: false }]);
});

test('the score is stored daily, overall and per pack, group and zone', async () => {
  await recordScores(server.database, AT);
  await recordScores(server.database, AT);
  const api = server.as(viewer);
  const { days } = await api.compliance.overview();
  expect(days).toEqual([{ day: Math.floor(AT / DAY_MS), compliant: 3, kept: 3, counted: 6 }]);
  const groups = await api.compliance.groups({ by: 'group' });
  expect(groups.map(({ key, days }) => [key, days[0]?.kept, days[0]?.counted])).toEqual([
    ['web', 3, 4],
    ['db', 2, 2],
  ]);
  expect((await api.compliance.groups({ by: 'zone' }))[0]?.key).toBe('default');
  expect((await api.compliance.groups({ by: 'pack' }))[0]?.key).toBe('site');
});

test('the matrix has a letter per node, ordered by most failures', async () => {
  const { nodes, rows, total } = await server.as(viewer).compliance.matrix();
  expect([nodes.map(({ id }) => id), total]).toEqual([['a', 'b', 'silent'], 3]);
  expect(rows.map(({ rule, cells }) => [rule, cells])).toEqual([
    ['other', '8--'],
    ['passwd', '173'],
    ['shadow', '773'],
  ]);
});

test('a rule shows actual and expected values and its history', async () => {
  const asked = { rules: 'site.files', rule: 'passwd' };
  const page = await server.as(viewer).compliance.rule(asked);
  expect(page).toMatchObject({ why: 'It matters.', type: 'file-rights' });
  expect(page.members.map(({ nodeId, standing }) => [nodeId, standing])).toEqual([
    ['a', 'drifted'],
    ['silent', 'no-report'],
    ['b', 'compliant'],
  ]);
  expect(page.members[0]?.differences).toEqual([{ what: 'mode', expected: '644', found: '666' }]);
  expect(page.members[0]?.version).toBe('0123456789ab');
  await expire();
  const [event, ...older] = await server.as(viewer).compliance.history(asked);
  expect([event?.nodeName, event?.to, older]).toEqual(['a', 'drifted', []]);
  await expect(server.as(viewer).compliance.rule({ ...asked, rule: 'none' })).rejects.toMatchObject(
    { code: 'NOT_FOUND' },
  );
});

test('pushes, runs and writes just before a drift are listed as causes', async () => {
  const kinds = ['execution', 'generator-wrote', 'configuration-pushed', 'check-state'] as const;
  const entries = kinds.map((kind, at) => {
    return { kind, text: kind, nodeId: 'a', actor: 'Ada', atMs: AT - (at + 1) * MINUTE_MS };
  });
  await server.database.transaction((sql) =>
    createTimelineStore(server.database).add(sql, entries),
  );
  using after = vi.spyOn(clock, 'after');
  const response = server.as(viewer).compliance.causes({ nodeId: 'a', ...RULE });
  // With a shared database, the agent counts as offline only after no other server has accepted.
  if (server.database.channel.isShared) {
    await expect.poll(() => after).toHaveBeenCalledWith(ACCEPT_TIMEOUT_MS, expect.anything());
    await clock.advance(ACCEPT_TIMEOUT_MS);
  }
  const { causes, note } = await response;
  expect(note).toContain('a is not connected');
  expect(causes.filter(({ actor }) => actor === 'Ada').map(({ text }) => text)).toEqual([
    'Execution on a.',
    'Generator-wrote on a.',
    'Configuration-pushed on a.',
  ]);
});

const expire = () => expireRuleEvents(server.database, AT - 90 * DAY_MS);

test('a group waiver applies to the group members', async () => {
  const api = server.as(operator).compliance;
  const why = { reason: 'An old program.', owner: 'ops', expiresMs: AT + DAY_MS };
  const standings: (string | undefined)[] = [];
  for (const group of ['db', 'web']) {
    const { id } = await api.waive({ ...RULE, ...why, group });
    const { members, waivers } = await api.rule(RULE);
    expect(waivers).toMatchObject([{ group, nodeId: '' }]);
    standings.push(members.find(({ nodeId }) => nodeId === 'a')?.standing);
    await api.endWaiver({ id });
  }
  expect(standings).toEqual(['drifted', 'waived']);
});

test('a waiver has a reason, owner and expiry, and is audited', async () => {
  const edit = { rules: 'site.files', rule: 'passwd', nodeId: 'a', reason: 'An old program.' };
  const api = server.as(operator).compliance;
  const waive = (expiresMs: number) => api.waive({ ...edit, owner: 'ops', expiresMs });
  await expect(waive(AT - 1)).rejects.toThrow('in the future and within a year');
  await expect(waive(AT + 400 * DAY_MS)).rejects.toThrow('in the future and within a year');
  await waive(AT + MINUTE_MS);
  const standing = async () => (await api.rule(RULE)).members.map((one) => one.standing);
  expect(await standing()).toEqual(['no-report', 'waived', 'compliant']);
  await clock.advance(MINUTE_MS + 1);
  expect(await api.waivers()).toEqual([]);
  const { id } = await waive(clock.wallMs() + DAY_MS);
  await api.endWaiver({ id });
  await expect(api.endWaiver({ id })).rejects.toMatchObject({ code: 'NOT_FOUND' });
  const { rows } = await server.database.query<{ action: string }>(
    `SELECT action FROM "AuditEntry" WHERE target = 'rule:site.files/passwd' ORDER BY seq`,
  );
  const actions = rows.map(({ action }) => action).slice(-3);
  expect(actions).toEqual(['rule.waive', 'rule.waive', 'rule.unwaive']);
});

const RULE = { rules: 'site.files', rule: 'passwd' };

test('a rule removed from its file disappears', async () => {
  await tells('b', card({ shadow: 'compliant' }));
  const { rows } = await server.as(viewer).compliance.matrix();
  expect(rows.find(({ rule }) => rule === 'passwd')?.cells.replaceAll('-', '')).toHaveLength(2);
});

test('shows a title as soon as one node reports it', async () => {
  const plain = { ...card({ passwd: 'drifted' }), id: 'site.titled' };
  const title = 'Permissions on /etc/passwd';
  await tells('a', plain);
  await tells('b', { ...plain, rules: plain.rules.map((rule) => ({ ...rule, title })) });
  const { compliance } = server.services;
  const label = expect.objectContaining({ rules: plain.id, rule: 'passwd', title });
  expect((await compliance.overview()).rows).toContainEqual(label);
  expect((await compliance.matrix()).rows).toContainEqual(label);
  expect(await compliance.rule(plain.id, 'passwd')).toEqual(label);
  const event = { ...drift, rules: plain.id, atMs: AT, text: '', changes: [] };
  const ruleEvents = await withTitles(server.database, [event], 'b');
  expect(monitoringEntries({ ...EMPTY_REPORT, ruleEvents })[0]?.text).toContain(title);
});

test('the kept rule counts follow every report, waiver, group, admission and silent node', async () => {
  const kept = createComplianceStore(server.database);
  const nowMs = clock.wallMs();
  await addNodes(server, [{ id: 'new', ageMs: 0 }], nowMs);
  await tells('new', card({ own: 'compliant' }));
  const statusAt = async (atMs: number) => {
    const counts = (await kept.rules(atMs)).find(({ rule }) => rule === 'own')?.counts ?? {};
    return Object.keys(counts).filter((status) => counts[status] > 0);
  };
  const setNode = (columns: string) =>
    server.database.query(`UPDATE "Node" SET ${columns} WHERE id = 'new'`);
  expect(await statusAt(nowMs)).toEqual(['compliant']);
  expect(await kept.rules(nowMs + 1)).toBe(await kept.rules(nowMs));
  await tells('new', card({ own: 'drifted' }));
  expect(await statusAt(nowMs)).toEqual(['drifted']);
  const waiver = { id: 'w', rules: 'site.files', rule: 'own', nodeId: '', group: 'lab' };
  const terms = { reason: 'test', owner: 'Ada', createdBy: 'Ada', createdMs: nowMs };
  await addWaiver(server.database, { ...waiver, ...terms, expiresMs: nowMs + MINUTE_MS });
  expect(await statusAt(nowMs)).toEqual(['drifted']);
  await setNode(`"memberOf" = '{lab}'`);
  expect(await statusAt(nowMs)).toEqual(['waived']);
  expect(await statusAt(nowMs + MINUTE_MS)).toEqual(['drifted']);
  expect(await statusAt(nowMs + 16 * MINUTE_MS)).toEqual(['no-report']);
  await setNode(`admission = 'revoked'`);
  expect(await statusAt(nowMs + 16 * MINUTE_MS)).toEqual([]);
});

test.each([
  ['core', 'audit', true],
  ['core', 'enforce', false],
  ['local', 'audit', false],
] as const)('a %s file in %s mode is baseline: %s', async (level, mode, isBaseline) => {
  await tells('a', { ...card({ umask: 'drifted' }), id: 'linux.login', level, mode });
  const { files } = await server.as(viewer).compliance.overview();
  expect(files.find(({ id }) => id === 'linux.login')).toMatchObject({ isBaseline });
});
