import { beforeEach, describe, expect, test } from 'vitest';
import { completePath } from '@/agent/api/requests/complete-path';
import { RequestDispatcher, type RequestHandlers } from '@/agent/api/requests/request-dispatcher';
import { createSystemHost } from '@/agent/collectors/system-host';
import { standaloneClusterFacts } from '@/agent/monitoring/expression/cluster-facts';
import { createEvaluator } from '@/agent/monitoring/expression/evaluator';
import { createMachineFacts } from '@/agent/monitoring/expression/machine-facts';
import { restrictedFacts } from '@/agent/monitoring/expression/restricted-facts';
import { runProbeBatch } from '@/agent/monitoring/probes/run-probe';
import { AppError } from '@/common/base/errors';
import { seededRandom } from '@/common/base/random';
import { FUNCTIONS } from '@/common/expression/function-table';
import { systemClock } from '@/common/node/system-clock';
import { type AgentRequest, agentResponse } from '@/common/protocol/agent-request';
import { FakeClock } from '@/tests/support/fake-clock';
import { QuietLog } from '@/tests/support/quiet-log';
import { smallServer } from '@/tests/support/small-server';
import { upTo } from '@/tests/support/up-to';

let clock: FakeClock;
let log: QuietLog;
beforeEach(() => {
  clock = new FakeClock();
  log = new QuietLog();
});

const ID = 'abcdefgh12345678';
const evaluate: AgentRequest = { ask: 'evaluate', expression: '1', pack: '' };

/** The response to a request, as text. */
async function answerTo(
  question: unknown,
  answerers: RequestHandlers,
  answers: 'all' | 'checks' | 'none' = 'all',
): Promise<string> {
  const questions = new RequestDispatcher({ answerers, answers, clock, log });
  const given = await questions.answer({ id: ID, question });
  expect(agentResponse.parse(given)).toEqual(given);
  const answer = given?.answer;
  return answer?.is === 'json' ? answer.json : `${answer?.code}: ${answer?.message}`;
}

