import { describe, expect, test } from 'vitest';
import { AppError } from '@/common/base/errors';
import type { Json } from '@/common/base/json';
import { describeFunctions, FUNCTIONS } from '@/common/expression/function-table';
import type { AgentRequest } from '@/common/protocol/agent-request';
import { createLabService } from '@/server/monitoring/lab/lab-service';
import { createRateLimit } from '@/server/platform/rate-limit';
import { FakeClock } from '../../../support/fake-clock';

const question = { nodeId: 'a', expression: '1 < 2', pack: '' };
const value = { is: 'value', value: true, shown: 'True', isTrue: true } as const;
const explanation = {
  text: '1 < 2',
  outcome: value,
  root: { kind: 'compare', text: '1 < 2', start: 0, end: 5, outcome: value, children: [] },
};

/** A Lab whose agents all answer the same. */
function labOf(answer: (question: AgentRequest) => Json) {
  const clock = new FakeClock(1_700_000_000_000);
  const asked: AgentRequest[] = [];
  const ask = async (_: string, put: AgentRequest) => {
    asked.push(put);
    return answer(put);
  };
  return { clock, asked, lab: createLabService({ clock, ask }) };
}

test('an expression is sent to the node verbatim and returns its explanation', async () => {
  const { asked, lab, clock } = labOf(() => explanation);
  expect(await lab.evaluate(question, 'ada')).toEqual({ explanation, atMs: clock.wallMs() });
  expect(asked).toEqual([{ ask: 'evaluate', expression: '1 < 2', pack: '' }]);
});

test('an agent error is returned with its original message', async () => {
  const { lab } = labOf(() => {
    throw new AppError('INVALID', 'column 3: expected an operator');
  });
  await expect(lab.evaluate(question, 'ada')).rejects.toMatchObject({
    code: 'INVALID',
    message: 'column 3: expected an operator',
  });
});

test.each([
  ['no object', 'lies'],
  ['an explanation of something else', { text: 1 }],
  ['a tree that has no end', deep(500)],
])('a response that is %s is rejected before it reaches the UI', async (_, answer) => {
  const { lab } = labOf(() => answer);
  await expect(lab.evaluate(question, 'ada')).rejects.toMatchObject({
    code: 'UNREACHABLE',
    message: expect.stringContaining('invalid response'),
  });
});

function deep(levels: number): Json {
  let root: Json = { ...explanation.root };
  for (let level = 0; level < levels; level++) root = { ...explanation.root, children: [root] };
  return { ...explanation, root };
}

test('completions must be strings', async () => {
  expect(await labOf(() => ['collector.cpu']).lab.complete('a', 'coll', '')).toEqual([
    'collector.cpu',
  ]);
  await expect(labOf(() => [{}]).lab.complete('a', 'coll', '')).rejects.toThrow(/invalid response/);
});

test('pack functions are described in the same format as built-in ones', async () => {
  const [within] = describeFunctions(FUNCTIONS.slice(0, 1));
  const { asked, lab } = labOf(() => JSON.parse(JSON.stringify([within])));
  expect(await lab.functions('a')).toEqual([within]);
  expect(asked).toEqual([{ ask: 'functions' }]);
  for (const lie of [
    {},
    [{ ...within, kind: 1, parameters: {} }],
    [{ ...within, group: 'none' }],
  ]) {
    const lying = labOf(() => JSON.parse(JSON.stringify(lie)));
    await expect(lying.lab.functions('a')).rejects.toThrow(/invalid response/);
  }
});

describe('the rate limit', () => {
  const limitOf = () => {
    const clock = new FakeClock(1_700_000_000_000);
    return { clock, limit: createRateLimit(clock, { turns: 3, windowMs: 60_000 }) };
  };

  test('allows the configured number of requests and reports when to retry', async () => {
    const { clock, limit } = limitOf();
    for (let turn = 0; turn < 3; turn++) {
      limit.take('ada');
      await clock.advance(10_000);
    }
    expect(() => limit.take('ada')).toThrow(
      'Rate limit of 3 per minute reached. Try again in 30 s.',
    );
    await clock.advance(30_000);
    limit.take('ada');
    expect(() => limit.take('ada')).toThrow(/Try again in 10 s/);
  });

  test('applies per user', () => {
    const { limit } = limitOf();
    for (let turn = 0; turn < 3; turn++) limit.take('ada');
    expect(() => limit.take('bob')).not.toThrow();
  });
});
