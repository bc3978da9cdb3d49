import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, describe, expect, test } from 'vitest';
import { titleOf } from '@/common/alerting/engine/title';
import { DAY_MS, HOUR_MS } from '@/common/base/duration';
import { isActive, outlookOf } from '@/common/patching/patch-halt';
import { hostNamesText, hostsText, pendingNote, pendingText } from '@/common/patching/patch-run';
import { saveSwitch } from '@/server/compliance/switch-store';
import type { Database } from '@/server/db/database';
import { findProblems } from '../../support/problems';
import { openTestDatabase } from '../../support/test-database';
import { openFleet } from './patch-fleet';

const WEB = { a: ['site.web'], b: ['site.web'], c: ['site.web'] };
const directory = mkdtempSync(join(tmpdir(), 'opsbro-patch-'));
let database: Database;
let fleet: Awaited<ReturnType<typeof openFleet>>;

const open = async (roles: Record<string, string[]> = WEB) => {
  fleet = await openFleet(database, roles, directory);
};
const inMaintenance = async () =>
  (await fleet.silences.list(false)).flatMap(({ matcher }) => matcher.nodeIds);
const alerts = () => findProblems(database, 0, 'https://ops.example.org');
const reasonOf = async (id: number, node: string) => (await fleet.service.host(id, node)).reason;
const setHealth = (health: string, ...names: string[]) =>
  database.query(
    `UPDATE "NodeDocument" SET json = json || jsonb_build_object('health', $1::text) WHERE "nodeId" = ANY($2::text[])`,
    [health, names],
  );
const pause = () => saveSwitch(database, 1, { by: 'Ada', reason: 'incident', atMs: 0 });
const NGINX = { name: 'nginx.service', isRestartable: true };
const HELD = { name: 'openssl', reason: 'held' };

beforeAll(async () => {
  database = await openTestDatabase();
});
afterEach(async () => {
  await fleet.stop();
  for (const table of ['PatchRun', 'Node', 'AlertSilence', 'FleetSwitch', 'Series'])
    await database.query(`DELETE FROM "${table}"`);
});
afterAll(async () => {
  await database.close();
  rmSync(directory, { recursive: true });
});

