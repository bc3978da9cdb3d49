import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import type { RpcHandler } from '@/agent/cluster/peer-rpc';
import { ChangeDrain } from '@/agent/patching/drain/change-drain';
import { DrainPeers } from '@/agent/patching/drain/drain-peers';
import type { MemberView } from '@/common/fleet/member';
import { CHANGING_GROUP, DRAINING_GROUP } from '@/common/fleet/patch';
import { FakeClock } from '@/tests/support/fake-clock';
import { QuietLog } from '@/tests/support/quiet-log';
import { idOf, viewOf } from '../reporting/small-cluster';

const RESTART = { unit: 'shop', isStop: false, pack: 'site', rules: 'site.app', rule: 'Release' };

let clock: FakeClock;
let directory: string;
let members: Member[];
/** What the generated files of every member wait for. */
let waitsFor: string;

/** The real drain of one member, on a simulated clock and network. tests/hosts has real ones. */
class Member {
  readonly name: string;
  role = { id: 'site.shop', pack: 'site', health: 'passing', checks: [], isDetected: false };
  isPatched = false;
  skewMs = 0;
  handler!: RpcHandler;
  drain!: ChangeDrain;

  constructor(name: string) {
    this.name = name;
    this.start();
  }

  get view(): MemberView {
    const view = viewOf(this.name, 'alive');
    const groups = [this.drain.isDraining && CHANGING_GROUP, this.isPatched && DRAINING_GROUP];
    const services = [{ id: this.role.id, health: this.role.health }];
    const own = { zone: 'default', agentVersion: '0.5.0', addresses: ['192.0.2.1:6768'], services };
    return { ...view, metadata: { ...view.metadata, ...own, groups: groups.filter(Boolean) } };
  }

  start(): void {
    const own = {
      nowMs: () => clock.nowMs(),
      wallMs: () => clock.wallMs() + this.skewMs,
      after: (delayMs: number, callback: () => void) => clock.after(delayMs, callback),
    };
    const nothing = async (): Promise<void> => undefined;
    const monitoring = {
      roles: { services: () => [this.role], evaluate: nothing },
      checks: { reports: () => [], definitions: () => [] },
      detection: { run: nothing },
      enforcement: { machine: { service: nothing }, passes: { settled: nothing } },
    };
    this.drain = new ChangeDrain({
      clock: own,
      log: new QuietLog(),
      host: { exists: () => false },
      directory: join(directory, this.name),
      monitoring: () => monitoring,
      others: () => members.filter((one) => one !== this).map(({ view }) => view),
      isDrainedByPatchRun: () => this.isPatched,
      onChange: () => undefined,
    } as never);
    const selfId = idOf(this.name);
    const peers = {
      selfId,
      zone: 'default',
      serve: (_: string, handler: RpcHandler) => Object.assign(this, { handler }),
      request: async (id: string, _: string, body: unknown) =>
        members.find(({ name }) => idOf(name) === id)?.handler({ id: selfId }, body),
    };
    const sync = async (): Promise<string> => waitsFor;
    const views = (): MemberView[] => members.map(({ view }) => view);
    this.drain.start(
      new DrainPeers({ clock: own, peers, members: views, lists: () => false, sync }),
    );
  }

  /** Asks every second, as a held rule does. @returns whether it was admitted in time */
  async ask(seconds: number, interruption = RESTART): Promise<boolean> {
    for (let left = seconds; left > 0; left--) {
      if (await this.drain.request([interruption])) return true;
      await clock.advance(1_000);
    }
    return false;
  }
}

function create(count: number): Member[] {
  members = [];
  for (let at = 0; at < count; at++) members.push(new Member(String.fromCharCode(97 + at)));
  return members;
}

const drained = (): string[] => members.flatMap((one) => (one.drain.isDraining ? one.name : []));

beforeEach(() => {
  clock = new FakeClock();
  directory = mkdtempSync(join(tmpdir(), 'opsbro-drain-'));
  waitsFor = '';
});
afterEach(() => {
  for (const { drain } of members) drain.stop();
  rmSync(directory, { recursive: true });
});

