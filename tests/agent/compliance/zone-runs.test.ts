// @module-tag linux
import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { LeaseExpiry } from '@/agent/cluster/raft/lease-expiry';
import { type LockRequest, LockTable } from '@/agent/cluster/raft/lock-table';
import {
  attemptRecord,
  compaction,
  eviction,
  RUN_RECORDS_MAX,
  readRunRecord,
  refresh,
  runKey,
  successRecord,
} from '@/agent/cluster/raft/run-records';
import { DAY_MS } from '@/common/base/duration';
import { AppError } from '@/common/base/errors';
import { memberIdOf } from '../../support/member-view';
import { MemoryZone } from '../cluster/raft/memory-zone';
import { SiteRig, write } from './pass/site-rig';

let zone: MemoryZone;
let hosts: Host[];
let turn: Promise<unknown>;
/** The agents that do not run 0.5.0, by member ID. */
let versions: Map<string, string | undefined>;

/** One caller at a time advances the zone's clock. */
function inZone<Result>(work: () => Promise<Result>): Promise<Result> {
  const result = turn.then(() => zone.finish(work()));
  turn = result.catch(() => undefined);
  return result;
}

const elapse = (ms: number) => inZone(() => new Promise<void>((end) => zone.clock.after(ms, end)));
const shared = (name: string) => join(zone.directory, name);
const runs = () =>
  existsSync(shared('runs')) ? readFileSync(shared('runs'), 'utf8').trim().split('\n') : [];

/** A host with a real engine and a real Raft client. */
class Host extends SiteRig {
  readonly node: number;
  /** At this request, the host loses the response, or its connection before or after it. */
  fault: { at: RegExp; is: 'response' | 'before' | 'after' } | undefined;
  isCut = false;
  drains = 0;
  zoneName = 'default';
  /** Gossip knows that it is down, or still lists it although it does not respond. */
  presence: 'up' | 'down' | 'silent' = 'up';
  respond;

  constructor(node: number) {
    super();
    this.node = node;
    hosts.push(this);
    this.restartAgent();
  }

  restartAgent(): void {
    void this.open.compliance.stop();
    void this.open.generators.stop();
    this.isCut = false;
    const raft = {
      state: () => this.#call(() => zone.node(this.node).state()),
      lock: (request: LockRequest) => this.#lock(request),
    };
    const request = async () => ++this.drains > 0;
    this.open = this.start(undefined, {
      zone: {
        name: () => this.zoneName,
        hostName: () => `web-${this.node}`,
        versionOf: (id) => (versions.has(id) ? versions.get(id) : '0.5.0'),
        peers: this.#peers(),
        raft: () => raft,
      },
      drain: { isActive: false, isFailing: async () => false, request, ready: async () => {} },
    });
    if (this.pack) this.loadPack();
  }

  release(version: string, more = {}, generators = {}): this {
    const script = `cd ${zone.directory}; echo ${version} >>runs
while [ -e slow ]; do sleep 0.05; done; [ ! -e broken ] || { echo no table >&2; exit 3; }`;
    const command = { run: ['sh', '-c', script], once_per_zone: version, ...more };
    const rules = [{ name: 'Migration', command }, write('a', version)];
    this.deploy({ rules: { app: rules }, generators });
    return this;
  }

  async migrate(retried?: string) {
    return (await this.open.compliance.run('app', retried)).rules[0];
  }

  #peers() {
    const idOf = (host: Host) => `host-${hosts.indexOf(host)}`;
    return {
      selfId: idOf(this),
      alive: () =>
        hosts
          .filter(({ presence, isCut }) => presence !== 'down' && !isCut)
          .filter(({ zoneName }) => zoneName === this.zoneName)
          .map((host) => ({ id: idOf(host), name: `web-${host.node}`, agentVersion: '0.5.0' })),
      serve: (_topic, handler) => {
        this.respond = handler;
      },
      async request(id, _topic, body) {
        const host = hosts.find((each) => idOf(each) === id);
        if (host.presence !== 'up') throw new AppError('UNREACHABLE', 'no response');
        return host.respond({}, body);
      },
    };
  }

  async #lock(request: LockRequest) {
    const fault = this.fault?.at.test(`${request.op} ${request.name}`) ? this.fault.is : undefined;
    if (fault !== undefined) this.fault = undefined;
    this.isCut ||= fault === 'before';
    const result = await this.#call(() => zone.node(this.node).lock(request));
    this.isCut ||= fault === 'after';
    if (fault !== undefined) throw new AppError('UNREACHABLE', 'no response');
    return result;
  }

  async #call<Result>(work: () => Promise<Result>): Promise<Result> {
    if (this.isCut) throw new AppError('UNREACHABLE', 'no response');
    return inZone(work);
  }
}