describe('a run', () => {
  test('takes one member of a role through its turn at a time, across server restarts', async () => {
    await open();
    fleet.nodes.b.needsReboot = true;
    fleet.nodes.c.hasUpdate = false;
    const id = await fleet.start({ parallel: 3 });
    for (let time = 0; time < 40; time++) {
      fleet.restart();
      await fleet.look();
    }
    expect(fleet.steps).toEqual([
      ...['a download', 'a begin', 'a install', 'a end'],
      ...['b download', 'b begin', 'b install', 'b reboot', 'b end'],
      ...['c download', 'c end'],
    ]);
    expect(await fleet.service.get(id)).toMatchObject({
      state: 'done',
      counts: { updated: 2, current: 1 },
    });
    expect(await reasonOf(id, 'b')).toBe('Updated 1 package and rebooted.');
    expect(await inMaintenance()).toEqual([]);
    expect(await alerts()).toEqual([]);
  });

  test('says that a host still needs the reboot that the policy forbids', async () => {
    await open({ a: [] });
    fleet.nodes.a.needsReboot = true;
    const id = await fleet.start({ reboot: 'never' });
    await fleet.until(id, 'done');
    expect(await reasonOf(id, 'a')).toBe('Updated 1 package. It still needs a reboot.');
  });

  test('installs nothing before the generated files have dropped the host', async () => {
    await open();
    await database.query(
      `INSERT INTO "NodeRule" VALUES ('c', 'site.generators.lb', 'lb', 'compliant', now())`,
    );
    fleet.balancer.waitsFor = 'generator site.lb is error';
    const id = await fleet.start({ drainMs: 60_000 });
    await fleet.look(20);
    expect(await reasonOf(id, 'a')).toBe(
      'Waiting for the generated files on c: generator site.lb is error',
    );
    expect(await inMaintenance()).toEqual(['a']);
    fleet.balancer.waitsFor = '';
    await fleet.look(25);
    expect(fleet.steps).not.toContain('a install');
    await fleet.until(id, 'done');
  });

  test('leaves out hosts that refuse it or are offline, with the reason', async () => {
    await open({ a: [], b: [], c: [] });
    fleet.nodes.a.refusal = 'Not allowed.';
    fleet.nodes.b.isOnline = false;
    const { hosts } = await fleet.service.get(await fleet.start());
    expect(hosts.map(({ name, reason }) => `${name} ${reason}`)).toEqual([
      'c ',
      'a Not allowed.',
      'b b is not connected.',
    ]);
    await expect(fleet.start({ targets: 'node::a' })).rejects.toThrow('a: Not allowed.');
    await expect(fleet.start({ canary: 'a' })).rejects.toThrow('The canary a is not among');
  });

  test('refuses a canary name that two hosts have', async () => {
    await open({ a: [], b: [] });
    await database.prisma.node.updateMany({ data: { name: 'twin' } });
    await expect(fleet.start({ canary: 'twin' })).rejects.toThrow('Several hosts are named twin.');
  });

  test('names a package that no host has', async () => {
    await open({ a: [], b: [] });
    fleet.nodes.a.absent = ['opnessl', 'nginx'];
    fleet.nodes.b.absent = ['opnessl'];
    const own = { updates: { kind: 'packages', packages: ['opnessl', 'nginx'] } };
    const { warnings } = await fleet.service.preview(fleet.plan(own), fleet.by);
    expect(warnings[0]).toContain('No host reports an update of opnessl');
    const id = await fleet.start(own);
    await fleet.until(id, 'done');
    expect((await fleet.service.get(id)).reason).toBe('Not installed on any host: opnessl.');
  });

  test('needs consent for a role with one member', async () => {
    await open({ a: ['site.db'] });
    await expect(fleet.start()).rejects.toThrow('Role site.db has only one member');
    await fleet.until(await fleet.start({ downtimeRoles: ['site.db'] }), 'a updated');
  });

  test('does not drain a host while a peer is unreachable, and then stops', async () => {
    await open();
    const id = await fleet.start();
    fleet.nodes.c.isOnline = false;
    await fleet.until(id, 'stopped');
    expect(fleet.steps).toEqual(['a download']);
    expect((await alerts())[0].text).toMatch(
      /c is unavailable. Gave up after 10 min.\na was not changed/,
    );
  });

  test.each(['before', 'during'])(
    'obeys a fleet pause that begins %s a turn, without timing out',
    async (when) => {
      await open();
      const id = await fleet.start();
      if (when === 'during') await fleet.until(id, 'a draining');
      await saveSwitch(database, 1, { by: 'Ada', reason: 'incident', atMs: 0 });
      await fleet.look(5, HOUR_MS);
      expect(fleet.steps).toEqual(when === 'before' ? [] : ['a download', 'a end']);
      const views = async () => [await fleet.service.get(id), ...(await fleet.service.list())];
      const paused = { state: 'running', isPaused: true };
      expect(await views()).toMatchObject([paused, paused]);
      await saveSwitch(database, 2, null);
      expect(await views()).toMatchObject([{ isPaused: false }, { isPaused: false }]);
      await fleet.until(id, 'done');
      await saveSwitch(database, 3, { by: 'Ada', reason: 'incident', atMs: 0 });
      expect(await views()).toMatchObject([{ isPaused: false }, { isPaused: false }]);
    },
  );

  test.each([
    [{ pause: 'changes are paused' }, 'On this host, changes are paused. Gave up after 10 min.'],
    [{ refusal: 'Not allowed.' }, 'Not allowed.'],
  ])('stops instead of stalling at a host that changes to %j', async (change, reason) => {
    await open();
    const id = await fleet.start();
    Object.assign(fleet.nodes.a, change);
    await fleet.until(id, 'stopped');
    expect(await reasonOf(id, 'a')).toBe(reason);
    expect(fleet.steps).toEqual([]);
  });

  test('returns an unchanged host to service if a peer fails during its drain', async () => {
    await open();
    const id = await fleet.start({ drainMs: 60_000 });
    await fleet.look(5);
    expect(fleet.nodes.a.isDraining).toBe(true);
    fleet.nodes.c.isOnline = false;
    await fleet.look(3);
    expect([fleet.nodes.a.isDraining, await inMaintenance()]).toEqual([false, []]);
    fleet.nodes.c.isOnline = true;
    await fleet.until(id, 'a installing');
    expect(await inMaintenance()).toEqual(['a']);
    await fleet.until(id, 'done');
  });

  test.each([
    ['installing', 'a install'],
    ['rebooting', 'a reboot'],
  ])('does not begin %s after a peer has failed', async (phase, step) => {
    await open();
    const id = await fleet.start({ reboot: 'always' });
    await fleet.until(id, `a ${phase}`);
    await database.query(
      `UPDATE "NodeDocument" SET json = json || '{"health":"failing"}' WHERE "nodeId" = 'b'`,
    );
    await fleet.until(id, 'stopped');
    expect(fleet.steps).not.toContain(step);
    expect(await reasonOf(id, 'a')).toContain('b is failing');
  });

  test('leaves a host in service if it is cancelled during the download', async () => {
    await open();
    const id = await fleet.start();
    await fleet.until(id, 'a downloading');
    await fleet.service.cancel(id, fleet.by);
    await fleet.look(5);
    expect(await fleet.states(id)).toEqual(['a skipped', 'b skipped', 'c skipped']);
    expect(fleet.balancer.drainedMax).toBe(0);
  });

  test('never drains two members of a role, even with two runs', async () => {
    await open({ ...WEB, d: ['site.web'], e: ['site.web'] });
    const ids = [
      await fleet.start({ targets: 'node::a | node::b' }),
      await fleet.start({ targets: 'node::c | node::b' }),
    ];
    for (const id of ids) await fleet.until(id, 'done');
    expect(fleet.balancer.drainedMax).toBe(1);
  });

  test('upgrades agents without draining, and skips current ones', async () => {
    await open({ a: ['site.db'], b: [], c: [] });
    fleet.nodes.c.upgradeKeys = ['other'];
    fleet.nodes.b.version = '0.2.1';
    const unknown = { updates: { kind: 'agent', version: '0.2.2' } };
    await expect(fleet.start(unknown)).rejects.toThrow('not published');
    const id = await fleet.start({ updates: { kind: 'agent', version: '0.2.1' } });
    await fleet.until(id, 'done');
    expect(fleet.steps).toEqual(['a begin', 'a upgrade-agent', 'a end']);
    expect(fleet.balancer.drainedMax).toBe(0);
    expect(await fleet.states(id)).toEqual(['a updated', 'b current', 'c skipped']);
    expect(await reasonOf(id, 'c')).toContain("does not trust the build's key");
  });
});

