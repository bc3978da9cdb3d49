import { mkdtempSync, readdirSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { request } from 'node:http';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import type { AgentInfo } from '@/agent/api/agent-info';
import type { LocalApi } from '@/agent/api/local/local-api';
import { createLocalClient } from '@/agent/api/local/local-client';
import { type LocalServer, openLocalServer } from '@/agent/api/local/local-server';
import { socketPath } from '@/agent/api/local/socket-path';
import type { CollectorDetail } from '@/agent/collectors/collector-detail';
import { AppError } from '@/common/base/errors';
import { describeFunctions, FUNCTIONS } from '@/common/expression/function-table';
import { createProgram } from '@/common/expression/program';
import { LANGUAGE, surroundings } from '../../../common/expression/evaluator';
import { silentLog } from '../../collectors/runner-bench';

let directory: string;
let path: string;
const open: LocalServer[] = [];
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'opsbro-api-'));
  path = socketPath(directory);
});
afterEach(async () => {
  await Promise.all(open.splice(0).map((server) => server.close()));
  rmSync(directory, { recursive: true, force: true });
});

/** Stub for calls that these tests never make. */
const unasked = () => {
  throw new AppError('NOT_FOUND', 'Nobody asks for this.');
};
const REST = {
  compliance: unasked,
  complianceHistory: unasked,
  runRules: unasked,
  enforceRules: unasked,
  enforceGenerator: unasked,
  planRules: unasked,
  generators: unasked,
  generatorHistory: unasked,
  planGenerators: unasked,
  appliedChange: unasked,
  undoChange: unasked,
  pauseChanges: unasked,
  runCheck: unasked,
  defineCheck: unasked,
  removeCheck: unasked,
  detectors: unasked,
  runDetectors: unasked,
  explainDetector: unasked,
  memberships: unasked,
  groupHistory: unasked,
  configureGroup: unasked,
  roles: unasked,
  role: unasked,
  explainRole: unasked,
  defineRole: unasked,
  removeRole: unasked,
  settings: unasked,
  cluster: unasked,
  members: unasked,
  member: unasked,
  memberHistory: unasked,
  joinMembers: unasked,
  leaveCluster: unasked,
  expelMember: unasked,
  pingMember: unasked,
  detectMembers: unasked,
  zones: unasked,
  changeZone: unasked,
  reloadZoneKey: unasked,
  clusterEvents: unasked,
  askAlerts: unasked,
  metrics: unasked,
  kv: unasked,
  modules: unasked,
  configPath: unasked,
  broadcastEvent: unasked,
};

async function serve(api: Partial<LocalApi> = {}): Promise<LocalServer> {
  const server = await openLocalServer(path, silentLog);
  open.push(server);
  server.serve({
    ...REST,
    info: () => ({ pid: process.pid, version: '1.2.3' }) as AgentInfo,
    collectors: () => [],
    collector(name) {
      throw new AppError('NOT_FOUND', `There is no collector ${name}.`);
    },
    run: async (name) => ({ collector: name }) as CollectorDetail,
    functions: () => [],
    handlers: () => [],
    evaluate: (expression) => createProgram(expression, LANGUAGE).explain(surroundings()),
    checks: () => [],
    check(name) {
      throw new AppError('NOT_FOUND', `There is no check ${name}.`);
    },
    checkHistory: () => [],
    explainCheck: () => Promise.reject(new AppError('NOT_FOUND', 'There is no check.')),
    submitResult(name, result) {
      throw new AppError('CONFLICT', `${name} was told ${result.state} ${result.output}`);
    },
    changeKey: () => undefined,
    stop: () => undefined,
    ...api,
  });
  return server;
}

/** Sends a request without the typed client. */
function raw(method: string, target: string, body = ''): Promise<{ status: number; text: string }> {
  return new Promise((resolve, reject) => {
    const outgoing = request({ socketPath: path, method, path: target, agent: false }, (answer) => {
      let text = '';
      answer.on('data', (piece) => {
        text += piece;
      });
      answer.on('end', () => resolve({ status: answer.statusCode ?? 0, text }));
    });
    outgoing.on('error', reject);
    outgoing.end(body);
  });
}