describe('a server request', () => {
  test('returns JSON or is rejected with a reason', async () => {
    expect(await answerTo(evaluate, { evaluate: ({ expression }) => [expression] })).toBe('["1"]');
    expect(await answerTo(evaluate, { evaluate: () => undefined })).toBe('null');
    const missing = () => {
      throw new AppError('NOT_FOUND', 'There is no check x.');
    };
    expect(await answerTo(evaluate, { evaluate: missing })).toBe('NOT_FOUND: There is no check x.');
    expect(await answerTo(evaluate, {})).toBe(
      'NOT_FOUND: This agent has no handler for “evaluate”.',
    );
  });

  const definition = { type: 'tcp', target: '127.0.0.1:1' };
  test.each([
    ['type', { type: 'definition', definition: { ...definition, type: 'grpc' }, secrets: {} }],
    ['option', { type: 'definition', definition: { ...definition, send: 'PING' }, secrets: {} }],
    ['value', { type: 'definition', definition: { ...definition, timeout: '1h' }, secrets: {} }],
    ['field', { type: 'definition', definition, secrets: {}, source: 'eth1' }],
    ['form', { type: 'script', steps: [] }],
    ['encoding', 'tcp 127.0.0.1:1'],
  ])('runs the other probes of a batch in which one has an unknown %s', async (_, unknown) => {
    await using target = await smallServer((socket) => socket.end());
    const known = { type: 'tcp', timeoutMs: 5_000, host: '127.0.0.1', port: target.port };
    const response = await answerTo(
      { ask: 'probe', probes: [known, unknown, known] },
      { probe: ({ probes }) => runProbeBatch(probes, createSystemHost(systemClock)) },
    );
    expect(response.match(/(?<="state":")\w+/g)).toEqual(['ok', 'unknown', 'ok']);
    expect(response).toMatch(/upgrade/i);
  });

  test.each([
    [{ ask: 'shutdown' }],
    [{ ask: 'evaluate', expression: 'x'.repeat(5_000), pack: '' }],
    [{ ask: 'evaluate', expression: '1', pack: '', more: 1 }],
    [{ ask: '__proto__' }],
    [null],
  ])('is rejected if unknown: %j', async (question) => {
    const answerers = { evaluate: () => 'never' };
    expect(await answerTo(question, answerers)).toBe(
      'INVALID: This agent does not support the request.',
    );
  });

  test.each([[undefined], ['x'], [{ question: evaluate }], [{ id: '../x', question: evaluate }]])(
    'is ignored if too malformed to reject: %j',
    async (said) => {
      const questions = new RequestDispatcher({ answerers: {}, answers: 'all', clock, log });
      expect(await questions.answer(said)).toBeUndefined();
    },
  );

  test('exposes no internal error details, which are logged locally', async () => {
    const broken = () => {
      throw new Error('ENOENT /root/secret');
    };
    expect(await answerTo(evaluate, { evaluate: broken })).toBe(
      'FAILED: Internal agent error. See the agent log.',
    );
    expect(log.lines.at(-1)).toMatchObject({ fields: { reason: 'ENOENT /root/secret' } });
  });

  test('times out after five seconds, or fifteen for a plugin', async () => {
    const never = () => new Promise(() => undefined);
    const answers = [
      answerTo(evaluate, { evaluate: never }),
      answerTo({ ask: 'run-check', check: 'a.b' }, { 'run-check': never }),
    ];
    await clock.advance(5_000);
    expect(await answers[0]).toBe('FAILED: Timed out after 5 s.');
    await clock.advance(10_000);
    expect(await answers[1]).toBe('FAILED: Timed out after 15 s.');
  });

  test('is limited to four at a time, with a bounded queue', async () => {
    let running = 0;
    let most = 0;
    const slow = async () => {
      running += 1;
      most = Math.max(most, running);
      await new Promise<void>((resolve) => clock.after(1_000, resolve));
      running -= 1;
    };
    const answerers = { evaluate: slow };
    const questions = new RequestDispatcher({ answerers, answers: 'all', clock, log });
    const asked = upTo(40).map(() => questions.answer({ id: ID, question: evaluate }));
    await clock.advance(20_000);
    const answers = await Promise.all(asked);
    expect(most).toBe(4);
    expect(answers.filter((one) => one?.answer.is === 'json')).toHaveLength(32);
  });

  test('is rejected if its response is too large', async () => {
    const long = () => 'x'.repeat(300_000);
    expect(await answerTo(evaluate, { evaluate: long })).toMatch(/^FAILED: The response exceeds/);
  });

  test('must be allowed by the node configuration', async () => {
    const answerers: RequestHandlers = {
      evaluate: () => 1,
      complete: () => 2,
      'explain-check': () => 3,
    };
    const explain = { ask: 'explain-check', check: 'a.b' };
    expect(await answerTo(evaluate, answerers, 'none')).toMatch(/^FORBIDDEN: .*\(answers: none\)/);
    expect(await answerTo(explain, answerers, 'none')).toMatch(/^FORBIDDEN/);
    expect(await answerTo(evaluate, answerers, 'checks')).toMatch(
      /^FORBIDDEN: .*only locally defined checks/,
    );
    expect(await answerTo(explain, answerers, 'checks')).toBe('3');
  });
});

describe('a remote expression', () => {
  const touched: PropertyKey[] = [];
  const cluster = standaloneClusterFacts(
    { static: () => ['prod'], all: () => ['prod'] },
    () => false,
  );
  const own = createMachineFacts({ cluster, environment: { HOME: '/root' } });
  /** Records access to the host. */
  const machine = new Proxy(own, {
    get(facts, name) {
      touched.push(name);
      return Reflect.get(facts, name);
    },
  });
  const evaluator = createEvaluator({
    clock: new FakeClock(),
    random: seededRandom(1),
    host: restrictedFacts(machine),
    collectors: { names: () => [], report: () => undefined, data: () => undefined },
    configuration: () => ({}),
  });
  const said = async (text: string) => JSON.stringify(await evaluator.evaluate(text));
  beforeEach(() => {
    touched.length = 0;
  });

  /** Data that the agent and cluster already have. */
  const OPEN =
    /^(hash|system_get_os|system_is_python.*|is_in_.*|is_leader|service_health|gossip_.*|compliance_.*|hosting_.*|handlers_.*|collectors_get_outages|agent_get_(problems|crashes|reboots)|kv_.*)$/;
  const asking = FUNCTIONS.filter(({ needs, name }) => needs === 'host' && !OPEN.test(name));

  test.each(asking.map(({ name, examples }) => [name, examples[0]?.[0] ?? '']))(
    'cannot access the host through %s: %s',
    async (_, expression) => {
      expect(await said(expression)).toContain('only on the node itself: opsbro evaluator eval');
      expect(touched).toEqual([]);
    },
  );

  test('can read data that the agent already has', async () => {
    expect(asking.map(({ name }) => name)).toContain('get_env');
    expect(asking.length).toBeGreaterThan(12);
    for (const text of ["is_in_group('prod')", "hash('a', 'sha256')", 'system_get_os()', '1 + 1']) {
      expect(await said(text)).toMatch(/"outcome":\{"is":"value"/);
    }
  });
});

describe('completion', () => {
  const collectors = {
    names: () => ['memory', 'system'],
    data: (name: string) => ({
      atMs: 1,
      samples: name === 'memory' ? [sampleOf('memory.phys_used'), sampleOf('memory.swap')] : [],
      facts: name === 'system' ? { os: { name: 'linux' }, list: [1] } : null,
      factsJson: '',
    }),
  };
  const sampleOf = (path: string) => {
    const series = {
      metric: path,
      labels: {},
      path,
      unit: 'count',
      kind: 'gauge',
      help: '',
    } as const;
    return { series, value: 1 };
  };
  const complete = (text: string) => completePath(text, collectors, ['port', 'host']);

  test('offers full collector and pack parameter keys', () => {
    expect(complete('collector.mem')).toEqual([
      'collector.memory',
      'collector.memory.phys_used',
      'collector.memory.swap',
    ]);
    expect(complete('collector.system.o')).toEqual([
      'collector.system.os',
      'collector.system.os.name',
    ]);
    expect(complete('parameters.')).toEqual(['parameters.host', 'parameters.port']);
    expect(complete('nothing')).toEqual([]);
    expect(complete('')).toHaveLength(9);
  });
});