test.each([
  [2, 1],
  [5, 1],
  [20, 2],
])('%i members with skewed clocks all change, at most %i at once', async (count, most) => {
  const waiting = new Set(create(count));
  for (const [at, member] of members.entries()) member.skewMs = -at * 60_000;
  const counts = new Set<number>();
  for (let tick = 0; tick < 2_000 && waiting.size + drained().length > 0; tick++) {
    for (const member of [...waiting].slice(0, tick + 1)) {
      if (!(await member.drain.request([RESTART]))) continue;
      expect(member.drain.isDraining).toBe(true);
      waiting.delete(member);
    }
    await clock.advance(250);
    counts.add(drained().length);
  }
  expect([waiting.size, drained(), Math.max(...counts)]).toEqual([0, [], most]);
});

test.each([
  ['is failing', (one: Member) => Object.assign(one.role, { health: 'failing' })],
  ['serves alone', (_: Member, other: Member) => Object.assign(other.role, { health: 'failing' })],
  ['is detected, and not listed', (one: Member) => Object.assign(one.role, { isDetected: true })],
])('a member that %s is not drained', async (_, prepare) => {
  const [one, other] = create(2);
  prepare(one, other);
  expect([await one.ask(1), one.drain.isActive]).toEqual([true, false]);
});

test("another pack's unrelated unit needs no drain", async () => {
  const [one] = create(2);
  expect(await one.ask(1, { ...RESTART, unit: 'cron', pack: 'base' })).toBe(true);
});

test("another pack's script or package may interrupt any service", async () => {
  const [one] = create(2);
  expect(await one.ask(1, { ...RESTART, unit: undefined, pack: 'base' })).toBe(false);
  await clock.advance(1_000);
  expect(drained()).toEqual(['a']);
});

test('a failed release stays out and holds the others, but not forever', async () => {
  const [one, two] = create(3);
  await one.ask(60);
  one.role.health = 'failing';
  expect([await two.ask(280), drained()]).toEqual([false, ['a']]);
  expect([await two.ask(60), drained()]).toEqual([true, ['b']]);
});

test('a failed release is rolled back at once, and then returns', async () => {
  const [one] = create(2);
  await one.ask(60);
  one.role.health = 'failing';
  await clock.advance(60_000);
  expect(await one.ask(1)).toBe(true);
  one.role.health = 'passing';
  await clock.advance(10_000);
  expect(drained()).toEqual([]);
});

test('a stopped service ends its drain once it fails', async () => {
  const [one] = create(2);
  await one.ask(60, { ...RESTART, isStop: true });
  one.role.health = 'failing';
  await clock.advance(10_000);
  expect(drained()).toEqual([]);
});

test('the last serving member waits for a host that a patch run has drained', async () => {
  const [one, patched] = create(2);
  patched.isPatched = true;
  expect([await one.ask(300), drained()]).toEqual([false, []]);
  expect(await patched.ask(60)).toBe(true);
  patched.isPatched = false;
  expect([await one.ask(60), drained()]).toEqual([true, ['a']]);
});

test('a generator that cannot confirm delays the change only for a while', async () => {
  const [one] = create(2);
  waitsFor = 'generator site.lb is drifted';
  expect([await one.ask(25), await one.ask(20)]).toEqual([false, true]);
});

test('a drain ends if its rule stops asking', async () => {
  const [one] = create(2);
  await one.ask(2);
  expect(drained()).toEqual(['a']);
  await clock.advance(30_000);
  expect([drained(), one.drain.isActive]).toEqual([[], false]);
});

test('a restarted agent stays drained until its service passes, or its owner returns it', async () => {
  for (const end of ['passing', 'release']) {
    const [one] = create(2);
    await one.ask(60);
    one.role.health = 'unknown';
    one.drain.stop();
    one.start();
    await clock.advance(60_000);
    expect(one.drain.outstanding()).toMatchObject([{ rules: 'site.app', code: 'verifying' }]);
    if (end === 'release') one.drain.release();
    else one.role.health = end;
    await clock.advance(10_000);
    one.start();
    expect(drained()).toEqual([]);
  }
});
