import { afterAll, beforeAll, expect, test } from 'vitest';
import { joinNode } from '@/agent/uplink/enrol/join-node';
import { type Connect, connectServer } from '@/agent/uplink/server-link';
import { AppError } from '@/common/base/errors';
import { systemClock } from '@/common/node/system-clock';
import { parseJoinString } from '@/common/protocol/join-string';
import { admin, startTestServer, type TestServer } from '../../../support/test-server';
import { Machine } from './machine';

let server: TestServer;
beforeAll(async () => {
  server = await startTestServer();
});
afterAll(() => server[Symbol.asyncDispose]());

/** Joins with a single-use token. The server enrols the node, but each failure replaces a response. */
async function joinDespite(failures: AppError[]) {
  await using machine = new Machine();
  const { joinString } = await server.as(admin).enrolment.create({});
  const delaysMs: number[] = [];
  const reported: string[] = [];
  const connect: Connect = (url) => {
    const link = connectServer(url, systemClock);
    return {
      ...link,
      async enrol(request) {
        const enrolled = await link.enrol(request);
        const failure = failures.shift();
        if (failure !== undefined) throw failure;
        return enrolled;
      },
    };
  };
  const outcome = await joinNode({
    join: parseJoinString(joinString),
    dataDirectory: machine.directory,
    agentVersion: '0.1.0',
    clock: systemClock,
    connect,
    async beforeRetry({ code }, delayMs) {
      reported.push(code);
      delaysMs.push(delayMs);
    },
  }).then(
    ({ admission }) => admission,
    ({ message }) => message,
  );
  return { outcome, delaysMs, reported };
}

const lost = () => new AppError('UNREACHABLE', 'The connection to the server was lost.');

test('a join survives a lost response and waits as long as a busy server requests', async () => {
  const busy = new AppError('BUSY', 'Too many agents are connecting.', { retryAfterMs: 7_000 });
  expect(await joinDespite([lost(), busy])).toEqual({
    outcome: 'active',
    delaysMs: [500, 7_000],
    reported: ['UNREACHABLE', 'BUSY'],
  });
});

test('a join fails with the cause after four attempts', async () => {
  expect(await joinDespite([lost(), lost(), lost(), lost()])).toMatchObject({
    outcome: expect.stringMatching(/^Cannot reach the server .*was lost/),
    delaysMs: [500, 1_000, 1_500],
  });
});

test('a rejected join is not retried', async () => {
  expect(await joinDespite([new AppError('FORBIDDEN', 'The token has expired.')])).toEqual({
    outcome: 'The token has expired.',
    delaysMs: [],
    reported: [],
  });
});