describe('responses', () => {
  test("a call returns the agent's result", async () => {
    await serve();
    expect(await createLocalClient(path).info()).toEqual({ pid: process.pid, version: '1.2.3' });
  });

  test('names are passed unchanged', async () => {
    await serve();
    expect(await createLocalClient(path).run('a/b c')).toEqual({ collector: 'a/b c' });
  });

  test('an expected error keeps its code and message', async () => {
    await serve();
    await expect(createLocalClient(path).collector('nobody')).rejects.toMatchObject({
      code: 'NOT_FOUND',
      message: 'There is no collector nobody.',
    });
  });

  test('an internal error hides its message, which may contain secrets', async () => {
    await serve({
      info() {
        throw new Error('password is 1234');
      },
    });
    const { status, text } = await raw('GET', '/v1/agent');
    expect(status).toBe(500);
    expect(text).not.toContain('1234');
  });

  test.each([
    ['GET', '/nowhere', 404, '/nowhere not found'],
    ['POST', '/v1/agent', 404, '/v1/agent accepts GET, not POST.'],
    ['GET', '/v1/stop', 404, '/v1/stop accepts POST, not GET.'],
    ['GET', '/v1/collectors/%zz', 400, 'Invalid URL encoding'],
    ['GET', '//', 404, 'not found'],
  ])('%s %s is rejected with %i and a message', async (method, target, expected, words) => {
    await serve();
    const { status, text } = await raw(method, target);
    expect(status).toBe(expected);
    expect(JSON.parse(text).error.message).toContain(words);
  });

  test('a body of more than 64 KiB is refused', async () => {
    await serve();
    expect((await raw('POST', '/v1/stop', 'x'.repeat(60_000))).status).toBe(200);
    const sent = raw('POST', '/v1/stop', 'x'.repeat(2_000_000));
    expect(await sent.then(({ status }) => status).catch(() => 400)).toBe(400);
  });

  test('the agent reports that it is starting until it is ready', async () => {
    open.push(await openLocalServer(path, silentLog));
    await expect(createLocalClient(path).info()).rejects.toMatchObject({
      code: 'BUSY',
      message: expect.stringContaining('starting'),
    });
  });
});

describe('expressions', () => {
  const form = (expression: string) =>
    `expr=${encodeURIComponent(Buffer.from(expression).toString('base64'))}`;

  test('are evaluated as the client asks, with an explanation', async () => {
    await serve();
    const { outcome, root } = await createLocalClient(path).evaluate('1 + 1 == 2');
    expect(outcome).toMatchObject({ is: 'value', value: true });
    expect(root.children).toHaveLength(1);
  });

  test('invalid syntax is rejected with its position', async () => {
    await serve();
    await expect(createLocalClient(path).evaluate('1 +')).rejects.toMatchObject({
      code: 'INVALID',
      message: expect.stringContaining('column 4: expected a value'),
    });
  });

  test.each([
    ['', 'Expected {"expression": "…"}'],
    ['{', 'Expected {"expression": "…"}'],
    ['{"expression": 5}', 'Expected {"expression": "…"}'],
    ['{"expression": "1", "more": 1}', 'Expected {"expression": "…"}'],
    [JSON.stringify({ expression: '1'.repeat(20_000) }), 'Expected {"expression": "…"}'],
  ])('the body %.40s is refused', async (body, words) => {
    await serve();
    const { status, text } = await raw('POST', '/v1/evaluator', body);
    expect(status).toBe(400);
    expect(JSON.parse(text).error.message).toContain(words);
  });

  test("the original's routes stay compatible", async () => {
    await serve({ functions: () => describeFunctions(FUNCTIONS) });
    const list = JSON.parse((await raw('GET', '/agent/evaluator/list')).text);
    expect(list.find(({ name }: { name: string }) => name === 'check_tcp')).toEqual({
      name: 'check_tcp',
      doc: 'Whether a port accepts TCP connections.',
      group: 'network',
      prototype: [
        ['host', '__NO_DEFAULT__'],
        ['port', '__NO_DEFAULT__'],
        ['timeout', 10],
      ],
    });
    const post = (body: string) => raw('POST', '/agent/evaluator/eval', body);
    expect(await post(form("[1, 'ö']"))).toEqual({ status: 200, text: '[1,"ö"]\n' });
    expect((await post(form('{{collector.x.y}}'))).text).toContain(
      'missing: collector is not available here',
    );
    expect((await post(form('1 / 0'))).text).toContain('column 1: division by zero.');
    expect((await post('expr=%7B')).status).toBe(400);
    expect((await post('')).text).toContain('Expected a form with expr');
  });
});

test('a Prometheus scrape returns the latest collector values', async () => {
  const series = { metric: 'load.one', labels: {}, path: 'load.one', help: 'Load.' };
  const sample = { series: { ...series, unit: 'count', kind: 'gauge' }, value: 0.5 };
  await serve({
    collectors: () => [{ collector: 'load' } as CollectorDetail],
    collector: () => ({ data: { samples: [sample] } }) as unknown as CollectorDetail,
  });
  expect(await raw('GET', '/metrics')).toEqual({
    status: 200,
    text: '# HELP load_one Load.\n# TYPE load_one gauge\nload_one 0.5\n',
  });
});

