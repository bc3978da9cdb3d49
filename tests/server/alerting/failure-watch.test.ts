import { existsSync, readFileSync } from 'node:fs';
import {
  afterAll,
  afterEach,
  beforeAll,
  beforeEach,
  describe,
  expect,
  onTestFinished,
  test,
} from 'vitest';
import { seededRandom } from '@/common/base/random';
import { FailureWatch } from '@/server/alerting/failure-watch';
import { interceptedSql } from '../../support/intercepted-sql';
import { quietLog } from '../../support/test-database';
import { newPublicKey } from '../../support/test-server';
import { AlertRig } from './alert-rig';

let rig: AlertRig;
let watch: FailureWatch;
let fault = '';
let sent: string[] = [];
let release = () => {};
let blocked: Promise<void>;
const running = new Set<Promise<unknown>>();

beforeAll(async () => {
  rig = await AlertRig.start();
});
afterAll(() => rig[Symbol.asyncDispose]());
beforeEach(async () => {
  await rig.reset();
  await rig.addChannel('ops');
  [fault, sent] = ['', []];
  blocked = new Promise((resolve) => {
    release = resolve;
  });
});
afterEach(() => watch.stop());

async function guarded(work) {
  if (fault === 'down') throw new Error('connection refused');
  if (fault === 'hanging') await blocked;
  const result = work();
  running.add(result);
  return result.finally(() => running.delete(result));
}

async function start(isLeader = true) {
  const { database, clock, bus, seal } = rig;
  watch = new FailureWatch({
    database: {
      ...interceptedSql(database, guarded),
      transaction: (work) => guarded(() => database.transaction(work)),
      health: () => ({ full: fault === 'full', freeBytes: 60 * 2 ** 20 }),
    },
    ...{ clock, bus, seal, log: quietLog, source: { name: 'ops-1', url: null } },
    random: seededRandom(1),
    directory: '/proc/self',
    claim: {
      get isHeld() {
        return isLeader && fault !== 'down';
      },
    },
    evaluationError: () => (fault === 'evaluation' ? 'invalid row' : undefined),
    async courier(_, { kind, incidents }) {
      sent.push(`${kind}: ${incidents[0].title}`);
      return { is: 'delivered', response: '' };
    },
  });
  watch.start();
  await pass(20);
}

async function pass(seconds: number) {
  for (let passed = 0; passed < seconds; passed += 5) {
    await rig.clock.advance(5_000);
    do {
      await Promise.allSettled(running);
      await new Promise(setImmediate);
    } while (running.size > 0);
  }
}

test.each([
  ['full', 'cannot store reports: its disk is full'],
  ['down', 'cannot write to its database'],
  ['hanging', 'cannot write to its database'],
  ['evaluation', 'cannot evaluate alerts'],
])('%s: one notification from memory, and one recovery from the engine', async (kind, words) => {
  await start();
  fault = kind;
  await pass(110);
  expect(sent).toEqual([`problem: the OpsBro server on ops-1 ${words}`]);
  expect([watch.hasNotified, watch.isStorageFailing]).toEqual([true, kind !== 'evaluation']);
  rig.clock.freeze(3 * 86_400_000);
  await pass(60);
  fault = '';
  release();
  await pass(40);
  expect([watch.hasNotified, watch.isStorageFailing, sent.length]).toEqual([false, false, 1]);
  await rig.restart();
  for (const ms of [1_000, 60_000]) await rig.pass(ms);
  expect(rig.receiver.titles).toEqual([
    'recovery: Resolved: the OpsBro server stores reports and sends alerts again',
  ]);
});

test('a restart on the full disk does not repeat the notification', async () => {
  await start();
  fault = 'full';
  await pass(60);
  await watch.stop();
  await start();
  await pass(120);
  expect([sent.length, watch.hasNotified]).toEqual([1, true]);
});

test.each([
  ['a database restart', true, 50],
  ['a server that did not lead alerting', false, 300],
])('%s sends nothing', async (_, isLeader, seconds) => {
  await start(isLeader);
  fault = 'down';
  await pass(seconds);
  fault = '';
  await pass(120);
  expect(sent).toEqual([]);
});

/** Enrols a node with this host's identity, or with that of a container on it. */
async function addOwnNode(isContainer = false): Promise<void> {
  const read = (path: string): string =>
    existsSync(path) ? readFileSync(path, 'utf8').trim() : '';
  const machineId = isContainer ? 'another' : read('/etc/machine-id');
  const identity = { machineId, bootId: read('/proc/sys/kernel/random/boot_id') };
  await rig.database.prisma.node.create({
    data: { id: 'own', name: 'own', hostname: 'own', publicKey: newPublicKey(), ...identity },
  });
  onTestFinished(
    async () => void (await rig.database.query(`DELETE FROM "Node" WHERE id = 'own'`)),
  );
}

describe("the agent's alert about the server's disk", { tags: ['linux'] }, () => {
  async function fail(kind: string): Promise<void> {
    await start();
    fault = kind;
    await pass(110);
  }

  test('is covered on the notified channel until three minutes after the failure', async () => {
    await addOwnNode();
    await fail('full');
    const covered = { key: 'check:own:linux.disks:/proc', channelIds: [expect.any(String)] };
    expect(watch.covered).toMatchObject(covered);
    fault = '';
    await pass(150);
    expect(watch.covered).toMatchObject(covered);
    await pass(40);
    expect(watch.covered).toBeUndefined();
  });

  test('is not covered after an hour', async () => {
    await addOwnNode();
    await fail('full');
    rig.clock.freeze(3_600_000);
    await pass(20);
    expect([watch.hasNotified, watch.covered]).toEqual([true, undefined]);
  });

  test.each([
    ['another failure', 'down', false],
    ['a node that only shares the kernel', 'full', true],
  ])('is not covered for %s', async (_, kind, isContainer) => {
    await addOwnNode(isContainer);
    await fail(kind);
    expect([watch.hasNotified, watch.covered]).toEqual([true, undefined]);
  });
});