describe('availability', () => {
  /** Stops with the host's installation running. */
  async function installing(own: object = {}) {
    fleet.nodes.a.result = null;
    const id = await fleet.start(own);
    await fleet.until(id, 'a installing');
    await fleet.look();
    expect(fleet.steps).toContain('a install');
    return id;
  }

  test.each([false, true])(
    'a host serves while its reboot waits for peers, then drains again (old agent: %s)',
    async (isOld) => {
      await open();
      Object.assign(fleet.nodes.a, { needsReboot: true, isOld });
      const id = await installing();
      await setHealth('failing', 'b', 'c');
      fleet.nodes.a.result = undefined;
      await fleet.look(6);
      expect([fleet.nodes.a.isDraining, await inMaintenance()]).toEqual([false, []]);
      await setHealth('passing', 'b', 'c');
      await fleet.until(id, 'a rebooting');
      expect(await inMaintenance()).toEqual(['a']);
      await fleet.until(id, 'a updated');
      const steps = [
        'download',
        'begin',
        'install',
        isOld ? 'end' : 'rejoin',
        'begin',
        'reboot',
        'end',
      ];
      expect(fleet.steps).toEqual(steps.map((step) => `a ${step}`));
    },
  );

  test('a failed host serves only while its role has nobody else', async () => {
    await open();
    fleet.nodes.a.problems = ['linux.disks is warning'];
    await fleet.until(await fleet.start(), 'stopped');
    await setHealth('failing', 'b', 'c');
    await fleet.look(8);
    expect(fleet.nodes.a.isDraining).toBe(false);
    expect((await alerts())[0].text).toContain('a is back in service while its role has no other');
    await setHealth('passing', 'b', 'c');
    await fleet.look(8);
    expect(fleet.nodes.a.isDraining).toBe(true);
  });

  test('peers that have not reconnected after a server start do not return a host', async () => {
    await open();
    await installing();
    fleet.restart();
    for (const name of ['b', 'c']) fleet.nodes[name].isOnline = false;
    await fleet.look(3, 30_000);
    expect(fleet.nodes.a.isDraining).toBe(true);
    await fleet.look(4, 30_000);
    expect(fleet.nodes.a.isDraining).toBe(false);
  });

  test.each([false, true])(
    'a cancel returns a drained host unchanged (paused: %s)',
    async (isPaused) => {
      await open();
      const id = await fleet.start({ drainMs: 60_000 });
      await fleet.look(5);
      if (isPaused) await pause();
      await fleet.service.cancel(id, fleet.by);
      const run = await fleet.service.get(id);
      expect(outlookOf(run.hosts[0])).toBe('a returns to service unchanged.');
      expect(isActive(run, run.hosts[0], 0)).toBe(true);
      await fleet.look(4, 30_000);
      expect(fleet.steps).toEqual(['a download', 'a begin', 'a end']);
      expect(await fleet.states(id)).toEqual(['a skipped', 'b skipped', 'c skipped']);
      expect(await inMaintenance()).toEqual([]);
    },
  );

  test.each([
    [{ needsReboot: true }, 'It still needs a reboot.'],
    [{ stale: [NGINX] }, 'Still using replaced files: nginx.service.'],
  ])('a cancel lets the installation finish, and nothing follows on %j', async (fault, text) => {
    await open();
    Object.assign(fleet.nodes.a, fault);
    const id = await installing();
    await fleet.service.cancel(id, fleet.by);
    expect(outlookOf(await fleet.service.host(id, 'a'))).toContain('finishes its installation');
    await fleet.look(2);
    fleet.nodes.a.result = undefined;
    await fleet.until(id, 'a updated');
    expect(fleet.steps).toEqual(['a download', 'a begin', 'a install', 'a end']);
    expect(await reasonOf(id, 'a')).toBe(`Updated 1 package. ${text}`);
  });

  test('a host that waited in service does not reboot after its window', async () => {
    await open();
    fleet.nodes.a.needsReboot = true;
    const window = { startsMs: fleet.clock.wallMs(), durationMs: HOUR_MS };
    const id = (await fleet.start({ window })) + 1;
    await fleet.look(1, 120_000);
    await fleet.until(id, 'a rebooting');
    await pause();
    await fleet.look(4);
    expect(fleet.nodes.a.isDraining).toBe(false);
    await fleet.look(1, HOUR_MS);
    await saveSwitch(database, 2, null);
    await fleet.until(id, 'done');
    expect(fleet.steps).not.toContain('a reboot');
  });
});

