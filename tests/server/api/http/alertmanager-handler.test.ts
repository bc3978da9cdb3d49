import { afterAll, beforeAll, expect, test } from 'vitest';
import { apiToken } from '../../../support/api-token';
import { startTestServer, type TestServer } from '../../../support/test-server';

let server: TestServer;
let token: string;

beforeAll(async () => {
  server = await startTestServer();
  token = await apiToken(server, ['alertmanager:write']);
});
afterAll(() => server[Symbol.asyncDispose]());

const message = {
  version: '4',
  alerts: [
    {
      status: 'firing',
      labels: { alertname: 'DiskFull', instance: 'db1:9100' },
      annotations: { summary: 'The disk is full' },
      startsAt: '2026-01-01T00:00:00Z',
      fingerprint: 'a1b2c3',
    },
  ],
};

async function send(body: string, given = token, method = 'POST') {
  const response = await fetch(`${server.url}/api/alertmanager`, {
    method,
    headers: { authorization: `Bearer ${given}` },
    ...(method === 'POST' && { body }),
  });
  return { status: response.status, body: await response.json() };
}

test('an Alertmanager webhook is ingested', async () => {
  expect((await send(JSON.stringify(message))).status).toBe(200);
});

test.each<[string, { body: string; given?: string }, number, RegExp]>([
  ['a guessed token', { body: JSON.stringify(message), given: 'guess' }, 401, /Bearer|token/],
  ['no JSON', { body: '{' }, 400, /./],
  ['another message', { body: '{"alerts":[{"status":"odd"}]}' }, 400, /status/],
  ['more than anybody has alerts', { body: ' '.repeat(16 * 1024 ** 2 + 1) }, 400, /at most 16 MiB/],
])('%s is rejected with a readable error', async (_, { body, given }, status, sentence) => {
  const answer = await send(body, given);
  expect(answer).toMatchObject({ status, body: { error: expect.stringMatching(sentence) } });
});

test('only POST is accepted', async () => {
  expect((await send('', token, 'GET')).status).toBe(405);
});