describe('the state of a node', () => {
  const api = (serverUrl: string | null): Partial<LocalApi> => ({
    info: () => ({ nodeId: 'n1', name: 'box', uplink: { serverUrl } }) as AgentInfo,
    roles: () => [],
  });

  test.each(['/monitoring/state/n1', '/agent/state/n1'])(
    "%s returns the local state for the node's own ID",
    async (target) => {
      await serve(api(null));
      expect(await raw('GET', target)).toEqual(await raw('GET', '/monitoring/state'));
      expect((await raw('GET', target)).status).toBe(200);
    },
  );

  test.each([
    ['https://ops.example', 'See https://ops.example/nodes/n2%2F/checks.'],
    [null, 'See GET /monitoring/state on that agent.'],
  ])(
    'is not stored for other nodes, and the error says where to look (server: %s)',
    async (url, words) => {
      await serve(api(url));
      for (const folder of ['monitoring', 'agent']) {
        const { status, text } = await raw('GET', `/${folder}/state/n2%2F`);
        expect(status).toBe(404);
        const { message } = JSON.parse(text).error;
        expect(message).toContain('Checks of n2/ are not stored on this node');
        expect(message).toContain(words);
      }
    },
  );
});

describe('the socket', () => {
  test('is accessible only to its owner', async () => {
    await serve();
    expect(statSync(path).mode & 0o777).toBe(0o600);
  });

  test('blocks a second agent and reports the PID of the first', async () => {
    await serve();
    const second = openLocalServer(path, silentLog);
    await expect(second).rejects.toThrow(`in use by the agent with pid ${process.pid}`);
    expect((await createLocalClient(path).info()).pid).toBe(process.pid);
  });

  test('is left in place if its process is unresponsive', async () => {
    const stranger = createServer((socket) => socket.resume().end('hello\n'));
    await new Promise<void>((resolve) => stranger.listen(path, resolve));
    await expect(openLocalServer(path, silentLog)).rejects.toThrow('in use by another process');
    stranger.close();
  });

  test('is removed on shutdown, and calls then fail', async () => {
    const server = await serve();
    await server.close();
    expect(statSync(path, { throwIfNoEntry: false })).toBeUndefined();
    await expect(createLocalClient(path).info()).rejects.toMatchObject({ code: 'UNREACHABLE' });
  });

  test('replaces a non-socket file at its path', async () => {
    writeFileSync(path, '');
    await serve();
    expect((await createLocalClient(path).info()).pid).toBe(process.pid);
  });

  test.each([
    ['nothing', () => undefined],
    ['a dead socket', () => writeFileSync(path, '')],
  ])('exactly one of several concurrent agents starts when they find %s', async (_, leave) => {
    leave();
    const outcomes = await Promise.allSettled(
      Array.from({ length: 5 }, () => openLocalServer(path, silentLog)),
    );
    const won = outcomes.flatMap((each) => (each.status === 'fulfilled' ? [each.value] : []));
    open.push(...won);
    expect(won).toHaveLength(1);
    expect(readdirSync(directory)).toEqual(['opsbro.sock']);
    won[0]?.serve({ info: () => ({ pid: 7 }) } as LocalApi);
    expect((await createLocalClient(path).info()).pid).toBe(7);
  });

  test('an overlong data directory path is rejected with advice', () => {
    expect(() => socketPath(`/srv/${'x'.repeat(120)}`)).toThrow(
      /\(maximum \d+\); choose a shorter/,
    );
  });
});

test.each(['/agent/state/n1', '/monitoring/state', '/agent/checks', '/monitoring/checks/a.b'])(
  '%s does not report a check that does not apply as pending',
  async (target) => {
    const check = { id: 'a.b', state: 'pending', applies: false, reason: 'no Redis' };
    await serve({
      info: () => ({ nodeId: 'n1' }),
      roles: () => [],
      checks: () => [check],
      check: () => check,
    });
    const { status, text } = await raw('GET', target);
    expect(status).toBe(200);
    expect(text).not.toContain('pending');
    expect(text.includes('no Redis')).toBe(target.includes('checks'));
  },
);

test.each(['1+1', '1%2B1', 'True', '42', '6/2', 'len([1])'])(
  'expr=%s is refused with a hint about base64',
  async (text) => {
    await serve({});
    expect((await raw('POST', '/agent/evaluator/eval', `expr=${text}`)).text).toContain('base64');
  },
);

test('/api describes each route and its path parameter', async () => {
  await serve({});
  const routes = JSON.parse((await raw('GET', '/api')).text);
  const undocumented = routes.filter(
    ({ uri, doc, parameters }) =>
      !doc || uri.includes(':name') !== parameters?.some((each) => each.in === 'path'),
  );
  expect(undocumented).toEqual([]);
  expect(routes.find(({ uri }) => uri === '/agent/evaluator/eval').parameters).toEqual([
    { name: 'expr', in: 'form', doc: expect.stringContaining('base64') },
  ]);
});