describe('the result', () => {
  test.each<[object, object, string[], string]>([
    [{ stale: [NGINX] }, {}, ['install', 'restart'], ''],
    [{ stale: [NGINX], hasUpdate: false }, {}, ['install', 'restart'], ''],
    [{ stale: [NGINX], needsReboot: true }, {}, ['install', 'reboot'], ''],
    [
      { stale: [NGINX] },
      { restart: 'never' },
      ['install'],
      'Still using replaced files: nginx.service.',
    ],
    [
      { stale: [{ name: 'java', isRestartable: false }] },
      {},
      ['install'],
      'Still using replaced files: java.',
    ],
    [{ unapplied: [HELD], hasUpdate: false }, {}, [], 'Not updated: openssl (held).'],
    [
      { isOld: true, hasUpdate: false, message: 'Nothing to update. Held: php8.2, ssl.' },
      {},
      [],
      'Not updated: php8.2 (Held), ssl (Held).',
    ],
    [
      { needsReboot: true, bootsOldKernel: true },
      {},
      ['install', 'reboot'],
      'It still needs a reboot.',
    ],
    [{ needsReboot: true }, { reboot: 'never' }, ['install'], 'It still needs a reboot.'],
  ])('of a host with %j under %j', async (fault, policy, changes, gap) => {
    await open({ a: [] });
    Object.assign(fleet.nodes.a, fault);
    const id = await fleet.start(policy);
    await fleet.until(id, 'done');
    const steps = fleet.steps.filter((step) => /install|restart|reboot/.test(step));
    expect(steps).toEqual(changes.map((step) => `a ${step}`));
    const isIncomplete = gap !== '';
    expect(await fleet.service.get(id)).toMatchObject({
      isIncomplete,
      gaps: gap ? [`a: ${gap}`] : [],
    });
    expect(await fleet.service.list()).toMatchObject([{ isIncomplete }]);
    const state = changes.length === 0 ? 'current' : 'updated';
    const states = { state, shownState: isIncomplete ? 'incomplete' : state };
    expect((await fleet.service.get(id)).hosts).toMatchObject([states]);
    expect(await fleet.service.host(id, 'a')).toMatchObject(states);
  });

  test('of a stored plan without a restart policy names what was restarted or not checked', async () => {
    await open({ a: [], b: [] });
    fleet.nodes.a.stale = [NGINX];
    fleet.nodes.b.isOld = true;
    const id = await fleet.start();
    await database.query(`UPDATE "PatchRun" SET plan = plan - 'restart'`);
    await fleet.until(id, 'done');
    expect((await fleet.service.get(id)).plan.restart).toBe('if-needed');
    expect(await reasonOf(id, 'a')).toBe('Updated 1 package. Restarted nginx.service.');
    expect(await reasonOf(id, 'b')).toContain('Its agent could not check');
  });
});