beforeEach(async () => {
  [zone, hosts, turn, versions] = [new MemoryZone(5), [], Promise.resolve(), new Map()];
  await zone.found([1, 2, 3]);
});
afterEach(async () => {
  rmSync(shared('slow'), { force: true });
  for (const host of hosts) await host.stop();
  await turn;
});

/** Creates a cluster without any records. */
async function replaceCluster(): Promise<void> {
  await turn;
  for (const node of [1, 2, 3]) {
    zone.stop(node);
    rmSync(shared(String(node)), { recursive: true });
  }
  for (const node of [1, 2, 3]) zone.start(node);
  await zone.found([1, 2, 3]);
}

const lockNames = async () =>
  (await inZone(() => zone.node(1).state())).locks.map(({ name }) => name);
const reason = (text: string) => expect.stringContaining(text);

test('one host runs the command, and the others wait undrained with their later rules', async () => {
  writeFileSync(shared('slow'), '');
  const all = [1, 2, 4].map((node) => new Host(node).release('v1'));
  const passes = all.map((host) => host.migrate().then(() => host));
  await expect.poll(runs).toEqual(['v1']);
  const waiting = await Promise.race(passes);
  waiting.release('v1', {}, { b: { text: 'members' } });
  await waiting.wait();
  expect(waiting.outstanding()).toEqual({
    Migration: reason('pending: waiting for the run for v1 on web-'),
    a: reason('pending: skipped because Migration is unknown'),
  });
  expect(waiting.files('a', 'b')).toEqual(['old', 'members']);
  rmSync(shared('slow'));
  await Promise.all(passes);
  for (const host of all) await host.wait(10);
  expect(all.map((host) => [host.files('a'), host.outstanding()])).toEqual(
    Array(3).fill([['v1'], {}]),
  );
  expect(runs()).toEqual(['v1']);
  expect(all.filter(({ drains }) => drains > 0)).toHaveLength(1);
});

test('neither a rollback, a new leader nor a later host repeats a value', async () => {
  const host = new Host(4);
  for (const version of ['v1', 'v2', 'v1']) await host.release(version).migrate();
  zone.stop([1, 2, 3].find((node) => zone.node(node).isLeader) ?? 0);
  await elapse(120_000);
  expect(await new Host(5).release('v1').migrate()).toMatchObject({ state: 'compliant' });
  expect(runs()).toEqual(['v1', 'v2']);
});

test('a failure is reported everywhere, and only a retry that names the rule repeats it', async () => {
  writeFileSync(shared('broken'), '');
  const [one, other] = [new Host(1).release('v1'), new Host(2).release('v1')];
  expect(await one.migrate()).toMatchObject({
    state: 'error',
    reason: expect.stringMatching(/--retry Migration.*code 3: no table/s),
  });
  const retry =
    'failed on web-1; to repeat it, run opsbro compliance launch test.app --retry Migration';
  expect(await other.migrate()).toMatchObject({ state: 'error', reason: reason(retry) });
  one.restartAgent();
  await elapse(120_000);
  for (const host of [one, other]) {
    await host.migrate();
    await host.open.compliance.enforce('app');
    await host.wait(60, 20);
  }
  expect([runs(), one.files('a'), other.files('a')]).toEqual([['v1'], ['old'], ['old']]);
  expect(await other.migrate('Migration')).toMatchObject({ state: 'error' });
  await other.wait(60, 20);
  expect(runs()).toHaveLength(2);
  expect(await one.migrate()).toMatchObject({ reason: reason('failed on web-2') });
  rmSync(shared('broken'));
  expect((await one.open.compliance.plan('app'))[0]?.fix).toMatchObject({
    refusal: '',
    command: '',
  });
  expect((await one.open.compliance.fix('app', 'Migration', true)).rules).toMatchObject([
    { state: 'fixed' },
  ]);
  await other.wait(20);
  await expect(other.migrate('Migration')).rejects.toThrow('nothing was repeated');
  expect([runs().length, one.files('a'), other.files('a')]).toEqual([3, ['v1'], ['v1']]);
  await expect(other.migrate('a')).rejects.toThrow('is not one');
});

