import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll, beforeEach, describe, expect, test } from 'vitest';
import { RequestDispatcher, type RequestHandlers } from '@/agent/api/requests/request-dispatcher';
import { systemClock } from '@/common/node/system-clock';
import type { AgentRequest, AgentResponse } from '@/common/protocol/agent-request';
import { openDatabase } from '@/server/db/open-database';
import { quietLog } from '../../../support/test-database';
import { createTestPostgres, onPostgres } from '../../../support/test-postgres';
import { startTestServer, type TestServer } from '../../../support/test-server';
import { benchmarkTarget } from '../../../support/time-limit';
import { startTestAgent, type TestAgent } from '../../ingest/test-agent';

let server: TestServer;
let agent: TestAgent;
beforeAll(async () => {
  server = await startTestServer();
});
afterAll(() => server[Symbol.asyncDispose]());
beforeEach(async () => {
  agent = await startTestAgent(server);
  return () => agent[Symbol.asyncDispose]();
});

const evaluate = (expression: string): AgentRequest => ({ ask: 'evaluate', expression, pack: '' });

/** Makes an agent respond normally. */
function answering(answerers: RequestHandlers, answers: 'all' | 'none' = 'all', of = agent): void {
  const questions = new RequestDispatcher({ answerers, answers, clock: of.clock, log: of.log });
  of.uplink.onRequest((asked) => questions.answer(asked));
}

/** Makes an agent send forged responses. */
function lying(lie: (id: string) => AgentResponse | undefined): void {
  agent.uplink.onRequest(async (asked) => lie((asked as { id: string }).id));
}

const ask = (question: AgentRequest, timeoutMs?: number, nodeId = agent.nodeId) =>
  server.services.requests.ask(nodeId, question, timeoutMs === undefined ? {} : { timeoutMs });

/** Waits until the agent has subscribed to requests. */
async function listens(of = agent, at = server): Promise<void> {
  answering({ evaluate: () => 'here' }, 'all', of);
  await of.until('the agent listens', async () => {
    const { requests } = at.services;
    return (await requests.ask(of.nodeId, evaluate('1')).catch(() => '')) === 'here';
  });
}

describe('a request to an agent', () => {
  test('gets its own response among concurrent requests', async () => {
    await listens();
    answering({
      evaluate: async ({ expression }) => {
        await sleep(expression === 'slow' ? 50 : 0);
        return { said: expression };
      },
      complete: ({ text }) => [text],
    });
    const answers = await Promise.all([
      ask(evaluate('slow')),
      ask(evaluate('quick')),
      ask({ ask: 'complete', text: 'coll', pack: '' }),
    ]);
    expect(answers).toEqual([{ said: 'slow' }, { said: 'quick' }, ['coll']]);
  });

  test('fails with the error message and kind from the agent', async () => {
    await listens();
    answering({});
    await expect(ask({ ask: 'explain-role', role: 'a.b' })).rejects.toMatchObject({
      code: 'NOT_FOUND',
      message: 'This agent has no handler for “explain-role”.',
    });
    answering({ evaluate: () => 1 }, 'none');
    await expect(ask(evaluate('1'))).rejects.toMatchObject({
      code: 'FORBIDDEN',
      message: expect.stringContaining('allows the server to request nothing (answers: none)'),
    });
    answering({
      evaluate: () => {
        throw new Error('a secret of the machine');
      },
    });
    await expect(ask(evaluate('1'))).rejects.toMatchObject({
      code: 'UNREACHABLE',
      message: 'Request to box failed: Internal agent error. See the agent log.',
    });
  });

  test('times out without a response', async () => {
    await listens();
    lying(() => undefined);
    await expect(ask(evaluate('1'), 300)).rejects.toMatchObject({
      code: 'UNREACHABLE',
      message: 'The agent did not respond within 300 ms.',
    });
  });

  test('fails without waiting when the agent disconnects', async () => {
    await listens();
    lying(() => {
      agent.cut();
      return undefined;
    });
    const begunMs = performance.now();
    await expect(ask(evaluate('1'), 20_000)).rejects.toMatchObject({
      code: 'UNREACHABLE',
      message: 'The agent disconnected before responding.',
    });
    benchmarkTarget(performance.now() - begunMs, 10_000);
  });

  test('is rejected beyond the concurrency limit', async () => {
    await listens();
    lying(() => undefined);
    const asked = Array.from({ length: 20 }, () =>
      ask(evaluate('1'), 500).catch((error: { code: string }) => error.code),
    );
    const codes = await Promise.all(asked);
    expect(codes.filter((code) => code === 'BUSY')).toHaveLength(4);
    expect(codes.filter((code) => code === 'UNREACHABLE')).toHaveLength(16);
    await listens();
  });
});