describe('before a run', () => {
  const warningsOf = async (own: object) =>
    (await fleet.service.preview(fleet.plan(own), fleet.by)).warnings.join('\n');

  test('the preview states what it cannot know', async () => {
    await open();
    await fleet.report('a', 'packages', { installed: ['nginx 1.22'] });
    await fleet.reportListAge('a', 3 * 86_400);
    await fleet.reportListAge('b', 60);
    fleet.nodes.b.isGossiping = false;
    fleet.nodes.c.isOld = true;
    const text = await warningsOf({ updates: { kind: 'packages', packages: ['nginx', 'ngnix'] } });
    expect(text).toContain('update of ngnix, or has it installed. Check the spelling.');
    expect(text).toContain('No update of nginx is known yet.');
    expect(text).toMatch(/up to 3 d old, and have an unknown age on c.*may install more/);
    expect(text).toContain('Gossip is off on b,');
    expect(text).toContain('The agent on c is too old');
  });

  test('an upgrade warns of a missing rollback package, and needs no key on a current host', async () => {
    await open({ a: [], b: [] });
    Object.assign(fleet.nodes.b, { version: '0.2.1', refusal: 'Not allowed.', upgradeKeys: [] });
    const own = { updates: { kind: 'agent', version: '0.2.1' } };
    expect(await warningsOf(own)).toMatch(/^No .deb of agent 0.2.0 is published.* on a if/);
    const id = await fleet.start(own);
    await fleet.until(id, 'done');
    expect(await fleet.service.get(id)).toMatchObject({
      isIncomplete: false,
      counts: { current: 1 },
    });
  });

  test('pending updates are unknown with old lists, and held ones are named', async () => {
    await open({ a: [], b: [], c: [], d: [] });
    const updates = [{ name: 'openssl', security: true }];
    await fleet.report('a', 'package_updates', {
      updates,
      held_security: ['openssl'],
      uncertainty: 'old',
    });
    await fleet.report('b', 'package_updates', { updates: [], uncertainty: 'refresh failed' });
    for (const name of ['c', 'd']) await fleet.report(name, 'package_updates', { updates: [] });
    await fleet.reportListAge('c', 200 * 86_400);
    await fleet.reportListAge('d', 3_600);
    const nodes = await fleet.service.pending('*');
    expect(nodes.map((one) => [pendingText(one, 'security'), pendingNote(one)])).toEqual([
      ['at least 1', 'held: openssl; old'],
      ['unknown', 'refresh failed'],
      ['unknown', expect.stringContaining('200 days old')],
      ['0', ''],
    ]);
  });
});