test('after a rollback, a retry says how to repeat the run, and that works', async () => {
  const host = new Host(1).release('v1');
  await host.migrate();
  writeFileSync(shared('broken'), '');
  await host.release('v2').migrate();
  rmSync(shared('broken'));
  await host.release('v1').migrate();
  await expect(host.migrate('Migration')).rejects.toThrow('deploy the failed one again');
  expect(await host.release('v2').migrate()).toMatchObject({ reason: reason('after a rollback') });
  expect(await host.migrate('Migration')).toMatchObject({ state: 'fixed' });
  expect([runs(), host.files('a')]).toEqual([['v1', 'v2', 'v2'], ['v2']]);
});

test('a retry that is requested during a run does not repeat its failure', async () => {
  for (const name of ['slow', 'broken']) writeFileSync(shared(name), '');
  const host = new Host(1).release('v1');
  const first = host.migrate();
  await expect.poll(runs).toEqual(['v1']);
  const second = host.migrate('Migration');
  rmSync(shared('slow'));
  await Promise.all([first, second]);
  expect(runs()).toEqual(['v1']);
});

const RESERVE = /^acquire opsbro\/rule/;
const CLAIM = /^acquire .*started/;
const RESULT = /^acquire .*succeeded/;

test.each([
  ['before its reservation', { at: RESERVE, is: 'before' }, 0, 'fixed'],
  ['after its reservation', { at: RESERVE, is: 'after' }, 0, 'fixed'],
  ['before its claim', { at: CLAIM, is: 'before' }, 0, 'fixed'],
  ['after its claim', { at: CLAIM, is: 'after' }, 0, 'unknown'],
  ['before its result', { at: RESULT, is: 'before' }, 1, 'unknown'],
  ['after its result', { at: RESULT, is: 'after' }, 1, 'compliant'],
] as const)('a host that dies %s causes no second run', async (_, fault, count, state) => {
  const [dying, other] = [new Host(4).release('v1'), new Host(5).release('v1')];
  dying.fault = fault;
  await dying.migrate();
  expect(runs()).toHaveLength(count);
  await elapse(120_000);
  expect(await other.migrate()).toMatchObject({ state });
  expect(other.files('a')).toEqual([state === 'unknown' ? 'old' : 'v1']);
  dying.restartAgent();
  await dying.migrate();
  await dying.wait(10);
  // A result that the host had stored reaches the zone after its restart.
  const isLost = state === 'unknown' && count === 0;
  await expect
    .poll(async () => (await other.migrate())?.state)
    .toBe(isLost ? 'unknown' : 'compliant');
  expect(runs()).toHaveLength(isLost ? 0 : 1);
  if (isLost) expect((await dying.migrate())?.reason).toContain('on web-4 has no result');
  const retry = other.migrate('Migration');
  await (isLost ? retry : expect(retry).rejects.toThrow('nothing was repeated'));
  expect([runs(), other.files('a')]).toEqual([['v1'], ['v1']]);
});

test.each([RESERVE, CLAIM, RESULT])('a lost response to %s needs no operator', async (at) => {
  const [host, other] = [new Host(4).release('v1'), new Host(5).release('v1')];
  host.fault = { at, is: 'response' };
  await host.migrate();
  expect((await other.migrate())?.hold ?? 'pending').toBe('pending');
  await host.wait(10);
  await other.wait(10);
  expect([runs(), host.files('a'), other.files('a')]).toEqual([['v1'], ['v1'], ['v1']]);
});

