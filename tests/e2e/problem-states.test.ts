// Covers: common/base/health.ts, common/fleet/node-health.ts, server/api/summary
// Covers: server/fleet/nodes, app/(dashboard)/_components, app/_components/counter.ts
import { execFile } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import type { Browser, Locator, Page } from 'playwright-core';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { type SourceName, sourceOf } from '@/common/alerting/problem-sources';
import { AlertReceiver } from '../server/alerting/alert-receiver';
import { openBrowser } from './support/browser';
import { consoleApi } from './support/console-api';
import { createAdmin } from './support/first-admin';
import { type Launched, launch } from './support/launched';
import { personApi } from './support/person-api';
import { seedProblems } from './support/seeded-problems';
import { goTo, until } from './support/visitor';

/** A server outage is missing, because it ends as soon as a server runs. */
const SOURCES: readonly SourceName[] = [
  'alertmanager',
  'backup',
  'channel',
  'check',
  'deployment',
  'device',
  'metric-rule',
  'monitor',
  'node',
  'patch-run',
  'patch-schedule',
  'rollback',
  'sample-store',
];
const WORDS = {
  acknowledged: 'Acknowledged',
  silenced: 'Silenced',
  maintenance: 'In maintenance',
  unreachable: 'Unreachable',
};
type Handling = keyof typeof WORDS | null;

/** The nodes, the check, the monitor and the rule, with the word for each while it is unhandled. */
const UNHANDLED = {
  web: 'Critical',
  db: 'Down',
  switch: 'Down',
  gateway: 'Down',
  'own.queue': 'Critical',
  shop: 'Down',
  lag: 'Warning',
};
type Name = keyof typeof UNHANDLED;
const NODES: readonly Name[] = ['web', 'db', 'switch', 'gateway'];
const CHILDREN: readonly Name[] = ['db', 'switch', 'shop'];
/** The problems that only an alert shows. */
const OTHERS = 8;

const data = mkdtempSync(join(tmpdir(), 'opsbro-e2e-'));
const api = consoleApi({ data });
let receiver: AlertReceiver;
let launched: Launched;
let browser: Browser;
let session: string;
let token: string;

const alerts = async () => (await api.alerts.list.query({})).rows;

async function openSources(): Promise<string[]> {
  const details = await Promise.all((await alerts()).map(({ id }) => api.alerts.one.query({ id })));
  const members = details.flatMap((one) => one.members).filter(({ severity }) => severity !== 'ok');
  return members.map((one) => (one.nodeId === 'switch' ? 'device' : sourceOf(one))).sort();
}

beforeAll(async () => {
  receiver = await AlertReceiver.start();
  receiver.status = 500;
  await seedProblems(data, receiver.url);
  [launched, browser] = await Promise.all([launch({ data }), openBrowser()]);
  ({ session } = await createAdmin(launched));
  const scopes = { name: 'cli', scopes: ['alerts:read'], expiresInDays: 1 };
  ({ token } = await personApi(launched.url, session)<{ token: string }>('tokens.create', scopes));
  await api.monitors.save.mutate({
    name: 'shop',
    definition: { type: 'heartbeat', period: '1s', grace: '0s' },
  });
  const rule = { name: 'lag', summary: 'Replica lag', query: 'vector(5)', warning: 1 };
  await api.packs.createCheck.mutate({ kind: 'query', direction: 'above', ...rule });
  // The checks of this host could fail at any time.
  const nodeId = await until(async () => {
    const { rows } = await api.nodes.list.query({});
    return rows.find(({ id, checks }) => !(id in UNHANDLED) && checks.ok > 0)?.id ?? '';
  }, Boolean);
  await api.enrolment.revokeNode.mutate({ nodeId });
  const expected = [...SOURCES, 'node'].sort().join();
  await until(openSources, (found) => found.join() === expected, 2_000);
});

afterAll(async () => {
  await browser?.close();
  await launched?.[Symbol.asyncDispose]();
  await receiver?.[Symbol.asyncDispose]();
  rmSync(data, { recursive: true, force: true });
});

/** Moves the same problems to another state. */
async function handle(handling: Handling): Promise<void> {
  for (const { id } of await api.silences.list.query()) await api.silences.end.mutate({ id });
  for (const { id, ack } of await alerts()) {
    if (handling === 'acknowledged') await api.alerts.acknowledge.mutate({ id });
    else if (ack !== null) await api.alerts.unacknowledge.mutate({ id });
  }
  if (handling === 'silenced' || handling === 'maintenance') {
    const kind = handling === 'silenced' ? 'silence' : handling;
    await api.silences.create.mutate({ kind, matcher: {}, reason: 'work', durationMs: 3_600_000 });
  }
  const children = ['node:db', 'node:switch', 'monitor:shop'];
  if (handling === 'unreachable')
    await api.parents.set.mutate({ children, parents: ['node:gateway'] });
}

