import { expect, onTestFinished, test } from 'vitest';
import { createHeartbeatHandler } from '@/server/api/http/heartbeat-handler';
import { createHttpServer } from '@/server/api/http/http-server';
import { listenForHeartbeats } from '@/server/api/http/listen';
import { createHostRule } from '@/server/api/http/origin';
import { FakeClock } from '../../../support/fake-clock';
import { QuietLog } from '../../../support/quiet-log';

const monitors = {
  findImported: async (token: string) => (token === 'Ab3dEf7hIj' ? { token } : undefined),
  outputSettings: async () => ({}),
  receiveHeartbeat: async () => true,
};

async function start(port = 0) {
  const hosts = createHostRule([], undefined);
  const http = createHttpServer({ hosts, development: false, log: new QuietLog() });
  await listenForHeartbeats(http.heartbeats, { host: '127.0.0.1', port });
  onTestFinished(() => void http.heartbeats.close().closeAllConnections());
  const bound = http.heartbeats.address().port;
  const heartbeat = createHeartbeatHandler({ monitors, clock: new FakeClock() } as never);
  return {
    port: bound,
    serve: () => http.serve({ heartbeat } as never),
    get: async (path: string) => (await fetch(`http://127.0.0.1:${bound}${path}`)).status,
  };
}

test('the port serves only heartbeats, and accepts none before it can store them', async () => {
  const { get, serve } = await start();
  expect(await get('/api/push/Ab3dEf7hIj')).toBe(503);
  serve();
  expect(await get('/api/push/Ab3dEf7hIj')).toBe(200);
  for (const path of ['/', '/metrics', '/api/trpc/monitors.list', '/install.sh'])
    expect(await get(path), path).toBe(404);
});

test('guessed short tokens are limited, while a job from the same address still reports', async () => {
  const { get, serve } = await start();
  serve();
  await get('/api/push/Ab3dEf7hIj');
  const guesses = await Promise.all(Array.from({ length: 25 }, (_, at) => get(`/api/push/g${at}`)));
  expect(guesses.filter((status) => status === 429)).toHaveLength(5);
  expect(await get('/api/push/Ab3dEf7hIj')).toBe(200);
});

test('a port that the former tool still uses names the variable', async () => {
  await expect(start((await start()).port)).rejects.toThrow(
    /^OPSBRO_LISTEN_HEARTBEATS: Port \d+ on 127\.0\.0\.1 is in use.* Stop the former tool/,
  );
});