test.each(['compliant', 'error'])('a partitioned host reports %s afterwards', async (state) => {
  for (const name of state === 'error' ? ['slow', 'broken'] : ['slow'])
    writeFileSync(shared(name), '');
  const [host, other] = [new Host(4).release('v1'), new Host(5).release('v1')];
  const pass = host.migrate();
  await expect.poll(runs).toEqual(['v1']);
  host.isCut = true;
  await elapse(60_000);
  expect(await other.migrate()).toMatchObject({
    state: 'unknown',
    reason: reason('has no result'),
  });
  rmSync(shared('slow'));
  await pass;
  host.isCut = false;
  await host.wait(10);
  await expect.poll(async () => (await other.migrate())?.state).toBe(state);
  expect(runs()).toEqual(['v1']);
});

test('without a quorum, a new value waits and a completed one stays compliant', async () => {
  const host = new Host(1).release('v1');
  await host.migrate();
  for (const node of [2, 3]) zone.stop(node);
  await elapse(10_000);
  host.restartAgent();
  expect(await host.migrate()).toMatchObject({ state: 'compliant' });
  expect(await host.release('v2').migrate()).toMatchObject({
    state: 'unknown',
    hold: 'pending',
    reason: reason('no quorum'),
  });
  zone.start(2);
  await elapse(10_000);
  await host.wait(10);
  expect([runs(), host.files('a')]).toEqual([['v1', 'v2'], ['v2']]);
});

test('a waiting host writes no part of a change that it cannot complete', async () => {
  writeFileSync(shared('slow'), '');
  const script = `cd ${zone.directory}; echo v1 >>runs; while [ -e slow ]; do sleep 0.05; done`;
  const migration = {
    name: 'Migration',
    command: { run: ['sh', '-c', script], once_per_zone: 'v1' },
  };
  const all = [new Host(4), new Host(5)];
  for (const host of all) {
    const restarts = { post_commands: [host.restart] };
    host.deploy({
      rules: { app: [write('a', 'v1', restarts), migration, write('b', 'v1', restarts)] },
    });
  }
  const passes = all.map((host) => host.migrate().then(() => host));
  const waiting = await Promise.race(passes);
  expect([waiting.drains, waiting.calls(), waiting.files('a', 'b')]).toEqual([
    0,
    [],
    ['old', 'old'],
  ]);
  expect(Object.values(waiting.outstanding())).toEqual(Array(3).fill(reason('pending: ')));
  rmSync(shared('slow'));
  await Promise.all(passes);
  await waiting.wait(10);
  expect([runs(), ...all.map((host) => host.calls())]).toEqual([
    ['v1'],
    ['restart v1 v1'],
    ['restart v1 v1'],
  ]);
});

test('only the host that has reserved a run waits for its drain, and a retry outlasts that', async () => {
  writeFileSync(shared('broken'), '');
  const [host, other] = [new Host(4).release('v1'), new Host(5).release('v1')];
  await other.migrate();
  await host.migrate();
  rmSync(shared('broken'));
  let isDrained = false;
  Object.assign(host.open.passes.deps.drain ?? {}, {
    isActive: true,
    request: async () => isDrained,
  });
  expect(await host.migrate('Migration')).toMatchObject({ hold: 'slot' });
  expect(await other.migrate('Migration')).toMatchObject({ reason: reason('waiting for the run') });
  isDrained = true;
  await host.wait(10);
  expect([runs(), host.files('a')]).toEqual([['v1', 'v1'], ['v1']]);
});

test('a new Raft cluster gets the successes that hosts have seen', async () => {
  const host = new Host(4).release('v1');
  await host.migrate();
  await replaceCluster();
  host.restartAgent();
  await host.migrate();
  await expect.poll(async () => (await inZone(() => zone.node(1).state())).locks).toHaveLength(1);
  expect(await new Host(5).release('v1').migrate()).toMatchObject({ state: 'compliant' });
  expect(runs()).toEqual(['v1']);
});

