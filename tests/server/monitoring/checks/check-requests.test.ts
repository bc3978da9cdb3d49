import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { AppError } from '@/common/base/errors';
import type { Json } from '@/common/base/json';
import type { AgentRequest } from '@/common/protocol/agent-request';
import { createCheckService } from '@/server/monitoring/checks/check-service';
import { createCheckStore } from '@/server/monitoring/checks/check-store';
import { createBus } from '@/server/platform/live/bus';
import { FakeClock } from '../../../support/fake-clock';
import { openTestDatabase, type TestDatabase } from '../../../support/test-database';
import { addChecks } from './seed-checks';

const clock = new FakeClock();

const leaf = { kind: 'reference', text: '{{a.b}}', start: 0, end: 7, children: [] };
const value = { is: 'value', value: 93.2, shown: '93.2', isTrue: true };
const origin = {
  path: 'a.b',
  source: 'collector a',
  atMs: 1,
  ageMs: 2,
  pack: 'linux',
  level: null,
  unit: 'percent',
};
const root = { ...leaf, outcome: value, origin };
const parts = [{ key: 'critical_if', explanation: { text: '{{a.b}}', outcome: value, root } }];

let database: TestDatabase;
beforeAll(async () => {
  database = await openTestDatabase();
  const node = { id: 'a', name: 'a', hostname: 'a', publicKey: new Uint8Array(32) };
  await database.prisma.node.create({ data: node });
  await addChecks(database, [
    { nodeId: 'a', check: 'linux.memory', state: 'critical', sinceMs: 7, explanation: parts },
    { nodeId: 'a', check: 'linux.cpu', state: 'warning', explanation: [{ key: 'x' }] },
  ]);
});
afterAll(() => database.close());

/** A service whose agent responds with `answer`. */
function service(answer: (question: AgentRequest) => unknown) {
  const ask = async (_: string, question: AgentRequest) => answer(question) as Json;
  return createCheckService({ checks: createCheckStore(database), bus: createBus(), clock, ask });
}

const offline = () => {
  throw new AppError('UNREACHABLE', 'The node a is not connected.');
};

describe('a check explanation', () => {
  test('is evaluated live on the node', async () => {
    const asked: AgentRequest[] = [];
    const found = await service((question) => {
      asked.push(question);
      return { report: { state: 'ok', output: 'fine', more: 1 }, parts };
    }).explain('a', 'linux.memory');
    expect(asked).toEqual([{ ask: 'explain-check', check: 'linux.memory' }]);
    expect(found).toEqual({
      state: 'ok',
      output: 'fine',
      parts,
      atMs: clock.wallMs(),
      isLive: true,
      note: '',
      traits: { namesSubject: true },
    });
  });

  test('falls back to the one stored at failure time if the node does not respond', async () => {
    expect(await service(offline).explain('a', 'linux.memory')).toMatchObject({
      state: 'critical',
      parts,
      atMs: 7,
      isLive: false,
      note: 'The node a is not connected.',
    });
  });

  const deep = (levels: number) => JSON.parse(`${'['.repeat(levels)}${']'.repeat(levels)}`);
  const nested = Array.from({ length: 500 }).reduce<object>(
    (child) => ({ ...root, children: [child] }),
    root,
  );
  test.each([
    ['nothing', null],
    ['a text', 'x'],
    ['a state that there is not', { report: { state: 'fine', output: '' }, parts }],
    ['no parts', { report: { state: 'ok', output: '' } }],
    ['lists in lists', { report: { state: 'ok', output: '' }, parts: deep(100_000) }],
    [
      'a tree without end',
      {
        report: { state: 'ok', output: '' },
        parts: [{ key: 'x', explanation: { text: '', outcome: value, root: nested } }],
      },
    ],
  ])('falls back to the stored one if the node returns %s', async (_, answer) => {
    const found = await service(() => answer).explain('a', 'linux.memory');
    expect(found).toMatchObject({ state: 'critical', parts, isLive: false });
    expect(found.note).toMatch(/invalid response/);
  });

  test('has no parts if the stored format is unknown', async () => {
    expect(await service(offline).explain('a', 'linux.cpu')).toMatchObject({ parts: [] });
  });

  test('is not requested for an unknown check, and internal errors propagate', async () => {
    await expect(service(offline).explain('a', 'linux.none')).rejects.toThrow(
      /Check .* not found on node/,
    );
    const broken = service(() => {
      throw new TypeError('ours');
    });
    await expect(broken.explain('a', 'linux.memory')).rejects.toThrow('ours');
  });
});

describe('running a check now', () => {
  test('returns the result', async () => {
    const run = service(({ ask }) => ({ state: 'ok', output: ask, runs: 3 })).run;
    expect(await run('a', 'linux.memory')).toEqual({ state: 'ok', output: 'run-check' });
  });

  test('says why it could not be run', async () => {
    await expect(service(offline).run('a', 'linux.memory')).rejects.toThrow('is not connected');
    await expect(service(() => 5).run('a', 'linux.memory')).rejects.toThrow(/invalid response/);
    await expect(service(() => 5).run('a', 'linux.none')).rejects.toThrow(
      /Check .* not found on node/,
    );
  });
});

describe('a submitted passive result', () => {
  const result = { state: 'critical', output: 'no backup since Monday' } as const;

  test('is forwarded to the agent, which returns the new check status', async () => {
    const asked: AgentRequest[] = [];
    const { submit } = service((question) => {
      asked.push(question);
      return { state: 'ok', output: 'one of two', soft: { state: 'critical', attempt: 1 } };
    });
    expect(await submit('a', 'linux.cpu', result)).toEqual({ state: 'ok', output: 'one of two' });
    expect(asked).toEqual([{ ask: 'tell-check', check: 'linux.cpu', ...result }]);
  });

  test('is rejected with a clear error if the node is offline or has requests disabled', async () => {
    await expect(service(offline).submit('a', 'linux.cpu', result)).rejects.toThrow(
      'is not connected',
    );
    await expect(service(() => 5).submit('a', 'no.such', result)).rejects.toThrow(
      /Check .* not found on node/,
    );
    const closed = service(() => {
      throw new AppError(
        'FORBIDDEN',
        'The configuration of this node lets the server ask nothing.',
      );
    });
    await expect(closed.submit('a', 'linux.cpu', result)).rejects.toMatchObject({
      code: 'FORBIDDEN',
    });
  });
});