describe('a malicious agent', () => {
  test('cannot respond for another node', async () => {
    await using other = await startTestAgent(server, 'other');
    await listens();
    await listens(other);
    const ids: string[] = [];
    lying((id) => {
      ids.push(id);
      return undefined;
    });
    other.uplink.onRequest(async () => {
      return { id: ids[0] ?? '', answer: { is: 'json', json: '"a lie"' } };
    });
    const honest = ask(evaluate('1'), 1_500);
    honest.catch(() => undefined);
    await agent.until('the agent was asked', () => ids.length > 0);
    await expect(ask(evaluate('2'), 500, other.nodeId)).rejects.toMatchObject({
      message: 'The agent did not respond within 500 ms.',
    });
    await expect(honest).rejects.toMatchObject({ message: /did not respond/ });
    expect(other.uplink.status().state).toBe('connected');
  });

  test.each([
    ['no JSON', '{', 'box returned an invalid response.'],
    ['more than it may', `"${'x'.repeat(262_144)}"`, 'The agent did not respond within 500 ms.'],
  ])('has a response with %s rejected', async (_, json, message) => {
    await listens();
    lying((id) => ({ id, answer: { is: 'json', json } }));
    await expect(ask(evaluate('1'), 500)).rejects.toMatchObject({ code: 'UNREACHABLE', message });
  });

  test('causes no harm with unbounded nesting', async () => {
    await listens();
    const json = `${'['.repeat(100_000)}${']'.repeat(100_000)}`;
    lying((id) => ({ id, answer: { is: 'json', json } }));
    expect(Array.isArray(await ask(evaluate('1')))).toBe(true);
  });

  test('has its duplicate response ignored', async () => {
    await listens();
    const refusals: unknown[] = [];
    agent.tamper = (link) => ({
      answer: async (answer) => {
        await link.answer(answer);
        await link.answer(answer).catch((error: unknown) => void refusals.push(error));
      },
    });
    agent.cut();
    await listens();
    expect(await ask(evaluate('1'))).toBe('here');
    await agent.until('it was refused', () => refusals.length > 0);
    expect(refusals[0]).toMatchObject({ code: 'INVALID' });
  });
});

describe('a node that is not connected', () => {
  test('is reported as offline immediately, with the time', async () => {
    await agent.stop();
    const { prisma } = server.database;
    const where = { id: agent.nodeId };
    await prisma.node.update({ where, data: { lastReportAt: new Date(Date.now() - 180_500) } });
    await expect(ask(evaluate('1'))).rejects.toMatchObject({
      code: 'UNREACHABLE',
      message: 'box is not connected: it last reported 3 min ago.',
    });
    await prisma.node.update({ where, data: { lastReportAt: null } });
    await expect(ask(evaluate('1'))).rejects.toMatchObject({
      message: 'box is not connected: it has never reported.',
    });
    agent.start();
  });

  test('is not found if it is unknown', async () => {
    await expect(ask(evaluate('1'), 100, 'nobody')).rejects.toMatchObject({ code: 'NOT_FOUND' });
  });
});

describe.skipIf(!onPostgres)('an agent that is connected to another server', () => {
  test('is reached through the database, leaving no rows behind', async () => {
    await using postgres = await createTestPostgres();
    const open = () =>
      openDatabase({ directory: '', url: postgres.url, clock: systemClock, log: quietLog });
    const databases = [await open(), await open()] as const;
    {
      await using here = await startTestServer({ database: databases[0] });
      await using there = await startTestServer({ database: databases[1], beside: here });
      await using far = await startTestAgent(there, 'far');
      await listens(far, there);
      answering({ evaluate: ({ expression }) => ({ said: expression }) }, 'all', far);
      const { requests } = here.services;
      const begunMs = performance.now();
      const texts = ['a', 'b', 'c', 'd', 'e'];
      const answers = texts.map((text) => requests.ask(far.nodeId, evaluate(text)));
      expect(await Promise.all(answers)).toEqual(texts.map((said) => ({ said })));
      benchmarkTarget(performance.now() - begunMs, 1_000);
      answering({}, 'none', far);
      await expect(requests.ask(far.nodeId, evaluate('1'))).rejects.toMatchObject({
        code: 'FORBIDDEN',
      });
      far.uplink.onRequest(async () => undefined);
      await expect(
        requests.ask(far.nodeId, evaluate('1'), { timeoutMs: 500 }),
      ).rejects.toMatchObject({ message: 'The agent did not respond within 500 ms.' });
      await far.stop();
      await expect(requests.ask(far.nodeId, evaluate('1'))).rejects.toMatchObject({
        code: 'UNREACHABLE',
        message: expect.stringContaining('far '),
      });
      expect(await here.database.prisma.agentQuestion.count()).toBe(0);
    }
    for (const database of databases) await database.close();
  });
});