test.each([
  ['a success', false, { state: 'compliant' }],
  ['a failure', true, { state: 'error', reason: reason('web-4') }],
])('after Raft has lost %s, a new host learns of it from the others', async (_, fails, result) => {
  if (fails) writeFileSync(shared('broken'), '');
  await new Host(4).release('v1').migrate();
  await replaceCluster();
  const added = new Host(5).release('v1');
  await added.migrate();
  const rule = await added.migrate();
  expect(rule).toMatchObject(result);
  expect(rule.reason).not.toContain('no table');
  expect(runs()).toEqual(['v1']);
  expect(await lockNames()).toHaveLength(1);
});

test('a rollback to a value that Raft has lost does not repeat it on a new host', async () => {
  const old = new Host(4);
  for (const version of ['v1', 'v2']) await old.release(version).migrate();
  await replaceCluster();
  const added = new Host(5).release('v1');
  await added.migrate();
  expect(await added.migrate()).toMatchObject({ state: 'compliant' });
  expect(runs()).toEqual(['v1', 'v2']);
});

test('a retry does not repeat a success that only another host has seen', async () => {
  writeFileSync(shared('broken'), '');
  const [one, other] = [4, 5].map((node) => new Host(node).release('v1'));
  await one.migrate();
  rmSync(shared('broken'));
  await other.migrate();
  await other.migrate('Migration');
  await replaceCluster();
  await one.migrate('Migration');
  expect(await one.migrate()).toMatchObject({ state: 'compliant' });
  expect(runs()).toEqual(['v1', 'v1']);
});

test('a run waits two minutes for a member that does not respond, and not for one that is down', async () => {
  const [host, other] = [new Host(4).release('v1'), new Host(5)];
  other.presence = 'silent';
  expect(await host.migrate()).toMatchObject({ reason: reason('waiting for web-5') });
  await host.wait(110, 10);
  expect(runs()).toEqual([]);
  await host.wait(30, 10);
  expect(runs()).toEqual(['v1']);
  other.presence = 'down';
  expect(await host.release('v2').migrate()).toMatchObject({ state: 'fixed' });
});

test('a host that may not run the command waits, and leaves it to the others', async () => {
  const [refusing, other] = [new Host(4).release('v1'), new Host(5).release('v1')];
  refusing.machine.put('/owner/allowlist.yaml', 'enforce: ["*"]\nfiles: [/]\n');
  expect(await refusing.migrate()).toMatchObject({ hold: 'allowlist' });
  expect(refusing.files('a')).toEqual(['old']);
  await other.migrate();
  await refusing.migrate();
  expect([runs(), refusing.files('a')]).toEqual([['v1'], ['v1']]);
});

test('with a probe, only a verified run succeeds, and later drift does not repeat it', async () => {
  const probe = ['test', '-e', shared('schema')];
  const host = new Host(4).release('v1', { probe });
  expect(await host.migrate()).toMatchObject({ state: 'error', reason: reason('still') });
  writeFileSync(shared('schema'), '');
  expect(await host.migrate('Migration')).toMatchObject({ state: 'fixed' });
  rmSync(shared('schema'));
  expect(await host.migrate()).toMatchObject({ state: 'drifted', reason: reason('already') });
  host.machine.put('/etc/a', 'edited');
  await host.migrate();
  expect(host.files('a')).toEqual(['v1']);
  expect(runs()).toHaveLength(2);
});

test('a new value waits for old and unknown voters, but an existing record counts', async () => {
  const host = new Host(4);
  await host.release('v1').migrate();
  versions.set(memberIdOf(1), '0.4.0').set(memberIdOf(3), undefined).set(memberIdOf(5), '0.3.0');
  expect(await new Host(5).release('v1').migrate()).toMatchObject({ state: 'compliant' });
  expect(await host.release('v2').migrate()).toMatchObject({
    state: 'unknown',
    hold: 'dependency',
    reason: expect.stringMatching(/replace node-1 \(0.4.0\), node-3 \(unknown version\)$/),
  });
  versions.set(memberIdOf(1), '0.10.0');
  expect(await host.migrate()).toMatchObject({ hold: 'pending', reason: reason('node-3') });
  expect([runs(), host.files('a')]).toEqual([['v1'], ['v1']]);
  versions.clear();
  await host.wait(10);
  expect([runs(), host.files('a')]).toEqual([['v1', 'v2'], ['v2']]);
});

