import { afterAll, afterEach, beforeAll, expect, test, vi } from 'vitest';
import { apiToken } from '../../../support/api-token';
import { FakeClock } from '../../../support/fake-clock';
import { admin, startTestServer, type TestServer } from '../../../support/test-server';

const REVOKE = 'UPDATE "ApiToken" SET "revokedAt" = now()';

const clock = new FakeClock(Date.now());
let server: TestServer;
beforeAll(async () => {
  server = await startTestServer({ clock });
});
afterEach(() => vi.restoreAllMocks());
afterAll(() => server[Symbol.asyncDispose]());

async function statusOf(token: string, path = 'query?query=1', method = 'GET'): Promise<number> {
  const headers = { authorization: `Bearer ${token}` };
  const answer = await fetch(`${server.url}/api/prometheus/api/v1/${path}`, { headers, method });
  await answer.text();
  return answer.status;
}

async function usedToken(): Promise<string> {
  const token = await apiToken(server, ['metrics:read', 'metrics:write']);
  expect(await statusOf(token)).toBe(200);
  return token;
}

test('a revoked token loses read access immediately', async () => {
  const token = await usedToken();
  await server.as(admin).tokens.revoke({ tokenId: token.split('_')[1] ?? '' });
  expect(await statusOf(token)).toBe(401);
});

test('after a missed revocation event, a token cannot write and can read for one second', async () => {
  const token = await usedToken();
  await server.database.query(REVOKE);
  expect(await statusOf(token, 'write', 'POST')).toBe(401);
  expect(await statusOf(token)).toBe(200);
  await clock.advance(1_000);
  expect(await statusOf(token)).toBe(401);
});

test('a cached token ID with a wrong secret is rejected', async () => {
  const token = await usedToken();
  expect(await statusOf(`${token.slice(0, -3)}---`)).toBe(401);
});

test('a cached token expires on time', async () => {
  const token = await usedToken();
  vi.spyOn(clock, 'wallMs').mockReturnValue(clock.wallMs() + 2 * 86_400_000);
  expect(await statusOf(token)).toBe(401);
});