/** @returns its output; `alerts list` exits with 2 */
async function cli(...words: string[]): Promise<string> {
  const env = words[0] === 'alerts' ? { OPSBRO_URL: launched.url, OPSBRO_TOKEN: token } : {};
  const options = { env: { ...process.env, ...env, COLUMNS: '300' } };
  const run = promisify(execFile)(process.execPath, ['dist/agent/opsbro.mjs', ...words], options);
  return (await run.catch((error) => (error.code === 2 ? error : Promise.reject(error)))).stdout;
}

async function open(path: string): Promise<Page> {
  const { page, faults } = await goTo({ browser, launched, session }, path);
  expect(faults).toEqual([]);
  return page;
}

/** Waits for the text, with white space collapsed. */
function reads(part: Locator, wanted: string | RegExp): Promise<string> {
  const read = async () => (await part.allInnerTexts()).join(' ').replace(/\s+/g, ' ').trim();
  const isRight = (text: string) =>
    typeof wanted === 'string' ? text === wanted : wanted.test(text);
  return until(read, isRight).catch((error) => {
    throw new Error(`${part} should read ${wanted}, but is ${error.message}`);
  });
}

/** A handled problem is grey, and any other has the colour of its state. */
async function shows(within: Locator, word: string): Promise<void> {
  const label = within.getByText(word, { exact: true }).first();
  const isHandled = Object.values(WORDS).includes(word);
  expect(await label.getAttribute('class'), word).toMatch(
    isHandled ? 'text-ink-3' : /text-(critical|warning)/,
  );
}

const rowOf = (page: Page, name: string) =>
  page.getByRole('row').filter({ has: page.getByText(name, { exact: true }) });

function expectedWith(handling: Handling) {
  const isAll = handling !== null && handling !== 'unreachable';
  const handlingOf = (name: Name) => (isAll || CHILDREN.includes(name) ? handling : null);
  const wordOf = (name: Name) => WORDS[handlingOf(name)] ?? UNHANDLED[name];
  const unhandled = (...names: Name[]) => names.filter((one) => !handlingOf(one)).length;
  const counts = {
    Nodes: unhandled(...NODES),
    Checks: unhandled('own.queue'),
    Monitors: unhandled('shop'),
    'Metric rules': unhandled('lag'),
  };
  const problems = Object.keys(UNHANDLED).length - 1 + OTHERS;
  const handled = isAll ? problems : handling === null ? 0 : CHILDREN.length;

  return { handling, isAll, handlingOf, wordOf, counts, problems, handled };
}
type Expected = ReturnType<typeof expectedWith>;
type OpenAlerts = Awaited<ReturnType<typeof expectApi>>;

async function expectApi({ handling, isAll, handlingOf, problems, handled }: Expected) {
  const overview = await until(
    () => api.nodes.overview.query(),
    (now) =>
      now.handled.length === handled && now.handled.every((one) => one.handling === handling),
  );
  // A busy machine makes the server report that it is slow.
  const listed = overview.attention.filter(({ text }) => !text.startsWith('The server is slow'));
  expect(listed).toHaveLength(problems - handled);
  const rows = await alerts();
  const needing = rows.filter((row) => row.handling === null).length;
  expect(rows.every((row) => row.handling === handling || (!isAll && !row.handling))).toBe(true);
  expect(rows.filter(({ standing }) => standing === 'needs-you')).toHaveLength(needing);
  for (const name of NODES) {
    expect(overview.nodes.find(({ id }) => id === name)?.health).toEqual({
      state: UNHANDLED[name].toLowerCase(),
      handling: handlingOf(name),
    });
  }
  const [check] = await api.checks.onNode.query({ nodeId: 'web' });
  expect(check.handling).toBe(handlingOf('own.queue'));
  expect((await api.monitors.get.query({ name: 'shop' })).handling).toBe(handlingOf('shop'));

  return { rows, needing };
}

async function expectCli({ wordOf }: Expected, { rows }: OpenAlerts): Promise<void> {
  const [nodeLines, alertLines] = await Promise.all([
    cli('server', 'nodes', '--data', data),
    cli('alerts', 'list'),
  ]);
  for (const name of NODES)
    expect(nodeLines).toMatch(new RegExp(`^${name} .*${wordOf(name).toLowerCase()}`, 'm'));
  for (const row of rows) {
    const word = WORDS[row.handling]?.toLowerCase() ?? `${row.severity}  `;
    expect(alertLines).toMatch(new RegExp(`^ *${row.id} +(\\w+ \\()?${word}`, 'm'));
  }
}

/** Monitors is a tab of Checks, whose badge counts both. */
async function expectBadges(page: Page, counts: Record<string, number>): Promise<void> {
  const menu = page.getByRole('navigation', { name: 'Main' }).first();
  for (const [label, count] of Object.entries(counts)) {
    const badge = new RegExp(count === 0 ? `^${label}$` : `^${label} ${count} needs? attention$`);
    await reads(menu.getByRole('link', { name: label }), badge);
  }
}