test('a retry waits for old voters too', async () => {
  writeFileSync(shared('broken'), '');
  const host = new Host(4).release('v1');
  await host.migrate();
  versions.set(memberIdOf(2), '0.4.0');
  expect(await host.migrate('Migration')).toMatchObject({ reason: reason('node-2 (0.4.0)') });
  expect(runs()).toEqual(['v1']);
});

test.each([
  ['failed', 'error'],
  ['lost', 'unknown'],
])('a host that has seen a %s run restores it in a new cluster', async (is, state) => {
  const [runner, other] = [new Host(4).release('v1'), new Host(5).release('v1')];
  if (is === 'failed') writeFileSync(shared('broken'), '');
  else runner.fault = { at: RESULT, is: 'before' };
  await runner.migrate();
  await elapse(60_000);
  expect(await other.migrate()).toMatchObject({ state });
  await replaceCluster();
  other.restartAgent();
  expect(await other.migrate()).toMatchObject({ state, reason: reason('on web-4') });
  await expect.poll(lockNames).toHaveLength(1);
  expect(await new Host(1).release('v1').migrate()).toMatchObject({ state });
  expect(runs()).toEqual(['v1']);
  rmSync(shared('broken'), { force: true });
  expect(await other.migrate('Migration')).toMatchObject({ state: 'fixed' });
});

test('a host that dies during its run does not repeat it in a new cluster', async () => {
  writeFileSync(shared('slow'), '');
  const host = new Host(4).release('v1');
  const pass = host.migrate();
  await expect.poll(runs).toEqual(['v1']);
  const path = join(host.machine.root, 'data/compliance/zone-runs.json');
  const duringRun = readFileSync(path);
  rmSync(shared('slow'));
  await pass;
  writeFileSync(path, duringRun);
  await replaceCluster();
  host.restartAgent();
  expect(await host.migrate()).toMatchObject({ state: 'unknown', reason: reason('no result') });
  expect(runs()).toEqual(['v1']);
});

test.each(['another host', 'a retry'])('a host in a new zone waits for %s', async (awaited) => {
  const [moved, other] = [new Host(4).release('v1'), new Host(5)];
  await moved.migrate();
  await replaceCluster();
  for (const host of [moved, other]) host.zoneName = 'paris';
  moved.restartAgent();
  expect(await moved.migrate()).toMatchObject({
    state: 'unknown',
    reason: reason('former zone default'),
  });
  expect(runs()).toEqual(['v1']);
  const result = awaited === 'a retry' ? moved.migrate('Migration') : other.release('v1').migrate();
  expect(await result).toMatchObject({ state: 'fixed' });
  expect(await moved.migrate()).toMatchObject({ state: 'compliant' });
  expect(runs()).toEqual(['v1', 'v1']);
});

test('a guard that a failed run has met is not compliant while Raft is unreachable', async () => {
  writeFileSync(shared('broken'), '');
  const more = { probe: ['test', '-e', shared('runs')] };
  await new Host(4).release('v1', more).migrate();
  const other = new Host(5).release('v1', more);
  other.isCut = true;
  expect(await other.migrate()).toMatchObject({ state: 'unknown', reason: reason('Raft') });
  expect(other.files('a')).toEqual(['old']);
});

test('two unnamed rules or two items never share a record', async () => {
  const host = new Host(4);
  const command = { run: ['sh', '-c', `cat >>${shared('runs')}`], once_per_zone: 'v1' };
  const [one, other] = ['a\n', 'b\n'].map((stdin) => ({ command: { ...command, stdin } }));
  host.deploy({ rules: { app: [one, other] } });
  expect(await host.migrate()).toMatchObject({ state: 'error', reason: reason('no name') });
  const items = [1, 2].map((port) => ({ name: 'db', port }));
  host.deploy({ rules: { app: [{ for_each: items, command }] } });
  expect(await host.migrate()).toMatchObject({ state: 'error', reason: reason('named db') });
  expect(runs()).toEqual([]);
  host.deploy({ rules: { app: [one, { name: 'Other', ...other }] } });
  await host.migrate();
  expect(runs()).toEqual(['a', 'b']);
});

