import { afterAll, afterEach, beforeAll, beforeEach, expect, test } from 'vitest';
import { seededRandom } from '@/common/base/random';
import { FailureWatch } from '@/server/alerting/failure-watch';
import { quietLog } from '../../support/test-database';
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
      query: (...given) => guarded(() => database.query(...given)),
      transaction: (work) => guarded(() => database.transaction(work)),
      health: () => ({ full: fault === 'full', freeBytes: 60 * 2 ** 20 }),
    },
    ...{ clock, bus, seal, log: quietLog, source: { name: 'ops-1', url: null } },
    random: seededRandom(1),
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