async function expectOverview(expected: Expected, { needing }: OpenAlerts): Promise<void> {
  const { handling, isAll, wordOf, counts, handled } = expected;
  const page = await open('/');
  for (const [label, count] of Object.entries({ Alerts: needing, ...counts })) {
    const counter = page.locator('dl > div').filter({ hasText: new RegExp(`^${label}`) });
    await reads(counter, new RegExp(`^${label} ${count} / \\d+ needs? attention`));
    if (isAll) await reads(counter, new RegExp(`attention \\d+ ${WORDS[handling]}$`, 'i'));
  }
  await expectBadges(page, {
    Alerts: needing,
    Nodes: counts.Nodes,
    Checks: counts.Checks + counts.Monitors,
  });
  const attention = page.getByRole('region', { name: 'Needs attention' });
  const folded = attention.locator('summary');
  await reads(folded, handling === null ? '' : `${handled} acknowledged or suppressed`);
  const listed = attention.getByRole('list', { name: 'Problems' });
  if (handling === null) await attention.getByRole('button', { name: /^Show \d+ more/ }).click();
  await reads(listed.getByRole('link', { name: /^db / }), handling === null ? /^db is / : '');
  if (handling !== null) {
    await folded.click();
    await shows(
      attention.getByRole('list', { name: 'Acknowledged or suppressed' }),
      WORDS[handling],
    );
  }
  for (const name of NODES) await shows(rowOf(page, name), wordOf(name));
}

async function expectWall({ isAll, wordOf }: Expected): Promise<void> {
  const page = await open('/?display=bro');
  const wall = page.getByRole('region', { name: 'Bro display' });
  await reads(wall.locator('h2').first(), isAll ? /Nothing new|Heads up/ : /we need you/);
  for (const name of NODES)
    await shows(wall.locator(`a[href="/nodes/${name}"]`).last(), wordOf(name));
}

async function expectLists(
  { wordOf, counts }: Expected,
  { rows, needing }: OpenAlerts,
): Promise<void> {
  const page = await open('/alerts');
  await page.getByText(new RegExp(`^${rows.length} open, ${needing} needs? attention`)).waitFor();
  for (const { id, handling, severity } of rows) {
    const row = page.getByRole('row').filter({ has: page.locator(`[data-alert="${id}"]`) });
    await shows(row, WORDS[handling] ?? (severity === 'critical' ? 'Critical' : 'Warning'));
  }

  await open('/nodes');
  await page.getByText(new RegExp(`^5 nodes: ${counts.Nodes} needs? attention`)).waitFor();
  for (const name of NODES) await shows(rowOf(page, name), wordOf(name));
  const alike = NODES.filter((name) => wordOf(name) === wordOf('db')).length;
  await page.getByRole('button', { name: `${wordOf('db')} ${alike}` }).waitFor();
  await reads(page.getByRole('row').last(), /Revoked/);
  const clippedPx = await page
    .getByRole('table')
    .evaluate((table) => table.scrollWidth - (table.parentElement?.clientWidth ?? 0));
  expect(clippedPx).toBeLessThanOrEqual(0);
  expect(await page.getByRole('table').innerText()).not.toMatch(/\d OK/);

  await open('/cluster?part=topology&view=table');
  for (const name of ['web', 'db'] as const) await shows(rowOf(page, name), wordOf(name));
}

async function expectSubjects({ handling, wordOf, counts }: Expected): Promise<void> {
  const page = await open('/nodes/db/history');
  const main = page.locator('main');
  await shows(main, wordOf('db'));
  await open('/monitors');
  await shows(rowOf(page, 'shop'), wordOf('shop'));
  await reads(main.locator('button[aria-pressed]'), `${wordOf('shop')} 1`);
  await open('/monitors/shop');
  await shows(page.getByRole('region', { name: 'Status' }), wordOf('shop'));
  if (handling === 'unreachable') return;

  await open('/nodes/web');
  const problems = page.getByRole('region', { name: 'Problems' }).getByRole('listitem');
  await shows(problems.filter({ hasText: 'own.queue' }), wordOf('own.queue'));
  await open('/nodes/web/checks');
  await shows(rowOf(page, 'own.queue'), wordOf('own.queue'));
  await open('/checks');
  await page.getByText(new RegExp(`fleet: ${counts.Checks} needs? attention`)).waitFor();
  await shows(rowOf(page, 'own.queue'), wordOf('own.queue'));
  await open('/checks/rules');
  await shows(rowOf(page, 'lag'), wordOf('lag'));
}

// Unreachable comes last, because a parent can take over its children's alerts.
test.each([null, 'acknowledged', 'silenced', 'maintenance', 'unreachable'] as const)(
  'the API, the CLI and every page agree on problems whose handling is %s',
  async (handling) => {
    const expected = expectedWith(handling);
    await handle(handling);
    const openAlerts = await expectApi(expected);
    await expectCli(expected, openAlerts);
    await expectOverview(expected, openAlerts);
    await expectLists(expected, openAlerts);
    await expectWall(expected);
    await expectSubjects(expected);
  },
);