describe('a failure', () => {
  const failed = {
    outcome: 'failed',
    message: 'The disk is full.',
    packages: [],
    rebootReasons: [],
  };

  test.each([
    ['an installation that fails', { result: failed }, 'The disk is full.'],
    [
      'an installation that hangs',
      { result: null },
      'still running after 1 h. It was not interrupted.',
    ],
    [
      'a broken service',
      { problems: ['site.port is critical'] },
      'Not healthy: site.port is critical.',
    ],
    ['a host that stays down', { needsReboot: true, comesBack: false }, 'has not come back'],
  ])('%s stops the run, notifies, and keeps its turn for good', async (_, fault, text) => {
    await open({ ...WEB, d: ['site.web'], e: ['site.web'] });
    Object.assign(fleet.nodes.a, fault);
    const id = await fleet.start();
    await fleet.until(id, 'stopped');
    const [alert] = await alerts();
    expect(alert).toMatchObject({
      severity: 'critical',
      nodeId: null,
      link: `https://ops.example.org/updates/${id}`,
    });
    expect(alert.text).toContain(text);
    expect(alert.text).toMatch(/a is out of service and keeps its turn.*Setting up site/s);
    expect(
      titleOf([{ condition: alert, severity: 'critical', isFlapping: false }], 'now'),
    ).toContain(`Patch run ${id} stopped at a`);
    expect(await inMaintenance()).toEqual([]);

    await expect(fleet.service.resume(id, fleet.by)).rejects.toThrow('Retry or release');
    await fleet.service.cancel(id, fleet.by);
    // A broken host may stop reporting its role.
    await database.query(`DELETE FROM "NodeDocument" WHERE "nodeId" = 'a'`);
    const other = await fleet.start({ targets: 'node::b' });
    fleet.restart();
    await fleet.look(5, 30 * DAY_MS);
    expect(fleet.steps.filter((step) => !step.startsWith('a '))).toEqual([]);
    expect((await fleet.service.get(other)).reason).toBe(`Waiting for a in patch run ${id}.`);
    expect(await alerts()).toHaveLength(1);
  });

  test('a retry verifies the repaired host, continues the run and ends the alert', async () => {
    await open();
    Object.assign(fleet.nodes.a, { needsReboot: true, comesBack: false });
    const id = await fleet.start();
    await fleet.until(id, 'stopped');
    const known = await alerts();
    fleet.nodes.a.isOnline = true;
    await fleet.look(5);
    expect(fleet.nodes.a.isDraining).toBe(true);
    await fleet.service.retry(id, 'a', fleet.by);
    expect(await findProblems(database, 0, '', known)).toMatchObject([{ severity: 'ok' }]);
    await fleet.until(id, 'done');
    expect(await reasonOf(id, 'a')).toBe('Updated 1 package and rebooted.');
    expect(fleet.nodes.a.boots).toBe(2);
  });

  test('releasing the last host ends the run and its alert', async () => {
    await open({ a: [] });
    fleet.nodes.a.problems = ['site.port is critical'];
    const id = await fleet.start();
    await fleet.until(id, 'stopped');
    await fleet.service.release(id, 'a', fleet.by);
    await fleet.look(3);
    expect(await fleet.service.get(id)).toMatchObject({ state: 'done', counts: { released: 1 } });
    expect(await alerts()).toEqual([]);
  });

  test('a released host returns once it is reachable, and the run stays stopped', async () => {
    await open();
    Object.assign(fleet.nodes.a, { needsReboot: true, comesBack: false });
    const id = await fleet.start();
    await fleet.until(id, 'stopped');
    await fleet.service.release(id, 'a', fleet.by);
    await fleet.look(3, DAY_MS);
    fleet.nodes.a.isOnline = true;
    await fleet.until(id, 'a released');
    expect(fleet.nodes.a.isDraining).toBe(false);
    expect(await alerts()).toHaveLength(1);
    await fleet.service.resume(id, fleet.by);
    await fleet.until(id, 'done');
  });
});