const keyOf = (value: unknown, rule = 'test.app: Migration') =>
  runKey('default', rule, '', String(value));

test('a new value evicts old ones, but not the one that another host still has', async () => {
  const pinned = new Host(4).release('v0');
  await pinned.migrate();
  const lists = Array.from({ length: 22 }, (_, list) =>
    Array.from({ length: 15 }, (_, at) => keyOf(`${list}.${at}`)),
  );
  for (const keys of lists) await inZone(() => zone.node(1).lock(successRecord(keys)));
  const [oldest] = await lockNames();
  pinned.restartAgent();
  await pinned.migrate();
  await expect.poll(async () => (await lockNames()).at(-1)).toBe(oldest);
  expect(await new Host(5).release('v1').migrate()).toMatchObject({ state: 'fixed' });
  expect(await lockNames()).toHaveLength(21);
  expect(await new Host(1).release('v0').migrate()).toMatchObject({ state: 'compliant' });
  expect(runs()).toEqual(['v0', 'v1']);
});

/** A lock table that gets the requests of many runs. */
class Records extends LockTable {
  #index = 0;
  propose = (command) => this.apply(command, ++this.#index);
  has = (key: string) => readRunRecord(key, this.leases).hasSucceeded;

  run(key: string, { deployed = [key], hasFailed = false } = {}): void {
    eviction(key, new Set(deployed), this.leases).forEach(this.propose);
    const runner = { host: 'web-1', id: 'a' };
    this.propose(hasFailed ? attemptRecord(key, 1, 'failed', runner) : successRecord([key]));
    compaction(key, this.leases).forEach(this.propose);
  }
}

test('a rule keeps its newest successes and those in use, and they never expire', () => {
  const locks = new Records([]);
  const [quiet, item, pinned] = [keyOf(1, 'quiet'), keyOf('item'), keyOf('pinned')];
  const keys = Array.from({ length: 8_000 }, (_, version) => keyOf(version));
  for (const key of [quiet, item]) locks.run(key);
  for (const [at, key] of keys.entries()) {
    locks.run(key, { deployed: [key, item] });
    if (at % 10 === 0) locks.run(keyOf(`bad ${at}`), { deployed: [item], hasFailed: true });
    if (at === 100) locks.run(pinned);
    if (at % 200 === 0) refresh(pinned, locks.leases).forEach(locks.propose);
  }
  let nowMs = 0;
  const leader = { role: 'leader', locks, propose: locks.propose };
  const expiry = new LeaseExpiry(leader, { nowMs: () => nowMs });
  for (nowMs of [0, 1_000 * DAY_MS]) expiry.tick();
  expect(locks.leases.length).toBeLessThan(50);
  expect(locks.leases.every(({ owner }) => owner.length <= 200)).toBe(true);
  expect([quiet, item, pinned, ...keys.slice(-285)].filter((key) => !locks.has(key))).toEqual([]);
  expect(readRunRecord(keyOf('bad 7990'), locks.leases).latest?.hasFailed).toBe(true);
});

test('many busy rules keep fewer values instead of filling the lock table', () => {
  const locks = new Records([]);
  const rules = Array.from({ length: 25 }, (_, rule) => String(rule));
  for (const rule of rules)
    for (let first = 0; first < 300; first += 15) {
      const keys = Array.from({ length: 15 }, (_, at) => keyOf(first + at, rule));
      locks.propose(successRecord(keys));
    }
  expect(locks.leases).toHaveLength(RUN_RECORDS_MAX);
  for (const rule of rules) locks.run(keyOf('next', rule));
  expect(locks.leases.length).toBeLessThan(450);
  expect(rules.filter((rule) => !locks.has(keyOf(270, rule)))).toEqual([]);
});
