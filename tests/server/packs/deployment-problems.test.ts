import { afterAll, beforeAll, beforeEach, expect, test } from 'vitest';
import { saveApplied } from '@/server/packs/node-packs-store';
import { findProblems } from '../../support/problems';
import { startTestServer, type TestServer } from '../../support/test-server';
import { addNodes } from '../fleet/nodes/fleet';

const MINUTE_MS = 60_000;
const startMs = Date.now();
let server: TestServer;

const report = (minute: number, refused: number, reason: string) =>
  saveApplied(
    server.database,
    'web-1',
    { scopes: [{ scope: 'global', revision: 0, refused, reason }] },
    startMs + minute * MINUTE_MS,
  );
const conditions = (minute: number) => findProblems(server.database, startMs + minute * MINUTE_MS);

beforeAll(async () => {
  server = await startTestServer();
  await addNodes(server, [{ id: 'web-1' }], startMs);
});
beforeEach(() => report(0, 0, ''));
afterAll(() => server[Symbol.asyncDispose](), 60_000);

test('a rejection alerts at once, and a retry is no recovery', async () => {
  await report(0, 1, 'invalid check');
  expect(await conditions(0)).toMatchObject([{ nodeId: 'web-1', severity: 'warning' }]);
  await report(1, 0, 'disk full');
  expect(await conditions(1)).toMatchObject([{ text: expect.stringContaining('disk full') }]);
  await report(2, 0, '');
  expect(await conditions(10)).toEqual([]);
});

test('retries alert five minutes after the first failure', async () => {
  await report(0, 0, 'disk full');
  await report(4, 0, 'disk full');
  expect(await conditions(4)).toEqual([]);
  expect(await conditions(5)).toHaveLength(1);
});

test('a report replaces all scopes of its node, and the last entry of a scope counts', async () => {
  const save = (...scopes: [string, number][]) => {
    const applied = scopes.map(([scope, revision]) => ({
      scope,
      revision,
      refused: 0,
      reason: '',
    }));
    return saveApplied(server.database, 'web-1', { scopes: applied }, startMs);
  };
  const stored = () =>
    server.database.prisma.nodePacks.findMany({ select: { scope: true, revision: true } });
  await save(['global', 1], ['zone:lan', 2]);
  expect(await stored()).toHaveLength(2);
  await save(['zone:lan', 3], ['zone:lan', 4]);
  expect(await stored()).toEqual([{ scope: 'zone:lan', revision: 4 }]);
  await save();
  expect(await stored()).toEqual([]);
});