describe('a schedule', () => {
  const weekly = () => ({
    startsMs: fleet.clock.wallMs() + DAY_MS,
    durationMs: HOUR_MS,
    recurrence: { rule: 'FREQ=WEEKLY', timeZone: 'Europe/Paris' },
  });
  const runs = async () =>
    (await fleet.service.list()).filter(({ scheduleId }) => scheduleId !== null);

  test('warns about restarts while it is open, if it was stored without a restart policy', async () => {
    await open();
    const schedule = (plan = {}) => fleet.start({ window: weekly(), ...plan });
    const [old, cancelled] = [await schedule(), await schedule()];
    await fleet.service.cancel(cancelled, fleet.by);
    await fleet.start();
    await database.query(`UPDATE "PatchRun" SET plan = plan - 'restart'`);
    await schedule();
    await schedule({ restart: 'never' });
    const warned = { id: old, warnings: [expect.stringContaining('--restart never')] };
    expect((await fleet.service.list()).filter(({ warnings }) => warnings)).toMatchObject([warned]);
    expect(await fleet.service.get(old)).toMatchObject(warned);
  });

  test('starts one run in each window, and no host after it', async () => {
    await open();
    const window = weekly();
    const id = await fleet.start({ window });
    await fleet.look(1, DAY_MS - 1_000);
    expect(await runs()).toEqual([]);
    await fleet.look(1);
    const [first] = await runs();
    await fleet.until(first.id, 'a installing');
    await fleet.look(10, HOUR_MS / 6);
    expect(await fleet.states(first.id)).toEqual(['a updated', 'b skipped', 'c skipped']);
    expect((await fleet.service.get(id)).nextMs).toBe(window.startsMs + 7 * DAY_MS);
    await fleet.look(1, window.startsMs + 7 * DAY_MS - fleet.clock.wallMs());
    await fleet.look(40);
    expect((await runs()).map(({ counts }) => counts)).toEqual([
      { current: 1, updated: 2 },
      { updated: 1, skipped: 2 },
    ]);
  });

  test('notifies if no host can be updated, and starts nothing while that run is stopped', async () => {
    await open({ a: [] });
    await fleet.start({ window: weekly() });
    fleet.nodes.a.isOnline = false;
    await fleet.look(1, DAY_MS);
    await fleet.look(2, 7 * DAY_MS);
    expect(await runs()).toMatchObject([{ state: 'stopped' }]);
    expect((await alerts())[0].text).toContain('No selected host can be updated');
  });

  test.each(['complete window', 'complete manual run', 'cancel'])(
    'has one alert for its incomplete runs, until a %s',
    async (end) => {
      await open({ a: [], b: [] });
      Object.assign(fleet.nodes.a, { unapplied: [HELD], hasUpdate: false });
      Object.assign(fleet.nodes.b, { isOnline: false, hasUpdate: false });
      const id = await fleet.start({ window: weekly() });
      const nextWindow = async () => {
        await fleet.look(1, (await fleet.service.get(id)).nextMs - fleet.clock.wallMs());
        await fleet.until((await runs())[0].id, 'done');
      };
      await nextWindow();
      const [alert] = await alerts();
      expect(alert.text).toMatch(
        /a: Not updated: openssl \(held\).\nb: Skipped. b is not connected/,
      );
      expect(titleOf([{ condition: alert, severity: 'warning', isFlapping: false }], 'now')).toBe(
        `Scheduled patch run ${id + 1} is incomplete`,
      );
      expect(hostsText((await runs())[0])).toBe('2 hosts');
      expect(hostNamesText((await runs())[0])).toMatch(/^[\w-]+, [\w-]+$/);
      const since = () => findProblems(database, 0, '', [alert]);
      await nextWindow();
      expect(await since()).toMatchObject([
        { key: alert.key, sinceMs: alert.sinceMs, severity: 'warning', variant: alert.variant },
      ]);
      fleet.nodes.a.unapplied = [HELD, { name: 'nginx', reason: 'Kept back.' }];
      await nextWindow();
      expect((await since())[0].variant).not.toBe(alert.variant);
      fleet.nodes.a.unapplied = [];
      fleet.nodes.b.isOnline = true;
      if (end === 'cancel') await fleet.service.cancel(id, fleet.by);
      else if (end === 'complete window') await nextWindow();
      else await fleet.until(await fleet.start(), 'done');
      const last = (await fleet.service.list()).find(({ state }) => state === 'done');
      const recovery = { severity: 'ok', sinceMs: last.changedMs };
      expect(await since()).toMatchObject(end === 'cancel' ? [] : [recovery]);
    },
  );

  test('refuses a window in the past', async () => {
    await open();
    const window = { startsMs: fleet.clock.wallMs() - DAY_MS, durationMs: HOUR_MS };
    await expect(fleet.start({ window })).rejects.toThrow('in the past');
  });
});
