import { expect, test } from 'vitest';
import type { Report } from '@/common/protocol/report';
import type { CheckedReport } from '@/server/ingest/checked-report';
import { createCommitter } from '@/server/ingest/committer';
import { FakeClock } from '../../support/fake-clock';

const plain: Report = {
  ...{
    epoch: 'run',
    sequence: 500,
    atMs: 0,
    appliedRevision: 0,
    frames: [],
    statuses: [],
    facts: [],
  },
  ...{ events: [], documents: [], checks: [], checkEvents: [], groupChanges: [] },
  ...{ memberChanges: [], ruleEvents: [], checkEvidence: [] },
};
const withEvent: Report = {
  ...plain,
  events: [{ kind: 'agent-started', atMs: 0, text: 'started' }],
};

/** @param lengths receives the report count of each transaction */
function committerOf(clock: FakeClock, lengths: number[]) {
  return createCommitter({
    async commit(batch) {
      lengths.push(batch.length);
      return batch;
    },
    health: () => ({ full: false }) as never,
    clock,
  });
}

function checkedOf(nodeId: string, report: Report): CheckedReport {
  return { nodeId, report, currentEpoch: 'run', append: { samples: 0 } } as CheckedReport;
}

/** Batch sizes for reports that arrive while the first is being committed. */
async function batchesOf(report: Report, count: number): Promise<readonly number[]> {
  const lengths: number[] = [];
  const committer = committerOf(new FakeClock(), lengths);
  await Promise.all(
    Array.from({ length: 1 + count }, () => committer.commit(checkedOf('n', report))),
  );
  return lengths.slice(1);
}

test('sample reports are committed in batches of hundreds', async () => {
  expect(await batchesOf(plain, 300)).toEqual([256, 44]);
});

test('half of a long queue is committed at once, and queue length alone rejects nobody', async () => {
  const lengths: number[] = [];
  const committer = committerOf(new FakeClock(), lengths);
  const sent = Array.from({ length: 1 + 1_600 }, () => committer.commit(checkedOf('n', plain)));
  expect(committer.isBehind()).toBe(false);
  await Promise.all(sent);
  expect(lengths).toEqual([1, 800, 400, 256, 144]);
});

test('the committer is behind when a report has waited seconds or the queue is half full', async () => {
  const clock = new FakeClock();
  const committer = createCommitter({
    commit: (batch) => new Promise((resolve) => clock.after(5_000, () => resolve(batch))),
    health: () => ({ full: false }) as never,
    clock,
  });
  const send = (count: number) =>
    Array.from({ length: count }, () => committer.commit(checkedOf('n', withEvent)));
  send(2);
  await clock.advance(3_999);
  expect(committer.isBehind()).toBe(false);
  await clock.advance(1);
  expect(committer.isBehind()).toBe(true);
  await clock.advance(1_000);
  expect(committer.isBehind()).toBe(false);
  send(1_000);
  expect(committer.isBehind()).toBe(true);
});

test.each([
  ['of a few samples', 32_000, plain, 50],
  ['that tell more', 2_000, withEvent, 0],
  ['that are full of samples', 2_000, plain, 19_000],
])('the capacity for reports %s is %i and is freed on commit', async (_, room, report, samples) => {
  const committer = committerOf(new FakeClock(), []);
  const checked = { ...checkedOf('n', report), append: { samples } } as CheckedReport;
  const sent = Array.from({ length: 1 + room }, () => committer.commit(checked));
  expect(() => committer.commit(checked)).toThrow(/too many reports/);
  await Promise.all(sent);
  await committer.commit(checked);
});

test('reports with more than samples use small batches, so page queries can interleave', async () => {
  expect(await batchesOf(withEvent, 40)).toEqual([16, 16, 8]);
});

/**
 * Commits 256 reports, named by index, in one batch.
 * @returns the rejected reports and the transactions
 */
async function afterFailures(isFailing: (nodeIds: readonly string[], tries: number) => boolean) {
  let tries = -1;
  const committer = createCommitter({
    async commit(batch) {
      tries += 1;
      const nodeIds = batch.map(({ nodeId }) => nodeId);
      if (isFailing(nodeIds, tries)) throw new Error('not committed');
      return batch;
    },
    health: () => ({ full: false }) as never,
    clock: new FakeClock(),
  });
  void committer.commit(checkedOf('before', plain));
  const ends = await Promise.allSettled(
    Array.from({ length: 256 }, (_, place) => committer.commit(checkedOf(`n${place}`, plain))),
  );
  const refused = ends.flatMap(({ status }, place) => (status === 'rejected' ? [place] : []));
  return { refused, tries };
}

test('a batch that fails once is written with two more transactions', async () => {
  expect(await afterFailures((_, tries) => tries === 1)).toEqual({ refused: [], tries: 3 });
});

test('a permanently failing report is isolated by bisection without failing others', async () => {
  const found = await afterFailures((nodeIds) => nodeIds.includes('n100'));
  expect(found).toEqual({ refused: [100], tries: 17 });
});

/** A committer that received reports from this many nodes in the previous second. */
async function afterReportsOf(nodes: number) {
  const clock = new FakeClock(Date.now());
  const lengths: number[] = [];
  const committer = committerOf(clock, lengths);
  const send = (node: number, report: Partial<Report> = {}) =>
    committer.commit(checkedOf(`n${node}`, { ...plain, atMs: clock.wallMs(), ...report }));
  for (let node = 0; node < nodes; node++) await send(node);
  await clock.advance(1_000);
  lengths.length = 0;
  return { clock, lengths, send };
}

test('in a small fleet no report waits for others', async () => {
  const { lengths, send } = await afterReportsOf(29);
  void send(0);
  expect(lengths).toEqual([1]);
});

test('in a large fleet samples wait for a full batch or 0.4 s', async () => {
  const { clock, lengths, send } = await afterReportsOf(30);
  const sent = Array.from({ length: 70 }, (_, node) => send(node));
  await clock.advance(399);
  expect(lengths).toEqual([64]);
  await clock.advance(1);
  await Promise.all(sent);
  expect(lengths).toEqual([64, 6]);
});

test.each([
  ['news', { events: withEvent.events }],
  ['a backlog', { atMs: 0 }],
])('%s is committed immediately, along with waiting reports', async (_, report) => {
  const { lengths, send } = await afterReportsOf(30);
  await Promise.all([send(0), send(1, report)]);
  expect(lengths).toEqual([2]);
});

test('under overload, routine reports pass heavy ones, which are deferred before their agents time out', async () => {
  const clock = new FakeClock();
  const committer = createCommitter({
    commit: (batch) => new Promise((resolve) => clock.after(1_000, () => resolve(batch))),
    health: () => ({ full: false }) as never,
    clock,
  });
  const outcomes = [];
  const send = (name: string, report: Report) =>
    committer.commit(checkedOf(name, report)).then(
      () => outcomes.push(name),
      ({ code }) => outcomes.push(code),
    );
  for (let count = 0; count < 300; count++) void send('heavy', withEvent);
  void send('routine', plain);
  await clock.advance(2_000);
  expect(outcomes).toContain('routine');
  await clock.advance(7_000);
  expect(outcomes).toHaveLength(301);
  expect(outcomes).toContain('BUSY');
  expect(committer.stats().waiting).toBe(0);
});

test('an alert of a running agent is in the next batch, however long joining nodes have waited', async () => {
  const clock = new FakeClock();
  const batches: string[][] = [];
  const committer = createCommitter({
    commit(batch) {
      batches.push(batch.map(({ nodeId }) => nodeId));
      return new Promise((resolve) => clock.after(1_000, () => resolve(batch)));
    },
    health: () => ({ full: false }) as never,
    clock,
  });
  const first = checkedOf('joining', { ...withEvent, sequence: 1 });
  const sent = Array.from({ length: 120 }, () => committer.commit(first));
  expect(committer.hasStartingBacklog()).toBe(true);
  await clock.advance(2_500);
  sent.push(committer.commit(checkedOf('running', withEvent)));
  await clock.advance(500);
  expect(batches.map(({ length }) => length)).toEqual([1, 32, 32, 1]);
  expect(batches.at(-1)).toEqual(['running']);
  await clock.advance(4_000);
  await Promise.all(sent);
  expect(committer.hasStartingBacklog()).toBe(false);
});
